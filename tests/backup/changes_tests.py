"""The target, the brokers or the load change during a backup or between two."""
import contextlib
import shutil
import signal

import pytest

from backup.stock_client import Client
from harness.wait import eventually

SMALL_BATCHES = {"batch.size": 10_000}


def filled(cluster, kilobytes):
    client = Client(cluster.bootstrap)
    client.create("t", 12)
    client.fill("t", kilobytes, 1000, SMALL_BATCHES)
    return client


@contextlib.contextmanager
def suspended_backup(site, *flags):
    """Yields the command, stopped after its first chunk."""
    creating = site.spawn("backup", "create", site.target, "--rate", "100kB", *flags)
    eventually(lambda: any(not one.suffix for one in site.target.glob("data/*")), "a chunk", 90)
    creating.send_signal(signal.SIGSTOP)
    yield creating
    creating.send_signal(signal.SIGCONT)


def test_the_target_is_moved_or_loses_files(site):
    filled(site.source(), 400)
    with suspended_backup(site) as creating:
        site.target.rename(site.directory / "away")
    site.finish(creating, 1)
    shutil.rmtree(site.target, ignore_errors=True)
    with suspended_backup(site) as creating:
        next(one for one in site.target.glob("data/*") if not one.suffix).unlink()
    assert "has lost files" in site.finish(creating, 1)[1]
    assert [site.create()["id"]] == site.ids()
    site.run("backup", "verify", site.target)


def test_the_only_bootstrap_server_is_killed(site):
    cluster = site.source(3)
    filled(cluster, 400)
    with suspended_backup(site, "--bootstrap-server", cluster.nodes[0].address) as creating:
        cluster.kill(0)
    site.finish(creating)
    assert site.create()["new_bytes"] == 0


@pytest.mark.slow
def test_producers_are_faster_than_the_rate(site):
    client = filled(site.source(), 1100)
    with suspended_backup(site) as creating:
        client.fill("t", 2000, 1000, SMALL_BATCHES)
    assert "raise --rate" in site.finish(creating)[1]


def test_a_hangup_ends_the_run_in_order(site):
    filled(site.source(), 400)
    signal.signal(signal.SIGHUP, signal.SIG_DFL)  # the tests may run under nohup
    with suspended_backup(site) as creating:
        creating.send_signal(signal.SIGHUP)
    site.finish(creating, 130)
    assert (site.target / "progress").exists()


def test_the_disks_are_rolled_back_between_two_backups(site):
    cluster = site.source()
    client, data = Client(cluster.bootstrap), cluster.nodes[0].data_dir
    client.create("t")
    client.fill("t", 10)
    site.create()
    cluster.stop()
    snapshot = data.rename(site.directory / "snapshot")
    copied = []
    for _ in range(2):
        shutil.rmtree(data, ignore_errors=True)
        shutil.copytree(snapshot, data)
        cluster.launch()
        cluster.wait_ready()
        client.fill("t", 10)
        backup, expected = site.create(), client.read("t")
        copied.append(backup["new_bytes"] / backup["bytes"])
        cluster.stop()
    assert Client(site.restore(site.unformatted()).bootstrap).read("t") == expected
    assert copied[0] < copied[1] == 1, "a mere restart must keep backups incremental"
