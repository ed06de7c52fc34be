// Package goprogram is what the client programs in Go have in common: `PROGRAM VERB {json}`, answer
// as one line of JSON, records in files.
package goprogram

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"time"
)

// Options is what a verb is asked for; each verb has some of them.
type Options struct {
	Bootstrap   string
	Topic       string
	Group       string
	Codec       string
	File        string
	Count       int
	Partitions  int32
	Replication int16
	Isolation   string

	Protocol string // of the group: "consumer", or empty for the classic one
	Instance string // of a static member
	Pattern  string // to subscribe to instead of Topic

	Rack      string
	RecheckMs int // how long a consumer stays with a follower; 0: the client's default

	ID           string // transactional
	Transactions []struct {
		File   string
		Commit bool
	}
	Target string
	Mark   string
	Commit bool
	Lost   string
	Kept   string

	Login *Login // nil: the server asks for none
}

// Record is a line of a record file; []byte is base64 in JSON, nil is null.
type Record struct {
	Partition int32    `json:"partition"`
	Offset    int64    `json:"offset"`
	Key       []byte   `json:"key"`
	Value     []byte   `json:"value"`
	Headers   []Header `json:"headers"`
}

// Header is [name, base64] in JSON.
type Header struct {
	Name  string
	Value []byte
}

// MarshalJSON writes an empty value for nil: headers have no null here.
func (h Header) MarshalJSON() ([]byte, error) {
	return json.Marshal([]any{h.Name, append([]byte{}, h.Value...)})
}

// UnmarshalJSON is the reverse.
func (h *Header) UnmarshalJSON(text []byte) error {
	return json.Unmarshal(text, &[]any{&h.Name, &h.Value})
}

// Answer is printed as JSON.
type Answer map[string]any

// Verb is one step.
type Verb func(context.Context, Options) (Answer, error)

// Load reads a record file.
func Load(path string) ([]Record, error) {
	file, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var records []Record
	for line := range bytes.Lines(file) {
		var r Record
		if err := json.Unmarshal(line, &r); err != nil {
			return nil, err
		}
		records = append(records, r)
	}
	return records, nil
}

// Save writes a record file.
func Save(path string, records []Record) error {
	var out bytes.Buffer
	lines := json.NewEncoder(&out)
	for _, r := range records {
		if r.Headers == nil {
			r.Headers = []Header{}
		}
		if err := lines.Encode(r); err != nil {
			return err
		}
	}
	return os.WriteFile(path, out.Bytes(), 0o644)
}

// UntilGone waits until a listing no longer has the topic.
func UntilGone(listed func() (bool, error)) (Answer, error) {
	for deadline := time.Now().Add(15 * time.Second); ; time.Sleep(50 * time.Millisecond) {
		there, err := listed()
		if err != nil || !there {
			return Answer{}, err
		}
		if time.Now().After(deadline) {
			return nil, fmt.Errorf("the topic is still listed")
		}
	}
}

// Main runs the verb of the command line and ends the process.
func Main(verbs map[string]Verb) {
	var o Options
	if len(os.Args) != 3 || verbs[os.Args[1]] == nil {
		fmt.Fprintln(os.Stderr, "usage: PROGRAM VERB {json}")
		os.Exit(2)
	}
	if err := json.Unmarshal([]byte(os.Args[2]), &o); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 40*time.Second)
	defer cancel()
	result, err := verbs[os.Args[1]](ctx, o)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	line, _ := json.Marshal(result)
	fmt.Println(string(line))
}
