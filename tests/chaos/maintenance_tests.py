"""`quorate chaos verify` on Apache Kafka and Quorate: true causes, exact losses, no false alarm.

With -s, it prints the gaps.
"""
import contextlib
import datetime
import pathlib
import random
import re
import shutil
import signal
import subprocess
import sys
import threading
import time

import pytest
from confluent_kafka import Consumer, Producer, TopicPartition

from harness import kafka_wire
from harness.command import BINARY
from harness.kafka import Client
from harness.kafka_peer import KafkaCluster
from harness.maintenance import (
    PATIENCE,
    Verified,
    await_in_sync,
    partitions_of,
    restart_each,
    stop_node,
)
from harness.quorate_peer import QuorateCluster
from harness.relay import RelayedCluster
from harness.wait import eventually

pytestmark = pytest.mark.slow
KAFKAS = [pytest.param(version, marks=pytest.mark.kafka_peer)
          for version in ("3.3.2", "3.9.1", "4.4.0")]
TOLERANCE_S = 0.2
# Fewer partitions to move and to recover, on a small machine.
SMALL = {"offsets.topic.num.partitions": 6, "transaction.state.log.num.partitions": 6}


def three_nodes(version):
    if version == "quorate":
        return QuorateCluster(BINARY, 3)
    return KafkaCluster(3, version=version, extra=SMALL)


def span_of(gap):
    begin = datetime.datetime.fromisoformat(gap["time"]).timestamp()
    return begin, begin + gap["duration_ms"] / 1000


class StockProducer:
    """librdkafka writes to the test's own partitions, and measures gaps as the test defines them.

    By default its pauses grow to seconds, and it looks for a new leader only once a second. With
    short pauses, it measures the cluster and not its own timers. Each partition has its own
    producer: otherwise a hundred metadata requests queue up behind a stalled write, and delay the
    first write to a new leader on the same connection by up to two seconds.
    """

    def __init__(self, bootstrap, topic):
        self.topic, self.gaps, self.last = topic, [], {}
        self.producers = [Producer({
            "bootstrap.servers": bootstrap, "enable.idempotence": True, "linger.ms": 0,
            "retry.backoff.ms": 50, "retry.backoff.max.ms": 50, "reconnect.backoff.ms": 50,
            "reconnect.backoff.max.ms": 50, "topic.metadata.refresh.interval.ms": 100,
            "metadata.max.age.ms": 900_000, "log_level": 0}) for _ in range(3)]
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self._write)

    def _note(self, error, message):
        assert error is None, error
        now, sent = time.time(), float(message.value())
        since = max(sent, self.last.get(message.partition(), sent))
        self.last[message.partition()] = now
        if now - since >= 0.1:
            self.gaps.append((since, now))

    def _write(self):
        while not self.stopping.is_set():
            for partition, producer in enumerate(self.producers):
                producer.produce(self.topic, str(time.time()), partition=partition,
                                 on_delivery=self._note)
                producer.poll(0)
            self.stopping.wait(0.02)

    def __enter__(self):
        self.thread.start()
        eventually(lambda: len(self.last) == 3, "the stock producer does not write", PATIENCE)
        self.gaps.clear()
        return self

    def __exit__(self, *_):
        self.stopping.set()
        self.thread.join()
        assert [producer.flush(PATIENCE) for producer in self.producers] == [0] * 3


