"""The help pages, and the commands `help`, `version` and `completion`."""
import fcntl
import os
import pty
import re
import struct
import subprocess
import termios

from harness.command import BINARY, quorate


def on_terminal(columns, *arguments):
    ours, theirs = pty.openpty()
    fcntl.ioctl(theirs, termios.TIOCSWINSZ, struct.pack("4H", 50, columns, 0, 0))
    with subprocess.Popen([BINARY, *arguments], stdout=theirs), open(ours, "rb", 0) as screen:
        os.close(theirs)
        text = b""
        try:
            while piece := screen.read(65536):
                text += piece
        except OSError:  # Linux reports the end of a terminal as an error.
            pass
    return text.decode().replace("\r", "")


def test_the_first_page_starts_with_the_three_jobs_and_groups_every_command():
    page = quorate("help")[1]
    assert page == quorate("--help")[1]
    before, _, after = page.partition("Usage:")
    assert all(job in before for job in ("quickstart", "chaos run", "metadata log"))
    headings = re.findall(r"^Commands.*", after, re.M)
    assert "Commands:" not in headings and "Kafka's tools" in headings[-1]


def test_help_and_version_are_commands():
    assert quorate("help", "topic", "create") == quorate("topic", "create", "--help")
    assert quorate("version") == quorate("--version")
    code, _, err = quorate("help", "topic", "creat")
    assert code == 2 and "the nearest is create" in err


def test_pages_fit_the_terminal_and_hide_the_syntax_of_the_parser():
    for columns in (60, 80):
        pages = on_terminal(columns, "--help-all")
        assert pages.count("Usage:") > 140
        assert re.findall(r"\b(?:TEXT|U?INT|FLOAT|REQUIRED)\b|Excludes:|Needs:", pages) == []
        prose = re.sub(r"^Examples?\b.*\n(?:  .*\n)+|^ *quorate .*\n", "", pages, flags=re.M)
        assert [line for line in prose.splitlines() if len(line) > columns] == []


def test_bash_completes_commands_flags_and_choices():
    for typed, expected in (("chaos d", "do"), ("topic create --part", "--partitions"),
                            ("chaos do pau", "pause"), ("why -o j", "json")):
        script = f"""source <("$0" completion bash)
                     COMP_WORDS=("$0" {typed}) COMP_CWORD={len(typed.split())}
                     _quorate "$0"; echo "${{COMPREPLY[@]}}" """
        assert subprocess.check_output(["bash", "-c", script, BINARY], text=True) == expected + "\n"
