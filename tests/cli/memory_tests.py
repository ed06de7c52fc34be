"""The resident memory of a real node."""
import socket
import struct

from harness.wait import check, eventually

MB = 1 << 20


def test_memory_of_large_requests_returns_to_the_kernel(fixture):
    # The node trims its heap whenever it checks its disks, which this makes more frequent.
    node = fixture.node(extra=["quorate.disk.stall.timeout.ms=10000"]).start()
    quiet = node.rss_bytes()
    host, port = node.address.split(":")
    for size in (90 * MB, 40 * MB):
        with socket.create_connection((host, int(port)), timeout=30) as client:
            # An unfinished Produce request, which the node has to keep.
            client.sendall(struct.pack(">ihh", size + 100, 0, 7) + bytes(size))
            eventually(lambda: node.rss_bytes() > quiet + 30 * MB, "the request is in memory")
        eventually(lambda: node.rss_bytes() < quiet + 15 * MB, "the memory is released", 30)
    check(node.stop() == 0, node.log()[-3000:])
