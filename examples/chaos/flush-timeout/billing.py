"""Writes an invoice for each order."""
import os
import sys

from confluent_kafka import Consumer, KafkaException, Producer


def raise_on_error(error: object, _: object) -> None:
    if error:
        raise KafkaException(error)


servers = {"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"]}
producer = Producer(servers | {"enable.idempotence": True})
consumer = Consumer(servers | {"group.id": "billing", "auto.offset.reset": "earliest",
                               "enable.auto.commit": False})
consumer.subscribe(["orders"])
while True:
    orders = [order for order in consumer.consume(100, 0.2) if not order.error()]
    if not orders:
        continue
    for order in orders:
        producer.produce("invoices", order.value(), order.key(), on_delivery=raise_on_error)
    if unsent := producer.flush(10):  # The bug: after the timeout, it commits all the same.
        print(f"{unsent} invoices are still on their way", file=sys.stderr)
    consumer.commit(asynchronous=False)
