"""The last release, built from this repository's history and then cached."""
import functools
import os
import pathlib
import shutil
import tempfile

from harness.command import ROOT
from harness.installer import cached, online

COMMIT = "79be3b3f"
# Version 0.2.0 has a lower metadata level, and its chart a static quorum.
VERSION_0_2 = "bdd75046"


def _build(commit, directory):
    with tempfile.TemporaryDirectory(prefix="quorate-release-") as checkout:
        online("git", "clone", "--shared", "--no-checkout", ROOT, checkout)
        online("git", "checkout", commit, cwd=checkout)
        online("bazel/setup", cwd=checkout)
        try:
            online("bazel", "build", "--config=release", "//cli:quorate", cwd=checkout)
            shutil.copy(f"{checkout}/bazel-bin/cli/quorate", directory)
            online("deploy/package", "--only", "deb,image", "--output", directory, cwd=checkout)
            shutil.copytree(f"{checkout}/deploy/chart", directory / "chart")
        finally:
            online("bazel", "clean", "--expunge", cwd=checkout)


def file(pattern, commit=COMMIT):
    """Returns its binary `quorate`, `*.deb`, `*-image.tar` or `chart`.

    $QUORATE_OLD replaces the binary.
    """
    if pattern == "quorate" and commit == COMMIT and os.environ.get("QUORATE_OLD"):
        return pathlib.Path(os.environ["QUORATE_OLD"])
    [path] = cached(f"packages-{commit}", functools.partial(_build, commit)).glob(pattern)
    return path
