"""With default settings, no command loses data, grants access or blocks writes unasked."""
import os
import pathlib
import re
import shlex
import shutil
import signal
import socket
import subprocess
import time
import urllib.request

import confluent_kafka as kafka
import pytest
from confluent_kafka.admin import AdminClient

from cli.support.recovery import findings, leader, run_advice, write
from cli.support.secured import closed, do
from harness.brokers import Brokers
from harness.command import BINARY, quorate
from harness.fixture import consume_lines, create, produce_lines
from harness.ports import free_port
from harness.wait import eventually


def test_a_node_with_an_unmounted_disk_is_not_formatted(fixture):
    node = fixture.node(cluster=None)
    command = [BINARY, "server", node.config, "--format-new"]
    node.launch(command)
    node.wait_ready()
    produce_lines(node, "t", ["kept"])
    node.kill()
    os.rename(node.data, f"{node.data}.unmounted")
    code, _, err = quorate(*command[1:])
    assert code != 0 and "is mounted" in err and not os.path.exists(node.data), err
    os.rename(f"{node.data}.unmounted", node.data)
    node.launch(command)
    node.wait_ready()
    assert consume_lines(node, "t") == ["kept"]
    node.kill()
    os.rename(node.data, f"{node.data}.lost")
    assert quorate(*shlex.split(re.search("`quorate (format -t .*?)`", err)[1]))[0] == 0
    node.launch(command)
    node.wait_ready()


def test_a_new_container_does_not_format_an_unmounted_second_volume(fixture, tmp_path):
    node, second = fixture.node(cluster=None), tmp_path / "second"
    command = [BINARY, "server", node.config, "--config-from-env", "--format-new",
               "--override", f"log.dirs={node.data},{second}"]
    node.launch(command)
    node.wait_ready()
    node.stop()
    second.rename(tmp_path / "unmounted")
    code, _, err = quorate(*command[1:])
    assert code != 0 and "is mounted" in err and not second.exists(), err
    subprocess.run(shlex.split(re.search("`(.*?)`", err)[1]), check=True)
    node.launch(command)
    node.wait_ready()


def test_the_remedy_for_an_offline_partition_acts_once(fixture):
    cluster = Brokers(fixture)
    last, behind = cluster.add(4), cluster.add(5)
    cluster.run("topic", "create", "t", "--replica-assignment", "4:5",
                "-c", "min.insync.replicas=1")
    write(cluster, "t", range(10))
    assert "Every partition has a leader" in cluster.run("topic", "elect", "--unclean")
    behind.stop()
    write(cluster, "t", range(10, 20))
    last.kill()
    eventually(lambda: leader(cluster) < 0, "the partition keeps its leader")
    assert "no broker with a replica" in cluster.run("topic", "elect", "t", "--unclean", "-y",
                                                     code=1)
    last.wipe(None)
    last.start(wait=False)
    behind.start(wait=False)
    cluster.wait_joined(4, 5)
    finding = eventually(lambda: [one for one in findings(cluster, "partition-offline")
                                  if "topic elect" in one["next"]], "why has no remedy")[0]
    assert "--yes" in cluster.run("topic", "elect", "t", "--unclean", code=1)
    assert "t/0" in cluster.run("topic", "elect", "--unclean", "--dry-run") and leader(cluster) < 0
    run_advice(finding, "--yes", "--bootstrap-server", cluster.servers)
    assert leader(cluster) == 5 and cluster.numbers("t") == list(range(10))
    assert "unclean" not in cluster.run("config", "list")


@pytest.mark.parametrize("owner", [("--topic", "t"), ("--broker-defaults",)])
def test_doctor_reports_unclean_elections_until_its_advice_is_run(fixture, owner):
    cluster = Brokers(fixture)
    cluster.run("topic", "create", "t")
    cluster.run("config", "set", *owner, "unclean.leader.election.enable=true")
    [finding] = eventually(lambda: findings(cluster, "unclean-elections-enabled", "doctor"),
                           "it is not reported")
    run_advice(finding, "--bootstrap-server", cluster.servers)
    eventually(lambda: not findings(cluster, "unclean-elections-enabled", "doctor"), "it stays")


