"""The write-ahead log (WAL) at a stop, without load, and after a fault of its own disk."""
import time

import pytest

from guarantees.faults import batches, flush_mark
from harness import wal
from harness.brokers import Brokers
from harness.command import quorate
from harness.faults.power import PowerSupply
from harness.fixture import CLUSTER, create, flip, produce_lines
from harness.keyed_load import KeyedLoad
from harness.wait import check, eventually

pytestmark = pytest.mark.quick_disk
IDLE_SECONDS = 1.5  # three ticks of the WAL's timer


def delete(node):
    (node.data_dir / "wal.0").unlink()


def corrupt(node):
    groups = wal.groups(node)
    assert len(groups) >= 3, groups
    path, position = groups[len(groups) // 2]
    flip(path, position + wal.GROUP_HEADER_BYTES)


def check_fault_is_reported(node):
    assert "may lack acknowledged records" in node.log()
    assert "wal.state.corrupt" in wal.files(node)


def why(node):
    return quorate("why", "--bootstrap-server", node.address)[1]


def test_a_clean_stop_leaves_no_wal(fixture):
    node = fixture.node().start()
    load = KeyedLoad(node.address)
    assert (wal.files(node), wal.directory_version(node)) == ([], 1)
    with load.running():
        load.await_wal(node)
        assert (wal.files(node), wal.directory_version(node)) == (wal.NAMES, 2)
        assert node.stop() == 0
    assert (wal.files(node), wal.directory_version(node)) == ([], 1)
    node.start()
    load.check_exactly_once()
    assert wal.replays(node) == 0


def test_an_idle_node_writes_nothing_to_its_wal(fixture):
    node = fixture.node().start()
    load = KeyedLoad(node.address)
    with load.running():
        load.await_wal(node)
    load.flush()
    wal.await_release(node)

    def modified():
        return [(node.data_dir / name).stat().st_mtime_ns for name in wal.NAMES]

    before = modified()
    time.sleep(IDLE_SECONDS)  # The time in which nothing may happen.
    assert modified() == before


@pytest.mark.parametrize("damage", [corrupt, pytest.param(delete, marks=pytest.mark.slow)])
def test_one_bad_wal_of_three_loses_nothing(fixture, damage):
    """The bad disk starts first, and at first has only one other to compare with."""
    power = PowerSupply()
    cluster = Brokers(fixture, env=power.env)
    load, nodes = KeyedLoad(cluster.servers), list(cluster.nodes.values())
    with load.running():
        load.await_wal(*nodes)
        power.cut()
    damage(nodes[0])
    power.start(*nodes[:2])
    cluster.wait_joined(1, 2)
    power.start(nodes[2])
    check_fault_is_reported(nodes[0])
    eventually(lambda: all(len(one["isr"]) == 3 for one in cluster.partitions(load.topic)),
               "a replica does not catch up", 60)
    load.check_exactly_once()


@pytest.mark.parametrize("damage", [corrupt, delete])
def test_a_single_replica_with_a_bad_wal_waits_for_an_operator(fixture, damage):
    """The forced election also shows that only the WAL had the records."""
    power, node = PowerSupply(), fixture.node()
    load = KeyedLoad(node.start(env=power.env(node)).address)
    with load.running():
        load.await_wal(node)
    load.flush()
    power.cut()
    damage(node)
    code, out, _ = quorate("log", "check", node.data_dir)
    assert code == 4 and "may lack acknowledged records" in out, out
    node.start()
    check_fault_is_reported(node)
    eventually(lambda: check("no online replica has all acknowledged" in (text := why(node)), text),
               "why does not name the fault")
    partitions = load.client.admin.list_topics(timeout=60).topics[load.topic].partitions
    assert {one.leader for one in partitions.values()} == {-1}
    code, _, err = quorate("topic", "alter", load.topic, "--bootstrap-server", node.address,
                           "-c", "unclean.leader.election.enable=true")
    assert code == 0, err
    assert load.lost() > 0


def test_a_replay_finds_partitions_that_were_moved_to_another_directory(fixture):
    power, node = PowerSupply(), fixture.node(cluster=None)
    first, second = node.data_dir / "a", node.data_dir / "b"
    node.cluster_id = CLUSTER
    node.write_config([f"log.dirs={first},{second}"])
    node.format()
    load = KeyedLoad(node.start(env=power.env(node)).address)
    with load.running():
        load.await_progress()
        eventually(lambda: (second / "wal.state").exists(), "there is no WAL")
        load.await_progress()
    load.flush()
    power.cut()
    moved = list(second.glob(f"{load.topic}-*"))
    assert moved
    for partition in moved:
        partition.rename(first / partition.name)
    node.start()
    load.check_exactly_once()


def test_a_single_replica_survives_a_bad_last_batch(fixture):
    node = fixture.node().start()
    create(node, "orders")
    for value in ("zero", "one", "two"):
        produce_lines(node, "orders", [value])
    (segment,) = node.data_dir.glob("orders-0/*.log")
    eventually(lambda: flush_mark(segment.parent) == 3, "the flush mark lags")
    node.kill()
    flip(segment, dict(batches(segment))[2] + 68)
    node.start()
    at = ("--bootstrap-server", node.address)
    assert quorate("consume", "orders", "--from-beginning", "-n", "2", *at)[1] == "zero\none\n"
    produce_lines(node, "orders", ["three"])
    assert quorate("consume", "orders", "--partition", "0", "--offset", "3", "-n", "1",
                   *at)[1] == "three\n"
    eventually(lambda: check("orders-0" in (text := why(node)) and "offset 2" in text, text),
               "why does not name the batch")
