"""Checks, and the wait for a condition."""
import time


class CheckFailed(AssertionError):
    """A `check` did not hold. Within `eventually`, that means "not yet"."""


def check(condition, text):
    __tracebackhide__ = True
    if not condition:
        raise CheckFailed(text)


def eventually(condition, text, seconds=20, pause=None):
    """Returns the first true result of `condition`. Without `pause`, it polls less and less."""
    __tracebackhide__ = True
    started, reason = time.monotonic(), ""
    while True:
        try:
            if result := condition():
                return result
        except CheckFailed as error:
            reason = f": {error}"
        waited = time.monotonic() - started
        check(waited < seconds, f"timed out after {seconds} s: {text}{reason}")
        time.sleep(min(0.02 + waited / 10, 0.2) if pause is None else pause)
