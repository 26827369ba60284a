module steplog

go 1.27
