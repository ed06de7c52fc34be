"""Tests what ./check --changed chooses."""
import runpy
import subprocess
import tempfile
import unittest
from pathlib import Path
from types import SimpleNamespace

ROOT = Path(__file__).resolve().parents[2]
check = SimpleNamespace(**runpy.run_path(str(ROOT / "check")))
affected = SimpleNamespace(**runpy.run_path(str(ROOT / "tests/affected.py")))


class Table(unittest.TestCase):
    def test_every_word_names_something(self):
        suites = {suite.name for suite in check.SUITES if suite.lane != check.LONG}
        for prefix, words in affected.read_table().items():
            self.assertTrue(list(ROOT.glob(prefix + "*")), prefix)
            for word in words:
                self.assertTrue(affected.pytest_files_of(word) if "/" in word else word in suites,
                                f"{prefix}: {word}")

    def test_every_layer_has_a_row(self):
        lines = (ROOT / "LAYERS.txt").read_text().splitlines()
        layers = [line.split(":")[0] for line in lines if ":" in line and line[0].isalpha()]
        sources = [f"{layer}/a.cc" for layer in layers if (ROOT / layer).is_dir()]
        self.assertIn("storage/a.cc", sources)
        self.assertEqual(affected.affected_by(sources).unknown, [])


class Choice(unittest.TestCase):
    def test_a_command_gets_its_own_tests_and_those_of_all_commands(self):
        found = affected.affected_by(["cli/schema/schema_commands.cc"])
        self.assertEqual(found.suites, {"tidy", "clang", "unit"})
        self.assertEqual(found.test_files, {"cli/help_tests.py", "cli/suggestion_tests.py",
                                            "cli/schema_tests.py"})

    def test_a_test_gets_only_itself(self):
        found = affected.affected_by(["tests/cli/log_tests.py", "storage/log_test.cc",
                                      "tests/cli/deleted_tests.py"])
        self.assertEqual(found.suites, {"tidy", "python", "shell", "clang", "unit"})
        self.assertEqual(found.test_files, {"cli/log_tests.py"})

    def test_the_harness_and_the_build_affect_everything(self):
        paths = ["tests/harness/node.py", "bazel/copts.bzl", ".clang-tidy"]
        self.assertEqual(affected.affected_by(paths).unknown, paths)


class Changes(unittest.TestCase):
    def test_unpushed_commits_count_with_both_ends_of_a_rename(self):
        with tempfile.TemporaryDirectory() as directory:
            root = Path(directory)

            def git(*words):
                subprocess.run(["git", "-C", root, "-c", "user.name=test", "-c", "user.email=",
                                *words], check=True, capture_output=True)

            git("init", "-b", "pushed")
            for name in "kept", "edited", "old":
                (root / name).write_text(name)
            git("add", ".")
            git("commit", "-m", "first")
            git("switch", "-c", "work")
            git("mv", "old", "new")
            git("commit", "-m", "second")
            for name in "edited", "not added é":
                (root / name).write_text("changed")
            self.assertEqual(affected.changed_files(root), ["edited", "not added é"])
            git("branch", "--set-upstream-to=pushed")
            self.assertEqual(affected.changed_files(root), ["edited", "new", "not added é", "old"])
