"""The steps with group.protocol=consumer (KIP-848), the same for every client that supports it.

Each step also describes its group, because a client may fall back to the classic protocol silently.
"""

import time
from typing import Any

from compat import records
from compat.clients import Confluent, Franz, Java
from compat.transactions import Batch, Transactions
from harness import group_wire
from harness.command import StepFailed
from harness.kafka import Client, Fields
from harness.report import Report

CONSUMER_CLIENTS = {f"{kind.name}-consumer": kind for kind in (Confluent, Franz, Java)}
PARTITIONS, RECORDS = 3, 30
LEFT_TEMPORARILY = -2


class ConsumerSession:
    """Runs the steps for one client. `helper` creates the topics and produces the records."""

    def __init__(self, client: Any, report: Report, helper: Any, replication: int) -> None:
        self._client, self._report, self._helper = client, report, helper
        self._replication, self._name = replication, f"{client.name}-consumer"
        self._prefix = f"compat-{self._name}-{time.time_ns():x}"
        self._topics: list[str] = []
        self._batches = self._epoch = 0

    def before_restart(self) -> None:
        for name, work in {"consume-group": self._consume_group, "pattern": self._pattern,
                           "static-member": self._static_member,
                           "transaction-offsets": self._transaction}.items():
            self._report.step(self._name, name, work)

    def after_restart(self) -> None:
        self._report.step(self._name, "resume", self._consume_group)
        self._report.step(self._name, "delete", self._delete)

    def _consume_group(self) -> str:
        """A member reads only the new records and leaves. The epoch rises, also over a restart."""
        group = self._consume("plain", self._produce("plain"))
        if group["GroupState"] != "Empty" or group["GroupEpoch"] <= self._epoch:
            raise StepFailed(f"the epoch was {self._epoch}, and the group is now {group}")
        self._epoch = group["GroupEpoch"]
        return f"epoch {self._epoch}"

    def _pattern(self) -> None:
        """The broker resolves the pattern. The member is static, so it can be described later."""
        self._produce("match-not")
        self._topic("match-2")
        group = self._consume("match-1", self._produce("match-1"), instance="one",
                              pattern=f"^{self._prefix}-match-[0-9]$")
        (member,) = group["Members"]
        topics = sorted(one["TopicName"] for one in member["TargetAssignment"]["TopicPartitions"])
        if not member["SubscribedTopicRegex"] or topics != [self._topic("match-1"),
                                                            self._topic("match-2")]:
            raise StepFailed(f"the member is {member}")

    def _static_member(self) -> None:
        """A restarted member takes over its partitions without a rebalance."""
        groups = [self._consume("static", self._produce("static"), instance="one")
                  for _ in range(2)]
        for group in groups:
            members = [(one["InstanceId"], one["MemberEpoch"]) for one in group["Members"]]
            if members != [("one", LEFT_TEMPORARILY)]:
                raise StepFailed(f"after the member has closed, the group is {group}")
        if groups[0]["GroupEpoch"] != groups[1]["GroupEpoch"]:
            raise StepFailed(f"the restart caused a rebalance: {groups}")

    def _transaction(self) -> str:
        self._client.group_options = {"protocol": "consumer"}
        steps = Transactions(self._client, self._helper, self._prefix, PARTITIONS,
                             self._replication)
        note = steps.before_restart()["transaction-offsets"]()
        self._topics += [f"{self._prefix}-source", f"{self._prefix}-target"]
        self._describe(f"{self._prefix}-source-group")
        return note

    def _delete(self) -> None:
        for topic in self._topics:
            self._helper.delete(topic)

    def _topic(self, name: str) -> str:
        topic = f"{self._prefix}-{name}"
        if topic not in self._topics:
            self._helper.create(topic, PARTITIONS, self._replication)
            self._topics.append(topic)
        return topic

    def _produce(self, name: str) -> Batch:
        self._batches += 1
        batch: Batch = self._helper.records(f"batch{self._batches}", RECORDS, PARTITIONS)
        self._helper.produce(self._topic(name), "none", batch)
        return batch

    def _consume(self, name: str, expected: Batch, **options: str) -> Fields:
        """Reads a topic in a group of the same name, and returns the group's description."""
        topic = self._topic(name)
        self._client.group_options = {"protocol": "consumer", **options}
        fault = records.check(self._client.consume(topic, topic, len(expected)), expected)
        if fault:
            raise StepFailed(fault)
        if "instance" in options and isinstance(self._client, Franz):
            self._release(topic)
        return self._describe(topic)

    def _release(self, group: str) -> None:
        """Leaves for franz-go 1.22: its own leave lacks the instance id, and Kafka rejects it."""
        with Client(group_wire.coordinator(self._client.bootstrap.split(","), group)) as client:
            (member,) = group_wire.describe(client, group)["Members"]
            client.call("ConsumerGroupHeartbeat", 1, {
                "GroupId": group, "MemberId": member["MemberId"],
                "InstanceId": member["InstanceId"], "MemberEpoch": LEFT_TEMPORARILY})

    def _describe(self, group: str) -> Fields:
        with Client(group_wire.coordinator(self._client.bootstrap.split(","), group)) as client:
            return group_wire.describe(client, group)
