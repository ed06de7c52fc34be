"""Joins C++ source files into one translation unit.

usage: combine.py OUTPUT SOURCE...

A `#line` directive precedes each file, so diagnostics and `__FILE__` name the original. The
anonymous namespace of a test file gets a namespace of its own inside it, so test files may reuse
each other's names. Other files need distinct local names (tidy rule `local_names`).
"""
import sys


def isolated(text: str, namespace: str) -> str:
    """Returns `text` with its anonymous namespaces wrapped; every line keeps its number."""
    replacements = {"namespace {": f"namespace {{ namespace {namespace} {{",
                    "}  // namespace": "}}"}
    return "\n".join(replacements.get(line, line) for line in text.split("\n"))


def combined(paths: list[str]) -> str:
    """Returns the text of the translation unit."""
    parts = []
    for number, path in enumerate(paths):
        with open(path, encoding="utf-8") as source:
            text = source.read()
        if path.endswith("_test.cc"):
            text = isolated(text, f"file{number}")
        parts.append(f'#line 1 "{path}"\n{text}\n')
    return "".join(parts)


if __name__ == "__main__":
    with open(sys.argv[1], "w", encoding="utf-8") as output:
        output.write(combined(sys.argv[2:]))
