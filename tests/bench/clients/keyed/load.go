package main

import (
	"context"
	cryptorand "crypto/rand"
	"encoding/binary"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// A quarter of the value is random, so that compression has work, and an effect.
func randomValue() []byte {
	value := make([]byte, *size)
	cryptorand.Read(value[:*size/4])
	return value
}

// keyed returns a record with a random key, whose second half is the time at which it was due.
func keyed(value []byte, due time.Time) *kgo.Record {
	key := binary.BigEndian.AppendUint64(make([]byte, 0, 16), rand.Uint64())
	return &kgo.Record{Key: binary.BigEndian.AppendUint64(key, uint64(due.UnixNano())), Value: value}
}

func dueAt(record *kgo.Record) time.Time {
	return time.Unix(0, int64(binary.BigEndian.Uint64(record.Key[8:])))
}

// fill returns as soon as so many records are acknowledged.
func fill(count int) {
	client, value := connect(kgo.MaxBufferedRecords(*window)), randomValue()
	for range count {
		client.Produce(context.Background(), keyed(value, time.Time{}),
			func(_ *kgo.Record, err error) { must(err) })
	}
	flush(client)
}

// batchCounter counts the acknowledged batches, and their records.
type batchCounter struct{ batches, records atomic.Int64 }

func (c *batchCounter) OnProduceBatchWritten(
	_ kgo.BrokerMetadata, _ string, _ int32, batch kgo.ProduceBatchMetrics) {
	c.batches.Add(1)
	c.records.Add(int64(batch.NumRecords))
}

// produce sends keyed records until the measured time is over, and returns the records of an
// average batch. At a rate the loop is open: a record is due however late it can be sent.
func produce(seen *tally, acknowledged func(*kgo.Record)) float64 {
	buffered := *window
	if *rate > 0 {
		buffered = 1 << 20
	}
	var counter batchCounter
	client, value := connect(kgo.MaxBufferedRecords(buffered), kgo.WithHooks(&counter)), randomValue()
	promise := func(record *kgo.Record, err error) {
		must(err)
		acknowledged(record)
	}
	for start, sent := time.Now(), 0; ; sent++ {
		due := time.Now()
		if *rate > 0 {
			due = start.Add(time.Duration(sent) * time.Second / time.Duration(*rate))
			time.Sleep(time.Until(due))
		}
		if !due.Before(seen.until) {
			break
		}
		client.Produce(context.Background(), keyed(value, due), promise)
	}
	flush(client)
	return float64(counter.records.Load()) / float64(counter.batches.Load())
}

// produceOnly times records until they are acknowledged.
func produceOnly() figures {
	seen := newTally()
	batchRecords := produce(seen, func(record *kgo.Record) { seen.add(dueAt(record)) })
	found := seen.figures(1)
	found["batch_records"] = batchRecords
	return found
}

// tail times records until they reach consumers, each of which reads all partitions.
func tail() figures {
	seen := newTally()
	go produce(seen, func(*kgo.Record) {})
	deadline, cancel := context.WithDeadline(context.Background(), seen.until)
	defer cancel()
	inEachClient(func(int) {
		client := connect(kgo.ConsumeTopics(*topic), kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()))
		for deadline.Err() == nil {
			client.PollFetches(deadline).EachRecord(func(record *kgo.Record) { seen.add(dueAt(record)) })
		}
	})
	return seen.figures(*clients)
}

// backlog writes records, and times their reading. The measured time includes the writing.
func backlog() figures {
	announce("measuring")
	fill(*records)
	time.Sleep(backlogAge)
	client, began := connect(kgo.ConsumeTopics(*topic)), time.Now()
	for read := 0; read < *records; {
		fetches := client.PollFetches(context.Background())
		must(fetches.Err())
		read += fetches.NumRecords()
	}
	took := time.Since(began)
	announce("measured")
	return figures{"operations": float64(*records), "records_s": float64(*records) / took.Seconds()}
}

// A broker trusts newer records without checking them again, which no real backlog would allow.
const backlogAge = 6 * time.Second
