"""Every request and answer that Quorate knows as a dictionary, by proto/kafka/schemas.

    with Client("127.0.0.1:9092") as client:
        answer = client.call("ListOffsets", 4, {"Topics": [...]})

Names are Kafka's. What is left out has its default; an answer has each field of its version.
"""
import functools
import os
import runpy
import socket
import struct
import types
from collections.abc import Callable
from typing import Any

HERE = os.path.dirname(os.path.abspath(__file__))
KAFKA = os.path.join(HERE, "..", "..", "proto", "kafka")
schema = types.SimpleNamespace(**runpy.run_path(os.path.join(KAFKA, "gen", "schema.py")))

Fields = dict[str, Any]
FORMATS = {"bool": "?", "int8": "b", "int16": "h", "uint16": "H", "int32": "i", "uint32": "I",
           "int64": "q", "float64": "d"}


@functools.cache
def api(name: str) -> schema.Schema:
    """The schema of an API, by its name as Kafka spells it."""
    path = os.path.join(KAFKA, "schemas", schema.snake_case(name) + ".schema")
    with open(path, encoding="utf-8") as file:
        return schema.parse(file.read())


def uvarint(number: int) -> bytes:
    out = b""
    while number > 127:
        out += bytes([number & 127 | 128])
        number >>= 7
    return out + bytes([number])


def default_of(field: schema.Field) -> Any:
    if field.default == "null":
        return None
    if field.is_array:
        return []
    if field.struct:
        return {}
    if field.type == "bool":
        return field.default == "true"
    if field.default is not None:
        return field.default if field.type == "string" else int(field.default, 0)
    return {"string": "", "bytes": b"", "records": None, "uuid": bytes(16)}.get(field.type, 0)


def within(versions: tuple[int, int] | None, version: int) -> bool:
    return versions is not None and versions[0] <= version <= versions[1]


class Coder:
    """What encoding and decoding share: a version, and whether it is a flexible one."""

    def __init__(self, version: int, flexible: bool) -> None:
        self.version, self.flexible = version, flexible


class Encoder(Coder):
    """Turns dictionaries into bytes."""

    def length(self, size: int | None, wide: bool) -> bytes:
        """`size` of what follows; None stands for null. Strings count in 16 bits, others in 32."""
        if self.flexible:
            return uvarint(0 if size is None else size + 1)
        return struct.pack(">i" if wide else ">h", -1 if size is None else size)

    def value(self, field: schema.Field, value: Any) -> bytes:
        """One field, which may be an array."""
        if not field.is_array:
            return self.one(field, value)
        if value is None:
            return self.length(None, wide=True)
        return self.length(len(value), wide=True) + b"".join(self.one(field, v) for v in value)

    def one(self, field: schema.Field, value: Any) -> bytes:
        if field.struct:
            there = b"" if field.is_array or field.nullable is None else b"\1"
            return b"\xff" if value is None else there + self.fields(field.struct, value)
        if field.type in FORMATS:
            return struct.pack(">" + FORMATS[field.type], value)
        if field.type == "uuid":
            return bytes(value)
        raw = value.encode() if isinstance(value, str) else value
        return self.length(None if raw is None else len(raw), field.type != "string") + (raw or b"")

    def fields(self, message: schema.Struct, values: Fields) -> bytes:
        """The fields of a structure; tagged ones only where they are given."""
        known = {field.name for field in message.fields if within(field.versions, self.version)}
        if set(values) - known:
            raise KeyError(f"{message.name} v{self.version} has no {set(values) - known}")
        out, tagged = b"", []
        for field in message.fields:
            if field.tag is not None and field.name in values:
                tagged.append((field.tag, self.value(field, values[field.name])))
            elif field.tag is None and field.name in known:
                out += self.value(field, values.get(field.name, default_of(field)))
        if self.flexible:
            out += uvarint(len(tagged))
            for tag, raw in sorted(tagged):
                out += uvarint(tag) + uvarint(len(raw)) + raw
        return out


