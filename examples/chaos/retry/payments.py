"""Charges payments. A failed one gets a second attempt, and then goes to a dead-letter topic."""
import os

from confluent_kafka import Consumer, KafkaException, Producer


def raise_on_error(error: object, _: object) -> None:
    if error:
        raise KafkaException(error)


def charge(payment: int, is_retry: bool) -> bool:
    """Stands for a provider that declines some payments once, and some always."""
    return payment % 3 == 2 or (payment % 3 == 1 and is_retry)


servers = {"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"]}
producer = Producer(servers | {"enable.idempotence": True})
consumer = Consumer(servers | {"group.id": "payments", "auto.offset.reset": "earliest",
                               "enable.auto.commit": False})
consumer.subscribe(["payments", "payments.retry"])
while True:
    message = consumer.poll(1)
    if message is None or message.error():
        continue
    is_retry = message.topic() == "payments.retry"
    if charge(int(message.value()), is_retry):
        producer.produce("receipts", message.value(), message.key(), on_delivery=raise_on_error)
    else:
        topic = "payments.DLT" if is_retry else "payments.retry"
        producer.produce(topic, message.value(), message.key())  # The bug: it may be rejected.
    producer.flush()
    consumer.commit(message, asynchronous=False)
