"""Runs a full-screen program on a pseudo-terminal, and shows what a user would see."""
import codecs
import contextlib
import fcntl
import os
import re
import struct
import subprocess
import termios
import threading
from collections.abc import Mapping, Sequence

_ROWS, _COLUMNS = 40, 160
# Textual positions the cursor absolutely and overwrites, so other sequences can be dropped.
_TOKEN = re.compile(r"\x1b\[(\d+);(\d+)H|\x1b\[[0-?]*[ -/]*[@-~]"
                    r"|\x1b\].*?(?:\x07|\x1b\\)|([^\x1b])")


class Terminal:
    """The program dies with the thread that started it."""

    def __init__(self, argv: Sequence[str], env: Mapping[str, str]) -> None:
        self._master, slave = os.openpty()
        fcntl.ioctl(slave, termios.TIOCSWINSZ, struct.pack("4H", _ROWS, _COLUMNS, 0, 0))
        self.process = subprocess.Popen(
            ["setpriv", "--pdeathsig", "KILL", *argv], stdin=slave, stdout=slave, stderr=slave,
            start_new_session=True, env={**os.environ, **env, "TERM": "xterm-256color",
                                         "LINES": str(_ROWS), "COLUMNS": str(_COLUMNS)})
        os.close(slave)
        self._cells = [[" "] * _COLUMNS for _ in range(_ROWS)]
        self._reader = threading.Thread(target=self._draw)
        self._reader.start()

    def _draw(self) -> None:
        decoder = codecs.getincrementaldecoder("utf-8")("replace")
        row, column, pending = 0, 0, ""
        with contextlib.suppress(OSError):  # EIO, once the program has ended
            while data := os.read(self._master, 65536):
                pending, done = pending + decoder.decode(data), 0
                while token := _TOKEN.match(pending, done):
                    done = token.end()
                    if token[1]:
                        row, column = int(token[1]) - 1, int(token[2]) - 1
                    elif token[3] == "\r":
                        column = 0
                    elif token[3] == "\n":
                        row += 1
                    elif token[3] and row < _ROWS and column < _COLUMNS:
                        self._cells[row][column] = token[3]
                        column += 1
                pending = pending[done:]

    def screen(self) -> str:
        return "\n".join("".join(row).rstrip() for row in self._cells)

    def press(self, keys: str) -> None:
        os.write(self._master, keys.encode())

    def close(self) -> None:
        self.process.kill()
        self.process.wait()
        self._reader.join()
        os.close(self._master)
