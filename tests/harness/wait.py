"""Checks, and the wait for a condition."""
import inspect
import time
from collections.abc import Awaitable, Generator


class CheckFailed(AssertionError):
    """A `check` did not hold. Within `eventually`, that means "not yet"."""


def _reject_always_true(value):
    """Catches a forgotten call, `all` or `await`, and a condition paired with its message."""
    is_pair = isinstance(value, tuple) and [type(part) for part in value] == [bool, str]
    if is_pair or inspect.isroutine(value) or isinstance(value, Generator | Awaitable):
        raise TypeError(f"this condition is always true: {value!r}")


def check(condition, text):
    __tracebackhide__ = True
    if not condition:
        raise CheckFailed(text)
    _reject_always_true(condition)


def eventually(condition, text, seconds=20, pause=None):
    """Returns the first true result of `condition`. Without `pause`, it polls less and less."""
    __tracebackhide__ = True
    started, reason = time.monotonic(), ""
    while True:
        try:
            if result := condition():
                _reject_always_true(result)
                return result
        except CheckFailed as error:
            reason = f": {error}"
        waited = time.monotonic() - started
        check(waited < seconds, f"timed out after {seconds} s: {text}{reason}")
        time.sleep(min(0.02 + waited / 10, 0.2) if pause is None else pause)
