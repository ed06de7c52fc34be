"""An ordinary day of three nodes and their applications, and the mistakes of its people.

What is ordinary is over a minute later: `quorate why` has exit code 0. Of each mistake it names who
made it, and a command that takes it back; typed, that command does.
"""
import json
import re
import subprocess
import threading
import time

import pytest

from cli.support.commands import add_voter, findings, on
from harness.command import BINARY, quorate
from harness.fixture import Fixture, create
from harness.node import Node
from harness.wait import check, eventually

MINUTE = 60
TOPIC, GROUP = "orders", "billing"


class Applications:
    """Three members of a group, and a producer with a record every 20 ms."""

    def __init__(self, nodes: list[Node]) -> None:
        self._servers = ["--bootstrap-server", ",".join(node.address for node in nodes)]
        self._members: list[subprocess.Popen[bytes]] = []
        self._producer = subprocess.Popen([BINARY, "produce", TOPIC, *self._servers],
                                          stdin=subprocess.PIPE, stderr=subprocess.DEVNULL)
        self._ending = threading.Event()
        self._writer = threading.Thread(target=self._write, daemon=True)
        self._writer.start()
        for _ in range(3):
            self._start_member()

    def _write(self) -> None:
        number = 0
        while not self._ending.wait(0.02) and self._producer.stdin:
            self._producer.stdin.write(b"%d\n" % number)
            self._producer.stdin.flush()
            number += 1

    def _start_member(self) -> None:
        command = [BINARY, "consume", TOPIC, "--group", GROUP, "--from-beginning", *self._servers]
        self._members.append(subprocess.Popen(command, stdout=subprocess.DEVNULL,
                                              stderr=subprocess.DEVNULL))

    def deploy(self) -> None:
        """Each member ends, and a new one comes."""
        for _ in range(len(self._members)):
            self._end_member()
            self._start_member()

    def _end_member(self) -> None:
        member = self._members.pop(0)
        member.terminate()
        member.wait(30)

    def close(self) -> None:
        self._ending.set()
        self._writer.join()
        if self._producer.stdin:
            self._producer.stdin.close()
        self._producer.wait(30)
        while self._members:
            self._end_member()


def leader(node: Node) -> int:
    """Of the topic's first partition."""
    state = json.loads(on(node, "metadata", "cat", f"{TOPIC}/0", "-o", "json"))
    return int(state["parts"][0]["fields"]["leader"])


def mend(node: Node, kind: str, *words: str) -> None:
    """Waits for the finding, looks for `words` in it, and types what it advises."""
    eventually(lambda: kind in findings(node), f"{kind} is not found", 30)
    found = findings(node)[kind]
    text = f"{found['what']}; {found['because']}"
    for word in words:
        check(word in text, f"'{word}' is not in: {text}")
    command = found["next"].split("#")[0].split()[1:]
    on(node, *command, "--yes")
    print(f"     {text}\n     -> {found['next']}", flush=True)


class Day:
    """What happens, one after the other."""

    def __init__(self, fixture: Fixture) -> None:
        one = fixture.node("1", first_voters="--standalone").start()
        others = [fixture.node(str(number), node_id=number, peers=[one],
                               first_voters="--no-initial-controllers").start()
                  for number in (2, 3)]
        for node in others:
            add_voter(node, one)
        self.nodes = [one, *others]
        one.peers = others
        create(one, TOPIC, "-p", "6", "-r", "3")
        self.applications = Applications(self.nodes)

    def deploy(self) -> None:
        """a deploy of the group's members"""
        self.applications.deploy()

    def rolling_restart(self) -> None:
        """a rolling restart"""
        for node in self.nodes:
            check(node.stop(30) == 0, "it does not end")
            node.start()

    def killed_leader(self) -> None:
        """a killed leader that comes back"""
        node = self.nodes[leader(self.nodes[0]) - 1]
        node.kill()
        time.sleep(10)
        node.start()

    def too_many_replicas(self) -> None:
        """min.insync.replicas=3, and a node is stopped"""
        on(self.nodes[0], "topic", "alter", TOPIC, "-c", "min.insync.replicas=3")
        self.nodes[2].stop(30)
        mend(self.nodes[0], "partition-under-min-isr", "min.insync.replicas=3", "quorate-cli")
        self.nodes[2].start()

    def short_retention(self) -> None:
        """retention of a second, with a group that is behind"""
        node = self.nodes[0]
        create(node, "payments", "-r", "3")
        servers = ["--bootstrap-server", node.address]
        check(quorate("produce", "payments", *servers, stdin="a\nb\nc\n")[0] == 0, "produce")
        check(quorate("consume", "payments", "--group", "ledger", "--from-beginning", "-n", "1",
                      *servers)[0] == 0, "consume")
        time.sleep(1.5)  # as old as the new limit
        on(node, "topic", "alter", "payments", "-c", "retention.ms=1000")
        found = findings(node, of=("doctor",))["retention-will-delete"]
        check("3 records" in found["what"], found)
        on(node, *found["next"].split("#")[0].split()[1:], "--yes")
        check("retention-will-delete" not in findings(node, of=("doctor",)), "not taken back")

    def deleted_topic(self) -> None:
        """a topic deleted that a group reads"""
        node = self.nodes[0]
        on(node, "topic", "delete", "payments", "--yes")
        code, out, _ = quorate("why", "topic", "payments", "--bootstrap-server", node.address)
        check("DeleteTopics" in out and "quorate-cli" in out, f"{code}: {out}")
        command = re.search(r"-> quorate (topic restore .*|metadata undo \d+)", out)
        assert command, out
        on(node, *command[1].split("#")[0].split())
        check("payments" in on(node, "topic", "list"), "it is not back")


@pytest.mark.slow
def test_an_ordinary_day(fixture, request, short):
    day = Day(fixture)
    request.addfinalizer(day.applications.close)
    ordinary = [day.deploy, day.deploy, day.deploy, day.rolling_restart, day.killed_leader]
    for event in ordinary[-1:] if short else ordinary:
        event()
        time.sleep(MINUTE)  # A finding may take this long to appear.
        code, out, err = quorate("why", "--bootstrap-server", day.nodes[0].address)
        check(code == 0, f"a minute after {event.__doc__}:\n{out}{err}")
    day.too_many_replicas()
    day.short_retention()
    day.deleted_topic()
