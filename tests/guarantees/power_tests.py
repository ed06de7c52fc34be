"""All machines lose power while their write-ahead logs (WAL) have the only durable records."""
import functools
import os
import pathlib
import subprocess
import sys

import pytest

from guarantees.ledger import start_cluster
from harness import wal
from harness.faults.power import PowerSupply, StrictDisk
from harness.keyed_load import KeyedLoad


@pytest.fixture(params=["ext4", "xfs"])
def loop_power(request, loop_disk):
    return PowerSupply(functools.partial(loop_disk, kind=request.param))


def reuse_wal_files(load, nodes):
    """After two checkpoints, new entries overwrite old ones."""
    for _ in range(2):
        with load.running():
            load.await_wal(*nodes)
        load.flush()
        wal.await_release(*nodes)


def cut_power_repeatedly(fixture, power, rounds):
    """Each round also writes to a new topic, whose directories may never have been synced."""
    cluster, ledger = start_cluster(fixture, "flush-before-ack", env=power.env)
    nodes = list(cluster.nodes.values())
    loads = [KeyedLoad(cluster.servers, "lasting", {"segment.ms": 1000})]
    for number in range(rounds):
        if number % 4 == 3:
            reuse_wal_files(loads[0], nodes)
        loads.append(KeyedLoad(cluster.servers, f"round-{number}"))
        before = sum(map(wal.replays, nodes))
        with loads[0].running(), loads[-1].running():
            loads[-1].await_wal(*nodes, bursts=1 + number)
            ledger.write()
            loads[-1].await_progress(2)
            power.cut()
            power.start(*nodes)
        cluster.wait_joined(*cluster.nodes)
        assert sum(map(wal.replays, nodes)) > before, f"round {number} has replayed nothing"
        loads[0].check_exactly_once()
        loads[-1].check_exactly_once()
        ledger.check_recovered()
        loads[-1].producer = None  # An idle producer would keep reconnecting.
    for load in loads[1:-1]:
        assert load.lost() == 0, load.topic
    assert not list(pathlib.Path(fixture.directory).glob("*/data/*.stray"))


@pytest.mark.quick_disk
def test_two_power_cuts(fixture):
    cut_power_repeatedly(fixture, PowerSupply(), 2)


@pytest.mark.slow
@pytest.mark.quick_disk
def test_twenty_power_cuts(fixture, short):
    cut_power_repeatedly(fixture, PowerSupply(), 4 if short else 20)


@pytest.mark.root
@pytest.mark.parametrize("loop_power", ["xfs"], indirect=True)
def test_a_power_cut_on_xfs(fixture, loop_power):
    cut_power_repeatedly(fixture, loop_power, 1)


@pytest.mark.slow
@pytest.mark.root
def test_power_cuts_with_the_real_page_cache(fixture, loop_power, short):
    cut_power_repeatedly(fixture, loop_power, 2 if short else 20)


# --- Controls: the cuts do lose what is not synced ---

def check_unflushed_records_are_lost(fixture, power):
    node = fixture.node()
    load = KeyedLoad(node.start(env=power.env(node)).address, configs={"quorate.durability": "os"})
    with load.running():
        load.await_progress()
    load.flush()
    power.cut()
    node.start(env=power.env(node))
    assert load.lost() > 0


def test_a_cut_loses_unflushed_records(fixture):
    check_unflushed_records_are_lost(fixture, PowerSupply())


@pytest.mark.slow
@pytest.mark.root
def test_a_cut_of_the_real_page_cache_loses_unflushed_records(fixture, loop_power):
    check_unflushed_records_are_lost(fixture, loop_power)


WRITER = """
import ctypes, os
def write(name, data, sync=False):
    file = os.open(name, os.O_WRONLY | os.O_CREAT)
    os.write(file, data)
    if sync:
        os.fdatasync(file)
os.mkdir("early")
write("early/file", b"by syncfs")
assert ctypes.CDLL(None).syncfs(os.open("early", os.O_RDONLY)) == 0
for name in "overwritten", "rewritten", "renamed", "removed":
    write(name, b"old old", sync=True)
write("empty", b"lost")
os.fsync(os.open(".", os.O_RDONLY))
write("overwritten", b"new")
write("rewritten", b"new", sync=True)
os.rename("renamed", "elsewhere")
os.remove("removed")
os.mkdir("late")
write("late/file", b"lost", sync=True)
os.fsync(os.open("late", os.O_RDONLY))
"""


def test_a_strict_disk_keeps_exactly_what_was_synced(tmp_path):
    disk = StrictDisk(tmp_path / "disk")
    disk.directory.mkdir()
    subprocess.run([sys.executable, "-c", WRITER], cwd=disk.directory, env=os.environ | disk.env,
                   check=True)
    disk.lose_power()
    assert {str(path.relative_to(disk.directory)): path.is_dir() or path.read_bytes()
            for path in disk.directory.rglob("*")} == {
        "early": True, "early/file": b"by syncfs", "empty": b"", "overwritten": b"old old",
        "rewritten": b"new old", "renamed": b"old old", "removed": b"old old"}
