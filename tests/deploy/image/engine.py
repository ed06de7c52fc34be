"""A container engine as small as the tests need it: umoci unpacks the image, runc runs it.

Each container has an address of its own in a network that only this process and its children see
(conftest.py), and names for the others, as the engines that people use give them.
"""
import json
import os
import subprocess
import tarfile
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from harness.wait import eventually

HERE = Path(__file__).resolve().parent
NETWORK = "10.77.0"
USER = 1000


def set_up_network() -> None:
    """Makes the network one for containers."""
    for command in ("link set lo up", "link add engine type bridge",
                    f"address add {NETWORK}.1/24 dev engine", "link set engine up"):
        subprocess.run(["ip", *command.split()], check=True)


def unpack_layout(image: Path, folder: Path) -> Path:
    """The image as a folder in the layout that umoci reads."""
    with tarfile.open(image) as archive:
        archive.extractall(folder)
    return folder


@dataclass
class Container:
    """One container; its log has both outputs, as `docker logs`."""

    layout: Path  # of the image
    folder: Path  # for the container's own files
    address: int  # the last number of it
    env: dict[str, str] = field(default_factory=dict)
    command: list[str] = field(default_factory=list)  # empty: the image's own
    files: dict[str, Path] = field(default_factory=dict)  # mounted, by path inside
    hosts: dict[str, str] = field(default_factory=dict)  # addresses of others by name
    read_only: bool = False
    hostname: str = ""
    process: subprocess.Popen[bytes] | None = None

    def __post_init__(self) -> None:
        self.hostname = self.hostname or f"container{self.address}"
        self.folder.mkdir(parents=True)
        self.bundle = self.folder / "bundle"
        # Where an engine keeps the image's volume; it begins with the owner that it has there.
        self.data = self.folder / "data"
        self.data.mkdir()
        os.chown(self.data, USER, USER)
        unpacked = self.layout.with_name(f"{self.layout.name}-bundle")
        if not unpacked.exists():
            self._run("umoci", "unpack", "--image", f"{self.layout}:8.0.0", str(unpacked))
        self._run("cp", "-a", str(unpacked), str(self.bundle))
        hosts = {"localhost": "127.0.0.1", self.hostname: self.ip, **self.hosts}
        (self.folder / "hosts").write_text(
            "".join(f"{address}\t{name}\n" for name, address in hosts.items()))
        self._write_config()

    @property
    def ip(self) -> str:
        return f"{NETWORK}.{self.address}"

    @property
    def log_path(self) -> Path:
        return self.folder / "log"

    def _run(self, *command: str) -> None:
        done = subprocess.run(command, check=False, capture_output=True, text=True)
        assert done.returncode == 0, f"{command}: {done.stderr}"

    def _write_config(self) -> None:
        path = self.bundle / "config.json"
        config: dict[str, Any] = json.loads(path.read_text())
        process = config["process"]
        process["terminal"] = False
        process["args"] = self.command or process["args"]
        process["env"] += [f"{name}={value}" for name, value in self.env.items()]
        process["capabilities"] = {}
        del process["rlimits"]  # This process has what engines give.
        config["root"]["readonly"] = self.read_only
        config["hostname"] = self.hostname
        binds = {"/var/lib/quorate": self.data, "/etc/hosts": self.folder / "hosts", **self.files}
        config["mounts"] = [mount for mount in config["mounts"]
                            if mount["destination"] not in (*binds, "/sys/fs/cgroup")]
        for inside, outside in binds.items():
            config["mounts"].append({"destination": inside, "source": str(outside), "type": "bind",
                                     "options": ["bind", "rw"]})
        config["hooks"] = {"createRuntime": [{"path": str(HERE / "join_network"),
                                              "args": ["join_network", self.ip],
                                              "env": [f"PATH={os.environ['PATH']}"]}]}
        path.write_text(json.dumps(config))

    def start(self) -> "Container":
        with self.log_path.open("ab") as log:
            self.process = subprocess.Popen(
                ["runc", "--root", self.folder / "state", "run", "--bundle", self.bundle,
                 self.hostname],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        return self

    def log(self) -> str:
        return self.log_path.read_text(errors="replace")

    def exec(self, *command: str, stdin: str = "") -> subprocess.CompletedProcess[str]:
        """As `docker exec`."""
        return subprocess.run(["runc", "--root", self.folder / "state", "exec", self.hostname,
                               *command],
                              check=False, input=stdin, text=True, capture_output=True, timeout=60)

    def copy_into(self, path: str, text: str) -> None:
        """As `docker cp` of an executable: it is there whole, and root's."""
        target = self.bundle / "rootfs" / path.lstrip("/")
        fresh = target.with_name(target.name + ".new")
        fresh.write_text(text)
        fresh.chmod(0o755)
        fresh.rename(target)

    def wait_until(self, what: str, is_so: Any, seconds: float = 30) -> None:
        """Looks again until `is_so`; fails if the container ends, or the time is over."""
        def holds():
            result = is_so()
            assert result or self.process.poll() is None, f"ended, not {what}"
            return result
        eventually(holds, what, seconds)

    def wait_for_log(self, text: str) -> None:
        self.wait_until(f"'{text}' in the log", lambda: text in self.log())

    def wait_ready(self) -> None:
        """Until the image's own health check says so."""
        self.wait_until("ready", lambda: self.exec("/etc/kafka/docker/ready").returncode == 0)

    def stop(self, seconds: float = 20) -> int:
        """As `docker stop`: TERM; returns the exit code."""
        assert self.process is not None
        self.process.terminate()
        return self.process.wait(seconds)

    def end(self) -> None:
        if self.process is not None and self.process.poll() is None:
            self._run("runc", "--root", str(self.folder / "state"), "kill", self.hostname,
                      "KILL")
            self.process.wait(20)


def show(container: Container) -> None:
    print(f"-- log of {container.hostname}:\n{container.log()[-3000:]}")
