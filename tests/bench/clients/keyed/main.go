// The loads of tests/bench/durable, whose producers are idempotent and use acks=all. It prints a line
// when the measured time begins and ends, and then JSON. It exits with 1 if an operation fails or
// does not end.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"log"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// How long records may stay unacknowledged, beyond the time that the load is meant to take.
const patience = 120 * time.Second

var (
	bootstrap = flag.String("bootstrap", "", "servers, comma separated")
	topic     = flag.String("topic", "", "an existing topic")
	load      = flag.String("load", "keyed", "keyed, tail, backlog, sync, txn, commit or fill")
	clients   = flag.Int("clients", 1, "consumers of tail; clients of sync, txn and commit")
	zstd      = flag.Bool("zstd", false, "compress the batches")
	size      = flag.Int("size", 1000, "bytes of a record's value")
	each      = flag.Int("each", 0, "send one record to each of so many partitions, and time that")
	records   = flag.Int("records", 500_000, "of backlog, and of fill, which measures nothing")
	rate      = flag.Int("rate", 0, "records a second; 0 saturates")
	window    = flag.Int("window", 2000, "unacknowledged records at saturation")
	linger    = flag.Duration("linger", time.Millisecond, "how long a batch waits for records")
	ramp      = flag.Duration("ramp", time.Second, "load before the measured time")
	measured  = flag.Duration("measured", 5*time.Second, "the measured time")
)

var loads = map[string]func() figures{
	"keyed":   produceOnly,
	"tail":    tail,
	"backlog": backlog,
	"sync":    func() figures { return repeat(sendOne) },
	"txn":     func() figures { return repeat(commitTransaction) },
	"commit":  func() figures { return repeat(commitOffset) },
	"fill":    func() figures { fill(*records); return figures{} },
}

func connect(options ...kgo.Opt) *kgo.Client {
	codec := kgo.NoCompression()
	if *zstd {
		codec = kgo.ZstdCompression()
	}
	client, err := kgo.NewClient(append(options,
		kgo.SeedBrokers(strings.Split(*bootstrap, ",")...), kgo.DefaultProduceTopic(*topic),
		kgo.RequiredAcks(kgo.AllISRAcks()), kgo.ProducerLinger(*linger),
		kgo.ProducerBatchCompression(codec))...)
	must(err)
	return client
}

func flush(client *kgo.Client) {
	must(client.Flush(context.Background()))
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	flag.Parse()
	if *bootstrap == "" || *topic == "" {
		log.Fatal("-bootstrap and -topic are required")
	}
	time.AfterFunc(*ramp+*measured+patience, func() { log.Fatal("records stay unacknowledged") })
	run, isKnown := loads[*load]
	if !isKnown {
		log.Fatalf("there is no load %s", *load)
	}
	if *each > 0 {
		run = func() figures { return reachPartitions(*each) }
	}
	must(json.NewEncoder(os.Stdout).Encode(run()))
}
