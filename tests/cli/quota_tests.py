"""Quotas limit real connections, survive a crash, and are named by the tools."""
import json
import struct
import time

from cli.support.commands import said, tool
from cli.support.groups import shows
from cli.support.requests import ask
from harness import batches as wire
from harness.fixture import consume_lines, create, produce_lines
from harness.ports import free_port
from harness.wait import check, eventually


def test_quota_commands_and_kafka_configs_agree(fixture):
    node = fixture.node().start()
    shows(said(node, "quota set --user User:a/b --default-client-id producer_byte_rate=10MiB"),
          "of user a/b, default client-id from unset to 10485760")
    said(node, "quota set --default-user request_percentage=5 --dry-run")
    tool("kafka-configs --alter --ip 0::1 --add-config connection_creation_rate=9", node.address)
    for bad in ("--user a x=1", "--user a producer_byte_rate=0", "request_percentage=1",
                "--user a --ip ::1 request_percentage=1", "--ip db connection_creation_rate=1",
                "--user '' --client-id c request_percentage=1"):
        said(node, f"quota set {bad}", 2)
    node.kill()
    node.start()
    listed = json.loads(said(node, "quota list -o json"))["quotas"]
    check([one["entity"] for one in listed] == [{"ip": "0::1"}, {"user": "a/b", "client-id": None}],
          listed)
    shows(tool("kafka-configs --describe --entity-type users --entity-type clients",
               node.address).stdout,
          "user-principal 'a/b', the default client-id are producer_byte_rate=1.048576E7")
    shows(said(node, "metadata blame quota"), "AlterClientQuotas", "10485760")
    shows(said(node, "quota unset --ip ::1 connection_creation_rate"), "from 9 to unset")
    tool("kafka-configs --alter --user a/b --client-defaults --delete-config producer_byte_rate",
         node.address)
    shows(said(node, "quota list"), "No quotas are set.")


def test_quota_pauses_a_producer_until_it_is_lifted(fixture):
    port = free_port()
    node = fixture.node(extra=[f"quorate.http.listener=127.0.0.1:{port}"]).start()
    create(node, "orders")
    produce_lines(node, "orders", ["first"])
    said(node, "quota set --client-id by-hand producer_byte_rate=1")
    with wire.Connection(node.address) as connection:
        response = connection.call(wire.produce("orders", wire.record_batch()) * 3)
        check(struct.unpack(">i", response[-4:])[0] > 100_000, response)
        check(consume_lines(node, "orders") == ["first", "hello"], "a buffered request passed")
        quota = "producer_byte_rate=1 of client-id by-hand"
        shows(said(node, "why client by-hand"), f"throttled by the quota {quota}")
        shows(ask(port, "/clients")[1], f"throttled by {quota}")
        shows(ask(port, "/metrics")[1], 'quota="producer_byte_rate",user="",client_id="by-hand"')
        said(node, "quota unset --client-id by-hand producer_byte_rate")
        check([wire.produce_error(connection.receive()) for _ in "12"] == [0, 0], "not resumed")


def test_quota_slows_a_consumer_without_losing_records(fixture):
    node = fixture.node().start()
    create(node, "orders")
    lines = [f"{number:01000}" for number in range(200)]
    for first in range(0, 200, 50):
        produce_lines(node, "orders", lines[first:first + 50])
    said(node, "quota set --default-user consumer_byte_rate=50KB")
    began = time.monotonic()
    check(consume_lines(node, "orders") == lines, "records differ")
    check(time.monotonic() - began > 1.9, "not throttled")


def test_quota_rejects_a_burst_of_topic_changes_until_a_retry(fixture):
    node = fixture.node(extra=["controller.quota.window.num=1"]).start()
    said(node, "quota set --default-user controller_mutation_rate=0.001")
    create(node, "first", "--partitions", "3")
    for line in "create second", "alter first --partitions 4", "delete first --yes":
        shows(said(node, f"topic {line}", None), "THROTTLING_QUOTA_EXCEEDED", "of default user")
    with wire.Connection(node.address) as connection:
        response = connection.call(wire.create_topic("old-client"))
    check(wire.create_topic_error(response) == 0 and response[4:8] != bytes(4), response)
    said(node, "quota set --default-user controller_mutation_rate=5")
    eventually(lambda: said(node, "topic create second"), "no retry succeeds")


def connection_rate(node, count):
    began = time.monotonic()
    for _ in range(count):
        with wire.Connection(node.address) as connection:
            check(connection.call(wire.metadata()), "closed")
    return count / (time.monotonic() - began)


def test_quota_on_connections_of_a_listener_a_broker_and_an_address(fixture):
    node = fixture.node(extra=["quota.window.num=1",
                               "listener.name.plaintext.max.connection.creation.rate=25"]).start()
    for rate, line in ((25, "quota list"),
                       (10, "config set --broker-defaults max.connection.creation.rate=10"),
                       (4, "quota set --ip 127.0.0.1 connection_creation_rate=4")):
        said(node, line)
        connection_rate(node, 2 * rate)  # uses up the burst
        measured = connection_rate(node, 3 * rate)
        check(abs(measured / rate - 1) < 0.1, f"{measured} instead of {rate}")


def test_quota_override_limits_the_connections_of_an_address(fixture):
    node = fixture.node().start()
    change = "config set --broker-defaults max.connections.per.ip.overrides="
    shows(said(node, change + "db:1", None), "IP:COUNT")
    said(node, change + "127.0.0.1:0", None)
    with wire.Connection(node.address) as connection:
        check(connection.receive() is None, "admitted")


def test_quota_pause_does_not_keep_the_connection_of_a_client_that_left(fixture):
    node = fixture.node(extra=["max.connections=3"]).start()
    create(node, "orders")
    shows(said(node, "quota set --client-id '*' producer_byte_rate=1"), "--default-client-id")
    said(node, "quota set --default-client-id producer_byte_rate=1")
    for _ in range(8):
        with wire.Connection(node.address) as connection:
            check(connection.call(wire.produce("orders", wire.record_batch())), "no slot is free")
