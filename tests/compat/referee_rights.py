"""Users who may do what a request needs, or not: one file a request in rights/, like cases/.

    # What the request is about.
    may Read $full                a right that it needs: an operation, and on what
    versions 13-18                those that are asked, if not all
    not any-name: REASON          a way to hold a right that is left out
    pairs                         if users with each two ACLs on the first topic ask, too
    {"Topics": ...}               if it is another one than the first in cases/

    == Apache Kafka 4.4.0
    v4-18 {"Responses": ...}      the answer to a user who has exactly these rights
    Read $full                    what differs if he holds this one in another way (WAYS):
      v4-18 none denied = {"Responses.0.Partitions.0.ErrorCode": 29}
    All rights                    ... or all of them
    +Write:prefixed               ... or if he has this ACL (- is a DENY) and one of these:
      v4-18 -All:exact = {"Responses.0.Partitions.0.ErrorCode": 29}

`fetch.txt` is about Fetch, and so is `fetch-absent.txt`.
"""
import dataclasses
import itertools
import pathlib
from collections.abc import Iterator
from typing import Any

from compat.referee_cases import Case, Key, errors_in, versions_in
from compat.referee_security import TOKENS
from compat.referee_states import ALL_GROUPS, NEVER_SHARED, TRANSACTIONS
from harness.kafka import Fields

FOLDER = pathlib.Path(__file__).resolve().parent / "rights"
# These are answered before anybody has logged in.
WITHOUT_RIGHTS = {"api_versions", "sasl_handshake", "sasl_authenticate"}
OPERATIONS = {"All": 2, "Read": 3, "Write": 4, "Create": 5, "Delete": 6, "Alter": 7, "Describe": 8,
              "ClusterAction": 9, "DescribeConfigs": 10, "AlterConfigs": 11, "IdempotentWrite": 12,
              "TwoPhaseCommit": 15}
USER_OPERATIONS = {"CreateTokens": 13, "DescribeTokens": 14}
# Who may do these things may see what he does them to.
IMPLYING = {"Describe": {"Read", "Write", "Delete", "Alter"}, "DescribeConfigs": {"AlterConfigs"}}
TOPIC, GROUP, CLUSTER, TRANSACTION, TOKEN, USER = 2, 3, 4, 5, 6, 7
LITERAL, PREFIXED = 3, 4
DENY, ALLOW = 2, 3
HOSTS = {"here": "127.0.0.1", "elsewhere": "192.0.2.1"}
REFUSALS = {29, 30, 31, 53, 65}  # For a topic, group, cluster, transactional id or token.
EXACT, NONE = "exact", "none"
WAYS = {
    NONE: "no ACL",
    "others": "every other operation on the same thing",
    "denied": "a DENY beside it",
    "here": "only from his own host",
    "elsewhere": "only from another host",
    "prefixed": "on all names that begin so",
    "any-name": "on *, which the cluster cannot be called",
    "everybody": "as everybody has it",
    "nobody": "but a DENY is for everybody",
}
# Others would get the ACL, too, if they asked about the same thing.
FOR_ALL = {"everybody", "nobody"}
EVERYTHING = "All rights"
# Where an ACL can be so that it is about a name, from the narrowest place to the widest.
PLACES = (EXACT, "prefixed", "short-prefix", "any-name")


@dataclasses.dataclass(frozen=True)
class Rule:
    """An ACL without its owner; what it is about is named by a symbol, or "cluster"."""

    operation: str
    symbol: str
    place: str = EXACT
    permission: int = ALLOW
    host: str = "*"
    owner: str = ""  # If it is not his who has it.

    @property
    def resource(self) -> int:
        state, _, attribute = self.symbol.removeprefix("$").partition(".")
        if state in TOKENS:
            return TOKEN if attribute == "id" else USER
        return (CLUSTER if state == "cluster" else GROUP if state in ALL_GROUPS
                else TRANSACTION if state in TRANSACTIONS else TOPIC)

    def acl(self, name: str, owner: str) -> Fields:
        """As a request has it. `name`: what the symbol stands for."""
        if self.resource != CLUSTER:  # Which has one name, its own beginning.
            name = {EXACT: name, "prefixed": name[:-1], "short-prefix": name[:2],
                    "any-name": "*"}[self.place]
        return {"ResourceType": self.resource, "ResourceName": name,
                "ResourcePatternType": PREFIXED if "prefix" in self.place else LITERAL,
                "Principal": f"User:{self.owner or owner}", "Host": self.host,
                "Operation": (OPERATIONS | USER_OPERATIONS)[self.operation],
                "PermissionType": self.permission}


