"""Apache Kafka's own command-line tools, through their main classes; a program for the rest."""

import collections
import json
import re
import time

from compat import connect, records
from compat.clients.base import ProgramClient
from harness.command import StepFailed, run
from harness.toolchains import Java as Toolchain

_TOPICS = "org.apache.kafka.tools.TopicCommand"
_PRODUCER = "org.apache.kafka.tools.ConsoleProducer"
_CONSUMER = "org.apache.kafka.tools.consumer.ConsoleConsumer"
_GROUPS = "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand"
_QUORUM = "org.apache.kafka.tools.MetadataQuorumCommand"
_DUMP = "org.apache.kafka.tools.DumpLogSegments"


class Java(ProgramClient):
    """Line-based: keys and values are text."""

    name = "java"
    toolchain = Toolchain
    fenced = "ProducerFencedException"

    def program(self):
        source = Toolchain.pom.with_name("Program.java")
        self._java = Toolchain.find().with_program(source)
        return self._java.command("Program"), {}

    def go_to(self, bootstrap, login=None):
        super().go_to(bootstrap, login)
        self._servers = ["--bootstrap-server", bootstrap]
        if login:
            config = self.directory / "java-login.properties"
            config.write_text("".join(f"{k}={v}\n" for k, v in login.java().items()))
            self._servers += ["--command-config", str(config)]

    def tool(self, main_class, *arguments, stdin=None):
        """Runs one of Kafka's tools and returns what it said."""
        return run(self._java.command(main_class, *self._servers, *arguments), stdin).decode()

    def records(self, tag, count, partitions):
        return records.text_records(tag, count)

    def create(self, topic, partitions, replication):
        said = self.tool(_TOPICS, "--create", "--topic", topic, "--partitions", str(partitions),
                         "--replication-factor", str(replication))
        if f"Created topic {topic}." not in said:
            raise StepFailed(f"said {said!r}")

    def describe(self, topic):
        pattern = r"Partition: (\d+)\s+Leader: (\S+)\s+Replicas: (\S*)\s+Isr: (\S*)"
        said = self.tool(_TOPICS, "--describe", "--topic", topic)
        return [{"id": int(index), "leader": -1 if leader == "none" else int(leader),
                 "replicas": _ids(replicas), "isr": _ids(isr)}
                for index, leader, replicas, isr in re.findall(pattern, said)]

    def produce(self, topic, codec, batch):
        lines = b"".join(r["key"] + b"\t" + r["value"] + b"\n" for r in batch)
        self.tool(_PRODUCER, "--topic", topic, "--compression-codec", codec,
                  "--command-property", "acks=all",
                  "--command-property", "enable.idempotence=true",
                  "--reader-property", "parse.key=true", stdin=lines)

    def consume(self, topic, group, count, isolation="read_committed"):
        if self.group_options:  # The console consumer cannot send a pattern to the broker.
            return super().consume(topic, group, count, isolation)
        shown = [argument for name in ("partition", "offset", "key")
                 for argument in ("--formatter-property", f"print.{name}=true")]
        out = run(self._java.command(
            _CONSUMER, *self._servers, "--topic", topic, "--group", group,
            "--isolation-level", isolation, "--from-beginning", "--max-messages", str(count),
            "--timeout-ms", "30000", *shown))
        return [_parse(line) for line in out.splitlines()]

    def groups(self):
        return self.tool(_GROUPS, "--list").split()

    def group_offsets(self, group, topic):
        said = self.tool(_GROUPS, "--describe", "--group", group, "--offsets")
        rows = [line.split() for line in said.splitlines() if line.startswith(group)]
        for row in rows:
            if row[5] != "0":
                raise StepFailed(f"partition {row[2]} shows a lag of {row[5]}")
        return {int(row[2]): int(row[3]) for row in rows if row[1] == topic}

    def more_steps(self):
        return {"quorum-status": self._quorum_status,
                "quorum-replication": self._quorum_replication,
                "streams-word-count": self._word_count,
                "connect": lambda: connect.copy_files(self, self.directory)}

    def java_command(self, main_class, *arguments):
        """Returns the argv of a program of Apache Kafka, which can load the file connectors."""
        moved = Toolchain.pom.with_name("AppInfoParser.java")
        return self._java.with_program(moved).command(main_class, *arguments)

    def has_gaps(self, topic):
        """Whether partition 0 of a topic was compacted: few records are left of many."""
        said = run(self._java.command(
            _CONSUMER, *self._servers, "--topic", topic, "--partition", "0",
            "--offset", "earliest", "--timeout-ms", "2000",
            "--formatter-property", "print.offset=true"))
        offsets = [int(found) for found in re.findall(rb"^Offset:(\d+)", said, re.MULTILINE)]
        return bool(offsets) and 4 * len(offsets) < offsets[-1]

    def _quorum(self):
        """Returns (leader id, {id: voter}) as `describe --status` shows them."""
        said = self.tool(_QUORUM, "describe", "--status")
        fields = dict(re.findall(r"^(\w+):\s+(.*)$", said, re.MULTILINE))
        voters = {voter["id"]: voter for voter in json.loads(fields["CurrentVoters"])}
        leader = int(fields["LeaderId"])
        if leader not in voters or int(fields["LeaderEpoch"]) < 1 or \
                int(fields["HighWatermark"]) < 1:
            raise StepFailed(f"said {said!r}")
        return leader, voters

    def _quorum_status(self):
        leader, voters = self._quorum()
        without = [id for id, voter in voters.items() if not voter.get("endpoints")]
        if without:
            raise StepFailed(f"voters {without} have no endpoints")
        return f"node {leader} leads {len(voters)} voters"

    def _quorum_replication(self):
        leader, voters = self._quorum()
        said = self.tool(_QUORUM, "describe", "--replication", "--human-readable")
        # Times may be one word (-1) or more (12 ms ago): id, directory, log end, lag, times, role.
        lines = [line.split() for line in said.splitlines()]
        rows = {int(line[0]): line for line in lines if line and line[0].isdigit()}
        roles = {id: row[-1] for id, row in rows.items() if row[-1] != "Observer"}
        if roles != {id: "Leader" if id == leader else "Follower" for id in voters}:
            raise StepFailed(f"said {said!r}, the voters are {sorted(voters)}")
        behind = [row[0] for row in rows.values() if int(row[2]) < 1]
        if behind:
            raise StepFailed(f"nodes {behind} have no log end: {said!r}")
        return f"{len(rows)} rows"

    def _word_count(self):
        """Kafka Streams counts each word once, though it dies amid a transaction."""
        name = f"compat-words-{time.time_ns():x}"
        lines = [f"all w{i % 3} w{i % 7}" for i in range(40)]
        expected, words = [], collections.Counter()
        for word in " ".join(lines).split():
            words[word] += 1
            expected.append((word, str(words[word])))
        for topic in (name, f"{name}-counts"):
            self.create(topic, 3, 1)
        self.produce(name, "none", [{"key": str(i).encode(), "value": line.encode()}
                                    for i, line in enumerate(lines)])
        for die in (len(expected) // 2, 0):
            self.call("count", topic=name, target=f"{name}-counts", id=f"{name}-app", die=die,
                      count=len(expected), dir=str(self.directory / name))
        got = [(record["key"].decode(), record["value"].decode())
               for record in self.consume(f"{name}-counts", f"{name}-check", len(expected))]
        if sorted(got) != sorted(expected):
            raise StepFailed(f"{len(got)} results, not {len(expected)}: {sorted(got)}")
        self.tool(_TOPICS, "--delete", "--topic", f"{name}.*")
        return f"{len(expected)} words"

    def delete(self, topic):
        self.tool(_TOPICS, "--delete", "--topic", topic)
        deadline = time.monotonic() + 15
        while topic in self.tool(_TOPICS, "--list").split():
            if time.monotonic() > deadline:
                raise StepFailed(f"{topic} is still listed")


def dump_log(files):
    """Reads segment files with Kafka's DumpLogSegments; returns {file: record count}.

    Raises StepFailed if the tool fails or complains about any of them.
    """
    said = run(Toolchain.find().command(_DUMP, "--deep-iteration", "--print-data-log",
                                        "--files", ",".join(map(str, files))), timeout=120)
    counts, current = {}, None
    for line in said.split(b"\n"):
        if line.startswith(b"Dumping "):
            current = line[len(b"Dumping "):].decode().strip()
            counts[current] = 0
        elif re.match(rb"\| offset: \d+ ", line):
            counts[current] += 1
            if b"isValid: false" in line:
                raise StepFailed(f"{current}: {line[:120]}")
        elif re.match(rb"(Found \d|Non-consecutive|Mismatch|Could not|Index timestamp)", line) or \
                (line.startswith(b"baseOffset:") and b"isvalid: true" not in line):
            raise StepFailed(f"{current}: {line[:200].decode(errors='replace')}")
    return counts


def _ids(text):
    return [int(item) for item in text.split(",") if item]


def _parse(line):
    partition, offset, key, value = line.split(b"\t", 3)
    return {"partition": int(partition.split(b":")[1]), "offset": int(offset.split(b":")[1]),
            "key": key, "value": value, "headers": []}
