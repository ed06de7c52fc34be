"""The libraries for tests, and the image: what stands beside the packages on a release page."""
import json
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from packager import tarball
from packager.build import ROOT, Build, run


def write_node(build: Build, _bundle: Path, output: Path) -> Path:
    """As `npm pack` makes it: `npm install FILE`."""
    with tempfile.TemporaryDirectory(prefix="quorate-node-") as work:
        package = shutil.copytree(ROOT / "deploy/node", Path(work, "package"))
        about = package / "package.json"
        about.write_text(json.dumps({**json.loads(about.read_text()), "version": build.version},
                                    indent=2) + "\n")
        path = output / f"{build.name}-node.tgz"
        tarball.write_tree(package, "package", build.time, path)
        return path


def write_go(build: Build, _bundle: Path, output: Path) -> Path:
    """The module's folder, for a `replace` in go.mod."""
    path = output / f"{build.name}-go.tar.gz"
    tarball.write_tree(ROOT / "deploy/go/quoratetest", "quoratetest", build.time, path)
    return path


def write_java(build: Build, _bundle: Path, output: Path) -> Path:
    """The jar, which says itself which artifact it is."""
    with tempfile.TemporaryDirectory(prefix="quorate-java-") as work:
        project = shutil.copytree(ROOT / "deploy/java", Path(work, "java"),
                                  ignore=shutil.ignore_patterns("target"))
        about = project / "pom.xml"
        about.write_text(re.sub(r"(?<=<version>).*?(?=</version>)", build.version,
                                about.read_text(), count=1))
        run("mvn", "-q", "-B", "-f", about, "package")
        made, = (project / "target").glob("quorate-junit-*.jar")
        return Path(shutil.copy(made, output))


def write_image(tarballs: list[Path], path: Path) -> Path:
    subprocess.run([ROOT / "deploy/image", "--output", path,
                    *(f"--tarball={one}" for one in tarballs)], check=True, stdout=sys.stderr)
    return path
