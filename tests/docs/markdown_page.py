"""Splits a Markdown page into its code blocks, links and anchors."""
import re
import textwrap
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

FENCED = re.compile(r"^ *```(\w*)[^\n]*\n(.*?)^ *```$", re.M | re.S)
LINK = re.compile(r"\]\(([^)\s]+)[^)]*\)|^\[[^\]]+\]: +(\S+)|\b(?:href|src)=\"([^\"]+)\"", re.M)


def line_of(match: re.Match[str]) -> int:
    return match.string.count("\n", 0, match.start()) + 1


def blank(match: re.Match[str]) -> str:
    """Returns a replacement that keeps the line numbers of the remaining text."""
    return "\n" * match[0].count("\n")


@dataclass(frozen=True)
class Block:
    """A fenced code block; `line` is that of its opening fence."""

    language: str
    line: int
    code: str


class Page:
    """One Markdown file."""

    def __init__(self, path: Path) -> None:
        self.path = path
        text = path.read_text()
        self.blocks = [Block(found[1], line_of(found), textwrap.dedent(found[2]))
                       for found in FENCED.finditer(text)]
        self.prose = FENCED.sub(blank, text)

    def blocks_in(self, *languages: str) -> list[Block]:
        return [block for block in self.blocks if block.language in languages]

    def links(self) -> Iterator[tuple[int, str]]:
        """Yields the line and the target of each link and image."""
        for found in LINK.finditer(re.sub(r"`[^`]*`", blank, self.prose)):
            yield line_of(found), found[1] or found[2] or found[3]

    def anchors(self) -> set[str]:
        """Returns the explicit anchors, and those that GitHub derives from the headings."""
        anchors = set(re.findall(r"<a (?:id|name)=\"([^\"]+)\"", self.prose))
        slugs: list[str] = []
        for heading in re.findall(r"^#+ +(.*?) *$", self.prose, re.M):
            slug = re.sub(r"\]\([^)]*\)|[^\w -]", "", heading.lower()).replace(" ", "-")
            anchors.add(f"{slug}-{slugs.count(slug)}" if slug in slugs else slug)
            slugs.append(slug)
        return anchors
