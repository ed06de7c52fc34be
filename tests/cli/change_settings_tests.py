"""`quorate config list, describe, set, unset`: settings of topics and brokers while they run."""
import json
import os
import re

from cli.support.commands import FAILED, on
from harness.command import quorate
from harness.fixture import create
from harness.wait import check, eventually


def value_of(node, key, *of):
    """A setting's value, and for whom it is set."""
    [found] = json.loads(on(node, "config", "describe", key, *of, "-o", "json"))["configs"]
    return found["value"], found["set_for"]


def test_a_topics_settings_change(fixture):
    node = fixture.node().start()
    create(node, "orders")
    check("defaults" in on(node, "config", "list"), "nothing is set at first")
    topic = ("--topic", "orders")
    out = on(node, "config", "set", *topic, "retention.ms=5000000", "--dry-run")
    check("Would set retention.ms=5000000 for topic orders; before: 604800000 (default)" in out,
          out)
    check("keeps records" in out, f"what is at risk: {out}")
    check(value_of(node, "retention.ms", *topic) == ("604800000", "default"), "a dry run")
    on(node, "config", "set", *topic, "retention.ms=5000000", "cleanup.policy=compact,delete")
    check(value_of(node, "retention.ms", *topic) == ("5000000", "the topic"), "set")
    out = on(node, "config", "list")
    check(re.search(r"^topic orders +cleanup.policy +compact,delete$", out, re.M), out)
    on(node, "config", "unset", *topic, "retention.ms", "cleanup.policy")
    check(value_of(node, "retention.ms", *topic) == ("604800000", "default"), "taken back")
    out = on(node, "config", "unset", *topic, "retention.ms")
    check(out == "retention.ms is not set for topic orders\n", out)


def test_brokers_have_defaults_together_and_each_its_own(fixture):
    node = fixture.node().start()
    other = fixture.node("other", node_id=2, controller=node).start()
    create(node, "orders")
    key = "log.retention.ms"
    on(node, "config", "set", "--broker-defaults", f"{key}=6000000")
    on(node, "config", "set", "--broker", "2", f"{key}=7000000")
    # Only the broker that took a change has applied it by the time of the response.
    for broker, value in (("1", ("6000000", "all brokers")), ("2", ("7000000", "this broker"))):
        eventually(lambda b=broker, v=value: value_of(node, key, "--broker", b) == v, broker)
    check(value_of(other, key, "--entity-type", "brokers", "--entity-default")[0] == "6000000",
          "as Kafka names them")
    out = on(node, "config", "list")
    check(re.search(r"^all brokers +log.retention.ms +6000000$", out, re.M), out)
    check(re.search(r"^broker 2 +log.retention.ms +7000000$", out, re.M), out)
    on(node, "config", "unset", "--broker-defaults", key)
    on(node, "config", "unset", "--broker", "2", key)
    eventually(lambda: "defaults" in on(node, "config", "list"), "all is taken back")


def test_wrong_settings_are_explained(fixture):
    node = fixture.node().start()
    create(node, "orders")
    topic, brokers = ("--topic", "orders"), ("--broker-defaults",)
    for arguments, said in (
            (("set", *topic, "retention.mss=1"), "the nearest is retention.ms"),
            (("set", *topic, "retention.ms=soon"), "retention.ms"),
            (("set", *topic, "log.retention.ms=1"), "for topics it is retention.ms"),
            (("set", *brokers, "retention.ms=1"), "for brokers it is log.retention.ms"),
            (("set", *brokers, "node.id=9"), "cannot be changed while"),
            (("unset", *topic, "retention.mss"), "the nearest is retention.ms"),
            (("describe", *topic, "retention.mss"), "the nearest is retention.ms"),
            (("set", "--topic", "ordes", "retention.ms=1"), "no topic"),
            (("describe", "--broker", "7"), "broker 7 is not up")):
        err = on(node, "config", *arguments, code=FAILED)
        check(said in err, f"{arguments}: {err}")
    for arguments, said in ((("set", "a=1"), "--broker-defaults"), (("set", *topic), "key=value"),
                            (("set", *topic, *brokers, "a=1"), "at a time"),
                            (("describe", "--entity-type", "users"), "topics, brokers and groups"),
                            (("describe", "--broker", "one"), "not a broker id")):
        code, _, err = quorate("config", *arguments, "--bootstrap-server", node.address)
        check(code == 2 and said in err, f"{arguments}: {code} {err}")
    check("defaults" in on(node, "config", "list"), "a refused change did something")
    on(node, "config", "set", *topic, "retention.ms=5000000")
    on(node, "config", "unset", *topic, "retention.ms", "segment.mss", code=FAILED)
    check(value_of(node, "retention.ms", *topic)[0] == "5000000", "a part of a refused change")


def test_settings_from_a_file(fixture):
    """As an editor of another system saves it; the last one of a key counts."""
    node = fixture.node().start()
    create(node, "orders")
    path = os.path.join(fixture.directory, "orders.properties")
    with open(path, "w", encoding="utf-8", newline="") as f:
        f.write("\ufeff# orders\r\nretention.ms = 1\r\nretention.ms = 5000000 \r\n\r\n"
                "cleanup.policy=compact,delete\r\n")
    on(node, "config", "set", "--topic", "orders", "--add-config-file", path)
    check(value_of(node, "retention.ms", "--topic", "orders")[0] == "5000000", "the last one")
    check(value_of(node, "cleanup.policy", "--topic", "orders")[0] == "compact,delete", "a list")


def test_settings_without_a_server(fixture):
    """That nobody is there is said at once."""
    for command in ("list", "describe --topic t", "set --topic t retention.ms=1",
                    "unset --topic t retention.ms"):
        code, _, err = quorate("config", *command.split(), "--bootstrap-server", "127.0.0.1:1")
        check(code == 3 and "refused" in err.lower(), f"{command}: exit {code}: {err}")
