"""Three nodes, and the faults of their processes and of one machine's disks."""
import contextlib
import os
import pathlib
import shutil
import signal

from guarantees.faults import snapshot
from guarantees.racks import RackBrokers
from harness import share_wire
from harness.command import quorate
from harness.faults.power import PowerSupply
from harness.process import pause
from harness.wait import check, eventually

HEADER_BYTES = 61  # of a batch
TIMEOUT = 120  # seconds
SETTINGS = {
    "offsets.topic.num.partitions": 2, "transaction.state.log.num.partitions": 2,
    "transaction.state.log.replication.factor": 3, "transaction.state.log.min.isr": 2,
    "auto.create.topics.enable": "false", "leader.imbalance.check.interval.seconds": 1,
    # Records whose response was lost return soon, and do not reach the delivery limit.
    "group.share.min.record.lock.duration.ms": 1000, "group.share.record.lock.duration.ms": 5000,
    "group.share.delivery.count.limit": 10, "group.share.min.heartbeat.interval.ms": 1000,
    "group.share.heartbeat.interval.ms": 1000, "group.consumer.min.heartbeat.interval.ms": 1000,
    "group.consumer.heartbeat.interval.ms": 1000, **share_wire.state_topic(3)}


class Machines:
    """Only the disks of `faulty` ever fail, because corruption can stay unnoticed for long."""

    def __init__(self, fixture, faulty):
        self.power = PowerSupply()
        self.cluster = RackBrokers(fixture, *(f"{key}={value}" for key, value in SETTINGS.items()),
                                   env=self.power.env)
        self.nodes, self.faulty = self.cluster.nodes, self.cluster.nodes[faulty]
        self._older_disk = None

    def kill(self, numbers):
        """None of them lives to notice the end of another."""
        for number in numbers:
            self.nodes[number].process.send_signal(signal.SIGSTOP)
        for number in numbers:
            self.nodes[number].kill()

    def start(self, numbers):
        self.power.start(*(self.nodes[number] for number in numbers))

    def write_back_faulty_disk(self):
        """A later power cut must not undo what the test does to the stopped node's files."""
        self.power.disks[self.faulty].write_back()

    @contextlib.contextmanager
    def paused(self, numbers):
        """The block may kill them."""
        for number in numbers:
            pause(self.nodes[number])
        try:
            yield
        finally:
            for number in numbers:
                self.nodes[number].process.send_signal(signal.SIGCONT)

    def await_ready(self, numbers):
        """Waits until these nodes have the active controller's metadata."""
        def is_ready(node):
            self.check_running(numbers)
            code, out, err = quorate("ready", node.config)
            return check(code == 0, out + err)

        for number in numbers:
            eventually(lambda n=number: is_ready(self.nodes[n]), f"node {number} is not ready",
                       TIMEOUT)

    def check_running(self, numbers):
        for number in numbers:
            node = self.nodes[number]
            assert node.process.poll() is None, f"node {number} has exited:\n{node.log_tail()}"

    def await_recovery(self):
        """Waits until all nodes vote, and all replicas are in sync."""
        def has_recovered():
            self.check_running(self.nodes)
            replicas = self.cluster.ask("quorum", "status").get("replicas", [])
            check(sum(one["voter"] and one["lag"] == 0 for one in replicas) == 3, replicas)
            topics = self.cluster.ask("topic", "describe").get("topics")
            for topic in topics or ():
                for one in topic["partitions"]:
                    check(set(one["isr"]) == set(one["replicas"]), f"{topic['name']}: {one}")
            return topics

        self.await_ready(self.nodes)
        eventually(has_recovered, "the cluster does not recover", TIMEOUT)

    def copy_disk(self):
        """Remembers the state to which `revert_disk` returns."""
        if self._older_disk:
            shutil.rmtree(self._older_disk)
        self._older_disk = snapshot(self.faulty)

    def revert_disk(self):
        shutil.rmtree(self.faulty.data)
        os.rename(self._older_disk, self.faulty.data)
        self._older_disk = None

    def stored_batches(self):
        """Returns the segment, position and size of the batches on the faulty disk, by log.

        The metadata log is left out, because its corruption needs an operator.
        """
        logs = {}
        for segment in sorted(pathlib.Path(self.faulty.data).glob("*-[0-9]/*.log")):
            if segment.parent.name != "__cluster_metadata-0":
                logs.setdefault(segment.parent.name, []).extend(framed_batches(segment))
        return {name: found for name, found in logs.items() if found}


def framed_batches(segment):
    """Stops at a torn batch, and at a length that an earlier fault has corrupted."""
    stored, position = segment.read_bytes(), 0
    while True:
        size = 12 + int.from_bytes(stored[position + 8:position + 12], "big")
        if not HEADER_BYTES <= size <= len(stored) - position:
            return
        yield segment, position, size
        position += size
