package main

import (
	"context"
	"fmt"
	"os"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kgo"
	"quorate/tests/compat/goprogram"
)

// share consumes in a share group until it is killed, and prints the lines of
// compat/share_readers.py. Mark is its role.
func share(_ context.Context, o goprogram.Options) (goprogram.Answer, error) {
	var succeeded, failed atomic.Bool
	c, err := client(o, kgo.ShareGroup(o.Group), kgo.ConsumeTopics(o.Topic), kgo.ShareMaxRecords(10),
		kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelWarn, nil)),
		kgo.ShareAckCallback(func(_ *kgo.Client, results kgo.ShareAckResults) {
			if results.Ok() {
				succeeded.Store(true)
			} else {
				failed.Store(true)
			}
		}))
	if err != nil {
		return nil, err
	}
	statuses := map[string]kgo.AckStatus{
		"accept": kgo.AckAccept, "release": kgo.AckRelease, "reject": kgo.AckReject}
	for {
		fetches := c.PollFetches(context.Background())
		if err := fetches.Err(); err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
		succeeded.Store(false)
		failed.Store(false)
		for _, r := range fetches.Records() {
			action := "accept"
			if r.Offset%100 == 7 {
				action = "release"
			} else if r.Offset%2 == 0 {
				action = o.Mark
			}
			fmt.Println("record", r.Offset, r.DeliveryCount(), action)
			r.Ack(statuses[action])
		}
		if c.FlushAcks(context.Background()) == nil && succeeded.Load() && !failed.Load() {
			fmt.Println("confirmed")
		} else {
			fmt.Println("failed")
		}
	}
}
