"""The wheel: the Python package of deploy/python, with the bundle in it."""
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from packager.build import ROOT, Build


def write(build: Build, bundle: Path, output: Path) -> Path:
    with tempfile.TemporaryDirectory(prefix="quorate-wheel-") as work:
        subprocess.run(
            [sys.executable, "-m", "hatchling", "build", "-t", "wheel", "-d", work],
            cwd=ROOT / "deploy/python", stderr=subprocess.DEVNULL, check=True,
            env={**os.environ, "QUORATE_BUNDLE": str(bundle), "SOURCE_DATE_EPOCH": str(build.time),
                 "QUORATE_BUNDLE_MACHINE": build.target.machine})
        made, = Path(work).glob("*.whl")
        return Path(shutil.copy(made, output))
