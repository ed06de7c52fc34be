"""A wrong wall clock for the processes of a test."""
import os
import struct

DAY = 86400
YEAR = 365 * DAY


class WrongClock:
    """What a machine's wall clock is ahead by, for the processes that are started with `env`."""

    def __init__(self, fixture, ahead):
        self.path = os.path.join(fixture.directory, f"ahead{len(os.listdir(fixture.directory))}")
        self.env = {**fixture.preloaded("wrong_clock"), "QUORATE_AHEAD": self.path}
        with open(self.path, "wb") as f:
            f.write(struct.pack("=q", ahead))

    def set(self, ahead):
        """The clock is set while processes run."""
        with open(self.path, "r+b") as f:
            f.write(struct.pack("=q", ahead))
