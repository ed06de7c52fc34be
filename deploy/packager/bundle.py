"""The binary with all that it needs of a system, in one folder that runs anywhere.

bin/quorate, the launcher, has the C library's own loader start lib/quorate: an older C library on
the machine does not matter, nor where the folder lies.
"""
import re
import shutil
from pathlib import Path

from packager import licences
from packager.build import Build, run

# What the binary loads on demand (security/login/shared_library.h), so that ldd does not list it.
ON_DEMAND = ["libcjose.so.0", "libcurl.so.4", "libgssapi_krb5.so.2"]
# librdkafka's Kerberos support. client/blocking/sasl_plugins.cc looks for it in lib/quorate-sasl2.
SASL_PLUGIN = "sasl2/libgssapiv2.so"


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
    system = crypto.resolve().parent
    libraries.append(system / "ossl-modules/legacy.so")
    libraries += [system / name for name in ON_DEMAND]
    for name in (*ON_DEMAND, SASL_PLUGIN):
        libraries += libraries_of(system / name)
    libraries = list({library.name: library for library in libraries}.values())
    (folder / "bin").mkdir(parents=True)
    (folder / "lib/quorate-sasl2").mkdir(parents=True)
    shutil.copy(system / SASL_PLUGIN, folder / "lib/quorate-sasl2")
    shutil.copy(build.launcher, folder / "bin/quorate")
    shutil.copy(build.binary, folder / "lib/quorate")
    for library in libraries:
        shutil.copy(library, folder / "lib" / library.name)
    licences.write(folder / "share/doc/quorate", [*libraries, system / SASL_PLUGIN])
