"""Real servers with a known mistake do not get a cluster's certificate, and sound ones do."""
import json
import os
import subprocess

import pytest

from harness.command import ROOT
from harness.installer import online

BUILD = ["bazel", "build", "--config=release", "--noshow_progress", "--ui_event_filters=-info",
         "//tests/chaos:mutant"]
# What is acknowledged and then gone: a record, or the offset that a group committed.
GONE = {"unseen", "lost", "inconsistent-offsets", "committed-offset"}
# Promises of which one has to be found broken; None: nothing may be.
MUTANTS = {None: None, "ack-before-isr": GONE, "forget-aborted": {"transactions"},
           "show-open-transactions": {"transactions"}}


def judge(mutant, minutes):
    """The exit code and the report of a run with servers that make this mistake."""
    environment = {**os.environ, **({"QUORATE_MUTANT": mutant} if mutant else {})}
    done = subprocess.run(
        [ROOT / "bazel-bin/tests/chaos/mutant", "chaos", "run", "-o", "json", "--minutes",
         str(minutes), "--seed", "1"],
        env=environment, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True,
        timeout=minutes * 60 + 600, check=False)
    return done.returncode, json.loads(done.stdout) if done.returncode in (0, 4) else {}


@pytest.mark.slow
@pytest.mark.parametrize("mutant", list(reversed(MUTANTS)))
def test_a_mutant_gets_no_certificate(mutant):
    online(*BUILD, cwd=ROOT)
    code, report = judge(mutant, minutes=0.4)
    found = {violation["promise"] for violation in report.get("violations", [])}
    assert code == 4 and found & MUTANTS[mutant] if mutant else code == 0, report
