"""Power cuts of real processes. tests/guarantees/README.md compares the two kinds of disk."""
import os
import pathlib
import shutil

from harness import faults
from harness.process import pause


class StrictDisk:
    """Loses every byte and directory entry that no sync has covered. A server needs `env`."""

    def __init__(self, directory):
        self.directory = pathlib.Path(directory)
        self._synced = pathlib.Path(f"{directory}.synced")
        self.env = faults.preloaded("power_cut") | {"QUORATE_DISK": str(directory)}

    def write_back(self):
        """Makes the present files durable. REQUIRES: the server is not running."""
        shutil.rmtree(self._synced, ignore_errors=True)

    def lose_power(self, spared=()):
        """The directories in `spared` were written back in time. REQUIRES: the server is dead."""
        left = pathlib.Path(f"{self.directory}.left")
        self._restore(os.readlink(self._synced / "root"), left)
        for name in spared:
            shutil.rmtree(left / name, ignore_errors=True)
            (self.directory / name).rename(left / name)
        shutil.rmtree(self.directory)
        left.rename(self.directory)
        self.write_back()

    def _restore(self, identity, target):
        kept = self._synced / identity
        content = kept.read_bytes() if kept.exists() else b""
        if identity.startswith("f"):
            target.write_bytes(content)
            return
        target.mkdir()
        for line in content.decode().splitlines():
            child, name = line.split(" ", 1)
            self._restore(child, target / name)


class PowerSupply:
    """Gives each node a disk of one kind. Nodes must start with `env`, or through `start`."""

    def __init__(self, kind=StrictDisk):
        self._kind, self.disks = kind, {}

    def env(self, node):
        if node not in self.disks:
            self.disks[node] = self._kind(node.data)
        return self.disks[node].env

    def start(self, *nodes):
        for node in nodes:
            node.start(wait=False, env=self.env(node))

    def cut(self, **options):
        """No node lives to notice the end of another. `options` are those of `lose_power`."""
        for node in self.disks:
            pause(node)
        for node in self.disks:
            node.kill()
        for disk in self.disks.values():
            disk.lose_power(**options)
