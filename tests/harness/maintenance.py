"""Runs `quorate chaos verify` while a test does an operator's work on a cluster."""
import json
import signal
import subprocess
import time

from harness import kafka_wire
from harness.command import BINARY
from harness.kafka import Client
from harness.wait import check, eventually

PATIENCE = 240  # seconds

APPLICATIONS = "your applications, which may use other listeners, users and settings than this test"


class Verified:
    """The command under test lasts as long as the block. It then sets `code` and `report`."""

    def __init__(self, bootstrap, *options):
        self.argv = [BINARY, "chaos", "verify", "--bootstrap-server", bootstrap, "-o", "json",
                     *map(str, options), "--", "sh", "-c", "echo maintenance begins; cat"]
        self.said, self.code, self.report = "", None, None

    def __enter__(self):
        self.process = subprocess.Popen(self.argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        stderr=subprocess.PIPE, text=True)
        self.await_line("maintenance begins")
        self.topic = self.said.split("with the topic ")[1].split(":")[0]
        return self

    def await_line(self, text):
        while text not in self.said:
            line = self.process.stderr.readline()
            assert line, f"it ended before '{text}': {self.said}"
            self.said += line

    def __exit__(self, error, *_):
        if error:
            self.process.kill()
        out, err = self.process.communicate(timeout=PATIENCE)
        self.said += err
        self.code, self.report = self.process.returncode, json.loads(out or "null")

    def gaps(self, kind="writes", at_least_ms=0):
        return [gap for gap in self.report["gaps"]
                if gap["kind"] == kind and gap["duration_ms"] >= at_least_ms]

    def check_passed(self, not_checked=()):
        summary = {key: self.report[key] for key in ("violations", "inconclusive", "not_checked")}
        expected = {"violations": [], "inconclusive": [],
                    "not_checked": [*not_checked, APPLICATIONS]}
        assert (self.code, summary) == (0, expected), (summary, self.said)
        assert self.report["kept_topics"] == []


def partitions_of(node, topic):
    """Returns the leader and the ISR of each partition, as this node knows them."""
    try:
        known = kafka_wire.metadata(node.address, [topic])
    except kafka_wire.WireError as error:
        check(False, str(error))
    return {index: (leader, set(known.in_sync[topic, index]))
            for index, leader in known.topics[topic][1].items()}


def await_in_sync(cluster, topic, replicas=3):
    def is_in_sync():
        views = [partitions_of(node, topic) for node in cluster.nodes]
        return all(views) and all(leader >= 0 and len(isr) == replicas
                                  for view in views for leader, isr in view.values())
    eventually(is_in_sync, f"{topic} is not in sync", PATIENCE, pause=0.1)


def is_all_in_sync(node):
    try:
        with Client(node.address, 5) as client:
            topics = client.call("Metadata", 4, {"Topics": None})["Topics"]
    except OSError:
        return False
    return all(len(one["IsrNodes"]) == len(one["ReplicaNodes"])
               for topic in topics for one in topic["Partitions"])


def stop_node(node, number=signal.SIGTERM):
    node.process.send_signal(number)
    node.process.wait(PATIENCE)


def restart_each(cluster, topic, number=signal.SIGTERM, down_seconds=0.5, calm_seconds=0):
    """Returns when each broker was stopped, and when the calm after it ended, by its ID."""
    times = {}
    for node in cluster.nodes:
        began = time.time()
        stop_node(node, number)
        time.sleep(down_seconds)  # the duration of the outage
        cluster.launch()
        await_in_sync(cluster, topic, len(cluster.nodes))
        eventually(lambda n=node: is_all_in_sync(n), "a replica is not in sync", PATIENCE,
                   pause=0.1)
        time.sleep(calm_seconds)
        times[node.node_id] = began, time.time()
    return times
