"""A topic for raw_load, the client that is not the limit, on either product."""

import argparse
import contextlib
import itertools
import os
import subprocess
import sys
import time
from collections.abc import Callable, Iterable, Iterator
from typing import Any

import bench_common as common

# isort: split
from harness.ports import free_ports

_SERIALS = itertools.count(1)


class RawTopic:
    """A record counts as written when it is in the page cache of the in-sync replicas.

    raw_load writes to the partitions that a broker of `leaders` leads (default: to all), and reads
    partition 0. It runs on core 1 if the broker is pinned to core 0.
    """

    def __init__(self, cluster: Any, partitions: int, leaders: tuple[int, ...] = ()) -> None:
        self._cluster = cluster
        self.name = f"raw-{next(_SERIALS)}"
        nodes = len(cluster.nodes)
        self._admin = [common.program("produce_load"), f"--bootstrap={cluster.bootstrap}",
                       f"--topic={self.name}"]
        configs = [f"min.insync.replicas={min(nodes, 2)}", "file.delete.delay.ms=100",
                   *(["quorate.durability=os"] if cluster.name == "quorate" else [])]
        self._administer("create", f"--partitions={partitions}", f"--replication={nodes}",
                         *(f"--config={one}" for one in configs))
        common.kafka_wire.wait_leaders(cluster.addresses, self.name, partitions, 30)
        topics = common.kafka_wire.metadata(cluster.addresses[0], [self.name]).topics
        _, led_by = topics[self.name]
        ports = [0 if leaders and led_by[n] not in leaders else cluster.nodes[led_by[n] - 1].port
                 for n in range(partitions)]
        self._load = [*(["taskset", "-c", "1"] if cluster.cpus else []), common.program("raw_load"),
                      f"--topic={self.name}", f"--acks={-1 if nodes > 1 else 1}"]
        self._leaders = [f"--leader={port}" for port in ports]

    def _administer(self, action: str, *flags: str) -> None:
        try:
            common.run_json([*self._admin, f"--do={action}", *flags])
        except common.ClusterError as error:
            raise common.ClusterError(f"{self._cluster.name} did not {action} {self.name}: {error}"
                                      f"\n{self._cluster.nodes[0].log_tail()}") from error

    def __enter__(self) -> "RawTopic":
        return self

    def __exit__(self, *_: object) -> None:
        self._administer("delete")
        os.sync()  # or the next run would share its core with the writing of this one's records

    def command(self, first_only: bool = False, **flags: object) -> list[str]:
        """`flags`: those of raw_load."""
        leaders = ([f"--leader={self._cluster.tls_port}"] * len(self._leaders) if flags.get("tls")
                   else self._leaders)
        return [*self._load, *leaders[:1 if first_only else None],
                *(f"--{name.replace('_', '-')}={value}" for name, value in flags.items())]

    def wait_served(self, **flags: Any) -> None:
        """A broker may name itself as leader a moment before it is one."""
        deadline = time.monotonic() + 10
        while True:
            try:
                common.run_json(self.command(mb=1, **flags))
                return
            except common.ClusterError:
                if time.monotonic() > deadline:
                    raise

    def forget_pages(self) -> None:
        """Of partition 0 on the first broker, with its indexes."""
        for path in self._cluster.nodes[0].data_dir.glob(f"{self.name}-0/0*"):
            with contextlib.suppress(FileNotFoundError), path.open("rb") as file:
                os.fsync(file.fileno())
                os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


@contextlib.contextmanager
def cores_awake() -> Iterator[None]:
    """Keeps each core busy with a task that gives way to all others, as idle=poll would.

    A virtual core that sleeps loses its place on the host, which may take milliseconds to give it
    back: more than either product needs for a request.
    """
    spin = "import os\nparent = os.getppid()\nwhile os.getppid() == parent: os.sched_yield()"
    with contextlib.ExitStack() as stack:
        for core in os.sched_getaffinity(0):
            argv = ["chrt", "--idle", "0", "taskset", "-c", str(core), sys.executable, "-c", spin]
            stack.callback(stack.enter_context(subprocess.Popen(argv)).kill)
        yield


def options_of(about: str | None, rows: Iterable[str], **numbers: int) -> argparse.Namespace:
    """Its `rows` are empty if none were named. `numbers`: more options, with their defaults."""
    parser = argparse.ArgumentParser(description=about)
    parser.add_argument("--quorate", required=True, type=os.path.abspath)
    parser.add_argument("--pairs", type=int, default=5)
    parser.add_argument("--warm", type=int, default=8, help="seconds of each of three loads")
    parser.add_argument("--rows", type=lambda text: text.split(","), default=[])
    parser.add_argument("--old", type=os.path.abspath)
    parser.add_argument("--let-sleep", action="store_true", help="idle cores may sleep")
    parser.add_argument("--threads", type=int,
                        help="stream loops and validation threads, with writers; not of --old")
    parser.add_argument("--unpinned", action="store_true", help="broker and client share all cores")
    for name, default in numbers.items():
        parser.add_argument(f"--{name}", type=int, default=default)
    options = parser.parse_args()
    if unknown := set(options.rows) - set(rows):
        parser.error(f"no row {', '.join(unknown)}; there are {', '.join(rows)}")
    return options


def print_table(heads: list[str], rows: dict[str, Any],
                measure: Callable[[dict[str, Any], int], None]) -> None:
    """`measure` prints the rows that need the same number of `nodes`. No rows, no table."""
    if not rows:
        return
    common.exit_on_sigterm()
    print(f"\n| {' | '.join(heads)} |\n" + "|---" * len(heads) + "|")
    try:
        for nodes in sorted({row.nodes for row in rows.values()}):
            measure({name: row for name, row in rows.items() if row.nodes == nodes}, nodes)
    except (common.InstallError, common.ClusterError, common.kafka_wire.WireError) as reason:
        sys.exit(str(reason))


def add_tls_listener(cluster: Any, binary: str) -> None:
    """Sets `tls_port` of a single broker that has not started."""
    made = cluster.directory / "security"
    subprocess.run([binary, "security", "init", made], check=True, capture_output=True)
    cluster.tls_port, = free_ports(1)
    plain = cluster.properties(cluster.nodes[0])
    for key in ("listeners", "advertised.listeners"):
        cluster.extra[key] = f"{plain[key]},SSL://127.0.0.1:{cluster.tls_port}"
    cluster.extra |= {
        "listener.security.protocol.map": plain["listener.security.protocol.map"] + ",SSL:SSL",
        "ssl.keystore.type": "PEM", "ssl.keystore.location": made / "node-1" / "server.pem"}


@contextlib.contextmanager
def two_clusters(options: argparse.Namespace, nodes: int) -> Iterator[tuple[Any, Any]]:
    """Quorate, and Apache Kafka or the earlier Quorate of --old. A single broker has core 0."""
    with contextlib.ExitStack() as stack:
        cpus = [0] if nodes == 1 and not options.unpinned else None
        mine, theirs = (common.make_cluster(side, nodes, binary, cpus=cpus)
                        for side, binary in (("Q", options.quorate),
                                             ("Q" if options.old else "K", options.old)))
        if options.threads is not None:
            mine.extra |= common.thread_settings(options.threads)
        for cluster in (mine, theirs):
            stack.callback(cluster.close)
            # Kafka's default. These loads saturate the disk, which can block a write for seconds.
            cluster.extra["broker.session.timeout.ms"] = 9000
            if nodes == 1:
                add_tls_listener(cluster, options.quorate)
            cluster.start()
        if not options.let_sleep:
            stack.enter_context(cores_awake())
        yield mine, theirs
