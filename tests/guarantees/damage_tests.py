"""Disks are lost, reverted, corrupted or rearranged."""
import os
import pathlib
import shutil
import socket
import subprocess

import confluent_kafka as kafka
import pytest

from backup.stock_client import results
from cli.support.recovery import metadata_of, rescue
from guarantees.faults import batches, corrupt, kill_all, snapshot, start
from guarantees.ledger import NODE_OF, segments, start_cluster
from harness.command import quorate
from harness.fixture import start_fails
from harness.wait import check, eventually


def listens(node):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", node.controller_port)) == 0


def read_until(cluster, is_remedied):
    def attempt():
        # A client can fail on the leader's bad bytes; librdkafka even aborts at zeros.
        subprocess.run(["kcat", "-Cq", "-t", "t", "-c1", "-b", cluster.servers], timeout=30)
        return is_remedied(cluster.nodes[1])

    eventually(attempt, "the leader stays damaged", 60)


def test_one_disk(fixture, disk, role, starts, durability):
    """All nodes crash, and one returns with a damaged disk."""
    cluster, ledger = start_cluster(fixture, durability)
    victim = cluster.nodes[NODE_OF[role]]
    copy = snapshot(victim)
    ledger.write()
    ledger.wait_in_sync()
    check(cluster.partitions("t")[0]["leader"] == NODE_OF["leader"], "the leader has changed")
    kill_all(cluster)
    if disk == "empty":
        victim.wipe(first_voters=None)
    elif disk == "reverted":
        shutil.rmtree(victim.data)
        os.rename(copy, victim.data)
    else:
        corrupt(victim)
    others = sorted(cluster.nodes.keys() - {victim.node_id})
    if starts == "last":
        start(cluster, *others)
        start(cluster, victim.node_id)
    else:
        victim.start(wait=False)
        eventually(lambda: listens(victim), "the damaged node does not start")
        if disk != "empty":  # An empty disk has no vote, so the quorum needs both others.
            start(cluster, others.pop())
        start(cluster, *others)
    cluster.wait_joined(1, 2, 3)
    ledger.check_recovered()


def test_files_without_a_checksum_are_corrupted(fixture, durability):
    cluster, ledger = start_cluster(fixture, durability)
    results(ledger.client.admin.delete_records([kafka.TopicPartition("t", 0, 1)]))
    del ledger.records[0]
    check(cluster.nodes[1].stop() == 0, "node 1 does not stop cleanly")
    data = pathlib.Path(cluster.nodes[1].data)
    for name, old, new in (("log-start-offset-checkpoint", "t 0 1\n", "t 0 9\n"),
                           ("t-0/leader-epoch-checkpoint", "\n0 1\n", "\n8 1\n")):
        text = (data / name).read_text()
        check(old in text, text)
        (data / name).write_text(text.replace(old, new))
    (index,) = data.glob("t-0/*.txnindex")
    index.unlink()
    start(cluster, 1)
    eventually(lambda: cluster.partitions("t")[0]["leader"] == 1, "node 1 does not lead", 60)
    ledger.check_recovered()


def test_a_deleted_topic_loses_its_files(fixture, durability):
    cluster, ledger = start_cluster(fixture, durability)
    ledger.commit()
    cluster.run("topic", "delete", "t", "--yes")
    data = pathlib.Path(cluster.nodes[1].data)
    eventually(lambda: list(data.glob("*.kept/kept-offsets")), "node 1 does not keep the log")
    for path in data.glob("*.kept/*"):
        path.unlink()
    cluster.run("topic", "restore", "t")
    ledger.wait_in_sync()
    ledger.check_readable()


@pytest.mark.slow
def test_a_running_leaders_segment_is_overwritten(fixture):
    cluster, ledger = start_cluster(fixture, "flush-before-ack")
    (segment,) = segments(cluster.nodes[1], "t")
    _, position = list(batches(segment))[1]
    with segment.open("r+b") as file:
        file.seek(position)
        file.write(bytes(61))
    read_until(cluster, lambda node: "t-0: repaired at offset" in node.log())
    ledger.check_recovered()


@pytest.mark.slow
def test_a_running_leader_loses_a_closed_segment(fixture):
    cluster, ledger = start_cluster(fixture, "flush-before-ack")
    cluster.run("topic", "alter", "t", "-c", "segment.ms=1")
    eventually(lambda: ledger.append(1) or len(segments(cluster.nodes[1], "t")) > 12,
               "the log does not roll", 60)
    segments(cluster.nodes[1], "t")[0].unlink()
    read_until(cluster, lambda node: list(pathlib.Path(node.data).glob("t-0.replaced.*.stray")))
    ledger.wait_in_sync()
    ledger.check_readable()


def test_a_repaired_log_gives_way_to_an_intact_one(fixture, starts):
    cluster, ledger = start_cluster(fixture, "flush-before-ack")
    kill_all(cluster)
    (segment,) = segments(cluster.nodes[1], "t")
    with segment.open("r+b") as file:
        file.seek(65)
        file.write(b"\xff\xff")
    quorate("log", "repair", str(segment.parent), "--yes")
    check(list(segment.parent.glob("lost-*.bytes")), "the repair has removed no records")
    start(cluster, 2, 1 if starts == "first" else 3)
    ledger.check_readable()
    start(cluster, 3 if starts == "first" else 1)
    ledger.check_recovered()


def test_disks_are_reordered_and_removed(fixture, role, durability):
    cluster, ledger = start_cluster(fixture, durability)
    node = cluster.nodes[NODE_OF[role]]
    node.kill()
    cluster.prepare(node, "log.dirs={directory}/data2,{directory}/data")
    start(cluster, node.node_id)
    ledger.check_recovered()
    ledger.write()
    node.kill()
    os.rename(node.data, os.path.join(node.directory, "removed"))
    cluster.prepare(node, "log.dirs={directory}/data2")
    start(cluster, node.node_id)
    ledger.check_recovered()
    check(segments(node, "t")[0].parts[-3] == "data2", "the replica is not on the remaining disk")


def test_the_metadata_directory_changes(fixture, durability):
    cluster, ledger = start_cluster(fixture, durability)
    node = cluster.nodes[1]
    node.kill()
    node.write_config([*cluster.settings, f"metadata.log.dir={metadata_of(node)}"])
    start_fails(node, node.data)
    ledger.write()
    cluster.prepare(node)
    start(cluster, 1)
    ledger.check_recovered()


def test_most_controllers_lose_their_disks(fixture, durability):
    cluster, ledger = start_cluster(fixture, durability, "metadata.log.dir={directory}/metadata")
    survivor = cluster.nodes[3]
    for number in (1, 2):
        cluster.nodes[number].kill()
        shutil.rmtree(metadata_of(cluster.nodes[number]))
    code, _, _ = quorate("topic", "create", "late", "--timeout-ms", "2000",
                         "--bootstrap-server", survivor.address)
    check(code != 0, "one of three controllers has changed the metadata")
    survivor.kill()
    rescue(survivor, "--yes")
    start(cluster, 3)
    for number in (1, 2):
        cluster.prepare(cluster.nodes[number])
        start(cluster, number)
    ledger.check_recovered()
