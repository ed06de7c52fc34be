"""What unusual clients do with a connection: pipelining, half-closing and unfinished uploads."""
import contextlib
import select
import socket
import struct
import threading
import time
from collections.abc import Iterable, Iterator

from harness import batches
from harness.kafka import Client, Fields, frame
from harness.node import Node
from harness.wait import check

_QUIET_S = 0.3  # After so long without progress, the broker has read all that it will.
_TRICKLE_S = 0.05


def batch(value: bytes = b"v") -> bytes:
    now = int(time.time() * 1000)
    return batches.batch_of(batches.record(value=value), 1, now, now)


def produce_request(topic: str, partitions: Iterable[int], records: bytes,
                    acks: int = -1) -> Fields:
    return {"Acks": acks, "TimeoutMs": 30_000, "TopicData": [{"Name": topic, "PartitionData": [
        {"Index": index, "Records": records} for index in partitions]}]}


def base_offset(response: Fields) -> int:
    """Checks that a Produce response has no error; returns the offset in its first partition."""
    partitions = response["Responses"][0]["PartitionResponses"]
    check(all(one["ErrorCode"] == 0 for one in partitions), partitions)
    return int(partitions[0]["BaseOffset"])


def missed_writes(client: Client, topic: str, partition: int, count: int) -> int:
    """Pipelines ListOffsets behind Produce; returns how often the end offset lacks the record."""
    write = produce_request(topic, [partition], batch())
    read = {"ReplicaId": -1, "Topics": [{"Name": topic, "Partitions": [
        {"PartitionIndex": partition, "Timestamp": -1}]}]}
    missed = 0
    for _ in range(count):
        client.socket.sendall(frame("Produce", 7, 1, client.name, write) +
                              frame("ListOffsets", 1, 2, client.name, read))
        written = base_offset(client.receive("Produce", 7, 1))
        end = client.receive("ListOffsets", 1, 2)["Topics"][0]["Partitions"][0]
        check(end["ErrorCode"] == 0, end)
        missed += end["Offset"] <= written
    return missed


def lost_responses(client: Client, request: Fields, count: int) -> int:
    """Sends Produce requests and closes the sending side; returns how many get no response."""
    client.socket.sendall(b"".join(frame("Produce", 7, number, client.name, request)
                                   for number in range(count)))
    socket.socket.shutdown(client.socket, socket.SHUT_WR)  # SSLSocket's method stops decrypting.
    for number in range(count):
        try:
            base_offset(client.receive("Produce", 7, number))
        except ConnectionError:
            return count - number
    return 0


@contextlib.contextmanager
def unfinished_uploads(node: Node, count: int, size: int, sent: int,
                       trickles: bool = False) -> Iterator[None]:
    """Begins Produce requests of `size` bytes, and stalls or trickles after `sent` bytes of each.

    The body begins when the broker reads no more. The broker may close these connections.
    """
    start = memoryview((struct.pack(">i", size) + batches.header(batches.PRODUCE, 7))
                       .ljust(sent, b"\0"))
    is_quiet, is_over = threading.Event(), threading.Event()

    def upload(unsent: dict[socket.socket, memoryview]) -> None:
        progressed = time.monotonic()
        while not is_over.is_set():
            waiting = [one for one, rest in unsent.items() if rest]
            for one in select.select([], waiting, [], _TRICKLE_S)[1]:
                try:
                    unsent[one] = unsent[one][one.send(unsent[one]):]
                except ConnectionError:
                    del unsent[one]
                progressed = time.monotonic()
            for one in [one for one, rest in unsent.items() if trickles and not rest]:
                with contextlib.suppress(ConnectionError, BlockingIOError):
                    one.send(b"\0")
            if time.monotonic() - progressed > _QUIET_S:
                is_quiet.set()

    with contextlib.ExitStack() as stack:
        sockets = [stack.enter_context(Client(node.address)).socket for _ in range(count)]
        for one in sockets:
            one.setblocking(False)
        thread = threading.Thread(target=upload, args=[dict.fromkeys(sockets, start)])
        thread.start()
        stack.callback(thread.join)
        stack.callback(is_over.set)
        check(is_quiet.wait(60), "the uploads do not come to rest")
        yield
