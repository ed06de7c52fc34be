"""The bundled metadata tools on Quorate, and Kafka's protocol on the controller listener."""
import json
import pathlib
import re
import socket

from cli.support.commands import on, tool
from cli.support.requests import AUTHORIZER
from harness.brokers import Brokers
from harness.wait import check, eventually


def test_the_quorum_and_the_features_are_described_at_either_listener(fixture):
    node = fixture.node().start()
    for place in (f"--bootstrap-server {node.address}",
                  f"--bootstrap-controller {node.controller_address}"):
        for program in "kafka-metadata-quorum.sh", "quorate kafka-metadata-quorum":
            assert re.search(r"LeaderId: +1\n", tool(f"{program} {place} describe --status").stdout)
        assert "\tLeader" in tool(f"kafka-metadata-quorum {place} describe --replication").stdout
        assert "Feature: metadata.version" in tool(f"kafka-features {place} describe").stdout
    for command, level in ("downgrade", 1), ("upgrade", 2):
        tool(f"kafka-features --bootstrap-server {node.address} {command} "
             f"--feature transaction.version={level}")
        eventually(lambda level=level: re.search(
            f"transaction.version .*FinalizedVersionLevel: {level}",
            tool("kafka-features describe", node.address).stdout), command)


def test_with_acls_the_controller_listener_refuses_kafkas_tools(fixture):
    node = fixture.node()
    node.write_config(AUTHORIZER)
    node.start()
    done = tool(f"kafka-metadata-quorum --bootstrap-controller {node.controller_address} describe "
                "--status", code=1)
    assert "use --bootstrap-server" in done.stderr and "LeaderId" not in done.stdout


def test_the_controller_listener_closes_connections_that_send_nonsense(fixture):
    node = fixture.node().start()
    host, port = node.controller_address.split(":")
    for data in b"\0\xff\xff\xff", b"\0\0\0\2ab", b"\0\0\0\12\0\3\0\0\0\0\0\1\xff\xff":
        with socket.create_connection((host, int(port)), timeout=10) as connection:
            connection.sendall(data)
            assert connection.recv(1) == b""
    on(node, "topic", "create", "t")


def test_a_dead_voter_has_a_growing_lag(fixture):
    cluster = Brokers(fixture)
    cluster.nodes[3].kill()
    lags = set()

    def has_grown_twice():
        said = tool("kafka-metadata-quorum describe --status", cluster.nodes[1].address).stdout
        lags.add(int(re.search(r"MaxFollowerLag: +(\d+)", said)[1]))
        return len(lags) > 3
    eventually(has_grown_twice, "the lag stays", 40, pause=0.5)
    # The clock ticks that make the lag grow are no metadata.
    assert "is silent" in cluster.run("metadata", "log", "--control")
    for options in [], ["-o", "jsonl"], ["--oneline", "--all"]:
        assert "is silent" not in cluster.run("metadata", "log", *options)


def test_the_tools_read_our_files_and_a_corrupt_one_up_to_the_damage(fixture):
    node = fixture.node().start()
    for topic in "first", "second":
        on(node, "topic", "create", topic)
    node.stop()
    [segment] = pathlib.Path(node.data).glob("__cluster_metadata-0/*.log")
    dump = f"kafka-dump-log --cluster-metadata-decoder --files {segment}"
    payloads = [json.loads(one) for one in re.findall("payload: (.*)", tool(dump).stdout)]
    assert [one["data"]["name"] for one in payloads if one["type"] == "TOPIC_RECORD"] == [
        "first", "second"]
    listed = tool(f"kafka-metadata-shell --snapshot {segment} ls /image/topics/byName").stdout
    assert listed.split() == ["first", "second"]
    shown = tool(f"kafka-metadata-shell --snapshot {segment} cat /image/topics/byName/first").stdout
    assert shown.startswith("now, behind record ") and "IN SYNC" in shown
    data = segment.read_bytes()
    segment.write_bytes(data.replace(b"second", b"SECOND"))
    for command in "log", "log --oneline", "cat":
        done = tool(f"quorate metadata {command} {segment}", code=4)
        check("first" in done.stdout and "position" in done.stderr, done)
    done = tool(f"quorate why {node.data}", code=4)
    check("position" in done.stderr and "Nothing is wrong" not in done.stdout, done)
    segment.write_bytes(data[:data.index(b"second")])
    done = tool(f"quorate metadata cat {segment}")
    assert "first" in done.stdout and "unfinished batch" in done.stderr
