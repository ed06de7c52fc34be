"""A restore keeps what its source had, or says what differs; and erased values can be erased."""
import contextlib
import os
import re
import shlex
import threading
from concurrent.futures import ThreadPoolExecutor

import confluent_kafka as kafka
import pytest

from backup.site_fixture import AUTHORIZER
from backup.stock_client import Client, results
from harness.wait import eventually


def test_differences_are_reported_also_in_a_dry_run(site):
    site.source(3, AUTHORIZER | {"log.retention.hours": 999, "offsets.retention.minutes": 99_999})
    site.run("topic", "create", "t")
    site.run("config", "set", "--broker", 2, "log.flush.interval.messages=1")
    site.create()
    same = AUTHORIZER | {"offsets.retention.minutes": 99_999}
    changed = {"super.users": "User:ANONYMOUS;User:eve", "log.retention.hours": 2000,
               "allow.everyone.if.no.acl.found": "true", "quorate.default.durability": "os"}

    def rehearse(settings):
        node = site.unformatted(3, settings).nodes[0]
        return site.run("format", "-c", node.properties_file, "--from", site.target,
                        "--brokers", "1,2,3", "--dry-run")

    assert "warning" not in rehearse(same)
    output = rehearse(AUTHORIZER | changed)
    for text in ("super.users was 'User:ANONYMOUS'", "allow.everyone.if.no.acl.found was 'false'",
                 "offsets.retention.minutes was '99999'", "broker 2: log.flush.interval.messages",
                 "quorate.durability changes from flush-before-ack to os",
                 "log.retention.hours in this node's file has no effect"):
        assert text in output, output
    copy = site.restore(site.unformatted(3, AUTHORIZER | changed))
    advice = shlex.split(re.search("quorate (config unset .*)", output)[1])
    site.run(*advice, "--bootstrap-server", copy.bootstrap)


def test_erased_values_leave_the_target_as_prune_says(site):
    client = Client(site.source().bootstrap)
    client.create("compacted", 1, {"cleanup.policy": "compact", "segment.ms": 100,
                                   "min.cleanable.dirty.ratio": 0.01})
    client.create("trimmed")
    producer = client.producer()

    def put(topic, key, value):
        producer.produce(topic, value, key)
        assert producer.flush(30) == 0

    def is_stored():
        return any(b"ERASED" in path.read_bytes() for path in site.target.glob("data/*"))

    def is_compacted():
        put("compacted", "other", "kept")
        return client.read("compacted")[0][2] > 0

    for topic in ("compacted", "trimmed"):
        put(topic, "customer", "ERASED")
        put(topic, "other", "kept")
    site.create()
    put("compacted", "customer", None)
    site.run("topic", "trim", "trimmed", "--before", "1", "--yes")
    eventually(is_compacted, "compaction", 90, pause=0.2)
    prune = ("backup", "prune", site.target, "--keep", 1)
    site.create()
    site.create()
    output = site.run(*prune)
    assert "records of 2 partitions" in output and is_stored(), output
    site.run(*shlex.split(re.search("quorate (backup create .*)", output)[1]))
    site.create()
    assert "may still hold" not in site.run(*prune) and not is_stored()


@pytest.mark.parametrize("field", ["records", "offset", "epoch", "sign"])
def test_a_corrupt_batch_on_a_leader_is_repaired(site, field):
    cluster = site.source(3, {"quorate.scrub.interval.ms": 0})
    site.run("topic", "create", "t", "--replica-assignment", "1:2:3")
    client = Client(cluster.bootstrap)
    client.fill("t", 1800, 1000, {"batch.size": 100_000})
    expected = client.read("t")
    with (cluster.nodes[0].data_dir / "t-0" / f"{0:020}.log").open("r+b") as segment:
        last = 0  # beyond what a leader verifies ahead of a fetch
        while header := segment.read(12):
            last = segment.tell() - 12
            segment.seek(int.from_bytes(header[8:]), os.SEEK_CUR)
        segment.seek(last + {"records": 80, "offset": 5, "epoch": 14, "sign": 12}[field])
        segment.write(b"\xff")
    assert "corrupt batch" in site.run("backup", "create", site.target)
    assert Client(site.restore(site.unformatted()).bootstrap).read("t") == expected


@pytest.mark.slow
@pytest.mark.parametrize("rate", ["130kB", "20kB"])
def test_a_backup_that_retention_overtakes(site, rate):
    """Record deletions stand in for retention, because a backup postpones them for only 10 s."""
    client = Client(site.source().bootstrap)
    client.create("t", 48)
    producer, stopped = client.producer(), threading.Event()

    def write():
        for index in range(48):
            producer.produce("t", os.urandom(1000), partition=index)
        assert producer.flush(60) == 0

    def trim():
        results(client.admin.delete_records([kafka.TopicPartition("t", index, end - 120)
                                             for (_, index), end in client.offsets().items()]))

    def repeat(step):
        while not stopped.wait(1):
            step()

    for _ in range(120):
        write()
    with ThreadPoolExecutor() as pool, contextlib.ExitStack() as stack:
        stack.callback(stopped.set)
        load = [pool.submit(repeat, step) for step in (write, trim)]
        output = site.run("backup", "create", site.target, "--rate", rate, "--timeout", "5s",
                          code=0 if rate == "130kB" else 3)
    assert not any(one.exception() for one in load)
    assert "retrying" in output and ("slower than retention" in output) == (rate == "20kB")


@pytest.mark.parametrize("flags", [(), ("--topic", "orders")])
def test_prune_keeps_the_last_complete_backup_after_a_partial_restore(site, flags):
    source = site.source()
    producer = Client(source.bootstrap).producer()
    for topic in "orders", "ledger":
        site.run("topic", "create", topic)
        producer.produce(topic, "old")
    assert producer.flush(30) == 0
    site.create()
    [complete] = site.ids()
    copy = site.restore(site.unformatted(), *flags)
    for _ in range(2):
        site.create("--bootstrap-server", copy.bootstrap)
        said = site.run("backup", "prune", site.target, "--keep", 1)
        assert (complete in site.ids()) == ("ledger-0" in said) == bool(flags), said
    site.run("backup", "prune", site.target, "--keep", 1, "--allow-incomplete")
    assert complete not in site.ids()
