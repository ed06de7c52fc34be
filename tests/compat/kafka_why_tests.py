"""`quorate why` and the other reading commands on a running Apache Kafka."""
import contextlib
import json
import secrets
import signal
import subprocess
import time

import confluent_kafka
import pytest

from cli.support.commands import tool
from harness import kafka_wire, toolchains
from harness.command import BINARY, quorate
from harness.kafka import Client
from harness.kafka_peer import KafkaCluster
from harness.ports import free_port
from harness.security import certificates
from harness.wait import check, eventually

pytestmark = [pytest.mark.slow, pytest.mark.kafka_peer, pytest.mark.xdist_group("kafka-why")]

PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required"


class Site(KafkaCluster):
    def run(self, *arguments, stdin=""):
        code, out, err = quorate(*arguments, "--bootstrap-server", self.bootstrap, stdin=stdin)
        check(code == 0, f"{arguments}: exit {code}: {out}{err}")
        return out

    def findings(self, *subject):
        _, out, err = quorate("why", *subject, "-o", "json", "--bootstrap-server", self.bootstrap,
                              timeout=90)
        check(out, err)
        return json.loads(out)["findings"]

    def cause(self, kind):
        """Waits until `kind` is the only finding that no other explains."""
        def only_cause():
            causes = [one for one in self.findings() if one["caused_by"] is None]
            check([one["kind"] for one in causes] == [kind], causes)
            return causes[0]
        return eventually(only_cause, f"{kind} is not the cause", 90)

    def apply(self, finding):
        assert finding["remedy"], finding
        for _, *arguments in finding["remedy"]:
            code, out, err = quorate(*arguments)
            assert code == 0, (arguments, out, err)

    def wait_healthy(self):
        eventually(lambda: check(not (found := self.findings()), found), "not healthy", 120)

    def reassign(self, topic, replicas):
        with Client(self.addresses[0]) as client:
            response = client.call("AlterPartitionReassignments", 0, {"TimeoutMs": 9000, "Topics": [
                {"Name": topic, "Partitions": [{"PartitionIndex": 0, "Replicas": replicas}]}]})
        assert response["Responses"][0]["Partitions"][0]["ErrorCode"] == 0


@pytest.fixture(scope="module")
def three_nodes():
    with Site(3, extra={"offsets.topic.num.partitions": 3,
                        "transaction.state.log.num.partitions": 3}) as cluster:
        yield cluster
        cluster.stop(0)


@pytest.fixture
def site(three_nodes):
    three_nodes.wait_healthy()
    return three_nodes


@contextlib.contextmanager
def consumer(site, topic, *settings):
    """A member of the group `topic`, which has committed offset 0 at a quick rhythm."""
    for _ in range(3):
        site.run("group", "reset", topic, "--topic", topic, "--to-earliest", "--yes")
    with subprocess.Popen([BINARY, "consume", topic, "--group", topic, "--bootstrap-server",
                           site.bootstrap, *settings], stdout=subprocess.PIPE) as process:
        try:
            process.stdout.readline()
            yield
        finally:
            process.terminate()
    eventually(lambda: site.run("group", "delete", topic, "--yes"), "the group stays", 60)


def test_a_healthy_cluster(site):
    site.run("topic", "create", "quiet", "-p", "2", "--replication-factor", "3")
    for command in "why", "doctor":
        assert site.run(command).count("Not checked on Apache Kafka") == 1
    assert "quiet" in site.run("top", "-n", "1", "--all")


def test_commands_that_need_quorate_say_so_at_once(site, tmp_path):
    for command in ["backup", "create", str(tmp_path / "backup")], ["metadata", "undo", "1"]:
        code, _, err = quorate(*command, "--bootstrap-server", site.bootstrap, timeout=10)
        assert code == 1 and "is Apache Kafka" in err
    assert not any("Unexpected api key" in node.log_file.read_text() for node in site.nodes)


def test_a_reassignment_is_healthy_and_its_leftover_throttle_is_named(site, tmp_path):
    site.run("topic", "create", "moved", "--replica-assignment", "1:2")
    site.run("produce", "moved", stdin=("x" * 9999 + "\n") * 2000)
    (tmp_path / "plan").write_text("moved,0,\"1,3\"\n")
    tool(f"kafka-reassign-partitions --execute --reassignment-json-file {tmp_path}/plan "
         "--throttle 1024", site.bootstrap)
    assert site.findings() == []
    assert "ADDING" in site.run("metadata", "cat", "moved/0")
    site.reassign("moved", None)
    site.apply(site.cause("throttle-leftover"))
    site.wait_healthy()


