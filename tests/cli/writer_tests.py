"""A broker with a disk that stalls, hangs or fails."""
import contextlib
import os
import pathlib
import subprocess
import time
import urllib.request
import zlib

import pytest

from cli.support.commands import on
from harness import batches
from harness.brokers import Brokers
from harness.command import BINARY, quorate
from harness.fixture import CLUSTER, consume_lines, create, produce_lines
from harness.kafka import Client
from harness.ports import free_port
from harness.wait import check, eventually


class TwoDisks:
    """Topic `well` is on the disk with the metadata, and `ill` on one that can stall."""

    def __init__(self, fixture, *settings):
        good, self.bad = (os.path.realpath(os.path.join(fixture.directory, name))
                          for name in ("good", "bad"))
        self.node = fixture.node(cluster=None, extra=[f"log.dirs={good},{self.bad}", *settings])
        self.node.cluster_id = CLUSTER
        self.node.format()
        self.env = {**fixture.preloaded("slow_disk"), "QUORATE_SLOW_DISK": self.bad}
        self.node.start(env=self.env)
        for topic, directory in (("well", good), ("ill", self.bad)):
            create(self.node, topic, "-p", "1")
            produce_lines(self.node, topic, ["first"])
            check(os.path.isdir(f"{directory}/{topic}-0"), f"{topic} is not in {directory}")

    @contextlib.contextmanager
    def stalled(self, cause_write):
        """The body begins when a write has blocked."""
        pathlib.Path(f"{self.bad}.stalled").touch()
        try:
            cause_write()
            eventually(lambda: os.path.exists(f"{self.bad}.delayed"), "no write meets the stall")
            yield
        finally:
            os.remove(f"{self.bad}.stalled")


def send(client, topic, acks=-1):
    """Returns a function that waits for the error code."""
    response = client.send("Produce", 9, {"Acks": acks, "TimeoutMs": 30_000, "TopicData": [
        {"Name": topic, "PartitionData": [{"Index": 0, "Records": batches.record_batch()}]}]})
    return lambda: response()["Responses"][0]["PartitionResponses"][0]["ErrorCode"]


def has_failed_directory(node):
    return "directory-failed" in quorate("why", "-o", "json", "--bootstrap-server", node.address)[1]


def longest_wait(address, seconds):
    """Of a new client that writes to `well` and looks up a timestamp in it, in turns."""
    lookup = {"ReplicaId": -1,
              "Topics": [{"Name": "well", "Partitions": [{"PartitionIndex": 0, "Timestamp": 0}]}]}
    waits = []
    end = time.monotonic() + seconds
    with Client(address) as client:
        while (began := time.monotonic()) < end:
            check(send(client, "well")() == 0, "a write to the other disk failed")
            found = client.call("ListOffsets", 7, lookup)["Topics"][0]["Partitions"][0]
            check(found["Offset"] == 0, found)
            waits.append(time.monotonic() - began)
    print(f"{len(waits)} writes, the longest took {max(waits) * 1000:.0f} ms")
    return max(waits)


def test_a_stalled_disk_does_not_delay_the_other(fixture):
    disks = TwoDisks(fixture)
    waiting = []
    with Client(disks.node.address) as client:
        with disks.stalled(lambda: waiting.append(send(client, "ill"))):
            # Other tests share the cores; a blocked loop would show all five seconds.
            check(longest_wait(disks.node.address, 5) < 2, "the other disk waited")
        check(waiting[0]() == 0, "the stalled write failed")
    check(consume_lines(disks.node, "ill") == ["first", "hello"], "the records differ")


def test_a_stalled_disk_cannot_take_all_request_memory(fixture):
    disks = TwoDisks(fixture, "queued.max.request.bytes=8000000",
                     "socket.request.max.bytes=2000000")
    lines = [f"{number:0999}" for number in range(4000)]
    source = pathlib.Path(fixture.directory, "lines")
    source.write_text("\n".join(lines) + "\n")
    producers = []

    def flood():
        for _ in range(6):
            with source.open() as stdin:
                producers.append(subprocess.Popen(
                    [BINARY, "produce", "ill", "--bootstrap-server", disks.node.address],
                    stdin=stdin))

    with disks.stalled(flood):
        check(longest_wait(disks.node.address, 3) < 2, "the other disk waited")
    check([one.wait(60) for one in producers] == [0] * 6, "a producer gave up")
    check(sorted(consume_lines(disks.node, "ill")) == sorted(["first", *lines * 6]),
          "records were lost or written twice")


