"""A manual page for each command, by help2man."""
import tempfile
from pathlib import Path

from packager.build import Build, run
from packager.help_text import Command


def write(build: Build, command: Command, share: Path) -> None:
    pages = share / "man/man1"
    pages.mkdir(parents=True)
    with tempfile.TemporaryDirectory(prefix="quorate-manuals-") as work:
        for each in command.all():
            # help2man names a page after the program that it asks.
            program = Path(work, each.name.replace(" ", "-"))
            Path(work, "help").write_text(each.said)
            program.write_text('#!/bin/sh\nexec cat "${0%/*}/help"\n')
            program.chmod(0o755)
            page = run("env", f"SOURCE_DATE_EPOCH={build.time}", "help2man", "--no-info",
                       f"--name={each.explanation}", "--manual=Quorate",
                       f"--version-string={build.version}", program)
            # Examples are lines of their own.
            page = page.replace(".SH EXAMPLES\n.IP\n", ".SH EXAMPLES\n.nf\n")
            (pages / f"{program.name}.1").write_text(page)
