"""Machines for `quorate cluster init`: each has its own network, host names and /var/lib."""
import pathlib
import shlex
import shutil
import subprocess

from harness import faults
from harness.command import BINARY
from harness.process import Server
from harness.wait import eventually

NETWORK = "10.91.0"
COUNT = 4


def ip(command, inside=()):
    subprocess.run([*inside, "ip", *command.split()], check=True)


class Machine:
    """Number 0 is the operator's. The namespaces live as long as a process that holds them."""

    def __init__(self, directory, number, switch):
        self.home = pathlib.Path(directory, f"host{number}")
        self.disk = self.home / "disk"
        self.disk.mkdir(parents=True)
        (self.home / "bin").mkdir()
        (self.home / "bin/quorate").symlink_to(BINARY)
        hosts = self.home / "hosts"
        hosts.write_text("127.0.0.1 localhost\n" + "".join(
            f"{NETWORK}.{10 + n} host{n}\n" for n in range(COUNT + 1)))
        self.holder = hold(f"mount --bind {hosts} /etc/hosts && mount --bind {self.disk} /var/lib")
        self.inside = [*inside(self.holder), f"--wd={self.home}", "env",
                       f"PATH={self.home}/bin:/usr/sbin:/usr/bin:/bin"]
        self.node = None
        ip(f"link add port{number} type veth peer name eth0 netns {self.holder.pid}", switch)
        ip(f"link set port{number} master switch up", switch)
        for command in (f"address add {NETWORK}.{10 + number}/24 dev eth0", "link set eth0 up",
                        "link set lo up"):
            ip(command, self.inside)

    def run(self, *argv, stdin="", timeout=60):
        return subprocess.run([*self.inside, *map(str, argv)], check=False, input=stdin, text=True,
                              capture_output=True, timeout=timeout)

    def start(self, printed):
        self.node = Server([*self.inside, *shlex.split(printed, comments=True)], self.home / "log",
                           env=faults.with_free_space())

    def log(self):
        return (self.home / "log").read_text(errors="replace")

    def kill(self):
        self.node.kill()
        self.node.wait()

    def exits_with(self, code):
        self.node.expected = {code}
        return self.node.wait(60) == code

    def wipe(self):
        """As a new machine with a fresh copy of the node's directory."""
        shutil.rmtree(self.disk / "quorate")
        for record in self.home.glob("node-*/*.formatted"):
            record.unlink()


def hold(setup):
    holder = subprocess.Popen(["unshare", "--net", "--mount", "sh", "-c", f"{setup} && exec cat"],
                              stdin=subprocess.PIPE)
    eventually(lambda: pathlib.Path(f"/proc/{holder.pid}/comm").read_text() == "cat\n",
               "the namespaces are not made")
    return holder


def inside(holder):
    return ["nsenter", "--target", str(holder.pid), "--net", "--mount"]


class Machines(list):
    def __init__(self, directory):
        self.switch = hold("ip link add switch type bridge && ip link set switch up")
        super().__init__(Machine(directory, n, inside(self.switch)) for n in range(COUNT + 1))

    def close(self):
        for holder in (self.switch, *(machine.holder for machine in self)):
            holder.communicate()
