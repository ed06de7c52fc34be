"""Share and streams groups whose topics grow, are trimmed, or do not exist yet."""
import pytest

from cli.support.commands import findings, on
from cli.support.groups import start
from harness import group_wire, share_wire
from harness.fixture import create, produce_lines
from harness.streams_wire import StreamsMember
from harness.wait import eventually

SETTINGS = share_wire.state_topic(1) | {"group.share.initialize.retry.interval.ms": 5000}


def start_with_member(fixture, configs):
    node, client = start(fixture, *(f"{key}={value}" for key, value in SETTINGS.items()))
    create(node, "jobs", "-p", "1")
    share_wire.configure([node.address], "workers", configs)
    return node, client, share_wire.ShareMember([node.address], "workers", "jobs")


def test_added_partitions_start_at_zero(fixture):
    node, client, member = start_with_member(fixture, {"share.auto.offset.reset": "latest"})
    on(node, "topic", "alter", "jobs", "--partitions", "3")

    def starts():
        member.heartbeat()
        (group,) = client.call("DescribeShareGroupOffsets", 1, {"Groups": [{
            "GroupId": "workers",
            "Topics": [{"TopicName": "jobs", "Partitions": [0, 1, 2]}]}]})["Groups"]
        return [one["StartOffset"] for one in group["Topics"][0]["Partitions"]]
    eventually(lambda: starts() == [-1, 0, 0], "the added partitions do not start at 0")


def test_locks_on_deleted_records_do_not_hold_up_the_window(fixture):
    node, client, member = start_with_member(fixture, {
        "share.auto.offset.reset": "earliest", "share.partition.max.record.locks": 100,
        "share.record.lock.duration.ms": 60000})
    produce_lines(node, "jobs", ["old"] * 100)
    held = member.acquire(100)
    produce_lines(node, "jobs", ["new"])
    assert not member.fetch(wait_ms=50)
    client.call("DeleteRecords", 1, {"TimeoutMs": 30000, "Topics": [
        {"Name": "jobs", "Partitions": [{"PartitionIndex": 0, "Offset": 100}]}]})
    assert member.acquire(1) == {100: 1}
    member.acknowledge(held)


@pytest.mark.slow
def test_why_reports_lost_share_state(fixture):
    node, client, member = start_with_member(fixture, {"share.auto.offset.reset": "latest"})
    (topic,) = client.call("Metadata", 12, {"Topics": [{"Name": "jobs"}]})["Topics"]
    client.call("DeleteShareGroupState", 0, {"GroupId": "workers", "Topics": [
        {"TopicId": topic["TopicId"], "Partitions": [{"Partition": 0}]}]})

    def is_reported():
        member.heartbeat()
        return "share-state-lost" in findings(node, "group", "workers")
    eventually(is_reported, "why does not report the lost state", 60)
    assert "share-state-lost" in findings(node)


def test_a_missing_source_topic_does_not_shorten_the_heartbeat_interval(fixture):
    node, client = start(fixture)
    group_wire.coordinator([node.address], "counter")
    join = StreamsMember([node.address], "counter", "clicks").join_request()

    def interval_ms():
        return client.call("StreamsGroupHeartbeat", 0, join)["HeartbeatIntervalMs"]
    assert eventually(interval_ms, "the join fails") == 5000
