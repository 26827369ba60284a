package orders

import (
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"steplog"
)

func TestOrdersSurviveTheLossOfTheirLeader(t *testing.T) {
	kafka := steplog.Start(t, 3, "--topic=orders:1")
	client := connect(t, kafka, kgo.ConsumeTopics("orders"))
	send(t, client, "orders", "before")
	leader := strings.TrimPrefix(kafka.Command(t, "leader orders 0"), "leader orders 0 ")
	kafka.Command(t, "kill "+leader)
	send(t, client, "orders", "after")

	var values []string
	for len(values) < 2 {
		client.PollFetches(t.Context()).EachRecord(func(record *kgo.Record) {
			values = append(values, string(record.Value))
		})
	}
	if !slices.Equal(values, []string{"before", "after"}) {
		t.Errorf("read %q", values)
	}
}

func TestALostResponseDoesNotDuplicateAPayment(t *testing.T) {
	kafka := steplog.Start(t, 1, "--topic=payments:1")
	kafka.Command(t, "inject cut-after api=Produce topic=payments")
	// With kgo.DisableIdempotentWrite() this test fails, and its report shows the duplicate.
	client := connect(t, kafka)
	offsets := []int64{send(t, client, "payments", "first"), send(t, client, "payments", "second")}
	if !slices.Equal(offsets, []int64{0, 1}) {
		t.Errorf("the offsets are %v", offsets)
	}
	if faults := kafka.Command(t, "faults"); !strings.Contains(faults, `"hits":1`) {
		t.Errorf("no response was lost: %s", faults)
	}
}

func connect(t *testing.T, kafka *steplog.Cluster, options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(kafka.Addresses...))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client
}

// send returns the record's offset.
func send(t *testing.T, client *kgo.Client, topic, value string) int64 {
	record, err := client.ProduceSync(t.Context(), &kgo.Record{Topic: topic, Value: []byte(value)}).First()
	if err != nil {
		t.Fatal(err)
	}
	return record.Offset
}
