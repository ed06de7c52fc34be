"""Writes an Avro invoice for each Avro order: avro_billing.py wrong|right.

The wrong one commits an order before its invoice is delivered.
"""
import json
import os
import sys

from confluent_kafka import Consumer, Producer
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

WRONG = sys.argv[1] == "wrong"
BASE = {"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"], "client.id": "billing"}
INVOICE = {"type": "record", "name": "Invoice", "fields": [{"name": "order", "type": "string"}]}
registry = SchemaRegistryClient({"url": os.environ["SCHEMA_REGISTRY_URLS"]})
decode, encode = AvroDeserializer(registry), AvroSerializer(registry, json.dumps(INVOICE))
consumer = Consumer({**BASE, "group.id": "billing", "auto.offset.reset": "earliest",
                     "enable.auto.commit": False})
producer = Producer({**BASE, "enable.idempotence": True})


def on_delivery(error, _):
    if error is not None:
        os._exit(1)


consumer.subscribe(["orders"])
while True:
    records = [one for one in consumer.consume(10, 0.1) if one.error() is None]
    if not records:
        continue
    if WRONG:
        consumer.commit(asynchronous=False)
    for record in records:
        order = decode(record.value(), SerializationContext("orders", MessageField.VALUE))
        producer.produce("invoices", on_delivery=on_delivery, value=encode(
            {"order": order["id"]}, SerializationContext("invoices", MessageField.VALUE)))
    producer.flush()
    if not WRONG:
        consumer.commit(asynchronous=False)
