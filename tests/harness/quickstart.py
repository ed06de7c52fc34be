"""`quorate quickstart`, whose exit code tells whether all its nodes stopped cleanly."""
import os
import pathlib
import signal

from harness import faults
from harness.command import BINARY
from harness.ports import free_port
from harness.process import Server
from harness.wait import check, eventually


def quickstart_port():
    """A port from which on three nodes find theirs free."""
    return free_port([gap + i for gap in (0, 1000) for i in range(3)])


class Quickstart:
    """A cluster by `quorate quickstart` in `directory`."""

    def __init__(self, fixture, directory, *flags, env=None):
        self.log_path = os.path.join(fixture.directory, "quickstart.log")
        pathlib.Path(self.log_path).unlink(missing_ok=True)
        self.process = Server([BINARY, "quickstart", "--dir", directory, *flags], self.log_path,
                              env=faults.with_free_space(env))

    def log(self):
        with open(self.log_path) as f:
            return f.read()

    def wait_up(self):
        def up():
            check(self.process.poll() is None, f"it ended: {self.log()}")
            return "Ctrl-C stops" in self.log()
        eventually(up, "not up")

    def stop(self):
        self.process.send_signal(signal.SIGINT)
        return self.process.wait(30)
