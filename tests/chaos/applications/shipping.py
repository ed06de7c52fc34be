"""Writes an invoice for each order, in batches of a second: shipping.py BUG wrong|right.

leader-ack     takes the leader's acknowledgement alone
flush-timeout  commits when flush() has timed out, and drops what is left
commit-error   drops the rest of a batch after a failed commit
revoke-commit  commits the buffered orders when its partitions are revoked
offsets-error  starts at the end if it cannot fetch its committed offsets
"""
import os
import sys
import time

from confluent_kafka import OFFSET_END, Consumer, KafkaException, Producer

BUG = sys.argv[1] if sys.argv[2] == "wrong" else ""
BASE = {"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"]}
consumer = Consumer({**BASE, "group.id": "shipping", "auto.offset.reset": "earliest",
                     "group.protocol": os.environ.get("GROUP_PROTOCOL", "classic"),
                     "enable.auto.commit": False})
producer = Producer({**BASE, "linger.ms": 0, "enable.idempotence": BUG != "leader-ack",
                     "acks": 1 if BUG == "leader-ack" else -1})
batch = []


def commit(**which):
    try:
        consumer.commit(asynchronous=False, **which)
        return True
    except KafkaException as error:
        print(error, file=sys.stderr)
        return False


def on_assign(_, partitions):
    try:
        has_failed = any(one.error for one in consumer.committed(partitions, timeout=2))
    except KafkaException:
        has_failed = True
    if has_failed and BUG == "offsets-error":
        for partition in partitions:
            partition.offset = OFFSET_END
        consumer.assign(partitions)


def on_revoke(*_):
    if BUG == "revoke-commit":
        commit()
    batch.clear()


def deliver(order):
    errors = []
    producer.produce("invoices", order.value(), order.key(),
                     on_delivery=lambda error, _: errors.append(error))
    if producer.flush(2) and BUG == "flush-timeout":
        producer.purge()
    elif errors != [None]:
        os._exit(1)


consumer.subscribe(["orders"], on_assign=on_assign, on_revoke=on_revoke)
while True:
    due = time.monotonic() + 1
    while time.monotonic() < due:
        polled = consumer.poll(0.05)
        if polled is not None and polled.error() is None:
            batch.append(polled)
    for buffered in batch:
        deliver(buffered)
        if not commit(message=buffered) and BUG == "commit-error":
            break
    batch.clear()
