"""Waits for the threads and futures of a test, so that their failures count against that test."""
import contextlib
import threading
from concurrent.futures import Future, ThreadPoolExecutor

import pytest

JOIN_S = 60


@contextlib.contextmanager
def awaited():
    """Fails if a thread raises or does not end, or a future has an exception that nothing read.

    A daemon thread may keep running.
    """
    earlier, executors, raised, failed = threading.enumerate(), [], [], {}

    def create(executor, *arguments, _original=ThreadPoolExecutor.__init__, **options):
        _original(executor, *arguments, **options)
        executors.append(executor)

    def set_exception(future, error, original=Future.set_exception):
        failed[future] = error
        original(future, error)

    def reading(original):
        def read(future, timeout=None):
            try:
                return original(future, timeout)
            finally:
                failed.pop(future, None)
        return read

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(threading, "excepthook", lambda thrown: raised.append(thrown.exc_value))
        patch.setattr(ThreadPoolExecutor, "__init__", create)
        patch.setattr(Future, "set_exception", set_exception)
        for name in ("result", "exception"):
            patch.setattr(Future, name, reading(getattr(Future, name)))
        yield
        for executor in executors:
            executor.shutdown()
        for thread in threading.enumerate():
            if thread not in earlier and not thread.daemon:
                thread.join(JOIN_S)
                assert not thread.is_alive(), f"{thread.name} is still running after its test"
    if raised:
        raise BaseExceptionGroup("threads have failed", raised)
    assert not failed, f"unread futures have failed: {list(failed.values())}"
