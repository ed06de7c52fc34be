"""The binary with all that it needs of a system, in one folder that runs anywhere.

bin/quorate, the launcher, has the C library's own loader start lib/quorate: an older C library on
the machine does not matter, nor where the folder lies.
"""
import re
import shutil
from pathlib import Path

from packager import licences
from packager.build import Build, run
from packager.target import Target

# What the binary loads on demand (base/shared_library.h), and OpenSSL for old keystores.
ON_DEMAND = ["libcjose.so.0", "libcurl.so.4", "libgssapi_krb5.so.2", "ossl-modules/legacy.so"]
# librdkafka's Kerberos support. client/blocking/sasl_plugins.cc looks for it in lib/quorate-sasl2.
SASL_PLUGIN = "sasl2/libgssapiv2.so"


def with_dependencies(files: list[Path], target: Target) -> list[Path]:
    """`files`, followed by the shared libraries that they load, the loader included."""
    found = list(files)
    for file in found:  # which grows
        dynamic = run(target.tool("readelf"), "--dynamic", file)
        for name in re.findall(r"\(NEEDED\).*\[(.*)\]", dynamic):
            library = target.libraries / name
            if not library.exists():
                raise SystemExit(f"error: {file} needs {library}, which is missing")
            if library not in found:
                found.append(library)
    return found


def write(build: Build, folder: Path) -> None:
    """Writes bin/ and lib/ below `folder`, and the licences of what is in them."""
    system = build.target.libraries
    _, _, *libraries = with_dependencies(
        [build.binary, system / SASL_PLUGIN, *(system / name for name in ON_DEMAND)], build.target)
    (folder / "bin").mkdir(parents=True)
    (folder / "lib/quorate-sasl2").mkdir(parents=True)
    shutil.copy(system / SASL_PLUGIN, folder / "lib/quorate-sasl2")
    shutil.copy(build.launcher, folder / "bin/quorate")
    shutil.copy(build.binary, folder / "lib/quorate")
    for library in libraries:
        shutil.copy(library, folder / "lib" / library.name)
    licences.write(folder / "share/doc/quorate", [*libraries, system / SASL_PLUGIN], build.target)
