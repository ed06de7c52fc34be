"""The architecture that is packaged, and how this machine builds and runs its programs."""
import os
import subprocess
from dataclasses import dataclass
from functools import cache
from pathlib import Path

# Debian's and OCI's name of each architecture, by the kernel's.
ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}


@dataclass(frozen=True)
class Target:
    """An architecture, with the Debian packages that were built for it."""

    machine: str  # a key of ARCHITECTURES
    root: Path  # below which the packages are unpacked

    @property
    def architecture(self) -> str:
        return ARCHITECTURES[self.machine]

    @property
    def is_native(self) -> bool:
        return self.root == Path("/")

    @property
    def libraries(self) -> Path:
        return self.root / f"usr/lib/{self.machine}-linux-gnu"

    @property
    def emulator(self) -> list[str]:
        """The words to put before a command of this architecture."""
        return [] if self.is_native else [f"qemu-{self.machine}-static", "-L", str(self.root)]

    def tool(self, name: str) -> str:
        return f"{self.machine}-linux-gnu-{name}"


@cache
def target_of(machine: str = os.uname().machine) -> Target:
    """Installs the cross compiler and its libraries if `machine` is not this one's."""
    if machine not in ARCHITECTURES:
        raise SystemExit(f"error: Quorate supports x86-64 and ARM64, not {machine}")
    if machine == os.uname().machine:
        return Target(machine, Path("/"))
    if machine != "aarch64":
        raise SystemExit("error: packages for x86-64 can only be built on an x86-64 machine")
    setup = subprocess.run([Path(__file__).resolve().parents[2] / "bazel/arm64/setup"], text=True,
                           stdout=subprocess.PIPE)
    if setup.returncode != 0:
        raise SystemExit("error: bazel/arm64/setup failed")
    return Target(machine, Path(setup.stdout.strip()))
