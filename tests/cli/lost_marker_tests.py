"""Transactions whose marker, or whose coordinator's state, an unclean election has lost."""
import shutil
import struct
import time

import pytest

from cli.support.adverse import transactional_producer
from cli.support.commands import on
from cli.support.recovery import (
    NO_ELECTION_DELAY,
    UNCLEAN,
    findings,
    leader,
    metadata_of,
    rescue,
    run_advice,
    write,
)
from harness import batches as wire
from harness.adverse import leaders
from harness.brokers import Brokers
from harness.wait import check, eventually

FIND_COORDINATOR, INIT_PRODUCER_ID, ADD_PARTITIONS, END_TXN = 10, 22, 24, 26
TRANSACTIONAL = 0x10
STATE = "__transaction_state"
SETTINGS = ("transaction.state.log.num.partitions=1", "metadata.log.dir={directory}/metadata",
            NO_ELECTION_DELAY)


class Transactor:
    """A new producer with the transactional id `a`, which writes one record to t/0."""

    def __init__(self, cluster, via=1):
        self.cluster, self.response = cluster, b""
        self.call(via, FIND_COORDINATOR, b"\1", 8, version=1)
        self.coordinator = leader(cluster, STATE)
        self.call(self.coordinator, INIT_PRODUCER_ID, struct.pack(">i", 600_000), 8)
        self.name = self.response[10:20]

    def call(self, node, api, body, error_at, version=0):
        def succeeds():
            with wire.Connection(self.cluster.nodes[node].address, timeout=30) as connection:
                self.response = connection.call(
                    wire.frame(wire.header(api, version) + wire.string("a") + body))
            return struct.unpack_from(">h", self.response, error_at) == (0,)
        eventually(succeeds, f"API {api} fails")

    def begin(self):
        partitions = struct.pack(">i", 1) + wire.string("t") + struct.pack(">ii", 1, 0)
        self.call(self.coordinator, ADD_PARTITIONS, self.name + partitions, -2)

    def write(self, value):
        now = int(time.time() * 1000)
        batch = wire.batch_of(wire.record(value=value), 1, now, now, TRANSACTIONAL,
                              (*struct.unpack(">qh", self.name), 0))
        with wire.Connection(self.cluster.nodes[leader(self.cluster)].address, 30) as connection:
            eventually(lambda: wire.produce_error(connection.call(
                wire.produce("t", batch, acks=-1, transactional_id="a"))) == 0, "it is rejected")

    def end(self, commit):
        self.call(self.coordinator, END_TXN, self.name + bytes([commit]), -2)
        eventually(lambda: not self.cluster.ask("transaction", "list")["transactions"],
                   "it is open")


def with_an_open_transaction(fixture):
    """Its record 4711 is on the brokers 4 and 5, and its coordinator on neither."""
    cluster = Brokers(fixture, *SETTINGS)
    producer = Transactor(cluster)
    cluster.add(4)
    cluster.add(5)
    cluster.run("topic", "create", "t", "--replica-assignment", "4:5",
                "-c", "min.insync.replicas=1")
    producer.begin()
    producer.write(b"4711")
    return cluster, producer


def with_a_lost_marker(fixture, commit):
    cluster, producer = with_an_open_transaction(fixture)
    cluster.nodes[5].stop()
    producer.end(commit)
    cluster.nodes[4].kill()
    cluster.nodes[5].start()
    return cluster


def test_a_transaction_without_its_marker_is_quarantined_and_blocks_no_reader(fixture):
    cluster = with_a_lost_marker(fixture, commit=True)
    cluster.run("topic", "alter", "t", "-c", UNCLEAN)
    write(cluster, "t", [1])
    eventually(lambda: cluster.numbers("t") == [1], "readers wait")
    [finding] = findings(cluster, "tail-quarantined")
    check("4711" in run_advice(finding), "its record is not saved")


def test_an_aborted_transaction_is_not_committed_with_the_next_one(fixture):
    cluster = with_a_lost_marker(fixture, commit=False)
    producer = Transactor(cluster)
    producer.begin()
    cluster.run("topic", "alter", "t", "-c", UNCLEAN)
    eventually(lambda: leader(cluster) == 5, "nobody is elected")
    producer.write(b"2")
    producer.end(commit=True)
    check(cluster.numbers("t") == [2], "the aborted record is read")


