"""How long a Java producer waits when its leader's machine goes silent (docs/clients.md)."""
import re
import signal
import subprocess

import pytest

from harness import toolchains
from harness.brokers import Brokers

pytestmark = pytest.mark.slow


def test_java_leaves_a_silent_leader_with_the_setting_of_the_manual(fixture):
    cluster = Brokers(fixture)
    cluster.run("topic", "create", "t", "--replica-assignment", "1:2:3,2:3:1")
    command = toolchains.Java.find().command(
        "org.apache.kafka.tools.ProducerPerformance", "--topic", "t", "--num-records", "1000",
        "--record-size", "10", "--throughput", "50", "--bootstrap-server", cluster.servers,
        "--command-property", "acks=all",
        "partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner",
        "request.timeout.ms=5000")
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as producer:
        cluster.run("consume", "t", "-n", "20")
        cluster.nodes[1].process.send_signal(signal.SIGSTOP)
        try:
            report = producer.communicate(timeout=90)[0].splitlines()[-1]
        finally:
            cluster.nodes[1].process.send_signal(signal.SIGCONT)
    print(report)
    longest_ms = float(re.search(r"([\d.]+) ms max latency", report)[1])
    assert report.startswith("1000 records sent")
    assert 4000 < longest_ms < 20_000  # It would be 30 s by default.
