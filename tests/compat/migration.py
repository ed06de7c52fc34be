"""Rolls a group of Kafka's VerifiableConsumers to the consumer protocol and back, under load and
while its coordinator is killed. The consumers' event logs are checked afterwards."""

import collections
import contextlib
import json
import pathlib
import subprocess
import time
from collections.abc import Callable

from harness import group_wire, kafka_wire
from harness.cluster import Cluster
from harness.command import StepFailed
from harness.kafka import Client, Fields
from harness.toolchains import Java

SETTINGS = group_wire.QUICK_GROUPS | {"group.consumer.heartbeat.interval.ms": 500,
                                      "offsets.topic.num.partitions": 3}
_CONSUMERS, _PARTITIONS = 6, 12
_KILL_EVERY_S, _DOWN_S = 20, 2
_ROLL_EVERY_S = 5  # At this pace, each direction includes a kill while the group is mixed.
_DEADLINE_S = 120


def check_owners(events: list[Fields]) -> None:
    """No partition is assigned to a consumer before its previous owner has given it up."""
    owners: dict[int, str] = {}
    for event in events:
        who = event["consumer"]
        indexes = [part["partition"] for part in event.get("partitions", [])]
        if event["name"] == "partitions_assigned":
            for index in indexes:
                if owners.setdefault(index, who) != who:
                    raise StepFailed(f"{owners[index]} still owns partition {index}: {event}")
        elif event["name"] in ("partitions_revoked", "shutdown_complete"):
            released = indexes if event["name"] == "partitions_revoked" else list(owners)
            owners = {index: owner for index, owner in owners.items()
                      if owner != who or index not in released}


def check_offsets(events: list[Fields], ends: dict[int, int]) -> None:
    """Every record was consumed, and no read or commit is behind a confirmed commit."""
    read: dict[int, int] = collections.defaultdict(int)
    committed: dict[int, int] = collections.defaultdict(int)
    for event in events:
        if event["name"] == "records_consumed":
            for part in event["partitions"]:
                index, first, end = part["partition"], part["minOffset"], part["maxOffset"] + 1
                if first > read[index] or part["count"] != end - first:
                    raise StepFailed(f"records were skipped after {read[index]}: {event}")
                if first < committed[index]:
                    raise StepFailed(f"a read is behind the commit {committed[index]}: {event}")
                read[index] = max(read[index], end)
        elif event["name"] == "offsets_committed" and event["success"]:
            for part in event["offsets"]:
                advance(committed, part["partition"], part["offset"], event["consumer"])
    if read != ends:
        raise StepFailed(f"consumed up to {dict(read)}, but the partitions end at {ends}")


def advance(committed: dict[int, int], index: int, offset: int, source: str) -> None:
    if offset < committed.get(index, -1):
        raise StepFailed(f"the committed offset of partition {index} went back from "
                         f"{committed[index]} to {offset} ({source})")
    committed[index] = offset


def events_in(log: pathlib.Path) -> list[Fields]:
    return [json.loads(line) | {"consumer": log.stem}
            for line in log.read_text().split("\n")[:-1] if line.startswith("{")]


