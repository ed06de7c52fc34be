"""Links between nodes that are slow or are reset only delay a cluster."""
import contextlib
import os

import pytest

from cli.support.adverse import AdverseBrokers, transactional_producer
from cli.support.recovery import write
from harness.adverse import disks, leaders
from harness.adverse.links import Links
from harness.adverse.load import Load
from harness.command import quorate
from harness.wait import check, eventually

PATIENCE_S = 180


@pytest.fixture
def cluster(fixture):
    with contextlib.closing(Links()) as links:
        yield AdverseBrokers(fixture, "transaction.state.log.replication.factor=3",
                             "transaction.state.log.min.isr=2", links=links)


@contextlib.contextmanager
def at_the_bounds(cluster):
    """Disks and links are as slow as the default settings must tolerate."""
    cluster.links.round_trip_s = 0.3
    with disks.slow_syncs(cluster.all, 1):
        yield


def test_resets_of_the_connections_between_nodes_move_no_leader(cluster):
    before = cluster.create("t", *cluster.all)
    with Load(cluster.all, "t", 0, "all") as load:
        for _ in range(4):
            load.wait_acknowledged(ahead_s=0.5)
            check(cluster.links.reset() > 0, "no connection passes the relays")
        load.wait_acknowledged(ahead_s=2)  # A session that did not return has expired by then.
    after = leaders.wait_in_sync(cluster.all, "t")
    check(after == before, f"{before} became {after}")
    check(not (lost := load.lost()), f"{len(lost)} acknowledged records are lost")


def test_a_backup_completes_with_round_trips_of_300_ms(fixture, cluster):
    cluster.create("t", *cluster.all)
    write(cluster, "t", range(100))
    cluster.links.round_trip_s = 0.3
    backups = os.path.join(fixture.directory, "backups")
    code, out, err = quorate("backup", "create", backups, "--timeout", "60s",
                             "--bootstrap-server", cluster.standbys[0].address, timeout=90)
    check(code == 0, out + err)
    code, out, err = quorate("backup", "verify", backups)
    check(code == 0, out + err)


@pytest.mark.slow
def test_a_transaction_completes_on_slow_disks_and_links(cluster):
    cluster.create("t", *cluster.all)
    with at_the_bounds(cluster):
        producer = transactional_producer(cluster.servers, "a", PATIENCE_S)
        producer.begin_transaction()
        for partition in range(3):
            producer.produce("t", str(partition), partition=partition)
        producer.commit_transaction(PATIENCE_S)
        eventually(lambda: cluster.numbers("t") == [0, 1, 2], "markers are missing", PATIENCE_S)


@pytest.mark.slow
def test_a_restarted_broker_registers_on_slow_disks_and_links(cluster):
    node = cluster.standbys[0]
    cluster.create("t", node)

    def is_live():
        assert node.process.poll() is None, node.log_tail()
        return node.node_id in cluster.controller.live_brokers()

    with at_the_bounds(cluster):
        node.kill()
        eventually(lambda: cluster.controller.live_brokers() == {
            cluster.controller.node_id, cluster.standbys[1].node_id}, "not fenced", PATIENCE_S)
        node.start(wait=False, env=cluster.environment(node))
        eventually(is_live, "the broker does not register", PATIENCE_S)
        leaders.wait_in_sync(cluster.all, "t", PATIENCE_S)


@pytest.mark.slow
def test_a_controller_is_elected_on_slow_disks_and_links(cluster):
    cluster.create("t", cluster.controller)
    with Load(cluster.all, "t", 0, "all") as load:
        load.wait_acknowledged()
        with at_the_bounds(cluster):
            cluster.controller.kill()
            leaders.active_controller(cluster.standbys, PATIENCE_S)
            load.wait_acknowledged(seconds=PATIENCE_S)
