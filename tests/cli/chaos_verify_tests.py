"""`quorate chaos verify` on Quorate. tests/chaos/maintenance_tests.py has Apache Kafka."""
import json
import os
import pathlib
import pty
import signal
import subprocess
from xml.etree import ElementTree

import pytest

from harness.command import BINARY, quorate
from harness.fixture import create, produce_lines
from harness.maintenance import Verified, await_in_sync, partitions_of, restart_each, stop_node
from harness.ports import free_ports
from harness.quorate_peer import QuorateCluster
from harness.relay import KAFKA_2_3, TRANSACTION_KEYS, RelayedCluster
from harness.security.secured import Entrance
from harness.wait import eventually

pytestmark = pytest.mark.quick_disk


def verify(node, *arguments):
    return quorate("chaos", "verify", "--bootstrap-server", node.address, *arguments, timeout=90)


def listed(address, what):
    code, out, err = quorate(what, "list", "--bootstrap-server", address)
    assert code == 0, err
    return out


def test_a_rolling_restart_passes_and_leaves_reports_but_no_topics(tmp_path):
    page, junit, plan = (tmp_path / name for name in ("page.html", "junit.xml", "plan"))
    with QuorateCluster(BINARY, 3) as cluster:
        create(cluster.nodes[0], "orders", "--replication-factor", "3", "-c",
               "min.insync.replicas=3", "-c", "retention.ms=1000")
        with Verified(cluster.bootstrap, "--like", "orders", "--report", page, "--junit", junit,
                      "--record", plan, "--exclude", "ord*") as run:
            restart_each(cluster, run.topic)
        run.check_passed(not_checked=["the topics and groups ord*"])
        assert "replication factor 3, min.insync.replicas=3," in run.said
        # With all three replicas needed, each restart stops all writes.
        gaps = [gap for gap in run.gaps(at_least_ms=400) if 0 in gap["partitions"]]
        assert sum(gap["duration_ms"] for gap in gaps) >= 1500, run.gaps()
        assert {gap["cause"] for gap in gaps} <= {"leader-left", "leader-moved", "follower-left"}
        moves = [event for event in run.report["events"] if event["kind"] == "leader-moved"]
        log = quorate("metadata", "log", "--type", "partition_change", "-o", "json",
                      "--bootstrap-server", cluster.bootstrap)[1]
        records = {one["index"]: one["record"] for one in map(json.loads, log.splitlines())}
        assert moves
        for move in moves:
            record = records[move["metadata_offset"]]
            assert (record["partition"], record["leader"]) == (move["partition"],
                                                               move["broker"] or -1)
        assert "quorate-verify" not in listed(cluster.bootstrap, "topic")
        assert "quorate-verify" not in listed(cluster.bootstrap, "group")
    assert all(f"Broker {number}</span>" in page.read_text() for number in (1, 2, 3))
    suite = ElementTree.parse(junit).getroot()
    assert (suite.get("tests"), suite.get("failures"), suite.get("errors")) == ("13", "0", "0")
    assert plan.read_text().count(" --for ") == 3
    assert quorate("chaos", "run", "--plan", plan, "--print-plan")[0] == 0


def test_the_outages_of_other_topics_fail_and_a_removal_must_be_announced():
    with QuorateCluster(BINARY, 3) as cluster:
        first, _, third = cluster.nodes
        create(first, "alone", "--replica-assignment", "1,3")
        create(first, "strict", "--replica-assignment", "1:3", "-c", "min.insync.replicas=2")
        create(first, "safe", "--replication-factor", "3", "-c", "min.insync.replicas=2")
        await_in_sync(cluster, "safe")
        with (Verified(cluster.bootstrap, "--expect-removal", "3") as run,
              Verified(cluster.bootstrap, "--expect-removal", "3", "--exclude",
                       "alone,s*,__*,q*") as known,
              Verified(cluster.bootstrap, "--exclude", "*") as unannounced):
            stop_node(third)
            eventually(lambda: partitions_of(first, "alone")[1][0] < 0, "alone-1 has a leader")
            unannounced.await_line("broker 3 is no longer in the metadata")
            unannounced.process.stdin.close()
            unannounced.process.stdin = None
            unannounced.await_line("Waiting up to 30 s")
            unannounced.process.send_signal(signal.SIGINT)
    outages = {(one["kind"], one["topic"], *one["partitions"]) for one in run.report["outages"]}
    assert outages == {("offline", "alone", 1), ("under-min-isr", "strict", 0)}, run.report
    *others, removal = run.report["violations"]
    assert all("broker 3 was away" in one["text"] for one in others)
    assert removal["kind"] == "under-replicated", removal
    assert (run.code, known.code, unannounced.code) == (4, 0, 5), known.report["inconclusive"]
    assert "--expect-removal 3" in unannounced.report["inconclusive"][0]


