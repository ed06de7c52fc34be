"""Kafka's tools for moves, log directories, features and brokers say the same to both products.

The same commands go to three nodes of Apache Kafka and to three of Quorate. Exit code and output
have to be the same, but for LEFT_OUT and EXPLAINED.
"""

import difflib
import json
import re
import subprocess
from collections.abc import Iterator

import pytest

from harness import toolchains
from harness.cluster import Cluster
from harness.command import BINARY
from harness.kafka_peer import KafkaCluster
from harness.quorate_peer import QuorateCluster
from harness.wait import eventually

TOOLS = {"reassign": "reassign.ReassignPartitionsCommand", "log-dirs": "LogDirsCommand",
         "features": "FeatureCommand", "cluster": "ClusterTool", "topics": "TopicCommand"}
SETTINGS = {"auto.leader.rebalance.enable": "false",
            "log.dirs": "{directory}/data,{directory}/second"}
EXPLAINED = {
    "features describe": "Quorate has no groups of the new kinds, and has kraft.version 1 always",
}
# What is different each time; what Kafka sets by itself; a server's own words for an error.
LEFT_OUT = re.compile(r"(?<=Epoch: )\d+|(?<=TopicId: )\S+|^\[20.*|min.insync.replicas=1,?|"
                      r"(?<=Exception: )[Bb]roker .*|(?<=\d\. )(The update|feature) .*|"
                      r"(?<=orders-0: ).*", re.MULTILINE)


def steady(text: str, cluster: Cluster) -> list[str]:
    """Its lines in one order, without what may differ."""
    text = LEFT_OUT.sub("", text.replace(str(cluster.directory), "DIR"))
    text = re.sub(r"(?<=Isr: )[\d,]+", lambda isr: ",".join(sorted(isr[0].split(","))), text)
    text = re.sub(r'/second"', '/data"', text)  # where a replica begins
    lines = []
    for line in text.splitlines():
        if '"brokers":[' in line:
            found = json.loads(line)["brokers"]
            lines += [json.dumps([broker["broker"], directory["error"], part], sort_keys=True)
                      for broker in found for directory in broker["logDirs"]
                      for part in directory["partitions"]]
        elif not line.startswith("\tat "):
            lines.append(line)
    return sorted(lines)


