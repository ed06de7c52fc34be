"""Apache Kafka's tools, and the binary under their names, on one node: both say the same.

Exit code and stdout have to be the same, but for the order of lines where Java's maps decide it.
Each command runs twice, so what it changes has to be the same both times.
"""
import os
import subprocess

import pytest

from cli.support.commands import CONFIGS, GROUPS, LONG, OFFSETS, committed
from harness.command import BINARY, quorate
from harness.fixture import create, produce_lines
from harness.group_wire import Member
from harness.kafka import Client
from harness.node import Node
from harness.toolchains import Java
from harness.wait import eventually

CLASSES = {GROUPS: "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand",
           CONFIGS: "org.apache.kafka.tools.ConfigCommand",
           OFFSETS: "org.apache.kafka.tools.GetOffsetShell"}
SESSION_MS = 1_800_000
RESET = "--reset-offsets --group billing"
TOPIC = "--entity-type topics --entity-name orders"
COMMANDS = {
    GROUPS: [
        "--list", "--list --state", "--list --type", "--list --type classic --state empty,stable",
        "--list --state nonsense", "--list --type consumer --state",
        *(f"--validate-regex {pattern}" for pattern in ("a.*", "(", "[", "*", "(?!a)")),
        *(f"--describe --group {group} {what}" for group in ("billing", "busy", "mixed")
          for what in ("", "--verbose", "--members", "--members --verbose", "--state",
                       "--state --verbose")),
        "--describe --all-groups", "--describe --group nope", "--describe",
        f"{RESET} --topic orders --to-earliest",
        f"{RESET} --topic orders:0 --to-offset 99 --dry-run",
        f"{RESET} --topic orders:1 --topic {LONG} --to-offset 1 --execute",
        f"{RESET} --all-topics --to-current --dry-run",
        f"{RESET} --all-topics --shift-by -1 --dry-run",
        f"{RESET} --all-topics --to-latest --dry-run --export",
        f"{RESET} --group third --topic orders --to-latest --dry-run --export",
        f"{RESET} --topic orders --to-datetime 2199-01-01T00:00:00.000 --dry-run",
        f"{RESET} --topic orders --to-datetime 2020-01-01T00:00:00.000+02:00 --dry-run",
        f"{RESET} --topic orders --by-duration PT1H --dry-run",
        f"{RESET} --topic nope --to-latest --dry-run",
        f"{RESET} --topic orders:7 --to-latest --dry-run",
        f"{RESET} --to-latest --dry-run", f"{RESET} --topic orders --dry-run",
        f"{RESET} --from-file {{directory}}/offsets.csv --execute",
        "--reset-offsets --group busy --topic orders --to-latest --execute",
        "--reset-offsets --group new --topic orders --to-latest --execute",
        "--delete-offsets --group billing --topic orders:0",
        f"--delete-offsets --group billing --topic {LONG} --topic nope",
        "--delete-offsets --group busy --topic orders",
        "--delete-offsets --group nope --topic orders", "--delete-offsets --group billing",
        "--delete --group busy", "--delete --group nope", ""],
    OFFSETS: [
        "", "--topic orders", "--topic orders --time -2", "--topic orders --time -3",
        "--topic orders --time earliest --partitions 1", "--topic many", "--time 1",
        "--topic-partitions orders:1,a.* --exclude-internal-topics",
        "--topic-partitions many:3-5,:11-",
        "--topic nope", "--time abc", "--partitions x"],
    CONFIGS: [
        f"--alter {TOPIC} --add-config retention.ms=1000000,cleanup.policy=[compact,delete]",
        f"--describe {TOPIC}", f"--describe {TOPIC} --all",
        f"--alter {TOPIC} --add-config segment.ms=9000000 --delete-config retention.ms",
        "--describe --topic orders", f"--alter {TOPIC} --add-config nope=1",
        f"--alter {TOPIC} --add-config nope", f"--alter {TOPIC}",
        f"--alter {TOPIC} --delete-config nope",
        "--describe --topic nope", "--describe --entity-type topics",
        "--alter --entity-type brokers --entity-default --add-config log.retention.ms=5000000",
        "--alter --broker 1 --add-config log.retention.ms=6000000",
        "--describe --entity-type brokers", "--describe --entity-type brokers --entity-default",
        "--describe --broker-defaults", "--describe --broker 1", "--describe --broker 1 --all",
        "--alter --group later --add-config consumer.session.timeout.ms=50000",
        "--describe --group later --all", "--describe --group billing", "--describe --group nope",
        "--describe --entity-type groups",
        "--describe --broker 9", "--describe --entity-type nonsense --entity-name x", "--describe"],
}


