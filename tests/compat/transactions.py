"""The steps with transactions, the same for every client that has them.

Readers are asked for as many records as they should get. As later committed records follow in every
partition what nobody may see, a reader that sees any of it fails, and none has to wait for silence.
"""

import contextlib
import dataclasses
from collections.abc import Callable, Iterator
from typing import Any

from compat import records
from harness.command import NotApplicable, StepFailed

RECORDS = 40
Batch = list[dict[str, Any]]


@dataclasses.dataclass(eq=False)
class Transactions:
    """One client's way through the steps, on topics of its own, which `helper` makes."""

    client: Any
    helper: Any
    prefix: str
    partitions: int
    replication: int

    def __post_init__(self) -> None:
        self._committed: Batch = []
        self._topics: list[str] = []
        self._readers = 0

    def before_restart(self) -> dict[str, Callable[[], str]]:
        """Returns the steps: {name: function}."""
        return {"transaction-isolation": self._isolation, "transaction-offsets": self._offsets,
                "transaction-fencing": self._fencing}

    def after_restart(self) -> dict[str, Callable[[], str]]:
        """Returns the steps that need what the others left."""
        return {"transaction-isolation-again": self._isolation_again}

    def _isolation(self) -> str:
        """A reader of committed records gets nothing of an aborted transaction, another gets it."""
        topic = self._topic("isolation")
        first, aborted, last = (self._batch(tag) for tag in ("first", "aborted", "last"))
        self.client.transact(topic, topic, [(first, True), (aborted, False), (last, True)])
        self._read(topic, first + last)
        self._read(topic, first + aborted + last, "read_uncommitted")
        self._committed = first + last
        return f"{len(first + last)} records committed, {len(aborted)} aborted"

    def _isolation_again(self) -> str:
        """What was aborted stays so in a log that was read back; then the topics go."""
        if self._topics and not self._committed:
            raise StepFailed("nothing was committed")
        self._read(self._topic("isolation"), self._committed)
        for topic in self._topics:
            self.helper.delete(topic)
        return f"{len(self._committed)} records"

    def _offsets(self) -> str:
        """A group's offsets and what was made of its records are there together, or neither is."""
        source, target = self._topic("source"), self._topic("target")
        group, batch, more = f"{source}-group", self._batch("source"), self._batch("more")
        self.client.produce(source, "none", batch)
        for mark, commit in ((b"-aborted", False), (b"-committed", True)):
            got = self.client.transform(source, target, group, len(batch), mark, commit)
            if got != len(batch):
                raise StepFailed(f"{got} of {len(batch)} records to read for {mark.decode()[1:]}")
        self._read(target, [dict(r, value=(r["value"] or b"") + b"-committed") for r in batch])
        self.client.produce(source, "none", more)
        self._check(self.client.consume(source, group, len(more)), more)
        return f"{len(batch)} records"

    def _fencing(self) -> str:
        """A second producer of the same transactional id ends the first one's transaction."""
        topic = self._topic("fencing")
        lost, kept = self._batch("lost"), self._batch("kept")
        error = self.client.fence(topic, topic, lost, kept)
        if error != self.client.fenced:
            raise StepFailed(f"the first producer got {error}, not {self.client.fenced}")
        self._read(topic, kept)
        return error

    def _topic(self, name: str) -> str:
        if self.client.fenced is None:
            raise NotApplicable("has no transactions")
        topic = f"{self.prefix}-{name}"
        if topic not in self._topics:
            self.helper.create(topic, self.partitions, self.replication)
            self._topics.append(topic)
        return topic

    def _batch(self, tag: str) -> Batch:
        batch: Batch = self.client.records(tag, RECORDS, self.partitions)
        return batch

    def _read(self, topic: str, expected: Batch, isolation: str = "read_committed") -> None:
        """Has a new group read the topic from its beginning."""
        self._readers += 1
        group = f"{topic}-reader-{self._readers}"
        with _named(isolation):
            self._check(self.client.consume(topic, group, len(expected), isolation), expected)

    @staticmethod
    def _check(consumed: Batch, expected: Batch) -> None:
        fault = records.check(consumed, expected)
        if fault:
            raise StepFailed(fault)


@contextlib.contextmanager
def _named(what: str) -> Iterator[None]:
    """Puts a name before the reason of a failure."""
    try:
        yield
    except StepFailed as reason:
        raise StepFailed(f"{what}: {reason}") from None
