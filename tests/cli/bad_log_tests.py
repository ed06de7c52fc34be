"""Logs that are outdated, corrupt, missing or on a failing disk, and the advice for them."""
import os
import pathlib
import shutil

from cli.support.recovery import (
    NO_ELECTION_DELAY,
    UNCLEAN,
    findings,
    leader,
    run_advice,
    with_one_replica,
    write,
)
from harness.brokers import Brokers
from harness.command import quorate
from harness.fixture import create, flip, produce_lines
from harness.wait import check, eventually

APART = "metadata.log.dir={directory}/metadata"


def with_two_replicas(fixture):
    """The brokers 4 and 5 have `t`, with 500 records in five batches or more."""
    cluster = Brokers(fixture, APART, NO_ELECTION_DELAY)
    first, second = cluster.add(4), cluster.add(5)
    cluster.run("topic", "create", "t", "--replica-assignment", "4:5",
                "-c", "min.insync.replicas=1")
    for start in range(0, 500, 100):
        write(cluster, "t", range(start, start + 100))
    return cluster, first, second


def segment_of(broker):
    return os.path.join(broker.data, "t-0", f"{0:020}.log")


def test_an_outdated_log_that_was_moved_by_hand_destroys_no_record(fixture):
    cluster, first, second = with_two_replicas(fixture)
    copy = shutil.copytree(os.path.join(first.data, "t-0"), os.path.join(first.directory, "copy"))
    write(cluster, "t", range(500, 600))
    second.kill()  # Its checkpoint does not know that the last records were committed.
    eventually(lambda: cluster.partitions("t")[0]["isr"] == [4], "broker 5 stays in sync")
    first.stop()
    shutil.rmtree(first.data)
    cluster.prepare(first)
    os.rename(copy, os.path.join(first.data, "t-0"))
    first.start(wait=False)
    eventually(lambda: leader(cluster) == 4, "the moved log does not lead")
    second.start(wait=False)
    eventually(lambda: findings(cluster, "tail-quarantined"), "the tail is not saved")
    check("599" in run_advice(findings(cluster, "tail-quarantined")[0]), "a record is missing")


def test_consume_prints_no_record_that_fails_its_checksum(fixture):
    node = fixture.node().start()
    create(node, "t")
    produce_lines(node, "t", ["a" * 100])
    flip(segment_of(node), 120)
    code, out, err = quorate("consume", "t", "--from-beginning", "-n", "1", "--idle-ms", "3000",
                             "--bootstrap-server", node.address)
    check(code != 0 and out == "" and "CRC" in err, (code, out, err))


def test_an_unclean_election_picks_no_unreadable_log(fixture):
    cluster, first, second = with_two_replicas(fixture)
    second.stop()
    first.kill()
    flip(segment_of(first), 65)
    os.truncate(segment_of(second), 100)
    first.start(wait=False)
    # While broker 4 still leads, broker 5 would quarantine its log and fetch it again.
    eventually(lambda: "4 has an unreadable log" in cluster.run("why", code=4), "4 leads")
    second.start(wait=False)
    eventually(lambda: "4, 5 have an unreadable log" in cluster.run("why", code=4), "one is good")
    cluster.run("topic", "alter", "t", "-c", UNCLEAN)
    [finding] = [one for one in findings(cluster, "log-unreadable") if one["brokers"] == [4]]
    first.stop()
    run_advice(finding, "--yes")
    first.start(wait=False)
    cluster.wait_whole()
    check(cluster.numbers("t")[-400:] == list(range(100, 500)), "intact records are missing")


def test_why_names_corruption_in_the_last_in_sync_replica(fixture):
    cluster, first, second = with_two_replicas(fixture)
    second.stop()
    first.stop()
    flip(segment_of(first), 65)
    shutil.rmtree(second.data)
    for broker in first, cluster.prepare(second):
        broker.start(wait=False)
    eventually(lambda: findings(cluster, "log-unreadable"), "why does not see it", seconds=60)
    [finding] = findings(cluster, "log-unreadable", "doctor")
    first.stop()
    run_advice(finding, "--yes")
    first.start(wait=False)
    cluster.wait_whole()
    check(cluster.numbers("t")[-400:] == list(range(100, 500)), "intact records are missing")


def test_why_leads_from_a_deleted_partition_directory_to_a_leader(fixture):
    cluster, broker = with_one_replica(fixture)
    broker.stop()
    shutil.rmtree(os.path.join(broker.data, "t-0"))
    broker.start(wait=False)
    eventually(lambda: findings(cluster, "log-unreadable"), "why does not see it")
    [finding] = findings(cluster, "log-unreadable")
    broker.stop()
    check("The repair discarded the records of" in run_advice(finding, "--yes"), "no loss is named")
    broker.start(wait=False)
    cluster.wait_whole()
    check(leader(cluster) == 4, "the partition has no leader")


def test_a_disk_that_fails_before_the_first_record_causes_a_failover(fixture):
    cluster = Brokers(fixture, APART)
    good, bad = (os.path.join(fixture.directory, name) for name in ("good", "bad"))
    cluster.add(4, f"log.dirs={good},{bad}", f"cordoned.log.dirs={good}",
                env=cluster.failing_disk(bad))
    eventually(lambda: "reported its log dir" in cluster.run("metadata", "log"), "not cordoned")
    cluster.run("topic", "create", "t", "--replica-assignment", "4:1",
                "-c", "min.insync.replicas=1")
    cluster.wait_whole()
    pathlib.Path(bad + ".broken").touch()
    write(cluster, "t", range(10))
    check(cluster.numbers("t") == list(range(10)), "records are missing")
    check(findings(cluster, "directory-failed", "doctor"), "doctor does not see the disk")


