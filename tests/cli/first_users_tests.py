"""`format --add-scram`: a cluster whose only listener asks for a login has users from the start."""
import base64
import hashlib
import os
import subprocess
from pathlib import Path

from cli.support.secured import as_user, logs_in, nodes_with_logins
from harness.command import BINARY, quorate
from harness.fixture import CLUSTER, flip, start_fails
from harness.wait import check, eventually

ALICE = "SCRAM-SHA-256=[name=alice,password=xyzzy-1]"


def format_with(node, *flags):
    code, out, err = quorate("format", "-t", CLUSTER, "-c", node.config, *flags)
    check(code == 0, err)
    return out + err


def start(*nodes):
    before = [node.log().count("serves clients") if node.process else 0 for node in nodes]
    for node in nodes:
        node.start(wait=False)
    eventually(lambda: all(node.log().count("serves clients") > count
                           for node, count in zip(nodes, before, strict=True)), "not all serve")


def test_first_users_log_in_and_nobody_else_reads_their_keys(fixture):
    """By Kafka's name of the tool, with a password and with a salted one."""
    [node] = nodes_with_logins(fixture, 1)
    os.makedirs(node.data, mode=0o755)
    salted = base64.b64encode(hashlib.pbkdf2_hmac("sha512", b"xyzzy-2", b"pepper", 8192)).decode()
    bob = f'SCRAM-SHA-512=[name=bob,iterations=8192,salt="cGVwcGVy",saltedpassword="{salted}"]'
    tool = os.path.join(fixture.directory, "kafka-storage.sh")
    os.symlink(BINARY, tool)
    done = subprocess.run([tool, "format", "-t", CLUSTER, "-c", node.config, "--add-scram", ALICE,
                           "-S", bob], check=False, text=True, capture_output=True)
    check(done.returncode == 0 and "alice" in done.stdout and not done.stderr, str(done))
    for path in (node.data, os.path.join(node.data, ".first-users")):
        check(os.stat(path).st_mode & 0o077 == 0, f"others can read {path}")
    start(node)
    check(logs_in(node, "alice", "xyzzy-1"), node.log()[-1500:])
    check(logs_in(node, "bob", "xyzzy-2", "SCRAM-SHA-512"), "bob")
    check(not logs_in(node, "alice", "xyzzy-2"), "a wrong password")
    check(not logs_in(node, "alice", "xyzzy-1", "SCRAM-SHA-512"), "another mechanism")
    check("xyzzy" not in done.stdout + node.log(), "a password was shown")
    for path in filter(Path.is_file, Path(node.data).rglob("*")):
        stored = path.read_bytes()
        for secret in (b"xyzzy", salted.encode(), base64.b64decode(salted)):
            check(secret not in stored, str(path))


def test_first_users_of_three_nodes_are_made_once(fixture):
    """Two nodes are enough to begin; a user that is deleted stays so, whoever leads later."""
    nodes = nodes_with_logins(fixture, 3)
    for node in nodes:
        format_with(node, "-S", ALICE, "-S", "SCRAM-SHA-256=[name=bob,password=xyzzy-2]")
    start(*nodes[:2])
    check(logs_in(nodes[0], "alice", "xyzzy-1"), "two of three")
    start(nodes[2])
    check(all(logs_in(node, "bob", "xyzzy-2") for node in nodes), "on each node")
    code, _, err = as_user(nodes[0], "alice", "xyzzy-1", "SCRAM-SHA-256", "user", "delete", "bob")
    check(code == 0, err)
    for node in nodes:
        check(node.stop() == 0, node.log()[-500:])
        check("has no effect" in format_with(node, "-g", "-S", ALICE), "formatted already")
    start(*nodes)
    for node in nodes:
        check(logs_in(node, "alice", "xyzzy-1") and not logs_in(node, "bob", "xyzzy-2"), "bob")
        check(not os.path.exists(os.path.join(node.data, ".first-users")), "old keys are left")


def test_a_wrong_first_user_formats_nothing(fixture):
    [node] = nodes_with_logins(fixture, 1)
    for wrong in ("SCRAM-SHA-256=[name=a,password=one,xyzzy]", "[name=a,password=xyzzy]", ALICE):
        code, out, err = quorate("format", "-t", CLUSTER, "-c", node.config, "-S", ALICE,
                                 "-S", wrong)
        check(code == 1 and "--add-scram 2" in err and "xyzzy" not in out + err, err)
    format_with(node, "--dry-run", "-S", ALICE)
    check(not os.path.exists(node.data), "something was written")


def test_damaged_first_users_stop_the_start(fixture):
    [node] = nodes_with_logins(fixture, 1)
    format_with(node, "-S", ALICE)
    flip(os.path.join(node.data, ".first-users"), 40)
    start_fails(node, ".first-users", "corrupt")
