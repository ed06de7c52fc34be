"""Real file systems run full. A node starts there, and each way to free space works."""
import contextlib
import json
import os
import pathlib
import re
import shutil
import subprocess

import pytest

from cli.support.commands import on
from guarantees.ledger import start_cluster
from harness.fixture import CLUSTER, consume_lines, create, produce_lines
from harness.wait import check, eventually

pytestmark = [pytest.mark.root, pytest.mark.slow,
              pytest.mark.parametrize("kind", ["ext4", "xfs", "btrfs"])]
MB = 1 << 20
RETENTION = "log.retention.check.interval.ms=500"


def fill(disk):
    """Another program takes all space, as the file `other`."""
    with open(disk.directory / "other", "ab") as other:
        for piece in (16 * MB, MB, 64 << 10, 4096):
            with contextlib.suppress(OSError):
                while True:
                    os.posix_fallocate(other.fileno(), os.fstat(other.fileno()).st_size, piece)


def write(node, topic, megabytes, timeout_ms):
    """An idempotent producer writes to all partitions. Returns its exit code."""
    return subprocess.run(
        ["kcat", "-P", "-b", node.address, "-t", topic, "-X", "enable.idempotence=true",
         "-X", f"message.timeout.ms={timeout_ms}", "-X", "sticky.partitioning.linger.ms=0"],
        input=(b"0" * 999 + b"\n") * 1000 * megabytes, stderr=subprocess.DEVNULL).returncode


def exhaust(node, disk, topic):
    """Fills the disk, and then the space that the topic's logs have reserved ahead."""
    fill(disk)

    def is_rejected():
        write(node, topic, 5, 2000)
        return re.search("rejecting writes.*No space left", node.log())

    eventually(is_rejected, "the disk is not full", 120)


def flood(node, disk):
    """Topic t gets 20 MB, and whatever else fits on a full disk."""
    check(write(node, "t", 20, 120_000) == 0, "the records are not written")
    exhaust(node, disk, "t")


def check_is_freed(node, disk, seconds=60):
    eventually(lambda: check(disk.free_bytes() > 8 * MB, node.log_tail()), "no space is freed",
               seconds)
    produce_lines(node, "small", ["after"])
    check(consume_lines(node, "small") == ["before", "after"], "the other topic's records differ")


WAYS = {"delete-now": ("topic", "delete", "t", "--now", "--yes"),
        "delete": ("topic", "delete", "t", "--yes"),
        "retention-ms": ("topic", "alter", "t", "-c", "retention.ms=1"),
        "retention-bytes": ("topic", "alter", "t", "-c", "retention.bytes=0"),
        "trim": ("topic", "trim", "t", "--before", "latest", "--yes"),
        "by-hand": None}


@pytest.mark.parametrize("restart", ["running", "kill", "stop"])
@pytest.mark.parametrize("way", WAYS)
def test_space_is_freed(fixture, loop_disk, kind, way, restart):
    """Each partition has only its active segment, so a deletion has to roll first."""
    node = fixture.node(extra=[RETENTION])
    disk = loop_disk(node.data, kind, 300)
    node.start()
    create(node, "t", "-p", "8")
    produce_lines(node, "small", ["before"])
    flood(node, disk)
    if restart != "running":
        count = len(consume_lines(node, "t"))
        getattr(node, restart)()
        fill(disk)
        check(len(consume_lines(node.start(), "t")) >= count > 0, "records are lost")
    if WAYS[way]:
        on(node, *WAYS[way])
    else:
        (disk.directory / "other").unlink()
    check_is_freed(node, disk)


@pytest.mark.parametrize("way", ["retention-ms", "trim"])
def test_space_is_freed_although_unflushed_records_cannot_be_written_again(fixture, loop_disk, kind,
                                                                           way):
    node = fixture.node(extra=[RETENTION])
    disk = loop_disk(node.data, kind, 300)
    node.start()
    create(node, "t", "-p", "1", "-c", "quorate.durability=os")
    produce_lines(node, "small", ["before"])
    flood(node, disk)
    node.kill()
    fill(disk)
    check(len(consume_lines(node.start(), "t")) >= 20_000, "records are lost")
    on(node, *WAYS[way])
    check_is_freed(node, disk)


