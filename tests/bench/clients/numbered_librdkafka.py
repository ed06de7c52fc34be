"""Sends numbered records to all partitions in turn, with acks=all, through stock librdkafka.

usage: numbered_librdkafka.py BOOTSTRAP TOPIC PARTITIONS RECORDS_A_SECOND    Prints `ready` after
the first acknowledgement. When its standard input ends it prints, as JSON, for each record its
partition, when it was sent and when acknowledged (seconds of the monotonic clock; null: given up).
"""

import functools
import json
import sys
import threading
import time

from confluent_kafka import Producer


def main() -> None:
    bootstrap, topic, partitions, rate = sys.argv[1:]
    producer = Producer({"bootstrap.servers": bootstrap, "acks": "all", "enable.idempotence": True,
                         "linger.ms": 0, "log_level": 0})
    records: list[list[float | None]] = []

    def acknowledged(number: int, error: object, _message: object) -> None:
        if error is None:
            records[number][2] = time.monotonic()
        if number == 0:
            print("ready", flush=True)

    told_to_stop = threading.Thread(target=sys.stdin.read, daemon=True)
    told_to_stop.start()
    begin = time.monotonic()
    while told_to_stop.is_alive():
        number, now = len(records), time.monotonic()
        due = begin + number / int(rate)
        if now < due:
            producer.poll(max(due - now, 0.001))
            continue
        records.append([number % int(partitions), now, None])
        producer.produce(topic, b"%d" % number, partition=number % int(partitions),
                         on_delivery=functools.partial(acknowledged, number))
    producer.flush(60)
    print(json.dumps(records))


main()
