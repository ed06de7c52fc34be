"""What the binary's own help says of its commands."""
import re
import subprocess
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

INDENT = 30  # of the explanations


@dataclass(frozen=True)
class Command:
    name: str  # as quorate topic create
    explanation: str  # in a line
    said: str  # by its --help
    below: list["Command"]

    def section(self, heading: str) -> Iterator[tuple[str, str]]:
        """The names and explanations that stand below `heading`."""
        found = re.search(rf"^{heading}:\n((?:  .*\n)+)", self.said, re.M)
        # An explanation stands behind its name, or below if the name is long.
        for first, below in re.findall(rf"^(  \S.*)\n(?: {{{INDENT}}}(.*)\n)?",
                                       found[1] if found else "", re.M):
            yield (first.strip(), below) if below else (first[:INDENT].strip(), first[INDENT:])

    def all(self) -> Iterator["Command"]:
        yield self
        for command in self.below:
            yield from command.all()


def read(binary: Path, name: str = "quorate", explanation: str = "",
         emulator: Sequence[str] = ()) -> Command:
    """The command `name` of the binary, with all below it."""
    said = subprocess.run([*emulator, binary, *name.split()[1:], "--help"], check=True, text=True,
                          stdout=subprocess.PIPE).stdout
    command = Command(name, explanation or said.splitlines()[0].partition(": ")[2], said, [])
    for names, text in command.section("Subcommands"):
        word = names.split(",")[0]  # Aliases follow the name.
        command.below.append(read(binary, f"{name} {word}", text, emulator))
    return command
