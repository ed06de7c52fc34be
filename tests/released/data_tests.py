"""What each release stored opens whole.

format-N.tar.zst has three nodes that the release of format N stopped cleanly, and format-N.txt
what that release read from them. backup-N.tar.zst is a backup of that cluster, and
unclean-N.tar.zst has its nodes after kill -9.
"""
import hashlib
import json
import pathlib
import re
import time

import pytest
from confluent_kafka import ConsumerGroupTopicPartitions
from confluent_kafka.admin import AdminClient

from backup.stock_client import results, retried
from harness.command import BINARY, run
from harness.faults.clock import WrongClock
from harness.quickstart import Quickstart

HERE = pathlib.Path(__file__).parent
TOPICS = ("none", "gzip", "snappy", "lz4", "zstd", "os")
POSITION = ("key", "partition", "offset", "timestamp")


def digest(lines, name):
    text = b"".join(line + b"\n" for line in sorted(lines))
    return f"{hashlib.sha256(text).hexdigest()}  {name}"


class Reader:
    """Describes a cluster's contents in the lines of format-N.txt."""

    def __init__(self, address):
        self.address = address

    def ask(self, call, *arguments):
        """Each attempt has a new client, because one keeps a group's coordinator after it moves."""
        def attempt():
            admin = AdminClient({"bootstrap.servers": self.address})
            return results(call(admin, *arguments))
        return retried(attempt)

    def lines(self, command):
        return run([BINARY, *command.split(), "--bootstrap-server", self.address]).split(b"\n")[:-1]

    def records(self, topic, *fields):
        return self.lines(f"consume {topic} --from-beginning -e" +
                          "".join(f" --property print.{field}=true" for field in fields))

    def offsets(self, group):
        found = self.ask(AdminClient.list_consumer_group_offsets,
                         [ConsumerGroupTopicPartitions(group)])
        return sorted((one.partition, one.offset) for one in found[group].topic_partitions)

    def found(self, command, pattern, line):
        return map(line.format, re.findall(pattern, b"\n".join(self.lines(command)).decode())[:1])

    def first_format(self):
        for topic in TOPICS:
            yield digest(self.records(f"t-{topic}", *POSITION), f"t-{topic}")
        yield digest(self.lines("consume t-none --group g1 -e"), "rest-of-group-g1")

    def later_format(self, number):
        for topic in TOPICS:
            yield digest(self.records(f"r-{topic}", *POSITION, "headers"), f"r-{topic}")
        for level in ("read_committed", "read_uncommitted"):
            yield digest(self.records(f"r-txn --isolation-level {level}", *POSITION, "headers"),
                         f"r-txn {level}")
        newest = dict(line.split(b"\t") for line in self.records("r-compact", "key"))
        yield digest(map(b" ".join, newest.items()), "r-compact newest")
        yield f"group half: {self.offsets('half')}"
        yield from self.found("topic describe r-none", r"retention.ms=\d+", "{}")
        yield from self.found("topic list --deleted", "r-gone", "{} can be restored")
        if number >= 3:
            yield from self.found("user list", r"\bstored\b", "user {}")
            yield from self.found("config list", "31536000000", "default retention {}")
        if number >= 4:
            yield from self.found("quota list -o json", "7654321", "quota {}")
            groups = self.ask(AdminClient.describe_consumer_groups, ["modern"])
            yield f"group modern: {groups['modern'].type} {self.offsets('modern')}"
        if number >= 5:
            yield from self.schemas()
            yield from self.found("group describe workers -o json", r'"lag": ?(\d+)',
                                  "share group workers: lag ['{}']")
        if number >= 6:
            yield digest(self.records("r-wal"), "r-wal")

    def schemas(self):
        for subject in ("r-avro-value", "r-proto-value", "r-json-value"):
            one = json.loads(b"\n".join(self.lines(f"schema show {subject} -o json")))
            text = f"{one['id']} {one['version']} {one['schema']}"
            yield digest(text.encode().split(b"\n"), f"schema {subject}")
        yield digest(self.lines("consume r-avro --from-beginning -e --decode"), "r-avro decoded")


def unpack(fixture, name):
    """Returns an environment whose clock shows the archive's time, so that nothing has expired."""
    run(["tar", "--zstd", "--no-same-owner", "-xf", HERE / name, "-C", fixture.directory])
    written = max(file.stat().st_mtime for file in pathlib.Path(fixture.directory).rglob("*")
                  if file.is_file() and file.name != "server.properties")  # edited days later
    return WrongClock(fixture, int(written + 60 - time.time())).env


@pytest.mark.parametrize(("kind", "number"),
                         [*(("format", number) for number in range(1, 7)),
                          ("unclean", 5), ("unclean", 6)])
def test_a_released_format_opens_whole(fixture, monkeypatch, kind, number):
    env = unpack(fixture, f"{kind}-{number}.tar.zst")
    monkeypatch.chdir(fixture.directory)
    Quickstart(fixture, "d3", env=env).wait_up()
    settings = pathlib.Path("d3/node-1/server.properties").read_text()
    reader = Reader(re.search(r"PLAINTEXT://([\d.:]+)", settings)[1])
    found = reader.first_format() if number == 1 else reader.later_format(number)
    assert list(found) == (HERE / f"{kind}-{number}.txt").read_text().splitlines()


@pytest.mark.parametrize("number", [4, 5, 6])
def test_a_released_backup_is_restored_whole(fixture, number):
    env, node = unpack(fixture, f"backup-{number}.tar.zst"), fixture.node(cluster=None)
    run([BINARY, "format", "-c", node.config, "--from", f"{fixture.directory}/backup",
         "--brokers", "1"], env=env)
    expected = (HERE / f"format-{number}.txt").read_text().splitlines()
    for not_in_a_backup in ("r-gone can be restored", "user stored"):
        expected.remove(not_in_a_backup)
    assert list(Reader(node.start(env=env).address).later_format(number)) == expected


def test_a_released_backup_is_continued(fixture, monkeypatch):
    unpack(fixture, "backup-4.tar.zst")
    env = unpack(fixture, "format-4.tar.zst")
    monkeypatch.chdir(fixture.directory)
    Quickstart(fixture, "d3", env=env).wait_up()
    settings = pathlib.Path("d3/node-1/server.properties").read_text()
    server = ("--bootstrap-server", re.search(r"PLAINTEXT://([\d.:]+)", settings)[1])
    run([BINARY, "produce", "r-none", *server], stdin=b"new\n", env=env)
    create = [BINARY, "backup", "create", "backup", "-o", "json", *server]
    created = json.loads(run(create, env=env))
    assert 0 < created["new_bytes"] < created["bytes"] / 2, created
    assert b"2 backups" in run([BINARY, "backup", "verify", "backup"])
