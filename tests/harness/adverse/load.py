"""A stock producer that writes numbered records, and which of them were acknowledged or lost."""
import functools
import itertools
import re
import threading
import time
from collections.abc import Sequence

from confluent_kafka import Producer

from harness.adverse import connections, leaders
from harness.node import Node
from harness.wait import check, eventually

RECORDS_PER_S = 20


class Load:
    """Writes to one partition inside `with`, through librdkafka with its default settings."""

    def __init__(self, nodes: Sequence[Node], topic: str, partition: int, acks: str) -> None:
        self._nodes, self._topic, self._partition = nodes, topic, partition
        self._producer = Producer({"bootstrap.servers": ",".join(node.address for node in nodes),
                                   "acks": acks, "log_level": 0})
        self._sent = 0
        self._acknowledged: list[tuple[int, float]] = []  # each record's number, and when
        self._is_over = threading.Event()
        self._is_paused = False
        self._sending = threading.Lock()
        self._thread = threading.Thread(target=self._write, daemon=True)

    def __enter__(self) -> "Load":
        self._thread.start()
        return self

    def __exit__(self, *unused: object) -> None:
        self._is_over.set()
        self._thread.join()
        self._producer.purge()
        self._producer.flush(0)
        del self._producer

    def wait_acknowledged(self, ahead_s: float = 0, seconds: float = 60) -> None:
        """Waits for the acknowledgement of a record that is sent at least `ahead_s` from now."""
        wanted = self._sent + ahead_s * RECORDS_PER_S
        eventually(lambda: self._acknowledged and self._acknowledged[-1][0] >= wanted,
                   "no record is acknowledged", seconds, pause=0.05)

    def pause(self) -> None:
        """Sends no more until `resume`, and returns once all replicas have the records."""
        with self._sending:
            self._is_paused = True
        eventually(lambda: len(self._producer) == 0, "records stay unacknowledged", 60)
        eventually(self._read, "the records are not replicated", 60)

    def resume(self) -> None:
        self._is_paused = False

    def longest_gap_s(self, since: float = 0) -> float:
        """Returns the longest time between acknowledgements that ends after the time `since`."""
        times = [at for _, at in self._acknowledged]
        return max(end - begin for begin, end in itertools.pairwise(times) if end > since)

    def lost(self, since: float = 0) -> list[int]:
        """Returns the records acknowledged after `since` that are missing. All nodes must run."""
        stored = eventually(self._read, "the partition cannot be read", 60)
        numbers = set(map(int, re.findall(rb"record-(\d+);", stored)))
        return sorted({number for number, at in self._acknowledged if at > since} - numbers)

    def _read(self) -> bytes:
        """Commits one more record, so that the high watermark covers all, and fetches the log."""
        leader_id, _ = leaders.wait_in_sync(self._nodes, self._topic)[self._partition]
        [leader] = [node for node in self._nodes if node.node_id == leader_id]
        last = connections.batch(b"the last record")
        connections.base_offset(leaders.call(leader, "Produce", 7, connections.produce_request(
            self._topic, [self._partition], last)))
        response = leaders.call(leader, "Fetch", 4, {"Topics": [{
            "Topic": self._topic,
            "Partitions": [{"Partition": self._partition, "PartitionMaxBytes": 10**7}]}]})
        stored: bytes = response["Responses"][0]["Partitions"][0]["Records"] or b""
        check(b"the last record" in stored, "the fetch does not reach the end of the log")
        return stored

    def _write(self) -> None:
        due = time.monotonic()
        while not self._is_over.is_set():
            if time.monotonic() >= due:
                self._send()
                due += 1 / RECORDS_PER_S
            self._producer.poll(max(due - time.monotonic(), 0.001))

    def _send(self) -> None:
        with self._sending:
            if self._is_paused:
                return
            self._producer.produce(self._topic, b"record-%d;" % self._sent,
                                   partition=self._partition,
                                   on_delivery=functools.partial(self._note, self._sent))
            self._sent += 1

    def _note(self, number: int, error: object, _message: object) -> None:
        if error is None:
            self._acknowledged.append((number, time.monotonic()))
