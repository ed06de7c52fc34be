"""A transactional producer that sends its requests one by one."""
import struct
import threading
import time

from harness import batches as wire
from harness.wait import check, eventually

FIND_COORDINATOR, INIT_PRODUCER_ID, END_TXN = 10, 22, 26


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

        def init():
            self.call(FIND_COORDINATOR, 4, b"\1\2" + name + b"\0")  # makes its topic
            answer = self.call(INIT_PRODUCER_ID, 4,
                               name + struct.pack(">iqh", 60000, -1, -1) + b"\0")
            error, *producer = struct.unpack(">hqh", answer[4:16])
            check(error == 0, f"error {error}")
            return producer
        return eventually(init, "no producer ID", 60)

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
