"""Stock share consumers of one partition, and the check of what they report.

A consumer prints `record OFFSET DELIVERY_COUNT ACTION` before it acknowledges a record, and
`confirmed` or `failed` for all records since its last such line. Every consumer releases the
offsets that end in 07, so these reach the delivery limit. Its role is its action for even offsets,
and it accepts the rest.
"""
import collections
import dataclasses
import json
import math
import pathlib
import subprocess
import threading
import time

from harness.toolchains import FranzGo, Java, Python

DELIVERY_LIMIT = 5
# A consumer may report a record this long after it was fetched, for example from a former leader.
PREFETCH_S = 10
# The output of one consumer may be read this much later than that of another.
OUTPUT_LAG_S = 1


def java(bootstrap, topic, group, role):
    program = Java.find().with_program(Java.pom.with_name("ShareReader.java"))
    return program.command("ShareReader", bootstrap, topic, group, role)


def confluent(bootstrap, topic, group, role):
    script = pathlib.Path(__file__).parent / "clients/confluent/share.py"
    return [Python.find(), str(script), bootstrap, topic, group, role]


def franz_go(bootstrap, topic, group, role):
    return [FranzGo.find(), "share", json.dumps(
        {"bootstrap": bootstrap, "topic": topic, "group": group, "mark": role})]


@dataclasses.dataclass
class Delivery:
    reader: str
    offset: int
    count: int
    action: str
    at: float
    confirmed_at: float = math.inf

    @property
    def is_confirmed(self):
        return self.confirmed_at != math.inf


class ShareReader:
    """A consumer's process, which dies with the thread that started it."""

    def __init__(self, name, argv, directory):
        self.name, self.log = name, pathlib.Path(directory, f"{name}.log")
        self.deliveries: list[Delivery] = []
        with self.log.open("w") as errors:
            self._process = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *argv], text=True,
                                             stdout=subprocess.PIPE, stderr=errors)
        self._thread = threading.Thread(target=self._listen, daemon=True)
        self._thread.start()

    def check_running(self):
        assert self._process.poll() is None, f"{self.name} exited: {self.log.read_text()[-1500:]}"

    def close(self):
        self._process.kill()
        self._thread.join()
        self._process.wait()
        self._process.stdout.close()

    def _listen(self):
        answered = 0
        for line in self._process.stdout:
            match line.split():
                case ["record", offset, count, action]:
                    self.deliveries.append(
                        Delivery(self.name, int(offset), int(count), action, time.monotonic()))
                case ["confirmed" | "failed" as outcome, *_]:
                    for one in self.deliveries[answered:] if outcome == "confirmed" else ():
                        one.confirmed_at = time.monotonic()
                    answered = len(self.deliveries)


def outcomes(readers, offsets, unseen=0):
    """Checks the deliveries of a group that has finished these offsets, and counts their outcomes.

    `unseen` is how many deliveries of one record may have gone to consumers that were killed.
    """
    by_offset = collections.defaultdict(list)
    for reader in readers:
        for one in reader.deliveries:
            by_offset[one.offset].append(one)
    assert not (wrong := by_offset.keys() - offsets), f"aborted or control: {sorted(wrong)[:20]}"
    assert not (wrong := offsets - by_offset.keys()), f"never delivered: {sorted(wrong)[:20]}"
    return collections.Counter(_outcome(one, unseen) for one in by_offset.values())


def _allowed_delay(delivery, last):
    """How long after the confirmation of `last` an earlier delivery may be seen."""
    if not delivery.is_confirmed:
        return PREFETCH_S
    return OUTPUT_LAG_S if delivery.count < last.count else 0


def _outcome(deliveries, unseen):
    highest = max(one.count for one in deliveries)
    assert highest <= DELIVERY_LIMIT, f"delivered beyond the limit: {deliveries}"
    final = [one for one in deliveries if one.action != "release"]
    if confirmed := [one for one in final if one.is_confirmed]:
        end = confirmed[0].confirmed_at
        assert len(confirmed) == 1, f"finished twice: {deliveries}"
        for one in deliveries:
            assert one.at <= end + _allowed_delay(one, confirmed[0]), (
                f"delivered after it was finished: {deliveries}")
        return f"{confirmed[0].action}ed"
    if final:
        return "finished without a confirmation"
    assert highest >= DELIVERY_LIMIT - unseen, f"dropped before the limit: {deliveries}"
    return "at the delivery limit"
