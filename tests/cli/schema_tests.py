"""`quorate schema`, and records with schemas in `produce`, `consume` and the console."""
import html
import json
import pathlib
import re
import secrets
import subprocess

import pytest

from cli.support.kept_clusters import ended_at_last
from cli.support.kept_clusters import shell as run_script
from cli.support.requests import ask
from cli.support.secured import closed, do
from harness.command import BINARY, quorate
from harness.ports import free_port
from harness.registry import Registry, avro

ID = {"name": "id", "type": "long"}
FILES = {
    "order.avsc": avro("Order", ID, {"name": "note", "type": ["null", "string"], "default": None}),
    "order.proto": 'syntax = "proto3";\nmessage Order {\n  int32 id = 1;\n  string note = 2;\n}',
    "order.json": '{"type": "object", "properties": {"id": {"type": "integer"}}}'}
RECORD = '{"id":7,"note":"<b>\u00e4"}'


class Shell:
    """Commands against one node that serves a registry and a console."""

    def __init__(self, fixture, *settings, name="node"):
        self.registry, self.console = Registry(), free_port()
        self.node = fixture.node(name, extra=[
            *(settings or [self.registry.setting]),
            f"quorate.http.listener=127.0.0.1:{self.console}"]).start()
        self.directory = pathlib.Path(fixture.directory)

    def run(self, *words, code=0, stdin=""):
        ended, out, err = quorate(*words, "--bootstrap-server", self.node.address, stdin=stdin)
        assert ended == code, (words, out, err)
        return out if code == 0 else out + err

    def file(self, name, text, encoding="utf-8"):
        (self.directory / name).write_bytes(text.encode(encoding))
        return str(self.directory / name)

    def page(self, path):
        status, page = ask(self.console, path)
        assert status == 200, page
        return page


@pytest.fixture
def shell(fixture):
    return Shell(fixture)


def test_the_life_of_a_subject(shell):
    first = shell.file("first.avsc", avro("Order", ID))
    breaking = shell.file("breaking.avsc", avro("Order", ID, {"name": "tax", "type": "int"}))
    assert "does not exist" in shell.run("schema", "add", "o rders/1", first, "--dry-run")
    assert "not found" in shell.run("schema", "check", "o rders/1", first, "--strict", code=1)
    assert shell.run("schema", "list") == ""
    assert "as version 1" in shell.run("schema", "add", "o rders/1", first)
    for typo in "O rders/1", "o rdres/1":
        assert "'o rders/1' does" in shell.run("schema", "check", typo, breaking, code=1)
    assert "nothing was compared" in shell.run("schema", "check", "o rders/2", breaking, "--new")
    assert "nothing was compared" in shell.run("schema", "check", "payments", breaking)
    assert "already version 1" in shell.run("schema", "add", "o rders/1", "-",
                                            stdin=avro("Order", ID))
    assert "Order.tax" in shell.run("schema", "check", "o rders/1", breaking, "--strict", code=4)
    assert "Order.tax" in shell.run("schema", "add", "o rders/1", breaking, code=1)
    shell.run("schema", "compatibility", "o rders/1", "--set", "FORWARD")
    assert json.loads(shell.run("schema", "add", "o rders/1", breaking, "-o", "json"))["id"] == 2
    assert re.search(r"o rders/1</a><td>AVRO<[^>]*>2<[^>]*>2<td>FORWARD", shell.page("/schemas"))
    subject = "/schemas?subject=o%20rders%2F1"
    assert re.search("<ins>[^<]*tax", shell.page(subject))
    assert re.search("<del>[^<]*tax", shell.page(subject + "&version=1&from=2"))
    assert "Changes from" not in shell.page(subject + "&version=1")
    assert ask(shell.console, subject + "&from=9")[0] == 404
    assert shell.run("schema", "show", "--id", "1") == avro("Order", ID) + "\n"
    assert "--yes" in shell.run("schema", "delete", "o rders/1", code=1)
    shell.run("schema", "delete", "o rders/1", "--version", "2", "--yes")
    assert "deleted" in shell.run("schema", "list", "o rders/1", "--deleted")
    shell.run("schema", "delete", "", "--yes", code=2)
    shell.run("schema", "delete", "o rders/1", "--permanent", "--yes")
    assert "quorate schema list" in shell.run("schema", "show", "o rders/1", code=1)


def test_records_of_each_format_make_a_round_trip(shell):
    for name, text in FILES.items():
        shell.run("schema", "add", name, shell.file(name, text))
        saved = shell.file("saved-" + name, text.replace("\n", "\r\n"), "utf-16")
        assert "already" in shell.run("schema", "add", name, saved)
        shell.run("produce", "orders", "--subject", name, stdin=f"\ufeff{RECORD}\r\n\r\n")
        said = shell.run("produce", "orders", "--subject", name, stdin='\n{"id":[]}\n', code=1)
        assert "line 2" in said and "id" in said
    shell.run("produce", "orders", "--subject", "", stdin="plain\n", code=2)
    consume = ("consume", "orders", "--from-beginning", "-e", "--decode")
    assert shell.run(*consume) == f"{RECORD}\n" * 3
    assert shell.page("/topics/orders/messages").count(html.escape(RECORD)) == 3
    assert "order.proto" in shell.page("/schemas")
    assert "message Order" in shell.page("/schemas?subject=order.proto")

    subprocess.run([BINARY, "produce", "orders", "--bootstrap-server", shell.node.address],
                   input=b"plain\n\0\0\0\0\x63x\n\0\0\0\0\1\n", check=True)
    records = [json.loads(line) for line in shell.run(*consume, "-o", "jsonl").splitlines()]
    assert [one.get("value_json") for one in records] == [json.loads(RECORD)] * 3 + [None] * 3
    for record, reason in zip(records[3:], ("schema ID", "99 not found", "schema 1"), strict=True):
        assert reason in record["value_error"]
    assert "Schema 99 not found" in shell.page("/topics/orders/messages")