def test_an_election_returns_leadership_to_the_preferred_replica(fixture):
    cluster = Brokers(fixture, "auto.leader.rebalance.enable=false")
    cluster.run("topic", "create", "t", "--replica-assignment", "3:1:2")
    cluster.nodes[3].stop()
    assert "not in sync" in cluster.run("topic", "elect", "t", code=1)
    cluster.nodes[3].start()
    eventually(lambda: len(cluster.partitions("t")[0]["isr"]) == 3, "broker 3 stays behind")
    assert cluster.ask("topic", "elect", "t", "-p", "0")["partitions"] == [
        {"topic": "t", "partition": 0, "leader": 3, "error": None}]
    assert "no partition 1" in cluster.run("topic", "elect", "t", "-p", "1", code=1)


def test_removing_acls_grants_no_access(fixture):
    cluster = closed(fixture, "allow.everyone.if.no.acl.found=true")
    do(cluster, "acl", "add", "bob", "write", "--topic", "pay")
    do(cluster, "acl", "add", "bob", "read", "--topic", "pay", "--deny")
    assert do(cluster, "acl", "remove", "bob", "--topic", "pay") == "1 removed\n"
    removal = ["acl", "remove", "bob", "--topic", "pay", "--deny"]
    assert "every user" in cluster.admin(*removal, "--dry-run")[2]
    code, _, err = cluster.admin(*removal)
    assert code == 1 and "every user" in err and "DENY" in do(cluster, "acl", "list"), err
    assert do(cluster, "acl", "remove", "bob", "--topic", "pay", "--deny", "--force") == (
        "1 removed\n")
    do(cluster, "acl", "add", "bob", "read", "--topic", "secret", "--deny")
    offset = do(cluster, "metadata", "blame", "acl", "-n", "1").splitlines()[-1].split()[0]
    code, _, err = cluster.admin("metadata", "undo", offset, "--yes")
    assert code != 0 and "every user" in err and "secret" in do(cluster, "acl", "list"), err
    do(cluster, "metadata", "undo", offset, "--yes", "--force")


def test_config_print_writes_passwords_only_to_a_file_or_on_request(fixture, tmp_path):
    node = fixture.node(cluster=None, extra=["ssl.keystore.password=open-sesame"])
    assert "ssl.keystore.password=[hidden]" in quorate("config", "print", node.config)[1]
    assert "open-sesame" in quorate("config", "print", node.config, "--show-secrets")[1]
    with (tmp_path / "printed").open("w") as file:
        subprocess.run([BINARY, "config", "print", node.config], stdout=file, check=True)
    assert "open-sesame" in (tmp_path / "printed").read_text()
    (tmp_path / "piped").write_text(quorate("config", "print", node.config)[1])
    code, out, err = quorate("config", "check", tmp_path / "piped")
    assert code != 0 and "placeholder" in out + err, err


def test_the_console_shows_no_lag_of_a_hidden_topic(fixture):
    port = free_port()
    cluster = closed(fixture, f"quorate.http.listener=127.0.0.1:{port}")
    for topic, count in ("payroll", 778), ("news", 4):
        do(cluster, "produce", topic, stdin="x\n" * count)
        do(cluster, "consume", topic, "--from-beginning", "-n", "1", "--group", "g")
    login = "guest:" + do(cluster, "user", "set", "guest").split()[-1]
    do(cluster, "acl", "add", "guest", "describe", "--group", "g")
    do(cluster, "acl", "add", "guest", "describe", "--topic", "news")

    def page(path):
        return subprocess.check_output(["curl", "-fsu", login, f"127.0.0.1:{port}{path}"],
                                       text=True)
    assert "<dt>Lag</dt><dd>3<" in page("/groups/g") and ">g</a>" in page("/topics/news")
    for path in "/groups", "/groups/g":
        assert not re.search(r"payroll|[>≥](777|780)\b", page(path)), path
    do(cluster, "acl", "add", "guest", "describe", "--topic", "payroll")
    eventually(lambda: ">780<" in page("/groups"), "the whole lag is not shown")


