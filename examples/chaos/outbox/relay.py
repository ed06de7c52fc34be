"""Publishes the rows of an outbox table."""
import os
import sqlite3
import sys
import time

from confluent_kafka import KafkaException, Producer


def raise_on_error(error: object, _: object) -> None:
    if error:
        raise KafkaException(error)


database = sqlite3.connect(sys.argv[1], isolation_level=None)
producer = Producer({"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"],
                     "enable.idempotence": True})
while True:
    for (row,) in database.execute("select id from outbox where not sent").fetchall():
        # The bug: after a crash, nobody publishes this row.
        database.execute("update outbox set sent = 1 where id = ?", (row,))
        producer.produce("events", "created", str(row), on_delivery=raise_on_error)
        producer.flush()
    time.sleep(0.1)
