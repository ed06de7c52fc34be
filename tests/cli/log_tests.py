"""quorate log dump, check and repair, on what real nodes have written."""
import json
import os
import pathlib
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest

from cli.support.transactor import Transactor
from harness.command import BINARY, quorate
from harness.fixture import Producer, create, produce_lines
from harness.wait import check, eventually

FINDINGS = 4
SMALL = ("-c", "segment.bytes=1048576")


def log(*arguments, code=0):
    ended, out, err = quorate("log", *map(str, arguments))
    check(ended == code, f"log {arguments}: exit {ended}: {out}{err}")
    return out + err


def dumped(path, kind, *options):
    lines = map(json.loads, log("dump", path, "-o", "json", *options).splitlines())
    return [line for line in lines if line["kind"] == kind]


def write(node, first, count=1500):
    code, _, err = quorate("produce", "t", "-X", "batch.num.messages=10", "--bootstrap-server",
                           node.address,
                           stdin="".join(f"{n:0999}\n" for n in range(first, first + count)))
    check(code == 0, err)


def written(fixture):
    """A stopped node whose t-0 has five segments, three epochs and an aborted transaction."""
    node = fixture.node().start()
    create(node, "t", *SMALL)
    for start in range(3):
        write(node, 1500 * start)
        transactor = Transactor(node.address, "tx", 0)
        producer = transactor.begin()
        transactor.fill(producer, b"-1", b"-2")
        transactor.end(producer, commit=False)
        quorate("consume", "t", "-g", "readers", "--from-beginning", "-n", "5",
                "--bootstrap-server", node.address)
        check(node.stop() == 0, "no clean stop")
        if start < 2:
            node.start()
    return node


def change(path, position, new=None):
    """Flips a bit, or overwrites bytes."""
    with open(path, "r+b") as file:
        file.seek(position)
        old = file.read(1)
        file.seek(position)
        file.write(new or bytes([old[0] ^ 4]))


def damages(folder):
    """By name: what does it, and whether records are lost by it."""
    first, second, *_, last = sorted(folder.glob("*.log"))
    at, behind = (batch["position"] for batch in dumped(second, "batch")[20:22])
    aborted = min(folder.glob("*.txnindex"))
    epochs = folder / "leader-epoch-checkpoint"
    whole = second.read_bytes()
    return {
        "a bit of a record": (lambda: change(second, at + 500), True),
        "a bit of a CRC": (lambda: change(second, at + 18), True),
        "a bit of a length": (lambda: change(second, at + 9), True),
        "a bit of the magic": (lambda: change(first, 16), True),
        "a bit of the last batch": (lambda: change(last, last.stat().st_size - 3), True),
        "zeros over batches": (lambda: change(second, at + 100, bytes(40_000)), True),
        "a batch is missing": (lambda: second.write_bytes(whole[:at] + whole[behind:]), True),
        "a segment is short": (lambda: os.truncate(second, 300_000), True),
        "the last segment is short": (lambda: os.truncate(last, 1000), True),
        "a segment is missing": (second.unlink, True),
        "the first segment is missing": (first.unlink, True),
        "a bit of an offset": (lambda: change(second, at + 3), False),
        "a bit of an epoch": (lambda: change(second, at + 12), False),
        "a batch is there twice": (lambda: second.write_bytes(whole[:behind] + whole[at:]), False),
        "bytes behind the end": (lambda: last.write_bytes(last.read_bytes() + b"x" * 99), False),
        "a bit of an index": (lambda: change(second.with_suffix(".index"), 22), False),
        "a time index is empty": (lambda: os.truncate(first.with_suffix(".timeindex"), 0), False),
        "a transaction index is missing": (aborted.unlink, False),
        "a bit of a snapshot": (lambda: change(second.with_suffix(".snapshot"), 12), False),
        "an epoch is wrong": (lambda: epochs.write_text("0\n2\n0 0\n1 77\n"), False),
        "a checkpoint is torn":
            (lambda: os.truncate(folder.parent / "replication-offset-checkpoint", 9), False),
    }


