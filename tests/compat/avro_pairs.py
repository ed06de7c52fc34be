"""Generates an Avro schema and a changed version of it from a seed.

A schema is a graph of Types, in which all uses of a named type are one object. It is spelled out
only after the changes, so names, namespaces and defaults are always valid.
"""
import copy
import dataclasses
import json
import random

_PRIMITIVES = {"null": None, "boolean": True, "int": -7, "long": 2**40, "float": 1.5,
               "double": 2.5e-9, "bytes": "\u00ff\u0000", "string": "caf\u00e9 \"\n"}
_LOGICAL = {
    "int": [{"logicalType": "date"}, {"logicalType": "time-millis"}],
    "long": [{"logicalType": "timestamp-millis"}, {"logicalType": "local-timestamp-micros"}],
    "bytes": [{"logicalType": "decimal", "precision": 9, "scale": 2},
              {"logicalType": "decimal", "precision": 30, "scale": 4}],
    "string": [{"logicalType": "uuid"}, {"avro.java.string": "String"}],
    "fixed": [{"logicalType": "decimal", "precision": 4, "scale": 1}, {"logicalType": "duration"}],
}
_RELATED = [["int", "long", "float", "double"], ["bytes", "string"]]
_NAMESPACES = ["shop", "shop", "shop", "shop.billing", "other"]
_NAMED = ("record", "enum", "fixed")
_NO_VALUE = object()


@dataclasses.dataclass(eq=False)
class Field:
    name: str
    type: "Type"
    has_default: bool
    aliases: list = dataclasses.field(default_factory=list)


@dataclasses.dataclass(eq=False)
class Type:
    kind: str
    name: str = ""  # The full name.
    aliases: list = dataclasses.field(default_factory=list)
    members: list = dataclasses.field(default_factory=list)  # Fields, symbols or inner types.
    attributes: dict = dataclasses.field(default_factory=dict)

    def inner(self):
        if self.kind == "record":
            return [field.type for field in self.members]
        return [] if self.kind == "enum" else self.members


def _reachable(root):
    found = [root]
    for outer in found:
        found += [inner for inner in dict.fromkeys(outer.inner()) if inner not in found]
    return found


def _branches(union):
    """The members of a union that Avro allows: no unions, and each name or kind once."""
    flat = [branch for member in union.members
            for branch in (_branches(member) if member.kind == "union" else [member])]
    return list({branch.name or branch.kind: branch for branch in flat}.values())


def _value(of):
    """A default for a type, or _NO_VALUE if it has a recursive record, which Java cannot parse."""
    if of.kind == "record":
        if any(of in inner.inner() for inner in _reachable(of)):
            return _NO_VALUE
        fields = {field.name: _value(field.type) for field in of.members}
        return _NO_VALUE if _NO_VALUE in fields.values() else fields
    if of.kind == "union":
        return _value(_branches(of)[0])
    if of.kind == "enum":
        return of.members[0]
    if of.kind == "fixed":
        return "\u0001" * of.attributes["size"]
    return {"array": [], "map": {}, **_PRIMITIVES}[of.kind]


