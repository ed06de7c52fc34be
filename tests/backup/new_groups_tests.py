"""Share groups and streams groups keep their progress in a restore and in an import from Kafka."""
import pytest

from backup.site_fixture import SMALL
from backup.stock_client import Client
from harness import group_wire, kafka, share_wire
from harness.kafka_peer import KafkaCluster
from harness.share_wire import REJECT, RELEASE, ShareMember
from harness.streams_wire import StreamsMember

RECORDS = 40
ACCEPTED, REJECTED, RELEASED = {*range(10), *range(15, 20)}, {20}, {12}


def settings(nodes):
    return {**share_wire.QUICK_GROUPS, **share_wire.state_topic(nodes),
            "share.coordinator.state.topic.num.partitions": 3}


def consume_a_part(cluster):
    """Returns the share consumer, which still holds records. Ten more were never fetched."""
    client = Client(cluster.bootstrap)
    client.create("jobs")
    client.fill("jobs", RECORDS - 10)
    share_wire.configure(cluster.addresses, "workers", {"share.auto.offset.reset": "earliest"})
    member = ShareMember(cluster.addresses, "workers", "jobs")
    member.acquire(RECORDS - 10)
    member.acknowledge(ACCEPTED)
    member.acknowledge(REJECTED, REJECT)
    member.acknowledge(RELEASED, RELEASE)
    client.fill("jobs", 10)
    streams = StreamsMember(cluster.addresses, "words", "jobs")
    streams.join()
    streams.commit(7)
    return member


def check_no_members(copy):
    for group, name, version in (("workers", "ShareGroupDescribe", 1),
                                 ("words", "StreamsGroupDescribe", 0)):
        with kafka.Client(group_wire.coordinator(copy.addresses, group)) as client:
            (found,) = client.call(name, version, {"GroupIds": [group]})["Groups"]
        assert (found["ErrorCode"], found["GroupState"], found["Members"]) == (0, "Empty", [])


def check_progress(copy):
    """No finished record returns, none is skipped, and the released one keeps its count."""
    member = ShareMember(copy.addresses, "workers", "jobs", "second")
    left = set(range(RECORDS)) - ACCEPTED - REJECTED
    counts = member.acquire(len(left)) | member.fetch()
    assert counts.keys() == left
    assert all(counts[offset] == 2 for offset in RELEASED), counts
    member.acknowledge(left)
    member.leave()
    with kafka.Client(group_wire.coordinator(copy.addresses, "words")) as client:
        (topic,) = client.call("OffsetFetch", 7, {"GroupId": "words", "Topics": None})["Topics"]
    assert topic["Partitions"][0]["CommittedOffset"] == 7
    StreamsMember(copy.addresses, "words", "jobs").join()


@pytest.mark.parametrize("before, after", [(1, 1), pytest.param(3, 1, marks=pytest.mark.slow),
                                           pytest.param(1, 3, marks=pytest.mark.slow)])
def test_a_restore_keeps_share_state(site, before, after):
    cluster = site.source(before, settings(before))
    member = consume_a_part(cluster)
    site.create()
    member.acknowledge([10, 11])  # after the cut
    cluster.stop(0)
    member.disconnect()
    copy = site.restore(site.unformatted(after, settings(after)))
    check_no_members(copy)
    check_progress(copy)


@pytest.mark.slow
@pytest.mark.kafka_peer
def test_an_import_keeps_share_state(site):
    cluster = KafkaCluster(1, parent_dir=site.directory, extra=SMALL | settings(1))
    site.stack.callback(cluster.stop, 0)
    member = consume_a_part(cluster.start())
    cluster.stop(60)
    member.disconnect()
    # The copy must use Kafka's three partitions of the state topic, whatever its own setting is.
    copy = site.restore(site.unformatted(1, share_wire.QUICK_GROUPS | share_wire.state_topic(1)),
                        "--from-kafka", cluster.nodes[0].data_dir,
                        "--kafka-config", cluster.nodes[0].properties_file)
    check_no_members(copy)
    check_progress(copy)
