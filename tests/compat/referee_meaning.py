"""What an answer means: names for ids, defaults left out, lists by key, classes for the rest.

Trees of dictionaries, lists and plain values. Two recordings of the same question show what
differs from run to run; of such a value only its class is kept ("~text"), or nothing ("~").
"""
import re
import struct
import time
from collections.abc import Iterator
from typing import Any

from compat.referee_ask import Question
from compat.referee_cases import errors_in
from compat.referee_states import Scope, World
from harness.kafka import Fields, api, default_of, schema, within

LEFT_OUT = {"ThrottleTimeMs"}
# Each server has its own.
WORDING = {"ErrorMessage", "BatchIndexErrorMessage", "Documentation", "AcknowledgeErrorMessage",
           "StatusDetail"}
KEYS = ("ApiKey", "Name", "Topic", "TopicName", "PartitionIndex", "Partition", "Index",
        "GroupId", "MemberId", "Key", "NodeId", "BrokerId", "ReplicaId", "ResourceType",
        "ResourceName", "BatchIndex", "EntityType", "EntityName", "PrincipalName", "SubtopologyId",
        "StatusCode")
TOKEN_TIME = re.compile(r"(Issue|Expiry|Max)Timestamp(Ms)?")
UNFORESEEN = -1  # Of an exception that Kafka's handler did not expect.
# What a server makes of a name: another id behind it for each member.
MEMBER = re.compile(r"(.*?)-([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|[\w-]{22})")
CLASSES = {int: "~number", str: "~text"}


class Default:
    """Stands for a field that has its default, or is not there in this version."""

    def __repr__(self) -> str:
        return "default"


DEFAULT = Default()


def is_extension(field: schema.Field) -> bool:
    """Whether Quorate has added the field to an API of the share coordinator, for its brokers."""
    return field.tag is not None and field.name in (
        "StateEpoch", "WasMissing", "CheckedEpoch", "ValidEnd", "HasLeader", "History")


class Reader:
    """Reads answers to one request; topics and groups of others are not seen."""

    def __init__(self, world: World, scope: Scope) -> None:
        self.world, self.scopes = world, (scope, scope[:1])

    def meaning(self, question: Question) -> Any:
        if isinstance(question.answer, str):
            return question.answer
        message = api(question.api).messages[1]
        return self.fields(message, question.version, question.answer)

    def fields(self, message: schema.Struct, version: int, answer: Fields) -> Fields:
        out = {}
        for field in message.fields:
            if not within(field.versions, version) or field.name in LEFT_OUT or is_extension(field):
                continue
            value = answer[field.name]
            if value == default_of(field) and type(value) is type(default_of(field)):
                continue
            if field.is_array and value is not None:
                parts = [self.one(field, version, part) for part in value
                         if not self.is_foreign(part)]
                if field.struct:
                    parts.sort(key=key_of)
                if parts or not value:
                    out[field.name] = parts
            else:
                out[field.name] = self.one(field, version, value)
        return out

    def is_foreign(self, part: Any) -> bool:
        """Whether a list's element is about a topic or group of another request."""
        values = part.values() if isinstance(part, dict) else [part]
        owners = [self.owner(value) for value in values]
        return any(owner and owner[0] not in self.scopes for owner in owners)

    def owner(self, value: Any) -> tuple[Scope, str] | None:
        text = value.hex() if isinstance(value, bytes) and len(value) == 16 else value
        return self.world.owners.get(text) if isinstance(text, str) else None

    def one(self, field: schema.Field, version: int, value: Any) -> Any:
        """A value that is no array."""
        if value is None:
            return None
        if field.struct:
            return self.fields(field.struct, version, value)
        if field.type == "uuid":
            known = self.owner(value)
            return f"${known[1]}.id" if known else "none" if value == bytes(16) else "~id"
        if field.type == "records":
            return batches(value)
        if field.name == "Hmac":
            return f"~{len(value)} bytes"
        if field.type == "int64" and value > 0 and TOKEN_TIME.fullmatch(field.name):
            return f"~in {round((value / 1000 - time.time()) / 3600)} h"
        if isinstance(value, bytes):
            return value.decode("latin-1").encode("unicode_escape").decode()
        if isinstance(value, str):
            return self.text(field.name, value)
        if field.name == "ProducerId" and value >= 0:
            return "~id"
        if field.name in ("TotalBytes", "UsableBytes") and value > 0:
            return "~of the disk"
        if field.name == "Port" and value in self.world.ports:
            return "$port"
        return value

    def text(self, name: str, value: str) -> str:
        if name in WORDING:
            return "~text" if value else ""
        known = self.owner(value)
        if known:
            return f"${known[1]}"
        if value == self.world.cluster.cluster_id:
            return "$cluster"
        given = MEMBER.fullmatch(value) if name in ("MemberId", "Leader") else None
        if given:
            return f"{given[1]}-~id"
        return value if len(value) < 1000 else f"~{len(value)} characters"


