"""A process that runs beside a test, and exchanges lines with it."""

import os
import pathlib
import subprocess
import threading
from collections.abc import Mapping, Sequence

from harness.cluster import ClusterError

_TIMEOUT_S = 90


class HelperProcess:
    """Dies with the thread that started it. Its standard error goes to the file `log`."""

    def __init__(self, argv: Sequence[str], log: pathlib.Path,
                 env: Mapping[str, str] | None = None) -> None:
        self._log = log
        with log.open("w") as errors:
            self._process = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", *argv], env={**os.environ, **(env or {})},
                text=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=errors)

    def write(self, line: str) -> None:
        print(line, file=self._process.stdin, flush=True)

    def read(self) -> str:
        """Returns the next line. A process that stays silent for too long is killed."""
        assert self._process.stdout
        timer = threading.Timer(_TIMEOUT_S, self._process.kill)
        timer.start()
        try:
            line: str = self._process.stdout.readline()
        finally:
            timer.cancel()
        if not line:
            errors = self._log.read_text(errors="replace")[-1500:]
            raise ClusterError(f"{self._log.stem} exited with {self._process.wait()}: {errors}")
        return line.rstrip("\n")

    def ask(self, line: str) -> str:
        self.write(line)
        return self.read()

    def close(self) -> None:
        self._process.kill()
        self._process.wait()
