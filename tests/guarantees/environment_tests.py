"""The network is partitioned, disks are full, or clocks are wrong."""
from guarantees.faults import isolate, set_disk_full, switches_env
from guarantees.ledger import NODE_OF, start_cluster
from harness import batches as wire
from harness.faults.clock import YEAR, WrongClock
from harness.fixture import produce_lines
from harness.wait import check, eventually

# NOT_LEADER_OR_FOLLOWER, REQUEST_TIMED_OUT, NOT_ENOUGH_REPLICAS(_AFTER_APPEND), KAFKA_STORAGE_ERROR
RETRIABLE = {6, 7, 19, 20, 56}


def check_rejects_writes(node):
    with wire.Connection(node.address, timeout=60) as connection:
        error = wire.produce_error(connection.call(wire.produce("t", wire.record_batch(), acks=-1)))
    check(error in RETRIABLE, f"node {node.node_id} responds with error {error}")


def test_the_network_is_partitioned(fixture, role, durability):
    cluster, ledger = start_cluster(fixture, durability, env=switches_env)
    minority = cluster.nodes[NODE_OF[role]]
    isolate(cluster, minority)
    majority = [node for node in cluster.nodes.values() if node is not minority]
    eventually(lambda: all(len(node.live_brokers()) == 2 for node in majority), "no fencing", 60)
    check_rejects_writes(minority)
    # The switches cut no client off, and the minority would keep naming itself as the coordinator.
    ledger.connect(",".join(node.address for node in majority))
    ledger.write()
    ledger.check_readable()
    isolate(cluster, None)
    cluster.wait_joined(1, 2, 3)
    ledger.check_recovered()


def test_a_disk_is_full(fixture, role, durability):
    cluster, ledger = start_cluster(fixture, durability, env=switches_env)
    set_disk_full(cluster.nodes[NODE_OF[role]], True)
    ledger.write()
    ledger.check_readable()
    check(NODE_OF[role] not in cluster.partitions("t")[0]["isr"], "the full disk is in sync")
    for node in cluster.nodes.values():
        set_disk_full(node, True)
    for node in cluster.nodes.values():
        check_rejects_writes(node)
    ledger.check_readable()
    for node in cluster.nodes.values():
        set_disk_full(node, False)
    ledger.check_recovered()


def test_clocks_are_wrong_and_corrected(fixture, durability):
    """First the leader's clock is a year ahead, then all are, and then all are right again."""
    clocks = {number: WrongClock(fixture, 0) for number in (1, 2, 3)}
    cluster, ledger = start_cluster(
        fixture, durability, "log.retention.check.interval.ms=200",
        "offsets.retention.check.interval.ms=200",
        "transaction.abort.timed.out.transaction.cleanup.interval.ms=200",
        env=lambda node: clocks[node.node_id].env)
    leader = cluster.nodes[1]
    cluster.run("topic", "create", "deleted")
    produce_lines(leader, "deleted", ["1"])
    cluster.run("topic", "delete", "deleted", "--yes")
    cluster.run("topic", "create", "brief", "--replica-assignment", "1:2:3",
                "-c", "retention.ms=1000", "-c", "message.timestamp.type=LogAppendTime")
    for wrong in ({1}, {1, 2, 3}, set()):
        for number, clock in clocks.items():
            clock.set(YEAR if number in wrong else 0)
        # Once this record has expired, every expiration has had its turn with these clocks.
        produce_lines(leader, "brief", ["1"])
        eventually(lambda: ledger.client.offsets("brief", at="earliest")
                   == ledger.client.offsets("brief"), "retention does not run", 60)
    ledger.check_recovered()
    cluster.run("topic", "restore", "deleted")
    eventually(lambda: cluster.numbers("deleted") == [1], "the deleted topic has lost its record")
