"""The Debian package: a node as a service. It brings its libraries as the others do, so that one
package fits all releases of Debian and Ubuntu."""
import email.utils
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from packager.build import ROOT, Build

DEBIAN = ROOT / "deploy/debian"
PRIVATE = "usr/lib/quorate"


def write_tree(bundle: Path, tree: Path) -> None:
    """What the package installs, but for what debhelper puts into its place itself."""
    shutil.copytree(bundle, tree / PRIVATE)
    shutil.move(tree / PRIVATE / "share", tree / "usr/share")
    (tree / "usr/bin").mkdir()
    (tree / "usr/bin/quorate").symlink_to("../lib/quorate/bin/quorate")
    shutil.copy(DEBIAN / "first-start", tree / PRIVATE)
    (tree / "etc/quorate").mkdir(parents=True)
    shutil.copy(DEBIAN / "server.properties", tree / "etc/quorate")


def write(build: Build, bundle: Path, output: Path) -> Path:
    with tempfile.TemporaryDirectory(prefix="quorate-deb-") as work:
        source = Path(work, "source")
        shutil.copytree(DEBIAN, source / "debian")
        write_tree(bundle, source / "tree")
        (source / "debian/changelog").write_text(
            f"quorate ({build.version}-{build.revision}) unstable; urgency=medium\n\n"
            f"  * Quorate {build.version}.\n\n"
            f" -- Quorate maintainers <maintainers@quorate.invalid>  "
            f"{email.utils.formatdate(build.time)}\n")
        subprocess.run(["debian/rules", "binary"], cwd=source, check=True,
                       stdout=subprocess.DEVNULL,
                       env={**os.environ, "SOURCE_DATE_EPOCH": str(build.time),
                            "DEB_HOST_ARCH": build.target.architecture})
        made, = Path(work).glob("quorate_*.deb")
        return Path(shutil.copy(made, output))
