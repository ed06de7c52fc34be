"""What happens to the nodes and their disks."""
import os
import pathlib
import shutil
import signal
import struct

from guarantees.ledger import TOPICS, segments
from harness.fixture import flip
from harness.ports import REPLICATION_PORT_DISTANCE


def kill_all(cluster):
    """No node lives to notice the end of another."""
    for node in cluster.nodes.values():
        node.process.send_signal(signal.SIGSTOP)
    for node in cluster.nodes.values():
        node.kill()


def start(cluster, *numbers):
    for number in numbers:
        cluster.nodes[number].start(wait=False)
    cluster.wait_joined(*numbers)


def snapshot(node):
    """Copies the disk of a running node at one instant; returns the copy's path."""
    node.process.send_signal(signal.SIGSTOP)
    os.waitid(os.P_PID, node.process.pid, os.WSTOPPED)
    copy = shutil.copytree(node.data, os.path.join(node.directory, "snapshot"))
    node.process.send_signal(signal.SIGCONT)
    return copy


def batches(segment):
    """Yields the base offset and the position of each batch."""
    stored, position = segment.read_bytes(), 0
    while any(header := stored[position:position + 12]):
        offset, length = struct.unpack(">qi", header)
        yield offset, position
        position += 12 + length


def flush_mark(directory):
    """The offset below which a log says that its segments are synced."""
    mark = (directory / "flush-mark").read_bytes().ljust(1024, b"\0")
    return max(struct.unpack_from(">qq", mark, slot) for slot in (0, 512))[1]


def drop_page_cache(node, topic, written_back=0):
    """Tears a killed node's log as a power loss does, behind the flush mark and `written_back`."""
    (segment,) = segments(node, topic)
    flushed = flush_mark(segment.parent)
    lost = [at for offset, at in batches(segment) if offset >= max(flushed, written_back)]
    if lost:
        os.truncate(segment, lost[0] + 30)


def corrupt(node):
    """Flips a bit in each log: of a leader epoch, which has no CRC, and of two records."""
    for topic, (batch, byte) in zip(TOPICS, ((-1, 15), (1, 70), (-2, 70)), strict=True):
        (segment,) = segments(node, topic)
        flip(segment, list(batches(segment))[batch][1] + byte)


def switches_env(node):
    """The environment of a node whose faults are set by the functions below (node/faults)."""
    path = pathlib.Path(node.directory, "switches")
    path.write_bytes(bytes(8 * (2 + 32 + 2 * 64)))
    return {"QUORATE_CHAOS_SWITCHES": str(path)}


def set_switches(node, place, values):
    with open(os.path.join(node.directory, "switches"), "r+b") as file:
        file.seek(8 * place)
        file.write(struct.pack(f"={len(values)}q", *values))


def set_disk_full(node, is_full):
    set_switches(node, 0, [is_full])


def isolate(cluster, isolated):
    """Cuts the links between one node and the others; None repairs them."""
    for node in cluster.nodes.values():
        ports = [port for peer in cluster.nodes.values()
                 if (peer is isolated) != (node is isolated)
                 for port in (peer.port, peer.controller_port,
                              peer.port + REPLICATION_PORT_DISTANCE)]
        set_switches(node, 2, ports + [0] * (32 - len(ports)))
