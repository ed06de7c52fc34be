// franz-go's pkg/sr. registry_clients_tests.py describes the job and the output.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"log"
	"os"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sr"
)

type topic struct {
	Name, Schema string
	Type         sr.SchemaType
	Reference    struct{ Name, Subject, Schema string }
}

type job struct {
	Bootstrap, Registry string
	Login               struct{ Authority, Certificate, User, Password string }
	Topics              []topic
	Write               []json.RawMessage
	Read                int
}

type readRecord struct {
	ID     int             `json:"id"`
	Record json.RawMessage `json:"record"`
}

var (
	ctx    = context.Background()
	header sr.ConfluentHeader
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func connect(j job) *sr.Client {
	options := []sr.ClientOpt{sr.URLs(j.Registry)}
	if j.Login.Authority != "" {
		config := &tls.Config{RootCAs: x509.NewCertPool()}
		config.RootCAs.AppendCertsFromPEM(must(os.ReadFile(j.Login.Authority)))
		if file := j.Login.Certificate; file != "" {
			config.Certificates = []tls.Certificate{must(tls.LoadX509KeyPair(file, file))}
		}
		options = append(options, sr.DialTLSConfig(config))
	}
	if j.Login.User != "" {
		options = append(options, sr.BasicAuth(j.Login.User, j.Login.Password))
	}
	return must(sr.NewClient(options...))
}

func serialize(registry *sr.Client, t topic, record []byte) []byte {
	imported := must(registry.CreateSchema(ctx, t.Reference.Subject,
		sr.Schema{Type: t.Type, Schema: t.Reference.Schema}))
	reference := sr.SchemaReference{
		Name: t.Reference.Name, Subject: imported.Subject, Version: imported.Version}
	created := must(registry.CreateSchema(ctx, t.Name+"-value",
		sr.Schema{Type: t.Type, Schema: t.Schema, References: []sr.SchemaReference{reference}}))
	var indexes []int
	if t.Type == sr.TypeProtobuf {
		indexes = []int{0}
	}
	value := must(header.AppendEncode(nil, created.ID, indexes))
	return append(value, codecFor(registry, created.ID).encode(record)...)
}

func deserialize(registry *sr.Client, value []byte) readRecord {
	id, payload, err := header.DecodeID(value)
	check(err)
	return readRecord{id, codecFor(registry, id).decode(payload)}
}

func main() {
	var j job
	check(json.NewDecoder(os.Stdin).Decode(&j))
	registry := connect(j)
	read := map[string][]readRecord{}
	for _, t := range j.Topics {
		kafka := must(kgo.NewClient(kgo.SeedBrokers(j.Bootstrap), kgo.ConsumeTopics(t.Name)))
		for _, record := range j.Write {
			value := serialize(registry, t, record)
			check(kafka.ProduceSync(ctx, &kgo.Record{Topic: t.Name, Value: value}).FirstErr())
		}
		for format := t.Type.String(); len(read[format]) < j.Read; {
			fetches := kafka.PollFetches(ctx)
			check(fetches.Err())
			for _, record := range fetches.Records() {
				read[format] = append(read[format], deserialize(registry, record.Value))
			}
		}
		kafka.Close()
	}
	check(json.NewEncoder(os.Stdout).Encode(read))
}
