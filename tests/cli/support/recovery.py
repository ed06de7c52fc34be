"""Steps of rescues and unclean elections."""
import os
import shlex

from harness.brokers import Brokers
from harness.command import quorate
from harness.wait import check

UNCLEAN = "unclean.leader.election.enable=true"
NO_ELECTION_DELAY = "quorate.unclean.election.delay.ms=0"


def write(cluster, topic, numbers):
    code, _, err = quorate("produce", topic, "-X", "sticky.partitioning.linger.ms=0",
                           "-X", "enable.idempotence=true", "--bootstrap-server", cluster.servers,
                           stdin="".join(f"{number}\n" for number in numbers))
    check(code == 0, err)


def rescue(node, *arguments, code=0):
    ended, out, err = quorate("quorum", "rescue", "-c", node.config, *arguments)
    check(ended == code, f"exit {ended}: {out}{err}")
    return out + err


def metadata_of(node):
    return os.path.join(node.directory, "metadata")


def with_node_1_behind(fixture):
    """It has neither the last records of `load`, nor the topic `later`. Node 4 is a broker only."""
    cluster = Brokers(fixture, "metadata.log.dir={directory}/metadata", NO_ELECTION_DELAY)
    cluster.add(4)
    cluster.run("topic", "create", "load", "-p", "8")
    cluster.run("user", "set", "alice")
    write(cluster, "load", range(1000))
    cluster.run("consume", "load", "-g", "readers", "--from-beginning", "-n", "10")
    check("leads a quorum" in rescue(cluster.nodes[1], "--yes", code=1), "it is not refused")
    cluster.nodes[1].kill()
    write(cluster, "load", range(1000, 2000))
    cluster.run("topic", "create", "later", "-p", "3")
    write(cluster, "later", range(100))
    for days in (8, 9):  # no note of a data directory knows of these records
        cluster.run("topic", "alter", "later", "-c", f"retention.ms={days * 86_400_000}")
    for number in (2, 3):
        cluster.nodes[number].kill()
        os.rename(metadata_of(cluster.nodes[number]), metadata_of(cluster.nodes[number]) + ".lost")
    return cluster


def voters(cluster):
    return [one["node_id"] for one in cluster.ask("quorum", "status")["replicas"] if one["voter"]]


def leader(cluster, topic="t"):
    return cluster.partitions(topic)[0]["leader"]


def findings(cluster, kind, *command):
    return [one for one in cluster.ask(*command or ["why"])["findings"] if one["kind"] == kind]


def run_advice(finding, *more):
    """Runs the command that a finding suggests, and returns its output."""
    words = shlex.split(finding["next"][finding["next"].index("quorate "):], comments=True)
    code, out, err = quorate(*words[1:], *more)
    check(code == 0, out + err)
    return out


def with_one_replica(fixture, *settings):
    """Broker 4 has the only replicas of `t`, with 1,000 records."""
    cluster = Brokers(fixture)
    broker = cluster.add(4, *settings)
    cluster.run("topic", "create", "t", "--replica-assignment", "4,4",
                "-c", "min.insync.replicas=1")
    write(cluster, "t", range(500))
    write(cluster, "t", range(500, 1000))
    return cluster, broker
