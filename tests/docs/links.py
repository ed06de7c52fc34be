"""Checks the links of Markdown pages, and the pages that source files and alert rules name."""
import re
from collections.abc import Iterator
from pathlib import Path

from docs.markdown_page import Page, line_of

MENTION = re.compile(r"(?<![\w./*{}-])(?:/usr/share/doc/quorate/)?"
                     r"([\w.][\w./-]*\.md\b(?:#[\w-]+)?)")


def problem_with(file: Path, anchor: str) -> str | None:
    if not file.exists():
        return "no such file"
    if anchor and file.suffix == ".md" and anchor not in Page(file).anchors():
        return "no such anchor"
    return None


def check_page(page: Page) -> Iterator[str]:
    """Yields each broken link. Links to other sites are not followed."""
    for line, target in page.links():
        if re.match(r"[a-z]+:", target):
            continue
        name, _, anchor = target.partition("#")
        if problem := problem_with(page.path.parent / name if name else page.path, anchor):
            yield f"line {line}: {target}: {problem}"


def check_sources(root: Path, sources: list[Path]) -> Iterator[str]:
    """Yields each named page that is neither in docs/ nor relative to a parent of the source."""
    for source in sources:
        relative = source.relative_to(root)
        bases = [root / "docs", *(root / parent for parent in relative.parents)]
        for found in MENTION.finditer(source.read_text()):
            name, _, anchor = found[1].partition("#")
            if all(problem_with(base / name, anchor) for base in bases):
                yield f"{relative}:{line_of(found)}: {found[1]}: no such page or anchor"
