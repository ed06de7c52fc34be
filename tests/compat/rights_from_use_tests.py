"""Rights are made from what stock clients did, and then none of them is refused anything.

Each client works as a user of its own while the authoriser only reports. `quorate acl suggest`
names the rules, which are added; then they count, and all clients do the same again. At last
`quorate acl remove --plan` has to name the one client that a rule is for.
"""

import functools
import os
import pathlib
import subprocess

from compat.clients import CLIENTS
from compat.clients.base import Client
from compat.round_trip import round_trip
from harness.command import BINARY, StepFailed
from harness.quorate_peer import QuorateCluster
from harness.report import Report
from harness.security.secured import Entrance

TRIAL = "quorate.authorizer.report.only"


class Admin:
    """Types commands as the cluster's super user."""

    def __init__(self, binary: str, directory: pathlib.Path, entrance: Entrance) -> None:
        programs = directory / "programs"
        programs.mkdir()
        (programs / "quorate").symlink_to(pathlib.Path(binary).resolve())
        self._environment = {**os.environ, "PATH": f"{programs}:{os.environ['PATH']}",
                             "QUORATE_COMMAND_CONFIG": entrance.settings_of("admin")}

    def type(self, line: str, code: int = 0) -> str:
        """Returns what a shell's line prints; it has to end with this code."""
        done = subprocess.run(["sh", "-c", line], env=self._environment, capture_output=True,
                              text=True, timeout=120)
        if done.returncode != code:
            raise StepFailed(f"{line}: exit {done.returncode}: {done.stdout}{done.stderr}")
        return done.stdout


def all_work(report: Report, entrance: Entrance, clients: list[Client], when: str) -> None:
    """Each as its own user, on a topic that is called as it is."""
    for client in clients:
        client.go_to(entrance.address("certificate"), entrance.login("certificate", client.name))
        report.step(client.name, when, functools.partial(round_trip, client, client.name))


def make_rights(cluster: QuorateCluster, admin: Admin, clients: list[Client]) -> None:
    """Adds what is suggested, and lets the rules count."""
    admin.type("quorate acl suggest | sh")
    if "no ACL is missing" not in (said := admin.type("quorate acl suggest")):
        raise StepFailed(said)
    for client in clients:
        admin.type(f"quorate topic delete {client.name} --yes")
    cluster.extra[TRIAL] = "false"
    cluster.stop()
    cluster.rewrite()
    cluster.launch()
    cluster.wait_ready()


def who_would_lose(admin: Admin, clients: list[Client]) -> None:
    """Taking one user's rule away concerns his program alone."""
    name = clients[0].name
    said = admin.type(f"quorate acl remove {name} write --topic {name} --plan", code=4)
    lines = said.splitlines()
    if not lines or not all(line.startswith(f"{name} could not write topic {name}")
                            for line in lines):
        raise StepFailed(said)


def test_suggested_rights_are_enough(report, tmp_path):
    cluster = QuorateCluster(BINARY, extra={TRIAL: "true"})
    entrance = Entrance(BINARY, cluster, [kind.name for kind in CLIENTS])
    with cluster:
        admin = Admin(BINARY, cluster.directory, entrance)
        clients = [kind(cluster.bootstrap, tmp_path) for kind in CLIENTS]
        all_work(report, entrance, clients, "on-trial")
        make_rights(cluster, admin, clients)
        all_work(report, entrance, clients, "with-rights")
        who_would_lose(admin, clients)