class Decoder(Coder):
    """Turns bytes into dictionaries."""

    def __init__(self, version: int, flexible: bool, data: bytes) -> None:
        super().__init__(version, flexible)
        self.data, self.at = data, 0

    def take(self, size: int) -> bytes:
        if self.at + size > len(self.data):
            raise ValueError(f"the answer ends at byte {len(self.data)}, {size} more are needed")
        self.at += size
        return self.data[self.at - size:self.at]

    def uvarint(self) -> int:
        number = shift = 0
        while True:
            byte = self.take(1)[0]
            number |= (byte & 127) << shift
            if byte < 128:
                return number
            shift += 7

    def length(self, wide: bool) -> int | None:
        if self.flexible:
            size = self.uvarint() - 1
        else:
            size = struct.unpack(*((">i", self.take(4)) if wide else (">h", self.take(2))))[0]
        return None if size < 0 else size

    def value(self, field: schema.Field) -> Any:
        if not field.is_array:
            return self.one(field)
        size = self.length(wide=True)
        return None if size is None else [self.one(field) for _ in range(size)]

    def one(self, field: schema.Field) -> Any:
        if field.struct:
            if not field.is_array and field.nullable and self.take(1) == b"\xff":
                return None
            return self.fields(field.struct)
        if field.type in FORMATS:
            form = ">" + FORMATS[field.type]
            return struct.unpack(form, self.take(struct.calcsize(form)))[0]
        if field.type == "uuid":
            return self.take(16)
        size = self.length(wide=field.type != "string")
        raw = None if size is None else self.take(size)
        return raw.decode() if raw is not None and field.type == "string" else raw

    def fields(self, message: schema.Struct) -> Fields:
        """The fields of a structure; tags that the schema does not know are passed over."""
        here = [field for field in message.fields if within(field.versions, self.version)]
        out = {field.name: default_of(field) if field.tag is not None
               else self.value(field) for field in here}
        if self.flexible:
            out |= self.tags({field.tag: field for field in here if field.tag is not None})
        return out

    def tags(self, known: dict[int, schema.Field]) -> Fields:
        out = {}
        for _ in range(self.uvarint()):
            tag, size = self.uvarint(), self.uvarint()
            if tag in known:
                out[known[tag].name] = self.value(known[tag])
            else:
                self.take(size)
        return out


def is_flexible(of: schema.Schema, version: int) -> bool:
    return of.flexible is not None and version >= of.flexible


def frame(name: str, version: int, number: int, sender: str, request: Fields) -> bytes:
    """A request as it goes out; `sender` is the client's id, `number` comes back in the answer."""
    of = api(name)
    flexible = is_flexible(of, version)
    raw = sender.encode()
    head = struct.pack(">hhih", of.key, version, number, len(raw)) + raw
    body = Encoder(version, flexible).fields(of.messages[0], request)
    whole = head + (b"\0" if flexible else b"") + body
    return struct.pack(">i", len(whole)) + whole


def unframe(name: str, version: int, number: int, data: bytes) -> Fields:
    """The answer in `data`, the bytes behind a frame's length; it has to be to `number`."""
    of = api(name)
    flexible = is_flexible(of, version)
    answer = Decoder(version, flexible, data)
    (got,) = struct.unpack(">i", answer.take(4))
    if got != number:
        raise ValueError(f"an answer to request {got}, not {number}")
    if flexible and of.name != "ApiVersions":  # Whose header is as it was in version 0.
        answer.tags({})
    out = answer.fields(of.messages[1])
    if answer.at != len(answer.data):
        raise ValueError(f"{len(answer.data) - answer.at} bytes behind the answer {out}")
    return out


def quota_entry(entity: dict[str, str | None], **quotas: float | None) -> Fields:
    """An entry of AlterClientQuotas. None names the default entity, or removes a quota."""
    return {"Entity": [{"EntityType": kind, "EntityName": name} for kind, name in entity.items()],
            "Ops": [{"Key": key, "Value": value or 0, "Remove": value is None}
                    for key, value in quotas.items()]}


class Client:
    """One connection; requests go out and answers come in as they are asked for."""

    def __init__(self, address: str, timeout: float = 30, name: str = "by-hand") -> None:
        host, port = address.rsplit(":", 1)
        self.name, self.sent = name, 0
        self.socket = socket.create_connection((host, int(port)), timeout=timeout)

    def send(self, name: str, version: int, request: Fields) -> Callable[[], Fields]:
        """Sends a request; what is returned waits for its answer. Answers come in order."""
        self.sent += 1
        self.socket.sendall(frame(name, version, self.sent, self.name, request))
        return functools.partial(self.receive, name, version, self.sent)

    def receive(self, name: str, version: int, number: int) -> Fields:
        """The next answer, which has to be that of request `number`."""
        (size,) = struct.unpack(">i", self.exactly(4))
        return unframe(name, version, number, self.exactly(size))

    def exactly(self, size: int) -> bytes:
        data = bytearray()
        while len(data) < size:
            more = self.socket.recv(size - len(data))
            if not more:
                raise ConnectionError("closed by the server")
            data += more
        return bytes(data)

    def call(self, name: str, version: int, request: Fields) -> Fields:
        return self.send(name, version, request)()

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None,
                 trace: types.TracebackType | None) -> None:
        self.socket.close()
