"""Questions about the past: `quorate metadata log, cat, diff, blame` on the directory of a node."""
import json
import os
import pty
import re
import select
import signal
import struct
import subprocess

from harness import batches as wire
from harness.command import BINARY, quorate
from harness.fixture import create
from harness.wait import check, eventually


def ask(node, command, *arguments, code=0):
    """Runs `quorate metadata`; returns what it printed: stdout, or stderr where it has to fail."""
    done, out, err = quorate("metadata", command, node.data, *arguments)
    check(done == code, f"{command} {arguments}: exit {done}: {out} {err}")
    return err if code else out


def ask_json(node, command, *arguments):
    return json.loads(ask(node, command, *arguments, "-o", "json"))


def records(node, *arguments):
    return [json.loads(line) for line in ask(node, "log", *arguments, "-o", "jsonl").splitlines()]


def on(node, *arguments):
    code, out, err = quorate(*arguments, "--bootstrap-server", node.address)
    check(code == 0, f"{arguments}: exit {code}: {err}")
    return out


def two_nodes(fixture):
    """A controller and a second broker, with the topic orders on both, led by the second one."""
    node = fixture.node().start()
    other = fixture.node("other", node_id=2, controller=node).start()
    create(node, "orders", "--replica-assignment", "2:1")
    return node, other


def test_a_killed_leader_is_found(fixture):
    """blame, diff, cat and log tell how a partition moved when its leader was killed."""
    node, other = two_nodes(fixture)
    before = records(node)[-1]["index"] + 1
    other.kill()
    eventually(lambda: ask_json(node, "cat", "orders/0")["parts"][0]["fields"]["leader"] == 1,
               "the partition moved")

    newest = ask_json(node, "blame", "orders/0")["changes"][0]
    check(newest["parts"][0]["fields"]["leader"] == {"before": 2, "after": 1}, newest)
    check("2" in newest["cause"]["reason"] and newest["index"] >= before, newest)
    text = ask(node, "blame", "orders/0")
    check("leader 2 -> 1" in text.splitlines()[1] and "created: leader 2" in text, text)

    changes = ask(node, "diff", str(before), "now", "orders")
    check(re.search(r"^orders/0: leader 2 -> 1, ISR 2,1 -> 1", changes, re.M), changes)
    check(f"from before offset {before} (20" in changes, changes)
    check("brokers/2: fenced no -> yes" in ask(node, "diff", str(before), "now"), "the broker")

    then = ask_json(node, "cat", "orders/0", "--at", str(newest["index"]))
    leader = then["parts"][0]["fields"]["leader"]
    check(leader == 2 and then["before_index"] <= newest["index"], then)
    moved = records(node, "--broker", "2", "--type", "partition_change")
    check(moved and moved[-1]["path"] == "topics/orders/0", moved)
    check(moved[-1]["brokers"]["1"] == node.address, moved)


def test_what_another_client_changed_is_found(fixture):
    """Each change is found by its client, and a setting's old value is told."""
    node = fixture.node().start()
    with wire.Connection(node.address) as connection:
        connection.call(wire.create_topic("by-another"))
    create(node, "orders", "-c", "retention.ms=1000000")
    on(node, "topic", "alter", "orders", "-c", "retention.ms=2000000")

    paths = {record["path"] for record in records(node, "--client", "by-hand")}
    check("topics/by-another" in paths and not any("orders" in path for path in paths), paths)
    blamed = ask_json(node, "blame", "configs/orders/retention.ms")["changes"]
    check([change["parts"][0]["words"] for change in blamed] ==
          ["1000000 -> 2000000", "set to 1000000"], blamed)
    check(blamed[0]["cause"]["client_id"] == "quorate-cli", blamed)
    check("'quorate-cli' at 127.0.0.1 [CreateTopics]\n" in ask(node, "blame", "orders"), "who asks")
    error = ask(node, "log", "--client", "by-hnad", code=1)
    check("the nearest is by-hand" in error and "quorate-cli" in error, error)


def test_a_deleted_topic_is_found(fixture):
    """What is gone is told with the record it went with, and shown as it was before."""
    node = fixture.node().start()
    create(node, "orders", "-p", "3")
    on(node, "topic", "delete", "orders", "--yes")
    error = ask(node, "cat", "orders", code=1)
    index = re.search(r"it was deleted at offset \d+ \(20.*--at (\d+) shows", error)
    check(index, error)
    check("PARTITIONS" in ask(node, "cat", "orders", "--at", index[1]), "as it was")
    check(len(ask_json(node, "cat", "orders", "--at", index[1])["parts"]) == 4, "its partitions")
    newest = ask(node, "blame", "orders").splitlines()[1]
    check("deleted; was: partitions 3" in newest and "[DeleteTopics]" in newest, newest)
    deleted = records(node, "--topic", "orders")[-1]
    found = (deleted["record"]["type"], deleted["path"])
    check(found == ("remove_topic", "topics/orders"), deleted)
    check("orders: deleted" in ask(node, "diff", index[1], "now"), "diff")


