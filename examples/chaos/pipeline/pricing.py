"""The first stage: adds a price to each order."""
import os

from confluent_kafka import Consumer, KafkaException, Producer


def raise_on_error(error: object, _: object) -> None:
    if error:
        raise KafkaException(error)


servers = {"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"]}
producer = Producer(servers | {"enable.idempotence": True})
consumer = Consumer(servers | {"group.id": "pricing", "auto.offset.reset": "earliest",
                               "enable.auto.commit": False})
consumer.subscribe(["orders"])
while True:
    message = consumer.poll(1)
    if message is None or message.error():
        continue
    priced = message.value() + b" costs 10"
    producer.produce("priced-orders", priced, message.key(), on_delivery=raise_on_error)
    producer.flush()
    consumer.commit(message, asynchronous=False)
