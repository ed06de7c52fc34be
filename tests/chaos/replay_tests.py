"""An incident on Apache Kafka, replayed from its metadata log. With -s, it prints the gaps."""
import contextlib
import itertools
import json
import os
import signal
import subprocess
import time

import pytest
from confluent_kafka import Consumer, TopicPartition

from chaos.programs import HERE
from harness import kafka_wire
from harness.command import BINARY
from harness.kafka_peer import KafkaCluster
from harness.maintenance import PATIENCE, partitions_of, stop_node
from harness.ports import free_port
from harness.toolchains import Python
from harness.wait import eventually

pytestmark = [pytest.mark.slow, pytest.mark.kafka_peer]
GAPS = HERE / "applications" / "gaps.py"
SPOOL = HERE / "applications" / "spool.py"


class DedicatedController(KafkaCluster):
    """Three brokers, and node 4 as the only controller."""

    def __init__(self):
        # With the default of 2 s, the log dates a crash only to within the tolerance of the test.
        super().__init__(4, extra={"broker.heartbeat.interval.ms": 1000,
                                   "offsets.topic.num.partitions": 3})
        *self.brokers, self.controller = self.nodes

    @property
    def addresses(self):
        return [node.address for node in self.brokers]

    def properties(self, node):
        values = super().properties(node)
        values["controller.quorum.voters"] = f"4@{self.controller.controller_address}"
        if node is not self.controller:
            return values | {"process.roles": "broker", "listeners": f"PLAINTEXT://{node.address}"}
        del values["advertised.listeners"]
        return values | {"process.roles": "controller",
                         "listeners": f"CONTROLLER://{node.controller_address}"}

    def bring_back(self, node):
        node.properties_file.write_text(
            "".join(f"{key}={value}\n" for key, value in self.properties(node).items()))
        self.launch()
        eventually(lambda: (known := partitions_of(node, "gaps")) and all(
            len(isr) == 3 for _, isr in known.values()), "it is not in sync", PATIENCE, pause=0.2)


@contextlib.contextmanager
def running(bootstrap, *arguments):
    with subprocess.Popen([Python.find(), *arguments],
                          env=os.environ | {"BOOTSTRAP_SERVERS": bootstrap}) as process:
        try:
            yield
        finally:
            process.kill()


def gaps_in(path):
    """Returns the length of each time in which some record waited for more than two seconds."""
    gaps = []
    for sent, done in sorted(tuple(map(float, line.split())) for line in path.open()):
        if gaps and sent < gaps[-1][1] and done - sent > 2:
            gaps[-1][1] = max(gaps[-1][1], done)
        elif done - sent > 2:
            gaps.append([sent, done])
    return [round(end - begin, 1) for begin, end in gaps]


def invoices_in(bootstrap):
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "reader", "log_level": 0})
    with contextlib.closing(consumer):
        return sum(consumer.get_watermark_offsets(TopicPartition("invoices", one), 30)[1]
                   for one in range(3))


def go_through_the_incident(cluster, gaps, spool):
    """Broker 1 is killed for 40 s, the others restart, and broker 3 changes its port.

    Returns how many lines the service of `spool` has reported as published.
    """
    for topic in ("gaps", "invoices"):
        kafka_wire.create_topic(cluster.addresses[0], topic, 3, 3, [("min.insync.replicas", "2")])
    numbers = itertools.count()

    def feed_for(seconds):
        for _ in range(10 * seconds):
            with spool.open("a") as file:
                print(next(numbers), file=file)
            time.sleep(0.1)

    with (running(cluster.bootstrap, GAPS, gaps),
          running(cluster.bootstrap, SPOOL, spool, "3", "wrong")):
        eventually(gaps.exists, "nothing is written", PATIENCE)
        feed_for(10)
        gaps.write_text("")
        stop_node(cluster.brokers[0], signal.SIGKILL)
        feed_for(40)
        for node in cluster.brokers:
            if node is not cluster.brokers[0]:
                stop_node(node)
            if node is cluster.brokers[2]:
                node.port = free_port()
            cluster.bring_back(node)
            feed_for(5)
        count = next(numbers)
        eventually(lambda: spool.with_suffix(".done").stat().st_size == count,
                   "the service does not catch up", PATIENCE)
    return count


@pytest.mark.timeout(1500)
def test_a_replay_has_the_gaps_and_finds_the_bug_of_the_original(tmp_path):
    def chaos_run(*options):
        return subprocess.run([BINARY, "chaos", "run", *options], capture_output=True, text=True)

    with DedicatedController() as cluster:
        published = go_through_the_incident(cluster, tmp_path / "original", tmp_path / "spool")
        live = chaos_run("--replay", cluster.controller.controller_address, "--print-plan")
        subprocess.run(["cp", "-r", cluster.controller.data_dir, tmp_path / "log"], check=True)
        assert invoices_in(cluster.bootstrap) < published, "the service lost nothing on Kafka"
    plan = chaos_run("--replay", tmp_path / "log", "--print-plan")
    print(plan.stdout)
    assert plan.stdout == live.stdout, live.stderr
    steps = [line.split() for line in plan.stdout.splitlines() if line.startswith("do ")]
    assert [step[1:3] for step in steps] == [["kill", "1"], ["stop", "2"], ["stop", "3"]]
    assert ["--new-address" in step for step in steps] == [False, False, True]

    done = chaos_run("--replay", tmp_path / "log", "--topic", "gaps:3", "--", Python.find(), GAPS,
                     tmp_path / "replay")
    original, replay = gaps_in(tmp_path / "original"), gaps_in(tmp_path / "replay")
    print("gaps on Kafka:", original, "in the replay:", replay)
    assert done.returncode == 0 and original, done.stdout + done.stderr
    for real, replayed in itertools.zip_longest(original, replay, fillvalue=2):
        assert abs(real - replayed) <= max(2, 0.2 * real)

    done = chaos_run("--replay", tmp_path / "log", "-o", "json", "--results", "invoices",
                     "--input-command", "echo {n} >>{folder}/spool", "--", Python.find(), SPOOL,
                     "{folder}/spool", "3", "wrong")
    report = json.loads(done.stdout)
    assert done.returncode == 4, done.stderr
    assert "unprocessed" in {one["kind"] for one in report["findings"]}
    shrunk = report["reproduction"]
    assert shrunk["minimal"] and [line for line in shrunk["plan"] if "do " in line] == [
        " ".join(steps[0])], shrunk
