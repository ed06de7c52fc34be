"""Installs what the tests need below the cache, once. A failed installation is an error."""
import fcntl
import hashlib
import shutil
import subprocess
import sys

from harness.command import CACHE, ROOT
from harness.own_network import outside

_REQUIREMENTS = ROOT / "tests/requirements.txt"
_RATTLER = """import asyncio, os, sys, rattler
async def main():
    await rattler.install(await rattler.solve(
        ["conda-forge"], sys.argv[2:], virtual_packages=rattler.VirtualPackage.detect()),
        sys.argv[1], show_progress=False)
asyncio.run(main())
os._exit(0)"""


class InstallError(Exception):
    """A program is missing, or could not be downloaded or built."""


def online(*argv, **options):
    """Runs a command in the machine's network, and returns its standard output."""
    done = outside(subprocess.run, argv, capture_output=True, text=True, errors="replace",
                   stdin=subprocess.DEVNULL, timeout=3600, **options)
    if done.returncode != 0:
        raise InstallError(f"{argv[0]} exited with {done.returncode}: "
                           f"{done.stdout[-2000:]}{done.stderr[-2000:]}")
    return done.stdout


def program(name, path=None):
    """Returns the path of a program from the distribution."""
    if found := shutil.which(name, path=path):
        return found
    raise InstallError(f"{name} is missing; run: bazel/install tests/packages.txt")


def cached(name, fill, *sources):
    """Returns a directory that `fill` has completed for these contents of the source files."""
    digest = hashlib.sha256(b"".join(file.read_bytes() for file in sources)).hexdigest()[:16]
    directory = CACHE / "tests" / (f"{name}-{digest}" if sources else name)
    directory.parent.mkdir(parents=True, exist_ok=True)
    with open(f"{directory}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (directory / "installed").exists():
            shutil.rmtree(directory, ignore_errors=True)
            directory.mkdir()
            fill(directory)
            (directory / "installed").touch()
    return directory


def python():
    """Returns the interpreter that has tests/requirements.txt."""
    def fill(directory):
        online(sys.executable, "-m", "venv", directory)
        online(directory / "bin/pip", "install", "-q", "-r", _REQUIREMENTS)
    return str(cached("python", fill, _REQUIREMENTS) / "bin/python")


def conda(package, version):
    """Returns the directory with the programs of a package from conda-forge."""
    def fill(directory):
        wanted = directory / "env", f"{package}={version}"
        if shutil.which("micromamba"):
            online("micromamba", "create", "-qy", "--override-channels", "--channel", "conda-forge",
                   "--prefix", *wanted)
        else:
            online(python(), "-c", _RATTLER, *wanted)
    return cached(f"{package}-{version}", fill) / "env/bin"


if __name__ == "__main__":
    print(python())
