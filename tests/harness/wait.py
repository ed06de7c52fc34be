"""Checks, and the wait for a condition."""
import inspect
import subprocess
import time
from collections.abc import Awaitable, Generator


class CheckFailed(AssertionError):
    """A `check` did not hold. Within `eventually`, that means "not yet"."""


def reject_always_true(value):
    """Catches a forgotten call, `all`, `await` or `returncode`, and a tuple with a message."""
    parts = value if isinstance(value, list | tuple) else ()
    hides_false = (any(part is False for part in parts)
                   and all(isinstance(part, bool | str) for part in parts))
    is_lazy = inspect.isroutine(value) or isinstance(value, Generator | Awaitable | map | filter)
    hides_false |= isinstance(value, subprocess.CompletedProcess) and value.returncode != 0
    if hides_false or is_lazy:
        raise TypeError(f"this condition is always true: {value!r}")


def check(condition, text):
    __tracebackhide__ = True
    if not condition:
        raise CheckFailed(text)
    reject_always_true(condition)
    assert text is not False, "the arguments of `check` are swapped"
    return True


def eventually(condition, text, seconds=20, pause=None):
    """Returns the first true result of `condition`. Without `pause`, it polls less and less."""
    __tracebackhide__ = True
    started, reason = time.monotonic(), ""
    while True:
        try:
            if result := condition():
                reject_always_true(result)
                return result
        except CheckFailed as error:
            reason = f": {error}"
        waited = time.monotonic() - started
        check(waited < seconds, f"timed out after {seconds} s: {text}{reason}")
        time.sleep(min(0.02 + waited / 10, 0.2) if pause is None else pause)
