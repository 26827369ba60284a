// The group member and the transactional pipeline (see README.md) on sarama. The first argument selects one.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/IBM/sarama"
)

func main() {
	args := os.Args[2:]
	brokers := strings.Split(args[0], ",")
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	if os.Args[1] == "member" {
		consume(ctx, brokers, args[1], args[2], config, func(session sarama.ConsumerGroupSession, message *sarama.ConsumerMessage) {
			fmt.Println(string(message.Value))
			session.MarkMessage(message, "")
		})
		return
	}
	config.Consumer.IsolationLevel = sarama.ReadCommitted
	config.Consumer.Offsets.AutoCommit.Enable = false
	messages := make(chan *sarama.ConsumerMessage, 100)
	go func() {
		pipeline(brokers, args[2], args[3], args[4], messages)
		stop()
	}()
	consume(ctx, brokers, args[1], args[3], config, func(_ sarama.ConsumerGroupSession, message *sarama.ConsumerMessage) {
		messages <- message
	})
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

type handler func(sarama.ConsumerGroupSession, *sarama.ConsumerMessage)

func (handler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (handler) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (handle handler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		handle(session, message)
	}
	return nil
}

func consume(ctx context.Context, brokers []string, topic, group string, config *sarama.Config, handle handler) {
	consumer, err := sarama.NewConsumerGroup(brokers, group, config)
	check(err)
	defer consumer.Close()
	// Consume returns at every rebalance, and when the coordinator stays unreachable.
	for ctx.Err() == nil {
		if err := consumer.Consume(ctx, []string{topic}, handle); err != nil {
			log.Print(err)
			time.Sleep(time.Second)
		}
	}
}

func pipeline(brokers []string, output, group, transactionalID string, messages <-chan *sarama.ConsumerMessage) {
	config := sarama.NewConfig()
	config.Producer.Transaction.ID = transactionalID
	// sarama rejects a transactional SyncProducer without these four.
	config.Producer.Idempotent = true
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Return.Successes = true
	config.Net.MaxOpenRequests = 1
	producer, err := sarama.NewSyncProducer(brokers, config)
	check(err)
	defer producer.Close()
	for commands := bufio.NewScanner(os.Stdin); commands.Scan(); fmt.Println("ok") {
		switch commands.Text() {
		case "copy":
			message := <-messages
			check(producer.BeginTxn())
			_, _, err := producer.SendMessage(&sarama.ProducerMessage{Topic: output, Value: sarama.ByteEncoder(message.Value)})
			check(err)
			check(producer.AddMessageToTxn(message, group, nil))
		case "commit":
			check(producer.CommitTxn())
		case "abort":
			check(producer.AbortTxn())
		}
	}
}
