"""Questions to a running cluster: `quorate why`, `doctor`, `top`, `metadata undo`, and those to the
metadata log without a node's directory."""
import json
import os
import re
import subprocess
import time

import pytest

from cli.support.commands import FAILED, FINDINGS, findings, leave, on
from harness.command import BINARY, quorate
from harness.fixture import create, produce_lines
from harness.ports import free_port
from harness.wait import check, eventually


def test_a_cluster_answers_as_its_disk_does(fixture):
    """Without a directory the same questions go to the cluster, and get the same answers."""
    node = fixture.node().start()
    create(node, "orders", "-p", "2")
    on(node, "topic", "alter", "orders", "-c", "retention.ms=2000000")
    for question in (("log",), ("log", "--topic", "orders", "-o", "jsonl"), ("cat", "orders/1"),
                     ("cat", "configs/orders"), ("diff", "0", "now", "orders"),
                     ("blame", "orders"), ("blame", "configs/orders", "-o", "json"), ("state",),
                     ("snapshots",)):
        verb, *rest = question
        code, of_disk, err = quorate("metadata", verb, node.data, *rest)
        check(code == 0 and of_disk, f"{question}: {err}")
        check(on(node, "metadata", verb, *rest) == of_disk, question)
    # A directory that holds no metadata log is no directory to ask.
    folder = os.path.join(fixture.directory, "work")
    os.makedirs(os.path.join(folder, "orders"))
    done = subprocess.run([BINARY, "metadata", "cat", "orders", "--bootstrap-server",
                           node.address], cwd=folder, capture_output=True, text=True, check=False)
    check(done.returncode == 0 and "orders/1" in done.stdout, done.stderr)
    error = on(node, "metadata", "cat", "ordes", code=FAILED)
    check("the nearest is orders" in error, error)


def test_a_cluster_without_that_request_says_so(fixture):
    """What answers, but not this question, is named."""
    port = free_port()
    code, _, err = quorate("metadata", "log", "--bootstrap-server", f"127.0.0.1:{port}")
    check(code == 3 and str(port) in err, err)
    node = fixture.node().start()
    code, _, err = quorate("metadata", "log", os.path.join(fixture.directory, "nowhere"))
    check(code == FAILED and "nowhere" in err, err)
    code, _, err = quorate("metadata", "diff", "--bootstrap-server", node.address)
    check(code == 2 and "FROM is required" in err, err)


@pytest.mark.quick_disk
def test_why_finds_a_broker_that_died(fixture):
    """With since when, what it costs, and what to do; also on the disk that is left."""
    node = fixture.node().start()
    other = fixture.node("other", node_id=2, controller=node).start()
    create(node, "alone", "--replica-assignment", "2")
    create(node, "both", "--replica-assignment", "1:2")
    check("Nothing is wrong" in on(node, "why"), "a healthy cluster")
    other.kill()
    eventually(lambda: "partition-offline" in findings(node), "it is noticed")
    found = findings(node)
    check(found["broker-down"]["since_ms"] > 0 and "broker 2" in found["broker-down"]["because"],
          found)
    check(found["partition-offline"]["now"] and "alone/0" in found["partition-offline"]["what"],
          found)
    check(found["partition-offline"]["next"] == "start broker 2 again", found)
    check(not found["partition-under-replicated"]["now"], found)
    text = on(node, "why", "topic", "alone", code=FINDINGS)
    check("Clients cannot read or write alone/0" in text and "both" not in text, text)
    check("the nearest is both" in on(node, "why", "topic", "btoh", code=FAILED), "a typing error")
    node.kill()
    code, out, err = quorate("why", node.data)
    check(code == FINDINGS and "alone/0" in out, f"{out} {err}")
    code, out, err = quorate("why", node.data, "topic", "both")
    check("both/0" in out and "alone" not in out, f"{out} {err}")
    code, _, err = quorate("why", node.data, "group", "g", "--bootstrap-server", other.address)
    check(code == 2 and "needs a running cluster" in err, err)
    code, _, err = quorate("why", "alone")
    check(code == 2 and "quorate why topic alone" in err, err)
    node.start(wait=False)
    other.start()
    eventually(lambda: on(node, "why") == "Nothing is wrong.\n", "it is mended", 40)


