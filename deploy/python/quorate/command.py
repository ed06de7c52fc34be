"""The binary that this package brings, and the console script that runs it."""
import os
import platform
import subprocess
import sys
from functools import cache
from pathlib import Path
from typing import NoReturn


def binary() -> Path:
    """The path of the binary `quorate`, which needs nothing but the folder that it is in."""
    path = Path(__file__).resolve().parent / "bundle/bin/quorate"
    _require_runnable(path)
    return path


@cache
def _require_runnable(path: Path) -> None:
    """pip picks the right wheel, but an environment can be copied or mounted elsewhere."""
    try:
        subprocess.run([path, "--version"], capture_output=True)
    except OSError as error:
        raise RuntimeError(
            f"no Quorate binary for this machine ({sys.platform}/{platform.machine()}): {error}. "
            "Install the wheel for Linux on x86-64 or ARM64; elsewhere, use the container image"
        ) from error


def ask(*arguments: str) -> str:
    """Runs a command of the binary, and returns what it says.

    Raises RuntimeError with the reason if it fails."""
    done = subprocess.run([binary(), *arguments], text=True, capture_output=True)
    if done.returncode != 0:
        raise RuntimeError(done.stderr.strip())
    return done.stdout


def main() -> NoReturn:
    """Becomes the binary: signals, exit codes and the terminal are its own."""
    try:
        os.execv(binary(), ["quorate", *sys.argv[1:]])
    except RuntimeError as error:
        sys.exit(f"error: {error}")
