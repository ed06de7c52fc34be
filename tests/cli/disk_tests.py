"""What people do to a node's directories and settings between two starts loses no record."""
import os
import re
import shutil
import subprocess

from harness.command import BINARY, quorate
from harness.fixture import CLUSTER, consume_lines, create, produce_lines, start_fails
from harness.node import Node
from harness.wait import check, eventually

LINES = [f"record {i}" for i in range(1000)]


def directories(fixture, *names):
    return [os.path.join(fixture.directory, name) for name in names]


def with_settings(node, *settings):
    node.write_config(settings)
    return node


def formatted(node, *settings):
    """As the node asks for it: only what is new."""
    with_settings(node, *settings)
    code, _, err = quorate("format", "-t", CLUSTER, "-c", node.config, "--ignore-formatted")
    check(code == 0, f"format: {err}")
    return node


def told_commands(node):
    """Runs what the refusal says behind "To move it:"."""
    found = re.findall(r"To move it: (.*)", node.log())
    check(found, f"no commands: {node.log()[-800:]}")
    command = found[-1].replace("quorate format", f"{BINARY} format")
    done = subprocess.run(command, shell=True, capture_output=True, text=True, check=False)
    check(done.returncode == 0, f"{command}: {done.stderr}")


def has_all(node, lines=tuple(LINES)):
    return sorted(consume_lines(node, "t")) == sorted(lines)


def test_order_of_log_dirs(fixture):
    """Another order of log.dirs, and a new disk named first, change nothing."""
    a, b, c = directories(fixture, "a", "b", "c")
    node = formatted(fixture.node(), f"log.dirs={a},{b}")
    node.start()
    create(node, "t", "-p", "4")
    produce_lines(node, "t", LINES)
    for dirs in (f"{b},{a}", f"{c},{b},{a}", f"{a},{c},{b}"):
        node.stop()
        formatted(node, f"log.dirs={dirs}").start()
        check(has_all(node), f"records are missing with log.dirs={dirs}")


def test_a_mistyped_directory(fixture):
    """Who formats it all the same is told where the records are; named again, they are there."""
    a, b, typo = directories(fixture, "a", "b", "bb")
    node = formatted(fixture.node(), f"log.dirs={a},{b}").start()
    create(node, "t", "-p", "4")
    produce_lines(node, "t", LINES)
    node.stop()
    start_fails(with_settings(node, f"log.dirs={a},{typo}"), f"{typo} is not formatted, and {a} is",
                "if log.dirs named another directory before")
    formatted(node, f"log.dirs={a},{typo}").start()
    _, out, _ = quorate("why", "--bootstrap-server", node.address)
    check("broker 1 is without the log directory that holds it" in out, out)
    check("log.dirs of broker 1 names its directory" in out, out)
    node.stop()
    formatted(node, f"log.dirs={a},{b}").start()
    check(has_all(node), "records are missing")


def test_another_place_for_the_metadata(fixture):
    """metadata.log.dir set anew or taken out stops the start, and names commands that work."""
    a, m = directories(fixture, "a", "m")
    node = formatted(fixture.node(), f"log.dirs={a}").start()
    create(node, "t", "-p", "4")
    produce_lines(node, "t", LINES)
    node.stop()
    start_fails(with_settings(node, f"log.dirs={a}", f"metadata.log.dir={m}"),
                f"the metadata of this node is in {a}")
    told_commands(node)
    node.start()
    check(has_all(node), "records are missing after the move")
    node.stop()
    start_fails(with_settings(node, f"log.dirs={a}"), f"the metadata of this node is in {m}")
    told_commands(node)
    node.start()
    check(has_all(node), "records are missing after the move back")


def test_a_voter_moves_with_its_log(fixture):
    """A lone controller that was formatted with --standalone serves after its log has moved."""
    a, m = directories(fixture, "a", "m")
    node = fixture.node(first_voters="--standalone")
    node.write_config([f"log.dirs={a}"])
    node.format()
    node.start()
    create(node, "t", "-p", "1")
    produce_lines(node, "t", LINES)
    node.stop()
    node.write_config([f"log.dirs={a}", f"metadata.log.dir={m}"])
    start_fails(node, "To move it:")
    told_commands(node)
    node.start()
    check(has_all(node), "records are missing")


