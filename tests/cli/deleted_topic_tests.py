"""Deleted topics come back with their records, or go for good."""
import itertools
import json
import os
import pathlib
import shutil
import subprocess
import threading

import pytest

from cli.support.commands import FAILED, FINDINGS, on
from harness.brokers import Brokers
from harness.command import quorate
from harness.fixture import consume_lines, create, produce_lines
from harness.wait import check, eventually


def kept(node):
    """Directories of deleted topics on the node's disk."""
    return [name for name in os.listdir(node.data) if name.endswith(".kept")]


def test_the_largest_topic_comes_back(fixture):
    """Its state exceeds a usual metadata batch. A controller that was away has to fetch it."""
    cluster = Brokers(fixture)
    away = cluster.nodes[3]
    cluster.run("topic", "create", "wide", "-p", "5000")
    cluster.run("topic", "alter", "wide", "--partitions", "10000")
    subprocess.run(["kcat", "-P", "-b", cluster.servers, "-t", "wide", "-p", "9999"], check=True,
                   input="a\nb\n", text=True, timeout=120)
    check("quorate topic restore wide" in cluster.run("topic", "delete", "wide", "--yes"), "gone")
    away.kill()
    cluster.run("topic", "restore", "wide")
    away.start(wait=False)
    cluster.wait_joined(3)
    eventually(lambda: [len(one["isr"]) for one in cluster.partitions("wide")] == [3] * 10000,
               "the replicas are not in sync", seconds=120)
    _, out, err = quorate("consume", "wide", "--partition", "9999", "--from-beginning",
                          "--exit-at-end", "--bootstrap-server", cluster.servers)
    check(out == "a\nb\n", out + err)


@pytest.mark.parametrize("has_stored_image", [True, False])
def test_a_crash_right_after_a_deletion_leaves_no_logs(fixture, has_stored_image):
    """The node has committed the deletion, and its disk stalls before it can remove the log."""
    metadata = os.path.join(fixture.directory, "metadata")
    node = fixture.node(extra=[f"metadata.log.dir={metadata}"])
    data = os.path.realpath(node.data)
    node.start(env=fixture.preloaded("slow_disk") | {"QUORATE_SLOW_DISK": data})
    produce_lines(node, "orders", ["a"])
    store = pathlib.Path(metadata, "__metadata_image")
    pathlib.Path(f"{data}.stalled").touch()
    on(node, "topic", "delete", "orders", "--now", "--yes")
    create(node, "later")
    eventually(lambda: any(b"later" in log.read_bytes() for log in store.glob("*.log")),
               "the image is not stored")
    node.kill()
    check(os.path.isdir(f"{data}/orders-0"), "the log was removed before the crash")
    if not has_stored_image:
        shutil.rmtree(store)
    node.start()
    eventually(lambda: not list(node.data_dir.glob("orders-0*")), "the log stays", 10)


def test_a_deleted_topic_comes_back_after_a_kill(fixture):
    """Also when a new one had its name for a while."""
    node = fixture.node().start()
    create(node, "orders", "-c", "retention.ms=7000000")
    produce_lines(node, "orders", ["a", "b", "c"])
    said = on(node, "topic", "delete", "orders", "--yes")
    check("quorate topic restore orders" in said, said)
    why = on(node, "why", "topic", "orders", code=FINDINGS)
    check("it was deleted" in why and "quorate topic restore orders" in why, why)
    create(node, "orders")
    produce_lines(node, "orders", ["new"])
    on(node, "topic", "delete", "orders", "--now", "--yes")
    node.kill()
    code, why, _ = quorate("why", node.data, "topic", "orders")
    check(code == FINDINGS and "quorate topic restore orders" in why, f"on its disk: {why}")
    node.start()
    listed = json.loads(on(node, "topic", "list", "--deleted", "-o", "json"))["topics"]
    check([topic["name"] for topic in listed] == ["orders"], listed)
    on(node, "topic", "restore", "orders")
    check(consume_lines(node, "orders") == ["a", "b", "c"], "the records")
    check("7000000" in on(node, "metadata", "cat", "configs/orders"), "the settings")


