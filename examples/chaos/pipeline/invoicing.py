"""The second stage: writes an invoice for each priced order."""
import os

from confluent_kafka import Consumer, KafkaException, Producer


def raise_on_error(error: object, _: object) -> None:
    if error:
        raise KafkaException(error)


servers = {"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"]}
producer = Producer(servers | {"enable.idempotence": True})
consumer = Consumer(servers | {"group.id": "invoicing", "auto.offset.reset": "earliest",
                               "enable.auto.commit": False})
consumer.subscribe(["priced-orders"])
while True:
    message = consumer.poll(1)
    if message is None or message.error():
        continue
    producer.produce("invoices", message.value(), message.key(), on_delivery=raise_on_error)
    producer.poll(0)  # The bug: this does not wait for the invoice.
    consumer.commit(message, asynchronous=False)
