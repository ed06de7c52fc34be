"""Requests to a group's coordinator, and a minimal member of a consumer group (KIP-848)."""

from collections.abc import Iterable

from harness.kafka import Client, Fields
from harness.kafka_wire import WireError
from harness.wait import eventually

DEADLINE_S = 60
# Broker settings with which a rebalance takes a fraction of a second.
QUICK_GROUPS = {"group.consumer.heartbeat.interval.ms": 200,
                "group.consumer.min.heartbeat.interval.ms": 100,
                "group.consumer.assignment.interval.ms": 100}
Partition = tuple[bytes, int]  # Topic id and index.


def find_coordinator(addresses: list[str], group: str) -> str | None:
    """Returns the address of the group's coordinator, or None unless it is serving."""
    for address in addresses:
        try:
            with Client(address) as client:
                found = client.call("FindCoordinator", 1, {"Key": group})
            if found["ErrorCode"]:
                continue
            candidate = f"{found['Host']}:{found['Port']}"
            with Client(candidate) as client:
                if not client.call("OffsetFetch", 5, {"GroupId": group})["ErrorCode"]:
                    return candidate
        except OSError:
            continue
    return None


def coordinator(addresses: list[str], group: str) -> str:
    """Waits for the group's coordinator and returns its address."""
    return eventually(lambda: find_coordinator(addresses, group), f"{group} has no coordinator",
                      DEADLINE_S)


def describe(client: Client, group: str) -> Fields:
    """Describes a group; fails unless it uses the consumer protocol."""
    found: Fields = client.call("ConsumerGroupDescribe", 1, {"GroupIds": [group]})["Groups"][0]
    if found["ErrorCode"]:
        raise WireError(f"describe {group}: error {found['ErrorCode']} {found['ErrorMessage']}")
    return found


def group_type(client: Client, group: str) -> str | None:
    """Returns "classic" or "consumer", or None if the broker does not list the group."""
    listed = client.call("ListGroups", 5, {})["Groups"]
    return next((one["GroupType"] for one in listed if one["GroupId"] == group), None)


def end_offsets(addresses: list[str], topic: str, partitions: int) -> dict[int, int]:
    """Returns the high watermark of each partition that has a leader."""
    request = {"ReplicaId": -1, "Topics": [{"Name": topic, "Partitions": [
        {"PartitionIndex": index, "Timestamp": -1} for index in range(partitions)]}]}
    found: dict[int, int] = {}
    for address in addresses:
        with Client(address) as client:
            parts = client.call("ListOffsets", 5, request)["Topics"][0]["Partitions"]
        found |= {part["PartitionIndex"]: part["Offset"] for part in parts if not part["ErrorCode"]}
    return found


class Member:
    """A member that accepts each assignment at once, and reports it in its next heartbeat."""

    def __init__(self, group: str, member_id: str, **join: object) -> None:
        """`join` has the subscription, and any other fields of the first heartbeat."""
        self.group, self.id, self.epoch = group, member_id, 0
        self.owned: set[Partition] = set()
        self.unsent: Fields = {"RebalanceTimeoutMs": 300000, "TopicPartitions": [], **join}

    def request(self) -> Fields:
        """Returns the next heartbeat, which has only the fields that changed."""
        return {"GroupId": self.group, "MemberId": self.id, "MemberEpoch": self.epoch,
                **self.unsent}

    def accept(self, response: Fields) -> None:
        """Applies a response; any error is a failure."""
        if response["ErrorCode"]:
            raise WireError(f"heartbeat of {self.id}: error {response['ErrorCode']} "
                            f"{response['ErrorMessage']}")
        self.epoch, self.unsent = response["MemberEpoch"], {}
        if response["Assignment"] is not None:
            topics = response["Assignment"]["TopicPartitions"]
            self.owned = {(one["TopicId"], index) for one in topics for index in one["Partitions"]}
            self.unsent = {"TopicPartitions": topics}

    def heartbeat(self, client: Client) -> None:
        self.accept(client.call("ConsumerGroupHeartbeat", 1, self.request()))

    def leave(self, client: Client) -> None:
        self.epoch, self.owned, self.unsent = -1, set(), {}
        self.heartbeat(client)

    def commit(self, client: Client, topic: str, indexes: Iterable[int], offset: int) -> None:
        """Commits the same offset for some partitions of a topic."""
        response = client.call("OffsetCommit", 9, {
            "GroupId": self.group, "MemberId": self.id, "GenerationIdOrMemberEpoch": self.epoch,
            "Topics": [{"Name": topic, "Partitions": [
                {"PartitionIndex": index, "CommittedOffset": offset} for index in indexes]}]})
        if any(part["ErrorCode"] for part in response["Topics"][0]["Partitions"]):
            raise WireError(f"commit of {self.id}: {response}")


def settle(client: Client, members: list[Member], partitions: int) -> None:
    """Sends heartbeats until the group is stable and its members own this many partitions."""
    def stable() -> bool:
        for member in members:
            member.heartbeat(client)
        return (sum(len(member.owned) for member in members) == partitions
                and describe(client, members[0].group)["GroupState"] == "Stable")
    eventually(stable, f"{members[0].group} to become stable", 60)