def test_a_hanging_disk_fails_only_its_directory(fixture):
    disks = TwoDisks(fixture, "quorate.disk.stall.timeout.ms=3000")
    node = disks.node
    waiting = []
    with Client(node.address) as client, disks.stalled(lambda: waiting.append(send(client, "ill"))):
        check(waiting[0]() != 0, "a write that hangs was acknowledged")
        eventually(lambda: disks.bad in quorate("why", "--bootstrap-server", node.address)[1],
                   "why does not name the directory")
        table = quorate("why", "disk", "--bootstrap-server", node.address)[1]
        check([disks.bad, "failed"] in [row.split()[1:] for row in table.splitlines()], table)
        produce_lines(node, "well", ["second"])
        check(node.stop() == 0, node.log()[-2000:])
    node.start()
    check(consume_lines(node, "well") == ["first", "second"], "the healthy disk lost records")
    check(consume_lines(node, "ill")[:1] == ["first"], "the other disk lost records")


def test_a_name_on_a_hanging_disk_can_be_used_again(fixture):
    disks = TwoDisks(fixture, "quorate.disk.stall.timeout.ms=3000")
    node = disks.node
    with disks.stalled(lambda: on(node, "topic", "delete", "ill", "--yes")):
        eventually(lambda: has_failed_directory(node), "it does not fail")
        create(node, "ill", "-p", "1")
        produce_lines(node, "ill", ["new"])
        _, out, _ = quorate("doctor", "--bootstrap-server", node.address)
        check("no response in time" not in out, out)
        node.stop()
    check(consume_lines(node.start(), "ill") == ["new"], "the records differ after a restart")
    on(node, "topic", "delete", "ill", "--now", "--yes")
    on(node, "topic", "restore", "ill")
    check(consume_lines(node, "ill") == ["first"], "the deleted topic has lost its records")


def test_a_disk_that_hangs_during_a_stop_or_a_start_is_left_out_until_it_responds(fixture):
    disks = TwoDisks(fixture, "quorate.disk.stall.timeout.ms=2000")
    node = disks.node
    with disks.stalled(lambda: check(node.stop(30) == 0, node.log()[-2000:])):
        check(f"log directory {disks.bad} failed" in node.log(), node.log()[-2000:])
        node.start(env=disks.env)
        produce_lines(node, "well", ["second"])
        check(node.stop(30) == 0, node.log()[-2000:])
        node.start(env=disks.env)
        check(has_failed_directory(node), "the directory is in use")
    produce_lines(node, "ill", ["second"])
    node.kill()
    check(consume_lines(node.start(), "ill") == ["first", "second"], "the records differ")


@pytest.mark.slow
def test_a_restore_from_a_hanging_disk_succeeds_once_that_has_returned(fixture):
    disks = TwoDisks(fixture, "quorate.disk.stall.timeout.ms=2000")
    node = disks.node
    with Client(node.address) as client, disks.stalled(lambda: send(client, "ill")):
        eventually(lambda: has_failed_directory(node), "it does not fail")
        on(node, "topic", "delete", "ill", "--yes")
        create(node, "ill", "-p", "1")
        produce_lines(node, "ill", ["new"])
        code, _, err = quorate("topic", "restore", "ill", "--bootstrap-server", node.address)
        check(code != 0 and "the newer topic stays" in err, err)
        check(consume_lines(node, "ill") == ["new"], "the newer topic is gone")
    eventually(lambda: not has_failed_directory(node), "it does not return")
    on(node, "topic", "restore", "ill")
    check(consume_lines(node, "ill")[0] == "first", "the deleted topic has lost its records")
    check(consume_lines(node, "ill-meanwhile") == ["new"], "the newer topic has lost its records")


@pytest.mark.slow
def test_a_node_starts_without_a_disk_that_cannot_be_read(fixture):
    disks = TwoDisks(fixture, "quorate.disk.stall.timeout.ms=2000")
    node = disks.node
    node.stop()
    pipe = f"{disks.bad}/hanging-checkpoint"
    os.mkfifo(pipe)  # Opening it does not return.
    produce_lines(node.start(), "well", ["second"])
    check("counts as absent" in node.log() and node.stop() == 0, node.log()[-2000:])
    os.remove(pipe)
    check(consume_lines(node.start(), "ill") == ["first"], "the records differ")


