"""Brokers and disks come and go while a client writes, as docs/brokers.md and disks.md say."""
import os
import signal

import pytest

from cli.support.records import SPREAD, has_all, writing
from harness.brokers import Brokers
from harness.command import quorate
from harness.fixture import produce_lines
from harness.kafka import Client
from harness.wait import check, eventually


def filled(fixture, *settings, megabytes=0):
    """With the topics `load`, for a Producer, and `bulk`."""
    cluster = Brokers(fixture, *settings)
    cluster.run("topic", "create", "load", "-p", "12")
    if megabytes:
        cluster.run("topic", "create", "bulk", "-p", "8")
        code, _, err = quorate("produce", "bulk", *SPREAD, "--bootstrap-server", cluster.servers,
                               stdin=("x" * 999 + "\n") * megabytes * 1000)
        check(code == 0, err)
    return cluster


def test_a_broker_more_and_one_less(fixture):
    cluster = filled(fixture)
    producer = writing(cluster)
    cluster.run("consume", "load", "-g", "readers", "--from-beginning", "-n", "1")
    check("has a replica of" in cluster.run("broker", "drain", "3", code=1), "three replicas")
    cluster.add(4)
    check("quorate rebalance" in cluster.run("doctor", code=4), "doctor says nothing")
    cluster.run("rebalance", "--plan")
    check(4 not in cluster.shares("load"), "a plan moved something")
    cluster.run("rebalance")
    brokers = cluster.ask("rebalance", "--plan")["brokers"]
    for what in ("replicas", "leaders"):
        numbers = [broker["now"][what] for broker in brokers]
        check(len(numbers) == 4 and max(numbers) - min(numbers) <= 2, f"{what}: {numbers}")
    check("Nothing to move" in cluster.run("rebalance"), "a second run moves again")

    check("drain" in cluster.run("broker", "remove", "4", "--yes", code=1), "it has replicas")
    check("Broker 4 is empty" in cluster.run("broker", "drain", "4"), "not drained")
    eventually(lambda: not cluster.folders(4, "load") + cluster.folders(4, "__consumer"),
               "its files stay")
    cluster.run("topic", "create", "later", "-p", "8")
    check(4 not in cluster.shares("later"), "a drained broker got a new replica")
    check("stop" in cluster.run("broker", "remove", "4", "--yes", code=1), "it still runs")
    check(cluster.nodes.pop(4).stop() == 0, "no clean stop")
    cluster.run("broker", "remove", "4", "--yes")
    cluster.wait_whole()
    has_all(cluster, producer.stop())
    check(cluster.ask("group", "describe", "readers")["groups"][0]["partitions"], "no offsets")


def test_a_slow_drain_is_left_sped_up_or_taken_back(fixture):
    cluster = filled(fixture, megabytes=16)
    before = [one["replicas"] for one in cluster.partitions("bulk")]
    cluster.add(4)
    drain = cluster.begin("broker", "drain", "2", "--speed", "10kB")
    eventually(lambda: cluster.folders(4, "bulk"), "nothing is copied")
    drain.send_signal(signal.SIGINT)
    said = drain.communicate(timeout=20)[0]
    check(drain.returncode == 130 and "broker undrain 2" in said, said)
    cluster.wait_whole()  # a move is no trouble
    info = cluster.ask("cluster", "info")
    check(info["under_replicated_partitions"] == 0 and info["moving_partitions"] >= 8, info)
    said = cluster.run("topic", "describe", "bulk")
    check("Replication: 3" in said and "adding replicas 4, removing replicas 2" in said, said)
    cluster.run("broker", "undrain", "2")
    eventually(lambda: not cluster.folders(4, "bulk"), "the copies stay")
    after = [one["replicas"] for one in cluster.partitions("bulk")]
    check(list(map(sorted, after)) == list(map(sorted, before)), f"{before} became {after}")

    cluster.run("broker", "drain", "2", "--speed", "10kB", "--no-wait")
    cluster.run("broker", "drain", "2", "--speed", "unlimited", timeout=30)
    check(sorted(cluster.shares("bulk")) == [1, 3, 4], cluster.shares("bulk"))


