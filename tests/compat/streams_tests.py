"""Kafka Streams counts words exactly once in a streams group (KIP-1071).

The application starts on the classic protocol, stops, and continues with its offsets on the new
one. From then on, every 30 seconds the oldest instance is killed and a new one is added.
"""
import collections
import contextlib
import itertools
import subprocess
import time

import confluent_kafka as kafka
import pytest

from harness import group_wire, kafka_wire, share_wire
from harness.kafka import Client
from harness.toolchains import Java
from harness.wait import check, eventually

GROUP = "words"
PARTITIONS = 3
KILL_EVERY_S = 30
SETTINGS = {**share_wire.QUICK_GROUPS, "group.streams.min.session.timeout.ms": 6000,
            "group.streams.session.timeout.ms": 6000, "group.streams.num.standby.replicas": 1,
            "offsets.topic.num.partitions": 1, "transaction.state.log.num.partitions": 1}


class WordCount:
    """The instances of the application, its input and its committed output."""

    def __init__(self, stack, cluster, directory):
        self._stack, self._cluster, self._directory = stack, cluster, directory
        self._numbers = itertools.count()
        self.instances = collections.deque()
        self.words, self._counted = collections.Counter(), collections.Counter()
        for topic in ("lines", "counts"):
            kafka_wire.create_topic(cluster.addresses[0], topic, PARTITIONS, len(cluster.nodes))
        common = {"bootstrap.servers": cluster.bootstrap, "log_level": 0}
        self._producer = kafka.Producer({**common, "enable.idempotence": True})
        self._consumer = stack.enter_context(contextlib.closing(kafka.Consumer(
            {**common, "group.id": "unused", "enable.auto.commit": False})))
        self._consumer.assign([kafka.TopicPartition("counts", i, 0) for i in range(PARTITIONS)])

    def add_instance(self, protocol):
        name = self._directory / f"instance-{next(self._numbers)}"
        argv = Java.find().with_program(Java.pom.with_name("CountWords.java")).command(
            "CountWords", f"bootstrap.servers={self._cluster.bootstrap}", f"application.id={GROUP}",
            f"group.protocol={protocol}", f"state.dir={name}",
            f"replication.factor={len(self._cluster.nodes)}",
            *["consumer.session.timeout.ms=6000"] * (protocol == "classic"))
        with name.with_suffix(".log").open("w") as log:
            process = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *argv], stdout=log,
                                       stderr=log)
        self._stack.enter_context(process)
        self._stack.callback(process.kill)
        self.instances.append(process)

    def write(self, seconds):
        """Writes about 100 lines a second."""
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            for number in range(10):
                words = ["all", f"w{number % 7}"]
                self._producer.produce("lines", " ".join(words), partition=number % PARTITIONS)
                self.words.update(words)
            assert self._producer.flush(60) == 0
            time.sleep(0.1)
            self._read(0)

    def await_counts(self):
        eventually(lambda: check(self._read(0.2) == self.words, f"{self._counted} of {self.words}"),
                   f"the counts (logs in {self._directory})", 120)
        assert self._read(2) == self.words, "words were counted again"

    def group(self):
        with Client(group_wire.coordinator(self._cluster.addresses, GROUP)) as client:
            (found,) = [one for one in client.call("ListGroups", 5, {})["Groups"]
                        if one["GroupId"] == GROUP]
        return found["GroupType"], found["GroupState"]

    def _read(self, seconds):
        """The counts of a word must be 1, 2, 3 and so on."""
        assert all(one.poll() is None for one in self.instances), f"an exit: {self._directory}"
        for message in self._consumer.consume(100_000, seconds):
            assert not message.error(), message.error()
            word = message.key().decode()
            self._counted[word] += 1
            assert int(message.value()) == self._counted[word] <= self.words[word], word
        return self._counted


@pytest.mark.slow
def test_streams_group_counts_exactly_once(new_cluster, tmp_path, short, pytestconfig):
    seconds = pytestconfig.option.seconds or (35 if short else 600)
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(new_cluster(1 if short else 3, extra=SETTINGS))
        application = WordCount(stack, cluster, tmp_path)
        application.add_instance("classic")
        application.write(2)
        application.await_counts()
        classic = application.instances.pop()
        classic.terminate()
        classic.wait(60)
        eventually(lambda: application.group() == ("classic", "Empty"), "an empty group", 60)
        application.write(1)
        for _ in range(2):
            application.add_instance("streams")
        kills = (seconds - 1) // KILL_EVERY_S
        for _ in range(kills):
            application.write(KILL_EVERY_S)
            application.instances.popleft().kill()
            application.add_instance("streams")
        application.write(seconds - kills * KILL_EVERY_S)
        application.await_counts()
        eventually(lambda: application.group() == ("streams", "Stable"), "a stable group", 60)
    print(f"PASS streams: {application.words.total()} counts, each there once; {kills} kills")
