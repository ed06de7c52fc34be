"""Stock consumers read from the follower in their rack (KIP-392), and survive its loss.

Each node is a rack. The leader, the consumers' follower and the active controller are three
different nodes, so that no case elects anything. Apache Kafka's waits are printed but not limited.
"""
import contextlib
import itertools
import re
import time
import urllib.request

import pytest

from compat import tailing
from harness import faults
from harness.adverse import leaders
from harness.adverse.links import Links
from harness.ports import free_port
from harness.wait import check, eventually

pytestmark = pytest.mark.slow

TOPIC = "orders"
BACKLOG = 300  # records
MIN_SHARE = 0.99
MAX_WAIT_S = 10
WATCHED_S = 3
SETTINGS = {
    "broker.rack": "rack-{id}",
    "replica.selector.class": "org.apache.kafka.common.replica.RackAwareReplicaSelector",
    "replica.lag.time.max.ms": 5000,
}
# franz-go retries a dead follower until its RecheckPreferredReplicaInterval ends, by default after
# 30 minutes. It does so on Apache Kafka too, which the control checks.
EXEMPT = ("killed", "franz-go")


class Scene:
    """A cluster, a writer, and consumers in the rack of `follower`."""

    def __init__(self, stack, new_cluster, directory, has_relays):
        def closed(thing):
            return stack.enter_context(contextlib.closing(thing))

        self._metrics_port = free_port()
        self.cluster = new_cluster(3, parent_dir=directory, extra=SETTINGS | {
            "quorate.metrics.listener": f"127.0.0.{{id}}:{self._metrics_port}"})
        self.nodes = self.cluster.nodes
        stack.callback(self.cluster.stop, *([0] if self.cluster.name == "kafka" else []))
        if has_relays:
            self.links = {node: closed(Links()) for node in self.nodes}  # by who connects
            for links, node in itertools.product(self.links.values(), self.nodes):
                links.variables(node)
            self.cluster.env = lambda node: (faults.preloaded("detours") |
                                             self.links[node].variables(node))
        self.cluster.format()
        self.cluster.launch()
        self.cluster.wait_ready()
        self.controller = leaders.active_controller(self.nodes)
        self.leader, self.follower = leaders.other_than(self.controller, self.nodes)
        self.replicas = [self.leader, self.controller, self.follower]
        leaders.create(TOPIC, [self.replicas], {"min.insync.replicas": "2"})
        servers, rack = self.cluster.bootstrap, f"rack-{self.follower.node_id}"
        programs = {"java": tailing.java(servers, TOPIC, f"client.rack={rack}"),
                    "librdkafka": tailing.librdkafka(servers, TOPIC, rack),
                    "franz-go": tailing.franz_go(servers, TOPIC, rack),
                    "franz-go-recheck": tailing.franz_go(servers, TOPIC, rack, recheck_ms=5000)}
        self.writer = closed(tailing.Writer(servers, TOPIC, BACKLOG))
        self.readers = [closed(tailing.Reader(name, argv, directory))
                        for name, argv in programs.items()]

    def read_on(self):
        """Waits until all consumers have a record that is written a second from now."""
        number = self.writer.sent + tailing.RECORDS_PER_S
        for reader in self.readers:
            reader.wait_for(number)

    def is_follower_in_sync(self):
        [partition] = leaders.partitions(self.leader, TOPIC)
        assert partition["LeaderId"] == self.leader.node_id, f"the leader has changed: {partition}"
        return self.follower.node_id in partition["IsrNodes"]

    def reassign(self, replicas):
        response = leaders.call(self.leader, "AlterPartitionReassignments", 0, {"Topics": [{
            "Name": TOPIC, "Partitions": [
                {"PartitionIndex": 0, "Replicas": [node.node_id for node in replicas]}]}]}, 30)
        check(response["ErrorCode"] == 0 and
              response["Responses"][0]["Partitions"][0]["ErrorCode"] == 0, response)

    def rack_bytes(self, rack):
        """Returns the sum of the nodes' metric."""
        total = 0
        for node in self.nodes:
            url = f"http://127.0.0.{node.node_id}:{self._metrics_port}/metrics"
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
                    url, timeout=10) as page:
                [value] = re.findall(
                    rf'^quorate_broker_fetch_rack_bytes_total{{rack="{rack}"}} (\S+)',
                    page.read().decode(), re.MULTILINE)
            total += float(value)
        return total