def test_a_dead_broker_is_replaced(fixture):
    cluster = Brokers(fixture)
    cluster.add(4)
    cluster.run("topic", "create", "load", "-p", "12")
    producer = writing(cluster)
    had = cluster.shares("load")[4].replicas
    cluster.nodes.pop(4).kill()
    cluster.add(5)
    check("--by 9" in cluster.run("broker", "replace", "4", "--by", "9", code=1), "no such broker")
    cluster.run("broker", "replace", "4", "--by", "5")
    check(cluster.shares("load")[5].replicas == had, cluster.shares("load"))
    cluster.run("broker", "remove", "4", "--yes")
    cluster.wait_whole()
    has_all(cluster, producer.stop())


def test_a_new_broker_gets_its_share_where_that_is_allowed(fixture):
    cluster = filled(fixture, "quorate.balance=new-brokers")
    cluster.add(4)
    eventually(lambda: [s.replicas for s in cluster.shares("load").values()] == [9] * 4,
               "it stays empty", seconds=90)


def test_a_failed_directory_costs_only_its_replicas(fixture):
    """Then it is absent for a start, and returns."""
    cluster = Brokers(fixture)
    good, bad = (os.path.join(fixture.directory, name) for name in ("good", "bad"))
    node = cluster.add(4, f"log.dirs={good},{bad}", env=cluster.failing_disk(bad))
    cluster.run("topic", "create", "load", "-p", "12")
    cluster.run("topic", "create", "lone", "--replica-assignment", "4,4,4,4")
    lines = "".join(f"{number}\n" for number in range(100))
    check(quorate("produce", "lone", *SPREAD, "--bootstrap-server", cluster.servers,
                  stdin=lines)[0] == 0, "not written")
    producer = writing(cluster)

    def led_by_4(topic):
        return {f"{topic}-{one['partition']}" for one in cluster.partitions(topic)
                if one["leader"] == 4}

    led = led_by_4("load") | led_by_4("lone")
    eventually(lambda: led <= {*os.listdir(good), *os.listdir(bad)}, "no logs")
    stays = led & set(os.listdir(good))
    check(stays and stays != led, "both directories have to hold leaders")
    open(bad + ".broken", "w").close()
    eventually(lambda: led_by_4("load") | led_by_4("lone") == stays, "other leaders")
    check(node.process.poll() is None, f"the node ended: {node.log()[-800:]}")
    said = cluster.run("why", code=4)
    check("broker 4" in said and "failed" in said, said)

    check(node.stop() == 0, f"no clean stop: {node.log()[-800:]}")
    cluster.prepare(node, f"log.dirs={good}").start()
    eventually(lambda: all(len(one["isr"]) == 3 for one in cluster.partitions("load")),
               "not copied to the disk that is left")
    node.stop()
    cluster.prepare(node, f"log.dirs={good},{bad}").start()
    eventually(lambda: len(led_by_4("lone")) == 4, "no leaders")
    has_all(cluster, 100, "lone")
    has_all(cluster, producer.stop())


def test_upgrade_check_waits_for_the_node_before(fixture):
    cluster = filled(fixture)
    cluster.run("topic", "create", "lone", "--replica-assignment", "3")
    said = cluster.run("upgrade", "check", "--wait", code=4)
    check("waiting does not help; while it is down, clients cannot read or write lone/0" in said,
          said)
    cluster.run("upgrade", "check", "3", "--allow-outage")
    cluster.nodes[1].stop()
    said = cluster.run("upgrade", "check", "2", code=4)
    check("would have 1 in sync, and needs 2" in said, said)
    waiting = cluster.begin("upgrade", "check", "2", "--wait")
    cluster.run("upgrade", "check", "1")
    check(waiting.poll() is None, "it does not wait")
    cluster.nodes[1].start(wait=False)
    said = waiting.communicate(timeout=60)[0]
    check(waiting.returncode == 0, said)
    eventually(lambda: all(len(one["isr"]) == 3 for one in cluster.partitions("load")),
               "it returned too early", seconds=1)
    check("No upgrade is under way" in cluster.run("upgrade", "finish"), "a new cluster")
    check("no node 9" in cluster.run("upgrade", "check", "9", "--wait", code=2), "it waits")


