"""Tests the time limits of ./check."""
import contextlib
import io
import runpy
import unittest
from pathlib import Path
from types import SimpleNamespace

check = SimpleNamespace(**runpy.run_path(str(Path(__file__).resolve().parents[2] / "check")))
LIMIT = 0.001  # minutes
HANGS = ["sleep", "600"]


def run(*suites):
    with contextlib.redirect_stdout(io.StringIO()):
        check.run(list(suites))


class TimeLimits(unittest.TestCase):
    def assert_killed(self, suite):
        self.assertEqual(suite.counts, (0, 1, 0))
        self.assertIn("not done within", suite.failures[0])

    def test_low_priority_may_take_longer_while_another_lane_has_the_cores(self):
        starved = check.Suite("starved", ["sleep", "0.5"], LIMIT, check.SIMULATOR)
        run(starved, check.Suite("busy", ["true"], 1, check.BUILDS, after="starved"))
        self.assertEqual((starved.counts, starved.failures), ((1, 0, 0), []))

    def test_low_priority_that_hangs_is_killed_after_the_other_lanes(self):
        hung = [check.Suite("hung", HANGS, LIMIT, lane)
                for lane in (check.BACKGROUND, check.SIMULATOR)]
        run(*hung, check.Suite("busy", ["true"], 1, check.BUILDS))
        for suite in hung:
            self.assert_killed(suite)

    def test_normal_priority_that_hangs_is_killed_while_other_lanes_run(self):
        hung = check.Suite("hung", HANGS, LIMIT, check.CLUSTERS)
        run(hung, check.Suite("busy", ["true"], 1, check.BUILDS, after="hung"))
        self.assert_killed(hung)
