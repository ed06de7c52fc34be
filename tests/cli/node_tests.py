"""Real processes, real input, also wrong input: what a user's mistakes and a kill do to a node."""
import glob
import json
import os
import random
import socket
import struct
import subprocess

from cli.support.commands import add_voter
from harness import batches as wire
from harness.command import BINARY, quorate
from harness.fixture import (
    CLUSTER,
    consume_lines,
    create,
    flip,
    metadata_segment,
    produce_lines,
    start_fails,
    still_serves,
)
from harness.wait import check, eventually
from harness.wal import await_segments

CORRUPT_MESSAGE, INVALID_TOPIC, UNKNOWN_TOPIC = 2, 17, 3


def test_records_survive_kill(fixture):
    """What was acknowledged is there after kill -9, in order, once."""
    node = fixture.node().start()
    lines = [f"record {i}" for i in range(2000)]
    produce_lines(node, "t", lines[:1000])
    node.kill()
    node.start()
    produce_lines(node, "t", lines[1000:])
    node.kill()
    node.start()
    check(consume_lines(node, "t") == lines, "the records differ")


def test_stuck_disk(fixture):
    """A node whose syncs do not return leaves in time, and has lost nothing when it is back."""
    stuck = os.path.join(fixture.directory, "stuck")
    env = {**fixture.preloaded("stuck_disk"), "QUORATE_STUCK": stuck}
    node = fixture.node(extra=["quorate.disk.stall.timeout.ms=1000"])
    node.start(env=env)
    produce_lines(node, "t", ["a", "b"])
    open(stuck, "w").close()
    producer = subprocess.Popen([BINARY, "produce", "t", "--bootstrap-server", node.address],
                                stdin=subprocess.PIPE, stdout=subprocess.DEVNULL,
                                stderr=subprocess.DEVNULL, text=True)
    producer.stdin.write("c\n")
    producer.stdin.close()
    check(node.exits_with(1), "exit code")
    check("the disk stands still" in node.log(), f"the log: {node.log()[-800:]}")
    os.remove(stuck)
    node.start()
    check(producer.wait(30) == 0, "the producer did not get through")
    check(consume_lines(node, "t")[:2] == ["a", "b"], "the records differ")


def test_clean_shutdown(fixture):
    """SIGTERM ends with 0, and a restart finds everything."""
    node = fixture.node().start()
    produce_lines(node, "t", ["a", "b"])
    check(node.stop() == 0, f"exit code: {node.log()[-1500:]}")
    node.start()
    check(consume_lines(node, "t") == ["a", "b"], "the records differ")


def test_topic_commands(fixture):
    """create, list, describe, alter, delete do what they say, with fitting exit codes."""
    node = fixture.node().start()
    at = ("--bootstrap-server", node.address)
    check(quorate("topic", "create", "t", "-p", "3", *at)[0] == 0, "create")
    check(quorate("topic", "create", "t", *at)[0] == 1, "creating twice is refused")
    check(quorate("topic", "create", "t", "--if-not-exists", *at)[0] == 0, "--if-not-exists")
    code, _, err = quorate("topic", "create", "u", "-r", "3", *at)
    check(code == 1 and "INVALID_REPLICATION_FACTOR" in err, f"RF 3 on one broker: {err}")
    check("t " in quorate("topic", "list", *at)[1], "list")
    code, out, _ = quorate("topic", "describe", "t", *at)
    check(code == 0 and "flush-before-ack" in out, f"describe shows durability: {out}")
    check(quorate("topic", "alter", "t", "-p", "5", "-c", "retention.ms=60000", *at)[0] == 0,
          "alter")
    out = quorate("topic", "describe", "t", *at)[1]
    check("Partitions: 5" in out and "retention.ms=60000" in out, f"after alter: {out}")
    check(quorate("topic", "alter", "t", "-c", "retention.ms=soon", *at)[0] == 1, "bad value")
    check(quorate("topic", "delete", "t", "--yes", *at)[0] == 0, "delete")
    check(quorate("topic", "describe", "t", *at)[0] == 1, "gone")


