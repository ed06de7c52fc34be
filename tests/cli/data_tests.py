"""What a node does with records that libraries or people get wrong, seen from outside."""
import glob
import os
import struct
import time

from cli.support.records import open_stored
from harness import batches as wire
from harness.command import quorate
from harness.fixture import consume_lines, produce_lines
from harness.wait import check, eventually

INVALID_REQUEST, INVALID_RECORD = 42, 87
DAY_MS = 86400000
YEAR_2100 = 4102444800000


def stored_times(times, newest):
    """One batch with a record for each of these times; `newest` is what its header says."""
    records = b"".join(wire.record(time_delta=time_ms - times[0], index=index)
                       for index, time_ms in enumerate(times))
    return wire.batch_of(records, len(times), times[0], newest)


def error_of(node, topic, batch):
    with wire.Connection(node.address, timeout=60) as connection:
        return wire.produce_error(connection.call(wire.produce(topic, batch, acks=-1)))


def test_the_metadata_logs_name_is_no_topic(fixture):
    """Created, named by a client or written to: refused, and the node starts again."""
    node = fixture.node().start()
    produce_lines(node, "orders", ["kept"])
    with wire.Connection(node.address) as connection:
        answer = connection.call(wire.create_topic("__cluster_metadata"))
    check(wire.create_topic_error(answer) == INVALID_REQUEST, f"CreateTopics: {answer}")
    at = ("--bootstrap-server", node.address)
    quorate("consume", "__cluster_metadata", "--idle-ms", "500", *at)
    quorate("produce", "__cluster_metadata", "--timeout-ms", "2000", *at, stdin="x\n")
    check("__cluster_metadata" not in quorate("topic", "list", *at)[1], "it was created")
    node.kill()
    node.start()
    check(consume_lines(node, "orders") == ["kept"], "the records")


def test_the_newest_record_decides_how_old_a_batch_is(fixture):
    """A header that calls a batch old costs it neither retention nor lookups by time."""
    node = fixture.node(extra=["log.retention.check.interval.ms=200", "num.partitions=1"]).start()
    produce_lines(node, "t", ["first"])
    time.sleep(0.002)  # It is older by then.
    now = int(time.time() * 1000)
    check(error_of(node, "t", stored_times([now - 30 * DAY_MS, now], now - 30 * DAY_MS)) == 0,
          "not written")
    old = stored_times([now - 30 * DAY_MS], now - 30 * DAY_MS)
    produce_lines(node, "old", ["first"])
    check(error_of(node, "old", old) == 0, "not written")
    with wire.Connection(node.address) as connection:
        check(wire.first_since(connection, "t", now) == 2, "the lookup misses the record")
    check(quorate("topic", "create", "gone", "--bootstrap-server", node.address)[0] == 0, "create")
    check(error_of(node, "gone", old) == 0, "not written")

    def deleted():
        with wire.Connection(node.address) as connection:
            return wire.first_since(connection, "gone", -2) == 1
    eventually(deleted, "what is old goes at the interval that the file says")
    check(consume_lines(node, "t") == ["first", "v", "v"], "what is new stays")


def test_a_batch_that_nobody_can_read_is_refused(fixture):
    """It would stop every consumer of its partition."""
    node = fixture.node().start()
    produce_lines(node, "t", ["before"])
    batch = wire.batch_of(b"compressed bytes under a header that says they are not", 3, 1, 1)
    check(error_of(node, "t", batch) == INVALID_RECORD, "accepted")
    produce_lines(node, "t", ["after"])
    check(consume_lines(node, "t") == ["before", "after"], "what follows cannot be read")


def test_a_record_as_large_as_the_topic_allows_is_replicated(fixture):
    """Whatever the other limits are."""
    node = fixture.node().start()
    fixture.node("other", node_id=2, controller=node).start()
    code, _, err = quorate("topic", "create", "t", "-r", "2", "-c", "max.message.bytes=104857600",
                           "-c", "min.insync.replicas=2", "--bootstrap-server", node.address)
    check(code == 0, err)
    code, _, err = quorate("produce", "t", "--bootstrap-server", node.address, "-X",
                           "message.max.bytes=104857600", "--timeout-ms", "40000",
                           stdin="x" * 80_000_000 + "\n", timeout=60)
    check(code == 0, f"not replicated: {err[-300:]}")


def test_flushes_are_made_as_asked(fixture):
    """The flush mark of a topic at level `os` follows its flush.messages at once, flush.ms soon."""
    node = fixture.node().start()

    def flushed(topic):
        (mark,) = glob.glob(os.path.join(node.data, f"{topic}-0", "flush-mark"))
        with open(mark, "rb") as f:
            slots = [struct.unpack_from(">qq", f.read(512).ljust(16, b"\0")) for _ in range(2)]
        return max(slots)[1]

    for setting in "flush.messages=1", "flush.ms=100":
        topic = setting.split("=")[0]
        check(quorate("topic", "create", topic, "-c", "quorate.durability=os", "-c", setting,
                      "--bootstrap-server", node.address)[0] == 0, "create")
        produce_lines(node, topic, ["a", "b", "c"])
    check(flushed("flush.messages") == 3, f"flushed up to {flushed('flush.messages')}")
    eventually(lambda: flushed("flush.ms") == 3, f"flushed up to {flushed('flush.ms')}")


def test_what_format_version_1_stored(fixture):
    """A directory of the first release opens whole; its odd batch stays young."""
    node = open_stored(fixture, "log.retention.check.interval.ms=200")
    check(consume_lines(node, "t") == [f"record {i}" for i in range(100)], "the records")
    code, rest, err = quorate("consume", "t", "-g", "g", "-n", "1", "--bootstrap-server",
                              node.address)
    check(code == 0 and rest == "record 40\n", f"the group goes on at {rest} {err}")

    def found():
        with wire.Connection(node.address) as connection:
            return wire.first_since(connection, "late", YEAR_2100) == 1
    eventually(found, "the record that is newer than its header says")
    time.sleep(1)  # Some looks at retention.
    check(consume_lines(node, "late") == ["v", "v"], "retention went by the header")