def test_unknown_names_and_moments_are_refused(fixture):
    """With what there is, and the nearest."""
    node = fixture.node().start()
    create(node, "orders", "-p", "2")
    for arguments, code, expected in (
            (("cat", "ordes"), 1, "the nearest is orders"),
            (("cat", "orders/7"), 1, "there are: 0, 1"),
            (("cat", "brokers/2"), 1, "there are: 1"),
            (("cat", "orders/x"), 2, "not a partition number"),
            (("cat", "orders", "--at", "yesterday"), 2, "'yesterday' is not a point in time"),
            (("cat", "orders", "--at", "2099-01-01"), 2, "in the future"),
            (("cat", "orders", "--at", "99999"), 1, "offset 99999 does not exist yet"),
            (("cat", "orders", "--at", "1"), 1, "it was created at offset"),
            (("blame", "ordes"), 1, "the nearest is orders"),
            (("diff", "-1h", "now", "ordes"), 1, "the nearest is orders"),
            (("diff", "now", "1"), 2, "give the earlier point in time first"),
            (("log", "--topic", "ordes"), 1, "the nearest is orders"),
            (("log", "--broker", "9"), 1, "there are: 1"),
            (("log", "--type", "partition_chnage"), 1, "the nearest is partition_change")):
        error = ask(node, *arguments, code=code)
        check(expected in error, f"{arguments}: {error}")


def text_field(number, text):
    """A field of a protobuf message."""
    return bytes([number << 3 | 2, len(text)]) + text


def topic_batch(index, term, name):
    """A batch of the metadata log with one record, a topic."""
    return record_batch(index, term, 4, text_field(1, name) + text_field(2, name[:16].ljust(16)))


def record_batch(index, term, kind, fields):
    value = text_field(kind, fields)
    batch = wire.batch_of(wire.record(value=value), 1, 1000 + index, 1000 + index)
    return struct.pack(">q", index) + batch[8:12] + struct.pack(">i", term) + batch[16:]


def write_log(fixture, *batches):
    """The fixture's directory has this metadata log, from one moment to the next."""
    log = os.path.join(fixture.directory, "__cluster_metadata-0")
    os.makedirs(log, exist_ok=True)
    with open(os.path.join(log, "new"), "wb") as file:
        file.write(b"".join(batches))
    os.replace(os.path.join(log, "new"), os.path.join(log, "0" * 20 + ".log"))


def test_users_text_stays_text(fixture):
    """A name in the log moves no cursor, whoever wrote it."""
    write_log(fixture, topic_batch(0, 1, b"x\x1b[2Jy"))
    for command in (["log"], ["cat", "topics"], ["cat", "unknown"], ["blame", "topics"],
                    ["diff", "0", "now"], ["log", "--topic", "unknown"], ["log", "--oneline"]):
        _, out, err = quorate("metadata", command[0], fixture.directory, *command[1:])
        check("\x1b" not in out + err and "x\\x1b[2Jy" in out + err, f"{command}: {out} {err}")
    code, out, _ = quorate("metadata", "cat", fixture.directory, "topics", "-o", "json")
    check(code == 0 and json.loads(out)["parts"][0]["path"] == "topics/x\x1b[2Jy", out)


def test_secrets_of_users_are_not_printed(fixture):
    """Who reads a node's disk sees which users there are, not what proves who they are."""
    def user(index, key):
        keys = b"".join(text_field(number, key) for number in (3, 4, 5, 8, 9))
        return record_batch(index, 1, 13, text_field(1, b"alice") + b"\x10\x01" + keys)
    write_log(fixture, user(0, b"PROOF-1"), user(1, b"PROOF-2"))
    for command in (["log"], ["state"], ["cat", "user_credential"], ["blame", "user_credential"],
                    ["diff", "0", "now"], ["cat", "user_credential", "-o", "json"],
                    ["log", "--oneline"]):
        code, out, err = quorate("metadata", command[0], fixture.directory, *command[1:])
        check(code == 0 and "alice" in out and "PROOF" not in out + err and
              b"PROOF".hex() not in out + err, f"{command}: {out} {err}")


def test_the_log_is_followed(fixture):
    """--follow shows what comes, and ends with Ctrl-C."""
    node = fixture.node().start()
    create(node, "first")
    with subprocess.Popen([BINARY, "metadata", "log", node.data, "--follow", "--type", "topic",
                           "-o", "jsonl"], stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                          text=True) as reader:
        for name in ("first", "second", "third"):
            if name != "first":
                create(node, name)
            line = json.loads(reader.stdout.readline())
            check(line["record"]["name"] == name, line)
        reader.send_signal(signal.SIGINT)
        check(reader.wait(10) == 130, reader.stderr.read())


