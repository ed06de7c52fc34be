"""Runs the commands of security_tools.txt, which also has what they print on Apache Kafka.

`logins --kafka --only tools` verifies the file. Column widths and the order of lines are ignored,
and a failure is compared by its exit code and exception. Dates count in days from now.
"""

import contextlib
import datetime
import functools
import pathlib
import re
import subprocess
from collections.abc import Callable

from compat.identity_site import Site
from harness.command import STEP_TIMEOUT_S
from harness.helper_process import HelperProcess
from harness.report import Report
from harness.toolchains import Java
from harness.wait import check, eventually

_CLASSES = {"kafka-configs": "org.apache.kafka.tools.ConfigCommand",
            "kafka-delegation-tokens": "org.apache.kafka.tools.DelegationTokenCommand"}
_VISIBLE_WITHIN_S = 3  # A broker learns of a change after the controller has acknowledged it.


def _days(date: re.Match[str]) -> str:
    ahead = datetime.datetime.fromisoformat(date[0]) - datetime.datetime.now()
    return f"$DAY{round(ahead / datetime.timedelta(days=1))}"


class _JavaTools:
    """Kafka's tools in one JVM. $ID and $HMAC stand for the token that was printed last."""

    def __init__(self, process: HelperProcess, options: list[str]) -> None:
        self._process, self._options = process, options
        self._id, self._hmac = "$ID", "$HMAC"

    def __call__(self, command: str) -> str:
        tool, *words = command.replace("$HMAC", self._hmac).split()
        self._process.write("\t".join([_CLASSES[tool], *self._options, *words]))
        text = ""
        while not (line := self._process.read()).startswith("== exit"):
            text += f"{line}\n"
        if line != "== exit 0":
            return " ".join([line[3:], *sorted(set(re.findall(r"common\.errors\.(\w+)", text)))])
        if token := re.search(r"^(\S+) (\S{86}==) ", text, re.MULTILINE):
            self._id, self._hmac = token.groups()
        text = text.replace(self._id, "$ID").replace(self._hmac, "$HMAC")
        return re.sub(r"\d{4}-\d\d-\d\dT\d\d:\d\d", _days, text)


def _bundled_tool(binary: str, options: list[str], command: str) -> str:
    done = subprocess.run([*command.split(), *options], executable=binary, text=True,
                          capture_output=True, timeout=STEP_TIMEOUT_S, check=False)
    return "exit 1" if done.returncode > 0 else done.stdout


def _compare(tool: Callable[[str], str], command: str, expected: list[str]) -> None:
    def matches() -> bool:
        lines = [" ".join(line.split()) for line in tool(command).splitlines() if line.strip()]
        return check(sorted(lines) == sorted(expected), f"printed {lines}, but {expected} on Kafka")
    if "--describe" in command:
        eventually(matches, command, _VISIBLE_WITHIN_S, pause=0.2)
    else:
        matches()


def run_all(report: Report, site: Site, binary: str) -> None:
    """Uses Kafka's own tools, and then the kafka-configs of `binary`, if there is one."""
    text = pathlib.Path(__file__).with_suffix(".txt").read_text()
    steps = [block.removeprefix("$ ").split("\n") for block in text.strip().split("\n\n")]
    options = site.options(site.admin)
    argv = Java.find().command(str(Java.pom.with_name("Tools.java")))
    with contextlib.closing(HelperProcess(argv, site.directory / "tools.log")) as process:
        java = _JavaTools(process, options)
        for command, *expected in steps:
            report.step("java", command, functools.partial(_compare, java, command, expected))
    bundled = functools.partial(_bundled_tool, binary, options)
    for command, *expected in steps:
        if binary and command.startswith("kafka-configs"):
            expected = [re.sub(r" \w+Exception$", "", line) for line in expected]
            report.step("quorate", command, functools.partial(_compare, bundled, command, expected))
