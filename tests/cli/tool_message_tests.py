"""The tools name what they skip or reject, and print no secret while doing so."""
import json
import re
import secrets

from cli.support.commands import on, save, tool
from cli.support.requests import AUTHORIZER
from harness.brokers import Brokers
from harness.fixture import create, produce_lines
from harness.wait import check, eventually

OPEN = (AUTHORIZER[0], "allow.everyone.if.no.acl.found=true")


def test_consume_names_a_deleted_start_offset(fixture):
    node = fixture.node(extra=["group.initial.rebalance.delay.ms=0"]).start()
    create(node, "t", "-p", "1")
    produce_lines(node, "t", "0123456789")
    on(node, "group", "reset", "g", "h", "--topic", "t", "--to-offset", "2", "--yes")
    on(node, "topic", "trim", "t", "--before", "5", "--yes")
    for line, code, records in (
            ("quorate consume t -e --partition 0 --offset 2", 5, ""),
            ("quorate consume t -e --offset 2", 5, ""), ("quorate consume t -e -g g", 5, ""),
            ("quorate consume --include t.* -e -g g --from-beginning", 5, "56789"),
            ("kafka-console-consumer --topic t --group h --from-beginning -n 1", 0, "5")):
        done = tool(line, node.address, code=code)
        check("t/0: offset 2 is deleted" in done.stderr, done)
        check(done.stdout.split() == list(records), done)
    check(on(node, "consume", "t", "-e", "-g", "h").split() == list("6789"), "nothing is skipped")


def test_a_denied_topic_is_named_and_hides_no_other(fixture):
    node = fixture.node(extra=OPEN).start()
    for topic in "denied", "open":
        create(node, topic, "-c", "retention.ms=7654321")
    on(node, "acl", "add", "ANONYMOUS", "describe", "--topic", "denied")
    eventually(lambda: tool("quorate topic describe denied", node.address, code=1).stderr, "no ACL")
    for line, code in (("kafka-topics --describe", 1), ("quorate topic describe", 5),
                       ("kafka-configs --describe --entity-type topics", 1),
                       ("quorate config list", 5)):
        done = tool(line, node.address, code=code)
        check("7654321" in done.stdout and "topic denied" in done.stderr, done)


def test_produce_names_the_denial_that_purged_its_queue(fixture):
    node = fixture.node(extra=OPEN).start()
    create(node, "t")
    on(node, "acl", "add", "ANONYMOUS", "write", "--topic", "*", "--deny")
    on(node, "acl", "add", "ANONYMOUS", "describe", "--topic", "t")
    on(node, "acl", "add", "ANONYMOUS", "describe", "--cluster")
    eventually(lambda: "cluster" in on(node, "acl", "list").lower(), "no ACL")
    done = tool("kafka-console-producer --topic t", node.address, stdin="x\n", code=1)
    check("CLUSTER_AUTHORIZATION_FAILED" in done.stderr and "PURGE" not in done.stderr, done)


def test_rejections_name_the_alternative_and_hide_secrets(fixture):
    node, secret = fixture.node().start(), secrets.token_hex(8)
    jaas = f"""'sasl.jaas.config=Module required username="u" password="{secret}";'"""
    user = "kafka-configs --alter --user u --add-config"
    for line, words in (
            (f"{user} SCRAM-SHA-512=[password={secret}]x]", "square brackets"),
            (f"{user}-file SCRAM-SHA-512=[password={secret}]", "[hidden]"),
            (f"kafka-topics --list --command-config {jaas}", "[hidden]"),
            (f"quorate consume t {jaas}", "[hidden]"),
            (f"quorate produce t --property {jaas}", "[hidden]"),
            ("quorate produce t -X transactional.id=a", "transactional.id is not supported"),
            ("quorate topic alter t -r 2", "kafka-reassign-partitions"),
            ("kafka-topics --alter --topic t --replication-factor 2", "kafka-reassign-partitions")):
        done = tool(line, node.address, code=None)
        check(done.returncode and words in done.stderr, done)
        check(secret not in done.stdout + done.stderr, line)


def test_reassignment_plans_keep_replica_counts_and_name_deleted_topics(fixture):
    node = fixture.node().start()
    fixture.node("other", node_id=2, controller=node).start()
    create(node, "t", "--replica-assignment", "1")
    produce_lines(node, "t", ["x" * 999] * 8000)
    create(node, "mixed", "--replica-assignment", "1,1")

    def reassign(flags, plan, code=0, option="--reassignment-json-file"):
        return tool(f"kafka-reassign-partitions {flags} {option} {save(fixture, 'plan', plan)}",
                    node.address, code=code)

    def plans(done):
        return [[one["replicas"] for one in json.loads(line)["partitions"]]
                for line in done.stdout.splitlines() if line.startswith("{")]

    grow = 'mixed,1,"1,2"\n'
    reassign("--execute", grow)
    eventually(lambda: "is completed" in reassign("--verify", grow).stdout, "mixed")
    for rate in 1000, 2000:
        done = reassign(f"--execute --additional --throttle {rate}", "t,0,2\n")
        check(plans(done) == [[[1]]], done)
        eventually(lambda: "removing replicas 1" in on(node, "topic", "describe", "t"),
                   "not in progress")
    current, proposed = plans(reassign(
        "--generate --broker-list 1,2", '{"version":1,"topics":[{"topic":"mixed"},{"topic":"t"}]}',
        option="--topics-to-move-json-file"))
    check(current == [[1], [1, 2], [1]], current)
    check(list(map(len, proposed)) == [1, 2, 1], proposed)
    on(node, "topic", "delete", "t", "--yes")
    done = reassign("--verify", grow + "t,0,2\n", code=1)
    check("t-0 does not exist" in done.stderr and "throttles were cleared" in done.stderr, done)
    eventually(lambda: "throttled" not in on(node, "config", "list"), "a throttle stays")


def test_an_acl_dry_run_sums_up_the_brokers(fixture):
    node = Brokers(fixture, *OPEN).nodes[1]
    create(node, "t", "--replica-assignment", "1,2")
    on(node, "acl", "add", "ANONYMOUS", "read", "describe", "--topic", "t")
    on(node, "consume", "t", "--from-beginning", "-e")
    text = on(node, "acl", "remove", "ANONYMOUS", "read", "--topic", "t", "--dry-run", code=4)
    counts = re.findall(r"could not read topic t .* did so (\d+) times", text)
    check(len(counts) == 1 and int(counts[0]) >= 2, text)
