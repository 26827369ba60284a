module example/orders

go 1.27

require (
	github.com/twmb/franz-go v1.22.6
	steplog v0.0.0
)

require (
	github.com/klauspost/compress v1.21.1 // indirect
	github.com/pierrec/lz4/v4 v4.2.1 // indirect
	github.com/twmb/franz-go/pkg/kmsg v1.15.3 // indirect
)

// Run `npm install PATH/steplog-0.7.0.tgz` in this directory first.
replace steplog => ./node_modules/steplog/testing/go
