"""A test's directory and nodes, and common steps with a node."""
import glob
import os
import shutil
import subprocess
import tempfile
import threading

from harness import batches as wire
from harness import faults
from harness.command import BINARY, quorate
from harness.node import Node
from harness.process import judge_in
from harness.wait import check

CLUSTER = "QUORATE-test-cluster-1"
SHARED_MEMORY = "/dev/shm"


def quick_directory() -> str | None:
    """A directory in memory, if there is enough: other tests cannot delay an fsync there."""
    there = os.access(SHARED_MEMORY, os.W_OK)
    return SHARED_MEMORY if there and shutil.disk_usage(SHARED_MEMORY).free > 4 << 30 else None


class Fixture:
    """A directory and the nodes made in it. After a failure, the directory stays."""

    open = []

    def __init__(self, parent: str | None = None):
        self.directory = tempfile.mkdtemp(prefix="quorate-cli-", dir=parent)
        self.nodes, self.is_kept = [], False
        self.open.append(self)

    def node(self, name="node", cluster=CLUSTER, node_id=1, extra=(), controller=None, **voters):
        self.nodes.append(Node(os.path.join(self.directory, name), cluster, node_id, extra,
                               controller, **voters))
        return self.nodes[-1]

    def preloaded(self, name: str) -> dict[str, str]:
        """The environment of a process that loads faults/NAME.c."""
        return faults.preloaded(name)

    def close(self):
        self.open.remove(self)
        judge_in(self.directory)
        if not self.is_kept:
            shutil.rmtree(self.directory, ignore_errors=True)


class Producer:
    """Writes numbered lines all the time, until it is stopped; none may be refused."""

    def __init__(self, first, *options):
        self.next = first
        self.process = subprocess.Popen([BINARY, "produce", "load", *options],
                                        stdin=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self.write, daemon=True)
        self.thread.start()

    def write(self):
        while not self.stopping.wait(0.005):
            self.process.stdin.write(f"{self.next}\n")
            self.process.stdin.flush()
            self.next += 1

    def stop(self, warning=""):
        """Returns the number that was not written any more."""
        self.stopping.set()
        self.thread.join()
        _, err = self.process.communicate(timeout=60)
        check(self.process.returncode == 0 and err in ("", warning), f"a client failed: {err}")
        return self.next


def create(node, topic, *flags):
    code, _, err = quorate("topic", "create", topic, *flags, "--bootstrap-server", node.address)
    check(code == 0, f"create {topic}: {err}")


def produce_lines(node, topic, lines):
    code, _, err = quorate("produce", topic, "--bootstrap-server", node.address,
                           stdin="".join(line + "\n" for line in lines))
    check(code == 0, f"produce: exit {code}: {err}")


def consume_lines(node, topic):
    code, out, err = quorate("consume", topic, "--from-beginning", "--exit-at-end",
                             "--bootstrap-server", node.address)
    check(code == 0, f"consume: exit {code}: {err}")
    return out.splitlines()


def still_serves(node):
    check(node.process.poll() is None, f"the node died: {node.log()[-1500:]}")
    with wire.Connection(node.address) as connection:
        check(connection.call(wire.metadata()) is not None, "no answer to Metadata")


def start_fails(node, *expected):
    node.start(wait=False)
    check(node.exits_with(1), f"exit code {node.process.poll()}: {node.log()[-800:]}")
    log = node.log()
    for text in expected:
        check(text in log, f"the log lacks '{text}': {log[-800:]}")


def flip(path, position):
    with open(path, "r+b") as f:
        f.seek(position)
        byte = f.read(1)[0]
        f.seek(position)
        f.write(bytes([byte ^ 0x10]))


def metadata_segment(node):
    return glob.glob(os.path.join(node.data, "__cluster_metadata-0", "*.log"))[0]