@pytest.mark.quick_disk
def test_groups_that_cannot_begin_are_explained(fixture):
    """One broker, and settings for three: a client waits for ever, and `why` knows for what."""
    keys = ("offsets.topic.replication.factor", "transaction.state.log.replication.factor")
    node = fixture.node(extra=[f"{key}=3" for key in keys]).start()
    create(node, "orders")
    for question, of in (((), "why"), ((), "doctor"), (("group", "billing"), "why")):
        text = on(node, of, *question, code=FINDINGS)
        check("cannot serve consumer groups: 3 brokers are required, and there is 1" in text,
              text)
        check(f"set {keys[0]}=1 in the file of each node" in text, text)
        check(("cannot serve transactions" in text) == (not question), text)
    node.stop()
    node.write_config()
    node.start()
    text = on(node, "why")
    check(text == "Nothing is wrong.\n", text)


def test_why_group_tells_how_its_last_member_went(fixture):
    """Also after the node was killed: it remembers."""
    node = fixture.node().start()
    create(node, "orders")
    produce_lines(node, "orders", [str(number) for number in range(20)])
    leave(node, "orders", "billing", 5)
    found = findings(node, "group", "billing")["group-without-members"]
    check("(lag 15)" in found["what"] and " left" in found["because"], found)
    check("group-without-members" in findings(node), "among all that is wrong")
    node.kill()
    node.start()
    eventually(lambda: "group-without-members" in findings(node, "group", "billing"), "it is back")
    again = findings(node, "group", "billing")["group-without-members"]
    check(again["because"] == found["because"] and again["since_ms"] == found["since_ms"], again)
    error = on(node, "why", "group", "biling", code=FAILED)
    check("there is no group 'biling'; the nearest is billing" in error, error)


def test_why_group_finds_who_disturbs_it(fixture):
    """A member that comes and goes costs the others their work."""
    node = fixture.node().start()
    create(node, "orders")
    produce_lines(node, "orders", [str(number) for number in range(20)])
    for _ in range(3):
        leave(node, "orders", "billing")
    found = findings(node, "group", "billing")["group-rebalances"]
    check("6 times" in found["what"] and "3 times" in found["because"], found)
    node.kill()
    code, out, err = quorate("why", node.data)
    check(code == 0 and "recorded by this node, since" in out and "Group billing rebalanced" in out,
          f"its disk: {out} {err}")


def test_a_group_that_was_restarted_and_reads_is_well(fixture):
    """However often its consumers were stopped and started: each left by itself."""
    node = fixture.node().start()
    create(node, "orders")
    produce_lines(node, "orders", [str(number) for number in range(4)])
    for _ in range(3):
        leave(node, "orders", "billing")
    with subprocess.Popen([BINARY, "consume", "orders", "--group", "billing", "--bootstrap-server",
                           node.address], stdout=subprocess.DEVNULL) as reader:
        try:
            eventually(lambda: "billing: Stable" in quorate(
                "why", "group", "billing", "--bootstrap-server", node.address)[1], "it reads")
            found = findings(node, "group", "billing")["group-rebalances"]
            check(found["over"] and "max.poll" not in found["because"] + found["next"], found)
            check(findings(node)["group-rebalances"]["over"], "also among all that is wrong")
        finally:
            reader.terminate()


def test_a_topic_that_no_member_reads_does_not_stand_still(fixture):
    """After a topic came back, what was written meanwhile is under another name, and is named."""
    node = fixture.node().start()
    create(node, "orders")
    on(node, "topic", "delete", "orders", "--yes")
    create(node, "orders")
    produce_lines(node, "orders", ["a", "b", "c"])
    leave(node, "orders", "billing")
    on(node, "topic", "restore", "orders")
    with subprocess.Popen([BINARY, "consume", "orders", "--group", "billing", "--bootstrap-server",
                           node.address], stdout=subprocess.DEVNULL) as reader:
        try:
            eventually(lambda: "group-left-meanwhile" in findings(node, "group", "billing"), "said")
            found = findings(node, "group", "billing")
            check("2 records" in found["group-left-meanwhile"]["what"], found)
            check("group-stands-still" not in found, found)
        finally:
            reader.terminate()


