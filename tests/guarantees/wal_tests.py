"""The write-ahead log (WAL) at a stop, without load, and after a fault of its own disk."""
import os
import shutil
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


def truncate(node):
    os.truncate(node.data_dir / "wal.0", 2 * wal.BLOCK_BYTES)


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


@pytest.mark.parametrize("damage",
                         [corrupt, truncate, pytest.param(delete, marks=pytest.mark.slow)])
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


class TwoDisks:
    """A node after a power cut under load, whose partitions had been flushed in an earlier run."""

    def __init__(self, fixture):
        power, self.node = PowerSupply(), fixture.node(cluster=None)
        self.first, self.second = self.node.data_dir / "a", self.node.data_dir / "b"
        self.node.cluster_id = CLUSTER
        self.use(self.first, self.second)
        self.node.format()
        self.load = KeyedLoad(self.node.start().address)
        with self.load.running():
            self.load.await_progress()
        self.load.flush()
        self.node.stop()
        self.node.start(env=power.env(self.node))
        with self.load.running():
            eventually(lambda: (self.second / "wal.state").exists(), "there is no WAL")
            self.load.await_progress()
        self.load.flush()
        power.cut()

    def use(self, *directories):
        self.node.write_config([f"log.dirs={','.join(map(str, directories))}"])

    def move(self, pattern, source, target):
        target.mkdir(exist_ok=True)
        assert [shutil.move(path, target) for path in source.glob(pattern)]

    def check_some_are_offline(self):
        """Starts and stops the node."""
        self.node.start()
        eventually(lambda: f"cannot read or write {self.load.topic}/" in why(self.node),
                   "partitions that lack records are online")
        self.node.stop()

    def check_nothing_is_lost(self):
        self.node.start()
        self.load.check_exactly_once()


def test_a_replay_finds_moved_partitions_and_they_wait_for_its_disk(fixture):
    disks = TwoDisks(fixture)
    disks.move(f"{disks.load.topic}-*", disks.second, disks.first)
    disks.use(disks.first)
    for _ in range(2):
        disks.check_some_are_offline()
    disks.use(disks.first, disks.second)
    disks.check_nothing_is_lost()


def test_partitions_that_left_their_wal_behind_are_offline_even_if_all_disks_are_new(fixture):
    disks = TwoDisks(fixture)
    new = disks.node.data_dir / "new"
    disks.use(new)
    disks.node.format()
    shutil.rmtree(new / "__cluster_metadata-0")
    for old in (disks.first, disks.second):
        disks.move("*-[0-9]*", old, new)
    for _ in range(2):
        disks.check_some_are_offline()
    disks.use(new, disks.first, disks.second)
    disks.check_nothing_is_lost()


@pytest.mark.parametrize("full", ["first", pytest.param("second", marks=pytest.mark.slow)])
def test_a_replay_without_space_waits_for_it_in_a_running_node(fixture, full):
    """The first disk also has the metadata."""
    disks = TwoDisks(fixture)
    directory = getattr(disks, full)
    switch = directory.with_suffix(".full")
    switch.touch()
    disks.node.start(env=fixture.preloaded("failing_disk") | {"QUORATE_FAILING": str(directory)})
    eventually(lambda: check("is only full" in (text := why(disks.node)), text),
               "why does not name the directory")
    assert "No space left" in disks.node.log()
    create(disks.node, "other")
    produce_lines(disks.node, "other", ["on the healthy disk"])
    switch.unlink()
    eventually(lambda: "is back in use" in disks.node.log(), "the directory does not return")
    disks.load.check_exactly_once()


@pytest.mark.parametrize("what", ["partitions", "wal"])
def test_files_that_were_away_at_a_start_can_be_put_back(fixture, what):
    disks = TwoDisks(fixture)
    away = disks.node.data_dir / "away"
    disks.move("wal.*" if what == "wal" else f"{disks.load.topic}-*", disks.second, away)
    disks.check_some_are_offline()
    disks.move("*", away, disks.second)
    disks.check_nothing_is_lost()
    assert [*disks.second.glob("wal.awaited"), *disks.second.glob("*.kept-wal")] == []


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