def test_a_wrong_advertised_controller_is_reported_and_the_node_serves(fixture):
    node, wrong = fixture.node(), f"127.0.0.1:{free_port()}"
    node.write_config([f"advertised.listeners=PLAINTEXT://{node.address},CONTROLLER://{wrong}"])
    produce_lines(node.start(), "t", ["a"])
    eventually(lambda: f"cannot reach itself at {wrong}" in node.log(), "no warning", 60)


@pytest.mark.parametrize("keeps_old_address", [False, True])
def test_no_other_voter_restarts_while_one_cannot_be_reached(fixture, keeps_old_address):
    first = fixture.node("1", first_voters="--standalone").start()
    nodes = [first, *(fixture.node(str(number), node_id=number, peers=[first],
                                   first_voters="--no-initial-controllers",
                                   extra=["controller.quorum.auto.join.enable=true"]).start()
                      for number in (2, 3))]
    moved = nodes[2]

    def check_restart(node):
        return quorate("upgrade", "check", str(node.node_id), "--bootstrap-server", first.address)

    def restart(advertised):
        moved.stop()
        moved.write_config(
            [f"advertised.listeners=PLAINTEXT://{moved.address},CONTROLLER://{advertised}"])
        moved.start()

    def is_reported():
        return "controller-unreachable" in quorate("why", "-o", "json", "--bootstrap-server",
                                                   first.address)[1]

    eventually(lambda: all(check_restart(node)[0] == 0 for node in nodes), "not three voters", 60)
    wrong = moved.controller_address if keeps_old_address else f"127.0.0.1:{free_port()}"
    moved.controller_port = free_port()
    restart(wrong)
    eventually(is_reported, "why does not report it", 60)
    code, out, _ = check_restart(first)
    assert code == 4 and "controller 3 cannot vote" in out, out
    assert check_restart(moved)[0] == 0
    restart(moved.controller_address)
    eventually(lambda: check_restart(first)[0] == 0 and not is_reported(), "it stays", 20)


def test_no_other_broker_restarts_while_clients_cannot_reach_one(fixture):
    cluster = Brokers(fixture)
    node, wrong = cluster.nodes[3], f"127.0.0.1:{free_port()}"
    node.stop()
    cluster.prepare(node, f"advertised.listeners=PLAINTEXT://{wrong}").start(wait=False)
    eventually(lambda: f"broker 3 does not respond at {wrong}" in
               cluster.run("upgrade", "check", "1", code=4), "it is not named", 60)
    cluster.run("upgrade", "check", "3", "--wait")
    code, _, err = quorate("upgrade", "turn", "-c", cluster.nodes[1].config,
                           "--max-wait-seconds", "1")
    assert code == 4 and f"broker 3 does not respond at {wrong}" in err, err
    assert "node 3 may stop now" in quorate("upgrade", "turn", "-c", node.config)[1]


def test_a_cluster_with_a_lost_ones_directory_ids_does_not_prune_its_backup(fixture, tmp_path):
    node, target = fixture.node(cluster=None), str(tmp_path / "backups")
    node.first_voters = "--standalone"
    node.write_config([f"quorate.initial.controllers=1@{node.controller_address}:{'B' * 21}Q",
                       "quorate.cluster.id=main"])

    def start_anew(*flags):
        node.end()
        shutil.rmtree(node.data, ignore_errors=True)
        code, _, err = quorate("format", "-c", node.config, *flags)
        assert code == 0, err
        node.start()

    def back_up():
        return quorate("backup", "create", target, "--bootstrap-server", node.address)

    start_anew("--auto")
    for topic in "orders", "ledger":
        produce_lines(node, topic, ["old"])
    assert back_up()[0] == 0
    start_anew("--auto")
    assert "its own target" in back_up()[2]
    start_anew("--from", target, "--brokers", "1", "--topic", "orders")
    eventually(lambda: back_up()[0] == 0, "the restored cluster has no backup")
    assert "without its records of ledger-0" in quorate("backup", "prune", target, "--keep", "1")[1]


