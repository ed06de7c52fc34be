"""A rescue from an outdated copy destroys no records, and its refusals name a step that works."""
import os
import re
import shutil

from cli.support.recovery import findings, metadata_of, rescue, run_advice, write
from harness.brokers import Brokers
from harness.wait import check, eventually

SETTINGS = ("metadata.log.dir={directory}/metadata", "log.retention.check.interval.ms=50",
            "log.cleaner.backoff.ms=50")


def test_old_cleanup_settings_wait_until_the_operator_resumes_them(fixture):
    cluster = Brokers(fixture, *SETTINGS)
    first, second, third = cluster.nodes.values()
    policies = {"aged": "retention.ms=1", "keyed": "cleanup.policy=compact",
                "witness": "retention.ms=1"}
    for topic, policy in policies.items():
        cluster.run("topic", "create", topic, "--replica-assignment", "2:3", "-c", policy,
                    "-c", "segment.ms=1", "-c", "quorate.cleanup.paused=false")
    eventually(lambda: "witness" in cluster.run("metadata", "log", metadata_of(first)),
               "node 1 lacks the topics")
    first.stop()
    for topic in policies:
        cluster.run("topic", "alter", topic, "-c", "retention.ms=-1", "-c", "cleanup.policy=delete")
    for node in (second, third):
        eventually(lambda n=node: cluster.run("metadata", "log", metadata_of(n))
                   .count("cleanup.policy") >= 4, "a broker lacks the new settings")
    for topic in policies:
        write(cluster, topic, range(100))
        write(cluster, topic, range(100, 110))
    for node in (second, third):
        node.kill()
        shutil.rmtree(metadata_of(node))
    check("quorate.default.cleanup.paused" in rescue(first, "--yes"), "the pause is not mentioned")
    first.start()
    for node in (second, third):
        cluster.prepare(node).start(wait=False)
        eventually(lambda n=node: n.node_id in cluster.up(), "a node does not join")
    cluster.wait_whole()

    resume = ("topic", "alter", "witness", "-c", "quorate.cleanup.paused=false")
    check("110 records are too old" in cluster.run(*resume, "--dry-run"), "no risk is named")
    cluster.run(*resume)
    eventually(lambda: cluster.numbers("witness") == [], "retention does not run")
    for topic in ("aged", "keyed"):
        check(cluster.numbers(topic) == list(range(110)), f"records of {topic} are gone")
    check(findings(cluster, "cleanup-paused", "doctor"), "doctor does not see the pause")
    [finding] = findings(cluster, "cleanup-paused")
    risks = run_advice(finding, "--dry-run", "--bootstrap-server", cluster.servers)
    check("110 records are too old" in risks and "each key of keyed" in risks, risks)
    run_advice(finding, "--bootstrap-server", cluster.servers)
    eventually(lambda: cluster.numbers("aged") == [], "retention does not resume")
    eventually(lambda: not findings(cluster, "cleanup-paused"), "why still reports the pause")


def test_a_restored_controller_with_a_higher_term_does_not_replace_a_longer_copy(fixture):
    cluster = Brokers(fixture, *SETTINGS)
    controllers = list(cluster.nodes.values())
    first, broker = controllers[0], cluster.add(4)

    def restart(between=lambda node: None):
        for node in controllers:
            node.kill()
        for node in controllers:
            between(node)
            node.start(wait=False)
        eventually(lambda: first.node_id in cluster.up(), "the cluster does not start")
        eventually(lambda: cluster.run("quorum", "status"), "there is no quorum")
        return cluster.ask("quorum", "status")["term"]

    def restore(node):
        shutil.rmtree(node.directory)
        os.rename(node.directory + ".backup", node.directory)

    restart(lambda node: shutil.copytree(node.directory, node.directory + ".backup"))
    cluster.run("topic", "create", "later", "--replica-assignment", "4")
    eventually(lambda: "later" in cluster.run("metadata", "log", metadata_of(broker)),
               "the broker lacks the topic")
    broker.kill()
    term = cluster.ask("quorum", "status")["term"]
    restart(restore)
    eventually(lambda: restart() > term + 1, "the term does not rise", 60)
    for node in controllers:
        node.kill()
    refusal = rescue(first, "--yes", metadata_of(broker), code=1)
    check("topic later" in refusal, refusal)
    os.rename(re.search(r"move (\S+) out", refusal)[1], os.path.join(first.directory, "restored"))
    rescue(first, "--yes", metadata_of(broker))
    first.start()
    check("later" in cluster.run("topic", "list"), "the longer copy's topic is missing")


def test_a_broker_of_a_lost_rescue_does_not_serve_with_its_metadata(fixture):
    cluster = Brokers(fixture, *SETTINGS)
    first, broker = cluster.nodes[1], cluster.add(4)
    cluster.run("topic", "create", "t", "--replica-assignment", "4", "-c", "min.insync.replicas=1")
    for node in cluster.nodes.values():
        node.kill()
    backup = shutil.copytree(first.directory, first.directory + ".backup")
    copies = [metadata_of(cluster.nodes[number]) for number in (2, 3)]
    rescue(first, "--yes", *copies)
    first.start()
    broker.start()
    write(cluster, "t", range(10))
    for node in first, broker:
        node.kill()
    shutil.rmtree(first.directory)
    os.rename(backup, first.directory)
    rescue(first, "--yes", *copies)
    first.start()
    broker.start(wait=False)
    eventually(lambda: "rescue this controller again" in broker.log(), "the broker is admitted")
    for node in first, broker:
        node.kill()
    rescue(first, "--yes")
    first.start()
    broker.start()
    eventually(lambda: cluster.numbers("t") == list(range(10)), "records are missing")
