"""Consumers return to the leader when their follower cannot vouch for its metadata, or is dead."""
import contextlib
import itertools
import pathlib
import re
import subprocess

from confluent_kafka import Producer
from kafka import KafkaConsumer, TopicPartition

from cli.support.requests import ask
from harness.adverse import leaders
from harness.brokers import Brokers
from harness.command import BINARY
from harness.fixture import produce_lines
from harness.ports import free_port
from harness.wait import check, eventually

SELECTOR = "replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector"


def test_a_follower_without_a_controller_serves_no_consumer(fixture):
    cluster = Brokers(fixture)
    leader, follower = cluster.add(4), cluster.add(5, "broker.rack=b")
    cluster.run("topic", "create", "t", "--replica-assignment", "4:5")
    produce_lines(leader, "t", ["a"])

    def fetch():
        response = leaders.call(follower, "Fetch", 11, {"RackId": "b", "Topics": [
            {"Topic": "t", "Partitions": [{"PartitionMaxBytes": 1000}]}]})
        return response["Responses"][0]["Partitions"][0]

    eventually(lambda: fetch()["Records"], "the follower does not serve")
    for number in 1, 2, 3:
        cluster.nodes[number].kill()
    eventually(lambda: fetch()["PreferredReadReplica"] == 4, "the follower still serves")
    assert not fetch()["Records"]


def outlive_the_follower(cluster, consumed):
    """`consumed` returns all values so far, of a consumer of t in rack b."""
    producer = Producer({"bootstrap.servers": cluster.nodes[1].address, "log_level": 0})

    def write_and_read(value):
        for index in range(3):
            producer.produce("t", value, partition=index)
        check(producer.flush(30) == 0, "the records are not written")
        eventually(lambda: consumed().count(value) == 3, f"the consumer lacks '{value}'", 30)

    def follower_serves():
        write_and_read(f"before-{next(rounds)}")
        return re.search(r'^quorate_broker_fetch_rack_bytes_total{rack="same"} [1-9]',
                         ask(cluster.http[4], "/metrics")[1], re.MULTILINE)

    rounds = itertools.count()
    eventually(follower_serves, "the consumer does not read from the follower")
    cluster.nodes[4].kill()
    write_and_read("after")


def with_a_follower_in_rack_b(fixture):
    cluster = Brokers(fixture, SELECTOR)
    cluster.http[4] = free_port()
    follower = cluster.add(4, "broker.rack=b")
    leaders.create("t", [[cluster.nodes[number], follower] for number in (1, 2, 3)],
                   {"min.insync.replicas": "1"})
    return cluster


def test_the_system_librdkafka_leaves_a_dead_follower(fixture):
    cluster = with_a_follower_in_rack_b(fixture)
    output = pathlib.Path(fixture.directory, "consumed")
    with output.open("w") as out, subprocess.Popen(
            [BINARY, "consume", "t", "--from-beginning", "-X", "client.rack=b",
             "--bootstrap-server", cluster.servers], stdout=out) as consumer:
        try:
            outlive_the_follower(cluster, lambda: output.read_text().split())
        finally:
            consumer.kill()


def test_kafka_python_leaves_a_dead_follower(fixture):
    cluster = with_a_follower_in_rack_b(fixture)
    values = []
    consumer = KafkaConsumer(bootstrap_servers=cluster.nodes[1].address, client_rack="b",
                             auto_offset_reset="earliest")
    with contextlib.closing(consumer):
        consumer.assign([TopicPartition("t", index) for index in range(3)])

        def consumed():
            for records in consumer.poll(timeout_ms=200).values():
                values.extend(record.value.decode() for record in records)
            return values

        outlive_the_follower(cluster, consumed)
