"""A stock producer that notes when its writes stalled: gaps.py FILE.

Each line has the time at which a record was sent, and that of its acknowledgement.
"""
import os
import sys
import time

from confluent_kafka import Producer

producer = Producer({"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"], "log_level": 0,
                     "enable.idempotence": True})


def note(error, record):
    with open(sys.argv[1], "a") as file:
        print(float(record.value()), "inf" if error else time.time(), file=file)


while True:
    for partition in range(3):
        producer.produce("gaps", str(time.time()), partition=partition, on_delivery=note)
    due = time.time() + 0.1
    while (left := due - time.time()) > 0:
        producer.poll(left)
