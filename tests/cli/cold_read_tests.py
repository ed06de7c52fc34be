"""Records that are not in memory: their reader waits for the disk, and nobody else does."""
import glob
import os
import subprocess

import pytest

from harness.fixture import consume_lines, create, produce_lines
from harness.wait import check, eventually

LINES = [f"{i:0999}" for i in range(5000)]


def reader_that_waits(fixture, extra=(), only_verification=False):
    """Returns a node, a kcat that waits for its disk, and the file that holds the disk up."""
    stuck = os.path.join(fixture.directory, "stuck")
    env = {**fixture.preloaded("stuck_reads"), "QUORATE_STUCK": stuck}
    node = fixture.node(extra=extra).start(env=env)
    create(node, "old", "-p", "1", "--config", "segment.bytes=2000000")
    produce_lines(node, "old", LINES)
    if only_verification:
        node.stop()  # After a restart, no batch is trusted.
        node.start(env={**env, "QUORATE_STUCK_PREAD": "1"})
        produce_lines(node, "old", ["the log is open"])
    for path in glob.glob(os.path.join(node.data, "old-0", "0*.log")):
        with open(path, "rb") as file:
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
    open(stuck, "w").close()
    kcat = ["timeout", "30", "kcat", "-C", "-b", node.address, "-t", "old", "-eq"]
    reader = subprocess.Popen(kcat, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
    eventually(lambda: os.path.getsize(stuck) > 0, "a read waits (TMPDIR has to be on a disk)")
    return node, reader, stuck


def test_a_read_from_the_disk_holds_up_nobody_else(fixture):
    node, reader, stuck = reader_that_waits(fixture)
    produce_lines(node, "new", ["a", "b"])
    check(consume_lines(node, "new") == ["a", "b"], "the new records differ")
    check(reader.poll() is None, "the reader has ended without the disk")
    os.remove(stuck)
    check(reader.communicate()[0].split() == LINES, "the old records differ")


@pytest.mark.parametrize("only_verification", [False, True])
def test_a_node_whose_read_does_not_return_leaves(fixture, only_verification):
    node, reader, _ = reader_that_waits(fixture, ["quorate.disk.stall.timeout.ms=2000"],
                                        only_verification)
    check(node.exits_with(1), "exit code")
    check("its read has not returned" in node.log(), f"the log: {node.log()[-800:]}")
    reader.terminate()
    reader.communicate()
