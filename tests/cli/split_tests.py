"""Nodes that were meant to be one cluster: they do not split silently, and `why` finds a split."""
import json
import os
import shlex
import subprocess

import pytest

from harness.command import BINARY, quorate
from harness.ports import free_port
from harness.process import Server
from harness.wait import check, eventually


def findings(command, *nodes, flags=()):
    out = quorate(command, "-o", "json", "--bootstrap-server",
                  ",".join(node.address for node in nodes), *flags)[1]
    return json.loads(out)["findings"] if out else []


def kinds(command, *nodes, flags=()):
    return [one["kind"] for one in findings(command, *nodes, flags=flags)]


@pytest.mark.parametrize("sign", ["KAFKA_CONTROLLER_QUORUM_VOTER=1@a:9093,2@b:9093",
                                  "KAFKA_DEFAULT_REPLICATION_FACTOR=3"])
def test_a_new_node_refuses_to_be_alone_and_an_old_one_warns(fixture, sign):
    name, _, value = sign.partition("=")
    data, log = (os.path.join(fixture.directory, one) for one in ("data", "log"))
    env = dict(os.environ, KAFKA_LOG_DIRS=data, KAFKA_QUORATE_HTTP_LISTENER="",
               KAFKA_LISTENERS=f"PLAINTEXT://127.0.0.1:{free_port()},"
                               f"CONTROLLER://127.0.0.1:{free_port()}")
    command = [BINARY, "server", "--config-from-env", "--format-new"]

    def run(*argv, **more):
        return subprocess.run(argv, check=False, env=env | more, text=True, capture_output=True,
                              timeout=20)

    refused = run(*command, **{name: value})
    check(refused.returncode != 0 and name in refused.stderr, refused.stderr)
    check(not os.path.exists(data), "it has formatted")
    for more in ({}, {name: value}):
        server = Server(command, log, env=env | more)
        eventually(lambda: run(BINARY, "ready", "--config-from-env").returncode == 0, "not ready")
        check((name in server.log_path.read_text()) == bool(more), server.log_path.read_text())
        server.terminate()
        check(server.await_shutdown(20) == 0, "it does not stop")


def test_a_controller_that_names_only_itself_does_not_begin_a_cluster_for_three(fixture):
    node = fixture.node(cluster="", first_voters="--standalone", extra=["min.insync.replicas=2"])
    for command in (["server", node.config, "--format-new"],
                    ["format", "--auto", "-c", node.config]):
        code, _, err = quorate(*command)
        check(code != 0 and "min.insync.replicas=2" in err, err)


def test_addresses_of_different_quorums_come_first(fixture):
    """The cluster id and the node id are the same."""
    nodes = [fixture.node(name).start() for name in "ab"]
    for command in ("why", "doctor"):
        first = findings(command, *nodes)[0]
        check(first["kind"] == "quorum-split" and nodes[1].address in first["what"], first)
        check("quorum-split" not in kinds(command, nodes[0], nodes[0]), "one node is split")


def test_two_standalone_controllers_are_found_from_either(fixture):
    nodes = [fixture.node(f"n{n}", node_id=n, first_voters="--standalone") for n in (1, 2)]
    for node in nodes:
        node.peers = nodes
        node.write_config()
        node.start()
    for command, flags in (("why", ()), ("doctor", ()), ("why", ("-c", nodes[0].config))):
        check(kinds(command, nodes[1], flags=flags)[0] == "quorum-split", (command, flags))


@pytest.mark.quick_disk
def test_a_controller_that_never_joined_is_named_but_not_a_removed_one(fixture):
    first = fixture.node("n1", first_voters="--standalone").start()
    second = fixture.node("n2", node_id=2, first_voters="--no-initial-controllers", peers=[first])
    second.start()
    for command in ("why", "doctor"):
        eventually(lambda command=command: "controller-never-joined" in kinds(command, first),
                   f"{command} is silent")
    advice = findings("why", first)[0]["next"].replace("server.properties", second.config)
    check("--bootstrap-server" not in advice, advice)
    eventually(lambda: quorate(*shlex.split(advice, comments=True)[1:]), "not added")
    check(kinds("why", first, second) == [], kinds("why", first, second))
    check(quorate("quorum", "remove-voter", "--id", "1", "-c", second.config), "not removed")
    eventually(lambda: quorate("quorum", "add-voter", "--dry-run", "-c", first.config),
               "-c does not find a leader that the file does not list")
    eventually(lambda: kinds("why", first, second) == [], "a removed voter is reported")


def test_brokers_with_one_advertised_address(fixture):
    first = fixture.node("n1").start()
    fixture.node("n2", node_id=2, controller=first,
                 extra=[f"advertised.listeners=PLAINTEXT://{first.address}"]).start(wait=False)
    for command in ("why", "doctor"):
        eventually(lambda command=command: "address-duplicate" in kinds(command, first),
                   f"{command} is silent")


def test_ready_needs_a_controller_also_without_an_http_listener(fixture):
    quiet = ["quorate.http.listener="]
    controller = fixture.node("n1", extra=quiet).start()
    broker = fixture.node("n2", node_id=2, controller=controller, extra=quiet).start()
    eventually(lambda: quorate("ready", broker.config), "not ready")
    controller.kill()
    eventually(lambda: "no active controller" in quorate("ready", broker.config)[2], "still ready")
    controller.start()
    eventually(lambda: quorate("ready", broker.config), "not ready again")
