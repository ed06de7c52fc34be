"""Generates the command reference from the binary's help."""
import re
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

from harness.command import BINARY, ROOT
from packager.help_text import INDENT, Command, read

PAGE = ROOT / "docs/commands.md"
INTRODUCTION = """# Command reference

This page is generated from `quorate COMMAND --help` by `tests/docs/update`. Do not edit it.
`quorate help COMMAND` prints the same help.

| To | Use |
|---|---|
| Choose brokers (default: `localhost:9092`) | `--bootstrap-server` or `QUORATE_BOOTSTRAP_SERVER` |
| Load client settings and credentials | `--command-config FILE` or `QUORATE_COMMAND_CONFIG` |
| Preview a change and its risks | `--dry-run`, on most commands that change something |
| Print JSON | `-o json` |
| Check a command line without running it | `quorate --check-usage COMMAND...` |

A command that completes without some broker, partition or group names it and exits with 5, unless
it has findings (4) or fails. Most also have a `missing` array in JSON. Topics and groups that you
may not describe are omitted without notice. The `kafka-*` names keep Kafka's exit codes.
"""
OPTION = re.compile(rf"^  -.*\n(?: {{{INDENT}}}.*\n)*", re.M)
LONG_FLAG = re.compile(r"--[\w.-]+")
COMMON_USES_MIN = 20  # An option with the same help in this many commands is explained once.


def section(command: Command, common: list[str]) -> str:
    summary, _, text = command.said.partition("\n\n")
    summary = " ".join(summary.split())
    flags = [f"`{LONG_FLAG.findall(option)[0]}`" for option in OPTION.findall(text)
             if option in common and "--help" not in option]
    text = OPTION.sub(lambda option: "" if option[0] in common else option[0], text)
    text = re.sub(r"^.*[Oo]ptions:\n(?! )\n?| +$", "", text, flags=re.M).strip()
    level = "#" * max(2, len(command.name.split()))
    shared = f"\n[Common options](#common-options): {', '.join(flags)}.\n" if flags else ""
    return f"{level} {command.name}\n\n{summary.rstrip('.')}.\n\n```text\n{text}\n```\n{shared}"


def render(root: Command) -> str:
    uses = Counter(option for command in root.all() for option in OPTION.findall(command.said))
    common = [option for option, count in uses.items() if count >= COMMON_USES_MIN]
    contents = "".join(f"| [`{command.name}`](#{command.name.replace(' ', '-')}) "
                       f"| {command.explanation} |\n" for command in root.below)
    return "\n".join([INTRODUCTION, f"| Command | Purpose |\n|---|---|\n{contents}",
                      f"## Common options\n\n```text\n{''.join(common)}```\n",
                      *(section(command, common) for command in root.all())])


def check(path: Path, root: Command) -> Iterator[str]:
    if not path.exists() or path.read_text() != render(root):
        yield "the page differs from the binary's help; run tests/docs/update"


if __name__ == "__main__":
    PAGE.write_text(render(read(Path(BINARY))))
