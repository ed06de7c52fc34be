"""Gives a test worker a loopback interface of its own, so that it competes with nobody for ports.

Namespaces belong to threads. One thread stays outside, for downloads and for Bazel's server.
"""
import ctypes
import fcntl
import socket
import struct
import threading
from concurrent.futures import ThreadPoolExecutor

CLONE_NEWNS, CLONE_NEWNET = 0x20000, 0x40000000
SIOCSIFFLAGS, IFF_UP = 0x8914, 1
PR_CAP_AMBIENT, PR_CAP_AMBIENT_CLEAR_ALL = 47, 4
LIBC = ctypes.CDLL(None, use_errno=True)
_outside = ThreadPoolExecutor(1, "outside")


def outside(function, *arguments, **options):
    """Calls `function` in the machine's network."""
    if threading.current_thread().name.startswith("outside"):
        return function(*arguments, **options)
    return _outside.submit(function, *arguments, **options).result()


def enter():
    """Moves this thread and its future children into a new network; False if it may not."""
    # tests/run passes capabilities to an unprivileged user's workers. Servers must not get them.
    LIBC.prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0)
    outside(lambda: None)  # starts that thread
    if LIBC.unshare(CLONE_NEWNET) != 0:
        return False
    with socket.socket() as control:
        fcntl.ioctl(control, SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", IFF_UP))
    return True
