"""Advice fits the cluster's present state, and previews name who would be affected."""
import json
import pathlib
import secrets

from cli.support.commands import (
    FAILED,
    PLAIN,
    findings,
    last_change,
    on,
    run_as_printed,
    said,
    save,
    tool,
)
from cli.support.groups import error_of, member, shows, start
from cli.support.requests import ask
from cli.support.secured import STANDARD, Secured
from harness.brokers import Brokers
from harness.command import quorate
from harness.fixture import create, produce_lines
from harness.group_wire import coordinator, settle
from harness.kafka import Client
from harness.ports import free_port
from harness.wait import check, eventually


def test_advice_on_cancelling_and_on_a_lost_quorum(fixture):
    cluster = Brokers(fixture, consoles=True)
    node = cluster.nodes[1]
    create(node, "big", "--replica-assignment", "1", "-c", "min.insync.replicas=1")
    produce_lines(node, "big", ["x" * 999] * 8000)
    shows(cluster.run("rebalance", "--no-wait"), "back quorate rebalance --cancel")
    plan = save(fixture, "plan", json.dumps(
        {"version": 1, "partitions": [{"topic": "big", "partition": 0, "replicas": [2]}]}))
    tool(f"kafka-reassign-partitions --reassignment-json-file {plan} --execute --throttle 1000",
         node.address)
    eventually(lambda: "adding replicas 2" in on(node, "topic", "describe", "big"),
               "it does not move")
    text = on(node, "rebalance", "--no-wait")
    check("before this command: big/0" in text and "  back  " not in text, text)
    shows(cluster.run("rebalance", "--cancel"), "1 move cancelled. big/0")
    for number in 2, 3:
        cluster.nodes[number].kill()
    eventually(lambda: "unknown without a controller" in ask(cluster.http[1], "/")[1], "overview")
    page = ask(cluster.http[1], "/")[1]
    check(not any(one in page for one in ("serve clients", "all replicas in", "<td>up")), page)
    shows(said(node, "quorum status --timeout-ms 200", None), "status -c server.properties")


def test_advice_for_controllers_that_require_tls(fixture):
    node = Secured(fixture).node.start()
    for verb in "status", "upgrade":
        shows(quorate("quorum", verb, "--controllers", node.controller_address,
                      "--timeout-ms", "500")[2], "may require TLS", "with -c")
        check(quorate("quorum", verb, "-c", node.config), f"{verb} fails with the node's file")


def test_advice_for_a_directory_without_the_metadata_log(fixture):
    pathlib.Path(fixture.directory, "orders-0").mkdir()
    shows(quorate("why", fixture.directory)[2], "__cluster_metadata-0", "metadata.log.dir")


def test_advice_for_a_sasl_client_and_its_acls(fixture):
    node, port, password = fixture.node(), free_port(), secrets.token_hex()
    node.write_config([
        f"listeners=PLAINTEXT://{node.address},SASL_PLAINTEXT://127.0.0.1:{port},"
        f"CONTROLLER://{node.controller_address}", "sasl.enabled.mechanisms=PLAIN",
        f'listener.name.sasl_plaintext.plain.sasl.jaas.config={PLAIN} user_app="{password}";',
        f"authorizer.class.name={STANDARD}", "super.users=User:ANONYMOUS",
        "offsets.topic.num.partitions=1"])
    create(node.start(), "orders")

    def app(line, protocol="SASL_PLAINTEXT"):
        login = f'sasl.mechanism=PLAIN\nsasl.jaas.config={PLAIN} username="app" ' \
                f'password="{password}";' if "SASL" in protocol else ""
        config = save(fixture, "app", f"security.protocol={protocol}\n{login}\n")
        return tool(f"quorate {line} --command-config {config}", f"127.0.0.1:{port}", code=None)

    for protocol in "PLAINTEXT", "SASL_SSL":
        app("topic list --timeout-ms 500", protocol)
        shows(said(node, "why client 127.0.0.1", None), f"SASL_PLAINTEXT instead of {protocol}")
    on(node, "topic", "describe", "__consumer_offsets", code=FAILED)
    check("topic create" not in (text := said(node, "why client 127.0.0.1", None)), text)

    said(node, "acl add app describe --topic orders")
    shows(app("topic offsets orders").stdout, "orders")
    undo = f"metadata undo {last_change(node, 'acl')}"
    shows(said(node, f"{undo} --dry-run"), "app could not describe topic orders any more")
    said(node, f"{undo} --yes")

    said(node, "acl add app describe --group billing")
    settle(Client(coordinator([node.address], "billing")), [member("a")], 1)
    shows(app("top -n 1 --every 1").stdout, "missing: group billing:", "may not describe")


def test_advice_notes_a_static_member_that_is_away(fixture):
    node, client = start(fixture)
    settle(client, [one := member("a", InstanceId="pod-1")], 2)
    one.epoch, one.unsent = -2, {"InstanceId": "pod-1"}
    one.heartbeat(client)
    for line, code in (("why group", 0), ("group describe", 0), ("group delete -y", FAILED),
                       ("group reset --all-topics --to-earliest -y", FAILED)):
        shows(said(node, f"{line} billing", code), "static member pod-1", "is away")


def test_advice_on_subscriptions_without_topics(fixture):
    node, client = start(fixture)
    settle(client, [member("a", SubscribedTopicNames=["typo"], SubscribedTopicRegex="ord")], 0)
    found = findings(node, "group", "billing")
    shows(found["group-topic-missing"]["what"], "typo")
    shows(found["group-pattern-unmatched"]["what"], "matches ord")
    shows(said(node, "group describe billing --members"), "typo /ord/")
    [one] = json.loads(on(node, "group", "describe", "-o", "json"))["groups"][0]["members"]
    check((one["subscribed_topics"], one["subscribed_pattern"]) == (["typo"], "ord"), one)


def test_advice_omits_an_upgrade_that_is_finished(fixture):
    node, client = start(fixture, "group.coordinator.rebalance.protocols=classic")
    check(error_of(client, member("a")) == 35, "UNSUPPORTED_VERSION")
    for subject in ("group", "billing"), ("client", "app"):
        shows(findings(node, *subject)["client-refused"]["next"], "restart the client")


def test_advice_names_the_groups_on_a_topic_that_a_restore_replaces(fixture):
    node, client = start(fixture)
    said(node, "topic delete orders --yes")
    create(node, "orders")
    check("warning" not in (text := said(node, "topic restore orders --dry-run")), text)
    settle(client, [member("a")], 1)
    for command in "topic restore orders --dry-run", "topic restore orders":
        shows(refusal := said(node, command, code=1), "members of billing", "Stop them first")
    shows(said(node, "topic list --deleted"), "orders")
    run_as_printed(refusal, "--bootstrap-server", node.address)
    shows(said(node, "topic list"), "orders-meanwhile")