def test_losses_in_other_topics_fail_and_a_changed_setting_must_be_announced():
    with QuorateCluster(BINARY, 3) as cluster:
        def do(*arguments):
            code, _, err = quorate(*arguments, "--bootstrap-server", cluster.bootstrap)
            assert code == 0, err

        for topic in ("trimmed", "rewound", "deleted"):
            create(cluster.nodes[0], topic, "--replication-factor", "3")
            produce_lines(cluster.nodes[0], topic, list("abcde"))
        for topic in ("trimmed", "rewound"):
            do("group", "reset", "billing", "--topic", topic, "--to-offset", "2", "--yes")
        known = ("--exclude", "trimmed,rewound")
        with (Verified(cluster.bootstrap) as run,
              Verified(cluster.bootstrap, *known) as unannounced,
              Verified(cluster.bootstrap, *known, "--expect-change", "quotas,ret*") as announced):
            do("topic", "trim", "trimmed", "--before", "4", "--yes")
            do("group", "reset", "billing", "--topic", "rewound", "--to-earliest", "--yes")
            do("topic", "delete", "deleted", "--yes")
            do("config", "set", "--topic", "__consumer_offsets", "retention.ms=1000000")
            do("quota", "set", "--client-id", "app", "producer_byte_rate=1000")
            restart_each(cluster, run.topic)
    assert [one["text"] for one in run.report["violations"]] == [
        "the offset of group billing in rewound-0 went from 2 back to 0",
        "trimmed-0 lost 2 records that group billing had not read"]
    assert (run.code, unannounced.code, announced.code) == (4, 5, 0), announced.report
    assert [text.split("--expect-change ")[1].split()[0]
            for text in unannounced.report["inconclusive"]] == ["quotas", "retention.ms"]
    assert "the topic deleted was deleted with 5 records" in str(announced.report["not_checked"])


def test_a_loss_is_named_with_a_command_that_shows_it(fixture):
    node = fixture.node().start()
    with Verified(node.address) as run:
        stop_node(node)
        saved = pathlib.Path(fixture.directory, "saved")
        subprocess.run(["cp", "-a", node.data, saved], check=True)
        node.start()
        before = len(read(node, run.topic))
        eventually(lambda: len(read(node, run.topic)) > before + 20, "nothing is written")
        eventually(lambda: committed(node, run.topic) > before + 20, "nothing is committed")
        seen = read(node, run.topic)
        stop_node(node)
        subprocess.run(["rm", "-r", node.data], check=True)
        saved.rename(node.data)
        node.start()
    assert (run.code, run.report["verdict"]) == (4, "failed"), run.said
    lost = [one for one in run.report["violations"] if one["kind"] == "lost"]
    named = {f"record {one['first_number'] + i} of {run.topic}"
             for one in lost for i in range(one["count"])}
    kept = set(read(node, run.topic))
    assert named >= set(seen) - kept and not named & kept
    assert run.report["counts"]["offset-went-back"] == 1
    shown = subprocess.run(lost[0]["check"].replace("quorate", BINARY, 1), shell=True,
                           capture_output=True, text=True)
    assert shown.stdout == "0\n" and "error" not in shown.stderr, shown
    assert run.topic in run.report["kept_topics"]


