"""Runs Kafka's tools on a consumer group (KIP-848), and compares their output with group_tools.txt.

That file has the commands and what they print on Apache Kafka; `run --kafka --record` updates it.
Column widths, the order of lines, addresses and the configs of other group types are ignored.
"""

import collections
import functools
import json
import pathlib
import re
import shlex
import subprocess
import time

from harness import group_wire, kafka_wire
from harness.command import STEP_TIMEOUT_S, StepFailed, run
from harness.group_wire import Member
from harness.kafka import Client
from harness.report import Report
from harness.toolchains import Java
from harness.wait import eventually
from harness.wal import await_segments

NAME = "group-tools"
_RECORDED = pathlib.Path(__file__).with_suffix(".txt")
_TOOLS = {"kafka-consumer-groups": "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand",
          "kafka-groups": "org.apache.kafka.tools.GroupsCommand",
          "kafka-configs": "org.apache.kafka.tools.ConfigCommand"}
# Offset, group, member, target epoch, target, current assignment and resolved pattern.
_RECORD_TYPES = {1, 3, 5, 6, 7, 8, 16}


class GroupTools:
    """One group with two members, whose subscriptions allow only one assignment."""

    def __init__(self, bootstrap: str, replication: int) -> None:
        self._bootstrap, self._replication = bootstrap, replication
        self._addresses = bootstrap.split(",")
        self._group = f"tools-{time.time_ns():x}"
        self._members: list[Member] = []
        self._transcript = ""

    def run(self, report: Report, record: bool) -> None:
        """Follows the file: `# STATE` changes the group, and `$ COMMAND` is a step."""
        states = {"stable": self._join, "revoking": self._revoke, "empty": self._leave}
        for block in _RECORDED.read_text().strip().split("\n\n"):
            head, *expected = block.split("\n")
            self._transcript += f"\n{head}\n"
            if head.startswith("$"):
                report.step(NAME, head[2:], functools.partial(
                    self._compare, head[2:], None if record else expected))
            elif not report.step(NAME, head[2:], states[head[2:]]):
                return
        if record and not report.count("FAIL"):
            _RECORDED.write_text(self._transcript.lstrip())

    def _connect(self) -> Client:
        return Client(group_wire.coordinator(self._addresses, self._group))

    def _join(self) -> None:
        group = self._group
        for name in "ab":
            kafka_wire.create_topic(self._addresses[0], f"{group}-{name}", 2, self._replication)
        with self._connect() as client:
            # A topic that the coordinator learns of later would add an epoch.
            eventually(lambda: client.call("Metadata", 9, {
                "Topics": [{"Name": f"{group}-b"}],
                "AllowAutoTopicCreation": False})["Topics"][0]["Partitions"], "the topics", 60)
            for member in (
                    Member(group, "first", SubscribedTopicNames=[f"{group}-a"], InstanceId="one"),
                    Member(group, "second", SubscribedTopicRegex=f"{group}-[b-z]")):
                self._members.append(member)
                group_wire.settle(client, self._members, 2 * len(self._members))
            self._members[0].commit(client, f"{group}-a", range(2), 0)

    def _revoke(self) -> None:
        """The first member unsubscribes, and never confirms that it has revoked its partitions."""
        first, second = self._members
        epoch = second.epoch
        with self._connect() as client:
            def has_new_target() -> bool:
                first.unsent = {"SubscribedTopicNames": []}
                first.heartbeat(client)
                second.heartbeat(client)
                return not first.owned and second.epoch > epoch
            eventually(has_new_target, "the new target assignment", 60)
        first.unsent = {}

    def _leave(self) -> None:
        with self._connect() as client:
            while self._members:
                self._members.pop().leave(client)

    def _compare(self, command: str, expected: list[str] | None) -> None:
        with self._connect() as client:
            for member in self._members:
                member.heartbeat(client)
        tool, *words = shlex.split(command.replace("$G", self._group))
        servers = [] if "--validate-regex" in words else ["--bootstrap-server", self._bootstrap]
        done = subprocess.run(Java.find().command(_TOOLS[tool], *servers, *words), text=True,
                              capture_output=True, timeout=STEP_TIMEOUT_S, check=False)
        text = re.sub(r"\S+:\d+ +\(\d+\)", "$COORDINATOR", done.stdout.replace(self._group, "$G"))
        lines = [" ".join(line.split()) for line in text.splitlines() if line.strip()]
        lines = [line for line in lines if not line.startswith(("share.", "streams."))
                 and ("--list" not in words or line.startswith(("GROUP", "$G")))]
        if done.returncode:
            errors = sorted(set(re.findall(r"common\.errors\.(\w+)", done.stderr)))
            lines.append(" ".join([f"exit {done.returncode}", *errors]))
        self._transcript += "".join(f"{line}\n" for line in lines)
        if expected is not None and sorted(lines) != sorted(expected):
            raise StepFailed(f"printed {lines}, but {expected} on Kafka. {done.stderr[:300]}")


def decode_offsets(data_dirs: list[pathlib.Path]) -> str:
    """Checks that kafka-dump-log --offsets-decoder decodes every record of __consumer_offsets."""
    return decode_records(data_dirs, "__consumer_offsets", "--offsets-decoder", _RECORD_TYPES)


def decode_records(data_dirs: list[pathlib.Path], topic: str, decoder: str,
                   expected: set[int]) -> str:
    """Checks that kafka-dump-log decodes every record of a topic, and finds these record types."""
    for directory in data_dirs:
        await_segments(directory)
    files = [str(file) for directory in data_dirs
             for file in sorted(directory.glob(f"**/{topic}-*/*.log"))]
    output = run(Java.find().command("org.apache.kafka.tools.DumpLogSegments", decoder,
                                     "--files", ",".join(files)), timeout=120).decode()
    types: collections.Counter[int] = collections.Counter()
    lines = re.findall(r"^\| offset: .*", output, re.MULTILINE)
    stored = sum(map(int, re.findall(r"^baseOffset: .*? count: (\d+)", output, re.MULTILINE)))
    for line in lines:
        if found := re.search(r' key: (\{"type".*\}) payload: (\{"version".*\}|<DELETE>)$', line):
            types[int(json.loads(found[1])["type"])] += 1
        elif "endTxnMarker" not in line:
            raise StepFailed(f"not decoded: {line[:400]}")
    if len(lines) != stored or expected - set(types):
        raise StepFailed(f"{len(lines)} of {stored} records, of the types {sorted(types)}")
    return f"{types.total()} records of the types {sorted(types)}"
