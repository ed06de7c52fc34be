"""A node and members for tests of the consumer protocol."""
from harness.fixture import create
from harness.group_wire import QUICK_GROUPS, Member, coordinator
from harness.kafka import Client
from harness.wait import check


def start(fixture, *extra):
    """A node with the topic `orders`, and a connection to the coordinator of `billing`."""
    quick = [f"{key}={value}" for key, value in QUICK_GROUPS.items()]
    node = fixture.node(extra=[*quick, "offsets.topic.num.partitions=1", *extra]).start()
    create(node, "orders", "-p", "2")
    return node, Client(coordinator([node.address], "billing"), name="app")


def member(name, group="billing", **fields):
    return Member(group, name, **{"SubscribedTopicNames": ["orders"], **fields})


def error_of(client, one):
    return client.call("ConsumerGroupHeartbeat", 1, one.request())["ErrorCode"]


def shows(text, *parts):
    for part in parts:
        check(part in " ".join(text.split()), f"{part!r} is not in {text}")