@pytest.mark.parametrize("suffix", ["", "-transactions"])
def test_a_topic_that_is_deleted_and_created_again_is_no_loss(fixture, suffix):
    node = fixture.node().start()
    with Verified(node.address, "--max-gap", "10s", "--exclude", "*") as run:
        topic = run.topic + suffix
        done = quorate("topic", "delete", topic, "--yes", "--bootstrap-server", node.address)
        assert done[0] == 0, done
        create(node, topic)
        node.stop()
        node.start()
    assert (run.code, run.report["violations"]) == (5, []), run.report
    reason = run.report["inconclusive"][0]
    assert f"{topic} has been gone" in reason and "a new one has its name" in reason


def read(node, topic):
    return quorate("consume", topic, "--from-beginning", "--exit-at-end", "--bootstrap-server",
                   node.address)[1].splitlines()


def committed(node, name):
    out = quorate("group", "describe", f"{name}-0", "-o", "json", "--bootstrap-server",
                  node.address)[1]
    return max((one["committed_offset"] for group in json.loads(out or "{}").get("groups", ())
                for one in group["partitions"]), default=-1)


def test_it_is_not_green_without_a_failover_or_with_a_failed_command(fixture):
    node = fixture.node().start()
    code, out, _ = verify(node, "--", "sh", "-c", "echo own output; exit 3")
    assert code == 5 and out.startswith("own output\n"), out
    assert "no broker left" in out and "failed with exit code 3" in out
    assert out.splitlines()[-1].startswith("INCONCLUSIVE: 0 violations")


def test_a_broker_without_a_test_partition_proves_nothing(fixture):
    first = fixture.node("1").start()
    create(first, "test")
    second = fixture.node("2", node_id=2, controller=first).start()
    eventually(lambda: first.live_brokers() == {1, 2}, "the broker does not join")
    with Verified(first.address, "--topic", "test", "--exclude", "*") as run:
        second.stop()
        eventually(lambda: first.live_brokers() == {1}, "the broker does not leave")
        second.start()
    assert run.code == 5 and "no test partition had" in run.report["inconclusive"][0], run.report
    assert "broker 2" in run.report["not_checked"][0]


def test_the_command_does_not_run_if_the_test_cannot(fixture, tmp_path):
    node = fixture.node().start()
    create(node, "orders")
    produce_lines(node, "orders", ["real"])
    command = ("--", "touch", tmp_path / "ran")
    for arguments, reason in ((("--topic", "orders", *command), "needs an empty topic"),
                              (("--like", "absent", *command), "--like absent"),
                              (("--expect-removal", "99", *command), "broker 99 is not up"),
                              (("--report", "/absent/page", *command), "/absent"),
                              (("--", "./absent.sh"), "there is no command")):
        code, _, err = verify(node, *arguments)
        assert code == 1 and reason in err, err
    assert not (tmp_path / "ran").exists()
    assert "quorate-verify" not in listed(node.address, "topic")


def test_ctrl_c_gives_a_verdict_and_a_long_gap_fails(fixture):
    node = fixture.node().start()
    terminal, its_end = pty.openpty()
    with subprocess.Popen([BINARY, "chaos", "verify", "--bootstrap-server", node.address,
                           "--max-gap", "100ms"], stdout=subprocess.PIPE, stderr=its_end, text=True,
                          env=os.environ | {"TERM": "xterm"}) as process:
        shown = b""

        def await_text(text):
            nonlocal shown
            while text not in shown:
                shown += os.read(terminal, 4096)
            shown = shown.split(text, 1)[1]

        await_text(b"1 of 1 brokers up")
        node.kill()
        await_text(b"0 of 1 brokers up")
        await_text(b"longest 0.")
        node.start()
        await_text(b"broker 1 responds again")
        process.send_signal(signal.SIGINT)
        await_text(b"\033[r")  # The terminal has all its rows again.
        out = process.communicate(timeout=60)[0]
    assert process.returncode == 4 and "violation: long-gap" in out, out
    assert "the leader, broker 1, left at" in out
    assert "quorate-verify" not in listed(node.address, "topic"), "a gap needs no evidence"


