"""The commands and flags of the last release (flags.txt) still exist."""
import functools
import pathlib
import re

from harness.command import BINARY, run


@functools.cache
def offered_by(*command):
    """The flags and subcommands that the command's help lists."""
    text = run([BINARY, *command, "--help"]).decode()
    return {name for names in re.findall(r"^  ((?:\S+, )*\S+)", text, re.M)
            for name in re.findall(r"[\w.-]+", names)}


def test_released_commands_and_flags_remain():
    released = pathlib.Path(__file__).with_name("flags.txt").read_text().splitlines()
    assert len(released) > 1000
    assert [line for line in released
            if line.split()[-1] not in offered_by(*line.split()[:-1])] == []


def test_the_version_begins_as_scripts_expect():
    assert re.fullmatch(r"4\.\d+\.\d+ \(quorate \d+\.\d+\.\d+\) metadata level \d+"
                        r"(, commit [0-9a-f]{8,})?\n", run([BINARY, "--version"]).decode())
