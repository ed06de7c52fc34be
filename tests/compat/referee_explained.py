"""Why some answers differ from Apache Kafka's: referee_explained.toml, and the page made of it.

An entry is for the answers of `api` (a name, a list, or "*") in `versions` to requests that are
unlike the valid one in `when` ("FIELD VALUE", a list, or empty: any), or are sent by the users of a
file in rights/ ("FILE RIGHT WAY"). It explains that `field` of the answer is `kafka` there and
`ours` here (a value or a list). All but versions may hold `*` for any text.
"""
import fnmatch
import pathlib
import re
import tomllib
from typing import Any

from compat.referee_cases import Key, Recorded, spans, versions_in
from harness.kafka import KAFKA, schema

HERE = pathlib.Path(__file__).resolve().parent
DATA = HERE / "referee_explained.toml"
PAGE = HERE / "DIFFERENCES.md"
BEGIN, END = "<!-- Written by tests/compat/referee --table. -->\n", "<!-- End -->\n"
Entry = dict[str, Any]
OWN_KEYS = 31000  # From here on requests are Quorate's own, and never advertised.


def served() -> dict[str, schema.Schema]:
    """The APIs that clients are offered, by the names of their files."""
    files = sorted((pathlib.Path(KAFKA) / "schemas").glob("*.schema"))
    parsed = {file.stem: schema.parse(file.read_text(encoding="utf-8")) for file in files}
    return {stem: of for stem, of in parsed.items() if of.kind == "api" and of.key < OWN_KEYS}


def listed(entry: Entry, key: str) -> list[str]:
    """What an entry has for `key`: one text, several, or none."""
    value = entry.get(key, [])
    return value if isinstance(value, list) else [value]


def matches(pattern: Any, text: Any) -> bool:
    """Whether the text fits; brackets have no meaning of their own."""
    escaped = str(pattern).replace("[", "[[]")
    return fnmatch.fnmatchcase(str(text), escaped)


class Reasons:
    """The entries, and which of them were needed."""

    def __init__(self) -> None:
        self.entries: list[Entry] = tomllib.loads(
            DATA.read_text(encoding="utf-8")).get("difference", [])
        self.used = set[int]()

    def explain(self, case: Recorded, key: Key, field: str, kafka: Any, ours: Any) -> bool:
        """Whether an entry gives the reason for this difference."""
        version, asked = key[0], case.asked(key)
        for number, entry in enumerate(self.entries):
            if ({case.api, "*"} & set(listed(entry, "api"))
                    and ("versions" not in entry or version in versions_in(entry["versions"]))
                    and any(matches(when, asked) for when in listed(entry, "when") or ["*"])
                    and matches(entry["field"], field)
                    and any(matches(one, kafka) for one in listed(entry, "kafka"))
                    and any(matches(one, ours) for one in listed(entry, "ours"))):
                self.used.add(number)
                return True
        return False

    def unused(self) -> list[Entry]:
        return [entry for number, entry in enumerate(self.entries) if number not in self.used]


def table() -> str:
    """What the page says of APIs and differences."""
    out = ["## APIs\n", "| API | Key | Versions |", "|---|---|---|"]
    for of in sorted(served().values(), key=lambda of: int(of.key)):
        first, last = of.advertise
        out.append(f"| {of.name} | {of.key} | {spans(list(range(first, last + 1)))[1:]} |")
    out += ["", "## Differences\n",
            "| API | Versions | Request | Response field | Apache Kafka | Quorate | Reason |",
            "|---|---|---|---|---|---|---|"]
    for entry in Reasons().entries:
        apis = "all" if entry["api"] == "*" else ", ".join(listed(entry, "api"))
        apis = apis.replace("Logins", "SASL exchange").replace("Conversations", "request sequence")
        word = error_name if entry["field"].endswith("ErrorCode") else shown
        values = [", ".join(map(word, listed(entry, of))) for of in ("kafka", "ours")]
        cells = [apis, entry.get("versions", "all"), ", ".join(map(code, listed(entry, "when"))),
                 code(entry["field"]), *values, entry["reason"]]
        out.append("| " + " | ".join(cells) + " |")
    return "\n".join(out) + "\n"


def code(text: str) -> str:
    return f"`{text}`" if text else ""


def shown(value: Any) -> str:
    words = {"*": "any", "default": "empty", "~text": "text", "no answer*": "no response",
             "there": "present", "missing": "absent"}
    return words.get(str(value), code(str(value)))


def error_name(number: str) -> str:
    """An error code as Kafka's documentation spells it."""
    text = (pathlib.Path(KAFKA) / "error.h").read_text(encoding="utf-8")
    found = re.search(rf"\bk(\w+) = {re.escape(number)},", text)
    return schema.snake_case(found[1]).upper() if found else shown(number)


def page() -> str:
    """The page as it should be."""
    before, _, rest = PAGE.read_text(encoding="utf-8").partition(BEGIN)
    return before + BEGIN + "\n" + table() + "\n" + END + rest.partition(END)[2]