def test_why_names_a_transaction_that_its_coordinator_has_lost(fixture):
    cluster, producer = with_an_open_transaction(fixture)
    coordinator = cluster.nodes[producer.coordinator]
    coordinator.stop()
    shutil.rmtree(coordinator.data)
    cluster.prepare(coordinator).start()
    check(not findings(cluster, "transaction-hanging"), "its coordinator could still come back")
    cluster.run("topic", "alter", STATE, "-c", UNCLEAN)
    eventually(lambda: findings(cluster, "transaction-hanging"), "why does not see it")
    [finding] = findings(cluster, "transaction-hanging", "doctor")
    check(findings(cluster, "transaction-hanging", "why", "topic", "t/0"), "why topic lacks it")
    write(cluster, "t", [1])
    run_advice(finding, "--bootstrap-server", cluster.servers)
    check(cluster.numbers("t") == [1], "consumers still wait, or get the aborted record")


def test_a_transaction_that_its_coordinator_knows_is_not_aborted_as_hanging(fixture):
    cluster, producer = with_an_open_transaction(fixture)
    cluster.run("transaction", "abort-hanging", "--topic", "t", "--partition", "0",
                "--start-offset", "0", code=1)
    producer.end(commit=True)
    eventually(lambda: cluster.numbers("t") == [4711], "the committed record is missing")


def with_a_forgotten_transaction(fixture):
    """The coordinator knows the producer, but has lost its transaction with the record 4711."""
    cluster = Brokers(fixture, *SETTINGS, "transaction.state.log.replication.factor=2",
                      "transaction.state.log.min.isr=1")
    producer = Transactor(cluster)
    cluster.add(4)
    cluster.run("topic", "create", "t", "--replica-assignment", "4", "-c", "min.insync.replicas=1")
    first = cluster.nodes[producer.coordinator]
    [second] = [cluster.nodes[number] for number in cluster.partitions(STATE)[0]["replicas"]
                if number != first.node_id]
    second.stop()
    producer.begin()
    producer.write(b"4711")
    first.kill()
    second.start(wait=False)
    eventually(lambda: second.node_id in cluster.up(), "the follower does not return")
    cluster.run("topic", "alter", STATE, "-c", UNCLEAN)
    eventually(lambda: leader(cluster, STATE) == second.node_id, "nobody is elected")
    return cluster


@pytest.mark.slow
def test_a_hanging_transaction_is_aborted_within_a_minute_and_a_long_one_is_not(fixture):
    cluster = with_a_forgotten_transaction(fixture)
    producer = transactional_producer(cluster.nodes[4].address, "long", 30, timeout_ms=600_000)
    producer.begin_transaction()
    producer.produce("t", "1")
    check(producer.flush(30) == 0, "the record is not written")
    write(cluster, "t", [2])

    def last_stable_offset():
        response = leaders.call(cluster.nodes[4], "ListOffsets", 2, {
            "ReplicaId": -1, "IsolationLevel": 1,
            "Topics": [{"Name": "t", "Partitions": [{"PartitionIndex": 0, "Timestamp": -1}]}]})
        return response["Topics"][0]["Partitions"][0]["Offset"]

    eventually(lambda: last_stable_offset() == 1, "only the hanging one has to end", 60)
    producer.commit_transaction(30)
    eventually(lambda: cluster.numbers("t") == [1, 2], "the committed record is missing")


def test_a_transaction_that_its_coordinator_forgot_is_not_committed_with_the_next_one(fixture):
    cluster = with_a_forgotten_transaction(fixture)
    producer = Transactor(cluster, via=4)
    producer.begin()
    producer.write(b"2")
    producer.end(commit=True)
    eventually(lambda: cluster.numbers("t") == [2], "the forgotten record is read")


def test_a_rescue_that_forgets_an_owed_marker_quarantines_the_transaction(fixture):
    cluster = Brokers(fixture, *SETTINGS)
    first = cluster.nodes[1]
    first.stop()
    cluster.add(4)
    producer = Transactor(cluster, via=2)
    cluster.run("topic", "create", "t", "--replica-assignment", "4", "-c", "min.insync.replicas=1")
    producer.begin()
    producer.write(b"4711")
    copy = first.directory + "/copy"
    shutil.copytree(metadata_of(cluster.nodes[4]) + "/__cluster_metadata-0",
                    copy + "/__cluster_metadata-0")
    cluster.run("topic", "delete", "t", "--yes")
    eventually(lambda: "t" not in on(cluster.nodes[4], "topic", "list").split(), "4 still has it")
    producer.end(commit=True)
    for number in 2, 3, 4:
        cluster.nodes[number].kill()
    rescue(first, "--yes", copy)
    for node in cluster.nodes.values():
        node.start()
    eventually(lambda: findings(cluster, "tail-quarantined"), "the transaction is not saved")
    check("4711" in run_advice(findings(cluster, "tail-quarantined")[0]), "its record is missing")
