"""What waits for a broker that is paused or down, and for how long."""
import time

import pytest

from cli.support.adverse import AdverseBrokers, transactional_producer
from cli.support.recovery import UNCLEAN
from harness.adverse import connections, leaders
from harness.adverse.load import Load
from harness.fixture import consume_lines
from harness.process import paused
from harness.wait import check, eventually


@pytest.mark.parametrize("role", ["standby", "active_controller"])
def test_a_paused_leader_loses_no_acknowledged_record(fixture, role):
    cluster = AdverseBrokers(fixture)
    leader = cluster.standbys[0] if role == "standby" else cluster.controller
    cluster.create("t", leader)
    with Load(cluster.all, "t", 0, "1") as load:
        load.wait_acknowledged()
        # The leader may have acknowledged records that no follower has yet; acks=1 can lose those.
        with paused(leader):
            began = time.monotonic()
            time.sleep(3)
        load.wait_acknowledged(ahead_s=0.5)
    lost = load.lost(since=began + 1)
    check(not lost, f"{len(lost)} records were acknowledged after the pause, and are lost")


def test_acks_1_continues_after_a_bounded_wait_without_a_quorum(fixture):
    cluster = AdverseBrokers(fixture)
    leader = cluster.standbys[0]
    cluster.create("t", leader)
    with Load(cluster.all, "t", 0, "1") as load:
        load.wait_acknowledged()
        for node in leaders.other_than(leader, cluster.all):
            node.kill()
        load.wait_acknowledged(ahead_s=3)  # The lease has lapsed by then.
    check(load.longest_gap_s() < 6, f"the producer waited {load.longest_gap_s():.1f} s")
    request = connections.produce_request("t", [0], connections.batch(), acks=1)
    connections.base_offset(leaders.call(leader, "Produce", 7, request, timeout_s=2))
    leader.kill()  # A shutdown would wait for a controller.


def test_an_automatic_unclean_election_waits_for_the_last_in_sync_replica(fixture):
    controller = fixture.node().start()
    last, behind = (fixture.node(str(number), node_id=number, controller=controller).start()
                    for number in (2, 3))
    eventually(lambda: controller.live_brokers() == {1, 2, 3}, "the brokers do not join")
    leaders.create("t", [[last, behind]], dict([UNCLEAN.split("="), ("min.insync.replicas", "1")]))
    behind.stop()
    eventually(lambda: leaders.partitions(controller, "t")[0]["IsrNodes"] == [2], "3 is in sync")
    began = time.monotonic()
    last.kill()
    eventually(lambda: leaders.partitions(controller, "t")[0]["LeaderId"] == -1, "2 still leads")
    behind.start(wait=False)
    eventually(lambda: leaders.partitions(controller, "t")[0]["LeaderId"] == 3, "no election", 40)
    waited = time.monotonic() - began
    check(waited >= 9, f"the election took place after {waited:.1f} s")


def test_a_paused_follower_delays_no_transaction_of_other_partitions(fixture):
    """One leader is the coordinator's own broker, and the other is not."""
    patient = ["broker.session.timeout.ms=120000", "replica.lag.time.max.ms=120000",
               "transaction.state.log.num.partitions=1"]
    coordinator = fixture.node(extra=patient).start()
    blocked, free = (transactional_producer(coordinator.address, name, 30)
                     for name in ("blocked", "free"))
    other, follower = (fixture.node(str(number), node_id=number, controller=coordinator,
                                    extra=patient).start() for number in (2, 3))
    eventually(lambda: coordinator.live_brokers() == {1, 2, 3}, "the brokers do not join")
    leaders.create("blocked", [[coordinator, follower], [other, follower]])
    leaders.create("free", [[coordinator], [other]])

    def write(producer, topic):
        producer.begin_transaction()
        for partition in (0, 1):
            producer.produce(topic, topic, partition=partition)
        check(producer.flush(15) == 0, f"the records for {topic} are not acknowledged")

    write(blocked, "blocked")
    write(free, "free")
    with paused(follower):
        blocked.commit_transaction(15)  # Its markers wait for the follower.
        for _ in range(3):
            free.commit_transaction(15)
            write(free, "free")  # This needs the markers of the previous transaction.
        check(all(3 in one["IsrNodes"] for one in leaders.partitions(coordinator, "blocked")),
              "the follower has left the ISR")
    free.commit_transaction(15)
    for topic, count in (("blocked", 2), ("free", 8)):
        eventually(lambda t=topic, n=count: consume_lines(coordinator, t) == [t] * n,
                   f"records of {topic} are missing")
