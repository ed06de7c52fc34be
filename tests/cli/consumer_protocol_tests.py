"""The tools on groups of the consumer type (KIP-848), and on group configs."""
import json
import pathlib
import re
import secrets
import shlex
import subprocess

from cli.support.commands import FAILED, PLAIN, findings, on, tool
from cli.support.groups import error_of, member, shows, start
from cli.support.requests import ask
from cli.support.secured import STANDARD
from harness.command import BINARY, ROOT, quorate
from harness.fixture import create, produce_lines
from harness.group_wire import coordinator, settle
from harness.kafka import Client
from harness.ports import free_port
from harness.wait import check, eventually
from harness.wal import await_segments

SESSION = "consumer.session.timeout.ms"


def block_revocation(client, **fields):
    """Returns two members, of which the first was told to revoke orders/1 and has not."""
    slow, new = member("slow", **fields), member("new")
    settle(client, [slow], 2)
    new.heartbeat(client)
    eventually(lambda: slow.heartbeat(client) or len(slow.owned) == 1, "nothing to revoke")
    return slow, new


def test_consumer_protocol_a_blocked_revocation_is_named(fixture):
    port = free_port()
    node, client = start(fixture, f"quorate.http.listener=127.0.0.1:{port}")
    block_revocation(client)
    check("has not revoked" not in ask(port, "/groups/billing")[1], "a short revocation is normal")
    shows(on(node, "group", "describe", "billing", "--members"), "Reconciling",
          "epoch 3, target epoch 3, 1 partition moving",
          "slow orders/0 orders/1 orders/0 2 consumer")
    [group] = json.loads(on(node, "group", "describe", "-o", "json"))["groups"]
    check(group["members"][0]["target_partitions"] == [{"topic": "orders", "partition": 1}], group)
    for options, expected in (
            ("--describe --group billing --state --verbose", "uniform Reconciling 3 3 2"),
            ("--describe --group billing --members --verbose", "app 2 2 orders:0,1 3 orders:0"),
            ("--list --type consumer --state reconciling", "billing Consumer Reconciling")):
        shows(tool(f"kafka-consumer-groups {options}", node.address).stdout, expected)
    shows(on(node, "top", "-a", "-n", "1", "--every", "1"), "(consumer, epoch 3, 1 moving)")
    for verb in (["delete"], ["reset", "--all-topics", "--to-earliest"]):
        shows(on(node, "group", *verb, "billing", "--yes", code=FAILED), "2 members")
    said = "app at 127.0.0.1 (member slow) of group billing has not revoked orders/1"
    eventually(lambda: said in ask(port, "/groups/billing")[1], "the page names no member")
    shows(ask(port, "/metrics")[1], 'quorate_consumergroups{type="consumer"} 1',
          'revoking_members{consumergroup="billing"} 1', 'target_epoch{consumergroup="billing"} 3')
    for subject in (("group", "billing"), ()):
        found = findings(node, *subject)
        check(list(found) == ["group-not-revoked"], found)
        check(found["group-not-revoked"]["since_ms"], found)
        shows(found["group-not-revoked"]["what"], said)


def test_consumer_protocol_a_rolling_restart_is_no_finding(fixture):
    node, client = start(fixture)
    members = [member(f"old-{i}") for i in range(3)]
    settle(client, members, 2)
    members[0].commit(client, "orders", [0, 1], 0)
    for i in range(3):
        members.pop(0).leave(client)
        settle(client, members, 2)
        members.append(member(f"new-{i}", SubscribedTopicRegex="ord.*"))
        settle(client, members, 2)
    members[0].epoch += 9
    check(error_of(client, members[0]) == 110, "FENCED_MEMBER_EPOCH")
    for subject in (("group", "billing"), ()):
        check(not (found := findings(node, *subject)), found)
    for one in members:
        one.leave(client)
    on(node, "group", "reset", "billing", "--all-topics", "--to-latest", "--yes")
    on(node, "group", "delete", "billing", "--yes")
    await_segments(fixture.directory)
    [log] = pathlib.Path(fixture.directory).rglob("__consumer_offsets-0")
    shows(quorate("log", "dump", str(log), "--records")[1], "group billing: epoch 2",
          "member old-0 (app at /127.0.0.1) subscribes to [orders]", "target epoch 2",
          "the target of member old-0 is [", "and must revoke [", "member old-0 is removed",
          "the pattern ord.* matches [orders]", "group billing: deleted")


def test_consumer_protocol_removals_and_rejections_are_explained(fixture):
    node, client = start(fixture)
    _, new = block_revocation(client, RebalanceTimeoutMs=100)
    settle(client, [new, member("first", InstanceId="i")], 2)
    new.commit(client, "orders", [0], 0)
    check(error_of(client, member("second", InstanceId="i")) == 111, "UNRELEASED_INSTANCE_ID")
    check(error_of(client, member("a", "absent", ServerAssignor="x")) == 112, "no such assignor")
    found = findings(node, "group", "billing")
    shows(found["client-thrown-out"]["because"], "did not revoke its partitions")
    shows(found["client-refused"]["next"], "group.instance.id")
    shows(findings(node, "group", "absent")["client-refused"]["next"], "group.remote.assignor")


