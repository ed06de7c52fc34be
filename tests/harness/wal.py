"""Looks at a node's write-ahead log (WAL), whose format is in storage/FORMAT.md."""
import glob
import pathlib
import re
import struct

from harness.wait import eventually

NAMES = ["wal.0", "wal.1", "wal.state"]
BLOCK_BYTES, GROUP_HEADER_BYTES = 4096, 40


def files(node):
    return sorted(path.name for path in node.data_dir.glob("wal.*"))


def directory_version(node):
    return int(re.search(r"(?m)^version=(\d+)", (node.data_dir / "meta.properties").read_text())[1])


def replays(node):
    """How many of the node's starts have replayed records."""
    return node.log().count("replayed the write-ahead log into")


def groups(node):
    """Returns the file and the position of each group that no checkpoint has released."""
    (oldest,) = struct.unpack_from(">q", (node.data_dir / "wal.state").read_bytes(), 14)
    found = []
    for generation in (oldest, oldest + 1):
        path = node.data_dir / NAMES[generation % 2]
        stored, position = path.read_bytes(), 0
        while stored[position + 16:position + 32] == struct.pack(">qq", generation, position):
            (size,) = struct.unpack_from(">i", stored, position + 4)
            if size == 0:
                break
            found.append((path, position))
            position += size + -size % BLOCK_BYTES
    return found


def has_entries(node):
    return (node.data_dir / "wal.state").exists() and _has_entries(node.data_dir)


def _has_entries(directory):
    """Whether a generation that counts has a group. Reads only the first header of each file."""
    (oldest,) = struct.unpack_from(">q", (directory / "wal.state").read_bytes(), 14)
    for generation in (oldest, oldest + 1):
        with open(directory / NAMES[generation % 2], "rb") as file:
            header = file.read(GROUP_HEADER_BYTES)
        if any(header[4:8]) and header[16:32] == struct.pack(">qq", generation, 0):
            return True
    return False


def await_release(*nodes):
    eventually(lambda: not any(map(has_entries, nodes)), "no checkpoint releases the WAL", 60)


def await_segments(directory):
    """Waits until the idle nodes below `directory` have all their records in their segments."""
    for state in glob.glob(f"{directory}/**/wal.state", recursive=True):
        eventually(lambda log_dir=pathlib.Path(state).parent: not _has_entries(log_dir),
                   "no checkpoint releases the WAL", 60)