def test_a_move_off_a_disk_that_fails_is_not_reported_as_done(fixture):
    cluster = Brokers(fixture, APART)
    good, bad = (os.path.join(fixture.directory, name) for name in ("good", "bad"))
    cluster.add(4, f"log.dirs={good},{bad}", f"cordoned.log.dirs={good}",
                "replica.alter.log.dirs.io.max.bytes.per.second=1000",
                env=cluster.failing_disk(bad))
    eventually(lambda: "reported its log dir" in cluster.run("metadata", "log"), "not cordoned")
    cluster.run("topic", "create", "t", "--replica-assignment", "4")
    write(cluster, "t", range(200000))
    cluster.run("config", "set", "--broker", "4", f"cordoned.log.dirs={bad}")
    eventually(lambda: cluster.ask("rebalance", "--disks", "--plan")["moves"], "nothing to move")
    command = cluster.begin("rebalance", "--disks")
    eventually(lambda: any(name.endswith(".moving") for name in os.listdir(good)), "no move")
    pathlib.Path(bad + ".broken").touch()
    quorate("produce", "t", "--timeout-ms", "1000", "--bootstrap-server", cluster.servers,
            stdin="0\n")
    out = command.communicate(timeout=60)[0]
    check(command.returncode == 5 and f"{bad} has failed" in out, out)


def test_a_broker_stays_while_the_other_copy_of_a_deleted_topic_has_no_disk(fixture):
    cluster, first, second = with_two_replicas(fixture)
    cluster.run("topic", "delete", "t", "--yes")
    check("Another topic" not in cluster.run("topic", "restore", "t", "--dry-run"),
          "there is one topic")
    second.stop()
    shutil.rmtree(second.data)
    cluster.prepare(second).start(wait=False)
    eventually(lambda: 5 in cluster.up(), "broker 5 does not join")
    first.stop()
    said = cluster.run("broker", "remove", "4", "--yes", code=1)
    check("the only whole copy of the deleted topic t" in said, said)


def test_why_replaces_the_removed_replica_of_a_restored_topic(fixture):
    cluster, _, second = with_two_replicas(fixture)
    cluster.run("topic", "delete", "t", "--yes")
    second.stop()
    cluster.run("broker", "remove", "5", "--yes")
    cluster.run("topic", "restore", "t")
    [finding] = findings(cluster, "partition-under-replicated")
    check("5 is not registered" in finding["what"], finding)
    run_advice(finding, "--bootstrap-server", cluster.servers)
    cluster.wait_whole()
    check(cluster.numbers("t") == list(range(500)), "records are missing")


def test_a_broker_that_lacks_a_log_and_its_checkpoints_does_not_lead(fixture):
    cluster, first, second = with_two_replicas(fixture)
    cluster.run("topic", "alter", "t", "-c", "min.insync.replicas=2")
    second.stop()
    first.stop()
    shutil.rmtree(os.path.join(first.data, "t-0"))
    for checkpoint in pathlib.Path(first.data).glob("*-checkpoint"):
        checkpoint.unlink()
    first.start()
    second.start()
    cluster.wait_whole()
    check(cluster.numbers("t") == list(range(500)), "records are missing")


def test_why_suggests_a_restart_for_a_log_that_was_moved_while_the_broker_waited(fixture):
    cluster = Brokers(fixture)
    a, b = (pathlib.Path(fixture.directory, name) for name in "ab")
    broker = cluster.add(4, f"log.dirs={a},{b}", APART)
    cluster.run("topic", "create", "t", "--replica-assignment", "4", "-c", "min.insync.replicas=1")
    write(cluster, "t", range(100))
    for number in (4, 1, 2):
        cluster.nodes[number].stop()
    starts = broker.log().count("listener REPLICATION")
    broker.start(wait=False)
    eventually(lambda: broker.log().count("listener REPLICATION") > starts, "it does not start")
    source, target = (a, b) if (a / "t-0").exists() else (b, a)
    (source / "t-0").rename(target / "t-0")
    for number in (1, 2):
        cluster.nodes[number].start(wait=False)
    cluster.wait_joined(1, 2)
    [finding] = eventually(lambda: findings(cluster, "log-unreadable"), "why does not see it")
    check("if the log was moved while broker 4 ran, restart it" in str(finding), finding)
    broker.stop()
    broker.start(wait=False)
    cluster.wait_whole()
    check(cluster.numbers("t") == list(range(100)), "the restart does not help")


def test_a_coordinator_with_a_corrupt_log_gives_way(fixture):
    cluster = Brokers(fixture, "offsets.topic.num.partitions=1", "quorate.scrub.interval.ms=0")
    cluster.run("topic", "create", "t", "-p", "1")
    write(cluster, "t", range(10))
    cluster.run("group", "reset", "billing", "--topic", "t", "--to-offset", "7", "--yes")
    first, second, _ = cluster.partitions("__consumer_offsets")[0]["replicas"]
    log = cluster.nodes[second].data_dir / "__consumer_offsets-0" / f"{0:020}.log"
    flip(log, eventually(lambda: log.read_bytes().find(b"billing") + 1, "not replicated"))
    cluster.nodes[first].stop()
    eventually(lambda: " 7 " in quorate("group", "describe", "billing", "--bootstrap-server",
                                        cluster.servers)[1], "no intact replica takes over")
    check("corrupt" in cluster.nodes[second].log(), "the corrupt replica has never led")
