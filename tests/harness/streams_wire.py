"""A minimal member of a streams group (KIP-1071), whose topology reads one topic."""

from harness import group_wire
from harness.kafka import Client, Fields
from harness.kafka_wire import WireError
from harness.wait import eventually

_NO_TASKS: Fields = {"ActiveTasks": [], "StandbyTasks": [], "WarmupTasks": []}


class StreamsMember:
    """Accepts each assignment at once. Its changelog is GROUP-store-changelog."""

    def __init__(self, addresses: list[str], group: str, topic: str) -> None:
        self._addresses, self._group, self._topic = addresses, group, topic
        self._epoch, self._tasks = 0, list[Fields]()

    def join_request(self) -> Fields:
        return {"GroupId": self._group, "MemberId": "first", "RebalanceTimeoutMs": 300000,
                "ProcessId": "process", **_NO_TASKS, "Topology": {"Subtopologies": [{
                    "SubtopologyId": "0", "SourceTopics": [self._topic],
                    "StateChangelogTopics": [{"Name": f"{self._group}-store-changelog"}]}]}}

    def join(self) -> None:
        """Returns once the member has reported its tasks."""
        self._send(self.join_request())
        eventually(self.heartbeat, f"{self._group} to assign tasks", 60)
        self.heartbeat()

    def heartbeat(self) -> list[Fields]:
        """Returns the active tasks."""
        self._send({**_NO_TASKS, "ActiveTasks": self._tasks})
        return self._tasks

    def commit(self, offset: int) -> None:
        """Commits an offset of partition 0."""
        response = self._call("OffsetCommit", 9, {
            "GenerationIdOrMemberEpoch": self._epoch,
            "Topics": [{"Name": self._topic, "Partitions": [{"CommittedOffset": offset}]}]})
        if response["Topics"][0]["Partitions"][0]["ErrorCode"]:
            raise WireError(f"commit of {self._group}: {response}")

    def leave(self) -> None:
        self._send({"MemberEpoch": -1})

    def _send(self, fields: Fields) -> None:
        response = self._call("StreamsGroupHeartbeat", 0, {"MemberEpoch": self._epoch, **fields})
        if response["ErrorCode"]:
            raise WireError(f"heartbeat in {self._group}: {response}")
        self._epoch = response["MemberEpoch"]
        if response["ActiveTasks"] is not None:
            self._tasks = response["ActiveTasks"]

    def _call(self, name: str, version: int, fields: Fields) -> Fields:
        with Client(group_wire.coordinator(self._addresses, self._group)) as client:
            return client.call(name, version,
                               {"GroupId": self._group, "MemberId": "first", **fields})
