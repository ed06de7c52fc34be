"""Chooses the tests of `./check --changed`, by the table in affected.txt."""
import subprocess
from dataclasses import dataclass, field
from pathlib import Path

TESTS = Path(__file__).resolve().parent
COMPILED = (".cc", ".h", ".inc", ".proto", ".bazel", ".bzl")


@dataclass
class Affected:
    """What a change needs."""

    suites: set[str] = field(default_factory=set)
    test_files: set[str] = field(default_factory=set)  # relative to tests/
    unknown: list[str] = field(default_factory=list)  # changed files that the table does not cover


def git(root: Path, *words: str) -> str:
    return subprocess.run(["git", "-C", str(root), *words], check=True, text=True,
                          capture_output=True).stdout


def changed_files(root: Path) -> list[str]:
    """Returns the files with uncommitted or unpushed changes; without an upstream, the former."""
    try:
        base = git(root, "merge-base", "HEAD", "@{upstream}").strip()
    except subprocess.CalledProcessError:
        base = "HEAD"
    names = (git(root, "diff", "--name-only", "--no-renames", "-z", base, "--")
             + git(root, "ls-files", "--others", "--exclude-standard", "-z"))
    return sorted(set(names.split("\0")) - {""})


def read_table() -> dict[str, list[str]]:
    lines = (TESTS / "affected.txt").read_text().splitlines()
    rows = (line.split(":") for line in lines if line and not line.startswith("#"))
    return {prefix: words.split() for prefix, words in rows}


def pytest_files_of(word: str) -> list[str]:
    return [str(path.relative_to(TESTS)) for path in TESTS.glob(f"{word}_tests.py")]


def linters_of(path: str) -> set[str]:
    """A deleted script counts as both kinds, since others may have imported it."""
    if path.endswith((".cc", ".h")):
        return {"tidy", "clang"}
    file = TESTS.parent / path
    first_line = file.read_bytes()[:200].split(b"\n")[0] if file.is_file() else b"#!"
    is_script = path.endswith(".py") or first_line.startswith(b"#!")
    return {"tidy", "python", "shell"} if is_script else {"tidy"}


def affected_by(paths: list[str]) -> Affected:
    table, found = read_table(), Affected()
    for path in paths:
        found.suites |= linters_of(path)
        if path.endswith(COMPILED):
            found.suites.add("unit")  # Bazel repeats only the tests that depend on the file.
        if path.endswith("_test.cc"):
            continue
        if path.endswith(".md"):
            found.suites.add("docs")
        elif path.endswith("_tests.py") and path.startswith("tests/") and "/unit/" not in path:
            found.test_files.update(pytest_files_of(path[len("tests/"):-len("_tests.py")]))
        elif words := [word for prefix in table if path.startswith(prefix)
                       for word in table[prefix]]:
            found.suites.update(word for word in words if "/" not in word)
            found.test_files.update(file for word in words if "/" in word
                                    for file in pytest_files_of(word))
        else:
            found.unknown.append(path)
    return found
