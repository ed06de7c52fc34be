"""Forwards the orders of 100 or more."""
import json
import os

from confluent_kafka import Consumer, Producer

servers = {"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"]}
producer = Producer(servers | {"enable.idempotence": True})
consumer = Consumer(servers | {"group.id": "large-orders", "auto.offset.reset": "earliest",
                               "enable.auto.commit": False})
consumer.subscribe(["orders"])
while True:
    message = consumer.poll(1)
    if message is None or message.error():
        continue
    order = json.loads(message.value())
    if order["amount"] >= 100:
        producer.produce("large-orders", message.value(), order["id"])
        producer.flush()  # The bug: it also returns if the broker has rejected the record.
    consumer.commit(message, asynchronous=False)
