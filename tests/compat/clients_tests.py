"""Each stock client creates, produces, consumes and transacts, and resumes after a restart.

Kafka's DumpLogSegments reads what it wrote. Clients named *-consumer use group.protocol=consumer.
"""

import dataclasses
import os
import time

import pytest

from compat import group_tools, records
from compat.clients import CLIENTS, Confluent, java
from compat.consumer_protocol import CONSUMER_CLIENTS, ConsumerSession
from compat.transactions import Transactions
from harness.command import StepFailed
from harness.group_wire import QUICK_GROUPS
from harness.report import Report
from harness.wal import await_segments

CLASSIC_CLIENTS = {kind.name: kind for kind in CLIENTS}
SETTINGS = {"log.cleaner.backoff.ms": 200, **QUICK_GROUPS}
CODECS = ["none", "gzip", "snappy", "lz4", "zstd"]
PARTITIONS = 3
RECORDS_PER_CODEC = 120
RECORDS_AFTER_RESTART = 60


@dataclasses.dataclass(eq=False)
class Session:
    """One client's way through the steps."""

    client: object
    report: Report
    helper: object  # creates and deletes topics for a client that cannot
    replication: int

    def __post_init__(self):
        stamp = f"{int(time.time()):x}{os.getpid():x}"
        self.topic = f"compat-{self.client.name}-{stamp}"
        self.group = f"group-{self.client.name}-{stamp}"
        self.produced = []
        self.transactions = Transactions(self.client, self.helper, self.topic, PARTITIONS,
                                         self.replication)

    def _step(self, name, work):
        return self.report.step(self.client.name, name, work)

    def _admin_step(self, name, *arguments):
        """Runs create or delete, by the helper if the client cannot."""
        if not self._step(name, lambda: getattr(self.client, name)(*arguments)):
            getattr(self.helper, name)(*arguments)

    def before_restart(self):
        """Create, describe, produce with each codec, consume all of it by group, transactions."""
        self._admin_step("create", self.topic, PARTITIONS, self.replication)
        self._step("describe", self._describe)
        for codec in CODECS:
            self._step(f"produce-{codec}", lambda codec=codec: self._produce(
                codec, codec, RECORDS_PER_CODEC))
        self._step("consume-group", lambda: self._consume(self.produced))
        for name, work in self.transactions.before_restart().items():
            self._step(name, work)

    def after_restart(self):
        """Produce more, resume where the group was, look at the group, what else the client has
        to show, delete the topic."""
        before = len(self.produced)
        self._step("produce-again", lambda: self._produce(
            "again", "none", RECORDS_AFTER_RESTART))
        self._step("resume", lambda: self._consume(self.produced[before:]))
        self._step("group-list", self._group_list)
        self._step("group-offsets", self._group_offsets)
        for name, work in {**self.transactions.after_restart(),
                           **self.client.more_steps()}.items():
            self._step(name, work)
        self._admin_step("delete", self.topic)

    def _describe(self):
        partitions = self.client.describe(self.topic)
        if sorted(p["id"] for p in partitions) != list(range(PARTITIONS)):
            raise StepFailed(f"partitions {partitions}")
        for partition in partitions:
            if partition["leader"] not in partition["isr"] or \
                    len(partition["replicas"]) != self.replication:
                raise StepFailed(f"partition {partition}")

    def _produce(self, tag, codec, count):
        batch = self.client.records(tag, count, PARTITIONS)
        self.client.produce(self.topic, codec, batch)
        self.produced += batch

    def _consume(self, expected):
        consumed = self.client.consume(self.topic, self.group, len(expected))
        fault = records.check(consumed, expected)
        if fault:
            raise StepFailed(fault)
        return f"{len(consumed)} records"

    def _group_list(self):
        if self.group not in self.client.groups():
            raise StepFailed(f"{self.group} is not listed")

    def _group_offsets(self):
        offsets = self.client.group_offsets(self.group, self.topic)
        if sum(offsets.values()) != len(self.produced):
            raise StepFailed(f"committed {offsets}, produced {len(self.produced)} records")


@pytest.mark.parametrize("name", CLASSIC_CLIENTS)
def test_classic_client(report, new_cluster, tmp_path, name):
    with new_cluster(extra=SETTINGS) as cluster:
        session = Session(CLASSIC_CLIENTS[name](cluster.bootstrap, tmp_path), report,
                          Confluent(cluster.bootstrap, tmp_path), 1)
        session.before_restart()
        await_segments(cluster.nodes[0].data_dir)
        segments = sorted(cluster.nodes[0].data_dir.glob(f"{session.topic}-[0-9]*/*.log"))
        assert sum(java.dump_log(segments).values()) == len(session.produced)
        cluster.restart()
        session.after_restart()


@pytest.mark.parametrize(("name", "nodes"), [
    *((name, 1) for name in CONSUMER_CLIENTS if name != "java-consumer"),
    *(pytest.param(name, 3, marks=pytest.mark.slow) for name in CONSUMER_CLIENTS)])
def test_consumer_protocol(report, new_cluster, tmp_path, name, nodes):
    with new_cluster(nodes, extra=SETTINGS) as cluster:
        session = ConsumerSession(CONSUMER_CLIENTS[name](cluster.bootstrap, tmp_path), report,
                                  Confluent(cluster.bootstrap, tmp_path), nodes)
        session.before_restart()
        cluster.restart()
        session.after_restart()


@pytest.mark.slow
def test_group_tools(report, new_cluster, tmp_path, pytestconfig):
    """Kafka's group tools print what group_tools.txt has, and decode all that groups store."""
    with new_cluster(3, extra=SETTINGS) as cluster:
        ConsumerSession(CONSUMER_CLIENTS["confluent-kafka-consumer"](cluster.bootstrap, tmp_path),
                        report, Confluent(cluster.bootstrap, tmp_path), 3).before_restart()
        group_tools.GroupTools(cluster.bootstrap, 3).run(
            report, pytestconfig.option.record and cluster.name == "kafka")
        group_tools.decode_offsets([node.data_dir for node in cluster.nodes])
