"""Asks Apache Avro's Java library about pairs of schemas."""
import dataclasses
import subprocess

from harness.command import CACHE, ROOT
from harness.installer import cached, online, program
from harness.toolchains import Java

_POM = ROOT / "tests/compat/avro_java/pom.xml"
_SOURCE = _POM.with_name("AvroVerdicts.java")


@dataclasses.dataclass
class Verdict:
    backward: bool
    forward: bool
    old_as_printed: str


def _install(directory):
    listed = directory / "classpath"
    online(program("mvn"), "-q", "-B", f"-Dmaven.repo.local={CACHE / 'maven'}", "-f", _POM,
           "dependency:build-classpath", f"-Dmdep.outputFile={listed}")
    online(program("javac"), "-cp", listed.read_text().strip(), "-d", directory, _SOURCE)


def java_verdicts(pairs):
    """Returns a Verdict for each (old, new) pair of one-line schemas."""
    directory = cached("avro-verdicts", _install, _POM, _SOURCE)
    class_path = f"{(directory / 'classpath').read_text().strip()}:{directory}"
    done = subprocess.run([program("java"), *Java.quick_flags, "-cp", class_path, _SOURCE.stem],
                          input="".join(f"{old}\t{new}\n" for old, new in pairs),
                          capture_output=True, encoding="utf-8", timeout=600)
    rows = [line.split("\t") for line in done.stdout.splitlines()]
    assert len(rows) == len(pairs), f"Java failed at {pairs[len(rows)]}: {done.stderr}"
    return [Verdict(backward == "true", forward == "true", text)
            for backward, forward, text in rows]
