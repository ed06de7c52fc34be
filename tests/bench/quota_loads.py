"""Clients that take all that a broker gives them, for tests/bench/quotas.

The raw clients pipeline their requests and ignore throttle times, so only the broker limits them.
"""

import contextlib
import socket
import struct
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Iterator

import bench_common as common
from harness import batches as wire
from harness.kafka import Client, Fields, frame, unframe

RECORD_BYTES = 50_000
SOURCE, SOURCE_RECORDS = "source", 3000
IN_FLIGHT = 5
Meter = Callable[[], int]  # Returns the bytes of record values that were transferred so far.


def produce_request(topic: str, size: int = RECORD_BYTES) -> Fields:
    now = int(time.time() * 1000)
    batch = wire.batch_of(wire.record(value=b"x" * size), 1, now, now)
    return {"Acks": -1, "TimeoutMs": 30000,
            "TopicData": [{"Name": topic, "PartitionData": [{"Records": batch}]}]}


def checked(response: Fields) -> Fields:
    """Returns the only partition of a Produce or Fetch response."""
    (topic,) = response["Responses"]
    partition: Fields = (topic.get("PartitionResponses") or topic["Partitions"])[0]
    if partition["ErrorCode"]:
        raise common.ClusterError(f"a request failed with error {partition['ErrorCode']}")
    return partition


def end_offset(address: str, topic: str) -> int:
    """Returns -1 until the broker serves the topic."""
    with Client(address) as client:
        return int(client.call("ListOffsets", 1, {"ReplicaId": -1, "Topics": [{
            "Name": topic, "Partitions": [{"Timestamp": -1}]}]})[
                "Topics"][0]["Partitions"][0]["Offset"])


@contextlib.contextmanager
def raw_client(address: str, name: str, produces: bool, connections: int) -> Iterator[Meter]:
    """Produces to the topic `name`, or fetches the source's first record again and again."""
    request = ("Produce", 8, produce_request(name)) if produces else ("Fetch", 11, {
        "ReplicaId": -1, "MaxBytes": RECORD_BYTES, "SessionEpoch": -1,
        "Topics": [{"Topic": SOURCE, "Partitions": [{"PartitionMaxBytes": RECORD_BYTES}]}]})
    clients = [Client(address, timeout=120, name=name) for _ in range(connections)]
    records = [0] * connections

    def work(index: int) -> None:
        with contextlib.suppress(OSError), clients[index] as client:
            pending = [client.send(*request) for _ in range(IN_FLIGHT)]
            while True:
                response = pending.pop(0)()
                if response["Responses"] and (checked(response).get("Records") or produces):
                    records[index] += 1
                pending.append(client.send(*request))

    def meter() -> int:
        if not all(thread.is_alive() for thread in threads):
            raise common.ClusterError(f"{name} lost a connection")
        return sum(records) * RECORD_BYTES
    threads = [threading.Thread(target=work, args=(i,), daemon=True) for i in range(connections)]
    for thread in threads:
        thread.start()
    try:
        yield meter
    finally:
        for client in clients:
            with contextlib.suppress(OSError):
                client.socket.shutdown(socket.SHUT_RDWR)


@contextlib.contextmanager
def kcat_client(address: str, name: str, produces: bool) -> Iterator[Meter]:
    """Produces to the topic `name`, or consumes the source."""
    kcat = [common.toolchains.Kcat.find(), "-q", "-b", address, "-X", f"client.id={name}"]
    with contextlib.ExitStack() as stack:
        if produces:
            lines = stack.enter_context(
                subprocess.Popen(["yes", "x" * RECORD_BYTES], stdout=subprocess.PIPE))
            stack.callback(stack.enter_context(subprocess.Popen(
                [*kcat, "-P", "-t", name, "-X", "queue.buffering.max.messages=100"],
                stdin=lines.stdout)).kill)
            yield lambda: end_offset(address, name) * RECORD_BYTES
        else:
            dots = stack.enter_context(tempfile.TemporaryFile(buffering=0))
            stack.callback(stack.enter_context(subprocess.Popen(
                [*kcat, "-C", "-u", "-t", SOURCE, "-o", "beginning", "-f", "."], stdout=dots)).kill)
            yield lambda: dots.tell() * RECORD_BYTES


def flood(address: str, name: str, seconds: float) -> tuple[float, int]:
    """Asks for all topics, 100 requests at a time. Returns the rate and the throttled responses."""
    requests = frame("Metadata", 8, 1, name, {"Topics": None}) * 100
    start, count, throttled = time.monotonic(), 0, 0
    with Client(address) as client, client.socket.makefile("rb") as responses:
        while time.monotonic() < start + seconds:
            if count % 100 == 0:
                client.socket.sendall(requests)
            size, _, throttle_ms = struct.unpack(">iii", responses.read(12))
            responses.read(size - 8)
            count += 1
            throttled += throttle_ms > 0
    return count / (time.monotonic() - start), throttled


def produce_as(address: str, topic: str, numbers: range) -> None:
    """Produces one small record under the client id of each number."""
    template = frame("Produce", 8, 1, "client-########", produce_request(topic, 1))
    with Client(address) as client, client.socket.makefile("rb") as responses:
        for begin in range(0, len(numbers), 200):
            part = numbers[begin:begin + 200]
            client.socket.sendall(b"".join(template.replace(b"########", b"%08d" % number)
                                           for number in part))
            frames = [responses.read(int.from_bytes(responses.read(4))) for _ in part]
            checked(unframe("Produce", 8, 1, frames[-1]))