def test_why_tells_who_deleted_what_nobody_had_read(fixture):
    """Retention of a second by mistake: a line in the log, a warning before, the culprit after."""
    node = fixture.node().start()
    create(node, "orders", "-p", "2")
    produce_lines(node, "orders", [str(number) for number in range(351)])
    leave(node, "orders", "billing", 1)
    time.sleep(1.2)  # as old as the new limit
    shown = on(node, "topic", "alter", "orders", "-c", "retention.ms=1000", "--dry-run")
    check("351 records are too old for that" in shown and "(before: 7 days)" in shown, shown)
    check("consumed by group billing: no members, lag 350" in shown, shown)
    on(node, "topic", "alter", "orders", "-c", "retention.ms=1000")
    warned = findings(node, of=("doctor",))["retention-will-delete"]
    check("351 records" in warned["what"] and "none of these is lost" in warned["next"], warned)
    node.stop()
    node.write_config(["log.retention.check.interval.ms=200"])
    node.start()
    told = r"orders: (\d+) records of .* deleted: older than retention.ms=1000, set for the topic"
    eventually(lambda: sum(map(int, re.findall(told, node.log()))) == 351, "the log tells it")
    for question in ((), ("topic", "orders"), ("group", "billing")):
        found = findings(node, *question)["group-records-gone"]
        check("350 records of orders were deleted unread by group billing" in found["what"], found)
        check("retention.ms=1000 (before: 604800000, or" in found["because"], found)
        check("by client 'quorate-cli'" in found["because"] and found["now"], found)
    check("group-without-members" not in findings(node, "group", "billing"), "what is gone waits")
    undo = found["next"].split("#", maxsplit=1)[0].split()[1:]
    on(node, *undo, "--yes")
    check("retention.ms" not in on(node, "metadata", "cat", "configs/orders"), "taken back")


def test_why_names_who_asked_for_too_many_replicas(fixture):
    """Not the broker that stopped: with the setting as it was, writes would go on."""
    node = fixture.node().start()
    other = fixture.node("other", node_id=2, controller=node).start()
    create(node, "orders", "--replica-assignment", "1:2")
    on(node, "topic", "alter", "orders", "-c", "min.insync.replicas=2")
    create(node, "strict", "--replica-assignment", "1:2", "-c", "min.insync.replicas=2")
    other.stop()
    eventually(lambda: "partition-under-min-isr" in findings(node), "it is noticed")
    found = findings(node, "topic", "orders")["partition-under-min-isr"]
    check("min.insync.replicas=2 (before: 1)" in found["because"], found)
    text = on(node, "why", "topic", "strict", code=4)
    check("when the topic was created" in text and "before:" not in text, text)
    check(re.search("^ *critical  Clients cannot write to strict/0", text, re.M), text)
    on(node, "topic", "delete", "strict", "--yes")
    on(node, *found["next"].split()[1:], "--yes")
    check("partition-under-min-isr" not in findings(node), "writes go on")


def test_why_topic_knows_an_earlier_one_of_the_name(fixture):
    node = fixture.node().start()
    create(node, "orders")
    on(node, "topic", "delete", "orders", "--yes")
    create(node, "orders")
    found = findings(node, "topic", "orders")["topic-deleted"]
    check("DeleteTopics" in found["because"] and found["over"], found)
    check(found["next"].startswith("quorate topic restore orders"), found)
    check("was deleted with its records" in on(node, "why", "topic", "orders"), "exit code 0")


def test_dry_runs_say_what_is_at_risk(fixture):
    node = fixture.node().start()
    create(node, "orders")
    produce_lines(node, "orders", ["a", "b", "c"])
    leave(node, "orders", "billing", 1)
    for command in (("delete", "orders"), ("alter", "orders", "-p", "4"),
                    ("trim", "orders", "--before", "latest")):
        shown = on(node, "topic", *command, "--dry-run")
        check("3 records, the oldest from 2" in shown, shown)
        check("last write " in shown, shown)
        check("consumed by group billing: no members, lag 2" in shown, shown)
        moved = "to another partition than the older ones" in shown
        check(moved == (command[0] == "alter"), shown)


@pytest.mark.quick_disk
def test_what_is_over_is_no_problem(fixture):
    """A group that was deployed again and again, and one that has served its time."""
    node = fixture.node().start()
    create(node, "orders")
    produce_lines(node, "orders", [str(number) for number in range(20)])
    for _ in range(3):
        leave(node, "orders", "billing")
    eventually(lambda: findings(node)["group-rebalances"]["over"], "it came to rest", 60)
    text = on(node, "why")
    check("resolved  Group billing rebalanced" in text and "Nothing is wrong now." in text, text)
    check("Group billing has no members (lag 17)" in text, text)


