"""What every benchmark here shares: the clusters, CPU accounting, the noise sentinel, medians."""

import argparse
import contextlib
import functools
import json
import mmap
import os
import pathlib
import socket
import statistics
import subprocess
import sys
import tempfile
import threading
import time

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent))

from harness import kafka_wire  # noqa: E402,F401
from harness import toolchains  # noqa: E402,F401
from harness.cluster import ClusterError, exit_on_sigterm  # noqa: E402,F401
from harness.installer import InstallError  # noqa: E402
from harness.kafka_peer import KafkaCluster  # noqa: E402,F401
from harness.quorate_peer import QuorateCluster  # noqa: E402,F401

_TICKS = os.sysconf("SC_CLK_TCK")


def program(name, given=None):
    """Returns the path of a measuring program: as given, or where Bazel builds it."""
    path = pathlib.Path(given or HERE.parents[1] / "bazel-bin" / "tests" / "bench" / name)
    if not path.is_file():
        sys.exit(f"no {path}: bazel build --config=release //tests/bench:{name}")
    return str(path)


def make_cluster(kind, nodes, binary=None, **options):
    """Returns an unstarted cluster; kind is `Q` (Quorate), `K` (Kafka) or `A` (a second Kafka)."""
    cluster = (QuorateCluster(binary, nodes, **options) if kind == "Q"
               else KafkaCluster(nodes, is_measured=True, **options))
    # Linux shares a core equally among sessions, whatever the priorities within them. From another
    # session, the idle tasks of cores_awake would take up to half of a broker's core.
    cluster.own_sessions = False
    return cluster


def thread_settings(count):
    """Returns the properties for so many stream loops and validation threads, and writers with any."""
    return {"quorate.stream.loops": count, "quorate.validation.threads": count,
            "quorate.log.writers": "true" if count else "false"}


def cpu_seconds(pids):
    """Returns the user plus system time of these processes so far."""
    total = 0
    for pid in pids:
        fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
        total += int(fields[11]) + int(fields[12])
    return total / _TICKS


def machine_busy_seconds():
    """Returns the machine's non-idle CPU time so far, kernel workers included."""
    fields = [int(f) for f in pathlib.Path("/proc/stat").read_text().split("\n", 1)[0].split()[1:]]
    return (sum(fields[:8]) - fields[3] - fields[4]) / _TICKS


def rss_mb(pids):
    """Returns the resident set of each process in MB (1e6 bytes)."""
    sizes = []
    for pid in pids:
        for line in pathlib.Path(f"/proc/{pid}/status").read_text().splitlines():
            if line.startswith("VmRSS:"):
                sizes.append(round(int(line.split()[1]) * 1024 / 1e6, 1))
    return sizes


def anonymous_kb(pid: int) -> int:
    """Returns the resident memory of a process that no file backs."""
    status = pathlib.Path(f"/proc/{pid}/status").read_text()
    return int(status.partition("RssAnon:")[2].split()[0])


def run_json(argv, timeout=180, cpus=None):
    """Runs a measuring program, pinned to `cpus` if given, and returns the JSON it prints."""
    prefix = ["taskset", "-c", ",".join(map(str, cpus))] if cpus else []
    done = subprocess.run([*prefix, *argv], capture_output=True, text=True, timeout=timeout)
    if done.returncode != 0:
        raise ClusterError(f"{argv[0]}: {done.stderr.strip()[-500:]}")
    return json.loads(done.stdout.strip().splitlines()[-1])


@functools.cache
def warm_memory() -> mmap.mmap:
    """Touches a quarter of the memory once, as on a machine that has run for a while.

    A virtual machine gives large free blocks back to its host, and gets each page again by a fault
    when it is next written: 2-4 CPU-s/GB, many times the copy itself, and charged to whichever
    broker happens to write. So the process keeps one page of each megabyte, and frees the others,
    which Linux then hands out first.
    """
    step, size = 1 << 20, os.sysconf("SC_PHYS_PAGES") // 4 * mmap.PAGESIZE
    memory = mmap.mmap(-1, size, flags=mmap.MAP_PRIVATE | mmap.MAP_POPULATE)
    for begin in range(0, size - step, step):
        memory.madvise(mmap.MADV_DONTNEED, begin + mmap.PAGESIZE, step - mmap.PAGESIZE)
    return memory


