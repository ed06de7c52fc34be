"""Cross-compiles for ARM64, and runs each test in a second pytest under `emulate`.

With ARM64_DIST=DIR, it uses what `deploy/package --arch all` wrote there.
"""
import os
import subprocess
import sys

import pytest

from harness.command import ROOT
from harness.installer import online
from harness.own_network import outside

IS_EMULATED = "ARM64_BIN" in os.environ


def pytest_generate_tests(metafunc):
    if not IS_EMULATED:
        metafunc.fixturenames.append("emulation")


@pytest.fixture(scope="session")
def emulation():
    """The environment of the second pytest."""
    if os.uname().machine != "x86_64":
        pytest.skip("needs an x86-64 machine")
    return {"QEMU_LD_PREFIX": online("bazel/arm64/setup", cwd=ROOT).strip(),
            "ARM64_BIN": online("bazel", "info", "--config=arm64", "bazel-bin", cwd=ROOT).strip()}


@pytest.fixture
def crash_log():
    """An emulated process cannot preload a library of this machine."""


@pytest.fixture
def unit_tests(request, short):
    if IS_EMULATED:
        return os.environ["ARM64_TESTS"].split()
    environment = request.getfixturevalue("emulation")
    targets = "//base:tests" if short else "//base/... + //storage/... + //proto/..."
    environment["ARM64_TESTS"] = online("bazel", "query", f"kind(cc_test, {targets})", cwd=ROOT)
    online("bazel", "build", "--config=arm64", *environment["ARM64_TESTS"].split(), cwd=ROOT)


@pytest.fixture(scope="session")
def dist(request, tmp_path_factory):
    if "ARM64_DIST" in os.environ:
        return os.environ["ARM64_DIST"]
    folder = request.getfixturevalue("emulation")["ARM64_DIST"] = tmp_path_factory.mktemp("dist")
    online(ROOT / "deploy/package", "--arch=all", "--only=deb,tarball,wheel,image", "--output",
           folder)
    return folder


def pytest_pyfunc_call(pyfuncitem):
    if not IS_EMULATED:
        outside(subprocess.run, ["tests/arm64/emulate", sys.executable, "-Pm", "pytest",
                                 f"{pyfuncitem.path}::{pyfuncitem.name}"], cwd=ROOT, check=True,
                env=os.environ | pyfuncitem.funcargs["emulation"])
        return True
