"""Sequence numbers and topic names are used again, and their earlier use must not count."""
import pathlib

import confluent_kafka as kafka
import pytest

from backup.stock_client import Client
from guarantees.faults import start
from guarantees.ledger import TIMEOUT, segments
from harness.brokers import Brokers
from harness.process import paused
from harness.wait import check, eventually


def commit(producer, values):
    """Aborts and tries again if librdkafka demands it, as applications must."""
    for _ in range(3):
        producer.begin_transaction()
        try:
            for value in values:
                producer.produce("t", value)
            return producer.commit_transaction(TIMEOUT)
        except kafka.KafkaException as error:
            if not error.args[0].txn_requires_abort():
                raise
            producer.abort_transaction(TIMEOUT)
    raise AssertionError("the producer does not recover")


@pytest.mark.parametrize("count", [1, pytest.param(3, marks=pytest.mark.slow)])
def test_a_transaction_after_an_abort_loses_no_record(fixture, count):
    """librdkafka reuses the sequence number of a batch that waits for its retry at the abort."""
    cluster = Brokers(fixture)
    cluster.run("topic", "create", "t", "--replica-assignment", "1:2:3")
    cluster.run("topic", "create", "__transaction_state", "--replica-assignment", "2:3:1",
                "-c", "cleanup.policy=compact")
    client = Client(cluster.servers)
    producer = client.producer({"transactional.id": "x", "linger.ms": 100, "retry.backoff.ms": 3000,
                                "retry.backoff.max.ms": 3000})
    producer.init_transactions(TIMEOUT)
    producer.begin_transaction()
    producer.produce("t", "first")
    check(producer.flush(TIMEOUT) == 0, "the first record is not acknowledged")
    with paused(cluster.nodes[3]):  # This delays the acknowledgement.
        producer.produce("t", "aborted")
        eventually(lambda: b"aborted" in segments(cluster.nodes[2], "t")[0].read_bytes(),
                   "node 2 does not get the record", TIMEOUT)
        cluster.nodes[1].kill()
    eventually(lambda: cluster.partitions("t")[0]["leader"] in (2, 3), "no failover", TIMEOUT)
    producer.abort_transaction(TIMEOUT)
    values = [b"committed %d" % number for number in range(count)]
    commit(producer, values)
    eventually(lambda: client.offsets("t", isolation="READ_COMMITTED") == client.offsets("t"),
               "the transaction stays open", TIMEOUT)
    assert [record[4] for record in client.read("t")] == values


def test_a_crash_during_a_deletion_costs_the_next_topic_no_records(fixture):
    """The crashed node's checkpoint still has the log start offset of the deleted topic."""
    cluster = Brokers(fixture, "leader.imbalance.check.interval.seconds=1")
    client, node = Client(cluster.servers), cluster.nodes[1]
    cluster.run("topic", "create", "t", "--replica-assignment", "1:2:3")
    client.fill("t", 60)
    cluster.run("topic", "trim", "t", "--before", "50", "--yes")
    checkpoint = pathlib.Path(node.data, "log-start-offset-checkpoint")
    eventually(lambda: checkpoint.exists() and "t 0 50\n" in checkpoint.read_text(),
               "the log start offset is not stored", TIMEOUT)
    directory = pathlib.Path(node.data, "t-0")
    with cluster.begin("topic", "delete", "t", "--yes") as deletion:
        eventually(lambda: not directory.exists(), "the log stays", TIMEOUT, pause=0)
        node.kill()
        deletion.communicate()
    eventually(lambda: cluster.run("topic", "create", "t", "--replica-assignment", "1:2:3"),
               "the topic is not created again", TIMEOUT)
    client = Client(cluster.servers)
    client.fill("t", 100, settings={"enable.idempotence": True, "batch.num.messages": 10})
    start(cluster, 1)
    eventually(lambda: cluster.partitions("t")[0]["leader"] == 1, "node 1 does not lead", TIMEOUT)
    client.fill("t", 1, settings={"enable.idempotence": True})  # Both followers fetch from it.
    assert [record[2] for record in client.read("t")] == list(range(101))
    node.kill()
    assert [record[2] for record in client.read("t")] == list(range(101))