@pytest.mark.parametrize("version", ["quorate", *KAFKAS])
@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGKILL], ids=["stop", "kill"])
def test_a_rolling_restart_passes_with_the_gaps_of_a_stock_producer(version, number):
    with three_nodes(version) as cluster:
        controllers = ",".join(node.controller_address for node in cluster.nodes)
        named = () if version == "quorate" else ("--bootstrap-controller", controllers)
        with Verified(cluster.bootstrap, *named) as run, contextlib.ExitStack() as stack:
            stock = [stack.enter_context(StockProducer(cluster.bootstrap, run.topic))
                     for _ in range(3)]
            times = restart_each(cluster, run.topic, number, calm_seconds=3)
    for gap in run.report["gaps"]:
        print(gap["time"], gap["kind"], gap["duration_ms"], gap["partitions"], gap["text"],
              gap["errors"], gap["metadata_offset"])
    run.check_passed()
    assert all(event["metadata_offset"] for event in run.report["events"]
               if event["kind"] == "leader-moved" and event["broker"]), run.report["events"]
    for gap in run.report["gaps"]:
        begin, end = span_of(gap)
        if gap["cause"] in ("leader-left", "follower-left"):
            stopped, in_sync = times[gap["broker"]]
            assert stopped - 1 < end and begin < in_sync + 1, gap
        if gap["cause"] == "leader-left":
            election = next(event for event in run.report["events"]
                            if event["metadata_offset"] == gap["metadata_offset"])
            assert datetime.datetime.fromisoformat(election["time"]).timestamp() < end + 0.5, gap
        # JVMs that start on two cores make the others slow, but not for this long.
        assert gap["cause"] != "slow" or gap["duration_ms"] < 3000, gap
    differences = []
    for broker, (stopped, in_sync) in times.items():
        ours, *theirs = (
            max((end - begin for begin, end in gaps if stopped < end < in_sync), default=0.1)
            for gaps in ([span_of(gap) for gap in run.gaps()], *(one.gaps for one in stock)))
        print(f"{version}, broker {broker}: longest gap {ours:.2f} s, librdkafka",
              *(f"{one:.2f}" for one in theirs))
        # A producer that asks the restarting broker for metadata waits for it, by chance.
        differences.append(ours - min(theirs))
    assert max(map(abs, differences)) <= TOLERANCE_S


def values_of(bootstrap, topic, partition):
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "reader", "log_level": 0,
                         "enable.auto.commit": False})
    with contextlib.closing(consumer):
        start, end = consumer.get_watermark_offsets(TopicPartition(topic, partition), PATIENCE)
        consumer.assign([TopicPartition(topic, partition, start)])
        values = [message.value() for message in consumer.consume(end - start, PATIENCE)]
    assert len(values) == end - start
    return numbers_in(b" ".join(values))


def numbers_in(data):
    return {int(number) for number in re.findall(rb"record (\d+) of ", data)}


@pytest.mark.kafka_peer
@pytest.mark.parametrize("setup", ["unclean-election", "wiped-leader"])
def test_the_records_that_kafka_loses_are_named_exactly(setup):
    configs = [("min.insync.replicas", "1"),
               ("unclean.leader.election.enable", str(setup == "unclean-election").lower())]
    with three_nodes("3.9.1") as cluster:
        kafka_wire.create_topic(cluster.addresses[0], "orders", 1, 2, configs)
        await_in_sync(cluster, "orders", replicas=2)
        with Verified(cluster.bootstrap, "--like", "orders") as run:
            first, isr = partitions_of(cluster.nodes[0], run.topic)[0]
            leader, follower = (cluster.nodes[number - 1] for number in (first, *isr - {first}))
            stop_node(follower)
            shared = len(values_of(leader.address, run.topic, 0))
            eventually(lambda: len(values_of(leader.address, run.topic, 0)) > shared + 50,
                       "the leader does not go on alone", PATIENCE)
            served = values_of(leader.address, run.topic, 0)
            stop_node(leader, signal.SIGKILL)
            stored = numbers_in(b"".join(path.read_bytes()
                                         for path in leader.data_dir.glob(f"{run.topic}-0/*.log")))
            if setup == "wiped-leader":
                for path in leader.data_dir.glob(f"{run.topic}-[0-9]"):
                    shutil.rmtree(path)
            else:
                cluster.launch_node(follower)
                eventually(lambda: partitions_of(follower, run.topic).get(0, [-1])[0]
                           == follower.node_id, "there is no unclean election", PATIENCE)
            cluster.launch()
            await_in_sync(cluster, run.topic, replicas=2)
        kept = values_of(cluster.bootstrap, run.topic, 0)
    lost = [one for one in run.report["violations"] if one["kind"] == "lost"]
    print(*(one["text"] for one in lost), sep="\n")
    named = {one["first_number"] + i for one in lost if one["partition"] == 0
             for i in range(one["count"])}
    assert run.code == 4 and served - kept and served - kept <= named <= stored - kept
    # Only the last batch can have been stored without a response or a reader.
    unnamed = stored - kept - named
    assert len(unnamed) <= 50 and all(one > max(named) for one in unnamed)


@contextlib.contextmanager
def busy_loops(count):
    loops = [subprocess.Popen([sys.executable, "-c", "while True: pass"]) for _ in range(count)]
    try:
        yield
    finally:
        for loop in loops:
            loop.kill()
            loop.wait()


