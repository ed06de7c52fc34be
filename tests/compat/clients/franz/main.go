// The franz-go steps: `franz VERB {json}`, answer as one line of JSON.
package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
	"quorate/tests/compat/goprogram"
)

var verbs = map[string]goprogram.Verb{
	"create": create, "describe": describe, "produce": produce, "consume": consume,
	"transact": transact, "transform": transform, "fence": fence,
	"groups": groups, "offsets": offsets, "delete": deleteTopic, "follow": follow,
	"share": share,
}

// servers returns the options with which any client finds the servers, and logs in.
func servers(o goprogram.Options) []kgo.Opt {
	found := []kgo.Opt{kgo.SeedBrokers(strings.Split(o.Bootstrap, ",")...)}
	if o.Login == nil {
		return found
	}
	found = append(found, kgo.DialTLSConfig(o.Login.TLS()))
	user, password := o.Login.User, o.Login.Password
	switch o.Login.Mechanism {
	case "OAUTHBEARER":
		found = append(found, kgo.SASL(oauth.Auth{Token: o.Login.JWT}.AsMechanism()))
	case "PLAIN":
		found = append(found, kgo.SASL(plain.Auth{User: user, Pass: password}.AsMechanism()))
	case "SCRAM-SHA-256":
		found = append(found, kgo.SASL(scram.Auth{User: user, Pass: password}.AsSha256Mechanism()))
	case "SCRAM-SHA-512":
		found = append(found, kgo.SASL(scram.Auth{User: user, Pass: password}.AsSha512Mechanism()))
	}
	return found
}

func client(o goprogram.Options, more ...kgo.Opt) (*kgo.Client, error) {
	return kgo.NewClient(append(more, servers(o)...)...)
}

func admin(o goprogram.Options) (*kadm.Client, error) {
	c, err := client(o)
	if err != nil {
		return nil, err
	}
	return kadm.NewClient(c), nil
}

func create(ctx context.Context, o goprogram.Options) (goprogram.Answer, error) {
	a, err := admin(o)
	if err != nil {
		return nil, err
	}
	_, err = a.CreateTopic(ctx, o.Partitions, o.Replication, nil, o.Topic)
	return goprogram.Answer{}, err
}

func describe(ctx context.Context, o goprogram.Options) (goprogram.Answer, error) {
	a, err := admin(o)
	if err != nil {
		return nil, err
	}
	topics, err := a.ListTopics(ctx, o.Topic)
	if err != nil {
		return nil, err
	}
	if err := topics[o.Topic].Err; err != nil {
		return nil, err
	}
	partitions := []goprogram.Answer{}
	for _, p := range topics[o.Topic].Partitions.Sorted() {
		partitions = append(partitions, goprogram.Answer{
			"id": p.Partition, "leader": p.Leader, "replicas": p.Replicas, "isr": p.ISR})
	}
	return goprogram.Answer{"partitions": partitions}, nil
}

func codec(name string) kgo.CompressionCodec {
	switch name {
	case "gzip":
		return kgo.GzipCompression()
	case "snappy":
		return kgo.SnappyCompression()
	case "lz4":
		return kgo.Lz4Compression()
	case "zstd":
		return kgo.ZstdCompression()
	}
	return kgo.NoCompression()
}

// produce is idempotent with acks=all: franz-go's defaults.
func produce(ctx context.Context, o goprogram.Options) (goprogram.Answer, error) {
	c, err := client(o, kgo.ProducerBatchCompression(codec(o.Codec)),
		kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		return nil, err
	}
	defer c.Close()
	acked, err := send(ctx, c, o.Topic, o.File)
	return goprogram.Answer{"acked": acked}, err
}

// send produces a file's records and waits for all; it returns how many there were.
func send(ctx context.Context, c *kgo.Client, topic, path string) (int, error) {
	records, err := goprogram.Load(path)
	if err != nil {
		return 0, err
	}
	var batch []*kgo.Record
	for _, r := range records {
		out := &kgo.Record{Topic: topic, Partition: r.Partition, Key: r.Key, Value: r.Value}
		for _, h := range r.Headers {
			out.Headers = append(out.Headers, kgo.RecordHeader{Key: h.Name, Value: h.Value})
		}
		batch = append(batch, out)
	}
	return len(batch), c.ProduceSync(ctx, batch...).FirstErr()
}

// reading returns the options of a consumer.
func reading(o goprogram.Options) []kgo.Opt {
	isolation := kgo.ReadCommitted()
	if o.Isolation == "read_uncommitted" {
		isolation = kgo.ReadUncommitted()
	}
	options := []kgo.Opt{kgo.ConsumerGroup(o.Group),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.DisableAutoCommit(),
		kgo.FetchIsolationLevel(isolation), kgo.RequireStableFetchOffsets()}
	if o.Protocol == "consumer" {
		options = append(options, kgo.ServerSideBalancer())
	}
	if o.Instance != "" {
		options = append(options, kgo.InstanceID(o.Instance))
	}
	if o.Pattern != "" {
		return append(options, kgo.ConsumeTopics(o.Pattern), kgo.ConsumeRegex())
	}
	return append(options, kgo.ConsumeTopics(o.Topic))
}

