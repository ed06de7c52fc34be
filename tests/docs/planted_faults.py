"""Self-tests: each check accepts a correct page, and rejects it once a fault is planted."""
import tempfile
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

from docs import examples, links, reference, usage
from docs.markdown_page import Page
from packager.help_text import Command

LINKS = "# A `b`, c\n# D\n# D\n[1](page.md#a-b-c) [2](#d-1) `[3](code)`\n```text\n# E\n```\n"
COMMANDS = """```bash
systemctl enable quorate --now  # it's a service
sudo -u quorate quorate topic create "$(date)" \\
  --partitions=3 | grep --quiet x
eval "$(quorate cluster up --keep)"
quorate cluster id
cat <<END
quorate is not called here
END
A=b quorate chaos run -- ./application --its-flag
```
"""
EXAMPLE = """```sh
topic=orders
quorate topic create $topic -r 3
```
```bash
false
```
1. An indented block:
   ```sh
   kafka-topics.sh --create --topic $topic --if-not-exists
   true
   ```
"""


@dataclass(frozen=True)
class Fault:
    """Replacing `correct` by `wrong` in `text` makes `checker` report `expected`."""

    name: str
    checker: Callable[[Page], Iterator[str]]
    text: str
    correct: str
    wrong: str
    expected: str

    def problems_of(self, text: str) -> list[str]:
        with tempfile.TemporaryDirectory() as directory:
            path = Path(directory, "docs/page.md")
            path.parent.mkdir()
            path.write_text(text)
            return list(self.checker(Page(path)))

    def check(self) -> Iterator[str]:
        yield from self.problems_of(self.text)
        problems = self.problems_of(self.text.replace(self.correct, self.wrong))
        if len(problems) != 1 or self.expected not in problems[0]:
            yield f"expected one problem with {self.expected!r}, got {problems}"


def faults(binary: Path, root: Command) -> list[Fault]:
    def as_source(page: Page) -> Iterator[str]:
        return links.check_sources(page.path.parents[1], [page.path])

    def commands(page: Page) -> Iterator[str]:
        return usage.check(page, root)

    return [
        Fault("missing file", links.check_page, LINKS, "page.md", "gone.md", "no such file"),
        Fault("missing anchor", links.check_page, LINKS, "#d-1", "#e", "line 4: #e"),
        Fault("page in a message", as_source, '"see page.md."', "page", "gone", "gone.md"),
        Fault("anchor in an alert", as_source, "# A\nrunbook: docs/page.md#a", "#a", "#b", "#b"),
        Fault("syntax", commands, COMMANDS, "| grep", "| | grep", "syntax error"),
        Fault("command", commands, COMMANDS, "chaos", "havoc", "no command havoc"),
        Fault("subcommand", commands, COMMANDS, "create", "make", "no command make"),
        Fault("flag", commands, COMMANDS, "--partitions", "--shards", "no flag --shards"),
        Fault("flag in a substitution", commands, COMMANDS, "--keep", "-k", "no flag -k"),
        Fault("failing example", lambda page: examples.check(page, binary), EXAMPLE,
              " --if-not-exists", "", "line 10: kafka-topics.sh"),
        Fault("stale reference", lambda page: reference.check(page.path, root),
              reference.render(root), "--partitions", "--shards", "update"),
    ]