def test_consumer_protocol_an_assignment_that_is_too_large_is_explained(fixture):
    node, client = start(fixture)
    create(node, "wide", "-p", "100")
    on(node, "config", "set", "--topic", "__consumer_offsets", "max.message.bytes=1200")
    one = member("a", SubscribedTopicNames=["wide"])
    one.heartbeat(client)
    shows(findings(node, "group", "billing")["group-not-assigned"]["next"], "max.message.bytes")
    on(node, "config", "unset", "--topic", "__consumer_offsets", "max.message.bytes")
    settle(client, [one], 100)


def test_consumer_protocol_suggested_acls_admit_a_member(fixture):
    node, port, password = fixture.node(), free_port(), secrets.token_hex()
    node.write_config([
        f"listeners=PLAINTEXT://{node.address},SASL_PLAINTEXT://127.0.0.1:{port},"
        f"CONTROLLER://{node.controller_address}", "sasl.enabled.mechanisms=PLAIN",
        f'listener.name.sasl_plaintext.plain.sasl.jaas.config={PLAIN} user_alice="{password}";',
        f"authorizer.class.name={STANDARD}", "super.users=User:ANONYMOUS"])
    create(node.start(), "orders")
    coordinator([node.address], "billing")
    client, one = Client(f"127.0.0.1:{port}"), member("a")
    client.call("SaslHandshake", 1, {"Mechanism": "PLAIN"})
    client.call("SaslAuthenticate", 1, {"AuthBytes": f"\0alice\0{password}".encode()})
    for denied in (30, 29):  # the group, then the topic
        check(error_of(client, one) == denied, denied)
        suggested = quorate("acl", "suggest", "--bootstrap-server", node.address)[1]
        [line] = re.findall(r"^quorate (acl add .*)", suggested, re.M)
        code, _, err = quorate(*shlex.split(line, comments=True))
        check(code == 0, f"{line}: {err}")
    settle(client, [one], 1)


def test_consumer_protocol_migration_follows_the_manual(fixture):
    node, client = start(fixture)
    page = pathlib.Path(ROOT, "docs/consumer-groups.md").read_text().split("### Migrate")[1]
    listing, members = (re.search(f"^quorate (group {verb} .*)", page, re.M)[1].split()
                        for verb in ("list", "describe"))
    produce_lines(node, "orders", ["one"])
    with subprocess.Popen([BINARY, "consume", "orders", "-g", "billing", "--from-beginning", "-X",
                           "heartbeat.interval.ms=100", "-X", "group.protocol=consumer",
                           "--bootstrap-server", node.address], text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.PIPE) as classic:
        try:
            check(classic.stdout.readline() == "one\n", "the classic member reads nothing")
            check("billing" not in on(node, *listing), "it starts as a classic group")
            settle(client, [new := member("new")], 1)
            shows(on(node, *listing), "billing")
            types = [line.split()[-2] for line in on(node, *members).splitlines()]
            check(types.count("classic") == types.count("consumer") == 1, types)
            shows(tool("kafka-consumer-groups --describe --group billing --members --verbose",
                       node.address).stdout, "UPGRADED", "true", "false")
            new.leave(client)
            check("billing" not in on(node, *listing), "it is classic again")
            eventually(lambda: "orders/0 orders/1" in on(node, *members), "no rebalance")
        finally:
            classic.kill()
        shows(classic.stderr.read(), "it joins with the classic protocol")


def test_consumer_protocol_patterns_are_validated():
    shows(tool("kafka-consumer-groups --validate-regex=a.*").stdout, "`a.*` is valid.")
    shows(tool("kafka-consumer-groups --validate-regex (").stdout,
          "The regular expression `(` is invalid: missing closing ).")
    code, out, _ = quorate("group", "validate-regex", "(?!a)b", "-o", "json")
    check(code == FAILED and not json.loads(out)["valid"], out)


def test_consumer_protocol_group_configs_have_a_history(fixture):
    """Also for ids that look like a broker, a default, a topic or a path."""
    node, _ = start(fixture)
    for group, part in (("1", "1"), ("default", "default"), ("orders", "orders"),
                        ("é/b %41", "é%2Fb%20%2541"), ("..", "%2E%2E")):
        path = f"configs/groups/{part}"
        shows(on(node, "config", "set", "--group", group, f"{SESSION}=50000"), "before: 45000")
        on(node, "config", "set", "--group", group, f"{SESSION}=60000")
        shows(on(node, "metadata", "cat", path), "60000")
        shows(on(node, "metadata", "diff", "0"), f"{path}/{SESSION}")
        record = on(node, "metadata", "blame", path, "-n", "1").splitlines()[-1].split()[0]
        on(node, "metadata", "undo", record, "--yes")
        shows(on(node, "config", "list"), f"group {group} {SESSION} 50000")
    for words in ("cat configs/brokers", "cat orders", "log --broker 1", "log --topic orders"):
        check(SESSION not in on(node, "metadata", *words.split()), words)
    shows(on(node, "config", "set", "--group", "1", f"{SESSION}=1", code=FAILED), "45000 to 60000")
    shows(on(node, "config", "unset", "--group", "1", "session.timeout.ms", code=FAILED), SESSION)
    for options, expected in (
            ("--describe --entity-type groups", "Dynamic configs for group default are:"),
            ("--describe --group 1", f"synonyms={{DYNAMIC_GROUP_CONFIG:{SESSION}=50000, "),
            (f"--alter --entity-type groups --entity-name 1 --delete-config {SESSION}",
             "Completed updating config for group 1."),
            ("--describe --group 1", "The group '1' doesn't exist")):
        shows(tool(f"kafka-configs {options}", node.address).stdout, expected)
