"""The licences of Quorate and of the distribution's libraries that a package has in it."""
import re
import shutil
import subprocess
from itertools import chain
from pathlib import Path

from packager.build import ROOT, run
from packager.target import Target

# Compiled into the binaries themselves, as archives and headers, beside the compiler's own parts.
COMPILED_IN = ["libabsl-dev", "libbsd-dev", "libc-ares-dev", "libc6-dev", "libcli11-dev",
               "libedit-dev", "libgrpc++-dev", "libgrpc-dev", "libhttp-parser-dev", "libmd-dev",
               "libncurses-dev", "libpcre2-dev", "libprotobuf-dev", "libre2-dev", "librocksdb-dev",
               "libtomlplusplus-dev", "nlohmann-json3-dev"]
COMPILERS_PARTS = ["libgcc.a", "libstdc++.a"]
COMMON = Path("/usr/share/common-licenses")
NOTE = """\
This copy of Quorate comes with parts of the Debian packages below, unchanged. The authors and
licences of each follow; licence texts that they refer to are in the folder licences beside this
file. `apt-get source PACKAGE=VERSION` gives the source of each.
"""


def dpkg_query(target: Target) -> list[str]:
    return ["dpkg-query", f"--admindir={target.root / 'var/lib/dpkg'}"]


def packages_of(files: list[Path], target: Target) -> set[str]:
    """The distribution's packages that `files` came with."""
    # dpkg knows a file by where it was installed: in /lib, which may be a link to /usr/lib.
    real = {file: file.resolve().relative_to(target.root).parts for file in files}
    names = {file: [Path("/", *parts), Path("/", *parts[1:])] for file, parts in real.items()}
    said = subprocess.run([*dpkg_query(target), "-S", *chain(*names.values())], text=True,
                          capture_output=True).stdout  # fails, as it knows one of the names only
    owners = {Path(name): package.partition(":")[0]
              for package, name in re.findall(r"^(\S+): (.*)$", said, re.M)}
    for file, known_as in names.items():
        if not any(name in owners for name in known_as):
            raise SystemExit(f"error: no package has {file}: whose licence is it under?")
    return set(owners.values())


def write(folder: Path, libraries: list[Path], target: Target) -> None:
    """Writes `copyright`, for what is compiled in and for `libraries`, and the texts it needs."""
    (folder / "licences").mkdir(parents=True)
    version = run(target.tool("g++"), "-dumpversion").strip()
    compiler = target.root / f"usr/lib/gcc/{target.machine}-linux-gnu/{version}"
    parts = [compiler / name for name in COMPILERS_PARTS]
    packages = {*COMPILED_IN, *packages_of([*parts, *libraries], target)}
    own = ROOT / "LICENSE"
    texts = [own.read_text()] if own.exists() else []
    texts.append(NOTE)
    covered: dict[str, str] = {}  # Packages from one source share their text.
    for line in sorted(set(run(*dpkg_query(target), "-W", "-f=${Package} ${Version}\n",
                               *packages).splitlines())):
        document = target.root / f"usr/share/doc/{line.split()[0]}/copyright"
        text = document.read_text(errors="replace")
        covered[text] = covered.get(text, "") + line + "\n"
    for text, lines in covered.items():
        texts.append(f"{'=' * 80}\n{lines}{'=' * 80}\n{text}")
        for name in re.findall(rf"{COMMON}/([\w.-]*\w)", text):
            shutil.copyfile(COMMON / name, folder / "licences" / name)
    (folder / "copyright").write_text("\n".join(texts))
