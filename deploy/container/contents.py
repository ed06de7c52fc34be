"""What is in the image: Quorate, a shell with small programs, and the scripts that start a node."""
import subprocess
import tarfile
from pathlib import Path

from container.layer import Layer
from packager.target import Target

HERE = Path(__file__).parent
# The node's user may change its data and settings, and the scripts that test libraries edit.
USER = 1000
HOME = "home/quorate"
DATA = "var/lib/quorate"
# Where other images of Kafka have their data: a new volume there belongs to whom the folder does.
DATA_OF_OTHERS = ["var/lib/kafka/data", "bitnami/kafka", "bitnami/kafka/data", "kafka",
                  "tmp/kraft-combined-logs", "tmp/kafka-logs"]
# Kafka's installation. Commands for Strimzi's image run in it, so HOME is a link to it.
KAFKA = "opt/kafka"
SCRIPTS = "etc/kafka/docker"  # also where Confluent's image has them
# What Compose files call in other images, and the script that stands in for each.
SCRIPTS_OF_OTHERS = {"usr/bin/zookeeper-server-start": "zookeeper-server-start",
                     "usr/bin/cub": "cub", "usr/bin/start-kafka.sh": "run",
                     f"{SCRIPTS}/configureDefaults": "ensure",
                     "opt/bitnami/scripts/kafka/entrypoint.sh": "entrypoint",
                     "opt/bitnami/scripts/kafka/setup.sh": "ensure",
                     "opt/bitnami/scripts/kafka/run.sh": "run",
                     "entrypoint.sh": "entrypoint", "run.sh": "run"}
# Kafka's tools whose work Quorate's own commands do (cli/kafka_tools/kafka_tools.h).
TOOLS = ["acls", "broker-api-versions", "cluster", "configs", "console-consumer",
         "console-producer", "consumer-groups", "dump-log", "features", "get-offsets",
         "metadata-quorum", "metadata-shell", "reassign-partitions", "server-start",
         "storage", "topics"]


def add_quorate(layer: Layer, tarball: tarfile.TarFile) -> None:
    """The tarball's one folder as /opt/quorate, and links where scripts look for the programs."""
    for entry in tarball:
        _, _, path = entry.name.partition("/")
        # The image has no program that shows either kind of manual.
        if f"{path}/".startswith("share/man/") or path.endswith(".md"):
            continue
        entry.name = f"opt/quorate/{path}" if path else "opt/quorate"
        layer.add(entry, tarball.extractfile(entry) if entry.isfile() else None)
    layer.link("usr/bin/quorate", "/opt/quorate/bin/quorate")
    layer.folder(KAFKA, owner=USER)
    for tool in TOOLS:
        reads_settings = tool in ("server-start", "storage")
        program = f"/{SCRIPTS}/kafka-tool" if reads_settings else "/opt/quorate/bin/quorate"
        for path in (f"bin/kafka-{tool}", f"usr/bin/kafka-{tool}", f"usr/bin/kafka-{tool}.sh",
                     f"{KAFKA}/bin/kafka-{tool}.sh"):
            layer.link(path, program)
    layer.link("opt/bitnami/kafka/bin", f"/{KAFKA}/bin")


def add_programs(layer: Layer, target: Target) -> None:
    """What start scripts and health checks call, from the distribution's packages."""
    busybox = target.root / "bin/busybox"
    layer.file("bin/busybox", busybox.read_bytes(), mode=0o755)
    layer.file("bin/bash", (target.root / "bin/bash-static").read_bytes(), mode=0o755)
    layer.link("bin/sh", "bash")
    for path in ("bin/nc", "usr/bin/nc"):
        layer.link(path, f"/{SCRIPTS}/nc")
    for package in ("bash-static", "busybox-static"):
        document = f"usr/share/doc/{package}/copyright"
        layer.file(document, (target.root / document).read_bytes())
    listed = subprocess.run([*target.emulator, busybox, "--list-full"], check=True,
                            capture_output=True, text=True)
    for path in listed.stdout.split():
        if not layer.has(path):
            layer.link(path, "/bin/busybox")


def add_system(layer: Layer) -> None:
    """The accounts, and the folders that programs expect."""
    names = ("quorate", "kafka", "appuser")  # the others are those of Kafka's images
    users = "".join(f"{name}:x:{USER}:{USER}::/{HOME}:/bin/sh\n" for name in names)
    groups = "".join(f"{name}:x:{USER}:\n" for name in names)
    layer.file("etc/passwd", f"root:x:0:0:root:/root:/bin/sh\n{users}".encode())
    layer.file("etc/group", f"root:x:0:\n{groups}".encode())
    layer.link(HOME, f"/{KAFKA}", owner=USER)
    layer.folder("tmp", mode=0o1777)
    for path in (DATA, *DATA_OF_OTHERS):
        layer.folder(path, owner=USER)


def add_authorities(layer: Layer) -> None:
    """The public CAs, for an OAuth issuer. The build machine's own bundle may hold private ones."""
    public = sorted(Path("/usr/share/ca-certificates/mozilla").iterdir())
    layer.file("etc/ssl/certs/ca-certificates.crt", b"\n".join(one.read_bytes() for one in public))
    document = "usr/share/doc/ca-certificates/copyright"
    layer.file(document, Path("/", document).read_bytes())


def add_scripts(layer: Layer) -> None:
    """The scripts of files/: those without a first line #! are read by others."""
    for path in ("etc/kafka", SCRIPTS, "etc/kafka/secrets", "etc/confluent"):
        layer.folder(path, owner=USER)
    layer.link("etc/confluent/docker", f"/{SCRIPTS}", owner=USER)
    for script in sorted((HERE / "files").iterdir()):
        content = script.read_bytes()
        layer.file(f"{SCRIPTS}/{script.name}", content, owner=USER,
                   mode=0o755 if content.startswith(b"#!") else 0o644)
    for path, name in SCRIPTS_OF_OTHERS.items():
        layer.link(path, f"/{SCRIPTS}/{name}")
    for path, name in (("config", "dynamic"), ("config/kraft", "server")):
        layer.folder(f"{KAFKA}/{path}", owner=USER)
        layer.file(f"{KAFKA}/{path}/server.properties",
                   (HERE / f"files/{name}.properties").read_bytes(), owner=USER)
    layer.link(f"{KAFKA}/config/kraft/reconfig-server.properties", "../server.properties")


def add_all(layer: Layer, tarball: tarfile.TarFile, target: Target) -> None:
    add_quorate(layer, tarball)
    add_programs(layer, target)
    add_system(layer)
    add_authorities(layer)
    add_scripts(layer)
