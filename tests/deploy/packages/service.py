"""The package's service on a machine without systemd as its first process: what systemd does with
the unit's lines, done by hand."""
import re
import signal
import socket
from pathlib import Path

from deploy.packages.machine import Machine, Running

STATE = "/var/lib/quorate"
UNIT = "lib/systemd/system/quorate.service"


class Service:
    def __init__(self, machine: Machine) -> None:
        self.machine = machine
        self.unit = Path(machine.root, UNIT).read_text()

    def line(self, key: str) -> list[str]:
        found = re.search(rf"^{key}=(.*)", self.unit, re.M)
        assert found, f"the unit has no {key}"
        return found[1].split()

    def as_user(self, *variables: str) -> list[str]:
        user, group = self.line("User")[0], self.line("Group")[0]
        return ["setpriv", "--reuid", user, "--regid", group, "--clear-groups", "--no-new-privs",
                "env", f"STATE_DIRECTORY={STATE}", *variables]

    def start(self) -> Running:
        """Returns once the node says that it is ready."""
        self.machine.run("install", "-d", "-m", self.line("StateDirectoryMode")[0],
                         "-o", self.line("User")[0], "-g", self.line("Group")[0], STATE)
        self.machine.run(*self.as_user(), *self.line("ExecStartPre"))
        address = Path(self.machine.root, "run/notify")
        address.unlink(missing_ok=True)
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager:
            manager.bind(str(address))
            address.chmod(0o666)
            manager.settimeout(60)
            node = self.machine.start(*self.as_user("NOTIFY_SOCKET=/run/notify"),
                                      *self.line("ExecStart"))
            heard = manager.recv(100)
        assert heard == b"READY=1", heard
        return node

    def stop(self, node: Running) -> None:
        code = node.stop(signal.SIGTERM)
        assert code == 0, f"exit code {code}: {node.said[-1500:]}"
