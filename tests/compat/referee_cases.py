"""One file an API: a valid request, written by hand, and what Apache Kafka answered to it and to
all the shapes made from it, written by `referee --record`.

    # What the API is for.
    changes                       if a request alters the topic or group it names
    last                          if it alters what all others share
    authenticated                 if a super user sends it over SASL
    with $stable                  what has to be there without being named by the request
    not Listeners.Name empty: REASON    a field and a value that are left out
    {"Topics": ...}               the request, for all versions at once; a further one if need be

    == Apache Kafka 4.4.0
    v1-11 {"Topics": ...}         the answer's meaning, without what has its default
    Topics.Partitions.Timestamp   a field of the request, with other values in it:
      v1-11 -1 0 = {"Topics.0.Partitions.0.Offset": 5}    what differs then; "-" is left out
"""
import collections
import copy
import json
import pathlib
from typing import Any

from harness.kafka import Fields, schema

FOLDER = pathlib.Path(__file__).resolve().parent / "cases"
HEADING = "== Apache Kafka "
Key = tuple[int, str, str]  # Version, field, kind.
GONE = "-"


def case_file(api: str) -> pathlib.Path:
    return FOLDER / (schema.snake_case(api) + ".txt")


class Recorded:
    """Questions, and what Apache Kafka answered to them: trees by Key."""

    api: str
    name: str
    answers: dict[Key, Any]

    def asked(self, key: Key) -> str:
        """What is special about a question, for the explanations."""
        return f"{key[1]} {key[2]}"

    def has_failed(self, answer: Any) -> bool:
        """Whether the valid request got an answer that it should not get."""
        return bool(errors_in(answer))

    def record(self, kafka: str, answers: dict[Key, Any]) -> None:
        """Writes what this version of Apache Kafka answered."""
        raise NotImplementedError


class Case(Recorded):
    """An API's requests and its recorded answers."""

    def __init__(self, api: str, file: pathlib.Path | None = None) -> None:
        self.api = self.name = api
        self.file = file or case_file(api)
        self.written, _, recorded = self.file.read_text(encoding="utf-8").partition(HEADING)
        lines = [line for line in self.written.split("\n") if not line.startswith("#")]
        self.changes, self.last = "changes" in lines, "last" in lines
        self.authenticated = "authenticated" in lines
        self.needs = [word for line in lines if line.startswith("with ") for word in line.split()]
        self.left_out = {tuple(line.split(":")[0].split()[1:]) for line in lines
                         if line.startswith("not ")}
        text = "\n".join(line for line in lines if not line[:1].isalpha()).strip()
        self.requests: list[Fields] = []
        while text:
            request, end = json.JSONDecoder().raw_decode(text)
            self.requests.append(request)
            text = text[end:].strip()
        self.kafka, _, lines_of_answers = recorded.partition("\n")
        self.answers = dict(parsed(lines_of_answers.split("\n")))

    def record(self, kafka: str, answers: dict[Key, Any]) -> None:
        text = self.written.rstrip() + f"\n\n{HEADING}{kafka}\n" + "\n".join(lines_for(answers))
        self.file.write_text(text + "\n", encoding="utf-8")


def errors_in(tree: Any) -> list[int]:
    """All error codes of an answer but 0."""
    if isinstance(tree, dict):
        own = [tree["ErrorCode"]] if "ErrorCode" in tree else []
        return own + [code for part in tree.values() for code in errors_in(part)]
    return [code for part in tree for code in errors_in(part)] if isinstance(tree, list) else []


def lines_for(answers: dict[Key, Any]) -> list[str]:
    """The recorded part of a file."""
    valid = {version: tree for (version, field, kind), tree in answers.items()
             if not field and not kind}
    out = [f"{spans(versions)} {text}" for text, versions in grouped(
        (dumped(tree), version) for version, tree in valid.items()).items()]
    fields = collections.defaultdict(list)
    for (version, field, kind), tree in answers.items():
        if field or kind:
            change = dumped(difference(valid[version], tree))
            fields[field or "(another request)"].append(((kind, change), version))
    for field, found in fields.items():
        out.append(field)
        kinds = grouped(((spans(versions), change), kind)
                        for (kind, change), versions in grouped(found).items())
        out += [f"  {versions} {' '.join(names)} = {change}"
                for (versions, change), names in kinds.items()]
    return out


def parsed(lines: list[str]) -> Any:
    """The reverse of lines_for: each Key with its tree."""
    valid: dict[int, Any] = {}
    field = ""
    for line in filter(None, lines):
        if line.startswith("  "):
            head, _, change = line.partition(" = ")
            versions, *kinds = head.split()
            for version in versions_in(versions):
                for kind in kinds:
                    yield (version, field, kind), patched(valid[version], json.loads(change))
        elif line.startswith("v"):
            versions, _, text = line.partition(" ")
            for version in versions_in(versions):
                valid[version] = json.loads(text)
                yield (version, "", ""), valid[version]
        else:
            field = "" if line.startswith("(") else line


def grouped(pairs: Any) -> dict[Any, list[Any]]:
    out = collections.defaultdict(list)
    for key, value in pairs:
        out[key].append(value)
    return out


def dumped(tree: Any) -> str:
    return json.dumps(tree, ensure_ascii=False)


def spans(versions: list[int]) -> str:
    """[1, 2, 3, 5] is "v1-3,5"."""
    parts: list[list[int]] = []
    for version in sorted(versions):
        if parts and parts[-1][-1] == version - 1:
            parts[-1].append(version)
        else:
            parts.append([version])
    return "v" + ",".join(f"{p[0]}-{p[-1]}" if len(p) > 1 else str(p[0]) for p in parts)


def versions_in(text: str) -> list[int]:
    """The reverse of spans."""
    out: list[int] = []
    for part in text.lstrip("v").split(","):
        first, _, last = part.partition("-")
        out += range(int(first), int(last or first) + 1)
    return out


def difference(valid: Any, tree: Any, path: str = "") -> Fields:
    """What to change in `valid` to get `tree`, by path."""
    if isinstance(valid, dict) and isinstance(tree, dict):
        out = {path + name: GONE for name in valid if name not in tree}
        for name, value in tree.items():
            out |= difference(valid[name], value, f"{path}{name}.") if name in valid else {
                path + name: value}
        return out
    if isinstance(valid, list) and isinstance(tree, list) and len(valid) == len(tree):
        out = {}
        for i, value in enumerate(tree):
            out |= difference(valid[i], value, f"{path}{i}.")
        return out
    return {} if type(valid) is type(tree) and valid == tree else {path.rstrip("."): tree}


def patched(valid: Any, change: Fields) -> Any:
    """The reverse of difference."""
    if "" in change:
        return change[""]
    out = copy.deepcopy(valid)
    for path, value in change.items():
        *steps, last = path.split(".")
        at = out
        for step in steps:
            at = at[int(step) if isinstance(at, list) else step]
        if isinstance(at, list):
            at[int(last)] = value
        elif value == GONE:
            del at[last]
        else:
            at[last] = value
    return out
