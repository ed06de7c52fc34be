"""Wrong clocks: real processes whose wall clock is days to decades off, for a while or for good."""

from cli.support.commands import FINDINGS, on
from harness.command import quorate
from harness.faults.clock import DAY, YEAR, WrongClock
from harness.fixture import consume_lines, create, produce_lines
from harness.wait import check, eventually

ANY_TIME = ("-c", "message.timestamp.after.max.ms=9223372036854775807")


def group_reads(node, topic, *flags):
    """Records that group `g` gets next."""
    code, out, err = quorate("consume", topic, "-g", "g", *flags,
                             "--bootstrap-server", node.address)
    check(code == 0, f"consume: exit {code}: {err}")
    return out.splitlines()


def partition(node, topic):
    """The line of the first partition: number, leader, epoch, replicas, those in sync."""
    described = on(node, "topic", "describe", topic)
    return next(line for line in described.splitlines() if line.startswith("0 ")).split()


def test_a_clock_a_year_ahead_deletes_nothing(fixture):
    """A broker with a wrong clock has a copy, and then leads. `why` names the clock meanwhile."""
    often = ["log.retention.check.interval.ms=200", "log.segment.bytes=1048576",
             "min.insync.replicas=1"]
    first = fixture.node("1", extra=often).start()
    right = fixture.node("2", node_id=2, extra=often, controller=first).start()
    wrong = fixture.node("3", node_id=3, extra=often, controller=first).start()
    create(first, "t", "--replica-assignment", "2:3")
    lines = [f"{i} {'x' * 1000}" for i in range(3000)]
    produce_lines(first, "t", lines)
    wrong.stop()
    clock = WrongClock(fixture, YEAR)
    wrong.start(env=clock.env)
    why = on(first, "why", code=FINDINGS)
    check("clock of broker 3" in why and "365 days ahead" in why, why)
    check("broker 2" not in why, why)
    eventually(lambda: len(partition(first, "t")[4].split(",")) == 2, "both are in sync")
    right.stop()
    eventually(lambda: partition(first, "t")[1] == "3", "the wrong clock leads")
    produce_lines(first, "t", ["one more"])
    check(consume_lines(first, "t") == [*lines, "one more"], "records are gone")


def test_a_clock_that_is_set_right_takes_no_offsets(fixture):
    """It starts in 1970 and hears the time later, as a container without a battery does."""
    node = fixture.node(extra=["offsets.retention.check.interval.ms=200",
                               "offsets.topic.num.partitions=1"])
    clock = WrongClock(fixture, -56 * YEAR)
    node.start(env=clock.env)
    create(node, "t", "-p", "1", *ANY_TIME)
    lines = [str(i) for i in range(1000)]
    produce_lines(node, "t", lines)
    check(group_reads(node, "t", "--from-beginning", "-n", "400") == lines[:400], "at first")
    clock.set(0)
    eventually(lambda: "cluster-time" in on(node, "metadata", "log"), "the jump is noted")
    check(group_reads(node, "t", "-n", "100") == lines[400:500], "after the clock was set")
    node.stop()
    node.start()
    check(group_reads(node, "t", "-n", "500") == lines[500:], "after a restart")


def test_a_deleted_topic_outlives_a_wrong_clock(fixture):
    """The only controller is two days ahead for one start."""
    node = fixture.node().start()
    create(node, "t")
    produce_lines(node, "t", ["a", "b"])
    on(node, "topic", "delete", "t", "--yes")
    node.stop()
    node.start(env=WrongClock(fixture, 2 * DAY).env)
    eventually(lambda: "cluster-time" in on(node, "metadata", "log"), "the jump is noted")
    node.stop()
    node.start()
    on(node, "topic", "restore", "t")
    check(consume_lines(node, "t") == ["a", "b"], "the records")
