"""Real file systems in loop files. Tests get them from the fixture `loop_disk`, and need root."""
import fcntl
import os
import pathlib
import shutil
import struct
import subprocess

# EXT4_IOC_SHUTDOWN and XFS_IOC_GOINGDOWN have the same number and flags.
SHUTDOWN, WITHOUT_JOURNAL_FLUSH = 0x8004587D, 2
LOOP_MAJOR = 7
# A lazy initialization would change the image while a test runs.
MKFS_OPTIONS = {"ext4": ["-b", "4096", "-m", "0", "-O", "has_journal", "-E", "lazy_itable_init=0"],
                "xfs": [], "btrfs": []}


def run(*command: str | os.PathLike[str]) -> None:
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL)


class LoopDisk:
    """A file system of one kind of MKFS_OPTIONS, mounted at `directory`, whose files it takes over.

    XFS needs at least 300 MB. The image is sparse, so only written blocks take space.
    """

    env = None  # A server needs no preloaded library, unlike on a StrictDisk.

    def __init__(self, directory: str | os.PathLike[str], kind: str, megabytes: int = 1024,
                 image: pathlib.Path | None = None) -> None:
        self.directory = pathlib.Path(directory)
        self.image = image or pathlib.Path(f"{directory}.{kind}")
        with open(self.image, "wb") as file:
            file.truncate(megabytes << 20)
        run(f"mkfs.{kind}", "-q", *MKFS_OPTIONS[kind], self.image)
        self.directory.mkdir(parents=True, exist_ok=True)
        before = self.directory.rename(f"{directory}.before")
        self.directory.mkdir()
        self.mount()
        shutil.rmtree(self.directory / "lost+found", ignore_errors=True)
        shutil.copytree(before, self.directory, dirs_exist_ok=True)
        shutil.rmtree(before)
        run("sync", "--file-system", self.directory)

    def mount(self) -> None:
        run("mount", "-o", "loop", self.image, self.directory)

    def unmount(self) -> None:
        """Writes the dirty pages and drops all pages. REQUIRES: no process uses the disk."""
        if self.directory.is_mount():
            run("umount", self.directory)

    def free_bytes(self) -> int:
        return shutil.disk_usage(self.directory).free

    def lose_power(self) -> None:
        """Drops dirty pages and the uncommitted journal. REQUIRES: ext4 or XFS; a dead server."""
        root = os.open(self.directory, os.O_RDONLY)
        try:
            # The ioctl stops whichever file system has the directory.
            if not self.directory.is_mount() or os.major(os.fstat(root).st_dev) != LOOP_MAJOR:
                raise RuntimeError(f"no loop device is mounted at {self.directory}")
            fcntl.ioctl(root, SHUTDOWN, struct.pack("I", WITHOUT_JOURNAL_FLUSH))
        finally:
            os.close(root)
        run("umount", self.directory)
        self.mount()