def test_hostile_frames(fixture):
    """Random bytes, half a frame, 2 GB, wrong versions: the connection ends, the node lives."""
    node = fixture.node().start()
    before = node.rss_bytes()
    rng = random.Random(7)
    hostile = [struct.pack(">i", 0x7FFFFFFF) + b"x" * 100, struct.pack(">i", -5),
               struct.pack(">i", 0), wire.frame(wire.header(3, 99)),
               wire.frame(wire.header(9999, 0)), wire.frame(b"\x00"), b"GET / HTTP/1.1\r\n\r\n"]
    hostile += [rng.randbytes(rng.randrange(1, 3000)) for _ in range(200)]
    hostile += [wire.frame(wire.header(rng.randrange(0, 80), rng.randrange(0, 14)) +
                           rng.randbytes(rng.randrange(0, 300))) for _ in range(500)]
    for data in hostile:
        with wire.Connection(node.address) as connection:
            connection.send(data)
    with wire.Connection(node.address) as connection:
        check(connection.call(hostile[0]) is None, "a 2 GB frame must close the connection")
    with wire.Connection(node.address) as connection:
        connection.send(struct.pack(">i", 100) + b"half")
    still_serves(node)
    check(node.rss_bytes() - before < 64 << 20, "memory grew")


def test_unknown_api_versions(fixture):
    """ApiVersions in an unknown version is answered with UNSUPPORTED_VERSION in version 0."""
    node = fixture.node().start()
    with wire.Connection(node.address) as connection:
        answer = connection.call(wire.frame(wire.header(wire.API_VERSIONS, 77) + b"\x00"))
    check(answer is not None and struct.unpack_from(">h", answer, 4)[0] == 35, f"got {answer}")


def test_bytes_behind_a_message(fixture):
    """Bytes behind a well-formed message are ignored, as some clients send them."""
    node = fixture.node().start()
    with wire.Connection(node.address) as connection:
        body = wire.metadata()[4:] + b"\x00\x00\x00"
        check(connection.call(wire.frame(body)) is not None, "the connection was closed")


def test_bad_crc(fixture):
    """A batch with a bad CRC gets CORRUPT_MESSAGE; a good one on the same connection is taken."""
    node = fixture.node().start()
    check(quorate("topic", "create", "t", "--bootstrap-server", node.address)[0] == 0, "create")
    with wire.Connection(node.address) as connection:
        answer = connection.call(wire.produce("t", wire.record_batch(break_crc=True)))
        check(answer and wire.produce_error(answer) == CORRUPT_MESSAGE, f"got {answer}")
        answer = connection.call(wire.produce("t", wire.record_batch()))
        check(answer and wire.produce_error(answer) == 0, f"got {answer}")
    check(consume_lines(node, "t") == ["hello"], "only the good record is there")


def test_bad_topic_name(fixture):
    """A topic name with a slash is INVALID_TOPIC_EXCEPTION."""
    node = fixture.node().start()
    with wire.Connection(node.address) as connection:
        answer = connection.call(wire.create_topic("a/b"))
    check(answer and wire.create_topic_error(answer) == INVALID_TOPIC, f"got {answer}")
    code, _, err = quorate("topic", "create", "a/b", "--bootstrap-server", node.address)
    check(code == 1 and "INVALID_TOPIC" in err, err)


def test_directory_of_another_cluster(fixture):
    """A directory of another cluster or node is refused, and both ids are said."""
    node = fixture.node("a", node_id=1)
    meta = os.path.join(node.data, "meta.properties")
    with open(meta) as f:
        text = f.read()
    with open(meta, "w") as f:
        f.write(text.replace("node.id=1", "node.id=9"))
    start_fails(node, "node 9", "node 1")
    code, _, err = quorate("format", "-t", "another-cluster", "-c", node.config)
    check(code == 1 and "another-cluster" in err and CLUSTER in err, err)


