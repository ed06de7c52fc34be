"""Third-party tools against three nodes, across a leader kill; see outside_tools/README.md."""
import contextlib
import json
import re
import socket
import subprocess
import threading
import warnings
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from compat.outside_tools import install
from compat.outside_tools.terminal import Terminal
from harness import kafka_wire
from harness.cluster import Cluster
from harness.command import BINARY, quorate
from harness.installer import InstallError
from harness.kafka_peer import KafkaCluster
from harness.ports import free_port
from harness.quorate_peer import QuorateCluster
from harness.wait import check, eventually

pytestmark = pytest.mark.slow

PATIENCE_S = 90
RECORDS = 100  # at least so many before the kill, and as many after the election
NOT_TRIED = "not tried: the tool could not be installed"


def installed(find: Callable[..., list[str]], *arguments: str) -> list[str]:
    try:
        return find(*arguments)
    except InstallError as error:
        warnings.warn(str(error), stacklevel=1)
        pytest.skip(NOT_TRIED)


class Topic:
    """A new topic with one partition on all three nodes, and a directory for its tool."""

    def __init__(self, cluster: Cluster, name: str, directory: Path,
                 configs: dict[str, int] | None = None) -> None:
        self.cluster, self.name, self.directory, self.port = cluster, name, directory, free_port()
        cluster.launch()  # the node that the previous test killed
        cluster.wait_ready()
        kafka_wire.create_topic(cluster.addresses[0], name, 1, 3, configs or {}, PATIENCE_S)
        kafka_wire.wait_leaders(cluster.addresses, name, 1, PATIENCE_S, poll_s=0.1)

    def running(self) -> list[str]:
        return [node.address for node in self.cluster.nodes if node.process.poll() is None]

    def run(self, *arguments: str, stdin: str = "") -> str:
        code, out, err = quorate(*arguments, "--bootstrap-server", ",".join(self.running()),
                                 stdin=stdin, timeout=PATIENCE_S)
        check(code == 0, f"{' '.join(arguments)}: exit {code}: {out}{err}")
        return out

    def records(self) -> list[str]:
        return self.run("consume", self.name, "--from-beginning", "--exit-at-end").splitlines()

    def why(self) -> str:
        """What `quorate why client` says about the client that is named after the topic."""
        return "".join(quorate("why", "client", self.name, "--bootstrap-server",
                               ",".join(self.running()), timeout=PATIENCE_S)[1:])

    def leader(self, in_sync: int) -> int:
        """Waits until all running nodes agree on a leader with so many in-sync replicas."""
        def agreed() -> int:
            views = [kafka_wire.metadata(one, [self.name], PATIENCE_S) for one in self.running()]
            leaders = {view.topics[self.name][1][0] for view in views}
            check(len(leaders) == 1 and min(leaders) > 0 and all(
                len(view.in_sync[self.name, 0]) == in_sync for view in views), views)
            return leaders.pop()
        return eventually(agreed, f"no leader with {in_sync} in-sync replicas", PATIENCE_S)

    def kill_leader(self) -> int:
        """Returns the next leader."""
        old = self.leader(in_sync=3)
        self.cluster.kill(old - 1)
        self.cluster.nodes[old - 1].process.wait()
        new = self.leader(in_sync=2)
        assert new != old
        return new

    def configure(self, template: str, **more: str) -> Path:
        """Returns a copy of a file in outside_tools/, with its @NAMES@ filled in."""
        values = {"PORT": self.port, "TOPIC": self.name, "DIRECTORY": self.directory,
                  "SERVERS": self.cluster.bootstrap,
                  "SERVER_ARRAY": json.dumps(self.cluster.addresses), **more}
        path = self.directory / Path(template).name
        path.write_text(re.sub(r"@(\w+)@", lambda name: str(values[name[1]]),
                               (install.HERE / template).read_text()))
        return path

    def logs(self) -> str:
        return "\n".join(log.read_text(errors="replace")[-3000:]
                         for log in self.directory.rglob("*.log"))


@pytest.fixture(scope="module",
                params=["quorate", pytest.param("apache", marks=pytest.mark.kafka_peer)])
