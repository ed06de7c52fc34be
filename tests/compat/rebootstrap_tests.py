"""A Java client notices that a broker's address now belongs to another node (KIP-1242)."""
import contextlib
import re

import pytest

from compat import tailing
from harness import process
from harness.adverse import leaders
from harness.command import BINARY
from harness.quorate_peer import QuorateCluster
from harness.wait import check

pytestmark = pytest.mark.slow

TOPIC = "orders"
# The client logs this only for REBOOTSTRAP_REQUIRED in a response to ApiVersions.
REQUESTED = r"Rebootstrap requested by server due to cluster metadata mismatch for cluster (\S+) .*"


def rotate_addresses(cluster):
    """Restarts the cluster, each node on the client port of the next one."""
    cluster.stop()
    ports = [node.port for node in cluster.nodes]
    for node, port in zip(cluster.nodes, ports[1:] + ports[:1], strict=True):
        node.port = port
    cluster.rewrite()
    cluster.launch()
    cluster.wait_ready()
    leaders.wait_in_sync(cluster.nodes, TOPIC)


def test_java_bootstraps_again_when_addresses_change_hands(fixture):
    cluster = QuorateCluster(BINARY, 3, parent_dir=fixture.directory).start()
    leaders.create(TOPIC, [cluster.nodes])
    # A client also bootstraps again by itself when it is backing off from all brokers at once. So
    # this one has no backoff, and stands still while the cluster is down.
    program = tailing.java(cluster.bootstrap, TOPIC, "reconnect.backoff.ms=0",
                           "reconnect.backoff.max.ms=0")
    with (contextlib.closing(tailing.Writer(cluster.bootstrap, TOPIC)) as writer,
          contextlib.closing(tailing.Reader("java", program, fixture.directory)) as reader):
        reader.wait_for(10)
        check(not re.search(REQUESTED, reader.log.read_text()), "a correct address was rejected")
        with process.paused(reader):
            rotate_addresses(cluster)
        reader.wait_for(writer.sent)
        reader.check_complete(writer.finish())
    requests = list(re.finditer(REQUESTED, log := reader.log.read_text()))
    check(requests, f"no broker asked the client to bootstrap again: {log[-1500:]}")
    check({one[1] for one in requests} == {cluster.cluster_id}, log[-1500:])
    print(f"\n{len(reader.records)} records; {len(requests)} times: {requests[0][0]}")