def test_a_taken_replication_port_beyond_loopback_stops_the_start(fixture):
    node = fixture.node(extra=["quorate.allow.insecure.listeners=true"])
    node.port = free_port((0, 10000))
    node.write_config(["quorate.allow.insecure.listeners=true",
                       f"advertised.listeners=PLAINTEXT://{node.address}"])
    settings = pathlib.Path(node.config)
    settings.write_text(settings.read_text().replace("PLAINTEXT://127.0.0.1", "PLAINTEXT://", 1))
    with socket.create_server(("127.0.0.1", node.port + 10000)):
        node.start(wait=False)
        assert node.exits_with(1) and "quorate.internal.listener sets" in node.log(), node.log()


def test_each_group_has_its_lag_beside_more_than_10000_offsets(fixture):
    port = free_port()
    node = fixture.node(extra=[f"quorate.metrics.listener=127.0.0.1:{port}",
                               "offsets.topic.num.partitions=1"]).start()
    create(node, "t", "-p", "100")
    produce_lines(node, "t", ["late"])
    admin = AdminClient({"bootstrap.servers": node.address})

    def commits(group):
        offsets = kafka.ConsumerGroupTopicPartitions(
            group, [kafka.TopicPartition("t", index, 0) for index in range(100)])
        result = admin.alter_consumer_group_offsets([offsets])[group].result(60)
        return not any(one.error for one in result.topic_partitions)
    for number in range(120):
        eventually(lambda group=f"g{number}": commits(group), "the coordinator keeps loading")

    def has_all():
        with urllib.request.urlopen(f"http://127.0.0.1:{port}/metrics", timeout=30) as page:
            text = page.read().decode()
        assert text.count("\nkafka_consumergroup_lag{") == 10_000
        return all(len(re.findall(rf"^{name}{{.*}} (?!0$)", text, re.M)) == 120 for name in (
            "kafka_consumergroup_lag_sum", "quorate_consumergroup_lag_seconds"))
    eventually(has_all, "some groups have no lag")


@pytest.mark.quick_disk
@pytest.mark.parametrize("settings", [
    {"topic.metadata.refresh.interval.ms": 5000},
    pytest.param({"socket.timeout.ms": 5000, "request.timeout.ms": 5000}, marks=pytest.mark.slow)])
def test_librdkafka_leaves_a_silent_leader_with_the_settings_of_the_manual(fixture, settings):
    cluster = Brokers(fixture)
    cluster.run("topic", "create", "silent", "--replica-assignment", "1:2:3")
    cluster.run("topic", "create", "healthy", "--replica-assignment", "2:3,3:2",
                "-c", "min.insync.replicas=1")
    errors, acknowledged, sent = [], [], 0
    producer = kafka.Producer({"bootstrap.servers": cluster.servers, "linger.ms": 0, **settings})

    def on_delivery(error, message):
        (errors if error else acknowledged).append(error or message.topic())

    def has_acknowledged():
        nonlocal sent
        producer.produce("healthy", str(sent), partition=sent % 2, on_delivery=on_delivery)
        sent += 1
        producer.poll(0)
        return "silent" in acknowledged

    producer.produce("silent", "0", on_delivery=on_delivery)
    eventually(lambda: has_acknowledged() and sent > 200, "no acknowledgement", pause=0.002)
    acknowledged.clear()
    cluster.nodes[1].process.send_signal(signal.SIGSTOP)
    try:
        producer.produce("silent", "1", on_delivery=on_delivery)
        began = time.monotonic()
        eventually(has_acknowledged, "it waits for its timeout", 30, pause=0.002)
        print(f"acknowledged after {time.monotonic() - began:.1f} s")
        assert producer.flush(30) == 0 and errors == []
    finally:
        cluster.nodes[1].process.send_signal(signal.SIGCONT)
    assert cluster.numbers("healthy") == list(range(sent))
