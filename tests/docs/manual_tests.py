"""Tests the manual: its links, its shell examples and the generated command reference.

In README.md and docs/, the language of a code block says how it is tested:
  sh    A page's blocks run in order in one `bash -e`, in an empty directory, with `quorate` and
        the kafka-* names on PATH and a fresh `quorate quickstart` cluster on its default ports.
        They run as you, so they must not touch files outside that directory.
  bash  The block cannot run there (it needs root, Docker or other hosts). Its syntax is checked,
        and its quorate commands and flags are compared with the help.
  text  The block is output, and is not tested.
In other Markdown files, `sh` blocks are checked like `bash` blocks.
"""
import subprocess
from pathlib import Path

import pytest

from docs import examples, links, planted_faults, reference, usage
from docs.markdown_page import Page
from harness import command
from harness.command import ROOT
from packager import help_text

BINARY = Path(command.BINARY).resolve()


def files_with(pattern: str, *pathspecs: str) -> list[Path]:
    names = subprocess.check_output(["git", "grep", "-lI", "--untracked", pattern, "--",
                                     *pathspecs], cwd=ROOT, text=True)
    return [ROOT / name for name in names.splitlines()]


PAGES = [Page(path) for path in files_with(".", "*.md")]


def each_page(condition):
    return pytest.mark.parametrize("page", list(filter(condition, PAGES)),
                                   ids=lambda page: str(page.path.relative_to(ROOT)))


@pytest.fixture(scope="module")
def commands():
    return help_text.read(BINARY)


def has_none(problems):
    assert not (text := "\n".join(problems)), text


@each_page(lambda page: True)
def test_links(page):
    has_none(links.check_page(page))


@each_page(lambda page: page.blocks_in("sh", "bash"))
def test_usage(page, commands):
    has_none(usage.check(page, commands))


@each_page(lambda page: page.blocks_in("sh") and (page.path.parent.name == "docs"
                                                  or page.path == ROOT / "README.md"))
def test_examples(page):
    has_none(examples.check(page, BINARY))


def test_reference(commands):
    has_none(reference.check(reference.PAGE, commands))


def test_pages_named_in_sources():
    has_none(links.check_sources(
        ROOT, files_with(r"\.md\b", ":!*.md", ":!tests/compat/cases", ":!tests/docs")))


def test_planted_faults_are_found(commands):
    has_none(f"{fault.name}: {problem}" for fault in planted_faults.faults(BINARY, commands)
             for problem in fault.check())
