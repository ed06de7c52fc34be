"""A thin volume is full for a moment, so that the kernel cannot write the pages of segments."""
import contextlib
import os
import pathlib
import re
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest

from harness import faults, wal
from harness.command import quorate
from harness.faults.loop_disk import run
from harness.fixture import consume_lines, create, produce_lines
from harness.keyed_load import KeyedLoad
from harness.wait import eventually

pytestmark = [pytest.mark.slow, pytest.mark.root]
MEGABYTES, BLOCK_BYTES = 300, 4096


@pytest.fixture
def pool(fixture, own_mounts):
    """The storage behind the volume."""
    path = pathlib.Path(fixture.directory, "pool")
    path.mkdir()
    run("mount", "-t", "tmpfs", "-o", f"size={MEGABYTES + 1}m", "none", path)
    yield path
    run("umount", "--lazy", path)


@pytest.fixture(params=["ext4", "xfs"])
def node_and_disk(request, fixture, pool, loop_disk):
    node = fixture.node()
    return node, loop_disk(node.data, request.param, MEGABYTES, image=pool / "image")


@contextlib.contextmanager
def exhausted(disk, pattern):
    """The pool has all blocks of the volume except those that these files have only reserved."""
    run("fallocate", "-l", f"{MEGABYTES}M", disk.image)
    extents = subprocess.check_output(
        ["filefrag", "-e", f"-b{BLOCK_BYTES}", *disk.directory.glob(pattern)], text=True)
    reserved = re.findall(r"(\d+)\.\. *\d+: *(\d+):[ \d:]*\S*unwritten", extents)
    assert reserved, extents
    for first, count in reserved:
        run("fallocate", "-p", "-o", str(int(first) * BLOCK_BYTES), "-l",
            str(int(count) * BLOCK_BYTES), disk.image)
    others, space = disk.image.with_name("others"), os.statvfs(disk.image)
    run("fallocate", "-l", str(space.f_bavail * space.f_frsize), others)
    yield
    others.unlink()


def reboot(node, disk):
    disk.unmount()
    disk.mount()
    node.start()


def test_a_retry_after_a_failed_fsync_is_durable(node_and_disk):
    """The restarted node can read the batch, and takes the producer's retry for a duplicate."""
    node, disk = node_and_disk
    lines = [f"{number:0100}" for number in range(1000)]
    create(node.start(), "t")
    produce_lines(node, "t", lines[:1])
    with ThreadPoolExecutor() as background:
        with exhausted(disk, "t-0/*.log"):
            # One batch, because a later append would make the kernel write its last page again.
            produced = background.submit(quorate, "produce", "t", "-X", "linger.ms=500",
                                         "--bootstrap-server", node.address,
                                         stdin="\n".join(lines[1:]) + "\n")
            assert node.exits_with(1)
        assert "fdatasync" in node.log()
        node.start()
        assert produced.result()[0] == 0
    assert node.stop() == 0
    reboot(node, disk)
    assert consume_lines(node, "t") == lines


def test_the_wal_outlives_a_replay_whose_writes_fail(node_and_disk):
    node, disk = node_and_disk
    load = KeyedLoad(node.start().address)
    with load.running():
        load.await_wal(node)
    load.flush()
    wal.await_release(node)  # The segments and their reserved blocks are durable now.
    with load.running():
        load.await_wal(node, bursts=100)
        node.kill()
    disk.lose_power()
    assert wal.has_entries(node)
    with exhausted(disk, "keyed-*/*.log"):
        node.start(wait=False, env=faults.preloaded("silent_syncfs"))
        node.process.expected = {1}
        eventually(lambda: "fdatasync" in node.log(), "no write has failed")
        node.end()
    assert wal.has_entries(node)
    reboot(node, disk)
    load.check_exactly_once()
