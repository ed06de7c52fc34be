"""Builds the referee's share groups (KIP-932) and streams groups (KIP-1071).

Their APIs are asked on clusters of their own, so that the responses of other APIs list neither
these groups nor the state topic. No request changes a topic, so each API has one set of topics.
"""
import time
from typing import TYPE_CHECKING

from compat.referee_consumers import configure
from harness import share_wire
from harness.kafka import Client, Fields, api
from harness.wait import check, eventually

if TYPE_CHECKING:
    from compat.referee_states import World

SHARE_GROUPS = {
    "sharing": 'with the member "first", whose session holds the offsets 0-2 of $full',
    "drained": "whose member has accepted those records and left",
}
STREAMS_GROUPS = {
    "streaming": 'with the member "first", which runs all tasks of `topology`',
    "halted": "whose member has left",
}
STORED = "stored"  # Not a group: state for partition 0 of $full, written as a broker does it.
NEW_GROUPS = SHARE_GROUPS | STREAMS_GROUPS
OTHER_TYPES = ("stable", "idle", "nobody", "consuming", "vacated")
NEW_GROUP_SETTINGS = {
    **share_wire.state_topic(nodes=1),
    **{f"group.{kind}.{key}": value for kind in ("share", "streams") for key, value in {
        "assignment.interval.ms": 0, "session.timeout.ms": 900000,
        "max.session.timeout.ms": 900000, "max.size": 2}.items()},
    "group.share.record.lock.duration.ms": 900000,
    "group.share.max.record.lock.duration.ms": 900000,
    "group.streams.initial.rebalance.delay.ms": 0,
}
TASKS = [{"SubtopologyId": name, "Partitions": [0, 1]} for name in "01"]
NO_TASKS: Fields = {"ActiveTasks": [], "StandbyTasks": [], "WarmupTasks": []}


def is_for_new_groups(name: str) -> bool:
    """Whether an API is one of share groups or streams groups."""
    return api(name).key in (*range(76, 80), *range(83, 93))


def topology(world: "World", group: str) -> Fields:
    """$full is repartitioned through $empty, and $more is a changelog."""
    scope, _ = world.owners[group]
    found: Fields = world.real(scope, {"Subtopologies": [
        {"SubtopologyId": "0", "SourceTopics": ["$full"], "RepartitionSinkTopics": ["$empty"]},
        {"SubtopologyId": "1", "RepartitionSourceTopics": [{"Name": "$empty"}],
         "StateChangelogTopics": [{"Name": "$more"}]}]})
    return found


def heartbeats(world: "World", name: str, requests: dict[str, Fields]) -> dict[str, Fields]:
    """Sends a heartbeat of "first" to each group, at the epoch of the last response."""
    responses = dict(zip(requests, world.each(name, 1, [
        {"GroupId": group, "MemberId": "first",
         "MemberEpoch": world.facts.get(f"{group}.first_epoch", 0), **fields}
        for group, fields in requests.items()]), strict=True))
    for group, response in responses.items():
        if response["ErrorCode"]:
            raise ValueError(f"while building {group}: {response}")
        world.facts[f"{group}.first_epoch"] = response["MemberEpoch"]
    return responses


def join(world: "World", name: str, requests: dict[str, Fields]) -> None:
    """Joins each group, and sends heartbeats until an assignment has arrived."""
    deadline = time.monotonic() + 60
    while requests:
        if time.monotonic() > deadline:
            raise TimeoutError(f"{next(iter(requests))} gets no assignment")
        requests = {group: {} for group, response in heartbeats(world, name, requests).items()
                    if not response.get("ActiveTasks")
                    and not (response.get("Assignment") or {}).get("TopicPartitions")}


def partition_of(world: "World", group: str, **fields: object) -> Fields:
    """The part of a request that names the group and one partition of $full."""
    return {"GroupId": group, "Topics": [{"TopicId": world.facts[f"{world.written_by(group)}.id"],
                                          "Partitions": [fields]}]}


def acquire(world: "World", client: Client, group: str) -> None:
    def has_records() -> bool:
        response = client.call("ShareFetch", 1, {
            **partition_of(world, group), "MemberId": "first", "MaxWaitMs": 5000, "MinBytes": 1,
            "MaxRecords": 3, "BatchSize": 3})
        return check(share_wire.acquired(response) == dict.fromkeys(range(3), 1), response)
    eventually(has_records, f"{group} to acquire records", 60)


def build_share_groups(world: "World", client: Client) -> None:
    groups = [group for state in SHARE_GROUPS for group in world.named(state)]
    configure(world, groups, "share.auto.offset.reset", "earliest")
    join(world, "ShareGroupHeartbeat",
         {group: {"SubscribedTopicNames": [world.written_by(group)]} for group in groups})
    for group in groups:
        acquire(world, client, group)
    for group in world.named("drained"):
        world.until_right("ShareAcknowledge", 1, {
            **partition_of(world, group, AcknowledgementBatches=[
                {"LastOffset": 2, "AcknowledgeTypes": [share_wire.ACCEPT]}]),
            "MemberId": "first", "ShareSessionEpoch": -1})
    heartbeats(world, "ShareGroupHeartbeat",
               {group: {"MemberEpoch": -1} for group in world.named("drained")})


def build_stored_state(world: "World") -> None:
    for name, fields in {
        "InitializeShareGroupState": {"StateEpoch": 1, "StartOffset": 1},
        "ReadShareGroupState": {"LeaderEpoch": 1},
        "WriteShareGroupState": {"StateEpoch": 1, "LeaderEpoch": 1, "StartOffset": 1,
                                 "StateBatches": [{"FirstOffset": 2, "LastOffset": 3,
                                                   "DeliveryState": 2, "DeliveryCount": 1}]},
    }.items():
        for response in world.each(name, 0, [partition_of(world, group, **fields)
                                             for group in world.named(STORED)]):
            if response["Results"][0]["Partitions"][0]["ErrorCode"]:
                raise ValueError(f"{name}: {response}")


def build_streams_groups(world: "World") -> None:
    groups = [group for state in STREAMS_GROUPS for group in world.named(state)]
    join(world, "StreamsGroupHeartbeat", {
        group: {**NO_TASKS, "RebalanceTimeoutMs": 900000, "ProcessId": "one",
                "Topology": topology(world, group)} for group in groups})
    heartbeats(world, "StreamsGroupHeartbeat",
               {group: {**NO_TASKS, "ActiveTasks": TASKS} for group in groups})
    heartbeats(world, "StreamsGroupHeartbeat",
               {group: {"MemberEpoch": -1} for group in world.named("halted")})


def build_new_groups(world: "World") -> Client:
    """Returns the connection that the share sessions depend on."""
    topic = world.facts[f"{world.named('full')[0]}.id"]
    world.until_right("FindCoordinator", 6, {
        "KeyType": 2, "CoordinatorKeys": [share_wire.coordinator_key("any", topic, 0)]})
    world.until_right("InitializeShareGroupState", 0, {
        "GroupId": "any", "Topics": [{"TopicId": topic, "Partitions": [{}]}]})
    client = Client(world.address)
    build_share_groups(world, client)
    build_stored_state(world)
    build_streams_groups(world)
    return client
