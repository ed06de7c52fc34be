"""Programs that Apache Kafka tests itself with, against a cluster started here.

compaction: LogCompactionTester writes some keys again and again, deletes some, and compares what it
reads with what it wrote, and how much was left out. DumpLogSegments then reads every segment and
index of the compacted logs.

copiers: TransactionalMessageCopier copies a topic in transactions, one process a partition, while
every 20 seconds one of three nodes is killed: the leader of a partition, the coordinator of
transactions, the active controller, and so on in turn. The copy has each record once.

streams-classic: Kafka Streams counts words, exactly once, under the same kills.

migration: six VerifiableConsumers roll from the classic protocol to the consumer protocol and back,
while the group's coordinator is killed every 20 seconds. No record is skipped, no partition has two
owners, and no committed offset goes back.
"""

import collections
import json
import pathlib
import re
import subprocess
import tempfile
import threading
import time

import pytest

from compat import migration
from compat.clients.java import Java as JavaClient
from compat.clients.java import dump_log
from harness.cluster import Cluster
from harness.command import BINARY, StepFailed, run
from harness.quorate_peer import QuorateCluster
from harness.toolchains import Java

_COMPACTION = "org.apache.kafka.tools.LogCompactionTester"
_COPIER = "org.apache.kafka.tools.TransactionalMessageCopier"

# Segments and pauses small enough that a short test is compacted.
_SOON = {"log.segment.bytes": 1 << 20, "log.cleaner.backoff.ms": 200,
         "log.cleaner.min.cleanable.ratio": 0.01, "log.index.interval.bytes": 4096}
_PARTITIONS = 3
_KILL_EVERY_S = 20
_LINES_A_SECOND = 100
_BATCH = 30_000
pytestmark = pytest.mark.slow


@pytest.fixture
def cluster(request, fixture):
    return QuorateCluster(BINARY, getattr(request, "param", 3), extra=_SOON,
                          parent_dir=fixture.directory).start()


@pytest.fixture
def seconds(short):
    return 25 if short else 600


@pytest.mark.parametrize("cluster", [1], indirect=True)
def test_compaction(cluster: Cluster) -> None:
    """LogCompactionTester, then DumpLogSegments."""
    said = run(Java.find().command(
        _COMPACTION, "--bootstrap-server", cluster.bootstrap, "--messages", "200000",
        "--duplicates", "20", "--percent-deletes", "10", "--topics", "2", "--sleep", "10",
        "--compression-type", "none"), timeout=300).decode()
    found = re.search(r"([\d.]+)% reduction", said)
    if not found:
        raise StepFailed(f"no reduction: {said[-500:]}")
    print(f"PASS compaction: {found[0]}", flush=True)
    if float(found[1]) < 50:
        raise StepFailed(f"hardly anything was left out: {found[0]}")
    logs = [path for path in cluster.nodes[0].data_dir.glob("log-cleaner-test-*/*")
            if path.suffix in (".log", ".index", ".timeindex")]
    print(f"PASS dump-log: {sum(dump_log(logs).values())} records in {len(logs)} files", flush=True)


class Killer(threading.Thread):
    """Kills and restarts one node after the other until it is told to stop."""

    def __init__(self, cluster: Cluster, binary: str, topic: str):
        super().__init__(daemon=True)
        self._cluster, self._binary, self._topic = cluster, binary, topic
        self._done, self._ended = threading.Event(), threading.Event()
        self.kills: collections.Counter[str] = collections.Counter()

    def summary(self) -> str:
        """How often what was killed."""
        return ", ".join(f"{count} of the {name}" for name, count in self.kills.items())

    def stop(self) -> None:
        """Returns once all nodes run."""
        self._done.set()
        self._ended.wait()
        self._cluster.wait_ready()

    def run(self) -> None:
        victims = [("leader", self._leader), ("coordinator", self._coordinator),
                   ("controller", self._controller)]
        turn = 0
        while not self._done.wait(_KILL_EVERY_S):
            name, find = victims[turn % len(victims)]
            turn += 1
            index = find()
            self._cluster.kill(index)
            self._cluster.nodes[index].process.wait()
            self.kills[name] += 1
            self._done.wait(2)
            self._cluster.launch()
        self._ended.set()
        threading.Event().wait()  # the servers die with the thread that started them

    def _ask(self, *words: str) -> str:
        return subprocess.run([self._binary, *words, "--bootstrap-server", self._cluster.bootstrap],
                              capture_output=True, text=True, timeout=60, check=False).stdout

    def _node(self, pattern: str, text: str) -> int:
        found = re.search(pattern, text)
        return int(found[1]) - 1 if found else 0

    def _leader(self) -> int:
        return self._node(r'"leader": (\d)',
                          self._ask("topic", "describe", self._topic, "-o", "json"))

    def _coordinator(self) -> int:
        return self._node(r'"leader": (\d)',
                          self._ask("topic", "describe", "__transaction_state", "-o", "json"))

    def _controller(self) -> int:
        return self._node(r'"leader_id": (\d)', self._ask("quorum", "status", "-o", "json"))


