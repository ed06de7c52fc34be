"""Unclean elections, restores and corrected rescues keep the records that they could keep."""
import os
import shutil

from cli.support.recovery import (
    NO_ELECTION_DELAY,
    UNCLEAN,
    findings,
    leader,
    metadata_of,
    rescue,
    run_advice,
    with_node_1_behind,
    with_one_replica,
    write,
)
from harness.brokers import Brokers
from harness.command import quorate
from harness.fixture import flip
from harness.wait import check, eventually


def with_the_last_in_sync_replica_down(fixture):
    """Broker 4 is down with 1,010 records of `t`; broker 5 is up with 1,000."""
    cluster = Brokers(fixture, NO_ELECTION_DELAY)
    first, second = cluster.add(4), cluster.add(5)
    cluster.run("topic", "create", "t", "--replica-assignment", "4:5",
                "-c", "min.insync.replicas=1")
    write(cluster, "t", range(1000))
    second.stop()
    write(cluster, "t", range(1000, 1010))
    first.kill()  # Its checkpoint does not know that the last records were committed.
    second.start(wait=False)
    eventually(lambda: 5 in cluster.up() and leader(cluster) < 0, "the partition has a leader")
    return cluster


def test_an_unclean_election_passes_over_an_empty_new_replica(fixture):
    cluster = with_the_last_in_sync_replica_down(fixture)
    cluster.run("broker", "replace", "4", "--by", "1", "--no-wait")
    cluster.run("topic", "alter", "t", "-c", UNCLEAN)
    eventually(lambda: leader(cluster) > 0, "nobody is elected")
    eventually(lambda: cluster.numbers("t") == list(range(1000)), "records are missing")
    eventually(lambda: 4 not in cluster.partitions("t")[0]["replicas"], "broker 4 is not replaced")
    cluster.nodes[4].start(wait=False)
    eventually(lambda: findings(cluster, "log-quarantined"), "its log is not quarantined")
    check("1009" in run_advice(findings(cluster, "log-quarantined")[0]), "its records are gone")


def test_committed_records_are_saved_before_a_truncation(fixture):
    cluster = with_the_last_in_sync_replica_down(fixture)
    cluster.run("topic", "alter", "t", "-c", UNCLEAN)
    eventually(lambda: leader(cluster) == 5, "nobody is elected")
    cluster.nodes[4].start(wait=False)
    eventually(lambda: len(cluster.partitions("t")[0]["isr"]) == 2, "broker 4 stays behind")
    [saved] = [folder for folder in cluster.folders(4, "t-0") if folder.endswith(".stray")]
    check(saved in cluster.nodes[4].log(), "the log does not name the directory")
    [finding] = findings(cluster, "tail-quarantined")
    out = run_advice(finding)
    check(all(str(number) in out for number in range(1000, 1010)), out)


