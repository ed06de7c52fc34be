package main

import (
	"context"
	cryptorand "crypto/rand"
	"encoding/binary"
	"fmt"
	"log"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func randomValue() []byte {
	value := make([]byte, *size)
	cryptorand.Read(value)
	return value
}

func keyed(value []byte) *kgo.Record {
	return &kgo.Record{Key: binary.BigEndian.AppendUint64(nil, rand.Uint64()), Value: value}
}

// fill returns as soon as so many records are acknowledged.
func fill(count int) map[string]float64 {
	client, value := connect(kgo.MaxBufferedRecords(*window)), randomValue()
	for range count {
		client.Produce(context.Background(), keyed(value), func(_ *kgo.Record, err error) { must(err) })
	}
	flush(client)
	return map[string]float64{"records": float64(count)}
}

// batchCounter counts the acknowledged batches, and their records.
type batchCounter struct{ batches, records atomic.Int64 }

func (c *batchCounter) OnProduceBatchWritten(
	_ kgo.BrokerMetadata, _ string, _ int32, batch kgo.ProduceBatchMetrics) {
	c.batches.Add(1)
	c.records.Add(int64(batch.NumRecords))
}

// tally has what happened in the measured time. franz-go calls promises one at a time.
type tally struct {
	from, until  time.Time
	acknowledged int
	waits        [][]time.Duration // by the second in which the record was due
}

func (t *tally) covers(at time.Time) bool { return !at.Before(t.from) && at.Before(t.until) }

func (t *tally) add(due time.Time) {
	now := time.Now()
	if t.covers(now) {
		t.acknowledged++
	}
	if t.covers(due) {
		second := due.Sub(t.from) / time.Second
		t.waits[second] = append(t.waits[second], now.Sub(due))
	}
}

func percentileMs(waits []time.Duration, percent int) float64 {
	if len(waits) == 0 {
		return 0
	}
	slices.Sort(waits)
	return waits[len(waits)*percent/100].Seconds() * 1e3
}

// measure sends keyed records, and prints a line when the measured time begins. At a rate the loop
// is open: a record's latency counts from when it was due, however late it could be sent.
func measure() map[string]float64 {
	buffered := *window
	if *rate > 0 {
		buffered = 1 << 20
	}
	var counter batchCounter
	client, value := connect(kgo.MaxBufferedRecords(buffered), kgo.WithHooks(&counter)), randomValue()
	start := time.Now()
	seen := tally{from: start.Add(*ramp), until: start.Add(*ramp + *measured),
		waits: make([][]time.Duration, *measured/time.Second+1)}
	time.AfterFunc(*ramp, func() { fmt.Println("measuring") })
	for sent := 0; ; sent++ {
		due := time.Now()
		if *rate > 0 {
			due = start.Add(time.Duration(sent) * time.Second / time.Duration(*rate))
			time.Sleep(time.Until(due))
		}
		if !due.Before(seen.until) {
			break
		}
		client.Produce(context.Background(), keyed(value), func(_ *kgo.Record, err error) {
			must(err)
			seen.add(due)
		})
	}
	flush(client)
	if seen.acknowledged == 0 {
		log.Fatal("no record was acknowledged in the measured time")
	}
	all, worst := slices.Concat(seen.waits...), 0.0
	for _, second := range seen.waits {
		worst = max(worst, percentileMs(second, 99))
	}
	return map[string]float64{
		"records_s":     float64(seen.acknowledged) / measured.Seconds(),
		"p50_ms":        percentileMs(all, 50),
		"p99_ms":        percentileMs(all, 99),
		"worst_p99_ms":  worst,
		"batch_records": float64(counter.records.Load()) / float64(counter.batches.Load()),
	}
}
