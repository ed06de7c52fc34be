"""Each party is killed in the middle of its work."""
import json
import os
import random
import shutil
import signal
import time

from backup.stock_client import Client
from harness.wait import eventually


def filled(site, count=1000):
    client = Client(site.source().bootstrap)
    client.create("t", 20)
    client.fill("t", count, 10_000)
    return client


def kill_when(process, condition):
    """Returns whether it was still running."""
    eventually(lambda: condition() or process.poll() is not None, "the moment", 90, pause=0.0002)
    process.kill()
    process.communicate()
    return process.returncode == -signal.SIGKILL


def changes(directory, by):
    """Returns a condition: so many names have come or gone."""
    def names():
        return set(os.listdir(directory)) if directory.exists() else set()
    before = names()
    return lambda: len(names() ^ before) >= by


def repeat(site, attempt):
    """Until enough kills have hit."""
    hits, goal = [], 2 if site.short else 10
    eventually(lambda: hits.append(attempt()) or sum(hits) >= goal, "kills", 200)


def test_create_prune_and_format(site):
    client = filled(site, 300)
    site.create()

    def create():
        client.fill("t", 50, 2000)
        moment = changes(site.target / "data", random.randint(1, 15))
        hit = kill_when(site.spawn("backup", "create", site.target, "--rate", "2MB"), moment)
        site.run("backup", "verify", site.target)
        return hit
    repeat(site, create)
    site.create()
    newest = site.create("--full")["id"]

    def prune():
        copy = shutil.copytree(site.target, site.directory / "copy", copy_function=os.link)
        moment = changes(copy / random.choice(["data", "backups"]), random.randint(1, 2))
        hit = kill_when(site.spawn("backup", "prune", copy, "--keep", 1), moment)
        site.run("backup", "verify", copy)
        site.run("backup", "prune", copy, "--keep", 1)
        needed = site.ask("backup", "verify", copy, newest)["chunks"]
        assert needed == len(os.listdir(copy / "data"))
        shutil.rmtree(copy)
        return hit
    repeat(site, prune)
    copy = site.unformatted()
    node = copy.nodes[0]

    def restore():
        moment = changes(node.data_dir, random.randint(3, 20))
        kill_when(site.spawn("format", "-c", node.properties_file, "--from", site.target,
                             "--brokers", 1), moment)
        if not (node.data_dir / ".restoring").exists():
            assert (node.data_dir / "meta.properties").exists()
            shutil.rmtree(node.data_dir)
            return False
        for flags in ([], ["--format-new"]):
            assert "unfinished restore" in site.run("server", node.properties_file, *flags, code=1)
        return True
    repeat(site, restore)
    assert Client(site.restore(copy).bootstrap).read() == client.read()


def test_a_resumed_run_repeats_little(site):
    rate = 500_000
    client = filled(site, 3000)
    started = time.monotonic()
    creating = site.spawn("backup", "create", site.target, "--rate", rate)
    if site.short:
        eventually(changes(site.target / "data", 1), "a chunk", 90)
        creating.terminate()
        site.finish(creating, 130)
    else:
        assert kill_when(creating, lambda: time.monotonic() > started + 38)
    worked = time.monotonic() - started
    assert site.ids() == []
    resumed = site.create()
    kept = (resumed["bytes"] - resumed["new_bytes"]) / rate
    # The command waits after each fetch, so it can be one batch of 1 MB ahead of its rate.
    assert max(0, worked - 30) < kept <= worked + 1.1e6 / rate, (kept, worked)
    assert Client(site.restore(site.unformatted()).bootstrap).read() == client.read()
    print(f"repeated {worked - kept:.0f} of {worked:.0f} s")


def test_minio(site):
    minio = site.use_s3()
    client = filled(site, 100)
    created = [site.create()["id"]]
    chunks, = minio.directory.glob("data/backups/*/data")

    def outage():
        client.fill("t", 100, 10_000)
        moment = changes(chunks, random.randint(1, 10))
        creating = site.spawn("backup", "create", site.target, "--rate", "3MB", "-o", "json")
        kill_when(minio.process, moment)
        hit = creating.poll() is None
        minio.start()
        created.append(json.loads(site.finish(creating)[0])["id"])
        site.run("backup", "verify", site.target)
        return hit
    repeat(site, outage)
    assert site.ask("backup", "prune", site.target, "--keep-within", "1h")["deleted"] == []
    assert site.ask("backup", "prune", site.target, "--keep", 1, "--dry-run")["deleted"]
    assert site.ids() == created
    site.run("backup", "prune", site.target, "--keep", 2)
    assert site.ids() == created[-2:]
    assert Client(site.restore(site.unformatted()).bootstrap).read() == client.read()
    if not site.short:
        creating = site.spawn("backup", "create", site.target, "--rate", "1kB", "--full")
        assert kill_when(creating, (chunks.parent / "lock/xl.meta").exists)
        assert "expires in" in site.run("backup", "create", site.target, code=1)
        eventually(lambda: site.spawn("backup", "create", site.target).wait() == 0,
                   "the lock expires", 150, pause=5)
