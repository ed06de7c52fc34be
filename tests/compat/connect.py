"""Kafka Connect in distributed mode: a file goes into a topic exactly once, and out of it again.

Its state is in three compacted topics. The worker is killed once they have been compacted, and the
next one goes on with all connectors, where they were.
"""

import contextlib
import json
import pathlib
import subprocess
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator
from typing import Any

from harness.command import StepFailed
from harness.ports import free_ports
from harness.wait import eventually

_WORKER = "org.apache.kafka.connect.cli.ConnectDistributed"
_LINES = 200
_MORE = 10
Config = dict[str, str]


class Worker:
    """One worker process, with the state topics of `name`."""

    def __init__(self, command: Callable[..., list[str]], bootstrap: str, directory: pathlib.Path,
                 name: str):
        self._port = free_ports(1)[0]
        text = "org.apache.kafka.connect.storage.StringConverter"
        settings = {
            "bootstrap.servers": bootstrap, "group.id": name, "key.converter": text,
            "value.converter": text, "listeners": f"http://127.0.0.1:{self._port}",
            "exactly.once.source.support": "enabled", "offset.flush.interval.ms": "200",
            "scheduled.rebalance.max.delay.ms": "0", "offset.storage.partitions": "1"}
        for kind in ("config", "offset", "status"):
            settings |= {f"{kind}.storage.topic": f"{name}-{kind}",
                         f"{kind}.storage.replication.factor": "1",
                         f"{kind}.storage.segment.ms": "100",
                         f"{kind}.storage.min.cleanable.dirty.ratio": "0.01"}
        file = directory / f"{name}.properties"
        file.write_text("".join(f"{key}={value}\n" for key, value in settings.items()))
        self._log = directory / f"{name}.log"
        with open(self._log, "ab") as log:
            self._process = subprocess.Popen(command(_WORKER, str(file)), stdout=log,
                                             stderr=subprocess.STDOUT, start_new_session=True)

    def kill(self) -> None:
        """Ends it without a word to anybody."""
        self._process.kill()
        self._process.wait()

    def ask(self, path: str, body: Config | None = None) -> Any:
        """Returns the answer of its REST interface; None while it does not answer."""
        if self._process.poll() is not None:
            raise StepFailed(f"the worker ended: {self._log.read_text()[-300:]}")
        request = urllib.request.Request(
            f"http://127.0.0.1:{self._port}/{path}", method="PUT" if body else "GET",
            data=json.dumps(body).encode() if body else None,
            headers={"Content-Type": "application/json"})
        try:
            with urllib.request.urlopen(request, timeout=10) as answer:
                return json.load(answer)
        except (OSError, urllib.error.HTTPError):
            return None

    def running(self, connector: str) -> bool:
        """Whether the connector and its task run; StepFailed if the task has failed."""
        status = self.ask(f"connectors/{connector}/status") or {}
        tasks = status.get("tasks", [])
        for task in tasks:
            if task["state"] == "FAILED":
                raise StepFailed(f"{connector}: {task.get('trace', '')[:300]}")
        return bool(tasks) and all(task["state"] == "RUNNING" for task in tasks)


def copy_files(client: Any, directory: pathlib.Path) -> str:
    """The step. `client` is the Java tools, with `java_command` and `offsets_left`."""
    name = f"compat-connect-{time.time_ns():x}"
    source, sink = directory / f"{name}.in", directory / f"{name}.out"
    files = "org.apache.kafka.connect.file.FileStream"
    connectors: dict[str, Config] = {
        "source": {"connector.class": f"{files}SourceConnector", "file": str(source),
                   "topic": name, "exactly.once.support": "required"},
        "sink": {"connector.class": f"{files}SinkConnector", "file": str(sink), "topics": name,
                 "value.converter": "org.apache.kafka.connect.json.JsonConverter",
                 "value.converter.schemas.enable": "false", "errors.tolerance": "all",
                 "errors.deadletterqueue.topic.name": f"{name}-dead",
                 "errors.deadletterqueue.topic.replication.factor": "1"}}
    client.create(name, 1, 1)
    expected = []

    def write(count: int) -> None:
        with open(source, "a", encoding="utf-8") as file:
            for number in range(len(expected), len(expected) + count):
                file.write(f'"line {number}"\n')
                expected.append(f"line {number}")
            file.write("{no json\n")

    def copied() -> bool:
        return sink.exists() and sink.read_text(encoding="utf-8").splitlines() == expected

    @contextlib.contextmanager
    def worker() -> Iterator[Worker]:
        process = Worker(client.java_command, client.bootstrap, directory, name)
        try:
            # The JVM scans all plugins first, which asks nothing of the broker.
            eventually(lambda: process.ask("connector-plugins"), "the worker's start", 120)
            yield process
        finally:
            process.kill()

    write(_LINES)
    with worker() as first:
        for connector, config in connectors.items():
            eventually(lambda c=connector, f=config: first.ask(f"connectors/{c}/config", f),
                       f"making the {connector}", 60)
        eventually(copied, "the first lines", 60)
        for _ in range(_MORE):  # so that there is something to compact
            write(1)
            eventually(copied, "a line more", 60)
        eventually(lambda: client.has_gaps(f"{name}-offset"), "a compaction of its offsets", 60)
    write(_LINES)
    with worker() as second:
        for connector in connectors:
            eventually(lambda c=connector: second.running(c), f"the {connector} of before", 60)
        eventually(copied, "the last lines", 60)
    records = client.consume(name, f"{name}-check", len(expected) + _MORE + 2)
    dead = client.consume(f"{name}-dead", f"{name}-check", _MORE + 2)
    if (len(records) != len(expected) + _MORE + 2
            or {record["value"] for record in dead} != {b"{no json"}):
        raise StepFailed(f"{len(records)} records and {len(dead)} dead letters")
    return f"{len(expected)} lines, {len(dead)} dead letters"
