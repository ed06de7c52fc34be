"""Requests about share groups (KIP-932), and a minimal share consumer of one partition."""

import base64
from collections.abc import Iterable

from harness import group_wire
from harness.kafka import Client, Fields
from harness.kafka_wire import WireError
from harness.wait import check, eventually

STATE_TOPIC = "__share_group_state"
ACCEPT, RELEASE, REJECT = 1, 2, 3
GROUP_RESOURCE = 32
# Broker settings with which an assignment arrives within a second.
QUICK_GROUPS = {f"group.{kind}.{key}": value for kind in ("share", "streams") for key, value in {
    "heartbeat.interval.ms": 500, "min.heartbeat.interval.ms": 100,
    "assignment.interval.ms": 0}.items()} | {"group.streams.initial.rebalance.delay.ms": 0}


def state_topic(nodes: int) -> dict[str, int]:
    """Returns broker settings for a state topic of one partition that fits the cluster."""
    return {"share.coordinator.state.topic.num.partitions": 1,
            "share.coordinator.state.topic.replication.factor": min(3, nodes),
            "share.coordinator.state.topic.min.isr": min(2, nodes)}


def coordinator_key(group: str, topic_id: bytes, partition: int) -> str:
    return f"{group}:{base64.urlsafe_b64encode(topic_id).decode().rstrip('=')}:{partition}"


def configure(addresses: list[str], group: str, configs: dict[str, object]) -> None:
    """Sets group configs, and waits until every broker has them."""
    resource = {"ResourceType": GROUP_RESOURCE, "ResourceName": group}
    wanted = {name: str(value) for name, value in configs.items()}
    with Client(addresses[0]) as client:
        (result,) = client.call("IncrementalAlterConfigs", 1, {"Resources": [{
            **resource, "Configs": [{"Name": name, "Value": value}
                                    for name, value in wanted.items()]}]})["Responses"]
    if result["ErrorCode"]:
        raise WireError(f"configure {group}: {result}")

    def has_them(address: str) -> bool:
        with Client(address) as client:
            (found,) = client.call("DescribeConfigs", 1, {"Resources": [
                {**resource, "ConfigurationKeys": list(wanted)}]})["Results"]
        return {one["Name"]: one["Value"] for one in found["Configs"]} == wanted
    eventually(lambda: all(map(has_them, addresses)), f"the configs of {group}", 60)


def progress(addresses: list[str], group: str, topic: str) -> tuple[int, int]:
    """Returns the group's start offset and lag in partition 0."""
    def ask() -> tuple[int, int]:
        with Client(group_wire.coordinator(addresses, group)) as client:
            (found,) = client.call("DescribeShareGroupOffsets", 1, {"Groups": [{
                "GroupId": group, "Topics": [{"TopicName": topic, "Partitions": [0]}]}]})["Groups"]
        check(not found["ErrorCode"], found)
        (part,) = found["Topics"][0]["Partitions"]
        check(not part["ErrorCode"], found)
        return part["StartOffset"], part["Lag"]
    found: tuple[int, int] = eventually(ask, f"the offsets of {group}", 60)
    return found


def acquired(response: Fields) -> dict[int, int]:
    """Returns the delivery count of each offset that a ShareFetch has acquired."""
    return {offset: one["DeliveryCount"] for topic in response["Responses"]
            for part in topic["Partitions"] for one in part["AcquiredRecords"]
            for offset in range(one["FirstOffset"], one["LastOffset"] + 1)}


class ShareMember:
    """Joins a share group, and consumes partition 0 of a topic. Any error is a failure."""

    def __init__(self, addresses: list[str], group: str, topic: str, name: str = "first") -> None:
        self._who = {"GroupId": group, "MemberId": name}
        self._coordinator = Client(group_wire.coordinator(addresses, group))
        self._epoch = self._session_epoch = 0
        self.heartbeat(SubscribedTopicNames=[topic])
        eventually(self._is_assigned, f"{group} to assign {topic}", 60)
        metadata = self._coordinator.call("Metadata", 12, {"Topics": [{"Name": topic}]})
        self._topic_id = metadata["Topics"][0]["TopicId"]
        leader = next(part["LeaderId"] for part in metadata["Topics"][0]["Partitions"]
                      if part["PartitionIndex"] == 0)
        self._leader = Client(next(f"{one['Host']}:{one['Port']}" for one in metadata["Brokers"]
                                   if one["NodeId"] == leader))

    def heartbeat(self, **fields: object) -> None:
        self._epoch = _checked(self._coordinator.call("ShareGroupHeartbeat", 1, {
            **self._who, "MemberEpoch": self._epoch, **fields}))["MemberEpoch"]

    def fetch(self, max_records: int = 500, wait_ms: int = 500) -> dict[int, int]:
        """Returns the delivery count of each acquired offset."""
        return acquired(self._call("ShareFetch", [], MaxWaitMs=wait_ms, MinBytes=1,
                                   MaxRecords=max_records, BatchSize=max_records))

    def acquire(self, records: int) -> dict[int, int]:
        """Fetches until the member has got at least this many more records."""
        counts: dict[int, int] = {}

        def has_enough() -> bool:
            counts.update(self.fetch(records - len(counts)))
            return check(len(counts) >= records, f"only {sorted(counts)}")
        eventually(has_enough, f"{records} records", 30)
        return counts

    def acknowledge(self, offsets: Iterable[int], kind: int = ACCEPT) -> None:
        batches: list[Fields] = []
        for offset in sorted(offsets):
            if not batches or batches[-1]["LastOffset"] != offset - 1:
                batches.append({"FirstOffset": offset, "AcknowledgeTypes": [kind]})
            batches[-1]["LastOffset"] = offset
        self._call("ShareAcknowledge", batches)

    def leave(self) -> None:
        """Closes the session, which releases its records, and leaves the group."""
        if self._session_epoch:
            self._session_epoch = -1
            self._call("ShareAcknowledge", [])
        self.heartbeat(MemberEpoch=-1)
        self.disconnect()

    def disconnect(self) -> None:
        self._leader.socket.close()
        self._coordinator.socket.close()

    def _is_assigned(self) -> bool:
        self.heartbeat()
        (group,) = self._coordinator.call("ShareGroupDescribe", 1,
                                          {"GroupIds": [self._who["GroupId"]]})["Groups"]
        return any(one["Assignment"]["TopicPartitions"] for one in group["Members"]
                   if one["MemberId"] == self._who["MemberId"])

    def _call(self, name: str, batches: list[Fields], **fields: object) -> Fields:
        response = self._leader.call(name, 1, {
            **self._who, "ShareSessionEpoch": self._session_epoch, **fields, "Topics": [
                {"TopicId": self._topic_id, "Partitions": [{"AcknowledgementBatches": batches}]}]})
        self._session_epoch += 1
        for topic in response["Responses"]:
            _checked(topic["Partitions"][0])
        return _checked(response)


def _checked(response: Fields) -> Fields:
    if response["ErrorCode"]:
        raise WireError(f"error {response['ErrorCode']}: {response['ErrorMessage']}")
    return response
