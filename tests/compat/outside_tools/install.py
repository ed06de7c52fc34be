"""Installs the outside tools below the cache. Each function raises InstallError if it cannot."""
import sys
from pathlib import Path

from harness.command import CACHE
from harness.installer import cached, online, program
from harness.toolchains import Java

HERE = Path(__file__).parent
# With the libraries that tests/packages.txt does not bring; kcat brings librdkafka.
_RSYSLOG = ("rsyslog", "rsyslog-kafka", "libestr0", "libfastjson4")


def java(name: str) -> list[str]:
    """Returns the start of an argv for a JVM with the artifacts of `name`/pom.xml."""
    pom, source = HERE / name / "pom.xml", HERE / "Application.java"

    def fill(directory: Path) -> None:
        listed = directory / "classpath"
        online(program("mvn"), "-q", "-B", f"-Dmaven.repo.local={CACHE / 'maven'}", "-f", pom,
               "dependency:build-classpath", f"-Dmdep.outputFile={listed}")
        online(program("javac"), "-proc:none", "-cp", listed.read_text().strip(), "-d", directory,
               source)
    directory = cached(f"outside-{name}", fill, pom, source)
    class_path = (directory / "classpath").read_text().strip()
    return [program("java"), *Java.quick_flags, "-Xmx256m", "-cp", f"{directory}:{class_path}"]


def kaskade() -> list[str]:
    pins = HERE / "kaskade.txt"

    def fill(directory: Path) -> None:
        online(sys.executable, "-m", "venv", directory)
        online(directory / "bin/pip", "install", "-q", "--no-compile", "-r", pins)
    return [str(cached("outside-kaskade", fill, pins) / "bin/kaskade")]


def rsyslog() -> list[str]:
    """Only unpacks the distribution's packages: installed, they replace the machine's logger."""
    def fill(directory: Path) -> None:
        (directory / "lists/partial").mkdir(parents=True)
        apt = [program("apt-get"), "-q", "-o", f"Dir::State::Lists={directory / 'lists'}",
               "-o", f"Dir::Cache={directory}"]
        online(*apt, "update")
        online(*apt, "download", *_RSYSLOG, cwd=directory)
        for package in directory.glob("*.deb"):
            online(program("dpkg-deb"), "-x", package, directory / "tree")
    tree = cached("outside-rsyslog", fill, Path("/etc/os-release")) / "tree"
    libraries = sorted({str(library.parent) for library in tree.rglob("lib*.so.*")})
    return ["env", f"LD_LIBRARY_PATH={':'.join(libraries)}", str(tree / "usr/sbin/rsyslogd"),
            "-M", f"{next(tree.rglob('omkafka.so')).parent}/"]
