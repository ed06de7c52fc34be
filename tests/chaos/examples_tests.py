"""The services of examples/chaos: a sweep finds each bug, and none after the fix."""
import contextlib
import json
import os
import pathlib
import shutil
import subprocess

import pytest

from chaos import postgres
from harness.command import BINARY, ROOT
from harness.ports import free_port
from harness.toolchains import Java, Python

# A try that shows the bug, the kind of its finding, and a part of the finding's text or advice.
EXAMPLES = {
    "filter": ("write large-orders:2, reject", "unprocessed", "check the delivery result"),
    "flush-timeout": ("write invoices:1, long-delay", "unprocessed", "once the results are"),
    "aggregator": ("commit orders:1, kill", "unprocessed", "only once the results are delivered"),
    "outbox": ("write events:1, kill-before", "unprocessed", "accepted input 1"),
    "http-ingest": ("write clicks:1, delay-kill", "unprocessed", "accepted input 1"),
    "pipeline": ("invoicing write invoices:1, delay-kill", "unprocessed", "service invoicing"),
    "retry": ("write payments.retry:1, reject", "unprocessed", "committed payments-"),
    "streams-count": ("write count-counts-changelog#1, kill", "violated", "exactly_once_v2"),
    "postgresql": ("call db insert after input:1, disconnect", "unprocessed",
                   "a failed database write"),
}
QUICK = ("pipeline", "postgresql")
each_variant = pytest.mark.parametrize("is_fixed", [False, True], ids=["bug", "fix"])


@contextlib.contextmanager
def prepared(name, is_fixed, directory):
    """Copies an example. Yields a function that runs a command on it, from another directory."""
    copy = pathlib.Path(shutil.copytree(ROOT / "examples/chaos" / name, directory / "the example"))
    if is_fixed:
        subprocess.run(["patch", "-i", "fix.patch"], cwd=copy, check=True)
    (directory / "quorate").symlink_to(BINARY)
    with contextlib.ExitStack() as stack:
        env, options = dict(os.environ), ["--config", copy / "chaos.toml", "-o", "json"]
        if name == "postgresql":
            env = stack.enter_context(postgres.server(port := free_port()))
            options += ["--dependency", f"db=127.0.0.1:{port}"]
        if name == "streams-count":
            env["CLASSPATH"] = f"{Java.find().class_path}:."
            subprocess.run(["javac", "Count.java"], cwd=copy, env=env, check=True)
        env["PATH"] = f"{directory}:{os.path.dirname(Python.find())}:{env['PATH']}"
        yield lambda *command: subprocess.run([BINARY, "chaos", *command, *options], env=env,
                                              capture_output=True, text=True, check=False)


def check_verdict(name, is_fixed, done):
    assert done.stdout, done.stderr[-3000:]
    report = json.loads(done.stdout)
    findings = [one for part in report.get("tries", [report]) for one in part["findings"]]
    lines = [report.get("summary", ""), report.get("unproven", "")]
    lines += [f"{one['text']}\n  {one['advice']}" for one in findings[:5]]
    lines += [f"{one['moment']}, {one['failure']}: {one['not_judged']}\n{one['story']}"
              for one in report.get("tries", []) if one["story"]][:2]
    _, kind, words = EXAMPLES[name]
    is_found = any(one["kind"] == kind and words in one["text"] + one["advice"] for one in findings)
    assert done.returncode == (0 if is_fixed else 4) and is_found != is_fixed, "\n".join(lines)


@each_variant
@pytest.mark.parametrize("name", [
    pytest.param(name, marks=() if name in QUICK else pytest.mark.slow) for name in EXAMPLES])
def test_one_try(tmp_path, name, is_fixed):
    with prepared(name, is_fixed, tmp_path) as chaos:
        check_verdict(name, is_fixed, chaos("sweep", "--inputs", "2", "--only", EXAMPLES[name][0]))


@pytest.mark.slow
@pytest.mark.parametrize("name", EXAMPLES)
def test_whole_sweep_of_the_fix(tmp_path, name):
    with prepared(name, True, tmp_path) as chaos:
        check_verdict(name, True, chaos("sweep", "--inputs", "2"))


@pytest.mark.slow
@each_variant
@pytest.mark.parametrize("name", ["filter", "flush-timeout", "postgresql", "streams-count"])
def test_whole_run(tmp_path, name, is_fixed):
    with prepared(name, is_fixed, tmp_path) as chaos:
        check_verdict(name, is_fixed, chaos("run", "--shrink-minutes", "0"))
