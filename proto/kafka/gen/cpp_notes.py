"""Emits what the schemas say of APIs beside their messages: api_list.inc, api_notes.inc."""
from collections.abc import Iterator

from cpp import GENERATED
from schema import Schema


def apis_by_key(schemas: list[Schema]) -> list[Schema]:
    return sorted((s for s in schemas if s.kind == "api"), key=lambda s: s.key)


def api_list(schemas: list[Schema]) -> str:
    """The source of api_list.inc: one line for each API, by key."""
    lines = [f"QUORATE_API({s.name}, {s.key})" for s in apis_by_key(schemas)]
    return "\n".join([GENERATED] + lines + [""])


def last(versions: tuple[int, int], schema: Schema) -> int:
    """A range that ends with the API's also holds for its later versions."""
    return 32767 if versions[1] == schema.versions[1] else versions[1]


def rows(schema: Schema) -> Iterator[tuple[str, tuple[object, ...]]]:
    """(table, row) of one API."""
    key, notes = "ApiKey::k" + schema.name, schema.notes
    for versions, request, response in notes.parts:
        yield "kParts", (key, versions[0], last(versions, schema), request, response)
    for versions, to, text in notes.examples:
        to = "Addressee::k" + to.capitalize()
        yield "kExamples", (key, to, versions[0], text)
    if notes.errors:
        yield "kExpected", (key, " ".join(notes.errors))
    for path, oddities, errors in notes.answers:
        yield "kAnswers", (key, path, oddities, errors)


def cell(value: object) -> str:
    plain = not isinstance(value, str) or value.startswith(("ApiKey::", "Addressee::"))
    return str(value) if plain else f'"{value}"'


def notes(schemas: list[Schema]) -> str:
    """The tables of api_notes.cc, by key."""
    tables = {"kParts": "PartsPlace", "kExamples": "ExampleRequest",
              "kExpected": "ExpectedErrors", "kAnswers": "FieldAnswers"}
    found = [row for schema in apis_by_key(schemas) for row in rows(schema)]
    lines = [GENERATED]
    for table, kind in tables.items():
        lines.append(f"constexpr {kind} {table}[] = {{")
        lines += [f"    {{{', '.join(map(cell, row))}}}," for name, row in found if name == table]
        lines.append("};")
    return "\n".join(lines + [""])
