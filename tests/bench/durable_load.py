"""Runs the load programs of `durable`: clients/keyed, and the naked broker."""

import collections
import contextlib
import functools
import json
import pathlib
import select
import subprocess
import tempfile
from typing import IO

from durable_rows import Row

import bench_common as common

Figures = dict[str, float]

THREAD = "thread "  # before a name: the figure of the threads of that name

_RAMP_S = 1
_TIMEOUT_S = 180  # The program gives up earlier by itself.
# In Kafka's format, with the key and the value of clients/keyed.
_RECORD_BYTES = 1025
_BATCH_HEADER_BYTES = 61


@functools.cache
def keyed_program() -> str:
    """Returns the path of clients/keyed, which is built at first."""
    return common.toolchains.GoProgram(common.HERE / "clients/keyed").find()


def _command(addresses: list[str], topic: str, **flags: object) -> list[str]:
    return [keyed_program(), f"-bootstrap={','.join(addresses)}", f"-topic={topic}",
            *(f"-{name}={value}" for name, value in flags.items())]


def reach(addresses: list[str], topic: str, partitions: int, since: float = 0) -> Figures:
    """Writes to each partition; times the first and the last answer from Unix time `since`."""
    found = common.run_json(_command(addresses, topic, each=partitions), _TIMEOUT_S)
    return {"first_ms": (found["first_at"] - since) * 1e3,
            "all_ms": (found["last_at"] - since) * 1e3}


def fill(addresses: list[str], topic: str, records: int) -> None:
    """Returns as soon as so many keyed records are acknowledged."""
    common.run_json(_command(addresses, topic, load="fill", records=records), _TIMEOUT_S)


def steady(addresses: list[str], topic: str, row: Row, seconds: float, pids: list[int]) -> Figures:
    """Runs a row's load, and watches the servers `pids` during its measured time."""
    argv = _command(addresses, topic, load=row.load, clients=row.clients, size=row.size,
                    zstd=row.has_zstd, rate=row.rate, window=row.window, ramp=f"{_RAMP_S}s",
                    linger=f"{row.linger_ms}ms", measured=f"{seconds}s")
    with subprocess.Popen(argv, stdout=subprocess.PIPE, stderr=subprocess.PIPE, bufsize=0) as load:
        try:
            assert load.stdout is not None
            cpu_s, anonymous_mb = _watch(pids, load.stdout)
            output, errors = load.communicate(timeout=_TIMEOUT_S)
        finally:
            load.kill()
    if load.returncode != 0:
        raise common.ClusterError(f"the load on {topic} failed: {errors.decode().strip()}")
    found: Figures = json.loads(output)
    operations = found.pop("operations")
    return found | {"anonymous_mb": anonymous_mb} | {
        name: spent * 1e6 / operations for name, spent in cpu_s.items()}


def _cpu_seconds(pids: list[int]) -> Figures:
    """Returns the time of the processes, and of their threads by name without a number."""
    spent: Figures = collections.defaultdict(float, cpu_us=common.cpu_seconds(pids))
    for pid in pids:
        for task in pathlib.Path(f"/proc/{pid}/task").iterdir():
            with contextlib.suppress(OSError):  # The thread has ended.
                name = (task / "comm").read_text().rstrip("-0123456789\n")
                spent[THREAD + name] += int((task / "schedstat").read_text().split()[0]) / 1e9
    return spent


def _watch(pids: list[int], lines: IO[bytes]) -> tuple[Figures, float]:
    """Returns the CPU time between the next two lines, and the peak of anonymous memory in MB."""
    lines.readline()
    before, peak_kb = _cpu_seconds(pids), 0
    while not select.select([lines], [], [], 0.1)[0]:
        peak_kb = max(peak_kb, sum(map(common.anonymous_kb, pids)))
    spent = {name: after - before[name] for name, after in _cpu_seconds(pids).items()}
    lines.readline()
    return spent, peak_kb * 1024 / 1e6


def naked(program: str, row: Row, seconds: float, batch_records: float,
          environment: dict[str, str]) -> Figures:
    """Runs the naked broker with requests as large as batches of so many records."""
    found = common.run_json([
        "env", *(f"{name}={value}" for name, value in environment.items()), program,
        f"--durable-files={row.partitions}", f"--dir={tempfile.gettempdir()}",
        f"--size={_BATCH_HEADER_BYTES + round(batch_records * _RECORD_BYTES)}",
        f"--in-flight={max(1, round(row.window / batch_records))}",
        f"--seconds={max(1, round(seconds))}"], seconds + _TIMEOUT_S)
    return {"records_s": found["req_s"] * batch_records, "batch_records": batch_records,
            "p50_ms": found["rtt_ms"]["p50"], "p99_ms": found["rtt_ms"]["p99"],
            "cpu_us": found["cpu_us_per_request"] / batch_records}
