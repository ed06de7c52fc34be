"""The programs of `mistakes` under `quorate chaos sweep`.

Each mistake that one failure of a sweep can show is found and named; the others give no finding.
The corrected twins survive everything.
"""
import json
import subprocess
from typing import Any

import pytest

from chaos.programs import HERE, MISTAKES, WRITERS, commands
from harness.command import BINARY

# What each does to the application, and what the advice has to say.
NARROW = {
    "last-batch": ("unprocessed", "only once the results are delivered"),
    "after-txn": ("repeated", "send_offsets_to_transaction()"),
    "file-place": ("unprocessed", "place"),
}
# The failure that each of these needs is one of `quorate chaos run`.
BEYOND = {
    "revocation": "a member that is taken for dead while another one takes its partitions",
}


class Programs:
    """Starts them under a command of `quorate chaos`."""

    def __init__(self, mistake: str) -> None:
        self.known = commands({MISTAKES[mistake][0] if mistake in MISTAKES else "python"})

    def judge(self, command: list[str], mistake: str, kind: str, folder: str) -> Any:
        """Returns what the command prints."""
        if mistake in NARROW:
            language = "python"
            program = [self.known[language][0], str(HERE / "mistakes" / "narrow.py"), mistake, kind,
                       folder]
        else:
            language = MISTAKES[mistake][0]
            program = [*self.known[language], mistake, kind, "2"]
        work = ["--input", "orders", "--results", f"{language}-{mistake}"]
        if mistake in WRITERS:
            work = ["--input", "payments"] if mistake == "reset" else ["--watch", "1"]
        done = subprocess.run([BINARY, "chaos", *command, "-o", "json", *work, "--", *program],
                              capture_output=True, text=True, timeout=900, check=False)
        assert done.stdout, done.stderr[-3000:]
        return json.loads(done.stdout)

    def sweep(self, mistake: str, kind: str) -> tuple[list[Any], bool, str]:
        """Returns the findings, whether all was survived, and a summary."""
        # These two mistakes need a second input in a partition.
        inputs = "5" if mistake in ("last-batch", "own-offset") else "1"
        sweep = self.judge(["sweep", "--inputs", inputs], mistake, kind, "{folder}")
        if "tries" not in sweep:
            return [], False, f"findings without a failure: {sweep['findings']}"
        found = [finding for one in sweep["tries"] for finding in one["findings"]]
        others = [f"{one['moment']}, {one['failure']}: {one['outcome']}" for one in sweep["tries"]
                  if one["outcome"] not in ("survived", "skipped")]
        return found, not others, "; ".join([f"{sweep['summary']} in {sweep['took_ms'] // 1000} s",
                                             *others[:4]])


def is_named(mistake: str, findings: list[Any]) -> bool:
    harm, advice = NARROW.get(mistake) or MISTAKES[mistake][1:3]
    return any(one["kind"] == harm and advice in one["advice"] for one in findings)


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["wrong", "right"])
@pytest.mark.parametrize("mistake", [*MISTAKES, *NARROW])
def test_sweep(mistake, kind):
    found, survived, summary = Programs(mistake).sweep(mistake, kind)
    if kind == "right":
        assert survived, summary
    else:
        assert not found if mistake in BEYOND else is_named(mistake, found), summary


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["wrong", "right"])
@pytest.mark.parametrize("mistake", ["commit-first", "unflushed", "txn-offsets"])
def test_consumer_protocol(monkeypatch, mistake, kind):
    monkeypatch.setenv("GROUP_PROTOCOL", "consumer")
    test_sweep(mistake, kind)
