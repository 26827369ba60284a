// The load of the request, group and transaction benchmarks (docs/internals/benchmarks.md). Arguments: bootstrap, mode, number of clients.
//
// Mode first-record produces one record and prints it once a new group has consumed it. Modes requests, groups and transactions
// read lines "OPERATION [PER_SECOND] MILLISECONDS", repeat the operation for that long, and print one line of JSON for
// each. Without a rate, the operations run back to back. For mode share, see share.go.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The same for 100 and 1,000 clients, so that only the number of groups differs between them.
const maxInFlight = 16

var (
	ctx   = context.Background()
	topic = fmt.Sprint("load-", os.Getpid())
)

// The operations of one client by name. Each returns when its last step began.
type operations map[string]func() time.Time

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func number(text string) int {
	value, err := strconv.Atoi(text)
	check(err)
	return value
}

// Short back-offs, so that the client's waiting does not hide the broker's.
func newClient(options ...kgo.Opt) *kgo.Client {
	const backoff = 10 * time.Millisecond
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(os.Args[1]), kgo.DefaultProduceTopic(topic),
		kgo.ProducerLinger(0), kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.DisableClientMetrics(),
		kgo.MetadataMinAge(backoff), kgo.RequestRetries(10_000), kgo.UnknownTopicRetries(-1),
		kgo.RetryBackoffFn(func(int) time.Duration { return backoff }))...)
	check(err)
	return client
}

func groupMember(group string) operations {
	assigned := make(chan struct{}, 1)
	client := newClient(kgo.ConsumerGroup(group), kgo.ConsumeTopics(topic), kgo.DisableAutoCommit(),
		kgo.OnPartitionsAssigned(func(context.Context, *kgo.Client, map[string][]int32) { assigned <- struct{}{} }))
	client.PauseFetchTopics(topic)
	<-assigned
	var offset int64
	return operations{
		"commit": func() time.Time {
			start := time.Now()
			offset++
			offsets := map[string]map[int32]kgo.EpochOffset{topic: {0: {Epoch: -1, Offset: offset}}}
			client.CommitOffsetsSync(ctx, offsets, func(_ *kgo.Client, _ *kmsg.OffsetCommitRequest, response *kmsg.OffsetCommitResponse, err error) {
				check(err)
				check(kerr.ErrorForCode(response.Topics[0].Partitions[0].ErrorCode))
			})
			return start
		},
		"rebalance": func() time.Time {
			start := time.Now()
			client.ForceRebalance()
			<-assigned
			return start
		},
	}
}

func producer(string) operations {
	client := newClient()
	return operations{"produce": func() time.Time {
		start := time.Now()
		check(client.ProduceSync(ctx, kgo.SliceRecord(make([]byte, 100))).FirstErr())
		return start
	}}
}

func transactionalProducer(id string) operations {
	client := newClient(kgo.TransactionalID(id))
	_, _, err := client.ProducerID(ctx)
	check(err)
	return operations{"transaction": func() time.Time {
		check(client.BeginTransaction())
		check(client.ProduceSync(ctx, kgo.SliceRecord(make([]byte, 100))).FirstErr())
		start := time.Now()
		check(client.EndTransaction(ctx, kgo.TryCommit))
		return start
	}}
}

// Repeats an operation on the clients in turn, and prints the count and the latencies of its last step.
func measure(idle chan operations, operation string, interval, duration time.Duration) {
	latencies := make([][]float64, min(cap(idle), maxInFlight))
	start := time.Now()
	var workers sync.WaitGroup
	for worker := range latencies {
		workers.Go(func() {
			for turn := worker; time.Since(start) < duration; turn += len(latencies) {
				time.Sleep(time.Until(start.Add(time.Duration(turn) * interval)))
				client := <-idle
				latencies[worker] = append(latencies[worker], time.Since(client[operation]()).Seconds()*1000)
				idle <- client
			}
		})
	}
	workers.Wait()
	seconds := time.Since(start).Seconds()
	all := slices.Concat(latencies...)
	slices.Sort(all)
	check(json.NewEncoder(os.Stdout).Encode(map[string]any{
		"count": len(all), "perSecond": float64(len(all)) / seconds, "p50Ms": all[len(all)/2], "p99Ms": all[len(all)*99/100],
	}))
}

func main() {
	client := newClient()
	_, err := kadm.NewClient(client).CreateTopic(ctx, 1, 1, nil, topic)
	check(err)
	check(client.ProduceSync(ctx, kgo.StringRecord("first")).FirstErr())
	if os.Args[2] == "first-record" {
		fetches := newClient(kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic)).PollFetches(ctx)
		check(fetches.Err())
		fmt.Println(string(fetches.Records()[0].Value))
		return
	}
	if os.Args[2] == "share" {
		shareLoad(client, number(os.Args[3]))
		return
	}
	create := map[string]func(string) operations{"requests": producer, "groups": groupMember, "transactions": transactionalProducer}[os.Args[2]]
	count := number(os.Args[3])
	idle := make(chan operations, count)
	var workers sync.WaitGroup
	for worker := range maxInFlight {
		workers.Go(func() {
			for index := worker; index < count; index += maxInFlight {
				idle <- create(fmt.Sprint(topic, "-", index))
			}
		})
	}
	workers.Wait()
	fmt.Println("ready")
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := strings.Fields(lines.Text())
		var interval time.Duration
		if len(words) == 3 {
			interval = time.Second / time.Duration(number(words[1]))
		}
		measure(idle, words[0], interval, time.Duration(number(words[len(words)-1]))*time.Millisecond)
	}
}
