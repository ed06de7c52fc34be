"""The binary started as kafka-consumer-groups, kafka-configs and kafka-get-offsets.

The expected texts are what the tools of Apache Kafka 4.4.0 print; stock_tools runs those beside
these and compares.
"""
import json
import os
import signal
import subprocess

from cli.support.commands import CONFIGS, GROUPS, LONG, OFFSETS
from harness.command import BINARY, quorate
from harness.fixture import create, produce_lines
from harness.wait import check, eventually


class Tools:
    """Links to the binary by the names of Kafka's tools."""

    def __init__(self, fixture, node):
        self.directory, self.node = fixture.directory, node
        for name in (GROUPS, CONFIGS, OFFSETS):
            os.symlink(BINARY, os.path.join(self.directory, name))

    def run(self, tool, *arguments, code=0):
        """Returns (stdout, stderr)."""
        done = subprocess.run([os.path.join(self.directory, tool), "--bootstrap-server",
                               self.node.address, *arguments], check=False, capture_output=True,
                              text=True, timeout=30)
        check(done.returncode == code, f"{tool} {arguments}: {done}")
        return done.stdout, done.stderr


def prepared(fixture):
    """The tools, and a group that has read a part of two topics."""
    node = fixture.node().start()
    create(node, "orders", "-p", "2")
    create(node, LONG)
    for topic in ("orders", LONG):
        produce_lines(node, topic, ["one"])
        code, _, err = quorate("group", "reset", "billing", "-t", topic, "--to-earliest", "--yes",
                               "--bootstrap-server", node.address)
        check(code == 0, err)
    return Tools(fixture, node)


def test_kafka_consumer_groups(fixture):
    tools = prepared(fixture)
    check(tools.run(GROUPS, "--list") == ("billing\n", ""), "--list")
    out, _ = tools.run(GROUPS, "--list", "--type", "--state")
    check(out == "GROUP                     TYPE                 STATE               \n"
                 "billing                   Classic              Empty               \n", out)
    out, err = tools.run(GROUPS, "--describe", "--group", "billing")
    check(err == "\nConsumer group 'billing' has no active members.\n", err)
    lines = out.splitlines()
    check(lines[:2] == ["", "GROUP           TOPIC                                PARTITION  "
                            "CURRENT-OFFSET  LOG-END-OFFSET  LAG             CONSUMER-ID     "
                            "HOST            CLIENT-ID"], out)
    check(lines[2].startswith(f"billing         {LONG} 0          0               1               "
                              "1               -               -               -"), out)
    nope = "org.apache.kafka.common.errors.GroupIdNotFoundException: Group nope not found."
    out, _ = tools.run(GROUPS, "--describe", "--group", "nope")
    check(out == f"\nError: Executing consumer group command failed due to {nope}\n", out)
    reset = (GROUPS, "--reset-offsets", "--group", "billing", "--topic", f"{LONG}:0", "--to-latest")
    planned = (f"\nGROUP           TOPIC                                PARTITION  NEW-OFFSET\n"
               f"billing         {LONG} 0          1\n")
    for options in ((), ("--dry-run",), ("--execute",)):
        check(f"{LONG} 0          0  " in tools.run(GROUPS, "--describe", "--group", "billing")[0],
              f"before {options}: something is changed")
        check(tools.run(*reset, *options)[0] == planned, f"--reset-offsets {options}")
    out, _ = tools.run(*reset, "--export")
    check(out == f'"{LONG}",0,1\n\n', out)
    out, _ = tools.run(GROUPS, "--delete", "--group", "billing")
    check(out == "Deletion of requested consumer groups ('billing') was successful.\n", out)
    tools.run(GROUPS, code=1)


