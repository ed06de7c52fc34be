"""Settings as people write them: what works, what stops the start, and what is said about it."""
import os
import re
import socket
import time

from harness.command import quorate
from harness.fixture import consume_lines, produce_lines, start_fails
from harness.ports import free_port
from harness.wait import check, eventually


def port_with_room():
    """A free port whose replication port, 10000 above, is free and in range."""
    while True:
        port = free_port() % 20000 + 20000
        with socket.socket() as one, socket.socket() as other:
            try:
                one.bind(("127.0.0.1", port))
                other.bind(("127.0.0.1", port + 10000))
                return port
            except OSError:
                continue


def rewrite(node, change):
    """Replaces the bytes of the node's server.properties by `change` of them."""
    with open(node.config, "rb") as f:
        data = change(f.read())
    with open(node.config, "wb") as f:
        f.write(data)


def at(node):
    return ("--bootstrap-server", node.address)


def test_wrong_words_stop_the_start(fixture):
    """A misspelt list, choice or listener is named with file, line, key and what is allowed."""
    for line, allowed in (("log.cleanup.policy=compat", "compact, delete"),
                          ("compression.type=gzp", "producer"),
                          ("inter.broker.listener.name=INSIDE", "PLAINTEXT"),
                          ("authorizer.class.name=Own", "StandardAuthorizer is served")):
        node = fixture.node(name=line.split("=")[0])
        node.write_config([line])
        with open(node.config) as f:
            last = len(f.read().splitlines())
        start_fails(node, f"server.properties:{last}: {line.split('=')[0]}", allowed)


def test_without_a_policy_nothing_is_deleted(fixture):
    """Empty keeps everything: in the file, on a topic, and after the last word is taken away."""
    node = fixture.node(extra=["log.cleanup.policy="]).start()
    check(quorate("topic", "create", "t", *at(node))[0] == 0, "create")
    check(quorate("topic", "create", "u", "-c", "cleanup.policy=", *at(node))[0] == 0, "per topic")
    for topic in "tu":
        out = quorate("topic", "describe", topic, *at(node))[1]
        check("cleanup.policy=delete" not in out, f"{topic}: {out}")


def test_files_as_people_save_them(fixture):
    """Blanks, capitals, line ends of three systems and a byte-order mark change nothing."""
    variants = {
        "clean": lambda text: text,
        "windows": lambda text: text.replace(b"\n", b"\r\n"),
        "old-mac": lambda text: text.replace(b"\n", b"\r"),
        "byte-order-mark": lambda text: b"\xef\xbb\xbf" + text,
        "blanks": lambda text: re.sub(rb"=(.*)\n", rb" = \1 \t\n", text),
    }
    for name, change in variants.items():
        node = fixture.node(name=name, extra=["num.partitions=3", "delete.topic.enable=TRUE",
                                              "auto.create.topics.enable=False"])
        rewrite(node, change)
        node.start()
        check(quorate("topic", "create", "t", *at(node))[0] == 0, f"{name}: create")
        out = quorate("topic", "describe", "t", *at(node))[1]
        check("Partitions: 3" in out, f"{name}: {out}")
        node.end()
    node = fixture.node(name="utf-16")
    rewrite(node, lambda text: text.decode().encode("utf-16"))
    start_fails(node, "UTF-16")


def test_a_listener_without_a_host_is_this_machine(fixture):
    """Clients are told a name that leads here; for all interfaces also the line to add."""
    port = port_with_room()
    node = fixture.node()
    node.port = port
    listeners = f"PLAINTEXT://0.0.0.0:{port},CONTROLLER://{node.controller_address}"
    node.write_config([f"listeners={listeners}", "quorate.allow.insecure.listeners=true"])
    node.start()
    told = re.search(r"advertised\.listeners=PLAINTEXT://(\S+):(\d+)", node.log())
    check(told and told[2] == str(port), f"no line to add: {node.log()[:800]}")
    out = quorate("cluster", "info", *at(node))[1]
    check(f"{told[1]}:{port}" in out and "0.0.0.0" not in out, out)
    produce_lines(node, "t", ["a"])
    check(consume_lines(node, "t") == ["a"], "the name does not lead here")


