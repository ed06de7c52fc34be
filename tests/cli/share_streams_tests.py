"""The tools on share groups (KIP-932) and streams groups (KIP-1071)."""
import json

from cli.support.commands import FAILED, findings, on, tool
from cli.support.groups import shows, start
from harness.fixture import create, produce_lines
from harness.wait import check, eventually

STATE_TOPIC = [f"share.coordinator.state.topic.{key}=1"
               for key in ("num.partitions", "replication.factor", "min.isr")]
RELEASE = 2


class ShareMember:
    """A member of the share group `billing` that reads jobs/0, which gets three records."""

    def __init__(self, fixture):
        self.node, self.client = start(fixture, *STATE_TOPIC)
        create(self.node, "jobs", "-p", "1")
        on(self.node, "config", "set", "--group", "billing", "share.auto.offset.reset=earliest")
        on(self.node, "config", "set", "--group", "billing", "share.delivery.count.limit=3")
        self.epoch = self.session = 0
        self.topic = eventually(self.heartbeat, "no assignment")
        produce_lines(self.node, "jobs", ["a", "b", "c"])

    def heartbeat(self):
        """Returns the id of the assigned topic, if the response has one."""
        response = self.client.call("ShareGroupHeartbeat", 1, {
            "GroupId": "billing", "MemberId": "m", "MemberEpoch": self.epoch,
            "SubscribedTopicNames": ["jobs"] if self.epoch == 0 else None})
        check(not response["ErrorCode"], response)
        self.epoch = response["MemberEpoch"]
        topics = (response["Assignment"] or {}).get("TopicPartitions")
        return topics and topics[0]["TopicId"]

    def fetch(self, release=()):
        """Releases the given ranges, and returns those that it acquires."""
        batches = [{"FirstOffset": one["FirstOffset"], "LastOffset": one["LastOffset"],
                    "AcknowledgeTypes": [RELEASE]} for one in release]
        response = self.client.call("ShareFetch", 1, {
            "GroupId": "billing", "MemberId": "m", "ShareSessionEpoch": self.session,
            "MaxWaitMs": 100, "MinBytes": 1, "MaxRecords": 10, "BatchSize": 10,
            "Topics": [{"TopicId": self.topic, "Partitions": [
                {"PartitionIndex": 0, "AcknowledgementBatches": batches}]}]})
        check(not response["ErrorCode"], response)
        self.session += 1
        return [one for topic in response["Responses"] for part in topic["Partitions"]
                for one in part["AcquiredRecords"]]


def first_partition(node):
    [group] = json.loads(on(node, "group", "describe", "billing", "-o", "json"))["groups"]
    return group["partitions"][0]


def test_share_group_is_described_reset_and_deleted(fixture):
    member = ShareMember(fixture)
    node = member.node
    eventually(member.fetch, "no records")
    eventually(lambda: first_partition(node)["lag"] == 3, "no lag")
    shows(on(node, "group", "describe", "billing"), "Type share", "START", "jobs 0 0 3 3")
    shows(on(node, "group", "list", "--type", "share"), "billing")
    check("billing" not in tool("kafka-consumer-groups --list", node.address).stdout, "listed")
    check(not (found := findings(node, "group", "billing")), found)
    reset = ("group", "reset", "billing", "--topic", "jobs:0", "--to-offset", "2", "--yes")
    shows(on(node, *reset, code=FAILED), "1 member")
    member.epoch = -1
    member.heartbeat()
    on(node, *reset)
    position = first_partition(node)
    check((position["start_offset"], position["lag"]) == (2, 1), position)
    on(node, "group", "reset", "billing", "--all-topics", "--to-offset", "1", "--yes")
    check(first_partition(node)["start_offset"] == 1, "--all-topics ignored --to-offset")
    shows(on(node, "topic", "delete", "__share_group_state", "--yes", code=FAILED), "share.version")
    on(node, "group", "delete-offsets", "billing", "--topic", "jobs", "--yes")
    check("jobs" not in on(node, "group", "describe", "billing"), "the offsets are left")
    on(node, "group", "delete", "billing", "--yes")


def test_share_group_why_names_a_record_that_is_always_released(fixture):
    member = ShareMember(fixture)
    held = eventually(member.fetch, "no records")

    def release_and_ask():
        held[:] = member.fetch(release=held)
        return findings(member.node, "group", "billing").get("share-record-archived")

    found = eventually(release_and_ask, "no record is named")
    shows(found["what"], "offset 0 of jobs/0")
    shows(found["next"], "consume jobs --partition 0 --offset 0 -n 1")


def test_streams_group_why_names_a_missing_source_topic(fixture):
    node, client = start(fixture)
    response = client.call("StreamsGroupHeartbeat", 0, {
        "GroupId": "billing", "MemberId": "m", "RebalanceTimeoutMs": 60000, "ProcessId": "p",
        "ActiveTasks": [], "StandbyTasks": [], "WarmupTasks": [], "ClientTags": [],
        "Topology": {"Subtopologies": [{"SubtopologyId": "0", "SourceTopics": ["absent"]}]}})
    check(not response["ErrorCode"], response)
    shows(on(node, "group", "describe", "billing", "--members"), "NotReady", "Type streams",
          "ACTIVE TASKS")
    found = findings(node, "group", "billing")
    check(list(found) == ["group-topic-missing"], found)
    shows(found["group-topic-missing"]["what"], "absent")