@pytest.mark.parametrize("state", ["dead", "broken"])
def test_a_node_starts_without_a_disk_that_returns_errors(fixture, state):
    disks = TwoDisks(fixture)
    node = disks.node
    node.stop()
    switch = pathlib.Path(f"{disks.bad}.{state}")
    switch.touch()
    node.launch([BINARY, "server", node.config, "--format-new"],
                env=os.environ | fixture.preloaded("failing_disk") | {"QUORATE_FAILING": disks.bad})
    node.wait_ready()
    produce_lines(node, "well", ["second"])
    check("Input/output error" in node.log() and "quorate format" not in node.log(), node.log())
    why = quorate("why", "--bootstrap-server", node.address)[1]
    check("A log directory of broker 1 has failed" in why, why)
    check(node.stop() == 0, node.log_tail())
    switch.unlink()
    check(consume_lines(node.start(), "ill") == ["first"], "the records differ")


def test_the_reserve_has_space_where_fallocate_reserves_none(fixture):
    node = fixture.node()
    pathlib.Path(f"{node.data}.sparse").touch()
    node.start(env=fixture.preloaded("failing_disk") | {"QUORATE_FAILING": node.data})
    reserve = (node.data_dir / ".space-reserve").read_bytes()
    check(len(zlib.compress(reserve)) >= 4 << 20, "a file system could compress the reserve")


def stalling_node(fixture, *settings):
    """A node with one log directory and topic t. It stalls while the returned file exists."""
    node = fixture.node(extra=settings)
    data = os.path.realpath(node.data)
    node.start(env=fixture.preloaded("slow_disk") | {"QUORATE_SLOW_DISK": data})
    produce_lines(node, "t", ["first"])
    return node, pathlib.Path(f"{data}.stalled")


def test_no_write_blocks_the_data_loop_of_a_small_machine(fixture):
    """Appends, new logs, commits, deletions and the journals all write."""
    cores = os.sched_getaffinity(0)
    os.sched_setaffinity(0, {min(cores)})
    try:
        node, stall = stalling_node(fixture, f"metadata.log.dir={fixture.directory}/metadata")
    finally:
        os.sched_setaffinity(0, cores)
    stall.touch()
    try:
        with Client(node.address) as writer:
            written = send(writer, "t")
            eventually(stall.with_suffix(".delayed").exists, "no write meets the stall")
            create(node, "new")
            check("new" in on(node, "topic", "list"), "the broker does not respond")
            stall.unlink()
            check(written() == 0, "the stalled write failed")
    finally:
        stall.unlink(missing_ok=True)


@pytest.mark.slow
@pytest.mark.parametrize("has_metadata", [True, False])
def test_a_node_waits_for_its_only_disk(fixture, has_metadata):
    """With default settings, so it takes over a minute."""
    port = free_port()
    node, stall = stalling_node(
        fixture, f"quorate.metrics.listener=127.0.0.1:{port}",
        *[f"metadata.log.dir={fixture.directory}/metadata"] * (not has_metadata))
    stall.touch()
    try:
        with Client(node.address, timeout=120) as client:
            send(client, "t")
            if has_metadata:  # The Raft loop then blocks too.
                quorate("topic", "create", "early", "--timeout-ms", "1000",
                        "--bootstrap-server", node.address)
            eventually(lambda: " failed: " in node.log(), "the directory does not fail", 90)
        with urllib.request.urlopen(f"http://127.0.0.1:{port}/livez", timeout=10) as live:
            check(live.status == 200, "Kubernetes would restart the node")
        if not has_metadata:
            create(node, "late")
    finally:
        stall.unlink()
    for topic in ("t", "late"):
        produce_lines(node, topic, ["last"])
    records = consume_lines(node, "t")
    check((records[0], records[-1]) == ("first", "last"), records)


