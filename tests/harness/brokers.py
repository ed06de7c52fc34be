"""A cluster whose brokers come and go: three nodes that vote, and others that are brokers only."""
import dataclasses
import json
import os
import pathlib
import subprocess
from collections.abc import Callable
from typing import Any

from harness.command import BINARY, quorate
from harness.fixture import CLUSTER, Fixture
from harness.node import Node
from harness.ports import free_port
from harness.wait import check, eventually

SETTINGS = ("default.replication.factor=3", "min.insync.replicas=2",
            "offsets.topic.replication.factor=3")


@dataclasses.dataclass
class Share:
    """What a broker has."""

    replicas: int = 0
    leaders: int = 0
    bytes: int = 0


class Brokers:
    """Nodes 1 to 3 at first, of `binary`, each with these settings too; {directory} is its own."""

    def __init__(self, fixture: Fixture, *settings: str, binary: str = BINARY,
                 consoles: bool = False,
                 env: Callable[[Node], dict[str, str]] | None = None) -> None:
        self.fixture, self.binary = fixture, binary
        self.http = {number: free_port() for number in (1, 2, 3) if consoles}  # ports, by node
        self.nodes = {number: fixture.node(str(number), cluster=None, node_id=number)
                      for number in (1, 2, 3)}
        voters = ",".join(f"{n.node_id}@{n.controller_address}" for n in self.nodes.values())
        self.settings = [f"controller.quorum.voters={voters}", *SETTINGS, *settings]
        for node in self.nodes.values():
            self.prepare(node).start(wait=False, env=env(node) if env else None)
        self.wait_joined(1, 2, 3)
        self.wait_whole()

    def prepare(self, node: Node, *settings: str) -> Node:
        node.binary, node.cluster_id = self.binary, CLUSTER
        if node.node_id in self.http:
            settings += (f"quorate.http.listener=127.0.0.1:{self.http[node.node_id]}",)
        node.write_config([line.format(directory=node.directory)
                           for line in (*self.settings, *settings)])
        node.format("--ignore-formatted")
        return node

    def add(self, number: int, *settings: str, env: dict[str, str] | None = None) -> Node:
        node = self.fixture.node(str(number), cluster=None, node_id=number,
                                 controller=self.nodes[1])
        self.nodes[number] = self.prepare(node, *settings).start(wait=False, env=env)
        self.wait_joined(number)
        return node

    @property
    def servers(self) -> str:
        return ",".join(node.address for node in self.nodes.values())

    def run(self, *arguments: str, code: int = 0, timeout: int = 120) -> str:
        """All that a command printed; it has to end with `code`."""
        ended, out, err = quorate(*arguments, "--bootstrap-server", self.servers, timeout=timeout)
        check(ended == code, f"{' '.join(arguments)}: exit {ended}: {out}{err}")
        return str(out + err)

    def ask(self, *arguments: str, timeout: int = 30) -> Any:
        _, out, err = quorate(*arguments, "-o", "json", "--bootstrap-server", self.servers,
                              timeout=timeout)
        check(out.startswith("{"), f"{' '.join(arguments)}: {err}")
        return json.loads(out)

    def begin(self, *arguments: str) -> subprocess.Popen[str]:
        return subprocess.Popen([BINARY, *arguments, "--bootstrap-server", self.servers], text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def up(self) -> list[int]:
        return [one["id"] for one in self.ask("cluster", "info")["brokers"] if not one["fenced"]]

    def partitions(self, topic: str) -> Any:
        return self.ask("topic", "describe", topic)["topics"][0]["partitions"]

    def numbers(self, topic: str) -> list[int]:
        """Its records, sorted."""
        code, out, err = quorate("consume", topic, "--from-beginning", "--exit-at-end",
                                 "--bootstrap-server", self.servers, timeout=120)
        check(code == 0, err)
        return sorted(map(int, out.split()))

    def folders(self, number: int, topic: str) -> list[str]:
        """Those of the topic's replicas on a broker, whatever else their names say."""
        data = self.nodes[number].data
        return [os.path.join(data, name) for name in os.listdir(data) if name.startswith(topic)]

    def shares(self, topic: str) -> dict[int, Share]:
        """By the metadata; bytes by the files."""
        shares: dict[int, Share] = {}
        for partition in self.partitions(topic):
            for number in partition["replicas"]:
                share = shares.setdefault(number, Share())
                share.replicas += 1
                share.leaders += number == partition["leader"]
                folder = os.path.join(self.nodes[number].data, f"{topic}-{partition['partition']}")
                if os.path.isdir(folder):
                    share.bytes += sum(one.stat().st_size for one in os.scandir(folder)
                                       if one.name.endswith(".log"))
        return shares

    def wait_joined(self, *numbers: int) -> None:
        """Until every running node lists these brokers as unfenced."""
        for node in self.nodes.values():
            if node.process.poll() is None:
                eventually(lambda n=node: set(numbers) <= n.live_brokers(),
                           f"node {node.node_id} does not list brokers {numbers}", seconds=60)

    def wait_whole(self, seconds: int = 60) -> None:
        """Until nothing is wrong but slow fsyncs, which the machine's other work can cause.

        `why` does not know of a broker that has never registered.
        """
        def is_whole() -> Any:
            report = self.ask("why", timeout=120)
            kinds = {one["kind"] for one in report["findings"] if not one["over"]}
            return check(kinds <= {"slow-sync"} and not report["not_looked_at"], report)

        eventually(is_whole, "something is wrong", seconds=seconds)

    def failing_disk(self, directory: str) -> dict[str, str]:
        """For a node's environment: `directory` fails once there is a file `directory`.broken."""
        return {**self.fixture.preloaded("failing_disk"), "QUORATE_FAILING": directory}

    def small_disks(self, sizes: dict[str, int]) -> dict[str, str]:
        """For a node's environment: each directory is a disk of so many bytes."""
        for directory, size in sizes.items():
            pathlib.Path(directory + ".bytes").write_text(str(size))
        return self.fixture.preloaded("small_disks")
