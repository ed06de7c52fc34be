"""Runs commands and the bundled Kafka tools on a node, and reads what they print."""
import json
import os
import pathlib
import shlex
import subprocess

from harness.command import BINARY, quorate
from harness.wait import check, eventually

NOTHING, FAILED, FINDINGS = 0, 1, 4
PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required"
GROUPS, CONFIGS, OFFSETS = "kafka-consumer-groups.sh", "kafka-configs", "kafka-get-offsets.sh"
LONG = "a-topic-with-quite-a-long-name-in-it"


def on(node, *arguments, code=0):
    """What a command says to `node`: stdout, or stderr where it has to fail."""
    done, out, err = quorate(*arguments, "--bootstrap-server", node.address)
    check(done == code, f"{arguments}: exit {done}: {out} {err}")
    return err if code == FAILED else out


def findings(node, *arguments, of=("why",)):
    """What is wrong, by kind."""
    _, out, err = quorate(*of, *arguments, "--bootstrap-server", node.address, "-o", "json")
    check(out, err)
    return {finding["kind"]: finding for finding in json.loads(out)["findings"]}


def leave(node, topic, group, count=1):
    """A member reads `count` records for the group, and leaves."""
    out = on(node, "consume", topic, "--group", group, "--from-beginning", "-n", str(count))
    check(len(out.splitlines()) == count, out)


def committed(node, group):
    """The group's offsets by topic and partition."""
    [found] = json.loads(on(node, "group", "describe", group, "-o", "json"))["groups"]
    return {(one["topic"], one["partition"]): one["committed_offset"]
            for one in found["partitions"]}


def last_change(node, path):
    return on(node, "metadata", "blame", path, "-n", "1").splitlines()[-1].split()[0]


def tool(line, address=None, *, code=0, stdin="", env=None):
    """Runs the binary under the name that `line` begins with; `code=None` allows any outcome."""
    server = ["--bootstrap-server", address] if address else []
    done = subprocess.run(shlex.split(line) + server, executable=BINARY, input=stdin, text=True,
                          capture_output=True, timeout=30, env={**os.environ, **(env or {})})
    check(code in (None, done.returncode), f"{line[:60]}: exit {done.returncode}: {done.stderr}")
    return done


def save(fixture, name, text):
    path = pathlib.Path(fixture.directory, name)
    path.write_text(text)
    return path


def said(node, line, code=0):
    done = tool(f"quorate {line}", node.address, code=code)
    return done.stdout + done.stderr


def run_as_printed(advice, *more):
    for command in advice[advice.index("quorate "):].split("; "):
        code, out, err = quorate(*shlex.split(command, comments=True)[1:], *more)
        check(code == 0, f"{command}: {out}{err}")


def add_voter(node, leader):
    """Adds `node`, once it has caught up."""
    eventually(lambda: quorate("quorum", "add-voter", "-c", node.config, "--controllers",
                               leader.controller_address)[0] == 0, f"add-voter {node.node_id}")