def test_replaced_records_are_told_when_following(fixture):
    """What a new leader puts in the place of records that were shown is shown as well."""
    write_log(fixture, topic_batch(0, 1, b"kept"), topic_batch(1, 1, b"replaced"))
    with subprocess.Popen([BINARY, "metadata", "log", fixture.directory, "-n", "4", "--follow",
                           "-o", "jsonl"], stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                          text=True) as reader:
        names = [json.loads(reader.stdout.readline())["record"]["name"] for _ in range(2)]
        check(names == ["kept", "replaced"], names)
        write_log(fixture, topic_batch(0, 1, b"kept"), topic_batch(1, 2, b"new"),
                  topic_batch(2, 2, b"newer"))
        out, err = reader.communicate(timeout=20)
        names = [json.loads(line)["record"]["name"] for line in out.splitlines()]
        check(names == ["new", "newer"] and reader.returncode == 0, f"{names} {err}")
        check("a new leader has replaced the records from offset 1 on" in err, err)


def test_replaced_decisions_are_told_when_following(fixture):
    write_log(fixture, topic_batch(0, 1, b"kept"), topic_batch(1, 1, b"replaced"))
    with subprocess.Popen([BINARY, "metadata", "log", fixture.directory, "--oneline", "--follow"],
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as reader:
        try:
            for expected in "OFFSET", "topic kept", "topic replaced":
                assert expected in reader.stdout.readline()
            write_log(fixture, topic_batch(0, 1, b"kept"), topic_batch(1, 2, b"new"))
            for expected in "replaced the records from offset 1 on", "topic new":
                assert expected in reader.stdout.readline()
        finally:
            reader.terminate()


def test_the_past_goes_back_to_the_oldest_snapshot(fixture):
    """Behind it answers begin with where the past is known from."""
    node = fixture.node(extra=["metadata.log.max.record.bytes.between.snapshots=3000",
                               "metadata.max.retention.bytes=1"]).start()
    create(node, "orders")

    def oldest():
        create(node, f"t{oldest.count}")
        oldest.count += 1
        return next((int(line.split()[0]) for line in ask(node, "snapshots").splitlines()
                     if line[0].isdigit()), 0)
    oldest.count = 0
    eventually(lambda: oldest() > 60, "the log begins later", 60)
    check(ask(node, "blame", "orders").startswith("history starts at offset "), "blame")
    check("no change since" in ask(node, "blame", "orders"), "an old topic")
    check(ask(node, "diff", "1", "now").startswith("history starts at offset "), "diff")
    check("history starts at offset " in ask(node, "cat", "orders", "--at", "1", code=1), "cat")
    check("history starts at offset " in quorate("metadata", "log", node.data, "--oneline")[2],
          "log")
    check(ask_json(node, "blame", "orders")["known_since"]["index"] > 1, "as JSON")
    # A record of the log that is left has its names, though the topic was made before it.
    on(node, "topic", "delete", "orders", "--yes")
    check(records(node, "--topic", "orders")[-1]["path"] == "topics/orders", "names")


def test_the_shell_keeps_its_place_and_its_moment(fixture):
    """Lines from standard input; the exit code is that of the last one."""
    node = fixture.node().start()
    create(node, "orders", "-c", "retention.ms=1000000")
    before = records(node)[-1]["index"] + 1
    on(node, "topic", "delete", "orders", "--yes")

    def shell(*lines, code=0, place=(node.data,)):
        done, out, err = quorate("metadata", "shell", *place, stdin="\n".join(lines) + "\n")
        check(done == code, f"{lines}: exit {done}: {out} {err}")
        return out + err
    check("it was deleted at offset" in shell("cat orders", code=1), "now it is gone")
    said = shell(f"at {before}", "cd orders", "ls", "cat /configs/orders", "cd ..", "ls", "exit",
                 "dog")
    check("\n0\n" in said and "retention.ms  1000000" in said and "\norders\n" in said, said)
    check("orders: deleted" in shell(f"diff {before}"), "diff")
    check("created: partitions 1" in shell("cd /topics", "blame orders"), "blame")
    check("deleted" not in shell(f"at {before}", "blame topics/orders"), "what came later")
    check("there is no command 'dog'" in shell("dog", code=2), "a word that is none")
    cluster = ("--bootstrap-server", node.address)
    check("brokers/1" in shell("cat brokers", place=cluster), "of a cluster")


def test_the_shell_completes_paths(fixture):
    """Tab behind the begin of a topic's name, on a terminal."""
    node = fixture.node().start()
    create(node, "orders")
    terminal, end = pty.openpty()

    def read_until(pattern):
        said = b""
        while not re.search(pattern, said, re.DOTALL):
            check(select.select([terminal], [], [], 10)[0], f"no {pattern} in {said}")
            said += os.read(terminal, 4096)
    with subprocess.Popen([BINARY, "metadata", "shell", node.data], stdin=end, stdout=end,
                          stderr=end, env={**os.environ, "TERM": "xterm"}) as shell:
        try:
            read_until(b"/> ")
            os.write(terminal, b"cat ord\t/0\n")
            read_until(b"\norders/0 .*/> $")
            os.write(terminal, b"exit\n")
            check(shell.wait(10) == 0, "exit ends it")
        finally:
            shell.kill()
    os.close(end)
    os.close(terminal)
