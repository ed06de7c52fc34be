"""Reads the disk of a real Apache Kafka that was killed: `quorate metadata` and `quorate log`."""
import json
import subprocess

import pytest

from harness.command import BINARY
from harness.kafka_peer import KafkaCluster
from harness.wait import eventually

KAFKA = "4.4.0"
SETTINGS = {"metadata.log.max.snapshot.interval.ms": 1000, "log.cleaner.backoff.ms": 200,
            "offsets.topic.num.partitions": 1}


def quorate(binary, *arguments, **options):
    """Returns exit code and output."""
    done = subprocess.run([binary, *map(str, arguments)], check=False, text=True,
                          capture_output=True, timeout=60, **options)
    return done.returncode, done.stdout + done.stderr


def change(binary, cluster):
    """Topics and settings that the log then tells of."""
    for words in (["create", "orders", "-p", "3"], ["create", "old", "-p", "12"],
                  ["alter", "orders", "-c", "retention.ms=3600000"], ["delete", "old", "--yes"]):
        code, said = quorate(binary, "topic", *words, "--bootstrap-server", cluster.bootstrap)
        if code != 0:
            raise AssertionError(f"topic {' '.join(words)}: exit {code}: {said}")


def write(binary, cluster):
    """Records in several segments, a compacted topic, and a group's offsets."""
    server = ("--bootstrap-server", cluster.bootstrap)
    quorate(binary, "topic", "create", "keys", "-c", "cleanup.policy=compact", "-c",
            "segment.bytes=1048576", "-c", "min.cleanable.dirty.ratio=0.01", *server)
    for topic, codec in (("orders", "zstd"), ("keys", "none")):
        quorate(binary, "produce", topic, "--property", "parse.key=true", "-X",
                f"compression.codec={codec}", "-X", "batch.num.messages=20", *server,
                input="".join(f"{n % 300}\t{n:0999}\n" for n in range(5000)))
    quorate(binary, "consume", "keys", "-g", "readers", "--from-beginning", "-n", "5", *server)


def is_compacted(directory):
    return "keys" in (directory / "cleaner-offset-checkpoint").read_text()


def snapshots(directory):
    """Those behind the log's begin."""
    return [one for one in directory.glob("__cluster_metadata-0/*.checkpoint")
            if not one.name.startswith("0" * 20)]


@pytest.mark.slow
@pytest.mark.kafka_peer
def test_the_files_of_a_killed_kafka():
    binary = BINARY
    with KafkaCluster(version=KAFKA, extra=SETTINGS) as cluster:
        change(binary, cluster)
        write(binary, cluster)
        directory = cluster.nodes[0].data_dir
        eventually(lambda: snapshots(directory) and is_compacted(directory), "a compaction", 90)
        cluster.kill(0)
        cluster.nodes[0].process.wait()
        _, log = quorate(binary, "metadata", "log", directory, "--type", "remove_topic",
                         "-o", "jsonl")
        removed = json.loads(next(line for line in log.splitlines() if line.startswith("{")))
        # (question, exit code, what it has to say)
        questions = [
            (["cat", directory, "orders/2"], 0, "orders/2  1 "),
            (["cat", directory, "configs/orders"], 0, "retention.ms  3600000"),
            (["cat", directory, "old"], 1, f"deleted at offset {removed['index']}"),
            (["cat", directory, "old", "--at", removed["index"]], 0, "old/11"),
            (["diff", directory, 0], 0, "orders: created: partitions 3"),
            (["blame", directory, "configs/orders"], 0, "retention.ms: set to 3600000"),
            (["log", directory], 0, "RegisterControllerRecord"),
            (["log", directory, "--oneline"], 0, "deleted topic old (12 partitions)"),
            (["log", directory, "--control"], 0, "leader-change"),
            (["snapshots", directory], 0, " records, "),
            (["state", directory], 0, '"name":"metadata.version"'),
        ]
        questions = [(["metadata", *question], *rest) for question, *rest in questions] + [
            (["log", "check", directory], 0, "no corruption"),
            (["log", "dump", directory / "keys-0", "--records", "--from", 4999], 0, 'key="199"'),
            (["log", "dump", directory / "keys-0", "--producers", "--indexes"], 0, "place offset"),
            (["log", "dump", directory / "__consumer_offsets-0", "--records"], 0,
             "group readers commits offset"),
        ]
        for question, wanted, text in questions:
            code, said = quorate(binary, *question)
            assert code == wanted and text in said and "DAMAGED" not in said, (question, said)
            assert "CORRUPT" not in said, (question, said)
