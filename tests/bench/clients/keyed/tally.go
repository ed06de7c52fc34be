package main

import (
	"fmt"
	"log"
	"slices"
	"sync"
	"time"
)

type figures = map[string]float64

// tally has the operations that ended in the measured time, and the waits of those due in it.
type tally struct {
	from, until time.Time
	mutex       sync.Mutex
	ended       int
	waits       [][]time.Duration // by the second in which the operation was due
	isOver      chan struct{}
}

// announce marks the beginning or the end of the measured time for whoever watches the servers.
func announce(line string) { fmt.Println(line) }

func newTally() *tally {
	from := time.Now().Add(*ramp)
	t := &tally{from: from, until: from.Add(*measured), isOver: make(chan struct{}),
		waits: make([][]time.Duration, *measured/time.Second+1)}
	time.AfterFunc(*ramp, func() { announce("measuring") })
	time.AfterFunc(*ramp+*measured, func() {
		announce("measured")
		close(t.isOver)
	})
	return t
}

func (t *tally) covers(at time.Time) bool { return !at.Before(t.from) && at.Before(t.until) }

func (t *tally) add(due time.Time) {
	now := time.Now()
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if t.covers(now) {
		t.ended++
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

// figures counts an operation once, although each of so many readers has added it.
func (t *tally) figures(readers int) figures {
	<-t.isOver
	if t.ended == 0 {
		log.Fatal("no operation ended in the measured time")
	}
	all, worst := slices.Concat(t.waits...), 0.0
	for _, second := range t.waits {
		worst = max(worst, percentileMs(second, 99))
	}
	operations := float64(t.ended) / float64(readers)
	return figures{
		"operations":   operations,
		"records_s":    operations / measured.Seconds(),
		"p50_ms":       percentileMs(all, 50),
		"p99_ms":       percentileMs(all, 99),
		"worst_p99_ms": worst,
	}
}
