"""Logs that get shorter: compaction and trimming, from outside."""
import json
import signal

from cli.support.commands import leave, on
from cli.support.records import open_stored
from harness.command import quorate
from harness.fixture import consume_lines, create, produce_lines
from harness.kafka import Client
from harness.wait import check, eventually


def trim(node, topic, before, *flags):
    code, _, err = quorate("topic", "trim", topic, "--before", before, *flags,
                           "--bootstrap-server", node.address)
    return code, err


def committed(node, group, topic):
    """The offset and metadata of a group in partition 0, once its coordinator answers."""
    asked = {"GroupId": group, "Topics": [{"Name": topic, "PartitionIndexes": [0]}]}
    with Client(node.address) as client:
        eventually(lambda: client.call("OffsetFetch", 5, asked)["ErrorCode"] == 0, "no answer")
        partition = client.call("OffsetFetch", 5, asked)["Topics"][0]["Partitions"][0]
    return partition["CommittedOffset"], partition["Metadata"]


def test_offsets_of_format_version_1_stay_in_a_compaction(fixture):
    """What the first release stored of a group is the same after __consumer_offsets shrank."""
    node = open_stored(fixture, "log.cleaner.backoff.ms=100",
                       "log.cleaner.min.cleanable.ratio=0.01")
    before = committed(node, "g", "t")
    check(before[0] == 40, f"committed: {before}")
    code, _, err = quorate("topic", "alter", "__consumer_offsets", "-c", "segment.ms=1",
                           "--bootstrap-server", node.address)
    check(code == 0, err)
    commit = {"GroupId": "g", "Topics": [{"Name": "late", "Partitions": [{"CommittedOffset": 1}]}]}

    def compacted():  # A segment is closed by the next commit in its partition.
        with Client(node.address) as client:
            client.call("OffsetCommit", 7, commit)
        return "__consumer_offsets-3: compacted up to offset" in node.log()
    eventually(compacted, "not compacted")
    check(committed(node, "g", "t") == before, f"{committed(node, 'g', 't')}, not {before}")
    node.process.send_signal(signal.SIGKILL)
    node.process.wait()
    node.start()
    check(committed(node, "g", "t") == before, "others after kill -9")


def test_topic_trim(fixture):
    """`topic trim` deletes the oldest records, for good, and says why it does not."""
    node = fixture.node().start()
    create(node, "t", "-p", "1")
    produce_lines(node, "t", [str(i) for i in range(10)])
    leave(node, "t", "billing", 3)
    shown = json.loads(on(node, "topic", "trim", "t", "--before", "4", "--dry-run", "-o", "json"))
    check(shown["partitions"] == [{"partition": 0, "log_start_offset": 4, "offsets": 4,
                                   "unread": {"billing": 1}}], shown)
    code, err = trim(node, "t", "4")
    check(code == 1 and "--yes" in err and len(consume_lines(node, "t")) == 10, f"{code}: {err}")
    check(trim(node, "t", "4", "--yes")[0] == 0, "not trimmed")
    check(consume_lines(node, "t") == [str(i) for i in range(4, 10)], "other records")
    for wrong, why in ("11", "beyond its end"), ("soon", "latest"):
        code, err = trim(node, "t", wrong, "--yes")
        check(code != 0 and why in err, f"{wrong}: {code}: {err}")
    code, err = trim(node, "t", "5", "--yes", "-p", "7")
    check(code == 1 and "no partition 7" in err, err)
    node.process.send_signal(signal.SIGKILL)
    node.process.wait()
    node.start()
    check(consume_lines(node, "t") == [str(i) for i in range(4, 10)], "others after kill -9")
    check(trim(node, "t", "latest", "--yes")[0] == 0, "not trimmed")
    check(consume_lines(node, "t") == [], "something is left")
    create(node, "keys", "-c", "cleanup.policy=compact")
    for flag in "--yes", "--dry-run":
        code, err = trim(node, "keys", "latest", flag)
        check(code == 1 and "cleanup.policy" in err, err)
