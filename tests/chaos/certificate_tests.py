"""Quorate and Apache Kafka under the same workload and the same failures, in the same order: how
long partitions stand still after each kind, and which promises are broken.

Three nodes each, on loopback. With -s, it prints the gaps.
"""
import contextlib
import json
import pathlib
import signal
import socket
import socketserver
import subprocess
import tempfile
import threading

import pytest

from harness.command import BINARY
from harness.kafka_peer import KafkaCluster

SIGNALS = {"kill": signal.SIGKILL, "halt": signal.SIGKILL, "restart": signal.SIGTERM,
           "stop": signal.SIGTERM, "pause": signal.SIGSTOP, "resume": signal.SIGCONT}
# What `quorate chaos run` calls; the processes are this script's, so it passes the order on.
NODE_PROGRAM = """#!/usr/bin/env python3
import socket, sys
with socket.socket(socket.AF_UNIX) as line:
    line.connect({path!r})
    line.sendall(" ".join(sys.argv[1:]).encode() + b"\\n")
    sys.exit(line.recv(100) != b"done")
"""


class Orders(socketserver.UnixStreamServer):
    """Does to the nodes of `cluster` what the node program is told.

    One thread serves all orders, as long as the cluster lives: a node dies with the thread that
    started it.
    """

    def __init__(self, path, cluster):
        self.cluster = cluster
        super().__init__(str(path), _Order)


class _Order(socketserver.StreamRequestHandler):
    def handle(self):
        node, order = self.rfile.readline().decode().split()
        cluster, index = self.server.cluster, int(node) - 1
        process = cluster.nodes[index].process
        if order in SIGNALS:
            cluster.kill(index, SIGNALS[order])
        if order in ("kill", "halt"):
            process.wait()
        if order in ("kill", "start"):
            cluster.launch()
        self.wfile.write(b"done")
        self.wfile.flush()
        if order == "restart":  # Who asks does not wait for it.
            self.connection.shutdown(socket.SHUT_RDWR)
            process.wait()
            cluster.launch()


@contextlib.contextmanager
def kafka():
    """Options for a cluster of Apache Kafka whose nodes can be told to die."""
    with (KafkaCluster(3, is_measured=True) as cluster,
          tempfile.TemporaryDirectory(prefix="orders-") as directory):
        path = pathlib.Path(directory)
        program = path / "node"
        program.write_text(NODE_PROGRAM.format(path=str(path / "socket")))
        program.chmod(0o700)
        with Orders(path / "socket", cluster) as orders:
            threading.Thread(target=orders.serve_forever, daemon=True).start()
            try:
                yield ["--bootstrap-server", cluster.bootstrap, "--node-program", str(program)]
            finally:
                orders.shutdown()


@contextlib.contextmanager
def quorate():
    """No options: it starts a cluster of its own."""
    yield []


CLUSTERS = {"quorate": quorate, "kafka": kafka}


@pytest.mark.slow
@pytest.mark.parametrize("name", ["quorate", pytest.param("kafka", marks=pytest.mark.kafka_peer)])
def test_no_promise_is_broken(name, short):
    minutes = "0.4" if short else {"quorate": "30", "kafka": "9"}[name]  # as in docs/benchmarks.md
    with CLUSTERS[name]() as cluster:
        done = subprocess.run([BINARY, "chaos", "run", "-o", "json", "--seed", "1", "--minutes",
                               minutes, *cluster], stdout=subprocess.PIPE)
    report = json.loads(done.stdout)
    print(f"| failure | {name}: times, p50, p99, longest ms |\n|---|---|")
    for one in report["failures"]:
        gaps = "{p50_ms}, {p99_ms}, {longest_ms}".format(**one) if one["gaps"] else "no gap"
        print(f"| {one['failure']} | {one['times']}, {gaps} |")
    assert (done.returncode, report["violations"]) == (0, [])
    assert report["records_written"] > 0 and report["transactions_committed"] > 0