// poll returns `count` records, or more of the last poll, or fewer if they do not come.
func poll(ctx context.Context, count int, next func(context.Context) kgo.Fetches) (
	[]*kgo.Record, error) {
	until, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	var got []*kgo.Record
	for len(got) < count && until.Err() == nil {
		fetches := next(until)
		if err := fetches.Err(); err != nil && until.Err() == nil {
			return nil, err
		}
		got = append(got, fetches.Records()...)
	}
	return got, nil
}

func consume(ctx context.Context, o goprogram.Options) (goprogram.Answer, error) {
	c, err := client(o, reading(o)...)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	got, err := poll(ctx, o.Count, c.PollFetches)
	if err != nil {
		return nil, err
	}
	var records []goprogram.Record
	for _, r := range got {
		out := goprogram.Record{Partition: r.Partition, Offset: r.Offset, Key: r.Key, Value: r.Value}
		for _, h := range r.Headers {
			out.Headers = append(out.Headers, goprogram.Header{Name: h.Key, Value: h.Value})
		}
		records = append(records, out)
	}
	if err := goprogram.Save(o.File, records); err != nil {
		return nil, err
	}
	return goprogram.Answer{"records": len(got)}, c.CommitUncommittedOffsets(ctx)
}

// transactional returns the options of a transactional producer.
func transactional(o goprogram.Options) []kgo.Opt {
	return []kgo.Opt{kgo.TransactionalID(o.ID), kgo.RecordPartitioner(kgo.ManualPartitioner())}
}

// open begins a transaction and produces a file's records in it.
func open(ctx context.Context, c *kgo.Client, topic, path string) error {
	if err := c.BeginTransaction(); err != nil {
		return err
	}
	_, err := send(ctx, c, topic, path)
	return err
}

// transact produces each file in a transaction.
func transact(ctx context.Context, o goprogram.Options) (goprogram.Answer, error) {
	c, err := client(o, transactional(o)...)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	for _, t := range o.Transactions {
		if err := open(ctx, c, o.Topic, t.File); err != nil {
			return nil, err
		}
		if err := c.EndTransaction(ctx, kgo.TransactionEndTry(t.Commit)); err != nil {
			return nil, err
		}
	}
	return goprogram.Answer{}, nil
}

// transform copies `count` records to another topic and commits the group's offsets, or neither.
func transform(ctx context.Context, o goprogram.Options) (goprogram.Answer, error) {
	session, err := kgo.NewGroupTransactSession(append(append(reading(o), transactional(o)...),
		servers(o)...)...)
	if err != nil {
		return nil, err
	}
	defer session.Close()
	got, err := poll(ctx, o.Count, session.PollFetches)
	if err != nil {
		return nil, err
	}
	if err := session.Begin(); err != nil {
		return nil, err
	}
	var out []*kgo.Record
	for _, r := range got {
		out = append(out, &kgo.Record{Topic: o.Target, Partition: r.Partition, Key: r.Key,
			Value: append(r.Value, o.Mark...), Headers: r.Headers})
	}
	if err := session.ProduceSync(ctx, out...).FirstErr(); err != nil {
		return nil, err
	}
	committed, err := session.End(ctx, kgo.TransactionEndTry(o.Commit))
	if err == nil && committed != o.Commit {
		err = fmt.Errorf("the transaction's end: committed is %v", committed)
	}
	return goprogram.Answer{"records": len(got)}, err
}

// fence returns the error of a producer whose transactional id another one took.
func fence(ctx context.Context, o goprogram.Options) (goprogram.Answer, error) {
	var producers []*kgo.Client
	for _, path := range []string{o.Lost, o.Kept} {
		c, err := client(o, transactional(o)...)
		if err != nil {
			return nil, err
		}
		defer c.Close()
		if err := open(ctx, c, o.Topic, path); err != nil {
			return nil, err
		}
		producers = append(producers, c)
	}
	if err := producers[1].EndTransaction(ctx, kgo.TryCommit); err != nil {
		return nil, err
	}
	err := producers[0].EndTransaction(ctx, kgo.TryCommit)
	var known *kerr.Error
	if errors.As(err, &known) {
		return goprogram.Answer{"error": known.Message}, nil
	}
	return goprogram.Answer{"error": nil}, err
}

func groups(ctx context.Context, o goprogram.Options) (goprogram.Answer, error) {
	a, err := admin(o)
	if err != nil {
		return nil, err
	}
	listed, err := a.ListGroups(ctx)
	return goprogram.Answer{"groups": listed.Groups()}, err
}

func offsets(ctx context.Context, o goprogram.Options) (goprogram.Answer, error) {
	a, err := admin(o)
	if err != nil {
		return nil, err
	}
	committed, err := a.FetchOffsets(ctx, o.Group)
	if err != nil {
		return nil, err
	}
	byPartition := map[int32]int64{}
	for partition, offset := range committed[o.Topic] {
		byPartition[partition] = offset.At
	}
	return goprogram.Answer{"offsets": byPartition}, nil
}

func deleteTopic(ctx context.Context, o goprogram.Options) (goprogram.Answer, error) {
	a, err := admin(o)
	if err != nil {
		return nil, err
	}
	if _, err := a.DeleteTopic(ctx, o.Topic); err != nil {
		return nil, err
	}
	return goprogram.UntilGone(func() (bool, error) {
		topics, err := a.ListTopics(ctx)
		return topics.Has(o.Topic), err
	})
}

func main() {
	goprogram.Main(verbs)
}
