"""The topics, groups and transactions that requests name by symbols, brought into their states.

`$full` is a topic's name, `$full.id` its id, `$stable.member` the member of a group,
`$open.producer` who writes in a transaction. Each API has a set of its own, and each request that
changes what it names has one too: no answer depends on what was asked before.
"""
import random
import time
from typing import Any

from compat.referee_ask import Question, ask
from compat.referee_consumers import CONSUMER_GROUPS, SPECIAL_GROUPS, build_consumer_groups
from compat.referee_new_groups import NEW_GROUPS, STORED, STREAMS_GROUPS, build_new_groups
from compat.referee_security import QUOTAS, TOKENS, build_quotas
from harness import batches as wire
from harness.cluster import Cluster
from harness.kafka import Client, Fields
from harness.wait import check, eventually

TOPICS = {
    "full": "with records of two leader epochs",
    "empty": "without a record",
    "deleted": "deleted a moment ago",
    "absent": "never made",
}
SECOND = "more"  # A topic like $full, for requests that are about two.
GROUPS = {
    "stable": "with one member, and offsets",
    "left": "whose member has left",
    "idle": "with offsets alone",
    "gone": "deleted",
    "nobody": "never heard of",
}
ALL_GROUPS = GROUPS | CONSUMER_GROUPS | SPECIAL_GROUPS | NEW_GROUPS | {STORED: ""}
TRANSACTIONS = {
    "open": "writing to $full, and the offsets of a group",
    "ended": "committed",
    "unheard": "never heard of",
}
# A question may bring it to life.
NEVER_SHARED = ("absent", "deleted", "nobody", "gone", "ended", "unheard")
PROTOCOL = b"\0\0\0\0\0\0\xff\xff\xff\xff"  # A consumer's subscription, or assignment: no topics.
TIME = 1_700_000_000_000  # Of the first record.
ODD_NAMES = ["__metadata_image", "meta.properties"]  # Topics may be called so.
NOT_LEADER = 6  # Also of a leader that has yet to learn that it is one.
LONG_MS = 900000  # No transaction is given up during a run.
REBALANCE_MS = 500  # How long a group waits for its members to come back.
Scope = tuple[str, ...]


def batch(first: int, *values: bytes, key: bytes | None = b"k", **fields: Any) -> bytes:
    """Records with the times TIME + first, ...; `fields` go into the batch's header."""
    records = b""
    for i, value in enumerate(values):
        body = b"\0" + wire.varint(i) + wire.varint(i)
        body += wire.varint(-1) if key is None else wire.varint(len(key)) + key
        body += wire.varint(len(value)) + value + wire.varint(0)
        records += wire.varint(len(body)) + body
    at = TIME + first
    return bytes(wire.batch_of(records, len(values), at, at + len(values) - 1, **fields))


GOOD = batch(100, b"one", b"two")
RECORDS = {
    "batch": GOOD,
    "damaged": GOOD[:-2] + b"\0\0",
    "cut": GOOD[:-5],
    "two-batches": GOOD + GOOD,
    "without-keys": batch(100, b"one", b"two", key=None),
    "far-off": batch(10**13, b"one", b"two"),
    "control": batch(100, b"one", attributes=0x20),
    "transactional": batch(100, b"one", attributes=0x10, producer=(5, 0, 0)),
    "numbered": batch(100, b"one", producer=(6, 0, 7)),
    "not-packed": batch(100, b"one", attributes=1),
}
BATCHES = RECORDS | {
    "before": batch(0, b"a", b"b", b"c"),
    "after": batch(10, b"d", b"e"),
}