def test_a_deleted_topic_in_use_comes_back(fixture):
    """Producers and a group make it anew at once, and do not stop."""
    node = fixture.node().start()
    create(node, "orders")
    produce_lines(node, "orders", [f"old {n}" for n in range(300)])
    read = on(node, "consume", "orders", "-g", "g", "--from-beginning", "-n", "100").splitlines()
    stop = threading.Event()
    acknowledged = []

    def write():
        for number in itertools.count():
            if stop.is_set():
                return
            produce_lines(node, "orders", [f"new {number}"])
            acknowledged.append(f"new {number}")

    writer = threading.Thread(target=write)
    writer.start()
    try:
        eventually(lambda: len(acknowledged) > 3, "it writes")
        on(node, "topic", "delete", "orders", "--yes")
        before = len(acknowledged)
        eventually(lambda: len(acknowledged) > before + 5, "it writes to a new topic of the name")
        said = on(node, "topic", "restore", "orders")
        check("Restored topic orders" in said and "orders-meanwhile" in said, said)
        before = len(acknowledged)
        eventually(lambda: len(acknowledged) > before + 5, "it writes to the old one again")
    finally:
        stop.set()
        writer.join()
    back, meanwhile = consume_lines(node, "orders"), consume_lines(node, "orders-meanwhile")
    check({f"old {n}" for n in range(300)} <= set(back), "the old records")
    check(meanwhile, "what was written meanwhile")
    # One whose answer was lost with its topic was sent again, to the other.
    check(set(acknowledged) <= set(back + meanwhile), "what was acknowledged")
    check(len(back) == len(set(back)) and len(meanwhile) == len(set(meanwhile)), "nothing twice")
    rest = on(node, "consume", "orders", "-g", "g", "--idle-ms", "3000").splitlines()
    check(sorted(read + rest) == sorted(back), "the group goes on where it was")
    code, _, err = quorate("produce", "orders-meanwhile", "--bootstrap-server", node.address,
                           stdin="x\n")
    check(code != 0 and "POLICY_VIOLATION" in err, f"it takes no more records: {err}")
    node.kill()
    node.start()
    check(consume_lines(node, "orders-meanwhile") == meanwhile, "after a kill")


def test_of_two_of_a_name_the_last_comes_back(fixture):
    """It may be an empty one that a client made meanwhile: the other one is named."""
    node = fixture.node().start()
    for record in ("first", "second"):
        create(node, "orders")
        produce_lines(node, "orders", [record])
        on(node, "topic", "delete", "orders", "--yes")
    said = on(node, "topic", "restore", "orders")
    check(consume_lines(node, "orders") == ["second"], "the last one")
    [first] = json.loads(on(node, "topic", "list", "--deleted", "-o", "json"))["topics"]
    check(f"quorate topic restore orders --id {first['topic_id']}" in said, said)
    on(node, "topic", "delete", "orders", "--yes")
    on(node, "topic", "restore", "orders", "--id", first["topic_id"])
    check(consume_lines(node, "orders") == ["first"], "the one that was named")


def test_a_topic_that_is_deleted_now_leaves_nothing(fixture):
    """Its space is free at once; the other one's after its time."""
    node = fixture.node(extra=["quorate.deleted.topic.retention.ms=3000"]).start()
    for name in ("now", "later"):
        create(node, name)
        produce_lines(node, name, ["a"])
    shown = on(node, "topic", "delete", "now", "--dry-run")
    check("Would delete topic now: 1 partition" in shown, shown)
    on(node, "topic", "delete", "now", "--now", "--yes")
    on(node, "topic", "restore", "now", code=FAILED)
    on(node, "topic", "delete", "later", "--yes")
    eventually(lambda: len(kept(node)) == 1, "the other one is kept")
    eventually(lambda: not kept(node), "its time is over")
    on(node, "topic", "restore", "later", code=FAILED)


def test_a_copy_under_another_name_does_not_replace_a_log(fixture):
    node = fixture.node().start()
    produce_lines(node, "orders", ["one"])
    node.stop()
    shutil.copytree(node.data_dir / "orders-0", node.data_dir / "orders-copy-0")
    produce_lines(node.start(), "orders", ["two"])
    node.stop()
    [stray] = node.data_dir.glob("*.stray")
    check(stray.name.startswith("orders-copy-0."), stray.name)
    stray.rename(node.data_dir / "orders-copy-0")
    check(consume_lines(node.start(), "orders") == ["one", "two"], "the records")
