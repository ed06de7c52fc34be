"""The tools on share groups (KIP-932) and streams groups (KIP-1071)."""
import contextlib
import json
import pathlib

from confluent_kafka import Producer

from cli.support.commands import FAILED, findings, on, tool
from cli.support.groups import shows, start
from harness import share_wire
from harness.command import quorate
from harness.fixture import create, produce_lines
from harness.kafka_wire import WireError
from harness.streams_wire import StreamsMember
from harness.wait import check, eventually
from harness.wal import await_segments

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
    on(node, "group", "delete-offsets", "billing", "--topic", "jobs", "--yes")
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


def start_queue(fixture, *settings, **configs):
    """Returns a node and a member of `billing` that holds the 20 records of `jobs`."""
    quick = [f"{key}={value}" for key, value in share_wire.QUICK_GROUPS.items()]
    node, _ = start(fixture, *STATE_TOPIC, *quick, *settings)
    create(node, "jobs", "-p", "1")
    produce_lines(node, "jobs", ["job"] * 20)
    share_wire.configure([node.address], "billing",
                         {"share.auto.offset.reset": "earliest", **configs})
    member = share_wire.ShareMember([node.address], "billing", "jobs")
    member.acquire(20)
    return node, member


def test_tools_count_what_a_share_group_has_finished_beyond_its_start(fixture):
    node, member = start_queue(fixture)
    member.acknowledge(set(range(20)) - {3})
    member.leave()
    reset = ("group", "reset", "billing", "--all-topics")
    shows(on(node, *reset, "--to-offset", "3", "--dry-run"), "16 replayed")
    shows(on(node, *reset, "--to-offset", "10", "--dry-run"), "up to 1 skipped, up to 10 replayed")
    on(node, *reset, "--to-current", "--yes")
    check(first_partition(node)["lag"] == 1, "--to-current has discarded acceptances")
    shows(on(node, "topic", "trim", "jobs", "--before", "10", "--dry-run"), "billing (1)")
    on(node, "topic", "trim", "jobs", "--before", "20", "--yes")
    produce_lines(node, "jobs", ["new"] * 5)
    shows(quorate("why", "group", "billing", "--bootstrap-server", node.address)[1],
          "lag 6 (5 waiting, 1 deleted unread)")


def test_reset_creates_a_share_group_on_request(fixture):
    node, _ = start(fixture, *STATE_TOPIC)
    produce_lines(node, "orders", ["order"])
    reset = ("--topic", "orders:0", "--to-earliest", "--yes")
    on(node, "group", "reset", "billing", "--share", *reset)
    shows(on(node, "group", "describe", "billing"), "Type share")
    shows(quorate("why", "group", "billing", "--bootstrap-server", node.address)[1],
          "reset the offsets of group billing in orders/0 to 0")
    on(node, "group", "reset", "other", *reset)
    shows(on(node, "group", "reset", "other", "--share", *reset, code=FAILED), "a classic group")


def test_share_group_why_names_an_open_transaction(fixture):
    node, member = start_queue(fixture, "transaction.state.log.num.partitions=1",
                               **{"share.isolation.level": "read_committed"})
    member.acknowledge(range(20))
    producer = Producer({"bootstrap.servers": node.address, "transactional.id": "forgotten"})
    producer.init_transactions(20)
    create(node, "other")
    for topic in "other", "other", "jobs":  # The first two show how long its transactions take.
        producer.begin_transaction()
        producer.produce(topic, b"open")
        check(producer.flush(20) == 0, "the record is not written")
        if topic == "other":
            producer.commit_transaction(20)

    def is_named(*subject):
        member.heartbeat()
        return check("group-open-transaction" in (found := findings(node, *subject)), found)

    eventually(lambda: is_named("group", "billing"), "no finding", 50)
    is_named()
    member.heartbeat()
    share_wire.configure([node.address], "billing", {"share.isolation.level": "read_uncommitted"})
    member.acknowledge(member.acquire(1))
    check(not (found := findings(node, "group", "billing")), found)
    producer.abort_transaction(20)


def test_share_group_why_names_a_rejected_fetch(fixture):
    node, member = start_queue(
        fixture, "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "allow.everyone.if.no.acl.found=true")
    on(node, "acl", "add", "ANONYMOUS", "describe", "--topic", "jobs")

    def fetch_and_ask():
        with contextlib.suppress(WireError):
            member.fetch(wait_ms=0)
        return list(findings(node, "group", "billing").values())

    shows(eventually(fetch_and_ask, "no finding")[0]["what"], "ShareFetch of jobs")


def test_log_dump_explains_share_and_streams_records(fixture):
    node, member = start_queue(fixture)
    member.acknowledge([5, 6])
    StreamsMember([node.address], "counter", "orders").join()
    await_segments(fixture.directory)

    def dump(name):
        [log] = pathlib.Path(fixture.directory).rglob(name)
        return quorate("log", "dump", str(log), "--records")[1]

    shows(dump("__consumer_offsets-0"), "subscribes to [jobs]", "has state for [jobs]",
          "group counter: topology epoch 0 reads [orders]", "runs in process process",
          "owns [0_0 0_1]")
    shows(dump("__share_group_state-0"), "group billing: snapshot of", "no start offset",
          "start offset 0; 5-6 acknowledged, delivery count 1")


def test_streams_group_why_names_a_wrong_changelog_also_after_its_members_left(fixture):
    node, _ = start(fixture, *(f"{key}={value}" for key, value in share_wire.QUICK_GROUPS.items()))
    member = StreamsMember([node.address], "billing", "orders")
    member.join()
    on(node, "topic", "alter", "orders", "-p", "3")

    def names_the_changelog():
        found = findings(node, "group", "billing").values()
        return any("billing-store-changelog" in one["what"] for one in found)

    eventually(lambda: (member.heartbeat(), names_the_changelog())[1], "it is not named")
    member.leave()
    check(names_the_changelog(), "it is forgotten")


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
