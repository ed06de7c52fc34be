"""Puts the binary into the wheel: the folder $QUORATE_BUNDLE, as deploy/package gives it; else, as
for `pip install git+URL`, one that is built here and now."""
import os
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

DEPLOY = Path(__file__).resolve().parent.parent


def build_bundle(folder: Path) -> Path:
    """Builds the binary with what this machine has; says what is missing, if anything is."""
    if subprocess.run([DEPLOY.parent / "bazel/setup", "--no-install"]).returncode != 0:
        raise SystemExit(1)
    sys.path.insert(0, str(DEPLOY))
    from packager import build, bundle

    # Nothing of the build stays, but for the objects that it shares with later ones (bazel/setup).
    bazel = ["bazel", f"--output_user_root={folder / 'bazel'}"]
    try:
        bundle.write(build.build(folder, bazel=bazel), folder / "bundle")
    finally:
        subprocess.run([*bazel, "clean", "--expunge"], cwd=DEPLOY)
    return folder / "bundle"


class BundleHook(BuildHookInterface[Any]):
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        given = os.environ.get("QUORATE_BUNDLE")
        if given is None:
            self.work = tempfile.TemporaryDirectory(prefix="quorate-wheel-")
            given = str(build_bundle(Path(self.work.name)))
        build_data["force_include"][given] = "quorate/bundle"
        # Any Python and any C library: the binary brings its own.
        machine = os.environ.get("QUORATE_BUNDLE_MACHINE", os.uname().machine)
        build_data["tag"] = f"py3-none-manylinux_2_17_{machine}.musllinux_1_1_{machine}"
        build_data["pure_python"] = False