def test_unformatted_directory(fixture):
    """A node does not start on an unformatted directory and names the command."""
    node = fixture.node(cluster=None)
    code, out, err = quorate("format", "-t", CLUSTER, "-c", node.config, "--dry-run")
    check(code == 0 and f"Would format {node.data}" in out, f"{code}: {out}{err}")
    start_fails(node, "quorate format")


def test_format_only_new(fixture):
    """With --only-new a formatted node stays what it is, whatever cluster is named."""
    node = fixture.node()
    code, out, err = quorate("format", "-t", "another", "-c", node.config, "--only-new")
    check(code == 0 and node.data in out, f"{code}: {out}{err}")
    with open(os.path.join(node.data, "meta.properties")) as f:
        check(f"cluster.id={CLUSTER}" in f.read(), "the directory was formatted anew")


def test_service_manager_hears_of_readiness(fixture):
    """READY=1 comes once the node serves: from a broker, and from a controller alone."""
    both = fixture.node("both")
    controller = fixture.node("controller", cluster=None)
    with open(controller.config) as f:
        lines = f.read()
    with open(controller.config, "w") as f:
        f.write(lines.replace("roles=broker,", "roles=").replace(
            f"PLAINTEXT://{controller.address},", ""))
    controller.cluster_id = CLUSTER
    controller.format()
    for node in (both, controller):
        path = os.path.join(node.directory, "notify")
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
            manager.bind(path)
            manager.settimeout(20)
            node.start(wait=False, env={"NOTIFY_SOCKET": path})
            check(manager.recv(100) == b"READY=1", "another message")
    still_serves(both)


def test_two_processes_one_directory(fixture):
    """A second process on the same directory refuses."""
    node = fixture.node().start()
    other = subprocess.run([BINARY, "server", node.config], check=False, capture_output=True,
                           text=True, timeout=20)
    check(other.returncode == 1 and "in use" in other.stderr + other.stdout,
          f"{other.returncode}: {other.stderr[-500:]}")
    still_serves(node)


