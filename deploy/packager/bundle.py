"""The binary with all that it needs of a system, in one folder that runs anywhere.

bin/quorate, the launcher, has the C library's own loader start lib/quorate: an older C library on
the machine does not matter, nor where the folder lies.
"""
import re
import shutil
from pathlib import Path

from packager import licences
from packager.build import Build, run


def libraries_of(binary: Path) -> list[Path]:
    """The shared libraries that `binary` loads, the loader too, by the names it looks for."""
    said = run("ldd", binary)
    if "not found" in said:
        raise SystemExit(f"error: libraries of {binary} are missing:\n{said}")
    return [Path(path) for path in re.findall(r"(/\S+) \(0x", said)]


def write(build: Build, folder: Path) -> None:
    """Writes bin/ and lib/ below `folder`, and the licences of what is in them."""
    libraries = libraries_of(build.binary)
    # OpenSSL loads this one only for keystores of old versions of Java: ldd does not see it.
    [crypto] = [library for library in libraries if library.name.startswith("libcrypto.")]
    libraries.append(crypto.resolve().parent / "ossl-modules/legacy.so")
    (folder / "bin").mkdir(parents=True)
    (folder / "lib").mkdir()
    shutil.copy(build.launcher, folder / "bin/quorate")
    shutil.copy(build.binary, folder / "lib/quorate")
    for library in libraries:
        shutil.copy(library, folder / "lib" / library.name)
    licences.write(folder / "share/doc/quorate", libraries)