# The noise sentinel: how fast two things that do not involve any server are just now.

def _fdatasync_us(seconds):
    """Returns the durations of 4 KiB fdatasyncs in a preallocated file."""
    durations = []
    with tempfile.TemporaryFile() as file:
        os.posix_fallocate(file.fileno(), 0, 1 << 20)
        os.fsync(file.fileno())
        end, at, page = time.monotonic() + seconds, 0, b"s" * 4096
        while time.monotonic() < end:
            start = time.perf_counter_ns()
            os.pwrite(file.fileno(), page, at)
            os.fdatasync(file.fileno())
            durations.append((time.perf_counter_ns() - start) / 1e3)
            at = (at + 4096) % (1 << 20)
    return durations


def _ping_pong_us(seconds):
    """Returns the durations of one-byte round trips over loopback TCP, between two threads."""
    listener = socket.create_server(("127.0.0.1", 0))

    def echo():
        peer, _ = listener.accept()
        with peer:
            peer.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while byte := peer.recv(1):
                peer.sendall(byte)

    thread = threading.Thread(target=echo, daemon=True)
    thread.start()
    durations = []
    with listener, socket.create_connection(listener.getsockname()) as client:
        client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            start = time.perf_counter_ns()
            client.sendall(b"p")
            client.recv(1)
            durations.append((time.perf_counter_ns() - start) / 1e3)
    thread.join(5)
    return durations


def sentinel(seconds):
    """Returns {fdatasync_us, ping_us, load, pressure}; takes 2 x `seconds`."""
    pressure = {}
    for what in ("cpu", "io", "memory"):
        with contextlib.suppress(OSError):
            some = pathlib.Path(f"/proc/pressure/{what}").read_text().split("\n", 1)[0]
            pressure[what] = float(some.split("avg10=")[1].split()[0])
    return {"fdatasync_us": round(statistics.median(_fdatasync_us(seconds)), 1),
            "ping_us": round(statistics.median(_ping_pong_us(seconds)), 1),
            "load": os.getloadavg()[0], "pressure_avg10": pressure}


def beside_kafka(about, measure, **options):
    """Measures Quorate and Apache Kafka in interleaved pairs, as the command line asks for.

    `measure(kind, arguments)` returns what one run found. `options`: those of the benchmark itself,
    whole numbers with their defaults. Returns ({kind: [found, ...]}, arguments).
    """
    parser = argparse.ArgumentParser(description=about,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--quorate", metavar="BINARY", required=True)
    for name, default in {"pairs": 3, **options}.items():
        parser.add_argument(f"--{name}", type=int, default=default, help=f"default: {default}")
    arguments = parser.parse_args()
    arguments.quorate = str(pathlib.Path(arguments.quorate).resolve())
    exit_on_sigterm()
    rows = {"Q": [], "K": []}
    try:
        for _ in range(arguments.pairs):
            for side, found in rows.items():
                found.append(measure(side, arguments))
    except InstallError as reason:
        sys.exit(f"no peer: {reason}")
    except (ClusterError, kafka_wire.WireError) as reason:
        sys.exit(str(reason))
    return rows, arguments


def noisy(sample, samples):
    """Says whether a sentinel reading is over twice the median of its kind."""
    return any(sample[key] > 2 * statistics.median(s[key] for s in samples)
               for key in ("fdatasync_us", "ping_us"))


def spread(values, digits=1):
    """Returns `median (min-max)` as text, or `-` for no values."""
    values = [v for v in values if v is not None]
    if not values:
        return "-"
    texts = [f"{v:.{digits}f}" for v in (statistics.median(values), min(values), max(values))]
    return f"{texts[0]} ({texts[1]}-{texts[2]})"