def _copy_once(cluster: Cluster, batch: int) -> None:
    """One process a partition copies to the end of it."""
    running = [subprocess.Popen(Java.find().command(
        _COPIER, "--broker-list", cluster.bootstrap, "--input-topic", "original",
        "--input-partition", str(partition), "--output-topic", "copied", "--transactional-id",
        f"copier-{partition}", "--consumer-group", f"copiers-{partition}", "--transaction-size",
        str(batch), "--transaction-timeout", "20000", "--enable-random-aborts"),
        stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        for partition in range(_PARTITIONS)]
    for partition, process in enumerate(running):
        said, _ = process.communicate(timeout=400)
        # A commit whose answer is lost ends it; the next one goes on from the committed offset.
        if process.returncode != 0:
            last = said.strip().splitlines()[-1:] or ["without a word"]
            print(f"copier {partition} ends with {process.returncode}: {last[0][:200]}", flush=True)


def test_copiers(cluster: Cluster, seconds: int) -> None:
    """Copies what is written meanwhile until the time is up, then compares."""
    quorate = BINARY
    for topic in ("original", "copied"):
        run([quorate, "topic", "create", topic, "-p", str(_PARTITIONS), "-r", "3", "-c",
             "min.insync.replicas=2", "--bootstrap-server", cluster.bootstrap])
    killer = Killer(cluster, quorate, topic="copied")
    killer.start()
    end = time.monotonic() + seconds
    written = rounds = 0
    while time.monotonic() < end or written == 0:
        lines = b"".join(b"%d:%d\n" % (i, i) for i in range(written, written + _BATCH))
        run([quorate, "produce", "original", "--bootstrap-server", cluster.bootstrap, "--property",
             "parse.key=true", "--property", "key.separator=:", "-X", "enable.idempotence=true",
             "-X", "message.timeout.ms=120000"], lines, timeout=180)
        written += _BATCH
        _copy_once(cluster, 200)
        rounds += 1
    killer.stop()
    for _ in range(5):  # what the last kills left
        _copy_once(cluster, 200)
    said = run([quorate, "consume", "copied", "--from-beginning", "--exit-at-end",
                "--bootstrap-server", cluster.bootstrap], timeout=300)
    found = collections.Counter(said.split())
    twice = sum(count > 1 for count in found.values())
    missing = sum(b"%d" % i not in found for i in range(written))
    if twice or missing or len(found) != written:
        raise StepFailed(f"{written} records: {missing} missing, {twice} twice, {len(found)} there")
    print(f"PASS copiers: {written} records in {rounds} rounds, each there once; kills: "
          f"{killer.summary()}")


def test_streams(cluster: Cluster, seconds: int) -> None:
    """Each word is there with each of its counts, once."""
    quorate = BINARY
    for topic in ("lines", "counts"):
        run([quorate, "topic", "create", topic, "-p", str(_PARTITIONS), "-r", "3", "-c",
             "min.insync.replicas=2", "--bootstrap-server", cluster.bootstrap])
    lines = seconds * _LINES_A_SECOND
    with tempfile.TemporaryDirectory() as directory:
        program = JavaClient(cluster.bootstrap, pathlib.Path(directory)).argv
        options = {"bootstrap": cluster.bootstrap, "topic": "lines", "target": "counts",
                   "id": "words", "die": 0, "count": 2 * lines, "dir": directory + "/state",
                   "replication": "3", "seconds": seconds + 120}
        with subprocess.Popen([*program, "count", json.dumps(options)],
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as process:
            killer = Killer(cluster, quorate, topic="counts")
            killer.start()
            begin = time.monotonic()
            for second in range(seconds):
                run([quorate, "produce", "lines", "--bootstrap-server", cluster.bootstrap, "-X",
                     "enable.idempotence=true", "-X", "message.timeout.ms=120000"],
                    b"".join(b"all w%d\n" % (i % 7) for i in range(_LINES_A_SECOND)), timeout=180)
                time.sleep(max(0.0, begin + second + 1 - time.monotonic()))
            killer.stop()
            said, _ = process.communicate(timeout=seconds + 180)
    expected = {f"all {i}" for i in range(1, lines + 1)}
    for word in range(7):
        times = seconds * len(range(word, _LINES_A_SECOND, 7))
        expected |= {f"w{word} {i}" for i in range(1, times + 1)}
    found = run([quorate, "consume", "counts", "--from-beginning", "--exit-at-end", "--property",
                 "print.key=true", "--property", "key.separator= ", "--bootstrap-server",
                 cluster.bootstrap], timeout=300).decode().splitlines()
    if sorted(found) != sorted(expected):
        raise StepFailed(f"{len(found)} counts, {len(set(found))} different, {len(expected)} "
                         f"expected; Streams said {said[-300:].decode(errors='replace')}")
    print(f"PASS streams: {len(found)} counts, each there once; kills: {killer.summary()}")


@pytest.mark.parametrize("members", ["dynamic", "static"])
def test_migration(members):
    with (QuorateCluster(BINARY, 3, extra=_SOON | migration.SETTINGS) as cluster,
          migration.Migration(cluster, members) as one):
        print(one.run())