def test_followers_have_a_port_that_is_known(fixture):
    """It lies 10000 above the first client port; if that is taken, the log names another one."""
    node = fixture.node()
    node.port = port_with_room()
    node.write_config()
    node.start()
    check(f"REPLICATION is on 127.0.0.1:{node.port + 10000}" in node.log(), node.log()[-800:])
    node.end()
    with socket.socket() as taken:
        taken.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        taken.bind(("127.0.0.1", node.port + 10000))
        taken.listen()
        node.start()
        check(f"port {node.port + 10000}" in node.log(), "the log does not say that it is taken")


def test_no_controller_answers(fixture):
    """A broker says so every few seconds, with the address, the reason and the line."""
    controller = fixture.node(name="controller")
    node = fixture.node(name="broker", node_id=2, controller=controller)
    node.start(wait=False)
    eventually(lambda: "reaches no controller" in node.log(), "not a word")
    said = [line for line in node.log().splitlines() if "reaches no controller" in line]
    for part in (controller.controller_address, "server.properties:5", "controller.quorum.voters"):
        check(part in said[0], f"lacks {part}: {said[0]}")
    before = len(node.log().splitlines())
    time.sleep(4)  # of silence, but for one or two lines
    check(len(node.log().splitlines()) - before <= 3, node.log()[-2000:])
    controller.start()
    node.wait_ready()


def test_a_broker_of_another_cluster_ends(fixture):
    """With the reason, as trying on cannot help."""
    controller = fixture.node(name="controller").start()
    stranger = fixture.node(name="stranger", cluster="another-cluster", node_id=2,
                            controller=controller)
    start_fails(stranger, "leaving at once", "cluster", "another-cluster")


def test_a_taken_number_ends(fixture):
    """Two brokers with one node.id: the second one leaves, and says where the first one is."""
    controller = fixture.node(name="controller").start()
    extra = ["initial.broker.registration.timeout.ms=3000"]
    first = fixture.node(name="first", node_id=2, controller=controller, extra=extra).start()
    second = fixture.node(name="second", node_id=2, controller=controller, extra=extra)
    start_fails(second, "registered as broker 2", first.address, "node.id")
    check(second.log().count("was rejected") <= 3, "told again and again")
    check(first.process.poll() is None, "the first one ended")


def test_a_directory_of_apache_kafka(fixture):
    """It is named as such, by format and by the server."""
    node = fixture.node(cluster="")
    os.makedirs(node.data)
    with open(os.path.join(node.data, "meta.properties"), "w") as f:
        f.write("#\n#Sun Dec 20 00:35:54 UTC 2026\nnode.id=1\n"
                "directory.id=G34-5J80QSqLOujcNpUxmA\nversion=1\n"
                "cluster.id=abcdefghijklmnopqrstuv\n")
    start_fails(node, node.data, "Apache Kafka")
    code, _, err = quorate("format", "-t", "abcdefghijklmnopqrstuv", "-c", node.config, "-g")
    check(code != 0 and "Apache Kafka" in err, err)


def test_format_takes_kafkas_features(fixture):
    """Several, and a release; what cannot be had is refused by name."""
    node = fixture.node(cluster="")

    def form(*flags):
        return quorate("format", "-t", "c", "-c", node.config, "-g", *flags)

    code, _, err = form("--feature", "share.version=2", "--feature", "kraft.version=1")
    check(code != 0 and "share.version=2" in err, err)
    code, _, err = form("--release-version", "3.9")
    check(code != 0 and "3.9" in err, err)
    code, _, err = form("-f", "nonsense=1")
    check(code != 0 and "metadata.version" in err, err)
    code, _, err = form("--feature", "transaction.version=2", "-f",
                        "eligible.leader.replicas.version=1", "--release-version", "4.3")
    check(code == 0, err)


def test_settings_that_mirror_maker_brings(fixture):
    """All of a topic's settings are taken; those without effect are named once in the log."""
    node = fixture.node().start()
    settings = ["remote.log.delete.on.disable=true", "local.retention.ms=-2", "preallocate=False",
                "errors.deadletterqueue.group.enable=false"]
    flags = [part for setting in settings for part in ("-c", setting)]
    for topic in ("t", "u"):
        code, _, err = quorate("topic", "create", topic, *flags, *at(node))
        check(code == 0, err)
    out = quorate("topic", "describe", "t", *at(node))[1]
    check("remote.log.delete.on.disable=true" in out, out)
    eventually(lambda: node.log().count("remote.log.delete.on.disable") == 1, "named once")
    code, _, err = quorate("topic", "create", "v", "-c", "remote.storage.enable=true", *at(node))
    check(code == 1 and "tiered storage" in err, err)
