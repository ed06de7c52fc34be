"""Writes records, offsets and transactions with librdkafka, and checks that the cluster has them.

Node 1 leads the topic and both coordinators' topics, so a node's role is the same for all three.
"""
import contextlib
import itertools
import pathlib
import threading

import confluent_kafka as kafka

from backup.stock_client import Client
from harness.brokers import Brokers
from harness.wait import check, eventually
from harness.wal import await_segments

TOPICS = ("t", "__consumer_offsets", "__transaction_state")
NODE_OF = {"leader": 1, "follower": 3}
TIMEOUT = 60  # seconds


def start_cluster(fixture, durability, *settings, env=None):
    """Returns the cluster and its ledger. `env` gives the environment of a node."""
    cluster = Brokers(fixture, f"quorate.default.durability={durability}",
                      "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1",
                      "transaction.state.log.replication.factor=3",
                      "transaction.state.log.min.isr=2", *settings, env=env)
    for topic in TOPICS:
        policy = "delete" if topic == "t" else "compact"
        cluster.run("topic", "create", topic, "--replica-assignment", "1:2:3",
                    "-c", f"cleanup.policy={policy}")
    ledger = Ledger(cluster)
    ledger.write()
    await_segments(fixture.directory)  # Tests damage these records there.
    return cluster, ledger


def segments(node, topic):
    return sorted(pathlib.Path(node.directory).glob(f"data*/{topic}-0/*.log"))


class Ledger:
    """What the cluster has acknowledged."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.numbers = itertools.count(1)
        self.records = {}  # values by offset
        self.offsets = {}  # by group
        self.connect(cluster.servers)

    def connect(self, servers):
        """Starts new clients, which aborts the open transaction."""
        self.client = Client(servers)
        self.producer = self.client.producer({"enable.idempotence": True})
        # After it has bootstrapped again, librdkafka 2.16 can keep a discarded connection as the
        # group coordinator's, and then hangs in `send_offsets_to_transaction` past its timeout.
        self.transactor = self.client.producer({"transactional.id": "ledger",
                                                "transaction.timeout.ms": 600_000,
                                                "metadata.recovery.strategy": "none"})
        self.transactor.init_transactions(TIMEOUT)
        with contextlib.closing(self.client.consumer("transactional")) as consumer:
            self.group = consumer.consumer_group_metadata()
        self.pending = None  # the records of the open transaction

    def send(self, producer, count):
        """Returns the acknowledged values by offset."""
        reports = []
        for number in itertools.islice(self.numbers, count):
            producer.produce("t", str(number), on_delivery=lambda *report: reports.append(report))
        check(producer.flush(TIMEOUT) == 0, "writes are not acknowledged")
        check(not any(error for error, _ in reports), reports[0])
        sent = {message.offset(): message.value() for _, message in reports}
        check(len(sent) == count and not sent.keys() & self.records.keys(), "offsets are reused")
        return sent

    def append(self, count=20):
        self.records |= self.send(self.producer, count)

    def begin(self):
        self.transactor.begin_transaction()
        self.pending = self.send(self.transactor, 5)
        self.transactor.send_offsets_to_transaction(
            [kafka.TopicPartition("t", 0, max(self.pending))], self.group, TIMEOUT)

    def commit(self):
        if self.pending:
            self.transactor.commit_transaction(TIMEOUT)
            self.records |= self.pending
            self.offsets["transactional"] = max(self.pending)
        self.pending = None

    def write(self):
        """Adds some of everything. A transaction stays open, and has to survive what follows."""
        self.commit()
        self.append()
        self.begin()
        self.commit()
        self.begin()
        self.transactor.abort_transaction(TIMEOUT)
        self.offsets["plain"] = max(self.records)
        self.client.commit("plain", "t", self.offsets["plain"])
        self.begin()

    @contextlib.contextmanager
    def load(self):
        """Appends continuously while the block runs."""
        stopping, errors = threading.Event(), []

        def append_all():
            try:
                while not stopping.is_set():
                    self.append(3)
            except Exception as error:  # It is raised in the test's thread.
                errors.append(error)

        before = len(self.records)
        thread = threading.Thread(target=append_all, daemon=True)
        thread.start()
        try:
            eventually(lambda: len(self.records) > before + 30, "the load does not start")
            yield
        finally:
            stopping.set()
            thread.join()
        check(not errors, errors)

    def check_readable(self):
        """Commits the open transaction. Consumers must then get exactly what was acknowledged."""
        self.commit()
        eventually(lambda: self.client.offsets("t", isolation="READ_COMMITTED")
                   == self.client.offsets("t"), "a transaction stays open", TIMEOUT)
        read = {record[2]: record[4] for record in self.client.read("t")}
        check(read == self.records,
              f"of {len(self.records)} records, {len(self.records.items() - read.items())} are "
              f"lost; {len(read.items() - self.records.items())} others are read")
        for group, offset in self.offsets.items():
            found = self.client.committed(group)
            check(found == {("t", 0): offset}, f"group {group} has {found} instead of {offset}")

    def wait_in_sync(self):
        for topic in TOPICS:
            eventually(lambda t=topic: len(self.cluster.partitions(t)[0]["isr"]) == 3,
                       f"{topic} lacks in-sync replicas", TIMEOUT)

    def check_recovered(self):
        """Nothing is lost, writes work, and all replicas have the same bytes."""
        self.wait_in_sync()
        self.check_readable()
        self.append()

        def logs(topic):
            return {b"".join(path.read_bytes() for path in segments(self.cluster.nodes[n], topic))
                    .rstrip(b"\0") for n in self.cluster.partitions(topic)[0]["replicas"]}

        for topic in TOPICS:
            eventually(lambda t=topic: len(logs(t)) == 1, f"the replicas of {topic} differ")
