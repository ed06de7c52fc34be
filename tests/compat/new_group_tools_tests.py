"""Kafka's tools for share groups and streams groups print what they print on Apache Kafka.

new_group_tools.txt has the commands and their output; `-m kafka_peer --record` updates it. A block
`# STATE` changes the groups. Column widths, the order of lines and addresses are ignored.
"""
import pathlib
import re
import shlex
import subprocess

import confluent_kafka as kafka
import pytest

from compat.group_tools import decode_records
from harness import kafka_wire, share_wire
from harness.share_wire import ShareMember
from harness.streams_wire import StreamsMember
from harness.toolchains import Java

RECORDED = pathlib.Path(__file__).with_name("new_group_tools.txt")
TOOLS = {"kafka-share-groups": "consumer.group.ShareGroupCommand",
         "kafka-streams-groups": "streams.StreamsGroupCommand",
         "kafka-console-share-consumer": "consumer.ConsoleShareConsumer",
         "kafka-groups": "GroupsCommand"}
SETTINGS = {**share_wire.QUICK_GROUPS, **share_wire.state_topic(1),
            "offsets.topic.num.partitions": 1,
            **{f"group.{kind}.{key}session.timeout.ms": 900000
               for kind in ("share", "streams") for key in ("", "max.")}}
# Offsets, and all records of share groups (10-15) and streams groups.
GROUP_RECORDS = {1, *range(10, 16), 17, *range(19, 24)}
SNAPSHOT, UPDATE = 0, 1


class Groups:
    """The share group `workers` and the streams group `words`, on six records of `jobs`."""

    def __init__(self, cluster):
        self._addresses = cluster.addresses
        self._streams = StreamsMember(cluster.addresses, "words", "jobs")
        kafka_wire.create_topic(cluster.addresses[0], "jobs", 1, 1)
        self._producer = kafka.Producer({"bootstrap.servers": cluster.bootstrap})
        for number in range(6):
            self._producer.produce("jobs", f"job {number}")
            assert self._producer.flush(60) == 0
        for group in ("workers", "console"):
            share_wire.configure(cluster.addresses, group, {"share.auto.offset.reset": "earliest"})

    def stable(self):
        """The first record stays in flight, so the start offset does not depend on the broker."""
        self._share = ShareMember(self._addresses, "workers", "jobs")
        self._share.acquire(6)
        self._share.acknowledge([1, 2])
        self._streams.join()
        self._streams.commit(2)

    def empty(self):
        self._share.leave()
        self._streams.leave()


def output_of(command, bootstrap):
    tool, *words = shlex.split(command)
    done = subprocess.run(Java.find().command(
        f"org.apache.kafka.tools.{TOOLS[tool]}", "--bootstrap-server", bootstrap, *words),
        text=True, capture_output=True, timeout=120, check=False)
    text = re.sub(r"\S+:\d+ +\(\d+\)", "$COORDINATOR", done.stdout)
    # An exception's class counts. Its message comes from the broker.
    text = re.sub(r"(?m)^\s+at .*|^Caused by.*|^\s+\.\.\. \d+ more|(?<=Exception): (?!org\.).*", "",
                  text)
    lines = [" ".join(line.split()) for line in text.splitlines() if line.strip()]
    return lines + [f"exit {done.returncode}"] * bool(done.returncode)


@pytest.mark.slow
def test_java_tools_for_share_and_streams_groups(new_cluster, pytestconfig):
    transcript, wrong = [], []
    with new_cluster(1, extra=SETTINGS) as cluster:
        groups = Groups(cluster)
        for block in RECORDED.read_text().strip().split("\n\n"):
            head, *expected = block.split("\n")
            lines = (output_of(head[2:], cluster.bootstrap) if head.startswith("$")
                     else getattr(groups, head[2:])() or [])
            transcript.append("\n".join([head, *lines]))
            if sorted(lines) != sorted(expected):
                wrong.append(f"{head}\n  here:     {lines}\n  on Kafka: {expected}")
        if pytestconfig.option.record and cluster.name == "kafka":
            RECORDED.write_text("\n\n".join(transcript) + "\n")
        else:
            assert not wrong, "\n".join(wrong)
        directories = [cluster.nodes[0].data_dir]
        print(decode_records(directories, "__consumer_offsets", "--offsets-decoder", GROUP_RECORDS))
        print(decode_records(directories, share_wire.STATE_TOPIC, "--share-group-state-decoder",
                             {SNAPSHOT, UPDATE}))
