package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A member that idles between commands loses its locks and its session, so releasing what it prefetched can fail.
var isAccepting atomic.Bool

func checkAcks(_ *kgo.Client, results kgo.ShareAckResults) {
	if isAccepting.Load() {
		check(results.Error())
	}
}

// Mode share reads these commands, and prints one line for each:
//
//	fill RECORDS BATCH_BYTES    produces records of 100 bytes
//	join [LIMIT]                starts a new share group at the log's start, with a strict limit on the records per fetch
//	accept RECORDS              the members accept this many records
//	redeliver RECORDS           the same, but they first release one record in a hundred
func shareLoad(admin *kgo.Client, count int) {
	var members []*kgo.Client
	fmt.Println("ready")
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		switch words := strings.Fields(lines.Text()); words[0] {
		case "fill":
			fill(number(words[1]), number(words[2]))
			fmt.Println("ok")
		case "join":
			for _, member := range members {
				member.Close()
			}
			var limit []kgo.Opt
			if len(words) > 1 {
				limit = []kgo.Opt{kgo.ShareMaxRecords(int32(number(words[1]))), kgo.ShareMaxRecordsStrict()}
			}
			members = joinShareGroup(admin, count, limit)
			fmt.Println("ok")
		default:
			accept(members, int64(number(words[1])), words[0] == "redeliver")
		}
	}
}

func fill(records, batchBytes int) {
	producer := newClient(kgo.ProducerBatchMaxBytes(int32(batchBytes)), kgo.ManualFlushing(), kgo.MaxBufferedRecords(20_000))
	defer producer.Close()
	value := make([]byte, 100)
	for sent := 1; sent <= records; sent++ {
		producer.Produce(ctx, kgo.SliceRecord(value), func(_ *kgo.Record, err error) { check(err) })
		// Manual flushes give both brokers the same batches, whatever their speed.
		if sent%10_000 == 0 || sent == records {
			check(producer.Flush(ctx))
		}
	}
}

// Returns once every member has the partition.
func joinShareGroup(admin *kgo.Client, count int, options []kgo.Opt) (members []*kgo.Client) {
	group := fmt.Sprint(topic, "-", time.Now().UnixNano())
	alter := kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: group,
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: "share.auto.offset.reset", Value: new("earliest")}},
	}}}
	altered, err := alter.RequestWith(ctx, admin)
	check(err)
	check(kerr.ErrorForCode(altered.Resources[0].ErrorCode))
	for range count {
		members = append(members, newClient(append(options, kgo.ShareGroup(group), kgo.ConsumeTopics(topic),
			kgo.FetchMaxWait(100*time.Millisecond), kgo.ShareAckCallback(checkAcks))...))
	}
	for assigned := 0; assigned < count; time.Sleep(50 * time.Millisecond) {
		described, err := kadm.NewClient(admin).DescribeShareGroups(ctx, group)
		if err != nil {
			log.Print(err) // The coordinator of a new broker is not available at first.
		}
		assigned = 0
		for _, member := range described[group].Members {
			assigned += len(member.Assignment)
		}
	}
	return members
}

// Prints the number of accepted records once the broker has confirmed all of them.
func accept(members []*kgo.Client, records int64, redeliver bool) {
	isAccepting.Store(true)
	defer isAccepting.Store(false)
	start := time.Now()
	polling, stop := context.WithCancel(ctx)
	defer stop()
	var accepted atomic.Int64
	var workers sync.WaitGroup
	for _, member := range members {
		workers.Go(func() {
			for polling.Err() == nil {
				fetches := member.PollFetches(polling)
				if polling.Err() == nil {
					check(fetches.Err())
				}
				count := int64(fetches.NumRecords())
				fetches.EachRecord(func(record *kgo.Record) {
					if redeliver && record.Offset%100 == 0 && record.DeliveryCount() == 1 {
						record.Ack(kgo.AckRelease)
						count--
					}
				})
				member.MarkAcks(kgo.AckAccept)
				if accepted.Add(count) >= records {
					stop()
				}
			}
			check(member.FlushAcks(ctx))
		})
	}
	workers.Wait()
	count := float64(accepted.Load())
	check(json.NewEncoder(os.Stdout).Encode(map[string]any{"count": count, "perSecond": count / time.Since(start).Seconds()}))
}
