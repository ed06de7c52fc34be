"""What a command reports, and what the history blames on it, is what happened."""
import secrets

from cli.support.commands import FAILED, findings, last_change, on, tool
from cli.support.tokens import Site
from harness.brokers import Brokers
from harness.fixture import produce_lines
from harness.wait import check, eventually


def test_a_rejected_change_of_a_user_deletes_no_credential(fixture):
    node = fixture.node().start()
    alter = "kafka-configs --alter --user app"
    tool(f"{alter} --add-config SCRAM-SHA-512=[password={secrets.token_hex()}]", node.address)
    tool(f"{alter} --delete-config SCRAM-SHA-512,SCRAM-SHA-256", node.address, code=1)
    check("app" in on(node, "user", "list"), "the user is gone")


def test_why_client_finds_the_changes_and_errors_of_a_user(fixture):
    site = Site(fixture)
    site.run(None, "acl add ann all --topic t")
    site.run("ann", "topic create t")
    site.run("bob", "topic create u", code=1)
    for name in "ann", "User:ann":
        check("it changed the cluster" in site.run(None, f"why client {name}"), name)
    eventually(lambda: "CreateTopics of u from" in site.run(None, "why client bob"), "no error")
    check("nothing is known" in site.run(None, "why client eve"), "eve is blamed")


def test_a_trim_that_deletes_nothing_is_not_blamed(fixture):
    node = fixture.node().start()
    produce_lines(node, "t", "abc")
    for before in "212":
        on(node, "topic", "trim", "t", "--before", before, "--yes")
    text = on(node, "metadata", "blame", "t")
    check(text.count("deleted the records") == 1, text)


def test_an_impossible_undo_announces_nothing(fixture):
    node = fixture.node().start()
    for flags in [], ["--now"]:
        produce_lines(node, "t", "a")
        on(node, "topic", "delete", "t", "--yes", *flags)
    text = on(node, "metadata", "undo", last_change(node, "topics/t"), "--yes", code=FAILED)
    check("restore the topic" not in text, text)
    produce_lines(node, "t", "b")
    on(node, "topic", "restore", "t")
    text = on(node, "metadata", "undo", last_change(node, "topics/t"), "--yes", code=FAILED)
    check("t-meanwhile" in text and "restore the topic" not in text, text)


def test_a_drain_names_what_stays_and_unknown_amounts_are_no_zeros(fixture):
    cluster = Brokers(fixture)
    for topic, broker in ("gone", "2"), ("lone", "3"):
        cluster.run("topic", "create", topic, "--replica-assignment", broker)
    cluster.run("topic", "delete", "gone", "--yes")
    text = cluster.run("broker", "drain", "2", code=5)
    check("deleted topic gone" in text and "is empty" not in text, text)
    cluster.nodes[3].kill()
    eventually(lambda: 3 not in cluster.up(), "not fenced")
    check("size of lone/0" in cluster.run("broker", "drain", "3", "--dry-run", code=5), "drain")
    text = cluster.run("topic", "delete", "lone", "--dry-run", code=5)
    check("at least 0 B" in text and "at least 0 records" in text, text)


def test_a_trim_follows_its_topic_through_a_restore(fixture):
    node = fixture.node().start()
    produce_lines(node, "t", "abc")
    on(node, "topic", "delete", "t", "--yes")
    produce_lines(node, "t", "def")
    on(node, "topic", "trim", "t", "--before", "2", "--yes")
    on(node, "topic", "restore", "t")
    check("deleted the records" not in on(node, "metadata", "blame", "t"), "the older topic")
    check("of t-meanwhile/0 before" in on(node, "metadata", "blame", "t-meanwhile"), "the newer")


def test_blame_names_what_the_user_may_not_see(fixture):
    site = Site(fixture)
    site.run(None, "topic create t")
    site.run(None, "acl add ann describe describe-configs --cluster")
    check("need Describe on the topic" in site.run("ann", "metadata blame t", code=5), "silent")


def test_why_names_a_dead_leader_that_no_controller_can_replace(fixture):
    cluster = Brokers(fixture)
    active = cluster.ask("quorum", "status")["leader_id"]
    other, survivor = (node for number, node in cluster.nodes.items() if number != active)
    on(survivor, "topic", "create", "t", "--replica-assignment", str(active))
    other.kill()
    cluster.nodes[active].kill()  # last, so that no controller records its end
    for subject in (), ("topic", "t"):
        eventually(lambda s=subject: "t/0" in findings(survivor, *s)
                   .get("leader-unreachable", {}).get("what", ""), subject)
