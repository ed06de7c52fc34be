"""Programs whose one mistake does harm in one narrow moment: narrow.py MISTAKE wrong|right FOLDER.

Each works on `orders`, and takes care of every error that it is told.

last-batch  commits before the results that still linger in the producer are flushed
after-txn   commits its offsets right after its transaction has ended, not within it
file-place  keeps its place in a file in FOLDER, and saves it before the result is written
"""
import json
import os
import sys
from collections.abc import Iterator
from pathlib import Path

from confluent_kafka import (
    OFFSET_BEGINNING,
    OFFSET_STORED,
    Consumer,
    KafkaException,
    Message,
    Producer,
    TopicPartition,
)

MISTAKE, WRONG, FOLDER = sys.argv[1], sys.argv[2] == "wrong", Path(sys.argv[3])
NAME = f"python-{MISTAKE}"
BASE = {"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"], "client.id": NAME, "log_level": 0}
PARTITIONS = range(4)


class Worker:
    """Reads all partitions by itself, so that no other member can take one away."""

    def __init__(self, places: dict[str, int], default: int, linger_ms: int = 0) -> None:
        self.consumer = Consumer({**BASE, "group.id": NAME, "enable.auto.commit": False,
                                  "auto.offset.reset": "earliest"})
        self.consumer.assign([TopicPartition("orders", number, places.get(str(number), default))
                              for number in PARTITIONS])
        self.producer = Producer({**BASE, "enable.idempotence": True, "linger.ms": linger_ms})
        self.refused: list[bytes | None] = []

    def batches(self) -> Iterator[list[Message]]:
        while True:
            if inputs := [one for one in self.consumer.consume(50, 0.1) if one.error() is None]:
                yield inputs

    def write(self, key: bytes | None) -> None:
        def on_delivery(error: object, _: Message) -> None:
            if error is not None:
                self.refused.append(key)
        try:
            self.producer.produce(NAME, key=key, value=b"done", on_delivery=on_delivery)
        except KafkaException:
            self.refused.append(key)

    def flush(self) -> None:
        """A result that is refused is sent again."""
        self.producer.flush()
        while self.refused:
            self.producer.list_topics(NAME)  # the library remembers a refusal until it asks again
            self.write(self.refused.pop())
            self.producer.flush()

    def commit(self, inputs: list[Message]) -> None:
        while True:
            try:
                self.consumer.commit(offsets=behind(inputs), asynchronous=False)
            except KafkaException as error:
                print(f"{NAME}: not committed yet: {error}", file=sys.stderr)
            else:
                return


def behind(inputs: list[Message]) -> list[TopicPartition]:
    last = {one.partition(): one.offset() for one in inputs}
    return [TopicPartition("orders", number, offset + 1) for number, offset in last.items()]


def last_batch() -> None:
    worker = Worker({}, OFFSET_STORED, linger_ms=5)
    for inputs in worker.batches():
        for one in inputs:
            worker.write(one.key())
        if not WRONG:
            worker.flush()
        worker.commit(inputs)
        worker.flush()


def after_txn() -> None:
    producer = Producer({**BASE, "transactional.id": NAME})
    producer.init_transactions()  # before it asks for offsets: one may still be open
    worker = Worker({}, OFFSET_STORED)
    for inputs in worker.batches():
        producer.begin_transaction()
        for one in inputs:
            producer.produce(NAME, key=one.key(), value=b"done")
        if not WRONG:
            producer.send_offsets_to_transaction(behind(inputs),
                                                 worker.consumer.consumer_group_metadata())
        producer.commit_transaction()
        if WRONG:
            worker.commit(inputs)


def file_place() -> None:
    file = FOLDER / "places.json"
    places = json.loads(file.read_text()) if file.exists() else {}
    worker = Worker(places, OFFSET_BEGINNING)

    def save(one: Message) -> None:
        places[str(one.partition())] = one.offset() + 1
        file.with_suffix(".new").write_text(json.dumps(places))
        file.with_suffix(".new").replace(file)

    for inputs in worker.batches():
        for one in inputs:
            if one.offset() < places.get(str(one.partition()), 0):
                continue  # it was sent back to the start
            if WRONG:
                save(one)
            worker.write(one.key())
            worker.flush()
            save(one)


{"last-batch": last_batch, "after-txn": after_txn, "file-place": file_place}[MISTAKE]()
