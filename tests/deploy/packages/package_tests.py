"""What the packages do on machines that have never seen Quorate."""
import os
import re
import shutil
import signal
import subprocess
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest

from deploy.packages.identities import secured_node
from deploy.packages.machine import Machine, make_roots
from deploy.packages.service import STATE, UNIT, Service
from harness import previous_release
from harness.command import ROOT
from harness.installer import online
from harness.own_network import outside

# ARM64 packages under tests/arm64/emulate, on machines that have no ARM64 library of their own.
EMULATED = "QUORATE_EMULATED" in os.environ
LINES = "".join(f"record {i}\n" for i in range(1000))
pytestmark = [pytest.mark.root, pytest.mark.xdist_group("packages")]


@pytest.fixture(scope="module")
def packages():
    """New packages, or those in $QUORATE_PACKAGES."""
    outside(make_roots, ["bookworm", "bullseye"])
    with TemporaryDirectory(prefix="quorate-packages-") as folder:
        if "QUORATE_PACKAGES" not in os.environ:
            online(ROOT / "deploy/package", "--only", "deb,tarball,wheel", "--output", folder)
        yield Path(os.environ.get("QUORATE_PACKAGES", folder))


def write(machine: Machine, topic: str) -> None:
    machine.client("-b", "127.0.0.1:9092", "-P", "-t", topic, "-X", "acks=all", text=LINES)


def read(machine: Machine, topic: str) -> str:
    return machine.client("-b", "127.0.0.1:9092", "-C", "-q", "-e", "-o", "beginning", "-t", topic)


def foreign_libraries(machine: Machine, pid: int, package: str) -> set[str]:
    """The files that the process runs from and that are not the package's."""
    maps = Path(f"/proc/{pid}/maps").read_text().splitlines()
    files = {line.split(maxsplit=5)[5] for line in maps if " r-xp " in line and "/" in line}
    if EMULATED:  # Only the emulator's own code is mapped as executable.
        files = {line.split(maxsplit=5)[5] for line in maps if re.search(r"/.*\.so[.\d]*$", line)}
    assert files, "a process without a binary?"
    return {file for file in files if not file.removeprefix(str(machine.root)).startswith(package)}


def try_cluster(machine: Machine, quorate: str, package: str) -> None:
    """`quorate quickstart`, and what a stock client writes and reads."""
    cluster = machine.start(quorate, "quickstart")
    cluster.wait_for("Ctrl-C stops the cluster")
    write(machine, "words")
    assert read(machine, "words") == LINES, "what was read is not what was written"
    foreign = foreign_libraries(machine, cluster.pid(), package)
    assert not foreign, f"it runs with files of the machine: {foreign}"
    assert cluster.stop(signal.SIGINT) == 0, cluster.said
    assert "All nodes stopped cleanly" in cluster.said, cluster.said


def install_deb(machine: Machine, deb: Path) -> None:
    target = machine.root / "tmp" / deb.name
    target.write_bytes(deb.read_bytes())
    if EMULATED:
        machine.run("dpkg", "--add-architecture", "arm64")
    machine.run("env", "DEBIAN_FRONTEND=noninteractive", "apt-get", "install", "-q", "-y",
                f"/tmp/{deb.name}")


def deb_on(release: str, packages: Path) -> None:
    deb, = packages.glob("*.deb")
    with Machine(release) as machine:
        install_deb(machine, deb)
        try_cluster(machine, "quorate", "/usr/lib/quorate/")


def tarball_on(release: str, packages: Path) -> None:
    tarball, = packages.glob("*.tar.gz")
    with Machine(release) as machine:
        subprocess.run(["tar", "-xf", tarball, "-C", machine.root / "opt"], check=True)
        folder = tarball.name.partition("-linux")[0]
        machine.run("ln", "-s", f"/opt/{folder}/bin/quorate", "/usr/local/bin/quorate")
        try_cluster(machine, "/usr/local/bin/quorate", f"/opt/{folder}/")