def test_a_raised_min_insync_replicas_and_a_dead_broker(site):
    site.run("topic", "create", "orders", "--replica-assignment", "1:2:3")
    site.run("topic", "alter", "orders", "-c", "min.insync.replicas=3")
    site.kill(2)
    site.nodes[2].process.wait()
    try:
        down = site.cause("broker-down")
        assert down["brokers"] == [3]
        [effect] = [one for one in site.findings() if one["kind"] == "partition-under-min-isr"]
        assert effect["topics"] == ["orders"] and "min.insync.replicas=3" in effect["because"]
        site.apply(effect)
        site.run("produce", "orders", "-X", "acks=all", stdin="works\n")
    finally:
        site.launch()
        site.wait_ready()


def test_elections_are_preferred_or_unclean(site):
    def leader():
        described = json.loads(site.run("topic", "describe", "elected", "-o", "json"))
        return described["topics"][0]["partitions"][0]["leader"]

    site.run("topic", "create", "elected", "--replica-assignment", "1:2")
    site.reassign("elected", [2, 1])
    eventually(lambda: site.run("topic", "elect", "elected") and leader() == 2, "2 does not lead")
    site.run("topic", "alter", "elected", "-c", "min.insync.replicas=1")
    site.reassign("elected", [2, 3])
    site.wait_healthy()
    try:
        site.kill(2)
        site.nodes[2].process.wait()
        site.cause("broker-down")
        site.kill(1)
        site.nodes[1].process.wait()
        site.launch_node(site.nodes[2])
        eventually(lambda: leader() < 0, "the partition keeps its leader", 90)
        eventually(lambda: site.run("topic", "elect", "elected", "--unclean", "--yes") and
                   leader() == 3, "3 does not lead", 90)
    finally:
        site.launch()
        site.wait_ready()
    assert "unclean" not in site.run("config", "list")


def test_a_removed_replica_that_kafka_keeps_eligible(site):
    site.run("topic", "create", "single", "--replica-assignment", "2", "-c",
             "min.insync.replicas=2")
    site.reassign("single", [1])
    eventually(lambda: "replicas 1,2 -> 1" in site.run("metadata", "blame", "single/0"), "no move")
    site.wait_healthy()


def test_kafka_3_3_rejects_a_minimum_above_the_replication_factor():
    with Site(version="3.3.2") as cluster:
        cluster.run("topic", "create", "strict", "-c", "min.insync.replicas=2")
        cluster.apply(cluster.cause("partition-under-min-isr"))
        cluster.run("produce", "strict", "-X", "acks=all", stdin="works\n")


def test_a_frozen_broker_is_not_passed_over(site):
    site.run("topic", "create", "frozen", "--replica-assignment", "1:2:3")
    site.kill(1, signal.SIGSTOP)
    try:
        code, out, _ = quorate("why", "topic", "frozen", "--bootstrap-server", site.addresses[2],
                               timeout=120)
    finally:
        site.kill(1, signal.SIGCONT)
    assert code in (4, 5) and "broker 2" in out and "No controller" not in out, out


def test_without_a_quorum_no_unclean_election_is_suggested():
    with Site(3) as cluster:
        cluster.run("topic", "create", "solo", "--replica-assignment", "3")
        cluster.kill(2)
        cluster.cause("broker-down")
        cluster.kill(1)

        def without_a_controller():
            found = {one["kind"]: one for one in cluster.findings()}
            return found if "no-controller" in found else None
        found = eventually(without_a_controller, "the quorum is not lost", 150)
        assert found["partition-offline"]["next"] == "start broker 3 again"
        cluster.stop(0)


def test_a_stalled_group(site):
    site.run("topic", "create", "stuck", "-p", "1", "--replication-factor", "3")
    site.run("produce", "stuck", stdin="a\nb\n")
    with consumer(site, "stuck", "-X", "enable.auto.commit=false"):
        stalled = site.cause("group-stands-still")
        assert stalled["what"].startswith("Group stuck is stalled on stuck/0 (lag 2)")
        site.apply(stalled)


def test_an_open_transaction(site):
    site.run("topic", "create", "paid", "-p", "1", "--replication-factor", "3")
    site.run("produce", "paid", stdin="before\n")
    producer = confluent_kafka.Producer({"bootstrap.servers": site.bootstrap,
                                         "transactional.id": "checkout",
                                         "transaction.timeout.ms": 600_000})
    producer.init_transactions(60)
    for value in b"first", b"second", b"open":
        producer.begin_transaction()
        producer.produce("paid", value)
        assert producer.flush(30) == 0
        if value != b"open":
            producer.commit_transaction()
    with consumer(site, "paid", "-X", "auto.commit.interval.ms=100"):
        transaction = site.cause("transaction-open")
        assert transaction["evidence"]["id"] == "checkout"
        site.apply(transaction)
        site.wait_healthy()


