"""Producers that outlive what happens to their topics and to the machine."""
import time

from cli.support.transactor import Transactor
from harness import batches as wire
from harness.command import quorate
from harness.fixture import consume_lines, create, produce_lines, still_serves
from harness.wait import check, eventually

NOT_ENOUGH_REPLICAS = 19


def numbered(sequence, value):
    """What an idempotent producer sends."""
    now = int(time.time() * 1000)
    return wire.batch_of(wire.record(value=value), 1, now, now, producer=(4000, 0, sequence))


def test_a_producer_goes_on_in_a_topic_that_was_made_anew(fixture):
    """Its numbers go on too. It repeats what is refused in a way that clients do not give up for,
    and nothing is there twice."""
    node = fixture.node().start()
    with wire.Connection(node.address) as connection:
        def send(sequence):
            batch = numbered(sequence, b"%d" % sequence)
            return wire.produce_error(connection.call(wire.produce("t", batch, acks=-1)))

        create(node, "t")
        check([send(n) for n in range(3)] == [0, 0, 0], "a new producer begins at 0")
        code, _, err = quorate("topic", "delete", "t", "--yes", "--bootstrap-server", node.address)
        check(code == 0, err)
        create(node, "t")
        eventually(lambda: send(3) in (0, NOT_ENOUGH_REPLICAS), "the new topic is there")
        errors = [send(n) for n in (3, 4, 3, 4)]
        check(errors == [0, 0, 0, 0], f"it goes on: {errors}")
    check(consume_lines(node, "t") == ["3", "4"], "the records of the new topic")


def test_a_restored_topic_hears_how_its_transactions_ended(fixture):
    """Also across a kill, and if a new topic had its name and later transactions meanwhile."""
    for meanwhile in (False, True):
        node = fixture.node(str(meanwhile)).start()
        server = ("--bootstrap-server", node.address)
        create(node, "t")
        commits, aborts = (Transactor(node.address, name, 0) for name in ("commits", "aborts"))
        first, second = commits.begin(), aborts.begin()
        aborts.fill(second, b"aborted 1", b"aborted 2")
        commits.fill(first, b"committed 1", b"committed 2")
        check(quorate("topic", "delete", "t", "--yes", *server)[0] == 0, "not deleted")
        if meanwhile:
            create(node, "t")
        first, second = commits.end(first), aborts.end(second, commit=False)
        if meanwhile:
            commits.fill(first, b"elsewhere")
            aborts.fill(second, b"elsewhere")
            commits.end(first, commit=False)
            aborts.end(second)
        eventually(lambda s=server: "Prepare" not in quorate("transaction", "list", *s)[1],
                   "not over")
        node.kill()
        node.start()
        check(quorate("topic", "restore", "t", *server)[0] == 0, "not restored")
        produce_lines(node, "t", ["later"])
        _, read, err = quorate("consume", "t", "--from-beginning", "-n", "3", *server, "-X",
                               "isolation.level=read_committed", timeout=10)
        check(read.splitlines() == ["committed 1", "committed 2", "later"], read + err)


def test_a_busy_machine_ends_no_broker(fixture):
    """Time passes between any two looks at the clock, and waits may end there."""
    node = fixture.node().start(env=fixture.preloaded("slow_clock"))
    create(node, "t")
    until = time.monotonic() + 20
    transactors = [Transactor(node.address, f"tx{n}", until) for n in range(24)]
    for transactor in transactors:
        transactor.start()
    for transactor in transactors:
        transactor.join(60)
    still_serves(node)
    committed = sum(transactor.committed for transactor in transactors)
    check(committed > 24, f"{committed} transactions")
