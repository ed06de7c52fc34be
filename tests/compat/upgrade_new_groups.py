"""What `upgrade` checks of share groups (KIP-932) and streams groups (KIP-1071)."""

from harness import group_wire, kafka_wire, share_wire
from harness.kafka import Client, Fields, api
from harness.share_wire import ShareMember
from harness.streams_wire import StreamsMember
from harness.wait import eventually

_UNSUPPORTED_VERSION = 35
_SHARE, _STREAMS = "share-members", "streams-members"


class UpgradedNewGroups:
    """Both types are rejected until the upgrade is finalized, and then survive a restart."""

    def __init__(self, addresses: list[str], topic: str) -> None:
        """The old version is running. The topic has one partition, with records."""
        self._addresses, self._topic = addresses, topic
        self._streams = StreamsMember(addresses, _STREAMS, topic)
        with Client(addresses[0]) as client:
            self.are_new_features = api("ShareGroupHeartbeat").key not in {
                one["ApiKey"] for one in client.call("ApiVersions", 0, {})["ApiKeys"]}

    def check_rejected(self) -> None:
        """Nothing is accepted that the old version could not read after a rollback."""
        member = {"GroupId": _SHARE, "MemberId": "first"}
        topics = [{"TopicName": self._topic, "Partitions": [{}]}]
        for group, name, version, request in (
                (_SHARE, "ShareGroupHeartbeat", 1,
                 {**member, "SubscribedTopicNames": [self._topic]}),
                (_SHARE, "ShareGroupDescribe", 1, {"GroupIds": [_SHARE]}),
                (_SHARE, "ShareFetch", 1, member),
                (_SHARE, "AlterShareGroupOffsets", 0, {"GroupId": _SHARE, "Topics": topics}),
                (_STREAMS, "StreamsGroupHeartbeat", 0, self._streams.join_request()),
                (_STREAMS, "StreamsGroupDescribe", 0, {"GroupIds": [_STREAMS]})):
            assert self._error(group, name, version, request) == _UNSUPPORTED_VERSION, name
        for config in ("share.session.timeout.ms", "streams.session.timeout.ms"):
            assert self._error(_SHARE, "IncrementalAlterConfigs", 1, {"Resources": [{
                "ResourceType": share_wire.GROUP_RESOURCE, "ResourceName": _SHARE,
                "Configs": [{"Name": config, "Value": "50000"}]}]}) == _UNSUPPORTED_VERSION, config
        assert not self._has_state_topic()

    def check_enabled(self) -> None:
        """Only the first share group creates the state topic."""
        eventually(lambda: self._error(_STREAMS, "StreamsGroupDescribe", 0, {
            "GroupIds": [_STREAMS]}) != _UNSUPPORTED_VERSION, "the new metadata level", 60)
        self._streams.join()
        self._streams.commit(1)
        assert not self._has_state_topic()
        share_wire.configure(self._addresses, _SHARE, {"share.auto.offset.reset": "earliest"})
        member = ShareMember(self._addresses, _SHARE, self._topic)
        assert 0 in member.acquire(1)
        member.acknowledge([0])
        member.leave()
        assert self._has_state_topic()

    def check_after_restart(self) -> None:
        """The streams member keeps its tasks, and the accepted record does not return."""
        assert self._streams.heartbeat()
        member = ShareMember(self._addresses, _SHARE, self._topic)
        assert min(member.acquire(1)) == 1
        member.leave()

    def _has_state_topic(self) -> bool:
        return any(kafka_wire.metadata(address, [share_wire.STATE_TOPIC])
                   .topics[share_wire.STATE_TOPIC][1] for address in self._addresses)

    def _error(self, group: str, name: str, version: int, request: Fields) -> int:
        with Client(group_wire.coordinator(self._addresses, group)) as client:
            response = client.call(name, version, request)
        part = response if "ErrorCode" in response else (
            response.get("Groups") or response["Responses"])[0]
        return int(part["ErrorCode"])