class WithDedicatedVoter(Site):
    def properties(self, node):
        values = super().properties(node)
        if node.node_id == 3:
            del values["advertised.listeners"]
            values |= {"process.roles": "controller",
                       "listeners": f"CONTROLLER://127.0.0.1:{node.controller_port}"}
        return values

    @property
    def addresses(self):
        return super().addresses[:2]

    def wait_ready(self):
        return kafka_wire.wait_ready(self.addresses, self.start_deadline_s, lambda: True)


def test_a_dead_voter():
    with WithDedicatedVoter(3, extra={"offsets.topic.replication.factor": 2,
                                      "transaction.state.log.replication.factor": 2}) as cluster:
        cluster.wait_healthy()
        cluster.kill(2)
        assert cluster.cause("controller-down")["brokers"] == [3]
        cluster.kill(1)
        survivor = ["--bootstrap-controller", f"127.0.0.1:{cluster.nodes[0].controller_port}"]
        eventually(lambda: "No controller is active" in quorate(
            "why", *survivor, "--timeout-ms", "2000", timeout=60)[1], "no lost quorum", 60)
        cluster.stop(0)


def test_tls_sasl_and_a_missing_acl(tmp_path):
    authority = certificates.issue("/CN=authority", None, certificates.CA)
    (tmp_path / "ca.pem").write_text(authority.certificate)
    (tmp_path / "node.pem").write_text(
        certificates.issue("/CN=node", authority, certificates.SERVER).pem)
    password = secrets.token_hex(12)
    trust = {"ssl.truststore.type": "PEM", "ssl.truststore.location": tmp_path / "ca.pem"}
    with KafkaCluster(extra=trust | {
            "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_SSL",
            "ssl.keystore.type": "PEM", "ssl.keystore.location": tmp_path / "node.pem",
            "sasl.enabled.mechanisms": "PLAIN", "sasl.mechanism.controller.protocol": "PLAIN",
            "listener.name.controller.plain.sasl.jaas.config":
                f'{PLAIN} username="admin" password="{password}" user_admin="{password}" '
                f'user_ann="{password}";',
            "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users": "User:admin;User:ANONYMOUS"}) as cluster:
        def read_as(user):
            settings = trust | {
                "security.protocol": "SASL_SSL", "sasl.mechanism": "PLAIN",
                "sasl.jaas.config": f'{PLAIN} username="{user}" password="{password}";'}
            (tmp_path / user).write_text("".join(f"{k}={v}\n" for k, v in settings.items()))
            return quorate("metadata", "blame", "brokers/1", "--command-config", tmp_path / user,
                           "--bootstrap-controller",
                           f"127.0.0.1:{cluster.nodes[0].controller_port}", timeout=10)
        assert "fenced" in read_as("admin")[1]
        code, _, err = read_as("ann")
        assert code == 1 and "ClusterAction" in err
        # The brokers' listener is plaintext, so these options do not reach the controller.
        code, out, _ = quorate("why", "--bootstrap-server", cluster.bootstrap)
        assert "Not checked" in out and code in (0, 5), out


def test_an_unreachable_controller():
    address, started = f"127.0.0.1:{free_port()}", time.monotonic()
    code, _, err = quorate("metadata", "log", "--bootstrap-controller", address, "--timeout-ms",
                           "2000")
    assert code == 3 and address in err and time.monotonic() - started < 4


class OnZooKeeper(KafkaCluster):
    def format_command(self, node):
        return ["true"]

    def properties(self, node):
        return {"broker.id": 1, "listeners": f"PLAINTEXT://{node.address}",
                "log.dirs": node.data_dir, **self.extra}


def test_a_zookeeper_cluster(tmp_path):
    port = free_port()
    (tmp_path / "zoo.cfg").write_text(f"clientPortAddress=127.0.0.1\nclientPort={port}\n"
                                      f"dataDir={tmp_path}\nadmin.enableServer=false\n")
    with subprocess.Popen(toolchains.Java.find("3.9.1").command(
            "org.apache.zookeeper.server.ZooKeeperServerMain", tmp_path / "zoo.cfg")) as zookeeper:
        try:
            with OnZooKeeper(version="3.9.1",
                             extra={"zookeeper.connect": f"127.0.0.1:{port}"}) as cluster:
                for command in ["metadata", "log"], ["metadata", "cat"], ["why"]:
                    _, out, err = quorate(*command, "--bootstrap-server", cluster.bootstrap,
                                          timeout=10)
                    assert "ZooKeeper" in out + err, command
        finally:
            zookeeper.kill()
