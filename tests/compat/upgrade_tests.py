"""What an older version stored, in this one: records, and groups' offsets before and after their
topic is compacted for the first time. A classic member stays in its group throughout. If the old
version lacks the consumer protocol (KIP-848), it is rejected until `quorate upgrade finish`. So are
share groups and streams groups.

Each group commits again and again, so most of __consumer_offsets is old.
"""

import itertools

import pytest

from compat.upgrade_groups import UpgradedGroups
from compat.upgrade_new_groups import UpgradedNewGroups
from harness import group_wire, kafka_wire, previous_release, share_wire, wal
from harness.brokers import Brokers
from harness.cluster import Cluster
from harness.command import BINARY, StepFailed, run
from harness.faults.power import PowerSupply
from harness.fixture import Producer, start_fails
from harness.kafka import Client
from harness.keyed_load import KeyedLoad
from harness.quorate_peer import QuorateCluster
from harness.wait import eventually

_GROUPS, _TIMES = 200, 150
_TOPIC = "orders"
_OLD = {"offsets.topic.num.partitions": 1}
_NEW = _OLD | {"log.cleaner.backoff.ms": 200, "log.cleaner.min.cleanable.ratio": 0.01}
pytestmark = [pytest.mark.slow, pytest.mark.previous_release]


def _coordinator(cluster: Cluster) -> str:
    """The address of the groups' coordinator, once it answers."""
    return group_wire.coordinator(cluster.addresses, "group-0")


def commit(cluster: Cluster, times: int) -> None:
    """Each group commits many times, at last the offset with its own number."""
    with Client(_coordinator(cluster)) as client:
        for later in reversed(range(times)):
            waiting = [client.send("OffsetCommit", 7, {"GroupId": f"group-{i}", "Topics": [
                {"Name": _TOPIC, "Partitions": [{"CommittedOffset": i + later,
                                                 "CommittedMetadata": f"of {i}"}]}]})
                for i in range(_GROUPS)]
            errors = {a()["Topics"][0]["Partitions"][0]["ErrorCode"] for a in waiting} - {0}
            if errors:
                raise StepFailed(f"commits were refused: errors {errors}")


def offsets(cluster: Cluster) -> dict[str, tuple[int, str]]:
    """What each group has committed."""
    found = {}
    with Client(_coordinator(cluster)) as client:
        for i in range(_GROUPS):
            answer = client.call("OffsetFetch", 5, {"GroupId": f"group-{i}", "Topics": [
                {"Name": _TOPIC, "PartitionIndexes": [0]}]})
            part = answer["Topics"][0]["Partitions"][0]
            found[f"group-{i}"] = (part["CommittedOffset"], part["Metadata"])
    return found


def wait_compacted(cluster: Cluster) -> None:
    eventually(lambda: all("__consumer_offsets-0: compacted " in node.log()
                           for node in cluster.nodes), "__consumer_offsets was not compacted", 60)


def steps(cluster: QuorateCluster, binary: str) -> None:
    """Stores with the old version, and looks with the new one."""
    kafka_wire.create_topic(cluster.addresses[0], _TOPIC, 1, len(cluster.nodes))
    lines = b"".join(b"order %d\n" % i for i in range(10_000))
    run([binary, "produce", _TOPIC, "--bootstrap-server", cluster.bootstrap], lines)
    commit(cluster, _TIMES)
    expected = {f"group-{i}": (i, f"of {i}") for i in range(_GROUPS)}
    if offsets(cluster) != expected:
        raise StepFailed("the old version has other offsets than were committed")
    groups = UpgradedGroups(cluster.addresses, _TOPIC)
    new_groups = UpgradedNewGroups(cluster.addresses, _TOPIC)
    cluster.stop()
    cluster.use(binary, _NEW | share_wire.state_topic(len(cluster.nodes)))
    cluster.launch()
    cluster.wait_ready()
    if run([binary, "consume", _TOPIC, "--from-beginning", "--exit-at-end", "--bootstrap-server",
            cluster.bootstrap]) != lines:
        raise StepFailed("the records are others")
    if offsets(cluster) != expected:
        raise StepFailed("the offsets are others before a compaction")
    # The segment that is written is never compacted: the next commit begins another one.
    run([binary, "topic", "alter", "__consumer_offsets", "-c", f"segment.bytes={1 << 20}",
         "--bootstrap-server", cluster.bootstrap])
    commit(cluster, 1)
    wait_compacted(cluster)
    for when in ("after the compaction", "after a restart"):
        if offsets(cluster) != expected:
            raise StepFailed(f"the offsets are others {when}")
        cluster.restart()
    finalize(cluster, binary, groups, new_groups)


def finalize(cluster: QuorateCluster, binary: str, groups: UpgradedGroups,
             new_groups: UpgradedNewGroups) -> None:
    """Checks the groups before and after `quorate upgrade finish`."""
    if groups.is_new_feature:
        groups.check_rejected()
    if new_groups.are_new_features:
        new_groups.check_rejected()
    groups.check_classic()
    run([binary, "upgrade", "finish", "--yes", "--bootstrap-server", cluster.bootstrap])
    groups.check_classic()
    groups.check_enabled()
    new_groups.check_enabled()
    groups.check_member()
    cluster.restart()
    groups.check_member()
    new_groups.check_after_restart()
    groups.check_conversion()


@pytest.mark.parametrize("nodes", [1, 3])
def test_records_and_groups_survive_an_upgrade(nodes):
    with QuorateCluster(previous_release.file("quorate"), nodes, extra=_OLD) as cluster:
        steps(cluster, BINARY)


