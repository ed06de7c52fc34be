"""Planned changes of leaders lose no record that was acknowledged with acks=1."""
import pathlib

import pytest

from harness.brokers import Brokers
from harness.fixture import Producer
from harness.kafka import Client
from harness.wait import check, eventually


@pytest.mark.slow
def test_reassignments_elections_and_a_shutdown_keep_all_records(fixture):
    cluster = Brokers(fixture, env=lambda node: {**fixture.preloaded("slow_disk"),
                                                 "QUORATE_SLOW_DISK": f"{node.data}/load-0"})
    cluster.run("topic", "create", "load", "--replica-assignment", "1:2:3")
    for node in cluster.nodes.values():  # The followers are always some records behind.
        pathlib.Path(node.data, "load-0.sync-ms").symlink_to("300")
    producer = Producer(0, "--bootstrap-server", cluster.servers, "-X", "acks=1",
                        "-X", "enable.idempotence=false")

    def await_writes_to(leader):
        eventually(lambda: cluster.partitions("load")[0]["leader"] == leader, "no new leader", 60)
        begun = producer.next
        eventually(lambda: max(cluster.numbers("load"), default=0) > begun, "no new record")

    await_writes_to(1)
    with Client(cluster.nodes[3].address) as client:
        # The leader is only removed, then replaced by a new replica, and then no longer preferred.
        for replicas in ([2, 3], [1, 3], [2, 1, 3]):
            client.call("AlterPartitionReassignments", 0, {"TimeoutMs": 30_000, "Topics": [
                {"Name": "load", "Partitions": [{"PartitionIndex": 0, "Replicas": replicas}]}]})
            await_writes_to(replicas[0])
    check(cluster.nodes[2].stop() == 0, "no clean shutdown")
    await_writes_to(1)
    count = producer.stop()
    eventually(lambda: count - 1 in cluster.numbers("load"), "the last record is not committed")
    lost = set(range(count)) - set(cluster.numbers("load"))
    check(not lost, f"{len(lost)} of {count} records are lost")