def cluster(request: pytest.FixtureRequest) -> Iterator[Cluster]:
    extra = {"default.replication.factor": 3, "min.insync.replicas": 2,
             "auto.create.topics.enable": "false", "offsets.topic.num.partitions": 3}
    with (KafkaCluster(3, extra=extra) if request.param == "apache"
          else QuorateCluster(BINARY, 3, extra=extra)) as started:
        yield started


@pytest.fixture
def topic(cluster: Cluster, request: pytest.FixtureRequest, tmp_path: Path) -> Topic:
    return Topic(cluster, request.node.originalname.removeprefix("test_"), tmp_path)


@contextlib.contextmanager
def shipper(topic: Topic, *argv: str | Path) -> Iterator[socket.socket]:
    """Runs a tool that ships the lines it gets on `topic.port`; yields a connection to it."""
    with open(topic.directory / "output.log", "w") as log:
        process = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *argv], cwd=topic.directory,
                                   stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def connect() -> socket.socket | None:
        assert process.poll() is None, f"the tool exited with {process.returncode}"
        with contextlib.suppress(ConnectionRefusedError):
            return socket.create_connection(("127.0.0.1", topic.port), PATIENCE_S)
        return None

    try:
        with eventually(connect, "the tool does not listen", PATIENCE_S) as connection:
            yield connection
        assert process.poll() in (None, 0), f"the tool exited with {process.returncode}"
    except (AssertionError, subprocess.TimeoutExpired) as error:
        error.add_note(f"{topic.logs()}\nquorate why client: {topic.why()}")
        raise
    finally:
        process.kill()
        process.wait()


@contextlib.contextmanager
def numbers_sent(connection: socket.socket) -> Iterator[list[str]]:
    """Sends 50 numbered lines a second meanwhile; yields the growing list of them."""
    sent: list[str] = []
    stopping = threading.Event()

    def send() -> None:
        while not stopping.wait(0.02):
            connection.sendall(b"%d\n" % len(sent))
            sent.append(str(len(sent)))

    thread = threading.Thread(target=send)
    thread.start()
    try:
        yield sent
    finally:
        stopping.set()
        thread.join()


def await_all(sent: list[str], read: Callable[[], list[str]]) -> list[str]:
    """Returns what `read` finds, once that is every line that was sent, and no other."""
    def complete() -> list[str]:
        found = read()
        assert set(found) <= set(sent), "there are records that were never sent"
        missing = sorted(set(sent) - set(found), key=int)
        check(not missing, f"{len(missing)} of {len(sent)}, beginning with {missing[:5]}")
        return found
    found = eventually(complete, "records are missing", PATIENCE_S, pause=0.5)
    print(f"{len(sent)} records, {len(found) - len(sent)} duplicates")
    return found


def ship_across_kill(topic: Topic, connection: socket.socket,
                     *readers: Callable[[], list[str]]) -> tuple[list[str], list[str]]:
    """Kills the leader while lines flow. Returns the lines that were sent, and the records."""
    with numbers_sent(connection) as sent:
        # --exit-at-end may never see the end of a topic that keeps growing.
        topic.run("consume", topic.name, "--from-beginning", "--max-messages", str(RECORDS))
        for read in readers:
            eventually(read, "the tool reads nothing before the kill", PATIENCE_S)
        topic.kill_leader()
        enough = len(sent) + RECORDS
        eventually(lambda: len(sent) >= enough, "the tool takes no more lines", PATIENCE_S)
    records, *_ = [await_all(sent, read) for read in (topic.records, *readers)]
    return sent, records


def test_flume(topic: Topic) -> None:
    with shipper(topic, *installed(install.java, "flume"), "org.apache.flume.node.Application",
                 "--no-reload-conf", "-n", "agent",
                 "-f", topic.configure("flume/agent.properties")) as connection:
        sent, records = ship_across_kill(topic, connection)
    assert "Kafka version: 2.7.2" in (topic.directory / "output.log").read_text()
    assert records == sent


