"""The same reads from a partition's leader and from a follower (KIP-392), on Quorate alone.

raw_load sends Fetch 7, which followers do not serve, so the client here is Python. It sends
ready-made requests, and is the same on both sides.
"""

import argparse
import contextlib
import itertools
import os
import select
import socket
import statistics
import struct
import time
from collections.abc import Iterator
from typing import Any

from raw_topic import cores_awake

import bench_common as common

# isort: split
from harness import batches
from harness.adverse import connections, leaders
from harness.kafka import Client, Fields, frame
from harness.node import Node
from harness.wait import check, eventually

_FETCH_VERSION = 11
_MAX_BATCHES = 1000  # of a fill, which keeps a run with small ones short
_RECORD_BYTES = 1000
_SERIALS = itertools.count(1)


@contextlib.contextmanager
def cluster_with_racks(options: argparse.Namespace, pinned: bool) -> Iterator[Any]:
    """Three nodes, each a rack. If `pinned`, they share core 0 and this thread has core 1."""
    extra = {"broker.rack": "rack-{id}", "broker.session.timeout.ms": 9000,
             "replica.selector.class": "org.apache.kafka.common.replica.RackAwareReplicaSelector"}
    if options.threads is not None:
        extra |= common.thread_settings(options.threads)
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(common.make_cluster(
            "Q", 3, options.quorate, extra=extra, cpus=[0] if pinned else None))
        if not options.let_sleep:
            stack.enter_context(cores_awake())
        if pinned:
            stack.callback(os.sched_setaffinity, 0, os.sched_getaffinity(0))
            os.sched_setaffinity(0, [1])
        yield cluster


def _connect(node: Node) -> Client:
    client = Client(node.address)
    client.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return client


def _partition_of(response: Fields) -> Fields:
    partition: Fields = response["Responses"][0]["Partitions"][0]
    check(partition["ErrorCode"] == 0, f"a fetch got error {partition['ErrorCode']}")
    return partition


class Partition:
    """A new topic whose batches are all the same, of at most `batch_bytes` or of one record.

    Neither `leader` nor `follower` is the active controller, and the two swap roles in odd turns.
    """

    def __init__(self, cluster: Any, turn: int, batch_bytes: int = 0) -> None:
        controller = leaders.active_controller(cluster.nodes)
        others = leaders.other_than(controller, cluster.nodes)
        self.leader, self.follower = others[::-1] if turn % 2 else others
        self._topic, self._batches = f"racks-{next(_SERIALS)}", 0
        leaders.create(self._topic, [[self.leader, self.follower, controller]], {
            "min.insync.replicas": "2", "quorate.durability": "os", "file.delete.delay.ms": "100"})
        self._records = max((batch_bytes - 61) // (_RECORD_BYTES + 10), 1)  # in a batch
        now = int(time.time() * 1000)
        self._batch = batches.batch_of(b"".join(
            batches.record(value=os.urandom(_RECORD_BYTES), index=index)
            for index in range(self._records)), self._records, now, now)
        self._produce = frame("Produce", 7, 0, "raw",
                              connections.produce_request(self._topic, [0], self._batch))
        self._write(1)

    def __enter__(self) -> "Partition":
        return self

    def __exit__(self, *_: object) -> None:
        common.kafka_wire.delete_topic(self.leader.address, self._topic)
        os.sync()

    def fill(self, megabytes: int) -> None:
        self._write(min(megabytes * 10**6 // len(self._batch), _MAX_BATCHES))
        os.sync()

    def read_all(self, node: Node) -> int:
        """Fetches batch by batch from a node, as a client in its rack; returns how many."""
        mark = 0x0123456789ABCDEF
        head, tail = frame("Fetch", _FETCH_VERSION, 0, "raw",
                           self._fetch(node, mark)).split(struct.pack(">q", mark))
        buffer = memoryview(bytearray(len(self._batch) + 1000))
        with _connect(node) as client:
            for offset in range(0, self._batches * self._records, self._records):
                wanted = struct.pack(">q", offset)
                client.socket.sendall(head + wanted + tail)
                got = 0
                while got < 4 or got < 4 + int.from_bytes(buffer[:4]):
                    more = client.socket.recv_into(buffer[got:])
                    if not more:
                        raise common.ClusterError("a response is incomplete or too large")
                    got += more
                if got < len(self._batch) or buffer[got - len(self._batch):][:8] != wanted:
                    raise common.ClusterError(f"node {node.node_id} did not serve offset {offset}")
        return self._batches

    def delivery_ms(self, node: Node, rate: int, seconds: int) -> tuple[float, float]:
        """Returns the median and p99 from the sending of a record to its arrival through a node.

        The producer waits neither for its acknowledgements nor for the consumer.
        """
        first, count = self._batches, rate * seconds
        sent_at: list[float] = []
        delays: list[float] = []
        with _connect(self.leader) as producer, _connect(node) as consumer:
            receive = consumer.send("Fetch", _FETCH_VERSION, self._fetch(node, first, waits=True))
            began = time.monotonic()
            while len(delays) < count or self._batches < first + count:
                wait = began + (len(sent_at) + 1) / rate - time.monotonic()
                if len(sent_at) < count and wait <= 0:
                    sent_at.append(time.monotonic())
                    producer.socket.sendall(self._produce)
                    continue
                ready, _, _ = select.select([producer.socket, consumer.socket], [], [],
                                            wait if len(sent_at) < count else 1)
                now = time.monotonic()
                check(now < began + seconds + 30, "records do not arrive")
                if consumer.socket in ready:
                    arrived = len(_partition_of(receive())["Records"] or b"") // len(self._batch)
                    delays += [(now - at) * 1e3 for at in sent_at[len(delays):][:arrived]]
                    receive = consumer.send("Fetch", _FETCH_VERSION,
                                            self._fetch(node, first + len(delays), waits=True))
                if producer.socket in ready:
                    connections.base_offset(producer.receive("Produce", 7, 0))
                    self._batches += 1
        return statistics.median(delays), statistics.quantiles(delays, n=100)[-1]

    def _fetch(self, near: Node, offset: int, waits: bool = False) -> Fields:
        return {"MaxWaitMs": 500 if waits else 0, "MinBytes": 1, "RackId": f"rack-{near.node_id}",
                "Topics": [{"Topic": self._topic, "Partitions": [{
                    "Partition": 0, "FetchOffset": offset,
                    "PartitionMaxBytes": len(self._batch) * (1000 if waits else 1)}]}]}

    def _write(self, count: int) -> None:
        """Returns once the leader redirects to the follower, and that has committed the batches."""
        with _connect(self.leader) as client:
            for _ in range(count):
                client.socket.sendall(self._produce)
                connections.base_offset(client.receive("Produce", 7, 0))
        self._batches += count
        end = self._batches * self._records

        def asked(node: Node) -> Fields:
            return _partition_of(
                leaders.call(node, "Fetch", _FETCH_VERSION, self._fetch(self.follower, end)))

        eventually(lambda: asked(self.leader)["PreferredReadReplica"] == self.follower.node_id and
                   asked(self.follower)["HighWatermark"] == end, "the follower serves no consumer")
