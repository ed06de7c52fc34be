"""The commands that the programs in examples/node-programs issue, with mocks of their tools."""
import os
import subprocess

import pytest

from harness.command import ROOT

ACTIONS = ("kill", "halt", "stop", "start", "restart", "pause", "resume")


@pytest.mark.parametrize("program, tool, name, pause", [
    ("systemd-ssh", "ssh", "kafka-2 ", "systemctl kill --signal=SIGSTOP kafka"),
    ("compose", "docker", " kafka-2", "compose pause kafka-2"),
    ("kubernetes", "kubectl", " kafka-2", " sh STOP id")])
def test_each_action_reaches_its_node_and_reports_a_failure(tmp_path, program, tool, name, pause):
    mock, log = tmp_path / tool, tmp_path / "log"
    mock.write_text(f'#!/bin/sh\necho "$*" >>{log}\necho runtime://id\nexit "$MOCK_EXIT"\n')
    mock.chmod(0o700)

    def call(action, mock_exit=0):
        log.write_text("")
        variables = {"PATH": f"{tmp_path}:{os.environ['PATH']}", "MOCK_EXIT": str(mock_exit)}
        return subprocess.run([ROOT / "examples/node-programs" / program, "2", action],
                              env=variables, capture_output=True, timeout=30).returncode

    for action in ACTIONS:
        assert call(action) == 0 and name in log.read_text(), action
        assert (pause in log.read_text()) or action != "pause"
        assert call(action, mock_exit=1) != 0, action
    assert (call("explode"), log.read_text()) == (2, "")
