"""Publishes the lines that are appended to a file: spool.py FILE SECONDS wrong|right.

The wrong variant counts a line as published when its delivery has timed out after SECONDS.
"""
import os
import pathlib
import sys
import time

from confluent_kafka import KafkaError, Producer

spool, done = pathlib.Path(sys.argv[1]), pathlib.Path(sys.argv[1] + ".done")
producer = Producer({"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"], "log_level": 0,
                     "enable.idempotence": True, "delivery.timeout.ms": 1000 * int(sys.argv[2])})


def on_delivery(error, _):
    if error is not None and (error.code(), sys.argv[3]) != (KafkaError._MSG_TIMED_OUT, "wrong"):
        os._exit(1)


spool.touch()
done.touch()
while True:
    lines = spool.read_text().split("\n")[done.stat().st_size:-1]
    for line in lines:
        producer.produce("invoices", line, line, on_delivery=on_delivery)
    producer.flush()
    with done.open("a") as file:
        file.write("x" * len(lines))
    time.sleep(0.05)
