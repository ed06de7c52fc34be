"""One line for each step that was tried with a client, and how many there were of each kind."""

import time
from collections.abc import Callable
from typing import Any

from harness.command import NotApplicable, Result
from harness.wait import reject_always_true


class Report:
    """Prints a line a step and keeps the totals."""

    def __init__(self) -> None:
        self.rows: list[dict[str, Any]] = []

    def add(self, outcome: str, client: str, step: str, seconds: float = 0.0,
            reason: object = "") -> None:
        """Prints and keeps one line; outcome is PASS, FAIL, SKIP or N/A."""
        reason = " ".join(str(reason).split())
        self.rows.append({"outcome": outcome, "client": client, "step": step,
                          "seconds": round(seconds, 3), "reason": reason})
        what = f"{client} {step}".strip()
        line = f"{outcome} {what} {seconds:.2f}s" if outcome == "PASS" else f"{outcome} {what}"
        print(f"{line}: {reason}" if reason else line, flush=True)

    def count(self, outcome: str) -> int:
        """Returns how many lines have this outcome."""
        return sum(row["outcome"] == outcome for row in self.rows)

    def step(self, client: str, name: str, work: Callable[[], object]) -> bool:
        """Runs one step and reports it; returns whether it passed."""
        start = time.monotonic()
        try:
            note = work()
            assert note is not False, "the step returned False"
            assert note or not isinstance(note, Result), note
            reject_always_true(note)
            self.add("PASS", client, name, time.monotonic() - start, note or "")
            return True
        except NotApplicable as reason:
            self.add("N/A", client, name, reason=reason)
        except Exception as reason:  # pylint: disable=broad-except
            # Whatever a client's answer made go wrong is that step's failure, not the run's.
            self.add("FAIL", client, name, reason=f"{type(reason).__name__}: {reason}")
        return False

    def end(self, name: str) -> int:
        """Prints the totals; returns the exit code."""
        print(f"{name}: {self.count('PASS')} passed, {self.count('FAIL')} failed, "
              f"{self.count('SKIP')} skipped")
        return 1 if self.count("FAIL") else 0


class Steps(Report):
    """The steps of one test, which ends at the first that fails."""

    def add(self, outcome: str, *arguments: Any, **options: Any) -> None:
        super().add(outcome, *arguments, **options)
        assert outcome in ("PASS", "N/A"), "{client} {step}: {reason}".format(**self.rows[-1])