@pytest.mark.parametrize("way", ["delete", "delete-now", "retention-ms"])
def test_many_partitions_do_not_exhaust_the_reserve(fixture, loop_disk, kind, way):
    node = fixture.node(extra=[RETENTION])
    disk = loop_disk(node.data, kind, 400)
    node.start()
    create(node, "t", "-p", "1000")
    produce_lines(node, "small", ["before"])
    flood(node, disk)
    on(node, *WAYS[way])
    check_is_freed(node, disk, 300)  # A full btrfs commits a transaction for each failed write.

    def holders():
        """Closing the logs frees their preallocated space, so the topic may stay restorable."""
        may_keep = way == "delete" and disk.free_bytes() > shutil.disk_usage(node.data).total / 10
        return {path.parent.name for path in disk.directory.glob("*/00000000000000000000.log")
                if not (may_keep and path.parent.suffix == ".kept")}

    eventually(lambda: not {name for name in holders() if not name.startswith(("small", "__"))},
               "some partitions keep their records", 60)


@pytest.mark.parametrize("target", ["broker", "disk"])
def test_a_reassignment_frees_space(fixture, loop_disk, kind, target):
    node = fixture.node(cluster=None)
    spare = os.path.join(fixture.directory, "spare")
    node.write_config([f"log.dirs={node.data},{spare}", f"cordoned.log.dirs={spare}"])
    node.cluster_id = CLUSTER
    node.format()
    disk = loop_disk(node.data, kind, 300)
    node.start()
    create(node, "t", "-p", "4")
    produce_lines(node, "small", ["before"])
    flood(node, disk)
    count = len(consume_lines(node, "t"))
    if target == "broker":
        fixture.node("other", node_id=2, controller=node).start()
        eventually(lambda: node.live_brokers() == {1, 2}, "the second broker does not join")
        place = {"replicas": [2]}
    else:
        on(node, "config", "set", "--broker", "1", f"cordoned.log.dirs={node.data}")
        place = {"replicas": [1], "log_dirs": [spare]}
    plan = pathlib.Path(fixture.directory, "plan.json")
    plan.write_text(json.dumps({"version": 1, "partitions": [
        {"topic": "t", "partition": index, **place} for index in range(4)]}))
    subprocess.run(["kafka-reassign-partitions.sh", "--bootstrap-server", node.address, "--execute",
                    "--reassignment-json-file", plan], executable=node.binary, check=True)
    check_is_freed(node, disk)
    eventually(lambda: len(consume_lines(node, "t")) >= count, "records are lost")


def test_the_guarantees_hold_on_full_disks(fixture, loop_disk, kind):
    disks = {}

    def mount(node):
        disks[node.node_id] = loop_disk(node.data, kind, 300)

    cluster, ledger = start_cluster(fixture, "flush-before-ack", env=mount)
    for number in disks:
        cluster.run("topic", "create", f"own-{number}", "--replica-assignment", str(number))
    exhaust(cluster.nodes[1], disks[1], "own-1")
    while 1 in cluster.partitions("t")[0]["isr"]:
        ledger.append(5000)
        check(len(ledger.records) < 200_000, "the full disk stays in sync")
    ledger.write()
    ledger.check_readable()
    for number in (2, 3):
        exhaust(cluster.nodes[number], disks[number], f"own-{number}")
    for node in cluster.nodes.values():
        node.kill()
    for node in cluster.nodes.values():
        node.start(wait=False)
    cluster.wait_joined(1, 2, 3)
    ledger.check_readable()
    for disk in disks.values():
        (disk.directory / "other").unlink()
    ledger.check_recovered()
