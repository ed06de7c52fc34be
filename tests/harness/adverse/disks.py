"""Slows down or stalls the disk of a node that has loaded faults/slow_disk.c."""
import contextlib
import os
import pathlib
from collections.abc import Callable, Iterable, Iterator

from harness.node import Node
from harness.wait import check, eventually


def variables(node: Node) -> dict[str, str]:
    return {"QUORATE_SLOW_DISK": os.path.realpath(node.data)}


def _file(node: Node, ending: str) -> pathlib.Path:
    return pathlib.Path(f"{os.path.realpath(node.data)}.{ending}")


def _delayed_calls(node: Node) -> int:
    file = _file(node, "delayed")
    return file.stat().st_size if file.exists() else 0


@contextlib.contextmanager
def stalled(node: Node, cause_write: Callable[[], object] = lambda: None) -> Iterator[None]:
    """All writes and syncs block. The body begins when the first of them does."""
    before = _delayed_calls(node)
    _file(node, "stalled").touch()
    try:
        cause_write()
        eventually(lambda: _delayed_calls(node) > before, "no write meets the stall", pause=0.005)
        yield
    finally:
        _file(node, "stalled").unlink()


@contextlib.contextmanager
def slow_syncs(nodes: Iterable[Node], seconds: float) -> Iterator[None]:
    """Each sync takes so long. It is an error if no sync was delayed."""
    before = {node: _delayed_calls(node) for node in nodes}
    for node in before:
        _file(node, "sync-ms").symlink_to(str(round(seconds * 1000)))
    try:
        yield
    finally:
        for node in before:
            _file(node, "sync-ms").unlink()
    check(any(_delayed_calls(node) > count for node, count in before.items()), "no sync was slow")
