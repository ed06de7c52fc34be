"""Delays, cuts or resets the connections between nodes that have loaded faults/detours.c."""
import asyncio
import contextlib
import functools
import pathlib
import socket
import struct
import tempfile
import threading
from collections.abc import Coroutine, Iterable
from typing import Any, TypeVar

from harness.node import Node
from harness.ports import REPLICATION_PORT_DISTANCE

T = TypeVar("T")


def _ports_of(node: Node) -> tuple[int, ...]:
    return node.port, node.controller_port, node.port + REPLICATION_PORT_DISTANCE


class Links:
    """Relays for the ports of nodes, on one thread. Clients connect directly.

    A relay also accepts connections while its node is down, and then closes them.
    """

    def __init__(self) -> None:
        self.round_trip_s = 0.0  # may change at any time
        self._detours = tempfile.TemporaryDirectory(prefix="quorate-detours-")
        self._servers: dict[int, asyncio.Server] = {}  # by the node's port
        self._is_whole: dict[int, asyncio.Event] = {}  # by the node's port
        self._relays: dict[asyncio.Task[Any], list[asyncio.StreamWriter]] = {}
        self._loop = asyncio.new_event_loop()
        self._thread = threading.Thread(target=self._loop.run_forever, daemon=True)
        self._thread.start()

    @property
    def is_closed(self) -> bool:
        return self._loop.is_closed()

    def variables(self, node: Node) -> dict[str, str]:
        """Opens the node's relays, and returns what its environment needs."""
        for port in _ports_of(node):
            if port not in self._servers:
                self._is_whole[port] = asyncio.Event()
                self._is_whole[port].set()
                self._servers[port] = self._run(asyncio.start_server(
                    functools.partial(self._relay, port), "127.0.0.1", 0))
                relay_port = self._servers[port].sockets[0].getsockname()[1]
                pathlib.Path(self._detours.name, str(port)).symlink_to(
                    f"{relay_port} {node.node_id}")
        return {"QUORATE_DETOURS": self._detours.name, "QUORATE_DETOURS_NODE": str(node.node_id)}

    def cut(self, nodes: Iterable[Node]) -> None:
        """Silently holds back all traffic of the relays to these nodes, and lets the rest pass."""
        self._run(self._cut({port for node in nodes for port in _ports_of(node)}))

    def reset(self) -> int:
        """Sends a TCP reset to both ends of each connection; returns the number of connections."""
        return self._run(self._reset())

    def close(self) -> None:
        """Resets all connections. From now on, the nodes connect directly."""
        if self.is_closed:
            return
        self._detours.cleanup()
        for server in self._servers.values():
            self._loop.call_soon_threadsafe(server.close)
        while self.reset():
            pass
        self._loop.call_soon_threadsafe(self._loop.stop)
        self._thread.join()
        self._loop.close()

    def _run(self, work: Coroutine[Any, Any, T]) -> T:
        return asyncio.run_coroutine_threadsafe(work, self._loop).result()

    async def _cut(self, ports: set[int]) -> None:
        for port, is_whole in self._is_whole.items():
            is_whole.clear() if port in ports else is_whole.set()

    async def _reset(self) -> int:
        relays = dict(self._relays)
        for task, ends in relays.items():
            for end in ends:
                with contextlib.suppress(OSError):
                    end.get_extra_info("socket").setsockopt(socket.SOL_SOCKET, socket.SO_LINGER,
                                                            struct.pack("ii", 1, 0))
                end.transport.abort()
            task.cancel()
        await asyncio.gather(*relays)
        return len(relays)

    async def _relay(self, port: int, reader: asyncio.StreamReader,
                     writer: asyncio.StreamWriter) -> None:
        task = asyncio.current_task()
        assert task
        ends = self._relays[task] = [writer]
        with contextlib.suppress(OSError, asyncio.CancelledError):
            await asyncio.sleep(self.round_trip_s)  # TCP's handshake
            await self._is_whole[port].wait()
            far_reader, far_writer = await asyncio.open_connection("127.0.0.1", port)
            ends.append(far_writer)
            await asyncio.gather(self._copy(port, reader, far_writer),
                                 self._copy(port, far_reader, writer))
        for end in self._relays.pop(task):
            end.close()

    async def _copy(self, port: int, reader: asyncio.StreamReader,
                    writer: asyncio.StreamWriter) -> None:
        """Delivers each chunk, and the end of input, half a round trip after its arrival."""
        chunks: asyncio.Queue[tuple[float, bytes]] = asyncio.Queue(1024)  # When full, reads wait.

        async def receive() -> None:
            with contextlib.suppress(OSError):
                while chunk := await reader.read(65536):
                    await chunks.put((self._loop.time() + self.round_trip_s / 2, chunk))
            await chunks.put((self._loop.time() + self.round_trip_s / 2, b""))

        receiving = asyncio.create_task(receive())
        try:
            while True:
                due, chunk = await chunks.get()
                await asyncio.sleep(due - self._loop.time())
                await self._is_whole[port].wait()
                if not chunk or writer.is_closing():
                    return
                writer.write(chunk)
        finally:
            receiving.cancel()
            writer.close()
