"""Most controllers lose their metadata for good, and the quorum is rescued as the manual says."""
import os
import shutil

from cli.support.recovery import metadata_of, rescue, voters, with_node_1_behind, write
from harness.command import quorate
from harness.wait import check, eventually


def test_a_quorum_is_rescued_from_a_brokers_copy(fixture):
    cluster = with_node_1_behind(fixture)
    first, second, third, broker = cluster.nodes.values()
    broker.kill()
    before = sorted(os.listdir(metadata_of(first)))
    check("whether node 4 has a newer copy" in rescue(first, "--dry-run"), "it is not named")
    said = rescue(first, "--dry-run", metadata_of(broker), second.data)
    check(f"The newest is in {metadata_of(broker)}" in said, said)
    check("--yes confirms" in rescue(first, code=1), "it does not ask")
    check(sorted(os.listdir(metadata_of(first))) == before, "something was changed")

    rescue(first, "--yes", metadata_of(broker))
    first.start()
    check("the metadata was rescued" in cluster.run("why", code=4), "why does not tell")
    broker.start()
    cluster.prepare(second).start(wait=False)
    eventually(lambda: 2 in cluster.up(), "node 2 does not join")
    code, _, err = quorate("quorum", "add-voter", "-c", second.config)
    check(code == 0, err)

    # Its disk is found again.
    os.rename(metadata_of(third) + ".lost", metadata_of(third))
    third.start(wait=False)
    eventually(lambda: 3 in cluster.up(), "node 3 does not join")
    cluster.wait_whole()
    check(voters(cluster) == [1, 2], "a voter of the old quorum votes")
    write(cluster, "load", range(2000, 2100))
    check(cluster.numbers("load") == list(range(2100)), "records of load are missing")
    check(cluster.numbers("later") == list(range(100)), "records of later are missing")
    check(cluster.ask("group", "describe", "readers")["groups"][0]["partitions"], "no offsets")
    check("alice" in cluster.run("user", "list"), "users are gone")


def test_a_rescue_from_an_old_copy_loses_no_record(fixture):
    """The broker runs all the time; a node that is gone for good is given up."""
    cluster = with_node_1_behind(fixture)
    first, second = cluster.nodes[1], cluster.nodes[2]
    shutil.rmtree(cluster.nodes.pop(3).directory)
    had = {number: len(cluster.folders(number, "later")) for number in (2, 4)}
    check(all(had.values()), had)
    check("a newer copy existed" in rescue(first, "--yes", second.data), "it is not told")
    first.start()
    cluster.prepare(second).start(wait=False)
    eventually(lambda: cluster.up() == [1, 2, 4], "not all join")

    def leaderless():
        return [one["replicas"] for one in cluster.partitions("load") if one["leader"] < 0]

    eventually(lambda: len(leaderless()) == 6 and all(3 in one for one in leaderless()),
               "not just those wait that have a replica on node 3")
    cluster.run("topic", "alter", "load", "-c", "unclean.leader.election.enable=true")
    eventually(lambda: not leaderless() and all(len(one["isr"]) > 1
                                                for one in cluster.partitions("load")), "they wait")
    check(cluster.numbers("load") == list(range(2000)), "records are missing")
    for number in (2, 4):
        eventually(lambda n=number: [name[-6:] for name in cluster.folders(n, "later")]
                   == [".stray"] * had[n], "the topic that the copy lacks is not set aside")