@pytest.mark.parametrize("version, round_trip, loops, runs", [
    ("quorate", 0, 0, 3), ("quorate", 0.1, 0, 4), ("quorate", 0, 2, 4), ("quorate", 0.1, 2, 3),
    pytest.param("4.4.0", 0, 0, 3, marks=pytest.mark.kafka_peer),
    pytest.param("4.4.0", 0, 2, 3, marks=pytest.mark.kafka_peer)])
def test_a_healthy_cluster_is_never_accused(version, round_trip, loops, runs, short):
    cluster = (RelayedCluster(BINARY, 3, round_trip=round_trip) if round_trip
               else three_nodes(version))
    with cluster, busy_loops(loops):
        for _ in range(1 if short else runs):
            with Verified(cluster.bootstrap) as run:
                if version == "quorate":
                    restart_each(cluster, run.topic, signal.SIGKILL)
            assert (run.report["violations"], run.report["not_checked"]) == ([], []), run.said
            assert run.code == (0 if version == "quorate" else 5), run.report["inconclusive"]


@contextlib.contextmanager
def churn(cluster):
    """Creates, reassigns and deletes topics. A change may fail while a broker is away."""
    stopping, names, done = threading.Event(), [], []

    def change():
        while not stopping.wait(0.3):
            address = random.choice(cluster.addresses)
            with contextlib.suppress(kafka_wire.WireError, OSError):
                names.append(f"churn-{time.time_ns()}")
                kafka_wire.create_topic(address, names[-1], 2, 3, {"min.insync.replicas": 1})
                with Client(address, 15) as client:
                    moved = client.call("AlterPartitionReassignments", 0, {
                        "TimeoutMs": 10_000, "Topics": [{"Name": names[-1], "Partitions": [
                            {"PartitionIndex": 0, "Replicas": random.sample([1, 2, 3], 2)}]}]})
                while len(names) > 3:
                    kafka_wire.delete_topic(address, names.pop(0))
                    done.extend(one["ErrorCode"] for topic in moved["Responses"]
                                for one in topic["Partitions"])

    thread = threading.Thread(target=change)
    thread.start()
    try:
        yield
    finally:
        stopping.set()
        thread.join()
    assert 0 in done


@pytest.mark.parametrize("version", ["quorate", KAFKAS[-1]])
def test_twenty_rolling_restarts_pass_also_while_topics_change(version, short):
    with three_nodes(version) as cluster:
        kafka_wire.create_topic(cluster.addresses[0], "orders", 12, 3,
                                [("min.insync.replicas", "2")])
        await_in_sync(cluster, "orders")
        for number in range(2 if short else 20):
            with (Verified(cluster.bootstrap) as run,
                  churn(cluster) if number % 2 else contextlib.nullcontext()):
                restart_each(cluster, run.topic)
            print(version, number, run.report["verdict"], run.report["longest_gap_ms"])
            run.check_passed()


def test_memory_stays_flat_over_ten_million_records(short):
    records, rate = (1_000_000 if short else 10_000_000), 100_000

    def peak_kb():
        status = pathlib.Path(f"/proc/{run.process.pid}/status").read_text()
        return int(re.search(r"VmHWM:\s+(\d+)", status)[1])

    def await_records(count):
        def written():
            return sum(path.stat().st_size for path in node.data_dir.glob(f"{run.topic}-0/*.log"))
        eventually(lambda: written() > 90 * count, "the load is too slow", 10 * records / rate)

    with QuorateCluster(BINARY, 1) as cluster:
        (node,) = cluster.nodes
        with Verified(cluster.bootstrap, "--rate", rate, "--exclude", "*") as run:
            await_records(records // 10)
            early = peak_kb()
            await_records(records)
            cluster.restart()
            run.process.stdin.close()
            run.process.stdin = None
            late = early
            with contextlib.suppress(FileNotFoundError, TypeError):
                while run.process.poll() is None:
                    late = peak_kb()
                    time.sleep(0.05)
    print(f"{run.report['records_written']} records: {early} kB at a tenth, {late} kB at the end")
    run.check_passed(not_checked=["the topics and groups *"])
    assert run.report["records_written"] >= 0.95 * records and late - early < 10_000
