"""The ARM64 build, in a namespace where its programs start like native ones (see `emulate`)."""
import json
import os
import re
import subprocess
import tarfile
from pathlib import Path

import pytest

from harness import kafka_wire
from harness.installer import online
from harness.quorate_peer import QuorateCluster

ARM, X86 = "aarch64", "x86_64"
pytestmark = [pytest.mark.slow, pytest.mark.root, pytest.mark.xdist_group("arm64")]


def run(*command, **options):
    done = subprocess.run(command, text=True, errors="replace", capture_output=True, **options)
    assert done.returncode == 0, f"{command}: {done.stdout[-4000:]}{done.stderr[-2000:]}"
    return done.stdout


class Packages:
    """The files of both architectures, with their tarballs unpacked."""

    def __init__(self, dist, work):
        self.dist, self.work = dist, work
        for machine in ARM, X86:
            (work / machine).mkdir()
            run("tar", "-xf", self.file(f"*{machine}.tar.gz"), "--strip-components=1",
                cwd=work / machine)

    def file(self, pattern):
        [path] = self.dist.glob(pattern)
        return path

    def binary(self, machine):
        return self.work / machine / "bin/quorate"


@pytest.fixture
def packages(dist, fixture):
    return Packages(Path(dist), Path(fixture.directory))


class MixedCluster(QuorateCluster):
    """Each node runs the binary of its entry in `machines`."""

    def __init__(self, packages, machines):
        super().__init__(packages.binary(machines[0]), len(machines))
        self.packages, self.machines = packages, machines

    def serve_command(self, node):
        return [self.packages.binary(self.machines[node.node_id - 1]), "server",
                node.properties_file]

    def kcat(self, *arguments):
        return ["kcat", "-q", "-b", self.bootstrap, *arguments]

    def create(self, topic):
        kafka_wire.create_topic(self.addresses[0], topic, 1, len(self.nodes))
        kafka_wire.wait_leaders(self.addresses, topic, 1, 60)


def lines(numbers):
    return "".join(f"record {number} \u00e4\u20ac\n" for number in numbers)


def test_units(unit_tests, tmp_path):
    passed = 0
    for label in unit_tests:
        program = Path(os.environ["ARM64_BIN"], label[2:].replace(":", "/"))
        output = run(program, "--gtest_brief=1", cwd=f"{program}.runfiles/quorate",
                     env={**os.environ, "TEST_TMPDIR": str(tmp_path)})
        passed += int(re.search(r"PASSED +\] (\d+)", output)[1])
    assert passed > 0


def test_simulator(packages):
    assert "20 passed" in run(packages.binary(ARM), "simulate", "--seeds=20")


def test_every_file_loads_with_64_kb_pages(packages):
    files = [packages.binary(ARM), *(packages.work / ARM / "lib").rglob("*")]
    for path in filter(Path.is_file, files):
        headers = run("readelf", "-hlW", path)
        assert "AArch64" in headers, path
        assert min(int(one, 16) for one in re.findall(r"LOAD.* (\w+)\n", headers)) >= 1 << 16, path


def test_batch_checksums_use_the_crc_instructions(packages):
    """The emulator logs the functions whose code it runs, and their instructions.

    Debian's RocksDB has them too, but its check for them is compiled to `return 0`.
    """
    trace = packages.work / "trace"
    cluster = QuorateCluster(Path(os.environ["ARM64_BIN"], "cli/quorate"))
    cluster.environment = lambda: {**os.environ, "QEMU_LOG": "in_asm",
                                   "QEMU_LOG_FILENAME": str(trace)}
    with cluster:
        cluster.stop()
    users = {block.partition("\n")[0] for block in trace.read_text().split("IN: ")
             if re.search(r":  [19]a[cd].5...  ", block)}  # CRC32CB to CRC32CX
    assert "" in users, f"not in ISA-L, the only shared library that has them: {users}"


def survives_a_kill(cluster):
    cluster.create("t")
    leader = kafka_wire.metadata(cluster.addresses[0], ["t"]).topics["t"][1][0] - 1
    with subprocess.Popen(cluster.kcat("-P", "-E", "-t", "t", "-X", "enable.idempotence=true",
                                       "-X", "batch.num.messages=100"),
                          stdin=subprocess.PIPE, text=True) as producer:
        producer.stdin.write(lines(range(30_000)))
        producer.stdin.flush()
        run(*cluster.kcat("-C", "-t", "t", "-c20000"), timeout=120)
        producer.stdin.write(lines(range(30_000, 70_000)))
        cluster.kill(leader)
        producer.communicate(lines(range(70_000, 100_000)), timeout=180)
    assert producer.returncode == 0
    assert run(*cluster.kcat("-C", "-t", "t", "-e"), timeout=120) == lines(range(100_000))


def test_three_nodes_lose_nothing_in_a_kill(packages):
    with MixedCluster(packages, [ARM] * 3) as cluster:
        survives_a_kill(cluster)


def test_a_cluster_of_both_replicates(packages):
    with MixedCluster(packages, [ARM, X86, ARM]) as cluster:
        survives_a_kill(cluster)


def test_a_directory_moves_between_architectures(packages):
    """With each codec and a group's offset, after a clean stop and after a kill."""
    with MixedCluster(packages, [ARM]) as cluster:
        cluster.create("t")
        for turn, codec in enumerate(("gzip", "snappy", "lz4", "zstd")):
            new = lines(range(turn * 1000, (turn + 1) * 1000))
            run(*cluster.kcat("-P", "-t", "t", "-z", codec), input=new)
            if turn >= 2:
                cluster.kill(0)
            cluster.machines = [(X86, ARM)[turn % 2]]
            cluster.restart()
            read = cluster.kcat("-G", "gr\u00fcn", "-X", "auto.offset.reset=earliest", "-e", "t")
            assert run(*read, timeout=60) == new, codec
        assert run(*cluster.kcat("-C", "-t", "t", "-e")) == lines(range(4000))


def test_the_index_has_both_images(packages):
    def top(arch):
        with tarfile.open(packages.file(f"*-image-{arch}.tar")) as tar:
            [entry] = json.load(tar.extractfile("index.json"))["manifests"]
            blob = json.load(tar.extractfile("blobs/" + entry["digest"].replace(":", "/")))
            return entry["digest"], blob, {name for name in tar.getnames() if "/" in name}

    _, index, blobs = top("all")
    listed = {one["platform"]["architecture"]: one["digest"] for one in index["manifests"]}
    assert listed == {arch: top(arch)[0] for arch in ("amd64", "arm64")}, listed
    assert blobs > top("amd64")[2] | top("arm64")[2]


def test_packages(packages):
    folder = packages.work / "packages"
    folder.mkdir()
    for pattern in "*arm64.deb", f"*{ARM}.tar.gz", f"*{ARM}.whl":
        (folder / packages.file(pattern).name).symlink_to(packages.file(pattern))
    run_tests("packages/package_tests.py", "deb_debian_12 tarball_debian_11 wheel_debian_12 "
              "tarball_oauth_and_kerberos service_through_upgrade_removal_and_purge",
              QUORATE_EMULATED="1", QUORATE_PACKAGES=folder)


def test_image(packages):
    run_tests("image", "without_any_setting by_variables_and_data_stays compose_file",
              QUORATE_IMAGE=packages.file("*-image-arm64.tar"))


def run_tests(path, names, **variables):
    online("tests/run", f"tests/deploy/{path}", "-k", " or ".join(names.split()),
           env=os.environ | variables)