def prepare(node: Node) -> subprocess.Popen[bytes]:
    """Topics, a group without members, and one with a member, which is returned."""
    at = ("--bootstrap-server", node.address)
    for topic, partitions in (("orders", 2), (LONG, 1), ("many", 12)):
        create(node, topic, "-p", str(partitions))
    for topic in ("orders", LONG):
        produce_lines(node, topic, ["a", "b", "c", "d"])
        read = quorate("consume", topic, "-g", "billing", "--from-beginning", "-n", "3", *at)
        assert read[0] == 0, read
    member = subprocess.Popen([BINARY, "consume", "orders", "-g", "busy", "--from-beginning", *at],
                              stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
    assert member.stdout
    for _ in range(4):
        member.stdout.readline()
    eventually(lambda: sum(max(one or 0, 0) for one in committed(node, "busy").values()) == 4,
               "the member does not commit")
    return member


def join_mixed_group(node: Node) -> None:
    """A group with a member of each protocol, which stay in the middle of a rebalance."""
    with Client(node.address) as client:
        Member("mixed", "new", SubscribedTopicNames=["many"]).heartbeat(client)
        joined = client.call("JoinGroup", 3, {
            "GroupId": "mixed", "SessionTimeoutMs": SESSION_MS, "RebalanceTimeoutMs": SESSION_MS,
            "ProtocolType": "consumer",
            "Protocols": [{"Name": "range", "Metadata": b"\0\0\0\0\0\1\0\4many\0\0\0\0"}]})
        assert joined["ErrorCode"] == 0, joined


def run(command: list[str], node: Node, arguments: list[str]) -> tuple[int, list[str], str]:
    """Exit code, the lines of stdout in one order, and stderr."""
    # A broker's own words, which Kafka's tool repeats; here they are those of Kafka's broker.
    repeated = ("group nope does not exist", "Group nope not found.")
    done = subprocess.run([*command, "--bootstrap-server", node.address, *arguments], check=False,
                          capture_output=True, text=True, timeout=90)
    return done.returncode, sorted(done.stdout.replace(*repeated).split("\n")), done.stderr


@pytest.mark.slow
@pytest.mark.parametrize("tool", [OFFSETS, GROUPS, CONFIGS])
def test_a_tool_prints_what_kafkas_does(fixture, request, tool):
    node = fixture.node(extra=[f"group.consumer.{key}.timeout.ms={SESSION_MS}"
                               for key in ("session", "max.session")]).start()
    request.addfinalizer(prepare(node).kill)
    join_mixed_group(node)
    with open(os.path.join(fixture.directory, "offsets.csv"), "w", encoding="utf-8") as f:
        f.write("orders,0,1\n")
    link = os.path.join(fixture.directory, tool)
    os.symlink(BINARY, link)
    different = []
    for line in COMMANDS[tool]:
        arguments = line.format(directory=fixture.directory).split()
        stock = run(Java.find().command(CLASSES[tool]), node, arguments)
        own = run([link], node, arguments)
        if stock[:2] != own[:2]:
            different.append(f"{line}\n  Kafka's: {stock}\n  here:    {own}")
    assert not different, "\n".join(different)
