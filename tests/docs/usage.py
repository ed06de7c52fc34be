"""Checks shell blocks without running them: their syntax, and their quorate commands and flags."""
import re
import shlex
import subprocess
from collections.abc import Iterator

from docs.markdown_page import Page
from packager.help_text import Command

HERE_DOCUMENT = re.compile(r"<<-? *['\"]?(\w+)['\"]?([^\n]*)\n.*?^\s*\1$", re.M | re.S)
TOKEN = re.compile(r"""#.*|[\n;&|()]|(?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|[^\s;&|()'"\\])+""")
SUBSTITUTION = re.compile(r"\$\(([^()]*)\)")
PREFIX = re.compile(r"\w+=.*|!|do|else|exec|if|sudo|then|time|until|while")


def simple_commands(code: str) -> Iterator[list[str]]:
    """Yields the words of each command, including those in command substitutions."""
    code = HERE_DOCUMENT.sub(r"\2", code).replace("\\\n", " ")
    for inner in SUBSTITUTION.findall(code):
        yield from simple_commands(inner)
    words: list[str] = []
    for token in TOKEN.findall(SUBSTITUTION.sub("$OUTPUT", code) + "\n"):
        if token in "\n;&|()":
            yield words
            words = []
        elif not token.startswith("#"):
            words += shlex.split(token)


def subcommands(command: Command) -> dict[str, Command]:
    return {below.name.split()[-1]: below for below in command.below}


def quorate_arguments(root: Command, words: list[str]) -> list[str]:
    """Returns the arguments of `quorate`, which is also the name of a user and of a service."""
    for index, word in enumerate(words[:-1]):
        is_first = all(PREFIX.fullmatch(before) for before in words[:index])
        if re.fullmatch(r"([^=]*/)?quorate", word) and (
                is_first or words[index + 1] in subcommands(root)):
            return words[index + 1:]
    return []


def check_arguments(command: Command, arguments: list[str]) -> Iterator[str]:
    if arguments and arguments[0] in subcommands(command):
        yield from check_arguments(subcommands(command)[arguments[0]], arguments[1:])
        return
    needs_subcommand = command.below and not any(command.section("Arguments"))
    if needs_subcommand and arguments and arguments[0][:1].isalpha():
        yield f"`{command.name}` has no command {arguments[0]}"
        return
    flags = {flag for names, _ in command.section("Arguments|.*[Oo]ptions")
             for flag in re.findall(r"(?<!\S)-[\w.-]+", names)}
    for argument in arguments:
        if argument == "--":
            return
        flag = re.match(r"--[^=]+|-[A-Za-z]", argument)
        if flag and flag[0] not in flags:
            yield f"`{command.name}` has no flag {flag[0]}"


def check(page: Page, root: Command) -> Iterator[str]:
    """Yields the problems of the page's `sh` and `bash` blocks."""
    for block in page.blocks_in("sh", "bash"):
        parsed = subprocess.run(["bash", "-n"], input=block.code, text=True, capture_output=True)
        if parsed.stderr:
            yield f"block at line {block.line}: {parsed.stderr.splitlines()[0]}"
            continue
        for words in simple_commands(block.code):
            for problem in check_arguments(root, quorate_arguments(root, words)):
                yield f"block at line {block.line}: {problem}"