def commands(cluster: Cluster, binary: str) -> Iterator[tuple[str, list[str]]]:
    """Runs them one after the other; yields the name of each, and what it said."""
    java = toolchains.Java.find()
    server = ["--bootstrap-server", cluster.addresses[0]]

    def tool(name: str, line: str) -> list[str]:
        words = line.split()
        arguments = [words[0], *server, *words[1:]] if name == "cluster" else [*server, *words]
        done = subprocess.run(java.command(f"org.apache.kafka.tools.{TOOLS[name]}", *arguments),
                              check=False, capture_output=True, text=True, timeout=120)
        return [f"exit {done.returncode}", *steady(done.stdout + done.stderr, cluster)]

    def reassign(line: str, *replicas: list[int], topic: str = "orders",
                 **more: list[str]) -> list[str]:
        plan = cluster.directory / "plan.json"
        plan.write_text(json.dumps({"version": 1, "partitions": [
            {"topic": topic, "partition": index, "replicas": target, **more}
            for index, target in enumerate(replicas)]}))
        return tool("reassign", f"{line} --reassignment-json-file {plan}")

    def wait_for_moves() -> None:
        eventually(lambda: "No partition reassignments found." in tool("reassign", "--list"),
                   "the reassignments do not end", 120)

    tool("topics", "--create --topic orders --replica-assignment 1:2,2:1")
    tool("topics", "--create --topic empty --replica-assignment 1:2")
    for _ in range(2):
        subprocess.run([binary, "produce", "orders", "-X", "sticky.partitioning.linger.ms=0",
                        *server], input=(b"x" * 999 + b"\n") * 30_000, check=True)
    topics = cluster.directory / "topics.json"
    topics.write_text('{"version": 1, "topics": [{"topic": "empty"}]}')
    generate = f"--generate --topics-to-move-json-file {topics} --broker-list"
    yield "generate", [re.sub(r"\[3,2\]", "[2,3]", line)
                       for line in tool("reassign", f"{generate} 2,3")]
    yield "generate for too few", tool("reassign", f"{generate} 3")
    yield "list nothing", tool("reassign", "--list")
    yield "execute throttled", reassign("--execute --throttle 1024", [3, 2], [2, 3])
    yield "list", tool("reassign", "--list")
    yield "describe while it moves", tool("topics", "--describe --topic orders")
    yield "verify while it moves", reassign("--verify", [3, 2], [2, 3])
    yield "execute a second one", reassign("--execute", [3, 1], [1, 3])
    yield "cancel", reassign("--cancel", [3, 2], [2, 3])
    yield "cancel nothing", reassign("--cancel", [3, 2], [2, 3])
    yield "describe when cancelled", tool("topics", "--describe --topic orders")
    yield "execute again", reassign("--execute --throttle 1024", [3, 2], [2, 3])
    yield "a new throttle", reassign("--execute --additional --throttle 900000000", [3, 2], [2, 3])
    wait_for_moves()
    yield "verify when done", reassign("--verify", [3, 2], [2, 3])
    yield "to an unknown broker", reassign("--execute", [3, 9])
    yield "of an unknown topic", reassign("--execute", [1], topic="nope")
    yield "another factor, forbidden", reassign("--execute --disallow-replication-factor-change",
                                                [1, 2, 3])
    yield "log_dirs any", reassign("--execute", [2, 3], topic="empty", log_dirs=["any", "any"])
    wait_for_moves()
    yield "log-dirs", tool("log-dirs", "--describe --topic-list empty")
    yield "log-dirs of one", tool("log-dirs", "--describe --topic-list empty --broker-list 3")
    yield "log-dirs of an unknown one", tool("log-dirs", "--describe --broker-list 9")
    yield "log_dirs by name", reassign("--execute --timeout 2000", [2, 3], topic="empty",
                                       log_dirs=["any", str(cluster.nodes[2].data_dir)])
    wait_for_moves()
    tool("topics", "--create --topic disks --replica-assignment 3")
    subprocess.run([binary, "produce", "disks", *server], input=(b"x" * 999 + b"\n") * 30_000,
                   check=True)
    now, then = sorted((cluster.nodes[2].data_dir, cluster.nodes[2].directory / "second"),
                       key=lambda one: not (one / "disks-0").is_dir())

    def on_disk(line: str, directory: object = then) -> list[str]:
        return [said.replace(f"node3/{now.name}", "NOW").replace(f"node3/{then.name}", "THEN")
                for said in reassign(line, [3], topic="disks", log_dirs=[str(directory)])]

    yield "to an unknown disk", on_disk("--execute --timeout 2000", "/nowhere")
    yield "to another disk", on_disk("--execute --replica-alter-log-dirs-throttle 1024")
    yield "verify between disks", on_disk("--verify")
    yield "cancel between disks", on_disk("--cancel")
    yield "to another disk again", on_disk("--execute")
    eventually(lambda: not (now / "disks-0").is_dir(), "the replica stays on its disk", 60)
    yield "verify on the other disk", on_disk("--verify")
    for line in ("describe", "downgrade --feature transaction.version=1 --dry-run",
                 "downgrade --feature transaction.version=1",
                 *(f"upgrade --feature transaction.version={level}" for level in (2, 1, 9)),
                 "upgrade --feature nope=1"):
        yield f"features {line}", tool("features", line)
    yield "unregister an unknown one", tool("cluster", "unregister --id 9")
    cluster.nodes[2].process.terminate()
    cluster.nodes[2].process.wait()
    yield "unregister", tool("cluster", "unregister --id 3")
    yield "describe without it", tool("topics", "--describe --topic empty")


@pytest.mark.slow
@pytest.mark.kafka_peer
def test_kafkas_tools_print_the_same_for_both_products():
    with KafkaCluster(3, extra=SETTINGS) as kafka:
        theirs = dict(commands(kafka, BINARY))
    with QuorateCluster(BINARY, 3, extra=SETTINGS) as quorate:
        ours = dict(commands(quorate, BINARY))
    for name in EXPLAINED:
        assert theirs.pop(name) != ours.pop(name), f"{name} needs no explanation"
    assert theirs == ours, "\n".join(line for name in theirs for line in difflib.unified_diff(
        theirs[name], ours[name], f"Kafka: {name}", "Quorate", lineterm=""))
