"""Processes crash and machines lose power, and their disks stay intact."""
import json
import pathlib
import time

from guarantees.faults import drop_page_cache, kill_all, start
from guarantees.ledger import NODE_OF, TOPICS, segments, start_cluster
from harness.wait import check, eventually

INCOMPLETE = 5  # the exit code of a command that could not ask every broker


def test_one_process_crashes(fixture, role, durability):
    cluster, ledger = start_cluster(fixture, durability)
    with ledger.load():
        cluster.nodes[NODE_OF[role]].kill()
    ledger.check_readable()
    ledger.write()
    start(cluster, NODE_OF[role])
    ledger.check_recovered()


def test_one_machine_loses_power(fixture, role, durability):
    cluster, ledger = start_cluster(fixture, durability)
    node = cluster.nodes[NODE_OF[role]]
    with ledger.load():
        node.kill()
        for topic in TOPICS:
            drop_page_cache(node, topic)
        start(cluster, node.node_id)
    ledger.check_recovered()


def test_all_machines_lose_power(fixture, durability):
    """The kernels have written back different amounts, and the poorest disk starts last."""
    cluster, ledger = start_cluster(fixture, durability)
    written_back = {}
    for number in (1, 3, 2):
        written_back[number] = ledger.client.offsets("t")["t", 0]
        ledger.append()
    kill_all(cluster)
    for number, end in written_back.items():
        drop_page_cache(cluster.nodes[number], "t", end)
    start(cluster, 2, 3)
    start(cluster, 1)
    if durability == "os":  # No disk had the last append, so its producer must start over.
        ledger.records = {at: value for at, value in ledger.records.items() if at < written_back[2]}
        ledger.producer = ledger.client.producer({"enable.idempotence": True})
    ledger.check_recovered()


def test_two_of_three_resume_writes(fixture, absent):
    cluster, ledger = start_cluster(fixture, "flush-before-ack")
    ledger.wait_in_sync()
    kill_all(cluster)
    began = time.monotonic()
    start(cluster, *(cluster.nodes.keys() - {absent}))
    ledger.append()
    seconds = time.monotonic() - began
    check(seconds <= 10, f"writes resumed after {seconds:.1f} s")
    ledger.check_readable()
    start(cluster, absent)
    ledger.check_recovered()


def check_nothing_is_quarantined(cluster, ledger):
    """Also after a running replica and a stopped one are reassigned."""
    ledger.check_recovered()
    cluster.add(4)
    plan = pathlib.Path(cluster.fixture.directory, "plan.json")
    for leaving, target, is_stopped in ((1, [2, 3, 4], False), (2, [1, 3, 4], True)):
        if is_stopped:
            cluster.nodes[leaving].kill()
            for number in target:
                eventually(lambda n=number: len(cluster.nodes[n].live_brokers()) == 3,
                           "the stopped node is not fenced")
        plan.write_text(json.dumps(
            {"version": 1, "partitions": [{"topic": "t", "partition": 0, "replicas": target}]}))
        cluster.run("kafka-reassign-partitions", "--reassignment-json-file", str(plan), "--execute",
                    code=INCOMPLETE if is_stopped else 0)
        eventually(lambda to=target: sorted(cluster.partitions("t")[0]["replicas"]) == to,
                   "the reassignment does not finish", 60)
        if is_stopped:
            start(cluster, leaving)
        eventually(lambda n=leaving: not segments(cluster.nodes[n], "t"), "the old log stays")
    ledger.check_recovered()
    strays = list(pathlib.Path(cluster.fixture.directory).glob("*/data/*.stray"))
    check(not strays, f"quarantined: {strays}")


def test_a_failover_quarantines_nothing(fixture, durability):
    cluster, ledger = start_cluster(fixture, durability)
    with ledger.load():
        cluster.nodes[1].kill()
    with ledger.load():
        start(cluster, 1)
    check_nothing_is_quarantined(cluster, ledger)


def test_killing_all_nodes_quarantines_nothing(fixture, durability):
    """The old leader, which may have the longest log, starts last."""
    cluster, ledger = start_cluster(fixture, durability)
    with ledger.load():
        kill_all(cluster)
        start(cluster, 2, 3)
        start(cluster, 1)
    check_nothing_is_quarantined(cluster, ledger)
