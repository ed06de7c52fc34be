"""Builds the referee's groups that use the consumer protocol (KIP-848) or have group configs."""
import time
from typing import TYPE_CHECKING

from harness.kafka import Fields

if TYPE_CHECKING:
    from compat.referee_states import World

CONSUMER_GROUPS = {
    "consuming": 'with the member "first" (instance id "always"), which owns all of $full',
    "crowded": 'like $consuming, but one epoch later and full, because "second" has joined',
    "vacated": "whose member has left",
}
# These are only used where a request names them.
SPECIAL_GROUPS = {
    "configured": "with a group config and nothing else",
    "unreadable": "classic, with a member whose subscription cannot be parsed",
}
CONSUMER_SETTINGS = {
    "group.consumer.assignment.interval.ms": 0,  # No response depends on timing.
    "group.consumer.session.timeout.ms": 900000,
    "group.consumer.max.session.timeout.ms": 900000,
    "group.consumer.max.size": 2,
}
GROUP_RESOURCE = 32
JOIN = {"MemberEpoch": 0, "RebalanceTimeoutMs": 900000, "TopicPartitions": []}


def heartbeats(world: "World", member: str, requests: dict[str, Fields]) -> None:
    """Sends one heartbeat to each group, and notes the epoch in the response."""
    responses = world.each("ConsumerGroupHeartbeat", 1, [
        {"GroupId": group, "MemberId": member, **fields} for group, fields in requests.items()])
    for group, response in zip(requests, responses, strict=True):
        if response["ErrorCode"]:
            raise ValueError(f"while building {group}: {response}")
        world.facts[f"{group}.{member}_epoch"] = response["MemberEpoch"]


def settle(world: "World", groups: list[str]) -> None:
    """Sends heartbeats until all of the groups are stable."""
    deadline = time.monotonic() + 60
    while groups:
        if time.monotonic() > deadline:
            raise TimeoutError(f"{groups[0]} does not become stable")
        for member in ("first", "second"):
            heartbeats(world, member, {
                group: {"MemberEpoch": world.facts[key]} for group in groups
                if (key := f"{group}.{member}_epoch") in world.facts})
        (response,) = world.each("ConsumerGroupDescribe", 1, [{"GroupIds": groups}])
        groups = [one["GroupId"] for one in response["Groups"] if one["GroupState"] != "Stable"]


def configure(world: "World", groups: list[str], name: str, value: str) -> None:
    """Gives each group a config, and waits until the broker lists it."""
    responses = world.each("IncrementalAlterConfigs", 1, [{"Resources": [{
        "ResourceType": GROUP_RESOURCE, "ResourceName": group,
        "Configs": [{"Name": name, "Value": value}],
    }]} for group in groups])
    missing, deadline = set(groups), time.monotonic() + 60
    while missing:
        if time.monotonic() > deadline or responses[0]["Responses"][0]["ErrorCode"]:
            raise ValueError(f"the group configs are not stored: {responses[0]}")
        (listed,) = world.each("ListConfigResources", 1, [{"ResourceTypes": [GROUP_RESOURCE]}])
        missing -= {one["ResourceName"] for one in listed["ConfigResources"]}


def build_consumer_groups(world: "World") -> None:
    """Brings the groups of CONSUMER_GROUPS and SPECIAL_GROUPS into their states."""
    groups = [group for state in CONSUMER_GROUPS for group in world.named(state)]
    heartbeats(world, "first", {
        group: {**JOIN, "InstanceId": "always", "SubscribedTopicNames": [world.written_by(group)]}
        for group in groups})
    settle(world, groups)
    # Only one assignment is possible, because the second member's topic does not exist.
    heartbeats(world, "second", {group: {**JOIN, "SubscribedTopicNames": ["never-created"]}
                                 for group in world.named("crowded")})
    settle(world, world.named("crowded"))
    heartbeats(world, "first", {group: {"MemberEpoch": -1} for group in world.named("vacated")})
    world.join(world.named("unreadable"), subscription=b"x")
    configure(world, world.named("configured"), "consumer.heartbeat.interval.ms", "7000")
