"""The examples of bugs in client libraries: a scenario finds each, and none in a later release."""
import json
import shutil
import subprocess

import pytest

from harness.command import BINARY, CACHE, ROOT
from harness.installer import cached, online, program
from harness.toolchains import node


def install_with_npm(example):
    node()
    pins = example / "package.json"

    def fill(directory):
        shutil.copy(pins, directory)
        online("npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", cwd=directory)
    (example / "node_modules").symlink_to(cached(example.name, fill, pins) / "node_modules")


def install_with_maven(example):
    pom = example / "pom.xml"

    def fill(directory):
        online(program("mvn"), "-q", "-B", f"-Dmaven.repo.local={CACHE / 'maven'}", "-f", pom,
               "dependency:build-classpath", f"-Dmdep.outputFile={directory / 'classpath'}")
    (example / "target").symlink_to(cached(example.name, fill, pom))


INSTALLERS = {"kafkajs-freeze": install_with_npm, "java-rebootstrap": install_with_maven}


@pytest.mark.slow
@pytest.mark.parametrize("is_fixed", [False, True], ids=["bug", "fix"])
@pytest.mark.parametrize("name", INSTALLERS)
def test_a_scenario_stalls_only_the_affected_release(tmp_path, name, is_fixed):
    example = shutil.copytree(ROOT / "examples/chaos" / name, tmp_path / name,
                              ignore=shutil.ignore_patterns("node_modules", "target"))
    if is_fixed:
        subprocess.run(["patch", "-i", "fix.patch"], cwd=example, check=True)
    INSTALLERS[name](example)
    done = subprocess.run([BINARY, "chaos", "run", "--config", example / "chaos.toml",
                           "--shrink-minutes", "0", "-o", "json"],
                          capture_output=True, text=True, check=False)
    assert done.returncode == (0 if is_fixed else 4), done.stdout[-3000:] + done.stderr[-3000:]
    findings = json.loads(done.stdout)["findings"]
    assert [one["kind"] for one in findings] == ([] if is_fixed else ["stopped"]), findings
    assert all("kill all nodes" in one["text"] for one in findings), findings