def losses(report):
    return [finding["lost"] for one in report["logs"] for finding in one["findings"]
            if "lost" in finding]


@pytest.mark.root
def test_a_repair_by_root_leaves_the_files_to_their_owner(fixture):
    node = fixture.node().start()
    create(node, "t")
    write(node, 0, 100)
    node.stop()
    change(node.data_dir / "t-0" / f"{0:020}.log", 500)
    for path in node.data_dir.rglob("*"):  # As on a volume, the top stays root's.
        os.chown(path, 1234, 5678)
    log("repair", node.data, "--yes")
    assert list(node.data_dir.glob("t-0/lost-*.bytes"))
    assert {(path.stat().st_uid, path.stat().st_gid)
            for path in node.data_dir.rglob("*")} == {(1234, 5678)}


def test_each_damage_is_found_and_its_repair_loses_what_was_said(fixture):
    node = written(fixture)
    folder, saved = pathlib.Path(node.data, "t-0"), os.path.join(fixture.directory, "saved")
    shutil.copytree(node.data, saved)
    values = {one["offset"]: one["value"] for one in dumped(folder, "record", "--records")
              if not one.get("value", "-").startswith("-")}
    for name, (do, loses) in damages(folder).items():
        do()
        log("check", node.data, code=FINDINGS)
        files = {path: path.read_bytes() for path in folder.iterdir()}
        told = losses(json.loads(log("repair", node.data, "--dry-run", "-o", "json",
                                     code=FINDINGS)))
        check(bool(told) == loses, f"{name}: {told}")
        if loses:
            check("--yes" in log("repair", node.data, code=1), name)
        check(files == {path: path.read_bytes() for path in folder.iterdir()}, f"{name}: changed")
        check(losses(json.loads(log("repair", node.data, "--yes", "-o", "json"))) == told, name)
        log("check", node.data)
        node.start()
        produce_lines(node, "t", ["new"])
        left = [value for offset, value in values.items()
                if not any(lost["first"] <= offset <= lost["last"] for lost in told)]
        read = quorate("consume", "t", "--from-beginning", "--exit-at-end", "-X",
                       "isolation.level=read_committed", "--bootstrap-server", node.address)[1]
        check(read.splitlines() == [*left, "new"], f"{name}: other records are lost than {told}")
        node.kill()
        shutil.rmtree(node.data)
        shutil.copytree(saved, node.data)


def test_nothing_is_found_in_healthy_directories(fixture):
    """Twenty times stopped or killed, amid writes, compactions, deletions and transactions."""
    node = fixture.node(extra=("log.cleaner.backoff.ms=100", "log.retention.check.interval.ms=200"))
    node.start()
    create(node, "t", *SMALL, "-c", "retention.bytes=3000000")
    create(node, "load", "-p", "3", "-c", "segment.ms=300")
    create(node, "keys", "-c", "segment.ms=100", "-c", "cleanup.policy=compact", "-c",
           "delete.retention.ms=100", "-c", "min.cleanable.dirty.ratio=0.01")
    server = ("--bootstrap-server", node.address)
    check("is running" in log("check", node.data, code=1), "a running node is checked")
    producer = Producer(0, "-X", "log_level=0", *server)
    first_segment = os.path.join(node.data, "t-0", "0" * 20 + ".log")
    compaction_marks = os.path.join(node.data, "keys-0", "compaction-marks")
    for turn in range(20):
        codec = ("none", "gzip", "snappy", "lz4", "zstd")[turn % 5]
        quorate("produce", "keys", "-X", f"compression.codec={codec}",
                "--property", "parse.key=true",
                "--property", "key.separator=:", *server,
                stdin="".join(f"{n % 7 + turn}:{n}\n" for n in range(200)))
        write(node, 0, 400)
        transactor = Transactor(node.address, f"tx{turn % 2}", 0)
        name = transactor.begin()
        transactor.fill(name, b"a", b"b")
        if turn % 3:
            transactor.end(name, commit=turn % 3 == 1)
        if turn == 10:
            create(node, "gone")
            produce_lines(node, "gone", ["x"])
            quorate("topic", "delete", "gone", "--yes", *server)
        if turn == 15:  # On a fast machine, the node runs for less than its timers' intervals.
            eventually(lambda: not os.path.exists(first_segment), "nothing deleted")
            eventually(lambda: os.path.exists(compaction_marks), "not compacted")
        node.kill() if turn % 2 else node.stop()
        check("no corruption" in log("check", node.data), f"turn {turn}")
        node.start()
    producer.stop()