def test_flipped_byte_in_metadata_log(fixture):
    """A flipped byte in the metadata log: a clean refusal with file and position."""
    node = fixture.node().start()
    for i in range(5):
        quorate("topic", "create", f"t{i}", "--bootstrap-server", node.address)
    check(node.stop() == 0, "clean stop")
    path = metadata_segment(node)
    flip(path, os.path.getsize(path) // 2)
    start_fails(node, os.path.basename(path))
    code, _, err = quorate("metadata", "log", node.data)
    check(code != 0 and os.path.basename(path) in err, f"metadata log: {code} {err[-300:]}")


def test_damage_that_nobody_reads_is_mended(fixture):
    """A byte flips in a replica's file while its process runs: it is put right from another one."""
    scrub = ["quorate.scrub.interval.ms=1000"]
    node = fixture.node(extra=scrub).start()
    other = fixture.node("other", node_id=2, controller=node, extra=scrub).start()
    code, _, err = quorate("topic", "create", "t", "--partitions", "1", "--replication-factor", "2",
                           "--bootstrap-server", node.address)
    check(code == 0, f"create: {err}")
    produce_lines(node, "t", [f"record {i}" for i in range(1000)])
    await_segments(fixture.directory)
    for damaged, whole in ((node, other), (other, node)):
        path = glob.glob(os.path.join(damaged.data, "t-0", "*.log"))[0]
        with open(glob.glob(os.path.join(whole.data, "t-0", "*.log"))[0], "rb") as f:
            expected = f.read()
        flip(path, len(expected) // 2)

        def mended(path=path, expected=expected):
            with open(path, "rb") as f:
                return f.read() == expected
        check(not mended(), "nothing was flipped")
        eventually(mended, f"{path} is mended")
        eventually(lambda node=damaged: "repaired at offset" in node.log(), "no repair is logged")
    check(len(consume_lines(node, "t")) == 1000, "all records are there")


def test_metadata_log_is_readable(fixture):
    """`metadata log` shows each record with its cause, also while the node runs."""
    node = fixture.node().start()
    code, _, err = quorate("topic", "create", "orders", "--bootstrap-server", node.address)
    check(code == 0, f"create: {err}")
    code, out, err = quorate("metadata", "log", node.data)
    check(code == 0 and "orders" in out and "CreateTopics" in out, f"{code} {out} {err}")


def test_config_errors(fixture):
    """A bad value names file, line, key, value and what is allowed."""
    node = fixture.node()
    node.write_config(["num.partitions=many"])
    node.start(wait=False)
    check(node.exits_with(1, 10), "exit code")
    with open(node.config, encoding="utf-8") as file:
        line = file.read().splitlines().index("num.partitions=many") + 1
    for text in (f"server.properties:{line}:", "num.partitions=many", "integer"):
        check(text in node.log(), f"lacks {text}: {node.log()}")


def test_simulate_refuses_what_it_cannot_do(fixture):
    """Options that contradict each other or make no sense are named, and nothing is run."""
    del fixture
    for arguments, expected in (
            (("--seed", "0"), "from 1 to"),
            (("--seed", "99999999999999999999999"), "from 1 to"),
            (("--first", "18446744073709551615", "--seeds", "5"), "from 1 to"),
            (("--minutes", "nan"), "minutes from"),
            (("--faults", "all,pause"), "stands alone"),
            (("--profile", "elections", "--faults", "none"), "cannot be chosen"),
            (("--scenario", "A1", "--nodes", "5"), "excludes")):
        code, out, err = quorate("simulate", *arguments)
        check(code == 2 and expected in err and not out, f"{arguments}: {code} {out} {err}")


def test_consumer_group_resumes(fixture):
    """A group continues where it committed, also after the coordinator was killed."""
    node = fixture.node().start()
    produce_lines(node, "t", [f"r{i}" for i in range(10)])
    at = ("--bootstrap-server", node.address)
    _, first, err = quorate("consume", "t", "--group", "g", "--from-beginning", "-n", "4", *at)
    check(first.splitlines() == ["r0", "r1", "r2", "r3"], f"first: {first} {err}")
    node.kill()
    node.start()
    _, rest, err = quorate("consume", "t", "--group", "g", "--from-beginning", "-n", "6", *at)
    check(rest.splitlines() == [f"r{i}" for i in range(4, 10)], f"rest: {rest} {err}")


def quorum_status(*arguments):
    code, out, err = quorate("quorum", "status", "-o", "json", *arguments)
    check(code == 0, f"{arguments}: exit {code}: {err}")
    return json.loads(out)


def test_quorum_status(fixture):
    """A broker, the controllers and a configuration file lead to the same account of the quorum."""
    node = fixture.node().start()
    other = fixture.node("other", node_id=2, controller=node).start()
    direct = quorum_status("--controllers", node.controller_address)
    for arguments in (("--bootstrap-server", node.address), ("--bootstrap-server", other.address),
                      ("-c", node.config, "--bootstrap-server", "127.0.0.1:1")):
        status = quorum_status(*arguments)
        check(status.keys() == direct.keys(), f"{arguments}: {status}")
        for key in ("schema", "cluster_id", "answered_by", "role", "term", "leader_id"):
            check(status[key] == direct[key], f"{arguments}: {key} is {status[key]}")
        rows = {row["node_id"]: row for row in status["replicas"]}
        check(rows.keys() == {1, 2} and rows[1]["voter"] and not rows[2]["voter"],
              f"{arguments}: {status}")
        check(rows[1].keys() == direct["replicas"][0].keys(), f"{arguments}: {status}")
        check(rows[1]["directory_id"] == direct["replicas"][0]["directory_id"],
              f"{arguments}: {status}")
        check(rows[1]["log_end"] == status["log_end"] >= status["commit_index"] > 0,
              f"{arguments}: {status}")
        check(0 <= rows[2]["last_fetch_age_ms"] < 10000, f"{arguments}: {status}")
    check(direct["answered_by"] == 1 and direct["role"] == "leader", f"{direct}")
    code, out, err = quorate("quorum", "status", "--bootstrap-server", other.address)
    rows = [line.split()[:2] for line in out.splitlines()]
    check(code == 0 and ["1", "leader"] in rows and ["2", "observer"] in rows, f"{out} {err}")


def voters_of(node):
    """The node ids of the voters, as the controller `node` or the leader it knows has them."""
    status = quorum_status("--controllers", node.controller_address)
    return sorted(r["node_id"] for r in status["replicas"] if r["voter"]), status


def test_voters(fixture):
    """One controller becomes three; the first dies and is removed; it returns without its disk as
    an observer, and votes again when it is added."""
    one = fixture.node("1", node_id=1, first_voters="--standalone").start()
    two = fixture.node("2", node_id=2, first_voters="--no-initial-controllers", peers=[one]).start()
    three = fixture.node("3", node_id=3, first_voters="--no-initial-controllers",
                         peers=[one]).start()
    produce_lines(one, "t", ["a"])
    check(voters_of(one)[0] == [1], "a standalone controller votes alone")
    # Through a broker, as Kafka's clients do, and through the controllers.
    eventually(lambda: quorate("quorum", "add-voter", "-c", two.config, "--bootstrap-server",
                               three.address, "-o", "json")[0] == 0, "add-voter by a broker")
    add_voter(three, one)
    voters, status = voters_of(one)
    check(voters == [1, 2, 3] and status["dynamic_voters"], f"voters {status}")
    addresses = {r["node_id"]: r["address"] for r in status["replicas"]}
    check(addresses[2] == two.controller_address, f"addresses {addresses}")
    code, _, err = quorate("quorum", "add-voter", "-c", two.config, "--controllers",
                           one.controller_address)
    check(code == 1 and "votes already" in err, f"adding twice: {code} {err}")

    code, out, _ = quorate("quorum", "remove-voter", "--id", "3", "--dry-run", "--bootstrap-server",
                           one.address)
    check(code == 0 and "Nodes 1, 2 would vote; 2 of them" in out and "at risk: " in out, out)
    check(voters_of(one)[0] == [1, 2, 3], "a dry run changed the voters")

    one.kill()
    eventually(lambda: voters_of(two)[1]["leader_id"] in (2, 3), "no new leader")
    code, _, err = quorate("quorum", "remove-voter", "--id", "1", "--bootstrap-server", two.address)
    check(code == 0, f"remove-voter: {err}")
    leader = two if voters_of(two)[1]["leader_id"] == 2 else three
    eventually(lambda: voters_of(leader)[0] == [2, 3], "1 still votes")
    check(quorate("topic", "create", "u", "--bootstrap-server", three.address)[0] == 0,
          "the cluster does not go on")

    one.wipe()
    one.peers = [two, three]
    one.write_config()
    one.start()
    eventually(lambda: 1 in [r["node_id"] for r in voters_of(leader)[1]["replicas"]],
               "1 does not follow")
    check(voters_of(leader)[0] == [2, 3], "a wiped voter votes")
    add_voter(one, leader)
    eventually(lambda: voters_of(leader)[0] == [1, 2, 3], "1 does not vote again")
    check("u " in quorate("topic", "list", "--bootstrap-server", one.address)[1], "topic list")


def test_a_cluster_of_its_own_beside_the_others(fixture):
    """A controller that lost its disk is formatted as if it were the first one: no record goes."""
    one = fixture.node("1", node_id=1, first_voters="--standalone").start()
    two, three = (fixture.node(str(number), node_id=number, peers=[one],
                               first_voters="--no-initial-controllers").start()
                  for number in (2, 3))
    for node in (two, three):
        add_voter(node, one)
    create(two, "t", "--replica-assignment", "2")
    produce_lines(two, "t", ["a"])
    one.kill()
    eventually(lambda: "a voting controller" in
               quorate("why", "--bootstrap-server", two.address)[1], "why does not name it")
    one.wipe("--standalone")
    for _ in range(4):  # Each start brings it a higher term.
        one.start()
        one.kill()
    one.start()
    for node in (two, three):
        node.kill()
    for node in (two, three):
        node.start(wait=False)
    for node in (two, three):
        node.wait_ready()
    check(consume_lines(two, "t") == ["a"], "the records")
    create(three, "u")
    eventually(lambda: "different metadata logs" in two.log() + three.log(), "nobody says why")


def test_voters_of_the_configuration(fixture):
    """Static voters stay as they are until the upgrade; format says which flags fit."""
    node = fixture.node().start()
    code, _, err = quorate("quorum", "remove-voter", "--id", "1", "--controllers",
                           node.controller_address)
    check(code == 1 and "quorum upgrade" in err, f"before the upgrade: {code} {err}")
    code, out, err = quorate("quorum", "upgrade", "-c", node.config, "--dry-run")
    check(code == 0 and "Node 1 alone would vote" in out, f"a dry run: {out} {err}")
    code, out, err = quorate("quorum", "upgrade", "-c", node.config)
    check(code == 0, f"upgrade: {err}")
    check(quorum_status("-c", node.config)["dynamic_voters"], "after the upgrade")
    code, _, err = quorate("quorum", "remove-voter", "--id", "1", "--controllers",
                           node.controller_address)
    check(code == 1 and "last voter" in err, f"the last voter: {code} {err}")
    node.stop()
    node.start()
    check(quorum_status("-c", node.config)["dynamic_voters"], "after a restart")

    fresh = fixture.node("fresh", cluster=None, first_voters="--standalone")
    code, _, err = quorate("format", "-t", CLUSTER, "-c", fresh.config)
    check(code == 1 and "--standalone" in err and "--no-initial-controllers" in err,
          f"no flag: {code} {err}")
    code, out, err = quorate("format", "-t", f"Cluster ID: {CLUSTER}", "-c", fresh.config,
                             "--standalone", "--dry-run")
    check(code == 0 and f"of cluster {CLUSTER}\n" in out, f"an id as it is printed: {code} {err}")
    code, _, err = quorate("format", "-t", CLUSTER, "-c", node.config, "-g", "--standalone")
    check(code == 1 and "controller.quorum.voters" in err, f"both: {code} {err}")
    code, _, err = quorate("format", "-t", CLUSTER, "-c", fresh.config, "--initial-controllers",
                           "7@127.0.0.1:1")
    check(code == 1 and "id@host:port:directory-id" in err, f"a bad list: {code} {err}")
    directory = quorate("storage", "random-uuid")[1].strip()
    code, _, err = quorate("format", "-t", CLUSTER, "-c", fresh.config, "--initial-controllers",
                           f"1@{fresh.controller_address}:{directory},2@127.0.0.1:1:{directory}")
    check(code == 1 and "appears twice" in err, f"one disk for two: {code} {err}")
    code, out, err = quorate("format", "-t", CLUSTER, "-c", fresh.config, "--initial-controllers",
                             f"1@{fresh.controller_address}:{directory}")
    check(code == 0 and directory in out, f"a list: {code} {out} {err}")
    fresh.start()
    status = quorum_status("--controllers", fresh.controller_address)
    check([r["directory_id"] for r in status["replicas"]] == [directory], f"directory {status}")


def test_format_says_how_other_controllers_join(fixture):
    """Three that were formatted alike would be three clusters."""
    one = fixture.node("1", cluster=None, first_voters="--standalone")
    peer = fixture.node("2", cluster=None, node_id=2, first_voters="--standalone", peers=[one])
    own = ("format", "-t", CLUSTER, "--standalone", "-c")
    code, out, err = quorate(*own, peer.config)
    check(code == 0 and one.controller_address in out and "--no-initial-controllers" in out,
          f"{code} {out} {err}")
    code, out, _ = quorate(*own, one.config)
    check(code == 0 and "--no-initial-controllers" not in out, f"nobody else is named: {out}")


def test_quorum_status_without_a_quorum(fixture):
    """Without an active controller a broker says so in time, and what to try is named."""
    node = fixture.node().start()
    other = fixture.node("other", node_id=2, controller=node).start()
    node.kill()
    code, _, err = quorate("quorum", "status", "--bootstrap-server", other.address)
    check(code == 3 and "REQUEST_TIMED_OUT" in err and "status -c " in err, f"{code}: {err}")