def test_it_leaves_the_command_running_and_admits_its_own_stall(fixture):
    node = fixture.node().start()
    with Verified(node.address, "--exclude", "*") as run:
        run.process.send_signal(signal.SIGSTOP)
        node.stop()
        node.start()
        with pytest.raises(subprocess.TimeoutExpired):
            run.process.wait(1.2)
        run.process.send_signal(signal.SIGCONT)
        run.process.send_signal(signal.SIGTERM)
        run.process.wait(60)
        run.process.stdin.write("still here\n")
    assert run.code == 5 and run.said.endswith("still here\n"), run.said
    reasons = " ".join(run.report["inconclusive"])
    assert "itself stalled" in reasons and "still running" in reasons


@pytest.mark.parametrize("has_transactions", [True, pytest.param(False, marks=pytest.mark.slow)])
def test_it_speaks_the_versions_of_an_old_broker(has_transactions):
    versions = {key: highest for key, highest in KAFKA_2_3.items()
                if has_transactions or key not in TRANSACTION_KEYS}
    with RelayedCluster(BINARY, 3, versions=versions) as cluster:
        with Verified(cluster.bootstrap) as run:
            restart_each(cluster, run.topic)
        assert [relay.too_new for relay in cluster.relays.values()] == [set()] * 3
        assert "quorate-verify" not in listed(cluster.addresses[0], "topic")
    if has_transactions:
        assert (run.code, run.report["transactions_committed"] > 0) == (0, True), run.report
        assert "could not be read: quotas" in run.report["not_checked"][0]
    else:
        skipped = [text.split(",")[0] for text in run.report["not_checked"][:2]]
        assert (run.code, skipped) == (0, ["transactions", "idempotent retries"])


@pytest.mark.parametrize("way", ["certificate", "scram-sha-512"])
def test_a_user_with_few_acls_tests_what_they_allow(way, tmp_path):
    cluster = QuorateCluster(BINARY, 1)
    entrance = Entrance(BINARY, cluster)
    with cluster:
        entrance.let_in()
        config = tmp_path / "client.properties"
        config.write_text("".join(f"{k}={v}\n" for k, v in entrance.login(way).java().items()))
        access = ("--bootstrap-server", entrance.address(way), "--command-config", config)
        code, _, err = quorate("chaos", "verify", *access, "--", "true")
        assert code == 1 and "TOPIC_AUTHORIZATION_FAILED" in err and "--prefix" in err, err
        assert quorate("topic", "create", f"{way}-test", *access)[0] == 0
        for _ in range(2 if way == "certificate" else 1):  # Its own records do not disturb it.
            with Verified(*access[1:], "--topic", f"{way}-test", "--prefix", way) as run:
                cluster.restart()
            assert run.code == 0 and run.report["offsets_committed"] > 0, run.report["inconclusive"]
            skipped, *_, hidden, _ = run.report["not_checked"]
            assert hidden == "any topics that this user may not describe"
            assert "TRANSACTIONAL_ID_AUTHORIZATION_FAILED" in skipped


@pytest.mark.slow
def test_a_rolling_restart_passes_with_mutual_tls(tmp_path):
    made = tmp_path / "security"
    cluster = QuorateCluster(BINARY, 3)
    ports = dict(zip(cluster.nodes, free_ports(3), strict=True))
    servers = ",".join(f"localhost:{port}" for port in ports.values())
    assert quorate("security", "init", made, "--user", "tester", "--servers", servers)[0] == 0
    plain = cluster.properties

    def with_mutual_tls(node):
        values, own = plain(node), made / "node-1"  # Its certificate names localhost.
        for key in ("listeners", "advertised.listeners"):
            values[key] += f",SSL://localhost:{ports[node]}"
        values["listener.security.protocol.map"] += ",SSL:SSL"
        return values | {"ssl.client.auth": "required", "ssl.keystore.location": own / "server.pem",
                         "ssl.truststore.location": own / "clients.pem"}

    cluster.properties = with_mutual_tls
    config = made / "users" / "tester" / "client.properties"
    with cluster, Verified(servers, "--command-config", config) as run:
        restart_each(cluster, run.topic, signal.SIGKILL)
    run.check_passed()
    left = {event["broker"] for event in run.report["events"] if event["kind"] == "unreachable"}
    assert left == {1, 2, 3}, run.report["events"]
    assert {gap["cause"] for gap in run.gaps(at_least_ms=400)} <= {"leader-left", "follower-left"}


