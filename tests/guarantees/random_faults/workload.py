"""One topic from its creation to its deletion: its clients, their history, and its checks."""
from backup.stock_client import Client
from guarantees.random_faults import checker
from guarantees.random_faults.history import History, View
from harness import share_wire
from harness.wait import check, eventually

PARTITIONS = 2
PRODUCERS, CONSUMERS = ("idempotent", "transactional"), ("group", "share")
ROLES = PRODUCERS + CONSUMERS
PROGRESS = {"idempotent": "ack", "transactional": "committed", "group": "offset-acked",
            "share": "read"}  # the event that shows it
TIMEOUT = 120  # seconds


def assert_none(topic, violations):
    __tracebackhide__ = True
    found = list(violations)
    assert not found, f"{topic} has {len(found)} violations:\n" + "\n".join(found[:20])


class Workload:
    """`clients` are pairs of a library and a role. `processes` has the process of each library."""

    def __init__(self, cluster, processes, topic, clients):
        self.cluster, self.processes, self.topic = cluster, processes, topic
        self.history = History()
        # A topic's successor reuses these names, so it must not inherit their offsets.
        self.clients = {f"{topic}-{library}-{role}": (library, role) for library, role in clients}
        self.trimmed = dict.fromkeys(range(PARTITIONS), 0)  # the highest requested start offsets

    def named(self, *roles):
        return [name for name, (_, role) in self.clients.items() if role in roles]

    def start(self, seed, interval_ms):
        """REQUIRES: the topic exists, and no other workload of the run has this seed."""
        running = [node.address for node in self.cluster.nodes.values()
                   if node.process.poll() is None]
        for group in self.named("share"):
            share_wire.configure(running, group, {"share.auto.offset.reset": "earliest",
                                                  "share.isolation.level": "read_committed"})
        self.history.views.update({name: View() for name in self.named(*CONSUMERS)})
        for name, (library, role) in self.clients.items():
            self.processes[library].start(name, self.history, role, self.topic, PARTITIONS,
                                          interval_ms, f"{seed}.{library}-{role}")

    def wait(self, condition, text):
        """Fails at once if a client does."""
        def attempt():
            for process in self.processes.values():
                process.check_running()
            with self.history.lock:
                assert_none(self.topic, self.history.failures)
                return condition()
        eventually(attempt, f"{self.topic}: {text}", TIMEOUT)

    def progress(self, *roles):
        with self.history.lock:
            return {name: self.history.counts[name, PROGRESS[self.clients[name][1]]]
                    for name in self.named(*roles or ROLES)}

    def await_progress(self, since):
        """`since` is an earlier result of `progress`."""
        def have_advanced():
            now = self.progress()
            stuck = [name for name, count in since.items() if now[name] == count]
            return check(not stuck, stuck)
        self.wait(have_advanced, "clients make no progress")

    def consumed_end(self, partition):
        """Returns the offset below which every consumer has read the partition."""
        with self.history.lock:
            offsets = [{offset for index, offset, _ in self.history.views[name].reads
                        if index == partition} for name in self.named(*CONSUMERS)]
        everywhere, anywhere = set.intersection(*offsets), set.union(*offsets)
        return min(anywhere - everywhere, default=max(everywhere, default=-1) + 1)

    def trim(self, partition, share, rack):
        """Deletes this share of the consumed records, after checking that they are still there."""
        start = self.trimmed[partition]
        before = start + int((self.consumed_end(partition) - start) * share)
        if before > start:
            self.read("before-trim", {partition: range(start, before)}, rack)
            self.trimmed[partition] = before
            eventually(lambda: self.cluster.run("topic", "trim", self.topic, "-p", str(partition),
                                                "--before", str(before), "--yes"),
                       f"{self.topic} is not trimmed", TIMEOUT)

    def read_around(self, partition, offset, rack):
        """Reads the consumed records near an offset from one node's replica."""
        offsets = range(max(offset - 20, self.trimmed[partition]),
                        min(offset + 20, self.consumed_end(partition)))
        if offsets:
            self.read("after-corruption", {partition: offsets}, rack)

    def read(self, purpose, ranges, rack):
        """Adds the view of a new consumer in the rack of one node."""
        with self.history.lock:
            name = f"{self.topic}-{purpose}-rack-{rack}-view-{len(self.history.views)}"
            self.history.views[name] = View(ranges)
        self.processes["rdkafka"].start(
            name, self.history, "verify", self.topic, PARTITIONS, 0, 0, rack,
            *(f"{index}:{offsets.start}:{offsets.stop}" for index, offsets in ranges.items()))
        self.await_stop([name])

    def stop(self, *roles):
        for name in self.named(*roles):
            self.processes[self.clients[name][0]].stop(name)
        self.await_stop(self.named(*roles))

    def await_stop(self, names):
        def have_stopped():
            running = [name for name in names if not self.history.counts[name, "stopped"]]
            return check(not running, running)
        self.wait(have_stopped, "clients do not finish")

    def finish(self):
        """Stops the clients, reads the topic from each replica, and checks the whole history."""
        self.stop(*PRODUCERS)
        client = Client(self.cluster.servers)

        def stable_ends():
            stable = client.offsets(self.topic, isolation="READ_COMMITTED")
            return stable if stable == client.offsets(self.topic) else None

        ends = eventually(stable_ends, f"{self.topic}: a transaction stays open", TIMEOUT)
        ranges = {index: range(self.trimmed[index], end) for (_, index), end in ends.items()}
        for number in self.cluster.nodes:
            self.read("final", ranges, rack=number)

        def have_caught_up():
            missed = next(checker.missed_records(self.history), None)
            return check(missed is None, missed)

        with self.history.lock:
            assert_none(self.topic, checker.log_violations(self.history))
        self.wait(have_caught_up, "consumers do not catch up")
        self.stop(*CONSUMERS)
        assert_none(self.topic, checker.violations(self.history))