def test_a_dump_tells_what_the_files_hold(fixture):
    node = written(fixture)
    folder = pathlib.Path(node.data, "t-0")
    records = dumped(folder, "record", "--records", "--from", 1499, "--to", 1502)
    check([one.get("value") for one in records] == [f"{1499:0999}", "-1", "-2", None], records)
    check("is aborted" in records[-1]["means"], records[-1])
    check([one["first"] for one in dumped(folder, "epoch", "--epochs")] == [0, 1503, 3006],
          "epochs")
    check(len(dumped(folder, "aborted", "--indexes")) == 3, "aborted transactions")
    check(dumped(folder, "producer", "--producers") and dumped(folder, "place", "--indexes"),
          "none")
    words = "".join(log("dump", one, "--records") for one in folder.parent.glob("__[ct][or][na]*"))
    check("group readers commits offset 5 in t/0" in words and "CompleteAbort" in words,
          words[-999:])
    check("quorate metadata log" in log("dump", folder.parent / "__cluster_metadata-0", "--records",
                                        code=1), "the keys of users are shown")
    change(min(folder.glob("*.log")), 100)
    check("damage position=0" in log("dump", folder, "--to", 50, code=FINDINGS), "no damage")
    check("not a partition" in log("dump", node.data, code=1), "a log directory is dumped")
    check("neither" in log("check", node.directory, code=1), "any directory is healthy")


def test_a_batch_that_is_being_appended_is_not_corrupt(fixture):
    node = fixture.node().start()
    create(node, "t")
    write(node, 0)
    check(node.stop() == 0, "no clean stop")
    [segment] = pathlib.Path(node.data, "t-0").glob("*.log")
    whole = segment.read_bytes()
    os.truncate(segment, len(whole) - 100)
    log("dump", segment.parent, code=FINDINGS)
    # The dump has read the size when its first byte arrives, and then waits for the full pipe.
    with subprocess.Popen([BINARY, "log", "dump", segment.parent, "--records", "-o", "json"],
                          stdout=subprocess.PIPE, text=True) as dump:
        first = json.loads(dump.stdout.readline())
        with segment.open("ab") as file:
            file.write(whole[-100:])
        rest = dump.stdout.read()
    check(first["bytes"] == len(whole) - 100, first)
    check(dump.returncode == 0, rest[-500:])


def test_zeros_ahead_of_a_fast_log_are_no_damage(fixture):
    node = fixture.node().start()
    create(node, "t", "-c", "quorate.durability=os")
    folder = pathlib.Path(node.data, "t-0")
    write(node, 0, 100)
    with ThreadPoolExecutor(1) as pool:
        writing = pool.submit(lambda: [write(node, 0, 400) for _ in range(10)])
        while not writing.done():
            log("dump", folder)
        writing.result()
    eventually(lambda: write(node, 0, 400) or dumped(folder, "zeros"), "no zeros")
    node.kill()
    ends = [one["last"] for one in dumped(folder, "batch")]
    check(dumped(folder, "zeros") and "cuts" not in log("check", node.data), "taken for torn")
    node.start()
    write(node, 0)
    check(node.stop() == 0, "no clean stop")
    check(not dumped(folder, "zeros"), "they outlive a clean stop")
    check([one["last"] for one in dumped(folder, "batch")][:len(ends)] == ends, "batches are lost")
    log("check", node.data)
