package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"quorate/tests/compat/goprogram"
)

// byteReporter prints the size of each response.
type byteReporter struct{}

func (byteReporter) OnBrokerRead(from kgo.BrokerMetadata, _ int16, size int, _, _ time.Duration,
	_ error) {
	fmt.Println("bytes", from.NodeID, size)
}

// follow reads partition 0 until it is killed, and prints the lines of compat/tailing.py.
func follow(_ context.Context, o goprogram.Options) (goprogram.Answer, error) {
	options := []kgo.Opt{kgo.Rack(o.Rack), kgo.WithHooks(byteReporter{}),
		kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelInfo, nil)),
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{o.Topic: {0: kgo.NewOffset().At(0)}})}
	if o.RecheckMs > 0 {
		options = append(options,
			kgo.RecheckPreferredReplicaInterval(time.Duration(o.RecheckMs)*time.Millisecond))
	}
	c, err := client(o, options...)
	if err != nil {
		return nil, err
	}
	for {
		fetches := c.PollFetches(context.Background())
		if err := fetches.Err(); err != nil {
			return nil, err
		}
		for _, r := range fetches.Records() {
			fmt.Println("record", string(bytes.TrimSpace(r.Value)))
		}
	}
}
