module steplog

go 1.21
