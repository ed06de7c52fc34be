"""Loopback ports for servers."""
import contextlib
import itertools
import random
import socket

REPLICATION_PORT_DISTANCE = 10_000

# These and their replication ports (+10000) lie below the kernel's ephemeral range, so that no
# outgoing connection takes one before its node listens.
_PORTS = itertools.cycle(random.sample(range(10100, 13000), 2900))


def free_port(offsets=(0,)):
    """Returns a port that is free at each offset, and that was not given out lately."""
    for port in _PORTS:
        with contextlib.ExitStack() as sockets, contextlib.suppress(OSError):
            for offset in offsets:
                sockets.enter_context(socket.socket()).bind(("127.0.0.1", port + offset))
            return port


def free_ports(count):
    return [free_port() for _ in range(count)]
