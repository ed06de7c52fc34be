"""Estimates the longest turn of a broker's data loop from outside.

Another process sends ApiVersions every half millisecond, and a long turn delays its response. The
time that the probe or Quorate's data thread spent waiting for a core is subtracted.
"""

import contextlib
import multiprocessing
import os
import socket
import struct
import time
from collections.abc import Iterator
from multiprocessing.connection import Connection

from harness.process import threads_of

_REQUEST = struct.pack(">ihhih", 10, 18, 0, 1, -1)


def _probe(port: int, pid: int, parent: Connection) -> None:
    threads = [task for task, name in threads_of(pid) if name == "data"]
    files = [os.open(f"{task}/schedstat", os.O_RDONLY) for task in ["/proc/self", *threads]]

    def queued_ns() -> int:
        return sum(int(os.pread(file, 100, 0).split()[1]) for file in files)

    longest = 0
    with socket.create_connection(("127.0.0.1", port), timeout=60) as connection:
        responses = connection.makefile("rb")
        parent.send("ready")
        while not parent.poll():
            queued, start = queued_ns(), time.perf_counter_ns()
            connection.sendall(_REQUEST)
            responses.read(struct.unpack(">i", responses.read(4))[0])
            took = time.perf_counter_ns() - start
            longest = max(longest, took - (queued_ns() - queued))
            time.sleep(0.0005)
    parent.send(longest / 1e6)


@contextlib.contextmanager
def probing(port: int, pid: int, results: dict[str, float], name: str) -> Iterator[None]:
    """Stores the longest delay within the context in `results[name]`, in milliseconds."""
    ours, theirs = multiprocessing.Pipe()
    process = multiprocessing.Process(target=_probe, args=(port, pid, theirs), daemon=True)
    process.start()
    theirs.close()
    try:
        ours.recv()
        yield
        ours.send("stop")
        results[name] = ours.recv()
    finally:
        process.kill()
        process.join()
