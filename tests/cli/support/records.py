"""Stored records and steady load."""
import os
import subprocess

from harness.command import ROOT
from harness.fixture import Producer
from harness.wait import check

STORED = ROOT / "tests/cli/stored"
SPREAD = ("-X", "sticky.partitioning.linger.ms=0")


def open_stored(fixture, *extra):
    """A node whose directory the first release made and left by kill -9."""
    node = fixture.node(cluster=None, extra=extra)
    os.makedirs(node.data)
    subprocess.run(["tar", "-C", node.data, "-xzf", os.path.join(STORED, "format-1.tar.gz")],
                   check=True)
    return node.start()


def writing(cluster):
    return Producer(0, *SPREAD, "-X", "log_level=0", "--bootstrap-server", cluster.servers)


def has_all(cluster, count, topic="load"):
    read = cluster.numbers(topic)
    missing = sorted(set(range(count)) - set(read))
    check(read == list(range(count)), f"{len(read)} of {count} records; missing: {missing[:20]}")