def test_a_cancellation_keeps_two_complete_replicas(fixture):
    cluster = Brokers(fixture)
    cluster.add(4).kill()
    cluster.run("topic", "create", "orders", "--replica-assignment", "1:2")
    with Client(cluster.nodes[1].address) as client:  # Tools reject a target that is down.
        client.call("AlterPartitionReassignments", 0, {"TimeoutMs": 30_000, "Topics": [
            {"Name": "orders", "Partitions": [{"PartitionIndex": 0, "Replicas": [3, 4]}]}]})

    def wait_for_isr(*brokers):
        eventually(lambda: {*cluster.partitions("orders")[0]["isr"]} == {*brokers}, "the ISR", 60)

    wait_for_isr(1, 2, 3)
    cluster.nodes[2].kill()
    wait_for_isr(1, 3)
    produce_lines(cluster.nodes[1], "orders", ["7"])
    assert "without broker 3, only one replica" in cluster.run("rebalance", "--cancel", code=1)
    cluster.nodes[2].start()
    wait_for_isr(1, 2, 3)
    cluster.run("rebalance", "--cancel")
    wait_for_isr(1, 2)
    assert cluster.numbers("orders") == [7]


@pytest.mark.slow
def test_undrain_leaves_an_earlier_reassignment_alone(fixture):
    cluster = Brokers(fixture)
    cluster.run("topic", "create", "t", "--replica-assignment", "1,1")
    code, _, err = quorate("produce", "t", *SPREAD, "--bootstrap-server", cluster.servers,
                           stdin=("x" * 999 + "\n") * 16_000)
    check(code == 0, err)
    cluster.nodes[3].stop()
    with Client(cluster.nodes[1].address) as client:
        client.call("AlterPartitionReassignments", 0, {"TimeoutMs": 30_000, "Topics": [
            {"Name": "t", "Partitions": [{"PartitionIndex": 0, "Replicas": [3]}]}]})
    cluster.ask("broker", "drain", "1", "--speed", "10kB", "--no-wait")
    cancelled = cluster.ask("broker", "undrain", "1")["partitions"]
    check(cancelled == [{"topic": "t", "partition": 1}], cancelled)


@pytest.mark.slow
def test_a_stopped_broker_removes_the_logs_of_topics_that_were_deleted_permanently(fixture):
    cluster = Brokers(fixture)
    for topic in ("t-gone", "t-reused"):
        cluster.run("topic", "create", topic, "--replica-assignment", "1:2:3")
        produce_lines(cluster.nodes[1], topic, ["1"])
    cluster.nodes[3].stop()
    for topic in ("t-gone", "t-reused"):
        cluster.run("topic", "delete", topic, "--now", "--yes")
    cluster.run("topic", "create", "t-reused", "--replica-assignment", "1:2:3")
    produce_lines(cluster.nodes[1], "t-reused", ["2"])
    cluster.nodes[3].start()
    cluster.wait_whole()
    eventually(lambda: [os.path.basename(one) for one in cluster.folders(3, "t-")]
               == ["t-reused-0"], "old logs are left")


@pytest.mark.slow
def test_the_largest_topic_is_created_in_one_step(fixture):
    cluster = Brokers(fixture)
    cluster.run("topic", "create", "t", "-p", "10000", "-r", "3")
    eventually(lambda: len(cluster.partitions("t")) == 10_000, "partitions are missing")