class _Generator:
    def __init__(self, seed):
        self.random = random.Random(seed)
        self.named = []
        self.count = 0
        self.namespaces = [""] if self.chance(0.2) else _NAMESPACES

    def chance(self, probability):
        return self.random.random() < probability

    def word(self, prefix):
        self.count += 1
        return f"{prefix}{self.count}"

    def full_name(self, name):
        return f"{self.random.choice(self.namespaces)}.{name}".lstrip(".")

    def field(self, depth):
        return Field(self.word("f"), self.type(depth), self.chance(0.4))

    def type(self, depth, kind=None):
        kind = kind or self.random.choice(
            ["primitive"] * 4 + ["enum", "fixed", "known"]
            + ["record", "union", "union", "array", "map"] * (depth > 0))
        if kind == "known" and self.named:
            return Type("union", members=[Type("null"), self.random.choice(self.named)])
        if kind in ("primitive", "known"):
            kind = self.random.choice(list(_PRIMITIVES))
        made = Type(kind)
        if kind in _LOGICAL and self.chance(0.3):
            made.attributes.update(self.random.choice(_LOGICAL[kind]))
        if kind in _NAMED:
            made.name = self.full_name(self.word(kind.title()))
            self.named.append(made)
            if self.chance(0.2):
                made.attributes.update({"owner": {"team": 1.0e7}, "doc": "Text."})
        count = self.random.randint(1, 4)
        if kind == "record":
            made.members = [self.field(depth - 1) for _ in range(count)]
        elif kind == "enum":
            made.members = [self.word("S") for _ in range(count)]
            if self.chance(0.3):
                made.attributes["default"] = made.members[0]
        elif kind == "fixed":
            made.attributes["size"] = self.random.choice([2, 4, 12])
        elif kind not in _PRIMITIVES:
            made.members = [self.type(depth - 1) for _ in range(count if kind == "union" else 1)]
        return made

    def changed(self, old):
        """Changes a type in place or not, and returns what replaces it at one use."""
        roll = self.random.random()
        if roll < 0.05:
            return self.type(1)
        if roll < 0.15:
            return Type("union", members=self.random.sample([old, self.type(0)], 2))
        if old.kind in _NAMED and roll < 0.4:
            return self.renamed(old)
        if old.kind in _PRIMITIVES:
            related = next((group for group in _RELATED if old.kind in group), list(_PRIMITIVES))
            return self.type(0, self.random.choice(related))
        if old.kind == "union" and roll < 0.3:
            return self.random.choice(old.members)
        if old.kind in ("array", "map"):
            old.members = [self.changed(old.members[0])]
        elif old.kind == "fixed":
            old.attributes["size"] = self.random.choice([2, 4, 12])
        elif old.kind == "record" and roll < 0.6:
            self.change_field(old)
        else:
            self.change_members(old)
        return old

    def renamed(self, old):
        """Renames a type or moves it to another namespace, or puts a twin beside it in a union."""
        new = old
        if self.chance(0.25):
            new = Type(old.kind, old.name, [], copy.copy(old.members), dict(old.attributes))
            if new.kind != "fixed":
                self.change_members(new)
        if self.chance(0.6):
            new.aliases.append(old.name if self.chance(0.7) else old.name.rpartition(".")[2])
        if self.chance(0.4) and "." in old.name:
            new.name = f"{self.word('moved')}.{old.name.rpartition('.')[2]}"
        else:
            new.name = self.full_name(self.word("Renamed"))
        return new if new is old else Type("union", members=self.random.sample([old, new], 2))

    def change_field(self, record):
        field = self.random.choice(record.members)
        if self.chance(0.2):
            field.has_default = not field.has_default
            return
        if self.chance(0.7):
            field.aliases.append(field.name)
        field.name = self.word("g")

    def change_members(self, of):
        self.random.shuffle(of.members)
        if self.chance(0.4) and len(of.members) > 1:
            of.members.pop()
        elif self.chance(0.8):
            of.members.append(self.word("S") if of.kind == "enum"
                              else self.field(1) if of.kind == "record" else self.type(1))
        if of.kind == "enum":
            of.attributes.pop("default", None)
            if self.chance(0.4):
                of.attributes["default"] = of.members[0]

    def change_somewhere(self, root):
        """Returns the root after one change at a random use of a type."""
        uses = [(outer, index) for outer in _reachable(root) for index in range(len(outer.inner()))]
        if not uses or self.chance(0.2):
            return self.changed(root)
        outer, index = self.random.choice(uses)
        if outer.kind == "record":
            field = outer.members[index]
            field.type = self.changed(field.type)
        else:
            old = outer.members[index]
            new = self.changed(old)
            outer.members = [new if member is old else member for member in outer.members]
        return root

    def spell(self, of, space, defined):
        """Returns a type as JSON, and chooses among the spellings of its name."""
        if of.kind == "union":
            return [self.spell(branch, space, defined) for branch in _branches(of)]
        own_space, _, name = of.name.rpartition(".")
        if of in defined:
            return name if own_space == space and self.chance(0.7) else of.name
        text = {"type": of.kind, **of.attributes}
        if of.kind in _NAMED:
            defined.add(of)
            if own_space == space and self.chance(0.7):
                text["name"] = name
            else:
                text |= self.random.choice([{"name": of.name},
                                            {"name": name, "namespace": own_space}])
            if of.aliases:
                text["aliases"] = of.aliases
        if of.kind == "record":
            text["fields"] = [self.spell_field(field, own_space, defined) for field in of.members]
        elif of.kind == "enum":
            text["symbols"] = of.members
        elif of.members:
            key = "items" if of.kind == "array" else "values"
            text[key] = self.spell(of.members[0], space, defined)
        return of.kind if len(text) == 1 and self.chance(0.9) else text

    def spell_field(self, field, space, defined):
        text = {"name": field.name, "type": self.spell(field.type, space, defined)}
        if field.aliases:
            text["aliases"] = field.aliases
        if field.has_default and (value := _value(field.type)) is not _NO_VALUE:
            text["default"] = value
        if self.chance(0.05):
            text |= {"order": "descending", "doc": "Text.", "pii": True}
        return text


def pair(seed):
    """Returns the texts of an old and a new schema. The same seed gives the same texts."""
    generator = _Generator(seed)
    root = generator.type(3, "record" if generator.chance(0.85) else None)
    old = json.dumps(generator.spell(root, "", set()))
    for _ in range(generator.random.choice([1, 1, 2, 2, 3, 5])):
        root = generator.change_somewhere(root)
    return old, json.dumps(generator.spell(root, "", set()))