class World:
    """All topics and groups of a run; `need` each one first, then `build`."""

    def __init__(self, cluster: Cluster, changing: set[str], new_groups: bool = False) -> None:
        """`changing`: the APIs whose requests each have topics and groups of their own.
        `new_groups`: whether the requests are about share groups and streams groups."""
        self.new_groups = new_groups
        self.sessions: Client | None = None  # Share sessions end with this connection.
        self.cluster, self.address, self.changing = cluster, cluster.addresses[0], changing
        self.ports = {cluster.nodes[0].port}  # Those that answers name.
        self.tag = f"{random.randrange(16**6):06x}"
        self.names: dict[tuple[Scope, str], str] = {}
        self.owners: dict[str, tuple[Scope, str]] = {}  # By name, and by id as hexadecimal digits.
        # "NAME.ATTRIBUTE", and what belongs to no topic or group.
        self.facts: dict[str, Any] = {"node": 1, "cluster": cluster.cluster_id,
                                      "protocol": PROTOCOL, "nowhere": b"\7" * 16}

    def need(self, scope: Scope, value: Any) -> None:
        """Notes every topic and group that `value`, a request or a part of one, names."""
        if isinstance(value, dict):
            value = list(value.values())
        if isinstance(value, list):
            for part in value:
                self.need(scope, part)
        elif isinstance(value, str) and value.startswith("$"):
            self.name_of(scope, value[1:].split(".")[0])

    def name_of(self, scope: Scope, state: str) -> str:
        """The real name of a topic or group, or "" if the symbol is neither."""
        if state not in (*TOPICS, SECOND, *ALL_GROUPS, *TRANSACTIONS, *TOKENS, QUOTAS):
            return ""
        is_constant = self.new_groups and state in (*TOPICS, SECOND)
        if (is_constant or scope[0] not in self.changing) and state not in NEVER_SHARED:
            scope = scope[:1]
        if (scope, state) not in self.names:
            name = f"{state}-{self.tag}-{len(self.names)}"
            self.names[scope, state], self.owners[name] = name, (scope, state)
            if state in (*ALL_GROUPS, *TRANSACTIONS):
                self.names.setdefault((scope[:1], "full"), f"full-{self.tag}-of-{scope[0]}")
                self.owners[self.names[scope[:1], "full"]] = (scope[:1], "full")
            if state in STREAMS_GROUPS:
                self.need(scope, ["$empty", f"${SECOND}"])
        return self.names[scope, state]

    def real(self, scope: Scope, value: Any) -> Any:
        """`value` with the real names, ids and numbers in place of symbols."""
        if isinstance(value, dict):
            return {name: self.real(scope, part) for name, part in value.items()}
        if isinstance(value, list):
            return [self.real(scope, part) for part in value]
        if not isinstance(value, str) or not value.startswith("$"):
            return value
        if value[1:] in BATCHES:
            return BATCHES[value[1:]]
        if value[-2:] in ("-1", "+1"):
            return self.real(scope, value[:-2]) + int(value[-2:])
        state, _, attribute = value[1:].partition(".")
        name = self.name_of(scope, state)
        if not attribute:
            return name or self.facts[state]
        return self.facts.get(f"{name}.{attribute}", bytes(range(16)))

    # How they come about.

    def build(self) -> None:
        """Makes all that is needed; the leaders change on the way."""
        topics = {s: self.named(s) for s in (*TOPICS, SECOND) if s != "absent"}
        written = topics["full"] + topics[SECOND]
        self.create([name for names in topics.values() for name in names] + ODD_NAMES)
        self.produce(written, "before")
        self.cluster.restart()
        self.learn_epochs([name for names in topics.values() for name in names])
        self.produce(written, "after")
        for name in written:
            self.facts[f"{name}.end"] = 5
        self.each("DeleteTopics", 3, [{"TopicNames": topics["deleted"][i:i + 50],
                                       "TimeoutMs": 30000}
                                      for i in range(0, len(topics["deleted"]), 50)])
        self.build_groups()
        build_consumer_groups(self)
        if self.new_groups:
            self.sessions = build_new_groups(self)
            return
        self.build_transactions()
        build_quotas(self)
        self.until_right("InitProducerId", 4, {"TransactionalId": None,
                                               "TransactionTimeoutMs": 60000})

    def named(self, state: str) -> list[str]:
        return [name for (_, of), name in self.names.items() if of == state]

    def each(self, api: str, version: int, requests: list[Fields]) -> list[Fields]:
        """Asks all of them; each has to be answered."""
        questions = [Question(api, version, request) for request in requests]
        ask(self.address, questions)
        for question in questions:
            if isinstance(question.answer, str):
                raise ValueError(f"{api}: {question.answer}")
        return [q.answer for q in questions if not isinstance(q.answer, str)]

    def create(self, names: list[str]) -> None:
        asked = [{"Name": name, "NumPartitions": 2, "ReplicationFactor": 1} for name in names]
        for answer in self.each("CreateTopics", 7, [{"Topics": asked[i:i + 100]}
                                                    for i in range(0, len(asked), 100)]):
            for topic in answer["Topics"]:
                none_wrong(topic)
                self.facts[f"{topic['Name']}.id"] = topic["TopicId"]
                if topic["Name"] in self.owners:
                    self.owners[topic["TopicId"].hex()] = self.owners[topic["Name"]]

    def produce(self, names: list[str], records: str) -> None:
        """Writes to partition 0 of each."""
        self.leaders(names)
        deadline = time.monotonic() + 60
        while names:
            asked = [{"Acks": -1, "TimeoutMs": 30000, "TopicData": [{
                "Name": name, "PartitionData": [{"Index": 0, "Records": BATCHES[records]}],
            }]} for name in names]
            told = [answer["Responses"][0]["PartitionResponses"][0]
                    for answer in self.each("Produce", 8, asked)]
            for answer in told:
                if answer["ErrorCode"] != NOT_LEADER or time.monotonic() > deadline:
                    none_wrong(answer)
            names = [name for name, answer in zip(names, told, strict=True) if answer["ErrorCode"]]

    def leaders(self, names: list[str]) -> dict[str, Fields]:
        """Waits until each partition has a leader; returns the topics by name."""
        def all_led() -> Fields:
            (answer,) = self.each("Metadata", 9, [{"Topics": [{"Name": name} for name in names],
                                                   "AllowAutoTopicCreation": False}])
            check(all(topic["Partitions"] and all(p["LeaderId"] >= 0 for p in topic["Partitions"])
                      for topic in answer["Topics"]), answer)
            return answer
        answer = eventually(all_led, "not all partitions have a leader", 60)
        return {topic["Name"]: topic for topic in answer["Topics"]}

    def learn_epochs(self, names: list[str]) -> None:
        for name, topic in self.leaders(names).items():
            self.facts[f"{name}.epoch"] = topic["Partitions"][0]["LeaderEpoch"]

    def build_groups(self) -> None:
        self.until_right("FindCoordinator", 4, {"CoordinatorKeys": ["any"]})
        self.until_right("OffsetFetch", 7, {"GroupId": "any", "Topics": None})
        members = self.named("stable") + self.named("left")
        asked = []
        for i in range(0, len(members), 20):  # Who joins has to go on within REBALANCE_MS.
            asked += self.join(members[i:i + 20])
        self.commit(self.named("idle") + self.named("gone"), asked)
        leaving = set(self.named("left"))
        for answer in self.each("LeaveGroup", 2, [
                {"GroupId": one["GroupId"], "MemberId": one["MemberId"]}
                for one in asked if one["GroupId"] in leaving]):
            none_wrong(answer)
        gone = self.named("gone")
        for answer in self.each("DeleteGroups", 2, [{"GroupsNames": [name]} for name in gone]):
            none_wrong(answer["Results"][0])

    def build_transactions(self) -> None:
        self.until_right("FindCoordinator", 4, {"KeyType": 1, "CoordinatorKeys": ["any"]})
        self.until_right("InitProducerId", 4, {"TransactionalId": "any",
                                               "TransactionTimeoutMs": LONG_MS})
        begun = self.named("open") + self.named("ended")
        if not begun:
            return
        for _ in range(3):  # No transaction gets an id that a request tries as a strange one.
            self.until_right("InitProducerId", 4, {"TransactionalId": None,
                                                   "TransactionTimeoutMs": LONG_MS})
        told = self.each("InitProducerId", 4, [
            {"TransactionalId": name, "TransactionTimeoutMs": LONG_MS} for name in begun])
        who = []
        for name, answer in zip(begun, told, strict=True):
            none_wrong(answer)
            self.facts[f"{name}.producer"] = answer["ProducerId"]
            self.facts[f"{name}.epoch"] = answer["ProducerEpoch"]
            self.facts[f"{name}.batch"] = batch(100, b"one", attributes=0x10, producer=(
                answer["ProducerId"], answer["ProducerEpoch"], 0))
            who.append({"TransactionalId": name, "ProducerId": answer["ProducerId"],
                        "ProducerEpoch": answer["ProducerEpoch"]})
        for answer in self.each("AddPartitionsToTxn", 3, [
                {**{f"V3AndBelow{field}": value for field, value in one.items()},
                 "V3AndBelowTopics": [{"Name": self.written_by(one["TransactionalId"]),
                                       "Partitions": [0]}]} for one in who]):
            part = answer["ResultsByTopicV3AndBelow"][0]["ResultsByPartition"][0]
            none_wrong({"ErrorCode": part["PartitionErrorCode"]})
        for answer in self.each("AddOffsetsToTxn", 3, [
                {**one, "GroupId": one["TransactionalId"]} for one in who]):
            none_wrong(answer)
        for one in who:  # Apache Kafka asks the coordinator about a producer's first offsets only.
            self.until_right("TxnOffsetCommit", 3, {
                **one, "GroupId": one["TransactionalId"], "Topics": [{
                    "Name": self.written_by(one["TransactionalId"]),
                    "Partitions": [{"PartitionIndex": 0, "CommittedOffset": 1}]}]})
        ended = set(self.named("ended"))
        for answer in self.each("EndTxn", 3, [{**one, "Committed": True} for one in who
                                              if one["TransactionalId"] in ended]):
            none_wrong(answer)
        self.until_ended(sorted(ended))

    def written_by(self, transaction: str) -> str:
        """The topic with records that the transaction's own request names, or the API's."""
        scope, _ = self.owners[transaction]
        return self.names.get((scope, "full")) or self.names[scope[:1], "full"]

    def until_ended(self, names: list[str]) -> None:
        def have_ended() -> bool:
            (answer,) = self.each("DescribeTransactions", 0, [{"TransactionalIds": names}])
            return check(all(one["TransactionState"] == "CompleteCommit"
                             for one in answer["TransactionStates"]), answer)
        if names:
            eventually(have_ended, "transactions do not end", 60)

    def join(self, groups: list[str], subscription: bytes = PROTOCOL) -> list[Fields]:
        """Gives each group a member; returns what its requests hold."""
        joined = self.each("JoinGroup", 3, [{
            "GroupId": name, "SessionTimeoutMs": 300000, "RebalanceTimeoutMs": REBALANCE_MS,
            "ProtocolType": "consumer", "Protocols": [{"Name": "range", "Metadata": subscription}],
        } for name in groups])
        asked = []
        for name, answer in zip(groups, joined, strict=True):
            none_wrong(answer)
            self.facts[f"{name}.member"] = answer["MemberId"]
            self.facts[f"{name}.generation"] = answer["GenerationId"]
            scope, state = self.owners[name]
            self.owners[answer["MemberId"]] = scope, f"{state}.member"
            asked.append({"GroupId": name, "MemberId": answer["MemberId"],
                          "GenerationId": answer["GenerationId"]})
        for answer in self.each("SyncGroup", 3, [
                {**one, "Assignments": [{"MemberId": one["MemberId"], "Assignment": PROTOCOL}]}
                for one in asked]):
            none_wrong(answer)
        return asked

    def commit(self, alone: list[str], members: list[Fields]) -> None:
        """Offset 2 of the API's own topic with records, for each group."""
        for answer in self.each("OffsetCommit", 6, [{
                "GroupId": one["GroupId"], "MemberId": one.get("MemberId", ""),
                "GenerationIdOrMemberEpoch": one.get("GenerationId", -1),
                "Topics": [{"Name": self.topic_of(one["GroupId"]), "Partitions": [
                    {"PartitionIndex": 0, "CommittedOffset": 2, "CommittedLeaderEpoch": 0,
                     "CommittedMetadata": "note"}]}],
        } for one in [{"GroupId": name} for name in alone] + members]):
            none_wrong(answer["Topics"][0]["Partitions"][0])

    def topic_of(self, group: str) -> str:
        scope, _ = self.owners[group]
        return self.names[scope[:1], "full"]

    def until_right(self, api: str, version: int, request: Fields) -> None:
        """Asks until there is no error: the first question has something made."""
        def is_right() -> bool:
            (answer,) = self.each(api, version, [request])
            return check(not tells_error(answer), answer)
        eventually(is_right, api, 60)


def tells_error(answer: Any) -> bool:
    if isinstance(answer, dict):
        return bool(answer.get("ErrorCode")) or any(map(tells_error, answer.values()))
    return isinstance(answer, list) and any(map(tells_error, answer))


def none_wrong(answer: Fields) -> None:
    if answer["ErrorCode"]:
        raise ValueError(f"while making the states: {answer}")
