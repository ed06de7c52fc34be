"""Producers that outlive what happens to their topics and to the machine."""
import struct
import threading
import time

import wire
from fixture import check, consume_lines, create, eventually, produce_lines, still_serves
from node import quorate

NOT_ENOUGH_REPLICAS = 19
FIND_COORDINATOR, INIT_PRODUCER_ID, END_TXN = 10, 22, 26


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


class Transactor(threading.Thread):
    """Commits transactions of one record without a pause, by the newest protocol."""

    def __init__(self, address, name, until):
        super().__init__(daemon=True)
        self.connection = wire.Connection(address, timeout=20)
        self.name_bytes, self.until, self.committed = name.encode(), until, 0

    def call(self, api, version, body):
        answer = self.connection.call(wire.frame(wire.header(api, version) + b"\0" + body))
        check(answer is not None, "the broker closed the connection")
        return answer[5:]

    def compact(self, text):
        return bytes([len(text) + 1]) + text

    def begin(self):
        name = self.compact(self.name_bytes)
        while True:
            self.call(FIND_COORDINATOR, 4, b"\1\2" + name + b"\0")  # makes its topic
            answer = self.call(INIT_PRODUCER_ID, 4,
                               name + struct.pack(">iqh", 60000, -1, -1) + b"\0")
            error, *producer = struct.unpack(">hqh", answer[4:16])
            if error == 0:
                return producer
            time.sleep(0.05)  # as clients do

    def write(self, producer, value=b"v", sequence=0):
        now = int(time.time() * 1000)
        batch = wire.batch_of(wire.record(value=value), 1, now, now, attributes=16,
                              producer=(*producer, sequence))
        body = (self.compact(self.name_bytes) + struct.pack(">hi", -1, 10000) + b"\2\2t\2" +
                struct.pack(">i", 0) + bytes([len(batch) + 1]) + batch + b"\0\0\0")
        answer = self.call(wire.PRODUCE, 12, body)
        place = answer.index(b"\2t") + 3
        return struct.unpack(">h", answer[place + 4:place + 6])[0]

    def fill(self, producer, *values):
        for sequence, value in enumerate(values):
            while self.write(producer, value, sequence) != 0:
                pass

    def end(self, producer, commit=True):
        """Returns who the producer is from now on."""
        body = self.compact(self.name_bytes) + struct.pack(">qhb", *producer, commit) + b"\0"
        while True:
            error, *following = struct.unpack(">hqh", self.call(END_TXN, 5, body)[4:16])
            if error == 0:
                return following

    def run(self):
        producer = self.begin()
        while time.monotonic() < self.until:
            self.fill(producer, b"v")
            producer = self.end(producer)
            self.committed += 1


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