def rules_for(right: Rule, way: str) -> list[Rule]:
    """What one has who holds the right in this way of WAYS."""
    if way == "others":
        operations = OPERATIONS | USER_OPERATIONS if right.resource == USER else OPERATIONS
        return [dataclasses.replace(right, operation=operation) for operation in sorted(
            operations.keys() - {"All", right.operation} - IMPLYING.get(right.operation, set()))]
    if way == "denied":
        return [right, dataclasses.replace(right, permission=DENY)]
    if way == "everybody":
        return [dataclasses.replace(right, owner="*")]
    if way == "nobody":
        return [right, dataclasses.replace(right, owner="*", permission=DENY)]
    if way in HOSTS:
        return [dataclasses.replace(right, host=HOSTS[way])]
    return [] if way == NONE else [dataclasses.replace(right, place=way)]


@dataclasses.dataclass(frozen=True)
class User:
    """Who sends a request, and why his answer may differ from that to one who has all rights."""

    name: str
    rules: list[Rule]
    changed: str = ""  # One of the request's rights, or EVERYTHING; or the first of two ACLs.
    way: str = ""  # How he holds it; or the second ACL.

    def key(self, version: int) -> Key:
        """Where the answer to him is among those of the request."""
        return version, self.changed, self.way


def users_with_pairs(name: str, symbol: str) -> Iterator[User]:
    """One for each two ACLs on a topic, in all places: what is left of the first by the second?"""
    rules = {f"{sign}{operation}:{place}": Rule(operation, symbol, place, permission)
             for sign, permission in (("+", ALLOW), ("-", DENY))
             for operation in ("Describe", "Write", "All") for place in PLACES}
    for number, (one, other) in enumerate(itertools.combinations(rules, 2)):
        yield User(f"{name}-pair-{number}", [rules[one], rules[other]], one, other)


class RightsCase(Case):
    """A request, the rights that it needs, and the answers to each user."""

    def __init__(self, file: pathlib.Path, of: Case) -> None:
        """`of`: the API's file in cases/."""
        super().__init__(of.api, file)
        self.name, self.stem = file.stem, of.file.stem
        lines = self.written.split("\n")
        self.rights = [Rule(operation, symbol) for line in lines if line.startswith("may ")
                       for operation, symbol in [line.split()[1:]]]
        self.pairs = "pairs" in lines
        self.requests = self.requests or of.requests[:1]
        self.changes, self.last = of.changes, of.last
        self.versions = {version for line in lines if line.startswith("versions ")
                         for version in versions_in(line.split()[1])}

    def has_failed(self, answer: Any) -> bool:
        """Other errors may be what the request is about."""
        return not REFUSALS.isdisjoint(errors_in(answer))

    def asked(self, key: Key) -> str:
        return f"{self.name} {super().asked(key)}"

    def can_be(self, right: Rule, way: str) -> bool:
        """Whether anybody holds the right in this way."""
        if way in FOR_ALL:
            return right.symbol.removeprefix("$") in NEVER_SHARED
        return (way,) not in self.left_out and (way, right.resource) != ("any-name", CLUSTER)

    def users(self) -> Iterator[User]:
        """All who send the request."""
        yield User(self.name, self.rights)
        for number, right in enumerate(self.rights, 1):
            others = [one for one in self.rights if one != right]
            for way in WAYS:
                if self.can_be(right, way):
                    yield User(f"{self.name}-{number}-{way}", others + rules_for(right, way),
                               f"{right.operation} {right.symbol}", way)
        if len(self.rights) > 1:
            yield User(f"{self.name}-{NONE}", [], EVERYTHING, NONE)
        if self.pairs:
            yield from users_with_pairs(self.name, self.rights[0].symbol)


def brief(tree: Any) -> Any:
    """An answer in which lists of settings are only there or not: cases/ has what they say."""
    if isinstance(tree, dict):
        return {name: "~settings" if name == "Configs" and part else brief(part)
                for name, part in tree.items()}
    return [brief(part) for part in tree] if isinstance(tree, list) else tree


def rights_cases(cases: list[Case]) -> list[RightsCase]:
    """The files about the APIs of `cases`."""
    by_stem = {case.file.stem: case for case in cases}
    return [RightsCase(file, by_stem[stem]) for file in sorted(FOLDER.glob("*.txt"))
            if (stem := file.stem.partition("-")[0]) in by_stem]