def test_a_rescue_is_corrected_before_a_start_and_refused_after_one(fixture):
    cluster = with_node_1_behind(fixture)
    first, broker = cluster.nodes[1], cluster.nodes[4]
    broker.kill()
    rescue(first, "--yes")
    check(f"The newest is in {metadata_of(broker)}"
          in rescue(first, "--dry-run", metadata_of(broker)), "the newer copy is not taken")
    first.start()
    check("not checked: topics" not in quorate("doctor", "--bootstrap-server", first.address)[1],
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


def test_why_leads_from_a_corrupt_log_to_its_repair(fixture):
    cluster, broker = with_one_replica(fixture)
    broker.kill()
    flip(os.path.join(broker.data, "t-0", f"{0:020}.log"), 65)
    broker.start(wait=False)
    eventually(lambda: findings(cluster, "log-unreadable") and leader(cluster) == 4,
               "it does not serve the intact batches")
    check(findings(cluster, "log-unreadable", "doctor"), "doctor does not see it")
    check(not findings(cluster, "log-unreadable", "why", "topic", "t/1"), "t/1 is named")
    [finding] = findings(cluster, "log-unreadable", "why", "topic", "t")
    broker.stop()
    run_advice(finding, "--yes")
    broker.start(wait=False)
    eventually(lambda: leader(cluster) == 4, "the repaired log does not lead")
    check(cluster.numbers("t")[-500:] == list(range(500, 1000)), "intact records are missing")


def test_the_right_disk_ends_the_distrust_of_a_wrong_one(fixture):
    cluster, broker = with_one_replica(fixture)
    cluster.run("topic", "create", "deleted", "--replica-assignment", "4",
                "-c", "min.insync.replicas=1")
    write(cluster, "deleted", range(10))
    cluster.run("topic", "delete", "deleted", "--yes")
    broker.stop()
    os.rename(broker.data, broker.data + ".right")
    shutil.copytree(broker.data + ".right", broker.data, ignore=shutil.ignore_patterns(".*"))
    broker.start(wait=False)
    eventually(lambda: "the disk that it had before" in cluster.run("why", code=4), "no advice")
    broker.stop()
    shutil.rmtree(broker.data)
    os.rename(broker.data + ".right", broker.data)
    broker.start(wait=False)
    cluster.wait_whole()
    cluster.run("topic", "restore", "deleted")
    check(cluster.numbers("t") == list(range(1000)), "records are missing")
    check(cluster.numbers("deleted") == list(range(10)), "restored records are missing")


def test_logs_that_were_moved_off_a_retired_disk_are_found(fixture):
    cluster, broker = with_one_replica(fixture, "log.dirs={directory}/data,{directory}/retired")
    cluster.run("topic", "create", "deleted", "--replica-assignment", "4,4",
                "-c", "min.insync.replicas=1")
    write(cluster, "deleted", range(100))
    cluster.run("topic", "delete", "deleted", "--yes")
    retired = os.path.join(broker.directory, "retired")
    eventually(lambda: any(name.endswith(".kept") for name in os.listdir(retired)),
               "the broker does not apply the deletion")
    broker.stop()
    moved = [shutil.move(os.path.join(retired, name), broker.data)
             for name in os.listdir(retired) if name.startswith("t-") or name.endswith(".kept")]
    check(len(moved) == 2, f"the second disk had {moved}")
    cluster.prepare(broker).start(wait=False)
    cluster.run("topic", "restore", "deleted")
    cluster.wait_whole()
    check(cluster.numbers("deleted") == list(range(100)), "restored records are missing")
    check(cluster.numbers("t") == list(range(1000)), "records are missing")


def test_why_ends_the_split_after_two_separate_rescues(fixture):
    cluster = Brokers(fixture, "metadata.log.dir={directory}/metadata")
    first, second, third = cluster.nodes.values()
    cluster.run("topic", "create", "t", "--replica-assignment", "1:2:3")
    write(cluster, "t", range(1000))
    for node in (first, second, third):
        node.kill()
    for node in (first, second):
        rescue(node, "--yes")
    for node in (first, second):
        node.start()
    eventually(lambda: findings(cluster, "quorum-split"), "why does not see the split")
    check("rescue controller 1 again" in findings(cluster, "quorum-split", "doctor")[0]["next"],
          "doctor gives other advice")
    for node in (first, second):
        node.stop()
    for node in (second, third):
        shutil.move(os.path.join(metadata_of(node), "__cluster_metadata-0"), node.directory)
    rescue(first, "--yes")
    for node in (first, second, third):
        node.start()
    cluster.wait_whole()
    check(cluster.numbers("t") == list(range(1000)), "records are missing")


def test_the_right_disk_replaces_a_copy_that_lacks_logs(fixture):
    cluster, broker = with_one_replica(fixture)
    broker.stop()
    os.rename(broker.data, broker.data + ".right")
    shutil.copytree(broker.data + ".right", broker.data, ignore=shutil.ignore_patterns("t-0"))
    os.truncate(os.path.join(broker.data, "t-1", f"{0:020}.log"), 0)
    broker.start(wait=False)
    eventually(lambda: any("t/0, t/1" in one["what"] and "unreadable" in one["what"]
                           for one in findings(cluster, "partition-offline")), "the copy leads")
    broker.stop()
    shutil.rmtree(broker.data)
    os.rename(broker.data + ".right", broker.data)
    broker.start(wait=False)
    cluster.wait_whole()
    check(cluster.numbers("t") == list(range(1000)), "records are missing")


def test_lost_records_below_the_leaders_log_start_are_quarantined(fixture):
    cluster = with_the_last_in_sync_replica_down(fixture)
    cluster.run("topic", "alter", "t", "-c", UNCLEAN)
    write(cluster, "t", range(2000, 2005))
    cluster.run("topic", "trim", "t", "--before", "latest", "--yes")
    cluster.nodes[4].start(wait=False)
    cluster.wait_whole()
    [finding] = findings(cluster, "log-quarantined")
    check("1001" in run_advice(finding), "its records are gone")


def test_a_corrected_rescue_takes_logs_out_of_quarantine(fixture):
    cluster = with_node_1_behind(fixture)
    first, second, third, _ = cluster.nodes.values()
    rescue(first, "--yes")
    for node in (first, second, third):
        cluster.prepare(node).start()
    eventually(lambda: len(findings(cluster, "log-quarantined")) == 9, "later is not quarantined")
    for node in cluster.nodes.values():
        node.kill()
    shutil.move(os.path.join(metadata_of(first), "__cluster_metadata-0"), first.directory)
    rescue(first, "--yes", metadata_of(second) + ".lost")
    for node in cluster.nodes.values():
        node.start()
    cluster.wait_whole()
    check(cluster.numbers("later") == list(range(100)), "records are missing")


def test_a_rescue_that_forgets_a_restore_keeps_both_topics(fixture):
    cluster = Brokers(fixture, "metadata.log.dir={directory}/metadata")
    first, second, third = cluster.nodes.values()
    cluster.run("topic", "create", "t", "--replica-assignment", "2:3")
    write(cluster, "t", range(10))
    cluster.run("topic", "delete", "t", "--yes")
    cluster.run("topic", "create", "t", "--replica-assignment", "2:3")
    write(cluster, "t", range(10, 20))
    first.stop()
    cluster.run("topic", "restore", "t")
    eventually(lambda: all(cluster.folders(number, "t-meanwhile") for number in (2, 3)),
               "the newer topic is not renamed")
    for node in (second, third):
        node.kill()
    rescue(first, "--yes")
    for node in (first, second, third):
        node.start()
    cluster.wait_whole()
    check(cluster.numbers("t") == list(range(10, 20)), "records of the newer topic are missing")
    cluster.run("topic", "restore", "t")
    eventually(lambda: cluster.numbers("t") == list(range(10)), "restored records are missing")


def test_why_names_a_group_whose_offset_is_beyond_the_end(fixture):
    cluster = with_the_last_in_sync_replica_down(fixture)
    cluster.nodes[5].stop()
    cluster.nodes[4].start()
    eventually(lambda: leader(cluster) == 4, "broker 4 does not lead")
    cluster.run("topic", "create", "__consumer_offsets", "--replica-assignment", "1:2:3")
    cluster.run("consume", "t", "-g", "g", "--from-beginning", "-n", "1010")
    cluster.nodes[4].stop()
    cluster.nodes[5].start()
    cluster.run("topic", "alter", "t", "-c", UNCLEAN)
    eventually(lambda: findings(cluster, "group-beyond-end"), "why does not see it")
    check(findings(cluster, "group-beyond-end", "why", "topic", "t"), "why topic lacks it")
    [finding] = findings(cluster, "group-beyond-end", "why", "group", "g")
    run_advice(finding, "--bootstrap-server", cluster.servers)
    check(not findings(cluster, "group-beyond-end"), "the advice does not help")