def batches(data: bytes) -> str:
    """`first offset..last offset@epoch` of each batch in the records of a fetch."""
    out, at = [], 0
    while at + 61 <= len(data):
        offset, size, epoch = struct.unpack_from(">qii", data, at)
        (last,) = struct.unpack_from(">i", data, at + 23)
        if at + 12 + size > len(data):
            break
        out.append(f"{offset}..{offset + last}@{epoch}")
        at += 12 + size
    return " ".join(out + ["and a part"] * (at < len(data)))


def key_of(part: Any) -> list[str]:
    """What an element of a list is about."""
    if not isinstance(part, dict):
        return [f"{part:020}" if isinstance(part, int) else str(part)]
    if "Entity" in part:
        return [word for component in part["Entity"] for word in key_of(component)]
    found = [f"{part[name]:020}" if isinstance(part[name], int) else str(part[name])
             for name in KEYS if part.get(name) is not None]
    return found or [str(part.get("TopicId", ""))]


def common(one: Any, other: Any) -> Any:
    """What two recordings of the same answer agree on."""
    if type(one) is type(other) and one == other:
        return one
    if isinstance(one, dict) and isinstance(other, dict):
        return {name: common(one.get(name), other.get(name)) for name in {**one, **other}}
    if isinstance(one, list) and isinstance(other, list) and len(one) == len(other):
        return [common(a, b) for a, b in zip(one, other, strict=True)]
    if type(one) is type(other) and one and other and (one > 0 if type(one) is int else True):
        return CLASSES.get(type(one), "~")
    return "~"


def fits(recorded: Any, seen: Any) -> bool:
    """Whether a plain value is what was recorded."""
    if seen is recorded:
        return True
    if recorded == "~":
        return True
    if recorded == "~number":
        return type(seen) is int and seen > 0
    if recorded == "~text":
        return isinstance(seen, str) and seen != ""
    return type(recorded) is type(seen) and recorded == seen


def differences(recorded: Any, seen: Any, path: str = "") -> Iterator[tuple[str, Any, Any]]:
    """Each (field, Kafka's value, ours). A different error explains all that stands beside it."""
    if not path and UNFORESEEN in errors_in(recorded):
        if recorded != seen:  # What else is in the answer is as it fell out.
            yield "ErrorCode", UNFORESEEN, errors_in(seen)[0] if errors_in(seen) else 0
    elif isinstance(recorded, dict) and isinstance(seen, dict):
        if not fits(recorded.get("ErrorCode"), seen.get("ErrorCode")):
            yield f"{path}ErrorCode", recorded.get("ErrorCode", 0), seen.get("ErrorCode", 0)
            return
        for name in {**recorded, **seen}:
            yield from differences(recorded.get(name, DEFAULT), seen.get(name, DEFAULT),
                                   f"{path}{name}.")
    elif isinstance(recorded, list) and isinstance(seen, list):
        yield from between_lists(recorded, seen, path)
    elif not fits(recorded, seen):
        yield path.rstrip("."), recorded, seen


def between_lists(recorded: list[Any], seen: list[Any],
                  path: str) -> Iterator[tuple[str, Any, Any]]:
    """By key; elements with the same key in their order."""
    if not all(isinstance(part, dict) for part in recorded + seen):
        if len(recorded) != len(seen) or not all(map(fits, recorded, seen)):
            yield path.rstrip("."), recorded, seen
        return
    path = path.rstrip(".")
    ours: dict[str, list[Any]] = {}
    for part in seen:
        ours.setdefault(short(part), []).append(part)
    for part in recorded:
        same = ours.get(short(part))
        if same:
            yield from differences(part, same.pop(0), f"{path}({short(part)}).")
        else:
            yield f"{path}({short(part)})", "there", "missing"
    for left in ours.values():
        for part in left:
            yield f"{path}({short(part)})", "missing", "there"


def short(part: Fields) -> str:
    """An element as its key."""
    return " ".join(word.lstrip("0") or "0" for word in key_of(part))