@pytest.mark.slow
def test_a_broker_waits_for_a_hanging_disk_without_a_controller(fixture):
    controller = fixture.node("controller", node_id=2)
    controller.start()
    good, bad = (os.path.realpath(f"{fixture.directory}/{name}") for name in ("good", "bad"))
    node = fixture.node(controller=controller, extra=[
        f"log.dirs={good},{bad}", f"cordoned.log.dirs={good}",
        "quorate.disk.stall.timeout.ms=2000"])
    node.start(env=fixture.preloaded("slow_disk") | {"QUORATE_SLOW_DISK": bad})
    eventually(lambda: node.live_brokers() == {1, 2}, "the broker does not join")
    create(node, "t", "--replica-assignment", "1")
    produce_lines(node, "t", ["first"])
    controller.kill()
    stall = pathlib.Path(f"{bad}.stalled")
    stall.touch()
    try:
        with Client(node.address) as client:
            send(client, "t")
            eventually(lambda: f"{bad} failed" in node.log(), "the directory does not fail")
        with pytest.raises(subprocess.TimeoutExpired):
            node.process.wait(35)  # After an I/O error, it would exit in 30 s.
    finally:
        stall.unlink()
    controller.start()
    produce_lines(node, "t", ["last"])
    check(consume_lines(node, "t")[0] == "first", "the records differ")


@pytest.mark.slow
@pytest.mark.parametrize("timeout_ms", [60_000, 3000])
def test_only_the_replicas_of_a_stalled_disk_fail_over_and_return(fixture, timeout_ms):
    cluster = Brokers(fixture, "log.dirs={directory}/good,{directory}/bad",
                      "quorate.broker.stall.timeout.ms=2000", "broker.session.timeout.ms=2000",
                      f"quorate.disk.stall.timeout.ms={timeout_ms}",
                      env=lambda node: {**fixture.preloaded("slow_disk"),
                                        "QUORATE_SLOW_DISK": f"{node.directory}/bad"})
    node = cluster.nodes[1]
    for topic in ("well", "ill"):
        cluster.run("topic", "create", topic, "--replica-assignment", "1:2:3")
        produce_lines(node, topic, ["1"])
    stall = pathlib.Path(node.directory, "bad.stalled")
    stall.touch()
    try:
        produce_lines(node, "ill", ["2"])
        check(1 not in cluster.partitions("ill")[0]["isr"], "the stalled replica is in sync")
        check(cluster.partitions("well")[0]["leader"] == 1, "the healthy replica has failed over")
        cluster.run("topic", "create", "new", "--replica-assignment", "1,1,1,1")
        produce_lines(node, "new", ["1"])
        check(not list(stall.parent.glob("bad/new-*")), "the stalled disk has a new replica")
        eventually(lambda: has_failed_directory(node) == (timeout_ms == 3000), "it is not given up")
    finally:
        stall.unlink()
    eventually(lambda: cluster.partitions("ill")[0]["leader"] == 1, "it does not lead again", 60)
    check(cluster.numbers("ill") == [1, 2], "the records differ")
    check("broker 1 is fenced" not in node.log(), "the broker was fenced")


def test_an_election_after_a_crash_waits_for_a_disk_that_hangs(fixture):
    def env(node):
        return {**fixture.preloaded("slow_disk"), "QUORATE_SLOW_DISK": f"{node.directory}/bad"}

    cluster = Brokers(fixture, "log.dirs={directory}/good,{directory}/bad",
                      "quorate.disk.stall.timeout.ms=3000", env=env)
    first, second = cluster.nodes[1], cluster.nodes[2]
    for topic, replicas in (("well", "1"), ("ill", "1:2"), ("alone", "2")):
        cluster.run("topic", "create", topic, "--replica-assignment", replicas,
                    "-c", "quorate.durability=os")
    produce_lines(first, "ill", ["1"])
    second.kill()
    eventually(lambda: cluster.partitions("ill")[0]["isr"] == [1], "2 is still in sync", 60)
    stall = pathlib.Path(first.directory, "bad.stalled")
    with Client(first.address) as client:
        stall.touch()
        try:
            send(client, "ill", acks=1)
            eventually(lambda: has_failed_directory(first), "the directory does not fail", 60)
            second.start(env=env(second))
            eventually(lambda: cluster.partitions("alone")[0]["leader"] == 2, "2 leads nothing", 60)
            check(cluster.partitions("ill")[0]["leader"] != 2, "the unverified replica leads")
        finally:
            stall.unlink()
    eventually(lambda: len(cluster.partitions("ill")[0]["isr"]) == 2, "it does not return", 60)