def test_log4j2(topic: Topic) -> None:
    with shipper(topic, *installed(install.java, "log4j2"),
                 f"-Dlog4j2.configurationFile={topic.configure('log4j2/log4j2.xml')}",
                 "Application", str(topic.port)) as connection:
        sent, records = ship_across_kill(topic, connection)
    assert records == sent


def test_kafka_log4j_appender(topic: Topic) -> None:
    with shipper(topic, *installed(install.java, "log4j1"),
                 f"-Dlog4j.configuration={topic.configure('log4j1/log4j.properties').as_uri()}",
                 "Application", str(topic.port)) as connection:
        sent, records = ship_across_kill(topic, connection)
    assert list(dict.fromkeys(records)) == sent  # It is not idempotent, so a retry can duplicate.


def test_kaskade(topic: Topic) -> None:
    """Runs before rsyslog makes a group: librdkafka can abort when a group's coordinator dies."""
    def shows(pattern: str) -> None:
        def is_shown() -> bool:
            assert terminal.process.poll() is None, "kaskade has exited"
            return bool(re.search(pattern, terminal.screen()))
        try:
            eventually(is_shown, f"the screen lacks {pattern}", PATIENCE_S)
        except AssertionError as error:
            error.add_note(f"{terminal.screen()}\n{topic.logs()}\n{topic.why()}")
            raise

    def row(*cells: object) -> str:
        return r"\b" + r"[^\w\n]+".join(map(str, cells)) + r"\b"

    argv = [*installed(install.kaskade), "admin", "-b", topic.cluster.bootstrap,
            "--kafka", f"client.id={topic.name}", "--refresh-interval", "5"]
    home = dict.fromkeys(("XDG_CONFIG_HOME", "XDG_STATE_HOME"), str(topic.directory))
    topic.run("produce", topic.name, stdin="before\n" * RECORDS)
    with contextlib.closing(Terminal(argv, home)) as terminal:
        # Name, partitions, replicas, in-sync replicas, groups, members, records
        shows(row(topic.name, 1, 3, 3, 0, 0, RECORDS))
        topic.kill_leader()
        topic.run("produce", topic.name, stdin="after\n" * RECORDS)
        shows(row(topic.name, 1, 3, 2, 0, 0, 2 * RECORDS))

        topic.cluster.launch()  # A new topic needs three brokers.
        topic.cluster.wait_ready()
        shows(row(topic.name, 1, 3, 3, 0, 0, 2 * RECORDS))
        terminal.press("n")
        shows("Cleanup Policy")
        terminal.press("made-by-keys")
        shows("made-by-keys")
        terminal.press("\x13")  # Ctrl+S
        shows(row("made-by-keys", 1, 3, 3))
    assert "made-by-keys" in topic.run("topic", "list")


def rsyslog(topic: Topic, on_failure: str) -> contextlib.AbstractContextManager[socket.socket]:
    return shipper(topic, *installed(install.rsyslog), "-n", "-i", "NONE",
                   "-f", topic.configure("rsyslog.conf", ON_FAILURE=on_failure))


def test_rsyslog(topic: Topic) -> None:
    file = topic.directory / "read"
    file.touch()
    with rsyslog(topic, 'resubmitOnFailure="on"') as connection:
        ship_across_kill(topic, connection, lambda: file.read_text().split("\n")[:-1])


def test_rejected_tool(cluster: Cluster, tmp_path: Path) -> None:
    """No tool fails by itself, so rsyslog gets a topic whose limit rejects its records."""
    topic = Topic(cluster, "small", tmp_path, {"max.message.bytes": 1000})
    with rsyslog(topic, f'errorFile="{tmp_path}/errors.log"') as connection:
        def is_rejected() -> bool:
            connection.sendall(b"y" * 2000 + b"\n")  # omkafka sees a result at its next write.
            return "Message size too large" in topic.logs()
        eventually(is_rejected, "rsyslog reports no failure", PATIENCE_S, pause=0.5)
        if isinstance(cluster, QuorateCluster):
            said = topic.why()
            assert "MESSAGE_TOO_LARGE" in said and "max.message.bytes" in said
