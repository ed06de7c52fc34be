"""Programs with one mistake each, or without it: confluent.py MISTAKE wrong|right.

acks         writes `payments`, and takes a record for written that one broker alone has
idempotence  writes `payments`, and sends a record again whose answer was lost
commit-first works on `orders`, and commits an input before it is processed
unflushed    the same, and commits before the results are delivered
txn-offsets  the same in transactions, and leaves the offsets to auto-commit
"""
import os
import sys
import time

from confluent_kafka import Consumer, KafkaException, Producer

MISTAKE, WRONG = sys.argv[1], sys.argv[2] == "wrong"
NAME = f"python-{MISTAKE}"
BASE = {"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"], "client.id": NAME, "log_level": 0}
MEMBER = ({"group.protocol": "consumer"} if os.environ.get("GROUP_PROTOCOL") == "consumer"
          else {"session.timeout.ms": 6000})


def write():
    """Writes records for ever."""
    mistakes = {"acks": {"acks": 1, "retries": 0}, "idempotence": {"acks": "all"}}
    writes = mistakes[MISTAKE] if WRONG else {"enable.idempotence": True}
    producer = Producer({**BASE, **writes})
    number = 0
    while True:
        number += 1
        producer.produce("payments", f"{NAME}-{os.getpid()}-{number}".encode())
        producer.poll(0)
        time.sleep(0.01)


class Worker:
    """Has a result for each input, in a topic of its own name."""

    def __init__(self, **writes):
        self.consumer = Consumer({
            **BASE, "group.id": NAME, "auto.offset.reset": "earliest", **MEMBER,
            "enable.auto.commit": MISTAKE == "txn-offsets" and WRONG,
            "auto.commit.interval.ms": 20000})
        self.consumer.subscribe(["orders"])
        self.producer = Producer({**BASE, "enable.idempotence": True, **writes})
        self.refused = 0

    def on_delivery(self, error, _):
        self.refused += error is not None

    def process(self, inputs):
        for one in inputs:
            # One has always more to do than it can.
            time.sleep(0.055 if MISTAKE == "commit-first" else 0.04)
            self.producer.produce(NAME, key=one.key(), value=b"done", on_delivery=self.on_delivery)

    def commit(self):
        try:
            self.consumer.commit(asynchronous=False)
        except KafkaException as error:
            print(f"{NAME}: not committed: {error}", file=sys.stderr)

    def batches(self):
        while True:
            inputs = [one for one in self.consumer.consume(50, 0.5) if one.error() is None]
            if inputs:
                yield inputs


def work():
    """Commits what is processed."""
    # The mistake does harm where a write fails: before brokers that refuse it come to their senses.
    hasty = {"message.timeout.ms": 1500} if MISTAKE == "unflushed" and WRONG else {}
    worker = Worker(**hasty)
    for inputs in worker.batches():
        if MISTAKE == "commit-first" and WRONG:
            worker.commit()
        worker.process(inputs)
        if MISTAKE == "unflushed" and WRONG:
            worker.producer.poll(0)
        else:
            worker.producer.flush()
            if worker.refused:
                sys.exit("a result was refused: whoever starts this again has it done anew")
        if MISTAKE != "commit-first" or not WRONG:
            worker.commit()


def work_in_transactions():
    """Results and offsets count together."""
    worker = Worker(**{"transactional.id": NAME})
    worker.producer.init_transactions()
    for inputs in worker.batches():
        worker.producer.begin_transaction()
        worker.process(inputs)
        if not WRONG:
            consumer = worker.consumer
            worker.producer.send_offsets_to_transaction(
                consumer.position(consumer.assignment()), consumer.consumer_group_metadata())
        worker.producer.commit_transaction()


{"acks": write, "idempotence": write, "txn-offsets": work_in_transactions}.get(MISTAKE, work)()
