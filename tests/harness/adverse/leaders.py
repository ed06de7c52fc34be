"""Places partitions, and asks who leads them and the quorum. It works with Apache Kafka too."""
from collections.abc import Iterable, Mapping, Sequence

from harness.kafka import Client, Fields
from harness.node import Node
from harness.wait import CheckFailed, check, eventually


def call(node: Node, api: str, version: int, request: Fields, timeout_s: float = 5) -> Fields:
    """Sends a request on a new connection. Within `eventually`, no response means "not yet"."""
    try:
        with Client(node.address, timeout_s) as client:
            return client.call(api, version, request)
    except OSError as error:
        raise CheckFailed(f"{api} at node {node.node_id}: {error}") from error


def active_controller(nodes: Iterable[Node], seconds: float = 30) -> Node:
    """Waits until all these nodes name the same one among themselves as the quorum's leader."""
    by_id = {node.node_id: node for node in nodes}
    request = {"Topics": [{"TopicName": "__cluster_metadata",
                           "Partitions": [{"PartitionIndex": 0}]}]}

    def named_by(node: Node) -> int:
        response = call(node, "DescribeQuorum", 0, request, timeout_s=2)
        check(response["ErrorCode"] == 0, response)
        partition = response["Topics"][0]["Partitions"][0]
        check(partition["ErrorCode"] == 0, partition)
        return int(partition["LeaderId"])

    def agreed() -> Node | None:
        named = {named_by(node) for node in by_id.values()}
        return by_id.get(named.pop()) if len(named) == 1 else None

    return eventually(agreed, "no controller is active", seconds)


def other_than(excluded: Node, nodes: Iterable[Node]) -> list[Node]:
    return [node for node in nodes if node is not excluded]


def led_by(leader: Node, nodes: Iterable[Node]) -> list[Node]:
    """Returns the replicas of a partition that has this leader."""
    return [leader, *other_than(leader, nodes)]


def partitions(node: Node, topic: str) -> list[Fields]:
    """Returns the topic's partitions in order, as the node knows them."""
    [found] = call(node, "Metadata", 7, {"Topics": [{"Name": topic}],
                                         "AllowAutoTopicCreation": False})["Topics"]
    check(found["ErrorCode"] == 0, found)
    return sorted(found["Partitions"], key=lambda one: one["PartitionIndex"])


def wait_in_sync(nodes: Sequence[Node], topic: str, seconds: float = 60) -> list[tuple[int, int]]:
    """Waits until the nodes agree on full ISRs; returns each partition's leader and its epoch."""
    def seen_by(node: Node) -> list[tuple[int, int]]:
        found = partitions(node, topic)
        check(all(one["LeaderId"] >= 0 and len(one["IsrNodes"]) == len(one["ReplicaNodes"])
                  for one in found), found)
        return [(one["LeaderId"], one["LeaderEpoch"]) for one in found]

    def agreed() -> list[tuple[int, int]]:
        first, *others = map(seen_by, nodes)
        check(all(one == first for one in others), f"the nodes disagree: {first}, {others}")
        return first

    return eventually(agreed, f"{topic} is not in sync", seconds)


def create(topic: str, assignment: Sequence[Sequence[Node]],
           configs: Mapping[str, str] | None = None) -> list[tuple[int, int]]:
    """Creates a partition for each list of replicas; returns the result of `wait_in_sync`."""
    wanted = {"Name": topic, "NumPartitions": -1, "ReplicationFactor": -1,
              "Assignments": [{"PartitionIndex": index, "BrokerIds": [n.node_id for n in replicas]}
                              for index, replicas in enumerate(assignment)],
              "Configs": [{"Name": key, "Value": value} for key, value in (configs or {}).items()]}
    [created] = call(assignment[0][0], "CreateTopics", 4,
                     {"Topics": [wanted], "TimeoutMs": 30_000}, timeout_s=35)["Topics"]
    check(created["ErrorCode"] == 0, created)
    return wait_in_sync(assignment[0], topic)
