"""Runs the load programs of `durable`: clients/keyed, and the naked broker."""

import functools
import json
import subprocess
import tempfile
import time

from durable_rows import Row

import bench_common as common

Figures = dict[str, float]

_RAMP_S = 1
_TIMEOUT_S = 180  # The program gives up earlier by itself.
# In Kafka's format, with the key and the value of clients/keyed.
_RECORD_BYTES = 1017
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
    common.run_json(_command(addresses, topic, records=records), _TIMEOUT_S)


def steady(addresses: list[str], topic: str, row: Row, seconds: float, pids: list[int]) -> Figures:
    """Runs a row's load, and watches the servers `pids` during its measured time."""
    argv = _command(addresses, topic, rate=row.rate, window=row.window, ramp=f"{_RAMP_S}s",
                    linger=f"{row.linger_ms}ms", measured=f"{seconds}s")
    with subprocess.Popen(argv, stdout=subprocess.PIPE, stderr=subprocess.PIPE, bufsize=0) as load:
        try:
            assert load.stdout is not None
            load.stdout.readline()  # The measured time begins.
            cores, anonymous_mb = _watch(pids, seconds)
            output, errors = load.communicate(timeout=_TIMEOUT_S)
        finally:
            load.kill()
    if load.returncode != 0:
        raise common.ClusterError(f"the load on {topic} failed: {errors.decode().strip()}")
    found: Figures = json.loads(output)
    return found | {"cpu_us": cores * 1e6 / found["records_s"], "anonymous_mb": anonymous_mb}


def _watch(pids: list[int], seconds: float) -> tuple[float, float]:
    """Returns how many cores the processes used, and the peak of their anonymous memory in MB."""
    start, cpu, peak_kb = time.monotonic(), common.cpu_seconds(pids), 0
    while (left := start + seconds - time.monotonic()) > 0:
        peak_kb = max(peak_kb, sum(map(common.anonymous_kb, pids)))
        time.sleep(min(left, 0.1))
    return (common.cpu_seconds(pids) - cpu) / (time.monotonic() - start), peak_kb * 1024 / 1e6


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
