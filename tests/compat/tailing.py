"""A producer of numbered records, and stock consumers that report them as they arrive.

A consumer's program prints `record NUMBER` for each record, and `bytes NODE COUNT` for what it has
received from a broker since its last such line. A bootstrap address has a negative NODE.
"""
import collections
import json
import pathlib
import subprocess
import threading
import time

from confluent_kafka import Producer

from harness.toolchains import FranzGo, Java, Python
from harness.wait import check, eventually

RECORD_BYTES = 10_000
RECORDS_PER_S = 20


def java(bootstrap, topic, *settings):
    program = Java.find().with_program(Java.pom.with_name("Follow.java"))
    return program.command("Follow", bootstrap, topic, *settings)


def librdkafka(bootstrap, topic, rack):
    script = pathlib.Path(__file__).parent / "clients/confluent/follow.py"
    return [Python.find(), str(script), bootstrap, topic, rack]


def franz_go(bootstrap, topic, rack, recheck_ms=0):
    return [FranzGo.find(), "follow", json.dumps(
        {"bootstrap": bootstrap, "topic": topic, "rack": rack, "recheckMs": recheck_ms})]


class Writer:
    """Writes `backlog` records to partition 0 at once, and then more at a steady rate."""

    def __init__(self, bootstrap, topic, backlog=0):
        self.sent_at = []  # by the record's number
        self._topic, self._errors = topic, []
        self._producer = Producer({"bootstrap.servers": bootstrap, "enable.idempotence": True,
                                   "log_level": 0})
        for _ in range(backlog):
            self._send()
        self._is_over = threading.Event()
        self._thread = threading.Thread(target=self._write, daemon=True)
        self._thread.start()

    @property
    def sent(self):
        return len(self.sent_at)

    def finish(self):
        """Returns the number of records, once all are acknowledged."""
        self._stop()
        check(self._producer.flush(60) == 0, "records stay unacknowledged")
        check(not self._errors, f"writes have failed: {self._errors[:3]}")
        return self.sent

    def close(self):
        self._stop()
        self._producer.purge()
        self._producer.flush(0)
        del self._producer

    def _stop(self):
        self._is_over.set()
        self._thread.join()

    def _write(self):
        while not self._is_over.wait(1 / RECORDS_PER_S):
            self._send()
            self._producer.poll(0)

    def _send(self):
        self._producer.produce(self._topic, (b"%d" % self.sent).ljust(RECORD_BYTES), partition=0,
                               on_delivery=lambda error, _: error and self._errors.append(error))
        self.sent_at.append(time.monotonic())


class Reader:
    """A consumer's process, which dies with the thread that started it."""

    def __init__(self, name, argv, directory):
        self.name, self.log = name, pathlib.Path(directory, f"{name}.log")
        self.records = []  # each one's number, and when it arrived
        self._bytes = collections.defaultdict(int)  # by node
        with self.log.open("w") as errors:
            self.process = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *argv], text=True,
                                            stdout=subprocess.PIPE, stderr=errors)
        self._thread = threading.Thread(target=self._listen, daemon=True)
        self._thread.start()

    @property
    def bytes_by_node(self):
        return dict(self._bytes)

    def arrival(self, number):
        """Returns when it got this record or a later one, or None."""
        assert self.process.poll() is None, f"{self.name} has ended: {self.log.read_text()[-1500:]}"
        return next((at for got, at in self.records if got >= number), None)

    def wait_for(self, number, seconds=60):
        eventually(lambda: self.arrival(number), f"{self.name} lacks record {number}", seconds)

    def check_complete(self, count):
        """Waits for the last record. Each must have arrived once, and in order."""
        self.wait_for(count - 1)
        wrong = [(place, got) for place, (got, _) in enumerate(self.records) if got != place]
        check(not wrong, f"{self.name} skipped or repeated records; (expected, got): {wrong[:1]}")

    def close(self):
        self.process.kill()
        self._thread.join()
        self.process.communicate()

    def _listen(self):
        for line in self.process.stdout:
            match line.split():
                case ["record", number]:
                    self.records.append((int(number), time.monotonic()))
                case ["bytes", node, count]:
                    self._bytes[int(node)] += int(count)
