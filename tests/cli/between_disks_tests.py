"""Replicas go to the disk that has room, and move between disks while a client writes."""
import glob
import os
import pathlib
import shutil

from cli.support.records import SPREAD, has_all, writing
from harness import faults
from harness.brokers import Brokers
from harness.command import quorate
from harness.wait import check, eventually

RATE = "replica.alter.log.dirs.io.max.bytes.per.second"
# Records of 1,000 bytes. With the broker's reserve of 4 MiB they fill 95 % of 40 MB. A disk that
# holds more than its size would hide the excess from the plan.
BULK = 33_600
# The write-ahead log would take a large and changing part of disks this small.
NO_WAL = ("-c", "quorate.durability=os")


def logs_in(directory, topic):
    return [name for name in os.listdir(directory) if name.startswith(topic + "-")]


def configure(cluster, *settings):
    cluster.run("config", "set", "--broker", "4", *settings)


def noted(cluster, words):
    eventually(lambda: words in cluster.run("metadata", "log"), f"not noted: {words}")


def lopsided(fixture):
    """Broker 4 has two disks of 40 MB; the first has all its replicas, and is 95 % full."""
    cluster = Brokers(fixture)
    a, b = (os.path.join(fixture.directory, name) for name in ("a", "b"))
    env = cluster.small_disks({a: 40_000_000, b: 40_000_000})
    cluster.add(4, f"log.dirs={a},{b}", f"cordoned.log.dirs={b}/", env=env)
    noted(cluster, "reported its log directories")
    cluster.run("topic", "create", "load", "-p", "12", *NO_WAL)
    cluster.run("topic", "create", "bulk", "--replica-assignment", ",".join("4" * 12), *NO_WAL)
    code, _, err = quorate("produce", "bulk", *SPREAD, "--bootstrap-server", cluster.servers,
                           stdin="".join(f"{number:0999}\n" for number in range(BULK)))
    check(code == 0, err)
    check(not logs_in(b, "bulk"), "a cordoned disk got replicas")
    configure(cluster, "cordoned.log.dirs=")
    noted(cluster, "is no longer cordoned")
    eventually(lambda: "nearly_full" in cluster.run("metadata", "log", "--type", "disks", "-o",
                                                    "jsonl"), "not noted as full")
    return cluster, a, b, env


def fills(cluster):
    return [disk["full_now"] for disk in cluster.ask("rebalance", "--disks", "--plan")["disks"]
            if disk["broker"] == 4]


def test_a_full_disk_gets_no_replicas_and_is_relieved(fixture):
    cluster, a, b, _ = lopsided(fixture)
    producer = writing(cluster)
    check(0.94 < fills(cluster)[0] < 1, fills(cluster))
    cluster.run("topic", "create", "later", "--replica-assignment", "4,4,4,4")
    quorate("produce", "later", *SPREAD, "--bootstrap-server", cluster.servers, stdin="x\n" * 100)
    check(logs_in(b, "later") and not logs_in(a, "later"), "new replicas on the full disk")
    check("rebalance --disks" in cluster.run("why", "disk"), "no moves are named")
    check("Done after" in cluster.run("rebalance", "--disks"), "not done")
    eventually(lambda: check(max(now := fills(cluster)) - min(now) < 0.1, now), "not equally full")
    has_all(cluster, BULK, "bulk")
    has_all(cluster, producer.stop())


def test_no_replica_is_moved_onto_a_stalled_disk(fixture):
    cluster = Brokers(fixture)
    a, b = (os.path.join(os.path.realpath(fixture.directory), name) for name in ("a", "b"))
    env = faults.preloaded("slow_disk") | {"QUORATE_SLOW_DISK": b}
    cluster.add(4, f"log.dirs={a},{b}", env=env)
    cluster.run("topic", "create", "t", "--replica-assignment", "4,4")
    configure(cluster, f"cordoned.log.dirs={a}")
    eventually(lambda: cluster.ask("why", "disk")["moves"], "no moves are named")
    stall = pathlib.Path(f"{b}.stalled")
    stall.touch()
    try:
        quorate("produce", "t", *SPREAD, "-X", "message.timeout.ms=500", "--bootstrap-server",
                cluster.servers, stdin="x\n" * 100)
        eventually(lambda: not cluster.ask("why", "disk")["moves"], "moves are still named")
        plan = cluster.ask("rebalance", "--disks", "--plan")
        assert (plan["moves"], plan["not_done"]) == ([], ["a disk of broker 4 is stalled"])
    finally:
        stall.unlink()


