"""The clusters and topics of `durable`."""

import contextlib
import itertools
import os
import time
from collections.abc import Iterator

import durable_load
from durable_rows import KAFKA, Row, Side

import bench_common as common
from harness import faults, wal
from harness.cluster import Cluster

_DEADLINE_S = 120
# By default, the files of a deleted topic stay: in Kafka for a minute, in Quorate for a day.
_KAFKA_SETTINGS = {"log.segment.delete.delay.ms": 100, "log.initial.task.delay.ms": 100}
_QUORATE_SETTINGS = {"quorate.deleted.topic.retention.ms": 0}
_serials = itertools.count(1)


def volume(is_slow: bool) -> dict[str, str]:
    """Returns the environment variables of a server on the slow volume, or on the real disk."""
    return faults.preloaded("slow_volume") if is_slow else {}


def create_topic(cluster: Cluster, row: Row, side: Side) -> str:
    """Returns the name of a new topic, once every node knows its leaders."""
    topic = f"durable{next(_serials)}"
    configs = {"min.insync.replicas": min(2, row.nodes), **dict(side.configs)}
    common.kafka_wire.create_topic(cluster.addresses[0], topic, row.partitions, row.nodes, configs,
                                   _DEADLINE_S)
    common.kafka_wire.wait_leaders(cluster.addresses, topic, row.partitions, _DEADLINE_S)
    return topic


def delete_topic(cluster: Cluster, topic: str) -> None:
    """Returns once the topic's files are gone, so that the next run does not pay for them."""
    common.kafka_wire.delete_topic(cluster.addresses[0], topic, _DEADLINE_S)
    deadline = time.monotonic() + _DEADLINE_S
    while any(name.startswith(f"{topic}-") or name.endswith((".kept", "-delete"))
              for node in cluster.nodes for name in os.listdir(node.data_dir)):
        if time.monotonic() > deadline:
            raise common.ClusterError(f"{cluster.name} keeps the files of {topic}")
        time.sleep(0.1)


def _await_checkpoint(cluster: Cluster) -> None:
    """Returns once no node has entries in a write-ahead log, which is empty when it is idle."""
    deadline = time.monotonic() + _DEADLINE_S
    while any(wal.has_entries(node) for node in cluster.nodes):
        if time.monotonic() > deadline:
            raise common.ClusterError(f"{cluster.name} does not empty its write-ahead log")
        time.sleep(0.1)


@contextlib.contextmanager
def written_topic(cluster: Cluster, row: Row, side: Side) -> Iterator[str]:
    """A new topic that has a record in each partition, and is deleted afterwards."""
    topic = create_topic(cluster, row, side)
    durable_load.reach(cluster.addresses, topic, row.partitions)
    _await_checkpoint(cluster)  # The first one of a topic creates files.
    yield topic
    delete_topic(cluster, topic)


class Clusters(contextlib.ExitStack):
    """Starts clusters on first need, and keeps them until it is closed."""

    def __init__(self, binaries: dict[str, str], warm_s: float) -> None:
        super().__init__()
        self._binaries, self._warm_s = binaries, warm_s
        self._kept: dict[tuple[str, int, bool], Cluster] = {}

    @contextlib.contextmanager
    def fresh(self, side: Side, nodes: int, is_slow: bool) -> Iterator[Cluster]:
        """A cluster that nothing has used."""
        is_kafka = side.product == "kafka"
        cluster = common.make_cluster(
            "K" if is_kafka else "Q", nodes, self._binaries.get(side.product),
            extra=_KAFKA_SETTINGS if is_kafka else _QUORATE_SETTINGS,
            env=lambda _: volume(is_slow)).start()
        try:
            yield cluster
        finally:
            cluster.close(0)  # A clean stop would flush data that nobody needs.

    def kept(self, side: Side, row: Row) -> Cluster:
        """Returns the cluster that the runs of this product share. Kafka's is warmed up."""
        key = side.product, row.nodes, row.is_slow
        if key not in self._kept:
            self._kept[key] = self.enter_context(self.fresh(side, row.nodes, row.is_slow))
            if side.product == "kafka" and self._warm_s > 0:
                self._warm(self._kept[key])
        return self._kept[key]

    def _warm(self, cluster: Cluster) -> None:
        row = Row("warm-up", (KAFKA,), nodes=len(cluster.nodes), partitions=100)
        for _ in range(3):  # In parts, to bound the space on disk.
            with written_topic(cluster, row, KAFKA) as topic:
                durable_load.steady(cluster.addresses, topic, row, self._warm_s / 3, [])
