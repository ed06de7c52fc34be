"""The rules of tests/tidy/run on the structure find what they are meant to reject."""
import runpy

import pytest

from harness.command import ROOT


@pytest.fixture(scope="module")
def tidy():
    """The script's own globals, so that a test can replace them."""
    return runpy.run_path(str(ROOT / "tests/tidy/run"))["read"].__globals__


@pytest.mark.parametrize(("includes", "cycles"), [
    ("a/x.cc>b/y.h b/y.cc>c/z.h", []),
    ("a/x.cc>b/y.h b/y.cc>c/z.h c/z.cc>a/x.h d/w.cc>a/x.h", ["a b c"]),
    ("a/keys/x.cc>a/login/y.h a/login/y.cc>a/keys/x.h", ["a/keys a/login"]),
    ("a/x.cc>a/b/y.h a/b/y.cc>a/b/c/z.h a/b/c/z.cc>a/x.h", []),
    ("a/x.cc>a/b/y.h a/b/y.cc>a/x.h a/b/y.h>c/z.h c/z.cc>a/x.h", ["a c"]),
    ("a/x.cc>b/y.h b/y_test.cc>a/x.h b/testing/z.cc>a/x.h", []),
])
def test_modules_may_not_include_each_other(tidy, monkeypatch, includes, cycles):
    files = dict(include.split(">") for include in includes.split())
    monkeypatch.setitem(tidy, "SOURCES", list(files))
    monkeypatch.setitem(tidy, "read", lambda path: f'#include "{files[path]}"\n')
    assert list(tidy["rule_module_cycles"]()) == [
        f"these include each other: {cycle}" for cycle in cycles]


@pytest.mark.parametrize(("path", "after", "added", "rejected"), [
    ("node/BUILD.bazel", '"//broker",', '"//storage/inspect",', "storage/inspect"),
    ("cli/BUILD.bazel", '"topic",', '"why",', "cli/why"),
])
def test_the_first_stage_may_not_grow(tidy, monkeypatch, path, after, added, rejected):
    read = tidy["read"]
    changed = read(path).replace(after, after + added)
    monkeypatch.setitem(tidy, "read", lambda name: changed if name == path else read(name))
    assert [problem.split()[2] for problem in tidy["rule_first_stage"]()] == [rejected + ","]


@pytest.mark.parametrize(("file", "code", "problems"), [
    ("log_dirs/disk_jobs.cc", "pool->RunThen(", 0),
    ("maintenance/scrubber.cc", "env_.pool->RunThen(", 1),
    ("maintenance/scrubber.cc", "directory->pool()->Run([", 1),
    ("log_dirs/disk_jobs.cc", "std::shared_ptr<Partition> held;", 1),
])
def test_replicas_reach_the_pools_by_one_route(tidy, monkeypatch, file, code, problems):
    monkeypatch.setitem(tidy, "SOURCES", [f"broker/replica/{file}"])
    monkeypatch.setitem(tidy, "read", lambda _: code)
    assert len(list(tidy["rule_disk_jobs"]())) == problems
