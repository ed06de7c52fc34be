"""Unclean elections, restores and corrected rescues keep the records that they could keep."""
import os
import shutil

from rescue_tests import metadata_of, rescue, with_node_1_behind, write

from brokers import Brokers
from fixture import check, eventually
from node import quorate

UNCLEAN = "unclean.leader.election.enable=true"


def leader(cluster, topic="t"):
    return cluster.partitions(topic)[0]["leader"]


def with_the_last_in_sync_replica_down(fixture):
    """Broker 4 is down with 1,010 records of `t`; broker 5 is up with 1,000."""
    cluster = Brokers(fixture)
    first, second = cluster.add(4), cluster.add(5)
    cluster.run("topic", "create", "t", "--replica-assignment", "4:5",
                "-c", "min.insync.replicas=1")
    write(cluster, "t", range(1000))
    second.stop()
    write(cluster, "t", range(1000, 1010))
    first.stop()
    second.start(wait=False)
    eventually(lambda: 5 in cluster.up() and leader(cluster) < 0, "the partition has a leader")
    return cluster


def test_an_unclean_election_passes_over_an_empty_new_replica(fixture):
    cluster = with_the_last_in_sync_replica_down(fixture)
    cluster.run("broker", "replace", "4", "--by", "1", "--no-wait")
    cluster.run("topic", "alter", "t", "-c", UNCLEAN)
    eventually(lambda: leader(cluster) > 0, "nobody is elected")
    eventually(lambda: cluster.numbers("t") == list(range(1000)), "records are missing")


def test_committed_records_are_saved_before_a_truncation(fixture):
    cluster = with_the_last_in_sync_replica_down(fixture)
    cluster.run("topic", "alter", "t", "-c", UNCLEAN)
    eventually(lambda: leader(cluster) == 5, "nobody is elected")
    cluster.nodes[4].start(wait=False)
    eventually(lambda: len(cluster.partitions("t")[0]["isr"]) == 2, "broker 4 stays behind")
    [saved] = [folder for folder in cluster.folders(4, "t-0") if folder.endswith(".stray")]
    check(saved in cluster.nodes[4].log(), "the log does not name the directory")
    code, out, err = quorate("log", "dump", saved, "--records")
    check(code == 0 and all(str(number) in out for number in range(1000, 1010)), out + err)


def test_a_rescue_is_corrected_before_a_start_and_refused_after_one(fixture):
    cluster = with_node_1_behind(fixture)
    first, broker = cluster.nodes[1], cluster.nodes[4]
    broker.kill()
    rescue(first, "--yes")
    check(f"The newest is in {metadata_of(broker)}"
          in rescue(first, "--dry-run", metadata_of(broker)), "the newer copy is not taken")
    first.start()
    check("not looked at: topics" not in quorate("doctor", "--bootstrap-server", first.address)[1],
          "doctor skips the topics")
    first.stop()
    check("has run since" in rescue(first, "--yes", metadata_of(broker), code=1), "no refusal")

    os.rename(os.path.join(metadata_of(first), "__cluster_metadata-0"),
              os.path.join(first.directory, "undone"))
    rescue(first, "--yes", metadata_of(broker))
    first.start()
    check("later" in cluster.run("topic", "list"), "the newer copy's topic is missing")


def test_a_topic_that_is_deleted_during_a_rescue_can_be_restored(fixture):
    cluster = Brokers(fixture, "metadata.log.dir={directory}/metadata")
    first, second, third = cluster.nodes.values()
    cluster.run("topic", "create", "t", "--replica-assignment", "1:2:3")
    write(cluster, "t", range(1000))
    for node in (first, second, third):
        node.kill()
    for node in (second, third):
        shutil.rmtree(metadata_of(node))
    rescue(first, "--yes")
    first.start()
    check("topic restore" in cluster.run("topic", "delete", "t", "--yes"), "nothing is promised")
    for node in (second, third):
        cluster.prepare(node).start(wait=False)
        eventually(lambda n=node: n.node_id in cluster.up(), "a node does not join")
    cluster.run("topic", "restore", "t")
    eventually(lambda: cluster.numbers("t") == list(range(1000)), "records are missing")

    cluster.run("topic", "alter", "t", "-p", "2")
    eventually(lambda: [one["leader_epoch"] >= 1_000_000 for one in cluster.partitions("t")]
               == [True, True], "a leader epoch is reused")