def test_lost_metadata_of_a_lone_node(fixture):
    """Without its metadata a lone node refuses to run on its partitions, until a person says so."""
    a, m = directories(fixture, "a", "m")
    settings = (f"log.dirs={a}", f"metadata.log.dir={m}")
    node = formatted(fixture.node(), *settings).start()
    create(node, "t", "-p", "1")
    produce_lines(node, "t", LINES)
    node.stop()
    os.rename(m, m + ".away")
    start_fails(formatted(node, *settings), f"the partitions in {a} rest on it")
    check(os.path.isdir(os.path.join(a, "t-0")), "the partition was touched")
    arguments = ("format", "-t", CLUSTER, "-c", node.config, "--forget-metadata")
    code, out, err = quorate(*arguments, "--dry-run")
    check(code == 0 and "t-0" in out, f"--dry-run: {out} {err}")
    start_fails(node, "rest on it")
    shutil.rmtree(m)
    os.rename(m + ".away", m)
    node.start()
    check(has_all(node), "records are missing once the disk is back")
    node.stop()
    shutil.rmtree(m)
    formatted(node, *settings)
    check(quorate(*arguments)[0] == 0, "--forget-metadata")
    node.start()
    eventually(lambda: "t-0" in "".join(name for name in os.listdir(a) if name.endswith(".stray")),
               "the partition is not set aside")


def test_a_disk_away_for_one_start(fixture):
    """The partitions of an absent disk wait for it, the others are served, and all come back."""
    a, b = directories(fixture, "a", "b")
    node = formatted(fixture.node(), f"log.dirs={a},{b}").start()
    create(node, "first", "-p", "1")
    eventually(lambda: "quorate.metadata.level" in quorate("metadata", "log", a)[1],
               "the metadata has no level")
    create(node, "t", "-p", "6")
    produce_lines(node, "t", LINES)
    node.stop()
    with_settings(node, f"log.dirs={a}").start()
    out = quorate("topic", "describe", "t", "--bootstrap-server", node.address)[1]
    check(len(re.findall(r"^\d+ +none ", out, re.M)) == 3, f"half of them wait: {out}")
    node.stop()
    with_settings(node, f"log.dirs={b},{a}").start()
    eventually(lambda: has_all(node), "records are missing once the disk is back")


def test_an_old_disk_does_not_lead(fixture):
    """A replica that was copied to another disk goes on there when the old disk is back."""
    first = fixture.node("one")
    a, b = directories(fixture, "a", "b")
    formatted(first, f"log.dirs={a},{b}", "min.insync.replicas=1").start()
    second = Node(os.path.join(fixture.directory, "two"), CLUSTER, 2, ["min.insync.replicas=1"],
                  controller=first)
    fixture.nodes.append(second)
    second.start()

    def in_sync(count):
        out = quorate("topic", "describe", "t", "--bootstrap-server", first.address)[1]
        return len(re.findall(r" (1,2|2,1) +(1,2|2,1) ", out)) == count

    code, _, err = quorate("topic", "create", "t", "--replica-assignment", "1:2,1:2,1:2,1:2",
                           "--bootstrap-server", first.address)
    check(code == 0, err)
    produce_lines(first, "t", LINES[:300])
    first.stop()
    with_settings(first, f"log.dirs={a}", "min.insync.replicas=1").start()
    eventually(lambda: in_sync(4), "the replicas of the absent disk are not copied")
    produce_lines(first, "t", LINES[300:600])
    second.stop()
    produce_lines(first, "t", LINES[600:])
    first.stop()
    with_settings(first, f"log.dirs={b},{a}", "min.insync.replicas=1").start()
    eventually(lambda: has_all(first), "records are missing: an old copy leads")
