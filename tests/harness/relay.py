"""A relay before each broker's client listener, which makes the broker distant or old."""
import contextlib
import queue
import socket
import struct
import threading
import time

from harness.ports import free_port
from harness.quorate_peer import QuorateCluster

API_VERSIONS, UNSUPPORTED_VERSION = 18, 35
# The highest version of each API key in Apache Kafka 2.3.
KAFKA_2_3 = {0: 7, 1: 11, 2: 5, 3: 8, 8: 7, 9: 5, 10: 2, 11: 5, 12: 3, 13: 2, 14: 3, 15: 3, 16: 2,
             17: 1, 18: 2, 19: 3, 20: 3, 21: 1, 22: 1, 23: 3, 24: 1, 25: 1, 26: 1, 28: 2, 29: 1,
             32: 2, 36: 1, 37: 1, 42: 1, 44: 0}
TRANSACTION_KEYS = (22, 24, 25, 26, 28)


def frames(connection):
    with contextlib.suppress(OSError), connection.makefile("rb") as stream:
        while len(size := stream.read(4)) == 4:
            yield size + stream.read(int.from_bytes(size))


class Relay:
    """With `versions`, it advertises only those, and notes each request beyond them."""

    def __init__(self, port, round_trip=0.0, versions=None):
        self.target, self.delay, self.versions = port, round_trip / 2, versions
        self.port, self.too_new = free_port(), set()
        self.listener = socket.create_server(("127.0.0.1", self.port))
        threading.Thread(target=self._accept, daemon=True).start()

    def close(self):
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()

    def _accept(self):
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self._serve, args=self.listener.accept()[:1],
                                 daemon=True).start()

    def _serve(self, client):
        with (client, contextlib.suppress(OSError),
              socket.create_connection(("127.0.0.1", self.target)) as broker):
            back = threading.Thread(target=self._forward, args=(frames(broker), client))
            back.start()
            self._forward(self._requests(client), broker)
            back.join()

    def _forward(self, source, target):
        target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        delayed = queue.SimpleQueue()

        def send():
            with contextlib.suppress(OSError):
                while item := delayed.get():
                    time.sleep(max(0, item[0] - time.monotonic()))
                    target.sendall(item[1])
                target.shutdown(socket.SHUT_RDWR)

        sender = threading.Thread(target=send)
        sender.start()
        for frame in source:
            delayed.put((time.monotonic() + self.delay, frame))
        delayed.put(None)
        sender.join()

    def _requests(self, client):
        for frame in frames(client):
            key, version, correlation = struct.unpack_from(">hhi", frame, 4)
            if self.versions and key == API_VERSIONS:
                client.sendall(self._api_versions(version, correlation))
            elif self.versions and version > self.versions.get(key, -1):
                self.too_new.add((key, version))
                return
            else:
                yield frame

    def _api_versions(self, version, correlation):
        is_known = version <= self.versions[API_VERSIONS]
        listed = self.versions if is_known else {}
        body = struct.pack(">ihi", correlation, 0 if is_known else UNSUPPORTED_VERSION, len(listed))
        body += b"".join(struct.pack(">hhh", key, 0, highest) for key, highest in listed.items())
        body += bytes(4) if is_known and version > 0 else b""
        return len(body).to_bytes(4) + body


class RelayedCluster(QuorateCluster):
    """Its brokers advertise their relays, which get `options`."""

    def __init__(self, binary, nodes, relay=Relay, **options):
        super().__init__(binary, nodes)
        self.relays = {node.node_id: relay(node.port, **options) for node in self.nodes}

    @property
    def bootstrap(self):
        return ",".join(f"127.0.0.1:{relay.port}" for relay in self.relays.values())

    def properties(self, node):
        address = f"PLAINTEXT://127.0.0.1:{self.relays[node.node_id].port}"
        return super().properties(node) | {"advertised.listeners": address}

    def close(self, *arguments):
        super().close(*arguments)
        for relay in self.relays.values():
            relay.close()
