"""One run of `durable`: each method measures one side of a row once."""

import time
from collections.abc import Callable

import durable_load
from durable_clusters import Clusters, create_topic, delete_topic, volume, written_topic
from durable_load import Figures
from durable_rows import DEFAULT, Row, Side

from harness.cluster import Cluster
from harness.kafka import Client

# With their headers, about what both files of a write-ahead log hold for 1,000 partitions.
_FULL_WAL_RECORDS = 160_000
_BEFORE_FAILOVER_S = 1


def load(clusters: Clusters, row: Row, side: Side, seconds: float) -> Figures:
    """Throughput, latency and CPU."""
    cluster = clusters.kept(side, row)
    with written_topic(cluster, row, side) as topic:
        found = durable_load.steady(cluster.addresses, topic, row, seconds, cluster.pids)
    del found["anonymous_mb"]  # It includes what earlier runs left behind.
    return found


def memory(clusters: Clusters, row: Row, side: Side, seconds: float) -> Figures:
    """The same with the peak of anonymous memory, in a new process."""
    with clusters.fresh(side, row.nodes, row.is_slow) as cluster:
        return _load_new_topic(cluster, row, side, seconds)[1]


def creation(clusters: Clusters, row: Row, side: Side, _: float) -> Figures:
    """From the request that creates a topic to an acknowledgement on each partition."""
    cluster = clusters.kept(side, row)
    asked = time.time()
    topic = create_topic(cluster, row, side)
    found = durable_load.reach(cluster.addresses, topic, row.partitions, asked)
    delete_topic(cluster, topic)
    return found


def failover(clusters: Clusters, row: Row, side: Side, _: float) -> Figures:
    """From the kill of a node, right after a load, to an acknowledgement on each partition."""
    with clusters.fresh(side, row.nodes, row.is_slow) as cluster:
        topic = _load_new_topic(cluster, row, side, _BEFORE_FAILOVER_S)[0]
        victim = _not_controller(cluster)
        survivors = [address for i, address in enumerate(cluster.addresses) if i != victim]
        killed = time.time()
        cluster.kill(victim)
        return durable_load.reach(survivors, topic, row.partitions, killed)


def restart(clusters: Clusters, row: Row, side: Side, _: float) -> Figures:
    """From the start of a node that was killed after a load to its acknowledgements."""
    # The write-ahead log only fills up where its checkpoints are slow.
    with clusters.fresh(side, row.nodes, is_slow=side == DEFAULT) as cluster:
        topic = create_topic(cluster, row, side)
        durable_load.fill(cluster.addresses, topic, _FULL_WAL_RECORDS)
        cluster.stop(0)
        wal_bytes = sum(file.stat().st_blocks * 512
                        for file in cluster.nodes[0].data_dir.glob("wal.[01]"))
        cluster.env = lambda _: volume(row.is_slow)
        started = time.time()
        cluster.launch()
        found = durable_load.reach(cluster.addresses, topic, row.partitions, started)
        return found | {"wal_mb": wal_bytes / 1e6}


def _load_new_topic(cluster: Cluster, row: Row, side: Side, seconds: float) -> tuple[str, Figures]:
    topic = create_topic(cluster, row, side)
    durable_load.reach(cluster.addresses, topic, row.partitions)
    return topic, durable_load.steady(cluster.addresses, topic, row, seconds, cluster.pids)


def _not_controller(cluster: Cluster) -> int:
    """Returns a node's index. An election of the controller would fall on one side by chance."""
    with Client(cluster.addresses[0], 5, name="durable") as client:
        answer = client.call("DescribeQuorum", 0, {"Topics": [
            {"TopicName": "__cluster_metadata", "Partitions": [{"PartitionIndex": 0}]}]})
    leader = answer["Topics"][0]["Partitions"][0]["LeaderId"]
    return next(i for i, node in enumerate(cluster.nodes) if node.node_id != leader)


METHODS: dict[str, Callable[[Clusters, Row, Side, float], Figures]] = {
    method.__name__: method for method in (load, memory, creation, failover, restart)}
