"""What the binary's own help says of its commands; cli/terminal/help_page.h has the layout."""
import re
import subprocess
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

INDENT = 28  # of the explanations
ENTRY = re.compile(r"^  \S.*\n(?:    .*\n)*", re.M)


@dataclass(frozen=True)
class Command:
    name: str  # as quorate topic create
    explanation: str  # in a line
    said: str  # by its --help
    below: list["Command"]

    def section(self, heading: str) -> Iterator[tuple[str, str]]:
        """The names and explanations below each heading that matches the pattern `heading`."""
        for entries in re.findall(rf"^(?:{heading}):\n((?:  .*\n)+)", self.said, re.M):
            for entry in ENTRY.findall(entries):
                # An explanation stands behind its names, or below them if they are long.
                names, *explanation = re.split(rf"(?<=\S)  +|\n {{{INDENT}}}", entry.strip())
                yield " ".join(names.split()), " ".join(explanation)

    def all(self) -> Iterator["Command"]:
        yield self
        for command in self.below:
            yield from command.all()


def read(binary: Path, name: str = "quorate", explanation: str = "",
         emulator: Sequence[str] = ()) -> Command:
    """The command `name` of the binary, with all below it."""
    said = subprocess.run([*emulator, binary, *name.split()[1:], "--help"], check=True, text=True,
                          stdout=subprocess.PIPE).stdout
    summary = " ".join(said.partition("\n\n")[0].split())
    command = Command(name, explanation or summary.partition(": ")[2], said, [])
    for names, text in command.section("Commands.*"):
        word = names.split(",")[0]  # Aliases follow the name.
        command.below.append(read(binary, f"{name} {word}", text, emulator))
    return command
