"""The containers of one test, and their clients."""
import json
import os
import subprocess
from pathlib import Path
from typing import Any

from deploy.image.engine import USER, Container

ROOT = Path(__file__).resolve().parents[3]


class Engine:
    """Makes the containers of one test, and ends them with it."""

    def __init__(self, image: Path, layout: Path, folder: Path) -> None:
        self.image, self.layout, self.folder = image, layout, folder
        self.containers: list[Container] = []
        self._has_names = False

    def container(self, **settings: Any) -> Container:
        number = len(self.containers)
        container = Container(self.layout, self.folder / f"container{number}", 11 + number,
                              **settings)
        self.containers.append(container)
        return container

    def resolve_names_as(self, container: Container) -> None:
        """Until the test ends, clients beside the containers know the names that this one knows."""
        subprocess.run(["mount", "--bind", container.folder / "hosts", "/etc/hosts"], check=True)
        self._has_names = True

    def close(self) -> None:
        if self._has_names:
            subprocess.run(["umount", "/etc/hosts"], check=True)
        for container in self.containers:
            container.end()


def kcat(bootstrap: str, *arguments: str, stdin: str = "", inside: Container | None = None) -> str:
    """A stock client; in the network of the container `inside`, or beside all of them."""
    command = ["kcat", "-q", "-b", bootstrap, "-X", "socket.timeout.ms=10000", *arguments]
    if inside is not None:
        state = json.loads((inside.folder / "state" / inside.hostname / "state.json").read_text())
        command = ["nsenter", f"--net=/proc/{state['init_process_pid']}/ns/net", *command]
    done = subprocess.run(command, check=False, input=stdin, text=True, capture_output=True,
                          timeout=60)
    assert done.returncode == 0, f"{command}: {done.stderr}"
    return done.stdout


def give_to_container(folder: Path) -> Path:
    for path in (folder, *folder.rglob("*")):
        os.chown(path, USER, USER)
    return folder


def flags(settings: dict[str, str]) -> list[str]:
    return [word for key, value in settings.items() for word in ("-X", f"{key}={value}")]


def is_kept_out(bootstrap: str, settings: dict[str, str]) -> bool:
    asked = subprocess.run(["kcat", "-L", "-m", "1", "-b", bootstrap, *flags(settings)],
                           check=False, capture_output=True)
    return asked.returncode != 0


def check_gets_in(bootstrap: str, settings: dict[str, str]) -> None:
    kcat(bootstrap, "-P", "-t", "t", "-p", "0", *flags(settings), stdin="hello\n")
    read = kcat(bootstrap, "-C", "-t", "t", "-p", "0", "-o", "-1", "-e", *flags(settings))
    assert read == "hello\n", read