def test_what_a_request_changed_is_taken_back(fixture):
    """All of it, or nothing if somebody has built on it."""
    node = fixture.node().start()
    create(node, "orders", "-c", "retention.ms=1000000")
    on(node, "topic", "alter", "orders", "-c", "retention.ms=2000000", "-c", "segment.ms=70000")
    refused = on(node, "topic", "alter", "orders", "--delete-config", "retention.m", code=FAILED)
    check("the nearest is retention.ms" in refused, refused)

    def changed(path):
        return str(json.loads(on(node, "metadata", "blame", path, "-o", "json"))
                   ["changes"][0]["index"])

    index = changed("configs/orders/retention.ms")
    shown = on(node, "metadata", "undo", index, "--dry-run")
    check("retention.ms: revert to 1000000" in shown and "segment.ms: remove" in shown, shown)
    check(changed("configs/orders/retention.ms") == index, "a dry run changes nothing")
    check("not confirmed" in on(node, "metadata", "undo", index, code=FAILED), "unasked")
    on(node, "metadata", "undo", index, "--yes")
    settings = on(node, "metadata", "cat", "configs/orders")
    check("1000000" in settings and "segment.ms" not in settings, settings)
    error = on(node, "metadata", "undo", index, "--yes", code=FAILED)
    check(f"again at offset {changed('configs/orders/retention.ms')} " in error, error)

    create(node, "mistake", "-c", "retention.ms=7000000")
    on(node, "metadata", "undo", changed("mistake"), "--yes")
    check("mistake" not in on(node, "topic", "list"), "the topic")
    on(node, "metadata", "undo", changed("mistake"), "--yes")
    check("mistake" in on(node, "topic", "list"), "a deletion is taken back, too")
    settings = on(node, "metadata", "cat", "configs/mistake")
    check("7000000" in settings, settings)


def test_doctor_finds_what_will_go_wrong(fixture):
    """An address that clients cannot reach, topics with a single copy, too few controllers."""
    wrong = free_port()
    node = fixture.node().start()
    create(node, "alone", "--replica-assignment", "1")
    # While there is one broker, which then has all of __consumer_offsets.
    check(on(node, "consume", "alone", "--group", "billing", "--idle-ms", "500") == "", "records")
    other = fixture.node("other", node_id=2, controller=node,
                         extra=[f"advertised.listeners=PLAINTEXT://127.0.0.1:{wrong}"])
    other.start(wait=False)
    eventually(lambda: "address-unreachable" in findings(node, of=("doctor",)), "the address")
    create(node, "strict", "--replica-assignment", "1:2", "-c", "min.insync.replicas=2")
    found = findings(node, of=("doctor",))
    check(f"127.0.0.1:{wrong}" in found["address-unreachable"]["what"], found)
    check("alone" in found["one-replica"]["what"], found)
    check("strict" in found["no-spare-replica"]["what"], found)
    check("kafka-reassign-partitions" in found["one-replica-of-coordinators"]["next"], found)
    on(node, *found["no-spare-replica"]["next"].split()[1:])
    check("no-spare-replica" not in findings(node, of=("doctor",)), "the advice works as typed")


def test_doctor_finds_files_that_differ(fixture):
    """What a new topic gets would depend on the node that makes it."""
    node = fixture.node().start()
    fixture.node("other", node_id=2, controller=node, extra=["num.partitions=7"]).start()
    found = findings(node, of=("doctor",))["defaults-differ"]
    check("num.partitions: 1 on broker 1; 7 on broker 2" in found["what"], found)


def test_top_and_disks_show_what_there_is(fixture):
    """Once, for scripts."""
    node = fixture.node().start()
    create(node, "orders")
    produce_lines(node, "orders", ["x" * 1000] * 50)
    leave(node, "orders", "billing", 5)
    seen = on(node, "top", "-n", "1", "--every", "1")
    check("1 broker," in seen and "orders" in seen and "billing" in seen and "45" in seen, seen)
    disks = json.loads(on(node, "why", "disk", "-o", "json"))
    check(disks["disks"][0]["free_bytes"] > 0, disks)
    sizes = {topic["topic"]: topic["bytes"] for topic in disks["topics"]}
    check(sizes["orders"] > 50000, sizes)
