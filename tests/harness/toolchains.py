"""The stock clients and their runtimes. Each `find` installs what is not cached yet."""
import functools
import os
import re
import shutil
import zipfile

from harness.command import CACHE, ROOT
from harness.installer import cached, conda, online, program, python

_COMPAT = ROOT / "tests/compat"


@functools.cache
def _runtime(name, version_argument, oldest, package, version):
    """Puts conda-forge's build on PATH, unless the machine's own is recent enough."""
    text = online(name, version_argument, cwd="/") if shutil.which(name) else "0.0"
    if tuple(map(int, re.search(r"(\d+)\.(\d+)", text).groups())) < oldest:
        os.environ["PATH"] = f"{conda(package, version)}:{os.environ['PATH']}"
    return program(name)


def go():
    os.environ.setdefault("GOGC", "400")  # The compiler collects its garbage less often.
    return _runtime("go", "version", (1, 26), "go-nocgo", "1.26.3")


def node():
    return _runtime("node", "--version", (20, 19), "nodejs", "22")


class Kcat:
    find = functools.partial(program, "kcat")


class Python:
    find = staticmethod(python)


class Java:
    """Java 17 or newer and the class path of Apache Kafka's tools and server."""

    pom = _COMPAT / "java" / "pom.xml"
    version = "4.4.0"  # As in the pom; `find` takes another one.
    # A JVM that runs for seconds gains little from its compilers.
    quick_flags = ["-XX:TieredStopAtLevel=1", "-XX:CompileThresholdScaling=20", "-XX:+UseSerialGC",
                   "-XX:-UsePerfData"]
    tool_flags = [*quick_flags, "-Xmx256m",
                  f"-Dlog4j2.configurationFile={pom.with_name('log4j2-tools.xml')}"]

    def __init__(self, class_path, archive):
        self.class_path, self._archive = class_path, archive

    def command(self, main_class, *arguments, flags=None):
        """Returns the argv that runs a main class; `flags` replaces the tools' JVM flags."""
        flags = flags or [*self.tool_flags, f"-XX:SharedArchiveFile={self._archive}",
                          "-Xlog:cds=off"]
        return [program("java"), *flags, "-cp", self.class_path, main_class, *arguments]

    def with_program(self, source):
        """Compiles a program; returns a Java that has it on its class path."""
        name = f"{source.stem}-{self._archive.parent.name}"  # for each version of Kafka
        classes = cached(name, lambda directory: online(
            program("javac"), "-cp", self.class_path, "-d", directory, source), source, self.pom)
        return Java(f"{self.class_path}:{classes}", self._archive)

    @classmethod
    def find(cls, version=version):
        directory = cached(f"kafka-{version}", lambda directory: online(
            program("mvn"), "-q", "-B", f"-Dmaven.repo.local={CACHE / 'maven'}", "-f", cls.pom,
            "dependency:build-classpath", f"-Dmdep.outputFile={directory / 'classpath'}",
            f"-Dkafka.version={version}"), cls.pom)
        class_path = (directory / "classpath").read_text().strip()
        archived = cached(f"classes-{version}", functools.partial(cls._archive_classes, class_path),
                          directory / "classpath")
        return cls(class_path, archived / "tools.jsa")

    @classmethod
    def _archive_classes(cls, class_path, directory):
        """Stores the tools' classes parsed and verified, which halves the cost of each start."""
        java, names = [program("java"), "-cp", class_path], directory / "names"
        online(*java, *cls.tool_flags, f"-XX:DumpLoadedClassList={names}",
               "org.apache.kafka.tools.TopicCommand" if "kafka-tools-api" in class_path
               else "kafka.admin.TopicCommand", "--version")
        with names.open("a") as listed:
            for path in re.findall(r"[^:]*/(?:kafka-clients|kafka-tools|jopt|argparse)[^:]*",
                                   class_path):
                with zipfile.ZipFile(path) as jar:
                    listed.writelines(name.removesuffix(".class") + "\n" for name in jar.namelist()
                                      if name.endswith(".class") and "JsonConverter" not in name)
        online(*java, "-Xshare:dump", f"-XX:SharedClassListFile={names}",
               f"-XX:SharedArchiveFile={directory / 'tools.jsa'}")


class GoProgram:
    """A program in Go, built from the folder `source` and clients/goprogram."""

    def __init__(self, source):
        self.source = source

    def find(self):
        """Returns the built program's path."""
        def build(directory):
            online(go(), "build", "-buildvcs=false", "-o", directory / "program", cwd=self.source,
                   env=dict(os.environ, GOFLAGS="-mod=readonly", GOTOOLCHAIN="local",
                            CGO_ENABLED="0"))
        sources = [*_COMPAT.glob("clients/goprogram/*.go"), *self.source.glob("*.go"),
                   *self.source.glob("go.*")]
        return str(cached(self.source.name, build, *sorted(sources)) / "program")


class NodeProgram:
    """A script for Node.js, and the packages that the lock file beside it pins."""

    def __init__(self, script):
        self.script = script

    def find(self):
        """Returns (argv, NODE_PATH)."""
        argv, pins = [node(), str(self.script)], sorted(self.script.parent.glob("package*.json"))

        def install(directory):
            for file in pins:
                shutil.copy(file, directory)
            online("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", cwd=directory)
        return argv, str(cached(self.script.parent.name, install, *pins) / "node_modules")


class Kerberos:
    @staticmethod
    def find():
        """Returns the paths of the programs of MIT's KDC by their names."""
        return {one: program(one, "/usr/sbin") for one in ("kdb5_util", "kadmin.local", "krb5kdc")}


FranzGo = GoProgram(_COMPAT / "clients/franz")
Sarama = GoProgram(_COMPAT / "clients/sarama")
KafkaJs = NodeProgram(_COMPAT / "clients/kafkajs/client.js")
RegistryGo = GoProgram(_COMPAT / "clients/registry_go")
RegistryJs = NodeProgram(_COMPAT / "clients/registry_js/client.js")
OidcProvider = NodeProgram(_COMPAT / "oidc/server.js")