def wheel_on(release: str, packages: Path) -> None:
    wheel, = packages.glob("*.whl")
    with Machine(release) as machine:
        (machine.root / "tmp" / wheel.name).write_bytes(wheel.read_bytes())
        machine.run("python3", "-m", "venv", "/opt/venv")
        machine.run("env", *(["_PYTHON_HOST_PLATFORM=linux-aarch64"] if EMULATED else []),
                    "/opt/venv/bin/pip", "install", "--no-index", f"/tmp/{wheel.name}")
        binary = machine.run("/opt/venv/bin/python", "-c",
                             "import quorate; print(quorate.binary())").strip()
        try_cluster(machine, "/opt/venv/bin/quorate", binary.removesuffix("bin/quorate"))
        told = machine.run("/opt/venv/bin/python", "-c", """if True:
            import quorate, subprocess
            with quorate.cluster(nodes=3) as cluster:
                subprocess.run([quorate.binary(), "topic", "create", "t", "--bootstrap-server",
                                cluster.bootstrap_servers], check=True)
            subprocess.run([quorate.binary(), "cluster", "list"], check=True)""")
        assert "127.0.0.1" not in told, told


@pytest.mark.slow
def test_deb_debian_12(packages: Path) -> None:
    deb_on("bookworm", packages)


def test_deb_debian_11(packages: Path) -> None:
    deb_on("bullseye", packages)


@pytest.mark.slow
def test_tarball_debian_12(packages: Path) -> None:
    tarball_on("bookworm", packages)


def test_tarball_debian_11(packages: Path) -> None:
    tarball_on("bullseye", packages)


def test_tarball_oauth_and_kerberos(packages: Path) -> None:
    """Debian 11 has other versions of the libraries than the build, or none."""
    tarball, = packages.glob("*.tar.gz")
    package = f"/opt/{tarball.name.partition('-linux')[0]}/"
    quorate = f"{package}bin/quorate"
    with Machine("bullseye") as machine:
        subprocess.run(["tar", "-xf", tarball, "-C", machine.root / "opt"], check=True)
        with secured_node(machine, quorate) as (node, clients):
            for mechanism, settings in clients.items():
                topic = [mechanism.lower(), "--command-config", settings]
                machine.run(quorate, "topic", "create", *topic)
                machine.run("sh", "-c", 'echo hello | "$@"', "sh", quorate, "produce", *topic)
                output = machine.run(quorate, "consume", *topic, "--from-beginning", "-n1")
                assert "hello" in output.splitlines(), f"{mechanism}: {output}"
            foreign = foreign_libraries(machine, node.pid(), package)
            assert not foreign, f"it runs with files of the machine: {foreign}"
            assert node.stop(signal.SIGTERM) == 0, node.said


@pytest.mark.slow
def test_wheel_debian_12(packages: Path) -> None:
    wheel_on("bookworm", packages)


def test_wheel_debian_11(packages: Path) -> None:
    wheel_on("bullseye", packages)


def next_revision(deb: Path, folder: Path) -> Path:
    """The same package, with a higher version."""
    subprocess.run(["dpkg-deb", "-R", deb, folder / "tree"], check=True)
    control = folder / "tree/DEBIAN/control"
    control.write_text(re.sub(r"(?m)^(Version: .*)", r"\1.next", control.read_text()))
    subprocess.run(["dpkg-deb", "-Znone", "-b", folder / "tree", folder / "next.deb"], check=True,
                   stdout=subprocess.DEVNULL)
    return folder / "next.deb"


def test_service_with_the_files_of_cluster_init(packages: Path) -> None:
    deb, = packages.glob("*.deb")
    with Machine("bookworm") as machine:
        install_deb(machine, deb)
        said = machine.run("quorate", "cluster", "init", "/tmp/prod", "--node", "1=127.0.0.1")
        install, = re.findall(r"sudo (install .*)", said)
        machine.run("sh", "-c", f"cd /tmp/prod && {install}")
        service = Service(machine)
        node = service.start()
        machine.run(*re.findall(r"quorate cluster info .*", said)[0].split())
        service.stop(node)


def test_service_through_upgrade_removal_and_purge(packages: Path) -> None:
    first, = packages.glob("*.deb")
    with Machine("bookworm") as machine, TemporaryDirectory(prefix="quorate-next-") as folder:
        second = next_revision(first, Path(folder))
        install_deb(machine, first)
        service = Service(machine)
        node = service.start()
        write(machine, "kept")
        service.stop(node)
        settings = machine.root / "etc/quorate/server.properties"
        settings.write_text(settings.read_text() + "log.retention.hours=24\n")

        install_deb(machine, second)
        assert "log.retention.hours=24" in settings.read_text(), "the upgrade undid a setting"
        node = service.start()
        assert read(machine, "kept") == LINES, "the upgrade lost records"
        service.stop(node)

        held = machine.run("find", STATE)
        machine.run("apt-get", "remove", "-q", "-y", "quorate")
        assert settings.exists() and machine.run("find", STATE) == held, "removal took data"
        machine.run("env", "DEBIAN_FRONTEND=noninteractive", "apt-get", "purge", "-q", "-y",
                    "quorate")
        assert not settings.exists(), "purge left the settings"
        assert machine.run("find", STATE) == held, "purge took data that nobody gave up"

        install_deb(machine, second)
        machine.run("sh", "-c", "echo quorate quorate/purge-data boolean true | "
                    "debconf-set-selections")
        machine.run("env", "DEBIAN_FRONTEND=noninteractive", "apt-get", "purge", "-q", "-y",
                    "quorate")
        assert not Path(machine.root, STATE[1:]).exists(), "purge left data that was given up"


