"""What `upgrade` checks of groups: a classic member stays, and the consumer protocol (KIP-848) and
group configs become available when the upgrade is finalized."""

import struct

from harness import group_wire
from harness.command import StepFailed
from harness.group_wire import Member
from harness.kafka import Client, Fields, api
from harness.wait import eventually

_UNSUPPORTED_VERSION = 35
_CLASSIC, _CONSUMER = "classic-members", "consumer-members"
_INTERVAL_MS = 7000


class UpgradedGroups:
    """A classic group that the old version creates, and a consumer group on the same topic."""

    def __init__(self, addresses: list[str], topic: str) -> None:
        """The old version is running, and the topic has one partition."""
        self._addresses, self._topic = addresses, topic
        self._member = Member(_CONSUMER, "first", SubscribedTopicNames=[topic])
        topics = struct.pack(">hih", 0, 1, len(topic)) + topic.encode()
        with self._connect(_CLASSIC) as client:
            self.is_new_feature = api("ConsumerGroupHeartbeat").key not in {
                one["ApiKey"] for one in client.call("ApiVersions", 0, {})["ApiKeys"]}
            joined = client.call("JoinGroup", 3, {
                "GroupId": _CLASSIC, "SessionTimeoutMs": 600000, "RebalanceTimeoutMs": 600000,
                "ProtocolType": "consumer",
                "Protocols": [{"Name": "range", "Metadata": topics + struct.pack(">i", -1)}]})
            self._classic = {"GroupId": _CLASSIC, "MemberId": joined["MemberId"],
                             "GenerationId": joined["GenerationId"]}
            _expect("SyncGroup", 0, client.call("SyncGroup", 3, {**self._classic, "Assignments": [{
                "MemberId": joined["MemberId"],
                "Assignment": topics + struct.pack(">iii", 1, 0, -1)}]}))

    def check_classic(self) -> None:
        """The classic member is still in its generation."""
        with self._connect(_CLASSIC) as client:
            _expect("a classic heartbeat", 0, client.call("Heartbeat", 3, self._classic))

    def check_rejected(self) -> None:
        """Nothing is accepted that the old version could not read after a rollback."""
        for group in (_CONSUMER, _CLASSIC):
            with self._connect(group) as client:
                _expect("a heartbeat before the upgrade is finalized", _UNSUPPORTED_VERSION,
                        client.call("ConsumerGroupHeartbeat", 1,
                                    self._member.request() | {"GroupId": group}))
                _expect("a describe before the upgrade is finalized", _UNSUPPORTED_VERSION,
                        _describe(client, group))
                _expect("a group config before the upgrade is finalized", _UNSUPPORTED_VERSION,
                        _configure(client))

    def check_enabled(self) -> None:
        """A member joins and commits, and gets the heartbeat interval of its group's config."""
        with self._connect(_CONSUMER) as client:
            eventually(lambda: _describe(
                client, _CONSUMER)["ErrorCode"] != _UNSUPPORTED_VERSION,
                       "the new metadata level", 60)
            group_wire.settle(client, [self._member], 1)
            self._member.commit(client, self._topic, [0], 1)
            _expect("a group config", 0, _configure(client))
        self.check_member()

    def check_member(self) -> None:
        """The coordinator knows the member's epoch and its group's config."""
        with self._connect(_CONSUMER) as client:
            def has_interval() -> bool:
                response = client.call("ConsumerGroupHeartbeat", 1, self._member.request())
                self._member.accept(response)
                return bool(response["HeartbeatIntervalMs"] == _INTERVAL_MS)
            eventually(has_interval, "the group's heartbeat interval", 60)

    def check_conversion(self) -> None:
        """The group that the old version stored is converted with its member's partition."""
        with self._connect(_CLASSIC) as client:
            Member(_CLASSIC, "new", SubscribedTopicNames=[self._topic]).heartbeat(client)
            members = group_wire.describe(client, _CLASSIC)["Members"]
        owners = [one["MemberId"] for one in members if one["Assignment"]["TopicPartitions"]]
        if len(members) != 2 or owners != [self._classic["MemberId"]]:
            raise StepFailed(f"the converted group has the members {members}")

    def _connect(self, group: str) -> Client:
        return Client(group_wire.coordinator(self._addresses, group))


def _describe(client: Client, group: str) -> Fields:
    return client.call("ConsumerGroupDescribe", 1, {"GroupIds": [group]})["Groups"][0]


def _configure(client: Client) -> Fields:
    return client.call("IncrementalAlterConfigs", 1, {"Resources": [{
        "ResourceType": 32, "ResourceName": _CONSUMER,
        "Configs": [{"Name": "consumer.heartbeat.interval.ms", "Value": str(_INTERVAL_MS)}],
    }]})["Responses"][0]


def _expect(what: str, error: int, response: Fields) -> None:
    if response["ErrorCode"] != error:
        raise StepFailed(f"{what}: expected error code {error}, got {response}")
