"""Writes one settlement for the orders of each 300 ms."""
import json
import os

from confluent_kafka import Consumer, KafkaException, Producer


def raise_on_error(error: object, _: object) -> None:
    if error:
        raise KafkaException(error)


servers = {"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"]}
producer = Producer(servers | {"enable.idempotence": True})
consumer = Consumer(servers | {"group.id": "settlements", "auto.offset.reset": "earliest",
                               "enable.auto.commit": False})
consumer.subscribe(["orders"])
while True:
    orders = [int(one.value()) for one in consumer.consume(100, timeout=0.3) if not one.error()]
    if not orders:
        continue
    consumer.commit(asynchronous=False)  # The bug: a crash now loses the whole batch.
    producer.produce("settlements", json.dumps({"orders": orders}), on_delivery=raise_on_error)
    producer.flush()