@pytest.mark.slow
@pytest.mark.previous_release
def test_apt_upgrades_the_previous_release(packages: Path) -> None:
    new, = packages.glob("*.deb")
    with Machine("bookworm") as machine:
        install_deb(machine, previous_release.file("*.deb"))
        before = machine.run("dpkg-query", "-W", "-f=${Version}", "quorate")
        service = Service(machine)
        node = service.start()
        write(machine, "kept")
        service.stop(node)
        install_deb(machine, new)
        after = machine.run("dpkg-query", "-W", "-f=${Version}", "quorate")
        machine.run("dpkg", "--compare-versions", before, "lt", after)
        node = service.start()
        assert read(machine, "kept") == LINES, "the upgrade lost records"
        service.stop(node)


def test_completion_and_manual(packages: Path) -> None:
    """What the shell offers for an option, and that the page of that command has it."""
    deb, = packages.glob("*.deb")
    with Machine("bookworm") as machine:
        install_deb(machine, deb)
        offered = machine.run("bash", "-c", """
            . /usr/share/bash-completion/completions/quorate
            COMP_WORDS=(quorate topic create --part) COMP_CWORD=3
            $(complete -p quorate | grep -o "_quorate") quorate --part create
            echo "${COMPREPLY[@]}" """)
        assert offered == "--partitions\n", offered
        page = machine.run("zcat", "/usr/share/man/man1/quorate-topic-create.1.gz")
        assert r"\-\-partitions" in page, page


def test_an_upgrade_restarts_what_runs(packages: Path) -> None:
    """The machines of these tests have no systemd that runs; so what the scripts ask of it."""
    deb, = packages.glob("*.deb")
    scripts = {name: subprocess.run(["dpkg-deb", "--info", deb, name], text=True,
                                    capture_output=True).stdout
               for name in ("preinst", "postinst")}
    assert "deb-systemd-invoke try-restart" in scripts["postinst"], scripts["postinst"]
    assert "deb-systemd-invoke stop" not in scripts["preinst"], scripts["preinst"]


@pytest.mark.parametrize(("turn", "force", "code"),
                         [(0, "", 0), (3, "", 0), (4, "", 1), (4, "1", 0)])
def test_an_upgrade_waits_for_the_turn_of_a_running_node(tmp_path, turn, force, code) -> None:
    """Stand-ins replace systemd and the node. Only a turn that does not come stops the upgrade."""
    for name, result in ("adduser", 0), ("install", 0), ("systemctl", 0), ("quorate", turn):
        (tmp_path / name).write_text(f"#!/bin/sh\nexit {result}\n")
        (tmp_path / name).chmod(0o755)
    script = (ROOT / "deploy/debian/quorate.postinst").read_text()
    done = subprocess.run(["/bin/sh", "-c", script.replace("/run/systemd/system", "/"), "postinst",
                           "configure", "0.3.0-1"], check=False,
                          env={"PATH": str(tmp_path), "QUORATE_FORCE_RESTART": force})
    assert done.returncode == code


def test_unit(packages: Path) -> None:
    """systemd accepts the unit, and rates what it may do as safe."""
    deb, = packages.glob("*.deb")
    with Machine("bookworm") as machine:
        install_deb(machine, deb)
        # The units of systemd itself, which a machine without it lacks.
        shutil.copytree("/lib/systemd/system", machine.root / "lib/systemd/system", symlinks=True,
                        dirs_exist_ok=True)
        verify = subprocess.run(["systemd-analyze", "verify", f"--root={machine.root}", "--man=no",
                                 f"/{UNIT}"], text=True, capture_output=True)
        assert verify.returncode == 0 and not verify.stderr, verify.stderr
        rated = subprocess.run(["systemd-analyze", "security", "--offline=yes", "--threshold=20",
                                f"--root={machine.root}", f"/{UNIT}"],
                               text=True, capture_output=True)
        assert rated.returncode == 0, rated.stdout + rated.stderr
