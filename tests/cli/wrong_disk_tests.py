"""An old copy of a disk never takes the place of the right one."""
import os
import pathlib
import shutil

from cli.support.recovery import findings, rescue, with_one_replica, write
from harness.command import quorate
from harness.fixture import start_fails
from harness.wait import check, eventually

METADATA = "metadata.log.dir={directory}/metadata"  # stays current beside an old disk


def on_an_old_copy(fixture, before_start=lambda cluster: None):
    """Broker 4 runs on a copy of its disk; `.right` has 100 more records of `t`, and `deleted`."""
    cluster, broker = with_one_replica(fixture, METADATA)
    cluster.run("topic", "create", "deleted", "--replica-assignment", "4",
                "-c", "min.insync.replicas=1")
    write(cluster, "deleted", range(5))
    broker.stop()
    shutil.copytree(broker.data, broker.data + ".old")
    broker.start(wait=False)
    write(cluster, "t", range(1000, 1100))
    write(cluster, "deleted", range(5, 10))
    cluster.run("topic", "delete", "deleted", "--yes")
    broker.stop()
    os.rename(broker.data, broker.data + ".right")
    os.rename(broker.data + ".old", broker.data)
    before_start(cluster)
    broker.start(wait=False)
    await_advice(cluster)
    return cluster, broker


def await_advice(cluster):
    eventually(lambda: any("the disk that it had before" in one["next"]
                           for one in findings(cluster, "partition-offline")), "the copy leads")


def put_the_right_disk_back(cluster, broker):
    shutil.rmtree(broker.data)
    os.rename(broker.data + ".right", broker.data)
    cluster.prepare(broker, METADATA).start(wait=False)
    eventually(lambda: not findings(cluster, "partition-offline"), "the right disk does not lead")
    cluster.run("topic", "restore", "deleted")
    check(cluster.numbers("t") == list(range(1100)), "records are missing")
    eventually(lambda: cluster.numbers("deleted") == list(range(10)), "restored ones are missing")


def rescue_the_quorum(cluster):
    for node in cluster.nodes.values():
        node.kill()
    rescue(cluster.nodes[1], "--yes", cluster.nodes[2].data, cluster.nodes[3].data)
    cluster.nodes[1].start()


def test_an_old_copy_is_noticed_at_the_first_start_after_a_rescue(fixture):
    cluster, broker = on_an_old_copy(fixture, rescue_the_quorum)
    broker.stop()
    put_the_right_disk_back(cluster, broker)


def test_a_rescue_still_waits_for_the_right_disk(fixture):
    cluster, broker = on_an_old_copy(fixture)
    rescue_the_quorum(cluster)
    check("made the rescue" in findings(cluster, "broker-down")[0]["next"], "no version is named")
    broker.start(wait=False)
    await_advice(cluster)
    broker.stop()
    put_the_right_disk_back(cluster, broker)


def test_a_broker_does_not_start_with_a_disk_and_its_copy(fixture):
    cluster, broker = on_an_old_copy(fixture)
    broker.stop()
    cluster.prepare(broker, METADATA, f"log.dirs={broker.data},{broker.data}.right")
    start_fails(broker, "copies of one disk")
    put_the_right_disk_back(cluster, broker)


def test_the_tools_offer_no_election_or_move_on_a_failed_disk(fixture):
    cluster, broker = with_one_replica(fixture, "log.dirs={directory}/data,{directory}/second")
    second = os.path.join(broker.directory, "second")
    broker.stop()
    broker.start(wait=False, env=cluster.failing_disk(second))
    write(cluster, "t", range(100))
    pathlib.Path(second + ".broken").touch()
    quorate("produce", "t", "-X", "sticky.partitioning.linger.ms=0", "--timeout-ms", "2000",
            "--bootstrap-server", cluster.servers, stdin="0\n" * 100)
    eventually(lambda: findings(cluster, "partition-offline"), "no disk fails")
    [finding] = findings(cluster, "partition-offline")
    check("log.dirs" in finding["next"] and "unclean" not in finding["next"], finding["next"])
    check("has failed" in cluster.run("rebalance", "--disks", code=5), "the disk is not named")
