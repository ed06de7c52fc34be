"""Completion for bash, zsh and fish, where each looks for it."""
import subprocess
from pathlib import Path

from packager.build import Build

SHELLS = {
    "bash": "bash-completion/completions/quorate",
    "zsh": "zsh/site-functions/_quorate",
    "fish": "fish/vendor_completions.d/quorate.fish",
}


def write(build: Build, share: Path) -> None:
    for shell, name in SHELLS.items():
        (share / name).parent.mkdir(parents=True)
        (share / name).write_bytes(
            subprocess.check_output([*build.target.emulator, build.binary, "completion", shell]))