def test_keys_and_references(shell):
    shell.run("schema", "add", "id", shell.file("id.avsc", avro("Id", ID)))
    order = shell.file("order.avsc", avro("Order", {"name": "of", "type": "Id"}))
    shell.run("schema", "add", "order", order, "--reference", "Id=id")
    assert "reference" in shell.run("schema", "delete", "id", "--dry-run", code=1)
    shell.run("schema", "delete", "order", "--permanent", "--dry-run")
    line = '{"id":1}\t{"of":{"id":2}}\n'
    shell.run("produce", "t", "--subject", "order", "--key-subject", "id", "--property",
              "parse.key=true", stdin=line)
    assert shell.run("consume", "t", "--from-beginning", "-e", "--decode", "--property",
                     "print.key=true") == line


@pytest.mark.slow
def test_a_header_names_the_schema(shell):
    guid = shell.registry.do("POST", "/subjects/o/versions", {"schema": avro("Order", ID)})["guid"]
    header = b"\1" + bytes.fromhex(guid.replace("-", ""))
    line = b"__key_schema_id:%s|||__value_schema_id:%s>>>\x02\t\x0e\n" % (header, header)
    assert line.count(b"\n") == line.count(b"\t") == 1
    subprocess.run([BINARY, "produce", "t", "--bootstrap-server", shell.node.address, "--property",
                    "parse.key=true", "--property", "parse.headers=true", "--property",
                    "headers.separator=|||", "--property", "headers.delimiter=>>>"],
                   input=line, check=True)
    consume = ("consume", "t", "--from-beginning", "-e", "--decode")
    assert shell.run(*consume, "--property", "print.key=true") == '{"id":1}\t{"id":7}\n'
    record = json.loads(shell.run(*consume, "-o", "jsonl"))
    assert (record["value_schema_guid"], record["value_json"]) == (guid, {"id": 7})
    page = shell.page("/topics/t/messages")
    assert f"schema {guid}" in page and html.escape('{"id":7}') in page


@pytest.mark.slow
def test_files_as_people_save_them(shell):
    words = {"type": "object", "description": '"' * 300_000, "title": "\u00e4" * 150_000}
    large = shell.file("large.json", json.dumps(words, ensure_ascii=False))
    assert "as version 1" in shell.run("schema", "add", "large", large)
    assert shell.registry.register("large", json.dumps(words, ensure_ascii=False),
                                   schemaType="JSON") == 1
    broken = shell.file("a.avsc", "{")
    assert "Invalid schema" in shell.run("schema", "check", "new", broken, code=1)
    for encoding in ("utf-16", "utf-16-be"):
        subprocess.run([BINARY, "produce", "t", "--subject", "large", "--bootstrap-server",
                        shell.node.address], input=f"{RECORD}\r\n".encode(encoding), check=True)
    assert shell.run("consume", "t", "--from-beginning", "-e", "--decode") == f"{RECORD}\n" * 2


@pytest.mark.slow
def test_the_commands_leave_an_isolated_broker(fixture):
    with ended_at_last(fixture):
        start = 'eval "$("$quorate" cluster up --chaos --schema-registry --nodes 3 --keep)"'
        settings = run_script(fixture, f"{start}; export -p | grep -E 'BOOTSTRAP_SERVERS|QUORATE'")
        add = ("""echo '"%s"' | "$quorate" schema add s - """
               "--bootstrap-server ${BOOTSTRAP_SERVERS%%%%,*}")
        assert "version 1" in run_script(fixture, settings + add % "int")
        run_script(fixture, settings + '"$quorate" chaos do isolate 1')
        assert "version 2" in run_script(fixture, settings + add % "long")


def test_an_external_registry(fixture, shell):
    password = secrets.token_hex()
    url = shell.registry.url.replace("//", f"//reader:{password}@")
    other = Shell(fixture, f"quorate.console.schema.registry.url={url}", name="other")
    other.run("schema", "add", "o", other.file("o.avsc", FILES["order.avsc"]),
              "--registry-url", url)
    other.run("produce", "t", "--subject", "o", "--registry-url", url, stdin=RECORD)
    consume = ("consume", "t", "--from-beginning", "-e", "--decode")
    assert "it is off" in other.run(*consume, code=1)
    assert other.run(*consume, "--registry-url", url) == RECORD + "\n"
    assert html.escape(RECORD) in other.page("/topics/t/messages")
    assert "Order" in other.page("/schemas?subject=o")
    shell.node.stop()
    page = other.page("/topics/t/messages")
    assert "Not decoded" in page
    said = other.run(*consume, "--registry-url", url, code=3)
    said += other.run("config", "describe", "--broker", "1")
    assert password not in page + said + other.node.log()


def test_the_console_shows_the_subjects_that_its_user_may_describe(fixture):
    port, registry = free_port(), Registry()
    cluster = closed(fixture, registry.setting, f"quorate.http.listener=127.0.0.1:{port}")
    alice = "alice:" + do(cluster, "user", "set", "alice").split()[-1]
    for topic in ("orders", "salaries"):
        do(cluster, "schema", "add", f"{topic}-value", "-", stdin=avro(topic))
    do(cluster, "acl", "add", "alice", "describe", "--topic", "orders")
    page = ask(port, "/schemas", alice)[1]
    assert "orders-value" in page and "salaries" not in page
    assert ask(port, "/schemas?subject=salaries-value", alice)[0] == 403
