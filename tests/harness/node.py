"""One server on loopback: its ports, files and process."""
import json
import os
import pathlib
import shutil

from harness import faults
from harness.command import BINARY, quorate
from harness.ports import free_port
from harness.process import Server
from harness.wait import check, eventually


class Node:
    """A combined controller and broker in `directory`; or, if it has a `controller`, which is
    another Node, a broker only. With `first_voters`, a flag of `quorate format`, the voters can be
    changed, and the node finds the quorum through the nodes in `peers` or, if there are none, is
    where others find it."""

    def __init__(self, directory, cluster_id, node_id=1, extra=(), controller=None,
                 first_voters=None, peers=()):
        self.directory, self.node_id, self.controller = directory, node_id, controller
        self.cluster_id, self.first_voters, self.peers = cluster_id, first_voters, peers
        self.port, self.controller_port = free_port(), free_port()
        self.data = os.path.join(directory, "data")
        self.config = os.path.join(directory, "server.properties")
        self.log_path = os.path.join(directory, "server.log")
        self.data_dir, self.properties_file, self.log_file = map(
            pathlib.Path, (self.data, self.config, self.log_path))
        os.makedirs(directory, exist_ok=True)
        self.process = None
        self.binary = BINARY
        self.write_config(extra)
        if cluster_id:
            self.format()

    def format(self, *flags):
        flags += (self.first_voters,) if self.first_voters else ()
        code, _, err = quorate("format", "-t", self.cluster_id, "-c", self.config, *flags,
                               binary=self.binary)
        assert code == 0, err

    def wipe(self, first_voters="--no-initial-controllers"):
        """A new, empty disk, formatted to join the quorum later."""
        shutil.rmtree(self.data)
        self.first_voters = first_voters
        self.format()

    @property
    def address(self):
        return f"127.0.0.1:{self.port}"

    @property
    def controller_address(self):
        return f"127.0.0.1:{self.controller_port}"

    def write_config(self, extra=()):
        listeners = [f"PLAINTEXT://{self.address}"]
        if self.controller is None:
            listeners.append(f"CONTROLLER://{self.controller_address}")
        voter = self.controller or self
        quorum = f"controller.quorum.voters={voter.node_id}@{voter.controller_address}"
        if self.first_voters:
            at = ",".join(node.controller_address for node in self.peers or [self])
            quorum = f"controller.quorum.bootstrap.servers={at}"
        lines = [f"process.roles={'broker' if self.controller else 'broker,controller'}",
                 f"node.id={self.node_id}", f"listeners={','.join(listeners)}",
                 "controller.listener.names=CONTROLLER",
                 quorum,
                 f"log.dirs={self.data}", "offsets.topic.replication.factor=1",
                 "transaction.state.log.replication.factor=1", "transaction.state.log.min.isr=1",
                 "group.initial.rebalance.delay.ms=0", *extra]
        with open(self.config, "w") as f:
            f.write("\n".join(lines) + "\n")

    def launch(self, argv, **options):
        self.process = Server(argv, self.log_path, **options)

    def start(self, wait=True, env=None):
        """`env`: variables to set beside those of this process."""
        self.launch([self.binary, "server", self.config], env=faults.with_free_space(env))
        if wait:
            self.wait_ready()
        return self

    def wait_ready(self, seconds=20):
        def is_ready():
            code, out, err = quorate("cluster", "info", "--bootstrap-server", self.address,
                                     "--timeout-ms", "1000")
            assert self.process.poll() is None, f"server ended: {self.log()[-2000:]}"
            check(code == 0 and " up " in out, f"{err}\n{self.log()[-2000:]}")
            return True
        eventually(is_ready, "not ready", seconds)

    def live_brokers(self):
        """The ids of the unfenced brokers, asked of this node; empty if it does not respond."""
        code, out, _ = quorate("cluster", "info", "-o", "json", "--bootstrap-server", self.address,
                               "--timeout-ms", "1000")
        brokers = json.loads(out)["brokers"] if code == 0 else []
        return {broker["id"] for broker in brokers if not broker["fenced"]}

    def log(self):
        with open(self.log_path, errors="replace") as f:
            return f.read()

    def log_tail(self, lines=15):
        return "\n".join(self.log().splitlines()[-lines:]) if self.log_file.exists() else ""

    def kill(self):
        self.process.kill()
        self.process.wait()

    def stop(self, seconds=15):
        """SIGTERM; returns the exit code."""
        self.process.terminate()
        return self.process.await_shutdown(seconds)

    def exits_with(self, code, seconds=20):
        """Returns whether the process ends by itself with `code`; if not, teardown fails."""
        self.process.expected = {code}
        return self.process.wait(seconds) == code

    def end(self):
        if self.process and self.process.poll() is None:
            self.kill()

    def rss_bytes(self):
        with open(f"/proc/{self.process.pid}/status") as f:
            for line in f:
                if line.startswith("VmRSS:"):
                    return int(line.split()[1]) * 1024
        return 0
