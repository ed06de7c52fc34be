// The load of tests/bench/durable: an idempotent producer with acks=all. Its last line of output is
// JSON. It exits with 1 if a record fails or stays unacknowledged.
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
	size      = flag.Int("size", 1000, "bytes of a record's value")
	each      = flag.Int("each", 0, "send one record to each of so many partitions, and time that")
	records   = flag.Int("records", 0, "send so many keyed records, and measure nothing")
	rate      = flag.Int("rate", 0, "records a second; 0 saturates")
	window    = flag.Int("window", 2000, "unacknowledged records at saturation")
	linger    = flag.Duration("linger", time.Millisecond, "how long a batch waits for records")
	ramp      = flag.Duration("ramp", time.Second, "load before the measured time")
	measured  = flag.Duration("measured", 5*time.Second, "the measured time")
)

func connect(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options,
		kgo.SeedBrokers(strings.Split(*bootstrap, ",")...), kgo.DefaultProduceTopic(*topic),
		kgo.RequiredAcks(kgo.AllISRAcks()), kgo.ProducerLinger(*linger),
		kgo.ProducerBatchCompression(kgo.NoCompression()))...)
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
	var result map[string]float64
	switch {
	case *each > 0:
		result = reachPartitions(*each)
	case *records > 0:
		result = fill(*records)
	default:
		result = measure()
	}
	must(json.NewEncoder(os.Stdout).Encode(result))
}