def test_kafka_consumer_groups_of_a_group_at_work(fixture):
    """What cannot be done is said on stdout, with exit code 0."""
    tools = prepared(fixture)
    member = subprocess.Popen([BINARY, "consume", "orders", "-g", "busy", "--from-beginning",
                               "--bootstrap-server", tools.node.address], stdout=subprocess.PIPE,
                              stderr=subprocess.DEVNULL)
    member.stdout.readline()
    eventually(lambda: "Stable" in tools.run(GROUPS, "--list", "--state")[0], "it has no members")
    out, _ = tools.run(GROUPS, "--describe", "--group", "busy", "--members")
    check(out.splitlines()[2].endswith(" 2               "), out)
    out, _ = tools.run(GROUPS, "--reset-offsets", "--group", "busy", "--topic", "orders",
                       "--to-latest", "--execute")
    check(out == "\nError: Assignments can only be reset if the group 'busy' is inactive, but the "
                 "current state is Stable.\n"
                 "\nGROUP           TOPIC           PARTITION  NEW-OFFSET\n", out)
    out, _ = tools.run(GROUPS, "--delete", "--group", "busy")
    check(out == "\nError: Deletion of some consumer groups failed:\n"
                 "* Group 'busy' could not be deleted due to: org.apache.kafka.common.errors."
                 "GroupNotEmptyException: The group is not empty.\n", out)
    member.send_signal(signal.SIGINT)
    member.wait(20)


def test_kafka_get_offsets(fixture):
    tools = prepared(fixture)
    # The one record of `orders` is in either partition.
    first = json.loads(quorate("topic", "offsets", "orders", "-o", "json", "--bootstrap-server",
                               tools.node.address)[1])["partitions"][0]["log_end_offset"]
    orders = [f"orders:0:{first}\n", f"orders:1:{1 - first}\n"]
    for options, expected in ((["--topic", "orders"], "".join(orders)),
                              (["--topic", "orders", "--time", "-2"], "orders:0:0\norders:1:0\n"),
                              (["--topic-partitions", "orders:1,a.*"], f"{LONG}:0:1\n{orders[1]}"),
                              (["--exclude-internal-topics"], f"{LONG}:0:1\n{''.join(orders)}")):
        out, _ = tools.run(OFFSETS, *options)
        check(out == expected, f"{options}: {out}")
    _, err = tools.run(OFFSETS, "--topic", "nope", code=1)
    check(err == "Error occurred: Could not match any topic-partitions with the specified "
                 "filters\n", err)


def test_kafka_configs(fixture):
    tools = prepared(fixture)
    topic = ("--entity-type", "topics", "--entity-name", "orders")
    out, _ = tools.run(CONFIGS, "--alter", *topic, "--add-config",
                       "retention.ms=1000000,cleanup.policy=[compact,delete]")
    check(out == "Completed updating config for topic orders.\n", out)
    tools.run(CONFIGS, "--alter", "--topic", "orders", "--delete-config", "retention.ms")
    out, _ = tools.run(CONFIGS, "--describe", *topic)
    check(out == "Dynamic configs for topic orders are:\n"
                 "  cleanup.policy=compact,delete sensitive=false synonyms={DYNAMIC_TOPIC_CONFIG:"
                 "cleanup.policy=compact,delete, DEFAULT_CONFIG:log.cleanup.policy=delete}\n", out)
    brokers = ("--entity-type", "brokers", "--entity-default")
    out, _ = tools.run(CONFIGS, "--alter", *brokers, "--add-config", "log.retention.ms=5000000")
    check(out == "Completed updating default config for brokers in the cluster.\n", out)
    out, _ = tools.run(CONFIGS, "--describe", "--entity-type", "brokers")
    check(out == "Dynamic configs for broker 1 are:\n"
                 "Default configs for brokers in the cluster are:\n"
                 "  log.retention.ms=5000000 sensitive=false synonyms={"
                 "DYNAMIC_DEFAULT_BROKER_CONFIG:log.retention.ms=5000000}\n", out)
    out, _ = tools.run(CONFIGS, "--describe", "--topic", "nope")
    check(out == "The topic 'nope' doesn't exist and doesn't have dynamic config.\n", out)
    _, err = tools.run(CONFIGS, "--alter", *topic, "--add-config", "nope=1", code=1)
    check("Unknown topic config name: nope" in err, err)
