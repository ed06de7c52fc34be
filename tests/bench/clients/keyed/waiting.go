// Loads whose clients each wait for one operation before they begin the next.
package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const transactionRecords = 10

func inEachClient(run func(number int)) {
	var group sync.WaitGroup
	for number := range *clients {
		group.Go(func() { run(number) })
	}
	group.Wait()
}

// repeat times the operation that `prepare` returns for each client, which gets a unique name.
func repeat(prepare func(name string) func()) figures {
	seen := newTally()
	inEachClient(func(number int) {
		operation := prepare(fmt.Sprintf("%s-%d", *topic, number))
		for began := time.Now(); began.Before(seen.until); began = time.Now() {
			operation()
			seen.add(began)
		}
	})
	return seen.figures(1)
}

func sendOne(string) func() {
	client, value := connect(), randomValue()
	return func() { must(client.ProduceSync(context.Background(), keyed(value, time.Time{})).FirstErr()) }
}

func commitTransaction(name string) func() {
	client, value := connect(kgo.TransactionalID(name)), randomValue()
	return func() {
		must(client.BeginTransaction())
		for range transactionRecords {
			client.Produce(context.Background(), keyed(value, time.Time{}),
				func(_ *kgo.Record, err error) { must(err) })
		}
		flush(client)
		must(client.EndTransaction(context.Background(), kgo.TryCommit))
	}
}

func commitOffset(group string) func() {
	client, question := connect(), kmsg.NewPtrMetadataRequest()
	question.Topics = []kmsg.MetadataRequestTopic{{Topic: topic}}
	metadata, err := question.RequestWith(context.Background(), client)
	must(err)
	request := kmsg.NewPtrOffsetCommitRequest()
	request.Group = group
	request.Topics = []kmsg.OffsetCommitRequestTopic{{
		Topic: *topic, TopicID: metadata.Topics[0].TopicID,
		Partitions: []kmsg.OffsetCommitRequestTopicPartition{kmsg.NewOffsetCommitRequestTopicPartition()},
	}}
	return func() {
		request.Topics[0].Partitions[0].Offset++
		response, err := request.RequestWith(context.Background(), client)
		must(err)
		must(kerr.ErrorForCode(response.Topics[0].Partitions[0].ErrorCode))
	}
}
