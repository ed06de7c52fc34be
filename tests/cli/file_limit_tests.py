"""Nodes that run out of file descriptors."""
import contextlib
import json
import os
import re
import resource
import socket
import subprocess
import time

from harness import faults
from harness.brokers import Brokers
from harness.command import BINARY, quorate
from harness.fixture import consume_lines, create, produce_lines
from harness.kafka import Client
from harness.ports import free_port
from harness.wait import check, eventually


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


def test_many_partitions_under_a_low_file_limit(fixture):
    """QUORATE_TEST_PARTITIONS selects another size."""
    partitions = int(os.environ.get("QUORATE_TEST_PARTITIONS", "1500"))
    node = fixture.node()
    lines = []

    def start_and_write():
        node.launch(["prlimit", "--nofile=1024", BINARY, "server", node.config],
                    env=faults.with_free_space(None))
        node.wait_ready(120)
        if not lines:
            create(node, "t", "-p", str(partitions))
        keys = [str(len(lines) + number) for number in range(10 * partitions)]
        subprocess.run(["kcat", "-P", "-b", node.address, "-t", "t", "-K:", "-X",
                        "enable.idempotence=true"], check=True, text=True, timeout=300,
                       input="".join(f"{key}:{key}\n" for key in keys))
        lines.extend(keys)

    start_and_write()
    check(sum(name.startswith("t-") for name in os.listdir(node.data)) > 0.99 * partitions,
          "too few partitions have records")
    code, out, err = quorate("why", "-o", "json", "--bootstrap-server", node.address)
    check(code in (0, 4), err)
    # So many fsyncs may be slow.
    check({one["kind"] for one in json.loads(out)["findings"]} <= {"slow-sync"}, out)
    _, out, _ = quorate("doctor", "--bootstrap-server", node.address)
    check("its limit of open files is 1024" in out.replace(",", ""), out)
    began = time.monotonic()
    check(node.stop(60) == 0, node.log()[-2000:])
    print(f"{partitions} partitions stopped in {time.monotonic() - began:.1f} s")
    check((node.data_dir / ".kafka_cleanshutdown").exists(), node.log()[-2000:])
    start_and_write()
    node.kill()
    start_and_write()
    check(sorted(consume_lines(node, "t")) == sorted(lines), "the records differ")
    check("oo many open files" not in node.log(), node.log()[-2000:])


def test_a_running_broker_follows_a_lower_file_limit(fixture):
    node = fixture.node().start()
    create(node, "t", "-p", "400")
    subprocess.run(["kcat", "-P", "-b", node.address, "-t", "t", "-K:"], check=True, text=True,
                   timeout=120, input="".join(f"{key}:x\n" for key in range(4000)))
    descriptors = f"/proc/{node.process.pid}/fd"
    check(len(os.listdir(descriptors)) > 512, "the partitions keep too few files open")
    resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, (512, 512))
    eventually(lambda: len(os.listdir(descriptors)) < 256, "it closes no files", seconds=30)
    check(len(consume_lines(node, "t")) == 4000, "records are missing")


def test_idle_connections_take_only_their_listeners_share(fixture):
    ports = {name: free_port() for name in ("internal", "http", "metrics")}
    node = fixture.node(extra=[f"quorate.{name}.listener=127.0.0.1:{port}"
                               for name, port in ports.items()]).start()
    resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, (256, 256))

    def replication_responds():
        with contextlib.suppress(OSError), Client(f"127.0.0.1:{ports['internal']}") as client:
            return client.call("ApiVersions", 0, {})

    with contextlib.ExitStack() as held:
        for port in (*ports.values(), int(node.controller_address.split(":")[1])):
            for _ in range(220):
                held.enter_context(socket.create_connection(("127.0.0.1", port)))
        create(node, "t")
        produce_lines(node, "t", ["one"])
        eventually(replication_responds, "idle connections keep followers out")
        eventually(lambda: quorate("quorum", "status", "--controllers", node.controller_address),
                   "idle connections keep voters out")
    check("oo many open files" not in node.log(), node.log()[-2000:])
