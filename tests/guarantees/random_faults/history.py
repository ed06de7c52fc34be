"""What the clients of one topic have reported, from its creation to its deletion.

A client prints lines that begin with its name, and continue with one of these:

    send VALUE PARTITION              before it produces a record; each value is used once
    ack VALUE OFFSET                  OFFSET is -1 if the library does not know it
    begin | commit                    before it begins a transaction, or asks to commit it
    committed | aborted               after the library has confirmed that outcome
    read PARTITION OFFSET VALUE       VALUE is URL-encoded, because it may be corrupt
    offset-sent PARTITION OFFSET      before it commits an offset for its group
    offset-acked PARTITION OFFSET
    offset-fetched PARTITION OFFSET   OFFSET is -1 if the group has none
    handled TEXT                      an error that applications are meant to recover from
    failed TEXT                       any other error
    stopped
"""
import collections
import dataclasses
import enum
import sys
import threading


class Outcome(enum.Enum):
    ABORTED = enum.auto()  # also while it is open, since no commit was requested
    IN_DOUBT = enum.auto()
    COMMITTED = enum.auto()


@dataclasses.dataclass
class Transaction:
    outcome: Outcome = Outcome.ABORTED
    values: list[str] = dataclasses.field(default_factory=list)


@dataclasses.dataclass
class Record:
    producer: str
    partition: int
    number: int  # rises in the order of sending
    transaction: Transaction | None
    is_acknowledged: bool = False
    offset: int = -1


@dataclasses.dataclass
class View:
    """What one consumer has read."""

    # The offsets that it must have covered, by partition. None means all of them.
    ranges: dict[int, range] | None = None
    reads: set[tuple[int, int, str]] = dataclasses.field(default_factory=set)

    def covers(self, partition, offset):
        return self.ranges is None or offset in self.ranges.get(partition, ())


class History:
    """Hold `lock` to use the fields while clients are running."""

    def __init__(self):
        self.lock = threading.RLock()
        self.records: dict[str, Record] = {}  # by value
        self.transactions: list[Transaction] = []
        self.views: dict[str, View] = collections.defaultdict(View)  # by consumer
        # The `offset-` events and their offsets in order, by client and partition.
        self.offsets: dict[tuple[str, int], list[tuple[str, int]]] = collections.defaultdict(list)
        self.failures: list[str] = []
        self.counts = collections.Counter()  # by client and event
        self._latest: dict[str, Transaction] = {}  # by producer

    def add(self, line):
        client, event, *arguments = map(sys.intern, line.split())  # Views share their values.
        with self.lock:
            self.counts[client, event] += 1
            match event, *arguments:
                case "send", value, partition:
                    self._add_record(client, value, int(partition))
                case "ack", value, offset:
                    self.records[value].is_acknowledged = True
                    self.records[value].offset = int(offset)
                case "begin",:
                    self._latest[client] = Transaction()
                    self.transactions.append(self._latest[client])
                case "commit",:
                    self._latest[client].outcome = Outcome.IN_DOUBT
                case "committed" | "aborted",:
                    self._latest[client].outcome = Outcome[event.upper()]
                case "read", partition, offset, value:
                    self.views[client].reads.add((int(partition), int(offset), value))
                case "offset-sent" | "offset-acked" | "offset-fetched", partition, offset:
                    self.offsets[client, int(partition)].append((event, int(offset)))
                case "handled" | "stopped", *_:
                    pass
                case _:
                    self.failures.append(line.strip())

    def _add_record(self, producer, value, partition):
        assert value not in self.records, f"{producer} has sent {value} twice"
        transaction = self._latest.get(producer)
        self.records[value] = Record(producer, partition, len(self.records), transaction)
        if transaction:
            transaction.values.append(value)
