"""The tarball: one folder that runs on any Linux of the platform."""
import gzip
import shutil
import tarfile
from functools import cache
from pathlib import Path

from packager.build import Build


def write_tree(tree: Path, name: str, time: int, path: Path) -> None:
    """Packs `tree` as `name`; the same files give the same bytes, whoever packs them and when."""

    def anonymous(entry: tarfile.TarInfo) -> tarfile.TarInfo:
        entry.uid = entry.gid = 0
        entry.uname = entry.gname = "root"
        entry.mtime = time
        entry.mode = 0o755 if entry.isdir() or entry.mode & 0o100 else 0o644
        return entry

    with (path.open("wb") as file, gzip.GzipFile("", "wb", 6, file, mtime=time) as packed,
          tarfile.open(fileobj=packed, mode="w", format=tarfile.GNU_FORMAT) as archive):
        archive.add(tree, name, filter=anonymous)  # in the order of the names


@cache
def pack(build: Build, bundle: Path) -> Path:
    """Beside the bundle: the image is made from it too."""
    path = bundle.parent / f"{build.platform_name}.tar.gz"
    write_tree(bundle, build.name, build.time, path)
    return path


def write(build: Build, bundle: Path, output: Path) -> Path:
    return Path(shutil.copy(pack(build, bundle), output))
