"""Restores into clusters of other sizes and shapes."""
import os
import re
import time

from backup.site_fixture import AUTHORIZER
from backup.stock_client import Client, assert_same
from harness.command import quorate
from harness.wait import eventually


def test_three_nodes_are_restored_to_one_and_to_five(site):
    cluster = site.source(3, AUTHORIZER | {"log.retention.hours": 999, "min.insync.replicas": 2})
    client = Client(cluster.bootstrap)
    client.create("orders", 7, {"max.message.bytes": 2_000_000})
    client.create("trimmed")
    client.create("empty", 2, {"cleanup.policy": "compact"})
    client.fill("orders", 500)
    client.fill("trimmed", 100)
    client.allow("alice", "READ")
    client.commit("billing", "trimmed", 60)
    first = site.create()
    client.fill("orders", 20)
    site.run("topic", "trim", "trimmed", "--before", "42", "--yes")
    expected = client.state("billing")
    site.run("config", "set", "--broker", 1, "log.retention.ms=999999")  # not for the whole copy
    assert 0 < site.create()["new_bytes"] < first["new_bytes"] / 5
    cluster.stop(0)
    for nodes in (1, 5):
        copy = site.restore(site.unformatted(
            nodes, AUTHORIZER | {"log.dirs": "{directory}/a,{directory}/b"}))
        restored = Client(copy.bootstrap)
        assert_same(restored.state("billing"), expected)
        restored.fill("orders", 50)
        # An fsync that other tests have delayed is a finding for 25 s.
        eventually(lambda at=copy.bootstrap: quorate("why", "--bootstrap-server", at),
                   "`why` finds a problem in the copy", 60)
        copy.stop(0)
    assert "replication factor of 4 topics is lowered to 1" in site.output

    up = ("cluster", "up", "--from", site.target, "--topic", "trimmed", "--owner", os.getpid())
    assert "Would restore" in site.run(*up, "--dry-run")
    local = site.ask(*up, "--chaos", "--secure")
    site.stack.callback(site.run, "cluster", "down", local["name"])
    for topic, count in (("trimmed", 58), ("orders", 0)):
        out, _ = site.finish(site.spawn(
            "consume", topic, "--from-beginning", "-e", "--command-config", local["command_config"],
            "--bootstrap-server", local["bootstrap_servers"]))
        assert len(out.splitlines()) == count, out


def test_a_backup_older_than_the_retention_keeps_its_records(site):
    client = Client(site.source().bootstrap)
    for topic, retention in (("brief", 8000), ("witness", 2000)):
        client.create(topic, 1, {"retention.ms": retention})
    client.fill("brief", 10)
    cut = site.create()["time_ms"] / 1000
    eventually(lambda: time.time() > cut + 8 and not client.read("brief"), "retention",
               90, pause=0.2)
    assert "younger than 5s" in site.run("backup", "list", site.target, "--max-age", "5s", code=4)
    site.run("backup", "list", site.target, "--max-age", "26h")
    restored = Client(site.restore(site.unformatted()).bootstrap)
    producer = restored.producer()
    producer.produce("witness", b"old", timestamp=1000)
    producer.flush(30)
    eventually(lambda: restored.offsets(at="earliest")["witness", 0], "retention runs", 90)
    assert len(restored.read("brief")) == 10


def test_dedicated_controllers_with_a_dynamic_quorum(site):
    client = Client(site.source().bootstrap)
    client.create("t", 2)
    client.fill("t", 100)
    site.create()
    copy = site.unformatted(3)
    for node, flags in zip(copy.nodes, (["--standalone"], ["-N"], []), strict=True):
        settings = copy.properties(node)
        del settings["controller.quorum.voters"], settings["advertised.listeners"]
        settings |= {
            "process.roles": "controller" if flags else "broker",
            "listeners": settings["listeners"].split(",")[len(flags)],
            "controller.quorum.auto.join.enable": str(bool(flags)).lower(),
            "controller.quorum.bootstrap.servers": f"127.0.0.1:{copy.nodes[0].controller_port}"}
        node.properties_file.write_text("".join(f"{k}={v}\n" for k, v in settings.items()))
        site.run("format", "-c", node.properties_file, "--from", site.target, "--brokers=3", *flags)
    copy.launch()
    address = copy.nodes[2].address
    assert Client(address).read() == client.read()
    eventually(lambda: re.search(r"\n2 .*voter", site.run(
        "quorum", "status", "--bootstrap-server", address)), "the second controller joins", 30)