class Migration(contextlib.ExitStack):
    """One run, with a topic and a group called `name`. Its processes end with the context."""

    def __init__(self, cluster: Cluster, name: str) -> None:
        super().__init__()
        self._cluster, self._name = cluster, name
        self._running: dict[subprocess.Popen[bytes], pathlib.Path] = {}
        self._logs: list[pathlib.Path] = []
        self._committed: dict[int, int] = {}
        self._type: str | None = None
        self._kill_at = self._restart_at = float("inf")
        self._kills = 0

    def run(self) -> str:
        """Returns a summary."""
        cluster = self._cluster
        kafka_wire.create_topic(cluster.addresses[0], self._name, _PARTITIONS, 3,
                                {"min.insync.replicas": 2})
        producer = self._start("VerifiableProducer", "producer", "--throughput", "50",
                               "--repeating-keys", "101")
        consumers = [self._consumer(number, "classic") for number in range(_CONSUMERS)]
        self._wait("the first records", lambda: all(map(self._has_consumed, consumers)))
        self._kill_at = time.monotonic() + _KILL_EVERY_S
        for protocol in ("consumer", "classic"):
            for number, old in enumerate(consumers):
                consumers[number] = self._replace(old, number, protocol)
        self._kill_at = float("inf")
        self._wait("all nodes", lambda: len(cluster.pids) == len(cluster.nodes))
        cluster.wait_ready()
        # A commit that failed in the last rebalance is only repeated if more records follow.
        before = dict(self._committed)
        self._wait("commits", lambda: all(self._committed[i] > at for i, at in before.items()))
        self._stop(producer)
        self._wait("the last commits", lambda: self._committed == group_wire.end_offsets(
            cluster.addresses, self._name, _PARTITIONS))
        self._stop(*consumers)
        events = sorted((event for log in self._logs for event in events_in(log)),
                        key=lambda event: int(event["timestamp"]))
        check_owners(events)
        check_offsets(events, self._committed)
        if self._kills < 2:
            raise StepFailed(f"the coordinator was killed only {self._kills} times")
        return f"{sum(self._committed.values())} records, {self._kills} kills of the coordinator"

    def _replace(self, old: subprocess.Popen[bytes], number: int,
                 protocol: str) -> subprocess.Popen[bytes]:
        earliest = time.monotonic() + _ROLL_EVERY_S
        self._stop(old)
        new = self._consumer(number, protocol)
        self._wait(f"records at consumer {number} ({protocol})", lambda: self._has_consumed(new))
        expected = protocol if number == _CONSUMERS - 1 else "consumer"
        self._wait(f"the group type {expected}",
                   lambda: self._type == expected and time.monotonic() > earliest)
        return new

    def _start(self, tool: str, label: str, *arguments: str) -> subprocess.Popen[bytes]:
        log = self._cluster.directory / f"{self._name}-{label}.log"
        with log.open("wb") as out, log.with_suffix(".err").open("wb") as errors:
            process = self.enter_context(subprocess.Popen(Java.find().command(
                f"org.apache.kafka.tools.{tool}", "--bootstrap-server", self._cluster.bootstrap,
                "--topic", self._name, *arguments), stdout=out, stderr=errors))
        self.callback(process.kill)
        self._running[process] = log
        return process

    def _consumer(self, number: int, protocol: str) -> subprocess.Popen[bytes]:
        static = ["--group-instance-id", f"instance-{number}"] if self._name == "static" else []
        process = self._start("VerifiableConsumer", f"{len(self._logs)}-{protocol}",
                              "--group-id", self._name, "--group-protocol", protocol, *static)
        self._logs.append(self._running[process])
        return process

    def _has_consumed(self, process: subprocess.Popen[bytes]) -> bool:
        return '"minOffset"' in self._running[process].read_text()

    def _stop(self, *processes: subprocess.Popen[bytes]) -> None:
        for process in processes:
            del self._running[process]
            process.terminate()
        self._wait("a client to close", lambda: all(p.poll() is not None for p in processes))

    def _wait(self, what: str, condition: Callable[[], bool]) -> None:
        """Watches the group, and kills and restarts nodes on schedule, until a condition holds."""
        deadline = time.monotonic() + _DEADLINE_S
        while not condition():
            for process, log in self._running.items():
                if process.poll() is not None:
                    raise StepFailed(f"{log.stem} exited: "
                                     f"{log.with_suffix('.err').read_text()[-2000:]}")
            if time.monotonic() > deadline:
                raise StepFailed(f"{self._name}: timed out waiting for {what}")
            if time.monotonic() > self._restart_at:
                self._restart_at = float("inf")
                self._cluster.launch()
            elif self._restart_at == float("inf"):
                for node in self._cluster.nodes:
                    if node.process.poll() is not None:
                        raise StepFailed(f"node {node.node_id} exited: {node.log_tail()}")
            if address := group_wire.find_coordinator(self._cluster.addresses, self._name):
                self._observe(address)
                if time.monotonic() > self._kill_at:
                    self._kill(self._cluster.addresses.index(address))
            time.sleep(0.2)

    def _observe(self, address: str) -> None:
        with Client(address) as client:
            self._type = group_wire.group_type(client, self._name)
            # Consumers also set RequireStable when they look up where to resume.
            response = client.call("OffsetFetch", 7, {
                "GroupId": self._name, "RequireStable": True,
                "Topics": [{"Name": self._name, "PartitionIndexes": list(range(_PARTITIONS))}]})
        for part in [] if response["ErrorCode"] else response["Topics"][0]["Partitions"]:
            if not part["ErrorCode"]:
                advance(self._committed, part["PartitionIndex"], part["CommittedOffset"],
                        f"OffsetFetch after {self._kills} kills")

    def _kill(self, index: int) -> None:
        self._cluster.kill(index)
        self._cluster.nodes[index].process.wait()
        self._kills += 1
        now = time.monotonic()
        self._kill_at, self._restart_at = now + _KILL_EVERY_S, now + _DOWN_S
