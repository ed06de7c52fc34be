"""Small batches for many partitions, which make a node use its write-ahead log (WAL)."""
import contextlib
import threading

from backup.stock_client import Client
from harness import wal
from harness.wait import check, eventually

PARTITIONS = 12
BURST = 24  # records
MAX_RECORDS = 500_000
TIMEOUT = 120  # seconds


class KeyedLoad:
    """Creates a topic, and writes numbers to it with librdkafka at acks=all."""

    def __init__(self, servers, topic="keyed", configs=None, interval=0.02):
        self.client, self.topic, self.interval = Client(servers), topic, interval
        self.client.create(topic, PARTITIONS, configs)
        self.producer = self.client.producer({"enable.idempotence": True, "acks": "all",
                                              "message.timeout.ms": 0})
        self.sent, self.errors = 0, []
        self.acknowledged = {}  # the partition and the offset, by value

    def _note(self, error, message):
        if error:
            self.errors.append(error)
        else:
            self.acknowledged[message.value()] = message.partition(), message.offset()

    def _write(self, stopping):
        while self.sent < MAX_RECORDS and not stopping.wait(self.interval):
            self.producer.poll(0)
            for _ in range(BURST if len(self.producer) < 10 * BURST else 0):
                self.producer.produce(self.topic, str(self.sent), key=str(self.sent),
                                      on_delivery=self._note)
                self.sent += 1

    @contextlib.contextmanager
    def running(self):
        """Writes while the block runs. Records may still be in flight afterwards."""
        stopping = threading.Event()
        thread = threading.Thread(target=self._write, args=(stopping,), daemon=True)
        thread.start()
        try:
            yield self
        finally:
            stopping.set()
            thread.join()

    def await_progress(self, bursts=10):
        goal = self.sent + bursts * BURST
        eventually(lambda: len(self.acknowledged) >= goal or self.errors, "the load is stuck",
                   TIMEOUT)
        assert not self.errors, self.errors[0]

    def await_wal(self, *nodes, bursts=10):
        """Waits until records were acknowledged while each of these nodes had a WAL."""
        eventually(lambda: all("wal.state" in wal.files(node) for node in nodes),
                   "a node does not use its WAL", TIMEOUT)
        self.await_progress(bursts)

    def flush(self):
        check(self.producer.flush(TIMEOUT) == 0, "writes are not acknowledged")
        check(not self.errors, self.errors[:1])

    def lost(self):
        """Returns how many records are missing. Any other must be where it was acknowledged."""
        records = self.client.read(self.topic)
        found = {one[4]: one[1:3] for one in records}
        check(len(found) == len(records), f"{self.topic} has duplicates")
        for value, (partition, offset) in found.items():
            # librdkafka has no offset if only a later batch's response shows that it was written.
            check(self.acknowledged.get(value) in ((partition, offset), (partition, None)),
                  f"{self.topic}-{partition} has {value} at offset {offset}, but the "
                  f"acknowledgement said {self.acknowledged.get(value)}")
        return len(self.acknowledged) - len(found)

    def check_exactly_once(self):
        self.flush()
        check(len(self.acknowledged) == self.sent > 0, "records are not acknowledged")
        lost = self.lost()
        check(lost == 0, f"{self.topic} has lost {lost} of {self.sent} records")
