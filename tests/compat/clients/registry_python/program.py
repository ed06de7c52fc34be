"""confluent-kafka's serializers. registry_clients_tests.py describes the job and the output."""

import base64
import json
import sys

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, json_format, message_factory


def connect(job):
    login = job["login"]
    settings = {"url": job["registry"], "ssl.ca.location": login["authority"],
                "ssl.certificate.location": login["certificate"],
                "basic.auth.user.info": login["user"] and f"{login['user']}:{login['password']}"}
    return SchemaRegistryClient({key: value for key, value in settings.items() if value})


def order_class(topic):
    files = descriptor_pb2.FileDescriptorSet.FromString(base64.b64decode(topic["descriptors"]))
    return message_factory.GetMessages(files.file)["shop.Order"]


def serialize(registry, topic, record, context):
    if topic["type"] == "PROTOBUF":  # This serializer registers the imports itself.
        order = order_class(topic)
        return ProtobufSerializer(order, registry)(json_format.ParseDict(record, order()), context)
    reference = topic["reference"]
    imported = Schema(reference["schema"], topic["type"])
    registry.register_schema(reference["subject"], imported)
    version = registry.lookup_schema(reference["subject"], imported).version
    schema = Schema(topic["schema"], topic["type"],
                    [SchemaReference(reference["name"], reference["subject"], version)])
    if topic["type"] == "AVRO":
        return AvroSerializer(registry, schema)(record, context)
    return JSONSerializer(schema, registry)(record, context)


def deserialize(registry, topic, value, context):
    if topic["type"] == "PROTOBUF":
        deserializer = ProtobufDeserializer(order_class(topic), schema_registry_client=registry)
        return json_format.MessageToDict(deserializer(value, context))
    if topic["type"] == "AVRO":
        return AvroDeserializer(registry)(value, context)
    return JSONDeserializer(None, schema_registry_client=registry)(value, context)


def main():
    job = json.load(sys.stdin)
    registry, kafka = connect(job), {"bootstrap.servers": job["bootstrap"]}
    producer = Producer(kafka | {"linger.ms": 0})
    consumer = Consumer(kafka | {"group.id": "unused", "enable.auto.commit": False,
                                 "fetch.wait.max.ms": 10})
    topics = {topic["name"]: topic for topic in job["topics"]}
    for name, topic in topics.items():
        for record in job["write"]:
            context = SerializationContext(name, MessageField.VALUE)
            producer.produce(name, serialize(registry, topic, record, context))
    assert producer.flush(20) == 0
    consumer.assign([TopicPartition(name, 0, OFFSET_BEGINNING) for name in topics])
    read = {topic["type"]: [] for topic in topics.values()}
    for message in consumer.consume(job["read"] * len(topics), 20):
        topic, value = topics[message.topic()], message.value()
        context = SerializationContext(topic["name"], MessageField.VALUE)
        read[topic["type"]].append({"id": int.from_bytes(value[1:5]),
                                    "record": deserialize(registry, topic, value, context)})
    consumer.close()
    json.dump(read, sys.stdout)


if __name__ == "__main__":
    main()