@contextlib.contextmanager
def killed(scene):
    scene.follower.kill()
    yield
    scene.cluster.launch()
    scene.cluster.wait_ready()


@contextlib.contextmanager
def reassigned(scene):
    scene.reassign(leaders.other_than(scene.follower, scene.replicas))
    yield
    scene.reassign(scene.replicas)


@contextlib.contextmanager
def cut_from(scene, others):
    """The consumers still reach the follower."""
    scene.links[scene.follower].cut(others)
    for node in others:
        scene.links[node].cut([scene.follower])
    yield
    for links in scene.links.values():
        links.cut([])


LOSSES = {
    "killed": killed,
    "reassigned": reassigned,
    "cut-from-leader": lambda scene: cut_from(scene, [scene.leader]),
    "cut-from-all": lambda scene: cut_from(scene, [scene.leader, scene.controller]),
}


def own_share(reader, follower):
    """Of all bytes that the consumer has received, by its own count, headers and metadata too."""
    payload = len(reader.records) * tailing.RECORD_BYTES
    eventually(lambda: sum(reader.bytes_by_node.values()) >= payload,
               f"{reader.name} does not report its bytes")
    received = reader.bytes_by_node
    return received.get(follower.node_id, 0) / sum(received.values())


def check_shares(scene):
    scene.read_on()
    scene.read_on()  # The first wait may have been for the backlog alone.
    shares = {reader.name: own_share(reader, scene.follower) for reader in scene.readers}
    if scene.cluster.name == "quorate":
        same, other = scene.rack_bytes("same"), scene.rack_bytes("other")
        check(same >= len(scene.readers) * BACKLOG * tailing.RECORD_BYTES, f"the metric is {same}")
        shares["the brokers' metric"] = same / (same + other)
    print("\nin the own rack: " + ", ".join(f"{name} {one:.2%}" for name, one in shares.items()))
    check(min(shares.values()) >= MIN_SHARE, f"too much was read across racks: {shares}")


def waits_s(scene, patience_s):
    """Returns each consumer's longest wait for the records of the next seconds; None: too long.

    The first record alone would not do, because the follower may still deliver it.
    """
    began, first = time.monotonic(), scene.writer.sent
    numbers = range(first, first + WATCHED_S * tailing.RECORDS_PER_S)
    eventually(lambda: time.monotonic() > began + WATCHED_S + patience_s or
               all(reader.arrival(numbers[-1]) for reader in scene.readers),
               "the wait does not end", 2 * patience_s)
    since = [began, *scene.writer.sent_at[first + 1:numbers.stop]]
    return {reader.name: reader.arrival(numbers[-1]) and
            max(reader.arrival(number) - at for number, at in zip(numbers, since, strict=False))
            for reader in scene.readers}


@pytest.mark.parametrize("loss", LOSSES)
def test_consumers_outlive_their_follower(fixture, new_cluster, loss, short):
    patience_s = MAX_WAIT_S if short else 40
    with contextlib.ExitStack() as stack:
        scene = Scene(stack, new_cluster, fixture.directory, has_relays=loss.startswith("cut"))
        check_shares(scene)
        check(scene.is_follower_in_sync(), "the follower has left the ISR too early")
        began = time.monotonic()
        with LOSSES[loss](scene):
            eventually(lambda: not scene.is_follower_in_sync(), "the follower stays in the ISR", 60,
                       pause=0.05)
            print(f"{loss}: out of the ISR after {time.monotonic() - began:.1f} s")
            waits = waits_s(scene, patience_s)
            print("continued after: " + ", ".join(
                f"{name} " + (f"more than {patience_s} s" if wait is None else f"{wait:.1f} s")
                for name, wait in waits.items()))
            late = {(loss, name) for name, wait in waits.items()
                    if wait is None or wait > MAX_WAIT_S}
            if scene.cluster.name == "quorate":
                check(late <= {EXEMPT}, f"consumers wait for more than {MAX_WAIT_S} s: {waits}")
            elif loss == EXEMPT[0]:
                check(EXEMPT in late, f"Apache Kafka needs no exemption for {EXEMPT}")
        eventually(scene.is_follower_in_sync, "the follower does not return to the ISR", 60)
        scene.read_on()
        count = scene.writer.finish()
        for reader in scene.readers:
            reader.check_complete(count)
        print(f"each consumer has all {count} records, once and in order")
