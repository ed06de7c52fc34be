"""A machine to try packages on: a fresh root of a Debian release, without the source tree.

It has processes and a network of its own, with nothing but loopback. Root starts it.
"""
import os
import shutil
import signal
import subprocess
import tempfile
from collections.abc import Sequence
from pathlib import Path

CACHE = Path(os.environ.get("QUORATE_CACHE", Path.home() / ".cache/quorate")) / "roots"
# What a machine has beside the essential packages: Python, for the wheel.
INCLUDED = "python3-venv"
# Brings up what a machine has when it runs; the first process of the machine.
BOOT = """
ip link set lo up
mount -t proc proc "$0/proc"
mount --rbind /dev "$0/dev"
echo up
exec sleep infinity
"""


def make_roots(releases: Sequence[str]) -> None:
    """Downloads what `releases` need, side by side; once."""
    CACHE.mkdir(parents=True, exist_ok=True)
    made = {}
    for release in releases:
        if not archive(release).exists():
            new = archive(release).with_suffix(".new.tar")
            made[new] = subprocess.Popen(["mmdebstrap", "--quiet", "--variant=minbase",
                                          f"--include={INCLUDED}", release, new])
    for new, process in made.items():
        if process.wait() != 0:
            raise SystemExit(f"error: mmdebstrap made no {new}")
        new.rename(str(new).replace(".new.tar", ".tar"))


def archive(release: str) -> Path:
    return CACHE / f"{release}-{INCLUDED}.tar"


class Machine:
    def __init__(self, release: str) -> None:
        self.root = Path(tempfile.mkdtemp(prefix=f"quorate-{release}-"))
        self.root.chmod(0o755)
        subprocess.run(["tar", "-xf", archive(release), "-C", self.root, "--exclude=./dev/*"],
                       check=True)
        self.init = subprocess.Popen(
            ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "sh", "-ec", BOOT,
             self.root], text=True, stdout=subprocess.PIPE)
        assert self.init.stdout and self.init.stdout.readline() == "up\n", "the machine is not up"

    def __enter__(self) -> "Machine":
        return self

    def __exit__(self, *_: object) -> None:
        self.init.kill()  # and with it all processes of the machine
        self.init.wait()
        shutil.rmtree(self.root)

    def _inside(self, *namespaces: str) -> list[str]:
        return ["nsenter", "--target", str(child_of(self.init.pid)), *namespaces]

    def in_network(self) -> list[str]:
        """The prefix that runs one of our own programs in the machine's network."""
        return self._inside("--net")

    def command(self, *command: str) -> list[str]:
        """The command line that runs `command` on the machine."""
        return [*self._inside("--net", "--mount", "--pid"), "chroot", str(self.root),
                "env", "-i", "PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LANG=C.UTF-8", "HOME=/root",
                *command]

    def run(self, *command: str) -> str:
        """Runs a command to its end; a failure is the test's."""
        done = subprocess.run(self.command(*command), text=True, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=120)
        assert done.returncode == 0, f"{command}: exit code {done.returncode}: {done.stdout}"
        return done.stdout

    def start(self, *command: str) -> "Running":
        return Running(self.command(*command))

    def client(self, *arguments: str, text: str = "") -> str:
        """Runs kcat, of this machine here, in the network of that one."""
        done = subprocess.run([*self.in_network(), "kcat", *arguments], text=True, input=text,
                              capture_output=True, timeout=60)
        assert done.returncode == 0, f"kcat {arguments}: {done.stderr}"
        return done.stdout


class Running:
    """A command that runs on a machine; its output is read line by line."""

    def __init__(self, command: list[str]) -> None:
        self.process = subprocess.Popen(command, text=True, stdin=subprocess.DEVNULL,
                                        stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.said = ""

    def wait_for(self, words: str) -> None:
        """Reads on until a line has `words`."""
        assert self.process.stdout
        for line in self.process.stdout:
            self.said += line
            if words in line:
                return
        raise AssertionError(f"it ended without a word of '{words}': {self.said}")

    def pid(self) -> int:
        return child_of(self.process.pid)  # nsenter waits for it

    def stop(self, how: signal.Signals) -> int:
        """Sends the signal; returns the exit code once it has ended."""
        os.kill(self.pid(), how)
        self.said += self.process.communicate(timeout=60)[0]
        return self.process.returncode


def child_of(pid: int) -> int:
    return int(Path(f"/proc/{pid}/task/{pid}/children").read_text().split()[0])
