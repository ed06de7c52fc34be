"""Disks that are slow or stall only delay a cluster, until a stall has lasted 9 s."""
import json
import time

from confluent_kafka import Producer

from cli.support.adverse import AdverseBrokers
from harness import faults
from harness.adverse import disks, leaders
from harness.adverse.load import Load
from harness.command import quorate
from harness.fixture import CLUSTER, consume_lines, create
from harness.wait import check, eventually


def test_a_controller_is_elected_although_syncs_take_200_ms(fixture):
    cluster = AdverseBrokers(fixture)
    cluster.create("t", cluster.controller)
    with Load(cluster.all, "t", 0, "all") as load:
        load.wait_acknowledged()
        with disks.slow_syncs(cluster.all, 0.2):
            cluster.controller.kill()
            leaders.active_controller(cluster.standbys, seconds=40)
            load.wait_acknowledged()


def test_a_short_stall_of_the_leaders_disk_loses_no_record(fixture):
    cluster = AdverseBrokers(fixture)
    leader = cluster.standbys[0]
    before = cluster.create("t", leader)
    with Load(cluster.all, "t", 0, "1") as load:
        load.wait_acknowledged()
        with disks.stalled(leader):
            time.sleep(3)
        load.wait_acknowledged(ahead_s=0.5)
    check(load.longest_gap_s() > 2, "the producer has not met the stall")
    check(not (lost := load.lost()), f"{len(lost)} acknowledged records are lost")
    check(leaders.wait_in_sync(cluster.all, "t") == before, "the leader has moved")


def test_a_short_stall_of_the_active_controllers_disk_moves_no_leader(fixture):
    cluster = AdverseBrokers(fixture)
    before = cluster.create("t", cluster.controller, *cluster.standbys)
    with Load(cluster.all, "t", 0, "1") as load:
        load.wait_acknowledged()
        with disks.stalled(cluster.controller):
            creation = cluster.begin("topic", "create", "new")
            time.sleep(4)
        said, _ = creation.communicate(timeout=60)
        check(creation.returncode == 0, said)
        load.wait_acknowledged(ahead_s=1)
    after = leaders.wait_in_sync(cluster.all, "t")
    check(after == before, f"{before} became {after}")
    check(not (lost := load.lost()), f"{len(lost)} acknowledged records are lost")


def test_a_long_stall_fences_the_broker_until_its_disk_returns(fixture):
    cluster = AdverseBrokers(fixture)
    leader = cluster.standbys[0]
    cluster.create("t", leader)

    def has_successor():
        [partition] = leaders.partitions(cluster.controller, "t")
        return partition["LeaderId"] not in (-1, leader.node_id)

    with Load(cluster.all, "t", 0, "1") as load:
        load.wait_acknowledged()
        # With acks=1, a record that only the leader has before the stall may be lost.
        load.pause()
        began = time.monotonic()
        with disks.stalled(leader, load.resume):
            eventually(has_successor, "the stalled broker still leads", seconds=14)
            waited = time.monotonic() - began
            check(waited > 8.5, f"the broker is fenced after only {waited:.1f} s")
            check(leader.node_id not in cluster.controller.live_brokers(), "it is not fenced")
        cluster.wait_joined(leader.node_id)
        load.wait_acknowledged()
    check("broker-stalled" in cluster.run("metadata", "log", "-o", "jsonl"), "the cause is missing")
    check(not (lost := load.lost()), f"{len(lost)} acknowledged records are lost")


def on_slow_disk(node):
    return faults.preloaded("slow_disk") | disks.variables(node)


def test_many_logs_recover_side_by_side_while_syncs_are_slow(fixture):
    node = fixture.node()
    node.start(env=on_slow_disk(node))
    create(node, "t", "-p", "100")
    producer = Producer({"bootstrap.servers": node.address})
    for partition in range(100):
        producer.produce("t", "x", partition=partition)
    check(producer.flush(30) == 0, "the records are not written")
    node.kill()
    with disks.slow_syncs([node], 0.3):
        node.start(wait=False, env=on_slow_disk(node))
        # Two logs at a time would take 90 s.
        eventually(lambda: len(consume_lines(node, "t")) == 100, "not recovered", seconds=45)
        node.stop(seconds=20)


def findings_of_why(*arguments):
    _, out, err = quorate("why", "-o", "json", "--timeout-ms", "3000", *arguments, timeout=60)
    check(out.startswith("{"), err)
    return [one["what"] for one in json.loads(out)["findings"]]


def test_why_names_the_disk_of_a_controller_that_is_no_broker(fixture):
    controller = fixture.node("controller", cluster=None)
    controller.cluster_id = CLUSTER
    controller.write_config(["process.roles=controller",
                             f"listeners=CONTROLLER://{controller.controller_address}"])
    controller.format()
    controller.start(wait=False, env=on_slow_disk(controller))
    broker = fixture.node("broker", node_id=2, controller=controller).start()
    at = ("--bootstrap-server", broker.address)
    check(findings_of_why(*at) == [], "a healthy cluster has findings")
    with disks.slow_syncs([controller], 0.25):
        for topic in "abc":
            create(broker, topic)
        check("The disk of controller 1 is slow" in str(findings_of_why(*at)), "no slow disk")
    with disks.stalled(controller, lambda: quorate("topic", "create", "d", "--timeout-ms", "1000",
                                                   *at)):
        for arguments in (at, (*at, "-c", controller.config)):
            found = findings_of_why(*arguments)
            check(any("controller 1 is stalled" in what.lower() for what in found), found)
        check("controller 1 is stalled" in quorate("doctor", *at, timeout=60)[1].lower(), "doctor")
