"""Programs with one classic mistake each, and their corrected twins, under `quorate chaos run`.

Each mistake is found and named, and nothing else is.
"""
import json
import subprocess

import pytest

from chaos.programs import HERE, MISTAKES, WRITERS, commands
from harness.command import BINARY


def judge(mistakes, known, kind, report):
    """Runs all at once; returns the findings and what was said besides."""
    programs = []
    for mistake in mistakes:
        language, _, _, count = MISTAKES[mistake]
        programs += [" ".join([*known[language], mistake, kind, str(number)])
                     for number in range(1, count + 1)]
    results = [f"{MISTAKES[mistake][0]}-{mistake}"
               for mistake in mistakes if mistake not in WRITERS]
    work = ["--input", "orders", "--results", ",".join(results)] if results else []
    # One that ends is started again, as a supervisor would; all end with this shell.
    script = ("trap 'kill 0' TERM; "
              "for one in \"$@\"; do (while :; do $one; sleep 1; done) & done; wait")
    with subprocess.Popen(
            [BINARY, "chaos", "run", "-o", "json", "--minutes", "2",
             "--shrink-minutes", "0", "--plan", HERE / "plan", "--report", report, *work,
             "--", "bash", "-c", script, "programs", *programs],
            stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as running:
        try:
            out, said = running.communicate(timeout=520)
        finally:
            running.terminate()  # it ends the programs
    assert out, said[-3000:]
    verdict = json.loads(out)
    for finding in verdict["findings"]:
        print(f"  {finding['kind']}: {finding['text']}")
        print(f"    {finding['advice'] or 'right settings'}")
    return verdict["findings"]


def belongs(finding, mistake):
    """Whether the finding is about this program."""
    return finding["client"].startswith(f"{MISTAKES[mistake][0]}-{mistake}")


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["wrong", "right"])
def test_only_the_mistakes_are_named(tmp_path, short, kind):
    mistakes = ["idempotence", "swallowed", "own-offset"] if short else list(MISTAKES)
    found = judge(mistakes, commands({MISTAKES[one][0] for one in mistakes}), kind,
                  tmp_path / "report.html")
    for mistake in mistakes:
        _, harm, advice, _ = MISTAKES[mistake]
        said = [(one["kind"], one["advice"]) for one in found if belongs(one, mistake)]
        is_named = any(what == harm and advice in text for what, text in said)
        assert is_named if kind == "wrong" else not said, (mistake, said)
