// pkg/sr leaves the formats to other libraries. They get only the texts that the registry serves.
package main

import (
	"encoding/json"

	"github.com/bufbuild/protocompile"
	"github.com/hamba/avro/v2"
	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/dynamicpb"
)

// codec converts a record from and to JSON. Only `decode` deals with Protobuf's message indexes.
type codec struct {
	encode, decode func([]byte) []byte
}

type order struct {
	Writer string `json:"writer" avro:"writer"`
	Price  struct {
		Currency string `json:"currency" avro:"currency"`
		Cents    int    `json:"cents" avro:"cents"`
	} `json:"price" avro:"price"`
	Sizes  []int             `json:"sizes" avro:"sizes"`
	Labels map[string]string `json:"labels" avro:"labels"`
}

func codecFor(registry *sr.Client, id int) codec {
	schema := must(registry.SchemaByID(ctx, id))
	imports := map[string]string{}
	for _, reference := range schema.References {
		imported := must(registry.SchemaByVersion(ctx, reference.Subject, reference.Version))
		imports[reference.Name] = imported.Schema.Schema
	}
	switch schema.Type {
	case sr.TypeAvro:
		return avroCodec(schema.Schema, imports)
	case sr.TypeProtobuf:
		return protobufCodec(schema.Schema, imports)
	}
	unchanged := func(record []byte) []byte { return record }
	return codec{unchanged, unchanged}
}

func avroCodec(text string, imports map[string]string) codec {
	types := &avro.SchemaCache{}
	for _, imported := range imports {
		must(avro.ParseWithCache(imported, "", types))
	}
	schema := must(avro.ParseWithCache(text, "", types))
	return codec{
		encode: func(record []byte) []byte {
			var value order
			check(json.Unmarshal(record, &value))
			return must(avro.Marshal(schema, value))
		},
		decode: func(payload []byte) []byte {
			var value order
			check(avro.Unmarshal(schema, payload, &value))
			return must(json.Marshal(value))
		},
	}
}

func protobufCodec(text string, files map[string]string) codec {
	files["schema"] = text
	compiler := protocompile.Compiler{Resolver: protocompile.WithStandardImports(
		&protocompile.SourceResolver{Accessor: protocompile.SourceAccessorFromMap(files)})}
	messages := must(compiler.Compile(ctx, "schema"))[0].Messages()
	return codec{
		encode: func(record []byte) []byte {
			message := dynamicpb.NewMessage(messages.Get(0))
			check(protojson.Unmarshal(record, message))
			return must(proto.Marshal(message))
		},
		decode: func(payload []byte) []byte {
			indexes, payload, err := header.DecodeIndex(payload, 1)
			check(err)
			message := dynamicpb.NewMessage(messages.Get(indexes[0]))
			check(proto.Unmarshal(payload, message))
			return must(protojson.Marshal(message))
		},
	}
}