def test_a_disk_is_emptied_across_a_cancel_and_a_kill_and_taken_away(fixture):
    cluster, a, b, env = lopsided(fixture)
    node = cluster.nodes[4]
    producer = writing(cluster)
    configure(cluster, f"cordoned.log.dirs={a}", f"{RATE}=3000000")
    noted(cluster, f"{a} is cordoned")
    check("has no room" in cluster.run("rebalance", "--disks", "--plan", code=5), "it fits")
    cluster.small_disks({b: 400_000_000})

    def moving():
        return [name for name in os.listdir(b) if name.endswith(".moving")]

    cluster.run("rebalance", "--disks", "--no-wait")
    eventually(moving, "no copies")
    check("cancelled" in cluster.run("rebalance", "--disks", "--cancel"), "not cancelled")
    eventually(lambda: not glob.glob("*.moving/*", root_dir=b), "copies stay")
    check(logs_in(a, "bulk"), "it was too fast")
    cluster.run("rebalance", "--disks", "--no-wait")
    left = len(logs_in(a, "bulk"))
    eventually(lambda: len(logs_in(a, "bulk")) < left, "nothing moves")
    node.kill()
    node.start(env=env)
    eventually(lambda: not logs_in(a, "bulk") + logs_in(a, "load"), "the moves do not go on", 60)
    check(node.stop() == 0, "no clean stop")
    check(quorate("log", "check", b)[0] == 0, quorate("log", "check", b))
    os.rename(os.path.join(a, "__cluster_metadata-0"), os.path.join(b, "__cluster_metadata-0"))
    cluster.prepare(node, f"log.dirs={b}").start()
    cluster.wait_whole()
    has_all(cluster, BULK, "bulk")
    has_all(cluster, producer.stop())


def test_a_cordoned_broker_gets_no_replicas(fixture):
    cluster = Brokers(fixture)
    cluster.add(4)
    configure(cluster, "cordoned.log.dirs=*")
    noted(cluster, "reported its log directories")
    cluster.run("topic", "create", "t", "-p", "8")
    cluster.run("rebalance")
    check(4 not in cluster.shares("t"), "it has replicas")
    check("cordoned" in cluster.run("topic", "create", "u", "-r", "4", code=1), "no reason")


def with_a_deleted_topic(fixture):
    """Broker 4 has two disks, and keeps 1 MB of a deleted topic on the first."""
    cluster = Brokers(fixture)
    a, b = (os.path.join(fixture.directory, name) for name in ("a", "b"))
    env = cluster.small_disks({a: 400_000_000, b: 400_000_000})
    cluster.add(4, f"log.dirs={a},{b}", f"cordoned.log.dirs={b}", env=env)
    noted(cluster, "reported its log directories")
    cluster.run("topic", "create", "gone", "--replica-assignment", "4",
                "-c", "min.insync.replicas=1")
    code, _, err = quorate("produce", "gone", "--bootstrap-server", cluster.servers,
                           stdin="".join(f"{number:0999}\n" for number in range(1000)))
    check(code == 0, err)
    cluster.run("topic", "delete", "gone", "--yes")
    eventually(lambda: kept_in(a), "nothing is kept")
    return cluster, a


def kept_in(directory):
    return [name for name in os.listdir(directory) if name.endswith(".kept")]


def test_a_disk_with_a_deleted_topic_is_not_called_empty(fixture):
    cluster, a = with_a_deleted_topic(fixture)
    configure(cluster, f"cordoned.log.dirs={a}")
    noted(cluster, f"{a} is cordoned")
    check(f"deleted topic gone stays in {a}" in cluster.run("rebalance", "--disks", code=5),
          "the topic is not named")
    cluster.run("topic", "restore", "gone")
    eventually(lambda: logs_in(a, "gone") and not kept_in(a), "it is not restored")
    cluster.run("rebalance", "--disks")
    eventually(lambda: not logs_in(a, "gone"), "the disk is not emptied")


def test_an_idle_broker_frees_the_space_of_a_deleted_topic(fixture):
    cluster, a = with_a_deleted_topic(fixture)
    cluster.nodes[4].stop()
    cluster.nodes[4].start(env=cluster.small_disks({}))
    cluster.small_disks({a: 1_050_000})
    eventually(lambda: not kept_in(a), "the deleted topic stays on a full disk", 30)


def test_no_replica_moves_from_or_to_an_outdated_disk(fixture):
    cluster, a, b, env = lopsided(fixture)
    node = cluster.nodes[4]
    node.stop()
    shutil.copytree(a, a + ".old")
    node.start(env=env)
    eventually(lambda: cluster.partitions("bulk")[0]["leader"] == 4, "it does not lead")
    node.kill()
    os.rename(a, a + ".right")
    os.rename(a + ".old", a)
    node.start(env=env)
    eventually(lambda: "old" in cluster.run("why", code=4), "the copy is not noticed")
    check("stays in" in cluster.run("rebalance", "--disks", code=5), "replicas move")
    check(not logs_in(b, "bulk"), "an outdated log has moved")
    node.stop()
    shutil.rmtree(a)
    os.rename(a + ".right", a)
    node.start(env=env)
    has_all(cluster, BULK, "bulk")
