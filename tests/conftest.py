"""The fixtures of all process tests, and the rules that keep one from passing by accident."""
import fcntl
import functools
import os
import subprocess
import tempfile

import pytest

from harness import background, faults, own_network, process
from harness.command import BINARY
from harness.faults.loop_disk import LoopDisk
from harness.fixture import Fixture, quick_directory
from harness.report import Steps

NO_ROOT = "needs root and namespaces"
ALLOWED_SKIPS = (NO_ROOT, "needs an x86-64 machine",
                 "not tried: the tool could not be installed")  # only compat/outside_tests.py


def pytest_addoption(parser):
    parser.addoption("--full", action="store_true", help="the full sizes and durations")
    parser.addoption("--sample", action="store_true", help="only the first case of each test")
    parser.addoption("--seconds", type=int,
                     help="the duration of the share, streams and random fault scenarios")
    parser.addoption("--seed", type=int, default=1, help="selects the random faults")
    parser.addoption("--record", action="store_true", help="store what Kafka's tools print")
    parser.addoption("--without", action="append", default=[], metavar="PATH",
                     help="like --deselect, but for whole names instead of prefixes")


def pytest_sessionstart():
    if not os.path.exists(BINARY):
        raise pytest.UsageError(f"there is no {BINARY}; build it: bazel/build //cli:quorate")


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config, items):
    is_chosen = config.option.keyword or config.option.markexpr or "::" in "".join(config.args)
    kept, dropped, seen = [], [], set()
    for item in items:
        is_slow, test = item.get_closest_marker("slow"), (item.path, item.originalname)
        if is_slow:
            item.add_marker(pytest.mark.timeout(3600))
        is_dropped = is_slow and not is_chosen or config.option.sample and test in seen
        names = item.nodeid.partition("[")[0] + "::"
        is_dropped = is_dropped or any(names.startswith(path if path.endswith("/") else path + "::")
                                       for path in config.option.without)
        (dropped if is_dropped else kept).append(item)
        if not is_dropped:
            seen.add(test)
    config.hook.pytest_deselected(items=dropped)
    items[:] = kept


@functools.cache
def is_root():
    return os.getuid() == 0 and subprocess.call(["unshare", "-nmpf", "true"]) == 0


def pytest_runtest_setup(item):
    if item.get_closest_marker("root") and not is_root():
        pytest.skip(NO_ROOT)


def reject_unlisted_skip(report):
    reason = report.longrepr[2] if isinstance(report.longrepr, tuple) else "expected to fail"
    if report.skipped and reason.removeprefix("Skipped: ") not in ALLOWED_SKIPS:
        vars(report).pop("wasxfail", None)
        report.outcome, report.longrepr = "failed", f"not an allowed skip: {reason}"
    return report


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report():
    return reject_unlisted_skip((yield))


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport():
    report = reject_unlisted_skip((yield))
    for one in Fixture.open if report.failed else ():
        one.is_kept = True
        report.sections.append(("Logs and data are kept in", one.directory))
    return report


@pytest.fixture(scope="session", autouse=True)
def has_own_network(tmp_path_factory):
    # `cluster up` names a cluster after its port, which other networks have too.
    os.environ["XDG_RUNTIME_DIR"] = str(tmp_path_factory.mktemp("runtime"))
    return own_network.enter()


@pytest.fixture
def crash_log(request, monkeypatch):
    """All processes of the test log their crashes for `process.judge`, and see free disk space."""
    with tempfile.NamedTemporaryFile(prefix="quorate-crashes-") as log:
        if not request.node.get_closest_marker("root"):  # Another root directory lacks the library.
            for name in ("free_space", "crash_log"):
                monkeypatch.setenv("LD_PRELOAD", faults.library(name), prepend=" ")
            monkeypatch.setenv("CRASH_LOG_BINARY", os.path.realpath(BINARY))
            monkeypatch.setenv("CRASH_LOG", log.name)
        yield


@pytest.fixture(scope="session", autouse=True)
def judged_shared_servers(has_own_network):
    yield
    process.judge(process.unjudged)


@pytest.fixture(autouse=True)
def judged_servers(has_own_network, crash_log):
    """Judges the servers that a test started in any way, and that nothing else has judged."""
    shared = {server.log_path for server in process.unjudged}  # also after a restart
    with open(__file__) as lock:
        if not has_own_network:  # Tests that share the machine's ports take turns.
            fcntl.flock(lock, fcntl.LOCK_EX)
        yield
        process.judge([server for server in process.unjudged if server.log_path not in shared])


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call():
    with background.awaited():
        yield


@pytest.fixture
def fixture(request):
    """A directory and the nodes in it."""
    made = Fixture(quick_directory() if request.node.get_closest_marker("quick_disk") else None)
    yield made
    made.close()


@pytest.fixture(scope="session")
def own_mounts(has_own_network):
    """Hides this worker's mounts. A sandbox that copied one would keep its file system alive."""
    assert has_own_network
    assert own_network.LIBC.unshare(own_network.CLONE_NEWNS) == 0
    subprocess.run(["mount", "--make-rprivate", "/"], check=True)


@pytest.fixture
def loop_disk(fixture, own_mounts):
    """Makes LoopDisks, as in `loop_disk(node.data, "xfs")`. The test needs the marker `root`."""
    disks = []

    def make(*arguments, **options):
        disks.append(LoopDisk(*arguments, **options))
        return disks[-1]

    yield make
    for node in fixture.nodes:
        node.end()
    for disk in disks:
        disk.unmount()


@pytest.fixture
def report():
    """Runs the steps of a scenario."""
    return Steps()


@pytest.fixture
def short(pytestconfig):
    """Whether a test uses its small sizes and few rounds."""
    return not pytestconfig.option.full
