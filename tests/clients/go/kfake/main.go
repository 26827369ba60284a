// One broker of franz-go's kfake, a peer in the benchmarks. It prints its address, and runs until stdin closes.
// It is a module of its own, so that the tests do not download it.
package main

import (
	"fmt"
	"io"
	"os"

	"github.com/twmb/franz-go/pkg/kfake"
)

func main() {
	cluster := kfake.MustCluster(kfake.NumBrokers(1))
	defer cluster.Close()
	fmt.Println(cluster.ListenAddrs()[0])
	_, _ = io.Copy(io.Discard, os.Stdin)
}