class NodeProgram:
    """Logs its calls, and stops and continues the processes. Any other action fails."""

    def __init__(self, directory, cluster):
        self.path, self.log = directory / "node", directory / "calls"
        pids = " ".join(map(str, cluster.pids))
        self.path.write_text(f"""#!/bin/bash
echo "$*" >>{self.log}
pids=(- {pids})
case $2 in
  pause) kill -STOP "${{pids[$1]}}" ;;
  resume | start) kill -CONT "${{pids[$1]}}" ;;
  *) exit 7 ;;
esac
""")
        self.path.chmod(0o700)
        self.argv = [BINARY, "chaos", "run", "--bootstrap-server", cluster.bootstrap,
                     "--node-program", self.path]

    def calls(self):
        return self.log.read_text().splitlines() if self.log.exists() else []


def test_a_cluster_test_follows_a_plan_and_is_inconclusive_if_its_node_program_fails(tmp_path):
    with RelayedCluster(BINARY, 3, versions=KAFKA_2_3) as cluster:
        program = NodeProgram(tmp_path, cluster)
        steps = ("do pause 2 --for 500ms", "wait 1s", "do kill 3", "do kill 1")
        done = subprocess.run([*program.argv, "-o", "json", "--report", tmp_path / "page",
                               *(word for step in steps for word in ("--step", step))],
                              capture_output=True, text=True, timeout=200)
        assert [relay.too_new for relay in cluster.relays.values()] == [set()] * 3
    report = json.loads(done.stdout)
    assert (done.returncode, report["violations"]) == (5, []), done.stderr
    assert "3 kill: exited with 7" in report["inconclusive"][0]
    assert program.calls() == ["2 pause", "2 resume", "3 kill", "3 start"]
    assert report["transactions_committed"] > 0 and report["gaps"]
    assert "Broker 2</span>" in (tmp_path / "page").read_text()


@pytest.mark.slow
def test_a_node_program_that_does_nothing_proves_nothing():
    with QuorateCluster(BINARY, 3) as cluster:
        code, out, _ = quorate("chaos", "run", "--bootstrap-server", cluster.bootstrap,
                               "--node-program", "/bin/true", "--step", "do kill 1", "--step",
                               "do pause 2 --for 3s", "--step", "do kill 9", timeout=200)
    assert code == 5 and out.count("that broker never left") == 2 and "has no node 9" in out, out


def test_an_interrupted_cluster_test_brings_its_nodes_back(tmp_path):
    with QuorateCluster(BINARY, 3) as cluster:
        program = NodeProgram(tmp_path, cluster)
        # Under nohup, the command would inherit that the signal is ignored, and rightly go on.
        with subprocess.Popen(["env", "--default-signal=HUP", *program.argv, "--step",
                               "do pause 3 --for 1h"]) as process:
            eventually(program.calls, "no node is paused", 60)
            process.send_signal(signal.SIGHUP)
        assert (process.returncode, program.calls()) == (130, ["3 pause", "3 resume"])


@pytest.mark.slow
def test_a_cluster_test_injects_nothing_into_a_cluster_that_lacks_a_replica(tmp_path):
    with QuorateCluster(BINARY, 5) as cluster:
        create(cluster.nodes[0], "orders", "--replication-factor", "5")
        await_in_sync(cluster, "orders", replicas=5)
        program = NodeProgram(tmp_path, cluster)
        stop_node(cluster.nodes[4])
        done = subprocess.run(program.argv, capture_output=True, text=True, timeout=200)
    assert (done.returncode, program.calls()) == (1, []), done.stderr
    assert "under-replicated" in done.stderr
