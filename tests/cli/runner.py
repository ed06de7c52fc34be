"""Runs tests that take a Fixture side by side, each worker in its own network namespace."""
import argparse
import multiprocessing
import os
import signal
import sys
import time
import traceback
from concurrent.futures import ProcessPoolExecutor

import own_network

from fixture import Fixture
from node import BINARY


def passes(suite, name, test):
    fixture = Fixture()
    started = time.monotonic()
    try:
        test(fixture)
        print(f"PASS {suite} {name} {time.monotonic() - started:.2f}s\n", end="", flush=True)
        return True
    except Exception as error:  # A test's failure, whatever it is, must not hide the others.
        where = traceback.extract_tb(error.__traceback__)[-1]
        print(f"FAIL {suite} {name}: {error!r} ({where.name}:{where.lineno})\n", end="",
              flush=True)
        return False
    finally:
        fixture.close()


def interrupt(*_):
    """Ends the test under way; a second signal must not cut its cleanup short."""
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: None)
    raise KeyboardInterrupt


def passes_in_worker(case):
    try:
        return passes(*case)
    except KeyboardInterrupt:
        os._exit(130)  # or else the pool would give it the next test


def run_side_by_side(cases, jobs):
    with ProcessPoolExecutor(jobs, multiprocessing.get_context("fork"),
                             initializer=own_network.enter) as workers:
        try:
            tests = [workers.submit(passes_in_worker, case) for case in cases]
            return [test.result() for test in tests]
        except KeyboardInterrupt:
            for worker in multiprocessing.active_children():
                worker.terminate()
            raise


def run(suite, tests, description, sample):
    parser = argparse.ArgumentParser(description=description)
    parser.add_argument("names", nargs="*", metavar="NAME", default=list(tests),
                        help="a test, as --list prints it (default: all)")
    parser.add_argument("--list", action="store_true", help="print the names of the tests")
    parser.add_argument("--jobs", type=int, default=min(len(os.sched_getaffinity(0)), 8),
                        help="tests at a time (default: one for each core, at most 8)")
    if sample:
        parser.add_argument("--sample", action="store_true", help="only the tests of ./check")
    options = parser.parse_args()
    if options.list:
        print("\n".join(tests))
        return 0
    if unknown := set(options.names) - set(tests):
        parser.error(f"there is no test {', '.join(map(repr, sorted(unknown)))}; see --list")
    if options.jobs < 1:
        parser.error("--jobs must be at least 1")
    if not os.path.exists(BINARY):
        parser.error(f"there is no {BINARY}; build it: bazel/build //cli:quorate")
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, interrupt)
    names = sample if sample and options.sample else options.names
    cases = [(suite, name, tests[name]) for name in names]
    if own_network.is_available():
        results = run_side_by_side(cases, options.jobs)
    else:
        results = [passes(*case) for case in cases]
    print(f"{suite}: {results.count(True)} passed, {results.count(False)} failed")
    return 0 if all(results) else 1


def main(suite, tests, description, sample=()):
    """Runs those of `tests`, a dictionary by name, that the command line selects, and exits."""
    try:
        sys.exit(run(suite, tests, description, sample))
    except KeyboardInterrupt:
        sys.exit(130)
