"""Runs `quorate chaos sweep` on an application, and fails the test with its findings."""
from __future__ import annotations

import os
import subprocess
from collections.abc import Mapping, Sequence

from quorate.command import binary

_EXIT_FINDINGS = 4
_STOP_TIMEOUT_S = 10


def sweep(
    application: Sequence[str | os.PathLike[str]] = (),
    *,
    input: str | None = None,
    results: str | None = None,
    results_command: str | None = None,
    match: str | None = None,
    allow_duplicates: bool = False,
    poison: bool = False,
    inputs: int | None = None,
    only: str | None = None,
    minutes: float | None = None,
    jobs: int | None = None,
    setup: str | None = None,
    accept: str | os.PathLike[str] | None = None,
    report: str | os.PathLike[str] | None = None,
    watch: float | None = None,
    input_command: str | None = None,
    input_format: str | None = None,
    input_id: str | None = None,
    expect: str | None = None,
    verify_command: str | None = None,
    stall_timeout: int | None = None,
    topics: Sequence[str] = (),
    services: Mapping[str, str] | None = None,
    dependencies: Mapping[str, str] | None = None,
    config: str | os.PathLike[str] | None = None,
    schema_registry: bool = False,
    input_schema: str | os.PathLike[str] | None = None,
    no_results: bool = False,
) -> str:
    """Injects failures at the requests of `application`, an argv list, and returns the report.

    Each option is the flag of the same name in `quorate chaos sweep --help`; `stall_timeout` is in
    seconds. `topics`, `services` (name to shell command) and `dependencies` (name to HOST:PORT)
    repeat their flag for each entry. With `services` or `config`, `application` is optional.

    Raises AssertionError with the report if there are findings, and RuntimeError with the exit
    code, the report and standard error if the sweep could not run or judge a try."""
    __tracebackhide__ = True  # pytest shows the caller's line instead of this function.
    if isinstance(application, str):
        raise TypeError('application must be a list of arguments, such as ["./billing"]')
    if isinstance(topics, str):
        raise TypeError('topics must be a list of topics, such as ["retries:1"]')
    values = {"--input": input, "--results": results, "--results-command": results_command,
              "--match": match, "--inputs": inputs, "--only": only, "--minutes": minutes,
              "--jobs": jobs, "--setup": setup, "--accept": accept, "--report": report,
              "--watch": watch, "--input-command": input_command, "--input-format": input_format,
              "--input-id": input_id, "--expect": expect, "--verify-command": verify_command,
              "--stall-timeout": stall_timeout, "--config": config, "--input-schema": input_schema}
    options: list[str | os.PathLike[str]] = []
    for flag, value in values.items():
        if value is not None:
            options += [flag, os.fspath(value) if isinstance(value, os.PathLike) else str(value)]
    for topic in topics:
        options += ["--topic", topic]
    for flag, entries in (("--service", services), ("--dependency", dependencies)):
        for name, value in (entries or {}).items():
            options += [flag, f"{name}={value}"]
    if no_results:
        options.append("--no-results")
    if allow_duplicates:
        options.append("--allow-duplicates")
    if poison:
        options.append("--poison")
    if schema_registry:
        options.append("--schema-registry")
    if application:
        options += ["--", *application]
    with subprocess.Popen([binary(), "chaos", "sweep", *options],
                          stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                          encoding="utf-8", errors="replace") as process:
        try:
            output, errors = process.communicate()
        except BaseException:  # This includes Ctrl-C and test timeouts.
            _stop(process)
            raise
    if process.returncode == _EXIT_FINDINGS:
        raise AssertionError(f"quorate chaos sweep has findings:\n{output}")
    if process.returncode != 0:
        raise RuntimeError(f"quorate chaos sweep did not complete (exit code {process.returncode}):"
                           f"\n{output}{errors}")
    return output


def _stop(process: subprocess.Popen[str]) -> None:
    """After SIGTERM, a sweep stops its applications and clusters before it exits."""
    process.terminate()
    try:
        process.communicate(timeout=_STOP_TIMEOUT_S)
    except subprocess.TimeoutExpired:
        process.kill()