def test_a_rolling_upgrade_and_its_rollback_lose_nothing(fixture):
    old = str(previous_release.file("quorate"))
    cluster = Brokers(fixture, binary=old)
    cluster.run("topic", "create", "load", "-p", "3")
    producer, read = Producer(0, "--bootstrap-server", cluster.servers), set()
    for turn, binary in enumerate((BINARY, old, BINARY)):
        for number, node in cluster.nodes.items():
            cluster.run("upgrade", "check", str(number), "--wait")
            assert node.stop(60) == 0
            node.binary = binary
            node.start()
        cluster.run("upgrade", "check", "--wait")
        cluster.run("topic", "create", f"turn-{turn}", "-c", "retention.ms=1000000")
        read.add(cluster.run("consume", "load", "-g", "g", "--from-beginning", "-n", "1"))
        assert len(read) == turn + 1, "the group has lost its offset"
    cluster.run("upgrade", "finish", "--yes")
    written = producer.stop()
    assert cluster.numbers("load") == list(range(written))
    assert all(cluster.partitions(f"turn-{turn}") for turn in range(3))


def test_power_cuts_during_an_upgrade_and_its_rollback_lose_nothing(fixture):
    """Each version replays the other's WAL, and both lead and follow the other."""
    old, power = str(previous_release.file("quorate")), PowerSupply()
    cluster = Brokers(fixture, binary=old, env=power.env)
    nodes = list(cluster.nodes.values())
    with KeyedLoad(cluster.servers).running() as load:
        for binary, node in itertools.product((BINARY, old), nodes):
            load.await_wal(*nodes)
            power.cut()
            node.binary = binary
            power.start(*nodes)
            cluster.wait_joined(*cluster.nodes)
            load.await_progress()
    assert all(map(wal.replays, nodes))
    load.check_exactly_once()


def roll(cluster: Brokers, power: PowerSupply, load: KeyedLoad, binary: str) -> None:
    """Restarts each node with `binary`. A stop would remove a WAL, so this looks before it."""
    for number, node in cluster.nodes.items():
        cluster.run("upgrade", "check", str(number), "--wait")
        assert node.stop(60) == 0
        node.binary = binary
        node.start(env=power.env(node))
        cluster.run("upgrade", "check", "--wait")
        load.await_progress()
        for one in cluster.nodes.values():
            assert (wal.files(one), wal.directory_version(one)) == ([], 1)


def stored(node):
    return {path: (path.stat().st_mtime_ns, path.is_dir() or path.read_bytes())
            for path in node.data_dir.rglob("*")}


def test_keyed_load_creates_no_wal_in_an_upgrade_and_its_rollback(fixture):
    old, power = str(previous_release.file("quorate", previous_release.VERSION_0_2)), PowerSupply()
    cluster = Brokers(fixture, binary=old, env=power.env)
    with KeyedLoad(cluster.servers).running() as load:
        for binary in (BINARY, old):
            roll(cluster, power, load, binary)
    load.check_exactly_once()


def test_a_power_cut_after_finalizing_loses_nothing(fixture):
    """The old version would ignore the WAL, so it must refuse the directory."""
    old, power = str(previous_release.file("quorate", previous_release.VERSION_0_2)), PowerSupply()
    cluster = Brokers(fixture, binary=old, env=power.env)
    nodes = list(cluster.nodes.values())
    with KeyedLoad(cluster.servers).running() as load:
        roll(cluster, power, load, BINARY)
        cluster.run("upgrade", "finish", "--yes")
        load.await_wal(*nodes)
        power.cut()
    for node in nodes:
        before, node.binary = stored(node), old
        start_fails(node, "has a write-ahead log")
        assert stored(node) == before
        node.binary = BINARY
    power.start(*nodes)
    cluster.wait_joined(*cluster.nodes)
    assert any(map(wal.replays, nodes))
    load.check_exactly_once()


def test_the_new_command_deletes_a_group_on_the_old_version(fixture):
    node = fixture.node()
    node.binary = str(previous_release.file("quorate"))
    at = ("--bootstrap-server", node.start().address)
    run([BINARY, "topic", "create", "t", *at])
    run([BINARY, "produce", "t", *at], b"a\n")
    run([BINARY, "consume", "t", "-g", "billing", "--from-beginning", "-n", "1", *at])
    assert b"billing" in run([BINARY, "group", "list", *at])
    run([BINARY, "group", "delete", "billing", "--yes", *at])
    assert b"billing" not in run([BINARY, "group", "list", *at])


def test_a_backup_of_the_old_version_restores(fixture):
    old, target = str(previous_release.file("quorate")), f"{fixture.directory}/backups"
    with QuorateCluster(old, 1) as source:
        run([old, "topic", "create", "t", "--bootstrap-server", source.bootstrap])
        run([old, "produce", "t", "--bootstrap-server", source.bootstrap], b"a\nb\n")
        run([old, "backup", "create", target, "--bootstrap-server", source.bootstrap])
    restored = QuorateCluster(BINARY, 1, parent_dir=fixture.directory)
    restored.rewrite()
    [node] = restored.nodes
    run([BINARY, "format", "-c", node.properties_file, "--brokers", str(node.node_id),
         "--from", target])
    restored.launch()
    restored.wait_ready()
    assert run([BINARY, "consume", "t", "--from-beginning", "--exit-at-end", "--bootstrap-server",
                restored.bootstrap]) == b"a\nb\n"
