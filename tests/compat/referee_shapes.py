"""From one valid request to many: each field at each kind of value, in each version.

What a request needs is named in it by symbols: `$full` is a topic with records, `$full.id` its id,
`$member` a group with a member (referee_states.py has them all). A symbol also says which other
values belong in its place: an empty topic, a deleted one, an epoch before.
"""
import copy
import dataclasses
from collections.abc import Iterator
from typing import Any

from compat.referee_consumers import CONSUMER_GROUPS
from compat.referee_meaning import is_extension
from compat.referee_new_groups import NEW_GROUPS, OTHER_TYPES
from compat.referee_security import TOKENS
from compat.referee_states import GROUPS, ODD_NAMES, RECORDS, TOPICS, TRANSACTIONS
from harness.kafka import Fields, default_of, schema, within

# Names that a Quorate node uses itself: topics, a directory, a file.
OWN_NAMES = ["__cluster_metadata", "__consumer_offsets", *ODD_NAMES]
INTEGERS = {
    "int8": [-1, 0, 1, 2, 3, 4, 8, 127],
    "int16": [-2, -1, 0, 1, 2, 32767],
    "uint16": [0, 1, 65535],
    "int32": [-2, -1, 0, 1, 2, 2**31 - 1],
    "uint32": [0, 1, 2**32 - 1],
    "int64": [-6, -5, -4, -3, -2, -1, 0, 1, 2**63 - 1],
}
FLOATS = ["-1", "0", "0.5", "1", "1e19", "inf", "nan"]
LONGEST = 32767

Path = tuple[str | int, ...]


@dataclasses.dataclass
class Shape:
    """A request that differs from the valid one in a single value."""

    api: str
    version: int
    field: str  # "" for the valid request itself.
    kind: str
    request: Fields  # With symbols.

    @property
    def key(self) -> tuple[int, str, str]:
        """Where its answer is among those of the API."""
        return self.version, self.field, self.kind


def restricted(message: schema.Struct, version: int, given: Fields) -> Fields:
    """What `version` has of a request that is written for all versions."""
    out = {}
    for field in message.fields:
        if field.name not in given or not within(field.versions, version):
            continue
        value = given[field.name]
        if field.struct and value is not None:
            value = ([restricted(field.struct, version, one) for one in value] if field.is_array
                     else restricted(field.struct, version, value))
        out[field.name] = value
    return out


def fields_of(message: schema.Struct, version: int, given: Fields,
              path: Path = ()) -> Iterator[tuple[Path, schema.Field, bool, Any]]:
    """Each field below `message`: its path, whether it is one element of an array, its value."""
    for field in message.fields:
        if not within(field.versions, version) or is_extension(field):
            continue
        here, value = (*path, field.name), given.get(field.name, default_of(field))
        yield here, field, False, value
        if field.is_array and value:
            here, value = (*here, 0), value[0]
            if not field.struct:
                yield here, field, True, value
        if field.struct and isinstance(value, dict):
            yield from fields_of(field.struct, version, value, here)


def kinds(field: schema.Field, element: bool, value: Any) -> Iterator[tuple[str, Any]]:
    """The values to try in place of `value`, each with its name."""
    if field.is_array and not element:
        yield "null", None
        yield "empty", []
        if value:
            yield "twice", [value[0], *value]
    elif field.struct:
        if value is not None and field.nullable:
            yield "null", None
    elif field.type == "bool":
        yield ("false", False) if value else ("true", True)
    elif field.type in INTEGERS:
        for number in INTEGERS[field.type]:
            yield str(number), number
        if isinstance(value, str):
            yield from ((value + step, value + step) for step in ("-1", "+1"))
    elif field.type == "float64":
        yield from ((text, float(text)) for text in FLOATS)
    elif field.type == "uuid":
        yield "none", bytes(16)
        yield "unknown", b"\7" * 16
    elif field.type == "string":
        yield from ((name, name) for name in (".", "..", *OWN_NAMES))
        if not isinstance(value, str) or not value.startswith("$"):
            yield "unknown", "unknown"
        yield from (("empty", ""), ("longest", "x" * LONGEST), ("null", None))
    else:
        yield from (("empty", b""), ("null", None), ("garbage", b"garbage"))
        if field.type == "records":
            yield from ((f"${name}", f"${name}") for name in RECORDS)
    yield from relatives(value)


def relatives(value: Any) -> Iterator[tuple[str, str]]:
    """Topics, groups and transactions in other states, where the value names one."""
    if not isinstance(value, str) or not value.startswith("$"):
        return
    state, _, attribute = value[1:].partition(".")
    if state in NEW_GROUPS and not attribute:
        yield from ((f"${other}", f"${other}") for other in (*NEW_GROUPS, *OTHER_TYPES))
    for states in (TOPICS, GROUPS, CONSUMER_GROUPS, TRANSACTIONS, TOKENS):
        if state in states and attribute in ("", "id", "hmac"):
            for other in states:
                symbol = f"${other}" + (f".{attribute}" if attribute else "")
                yield symbol, symbol


def changed(request: Fields, path: Path, value: Any) -> Fields:
    """A copy of `request` with another value at `path`."""
    out = copy.deepcopy(request)
    at: Any = out
    for i, step in enumerate(path[:-1]):
        if isinstance(step, str) and step not in at:
            at[step] = {}  # A structure that the request leaves at its defaults.
        at = at[step]
        assert at is not None, path[:i]
    at[path[-1]] = value
    return out


def same(one: Any, other: Any) -> bool:
    return type(one) is type(other) and one == other


def shapes_of(api: schema.Schema, version: int, requests: list[Fields]) -> Iterator[Shape]:
    """All shapes of one version; a later request adds those of its values that are new."""
    message = api.messages[0]
    seen: set[tuple[str, str]] = set()
    first: Fields = {}
    for number, written in enumerate(requests):
        request = restricted(message, version, written)
        if number and request == first:
            continue
        yield Shape(api.name, version, "", "" if number == 0 else f"request{number + 1}", request)
        for path, field, element, value in fields_of(message, version, request):
            name = ".".join(step for step in path if isinstance(step, str)) + "[0]" * element
            for kind, other in kinds(field, element, value):
                if (name, kind) not in seen and not same(other, value):
                    seen.add((name, kind))
                    yield Shape(api.name, version, name, kind, changed(request, path, other))
        first = first or request


def untried(message: schema.Struct, version: int, tried: set[str], path: str = "") -> Iterator[str]:
    """The fields of a version that no shape gives another value."""
    for field in message.fields:
        if not within(field.versions, version) or is_extension(field):
            continue
        if field.struct:
            yield from untried(field.struct, version, tried, f"{path}{field.name}.")
        elif not {path + field.name, f"{path}{field.name}[0]"} & tried:
            yield path + field.name
