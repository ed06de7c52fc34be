package main

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Short, so that the servers decide the result, and not the client's back-off.
const retryAfter = 10 * time.Millisecond

// reachPartitions sends one record to each partition. It returns the Unix times of the first and
// the last acknowledgement.
func reachPartitions(partitions int) map[string]float64 {
	client := connect(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.UnknownTopicRetries(-1),
		kgo.MaxBufferedRecords(partitions), kgo.MetadataMinAge(retryAfter),
		kgo.RetryBackoffFn(func(int) time.Duration { return retryAfter }))
	value := randomValue()
	var times []float64 // franz-go calls promises one at a time.
	for partition := range int32(partitions) {
		record := &kgo.Record{Partition: partition, Value: value}
		client.Produce(context.Background(), record, func(_ *kgo.Record, err error) {
			must(err)
			times = append(times, float64(time.Now().UnixMicro())/1e6)
		})
	}
	flush(client)
	return map[string]float64{"first_at": times[0], "last_at": times[partitions-1]}
}
