"""Nodes that run out of file descriptors."""
import re
import resource
import subprocess

from harness.brokers import Brokers
from harness.command import BINARY, quorate
from harness.wait import check


def exhaust_descriptors(node):
    resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, (3, 3))


def test_file_limit_too_low_for_the_stream_loops_stops_the_start(fixture):
    node = fixture.node(extra=["quorate.stream.loops=64"])
    done = subprocess.run(["prlimit", "--nofile=128", BINARY, "server", node.config], text=True,
                          capture_output=True, timeout=60, check=False)
    check(done.returncode > 0 and "at least 512 open files" in done.stderr, done.stderr)


def test_file_limit_does_not_prevent_a_shutdown(fixture):
    node = fixture.node().start()
    exhaust_descriptors(node)
    check(node.stop(60) == 0, node.log()[-3000:])


def test_file_limit_of_one_broker_costs_why_two_timeouts(fixture):
    cluster = Brokers(fixture)
    controller = cluster.ask("quorum", "status")["leader_id"]
    silent = cluster.nodes[controller % 3 + 1]
    exhaust_descriptors(silent)
    code, out, err = quorate("why", "--bootstrap-server", cluster.nodes[controller].address,
                             "--timeout-ms", "5000", timeout=120)
    check(code in (4, 5) and silent.address in out, out + err)
    # The receive queue of a listening socket counts the connections that it has not accepted.
    port = int(silent.address.split(":")[1])
    with open("/proc/net/tcp") as sockets:
        queued = int(re.search(rf":{port:04X} 0+:0+ 0A \w+:(\w+)", sockets.read())[1], 16)
    check(queued <= 2, f"it connected {queued} times")
