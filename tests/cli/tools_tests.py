"""The command line as people use it: what it says, in which words, and when it gives up."""
import fcntl
import json
import os
import pty
import signal
import struct
import subprocess
import termios
import time

from harness.command import BINARY, quorate
from harness.fixture import consume_lines, create, produce_lines
from harness.ports import free_port
from harness.quickstart import Quickstart, quickstart_port
from harness.wait import check, eventually


def on(node, *arguments, stdin="", timeout=30):
    """Runs a command on the cluster of `node`; returns (exit code, stdout, stderr)."""
    return quorate(*arguments, "--bootstrap-server", node.address, stdin=stdin, timeout=timeout)


def run_bytes(*arguments, stdin=b"", stdout=subprocess.PIPE):
    return subprocess.run([BINARY, *arguments], check=False, input=stdin, stdout=stdout,
                          stderr=subprocess.PIPE, timeout=60)


# --- Nobody there ---


def test_nobody_listens(fixture):
    """Every command that asks a server says at once that none is there, with exit code 3."""
    at = f"127.0.0.1:{free_port()}"
    commands = ["topic list", "topic describe t", "topic create t", "topic alter t -p 2",
                "topic delete t --yes", "produce t", "consume t", "consume t -g g --idle-ms 60000",
                "consume t --from-beginning -e", "cluster info", "quorum status",
                "quorum remove-voter --id 1"]
    for command in commands:
        started = time.monotonic()
        code, _, err = quorate(*command.split(), "--bootstrap-server", at, stdin="x\n")
        seconds = time.monotonic() - started
        check(code == 3 and "refused" in err.lower(), f"{command}: exit {code}: {err}")
        check(seconds < 5, f"{command}: {seconds:.1f} s")


def test_a_lost_quorum_is_told(fixture):
    """Where no controller is active nothing a broker last heard is shown as the state of things."""
    node = fixture.node().start()
    other = fixture.node("other", node_id=2, controller=node).start()
    create(other, "t", "-r", "2")  # The broker that took the request knows of the topic.
    code, out, err = on(other, "cluster", "info")
    check(code == 0 and out.count(" up ") == 2, f"before: {code} {out} {err}")
    node.kill()
    code, out, err = on(other, "cluster", "info")
    check(code == 3 and " up " not in out and "unreachable" in out, f"after: {code} {out}")
    check("no controller is active" in err and "status -c " in err, err)
    code, out, _ = on(other, "cluster", "info", "-o", "json")
    state = json.loads(out)
    check(code == 3 and not state["controller_active"], out)
    check([broker["reachable"] for broker in state["brokers"]] == [False, True], out)
    for command in ("describe", "list"):
        code, out, err = on(other, "topic", command)
        check(code == 3 and "t" in out and "may be old" in err, f"{command}: {code} {err}")


# --- Output ---


def test_output_that_cannot_be_written(fixture):
    """A full disk behind the output is an error of every command, with its reason."""
    node = fixture.node().start()
    produce_lines(node, "t", [f"record {i}" for i in range(2000)])
    at = ["--bootstrap-server", node.address]
    commands = [["consume", "t", "--from-beginning", "-e", *at], ["topic", "list", *at],
                ["topic", "describe", *at], ["topic", "create", "new", *at],
                ["cluster", "info", *at],
                ["quorum", "status", "-o", "json", *at], ["metadata", "log", node.data],
                ["metadata", "state", node.data], ["metadata", "snapshots", node.data],
                ["storage", "random-uuid"], ["simulate", "--list-faults"], ["--version"],
                ["topic", "--help"]]
    for command in commands:
        with open("/dev/full", "wb") as full:
            done = run_bytes(*command, stdout=full)
        check(done.returncode == 1 and b"No space left" in done.stderr,
              f"{command}: exit {done.returncode}: {done.stderr.decode()}")


def test_a_group_loses_nothing_with_its_output(fixture):
    """Records that could not be written, or that nobody read on for, are not behind the group."""
    node = fixture.node().start()
    lines = [f"record {i}" for i in range(30000)]  # more than a pipe holds
    produce_lines(node, "t", lines)
    command = ["consume", "t", "-g", "g", "--from-beginning", "-e", "--bootstrap-server",
               node.address]
    with open("/dev/full", "wb") as full:
        check(run_bytes(*command, stdout=full).returncode == 1, "a full disk")
    # As `| head -1`: the reader goes, and the group is left at once all the same.
    reader = subprocess.Popen([BINARY, *command], stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    check(reader.stdout.readline() == b"record 0\n", "the first record")
    reader.stdout.close()
    check(reader.wait(30) == 141 and b"error" not in reader.stderr.read(), "the reader left")
    started = time.monotonic()
    code, out, err = quorate(*command)
    check(code == 0 and out.splitlines()[-1] == lines[-1], f"{code} {err}")
    check(time.monotonic() - started < 10, "the group was not left")


def test_a_reader_that_leaves(fixture):
    """`consume | head` ends with head, also if no further record comes."""
    node = fixture.node().start()
    produce_lines(node, "t", ["a", "b"])
    reader = subprocess.Popen([BINARY, "consume", "t", "--from-beginning", "--bootstrap-server",
                               node.address], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
    check(reader.stdout.readline() == b"a\n", "the first record")
    reader.stdout.close()
    check(reader.wait(10) == 141, "the exit code")


def test_closed_input_and_output(fixture):
    """With standard input or output closed a command ends with an error that says so."""
    node = fixture.node().start()
    create(node, "t")
    for command, closed in (("produce t", "<&-"), ("topic list", ">&-")):
        done = subprocess.run(["sh", "-c", f'exec "$0" {command} --bootstrap-server "$1" {closed}',
                               BINARY, node.address], check=False, capture_output=True, timeout=20)
        check(done.returncode == 1 and b"Bad file descriptor" in done.stderr,
              f"{command}: {done.returncode} {done.stderr}")


def test_bytes_that_are_no_text(fixture):
    """Keys, values and headers that are no UTF-8 come out whole, as JSON and as they are."""
    node = fixture.node().start()
    create(node, "t")
    at = ["--bootstrap-server", node.address]
    parse = ["--property", "parse.key=true", "--property", "parse.headers=true"]
    line = b"h:\x80\t\xfe\xff\t\xff\xfe\x80bin\x00\n"
    check(run_bytes("produce", "t", *parse, *at, stdin=line).returncode == 0, "produce")
    read = ["consume", "t", "--from-beginning", "-e", *at]
    record = json.loads(run_bytes(*read, "-o", "jsonl").stdout)
    check(record["value_base64"] == "//6AYmluAA==" and record["key_base64"] == "/v8=", record)
    check(record["headers"][0]["value_base64"] == "gA==", record)
    check(run_bytes(*read).stdout == b"\xff\xfe\x80bin\x00\n", "the bytes as they are")


def test_a_name_that_is_no_text_is_listed_as_json(fixture):
    """Clients choose their transactional ids, and need not choose UTF-8."""
    node = fixture.node().start()
    create(node, "t")
    subprocess.run([b"kcat", b"-P", b"-b", node.address.encode(), b"-t", b"t", b"-X",
                    b"transactional.id=a\xffb"], input=b"x\n", capture_output=True, check=True,
                   timeout=30)
    listed = run_bytes("transaction", "list", "--all", "-o", "json", "--bootstrap-server",
                       node.address)
    check(listed.returncode == 0 and "a\ufffdb" in listed.stdout.decode(), listed)


def test_a_broker_id_beyond_32_bits_is_no_other_broker(fixture):
    node = fixture.node().start()
    code, _, err = quorate("topic", "create", "t", "--replica-assignment", str(2**32 + 1),
                           "--bootstrap-server", node.address)
    check(code != 0 and "--replica-assignment" in err, err)


def test_the_metadata_logs_json_is_whole(fixture):
    """Fields whose value is 0 are there: partition 0, offset 0, a leader epoch of 0."""
    node = fixture.node().start()
    create(node, "orders", "-p", "2")
    code, out, err = quorate("metadata", "log", node.data, "-o", "jsonl")
    records = [json.loads(line)["record"] for line in out.splitlines()]
    partitions = [r for r in records if r["type"] == "partition"]
    check(code == 0 and [p["partition"] for p in partitions] == [0, 1], f"{partitions} {err}")
    check(partitions[0]["leader_epoch"] == 0 and partitions[0]["leader_recovering"] is False,
          partitions)


def on_terminal(columns, *arguments):
    """Runs a command on a terminal of so many columns; returns its lines."""
    ours, theirs = pty.openpty()
    fcntl.ioctl(theirs, termios.TIOCSWINSZ, struct.pack("HHHH", 24, columns, 0, 0))
    with subprocess.Popen([BINARY, *arguments], stdin=subprocess.DEVNULL, stdout=theirs,
                          stderr=subprocess.DEVNULL) as process:
        os.close(theirs)
        out = b""
        while True:
            try:
                piece = os.read(ours, 65536)
            except OSError:  # the other end is closed
                break
            if not piece:
                break
            out += piece
        check(process.wait(30) == 0, f"{arguments}: {out}")
    os.close(ours)
    return out.decode().replace("\r\n", "\n").splitlines()


def test_80_columns(fixture):
    """What describes topics and the cluster fits a common terminal."""
    node = fixture.node(extra=["broker.rack=a-rack-with-a-name-that-is-much-too-long-for-a-line"])
    node.start()
    create(node, "orders-of-the-last-quarter", "-p", "3", "-c", "retention.ms=86400000",
           "-c", "cleanup.policy=compact,delete", "-c", "max.message.bytes=2000000")
    at = ["--bootstrap-server", node.address]
    for command in (["topic", "describe", "orders-of-the-last-quarter"], ["cluster", "info"],
                    ["topic", "list"], ["quorum", "status"]):
        lines = on_terminal(80, *command, *at)
        check(len(lines) > 1 and max(map(len, lines)) <= 80, "\n".join(lines))


# --- Reading ---


def test_a_group_reads_all_before_it_ends(fixture):
    """consume --group --exit-at-end gives every record of every partition; what it cannot have, as
    another member has it, is said."""
    node = fixture.node().start()
    create(node, "many", "-p", "6")
    lines = [str(i) for i in range(30000)]
    produce_lines(node, "many", lines)
    for group in ("a", "b"):
        code, out, err = on(node, "consume", "many", "-g", group, "--from-beginning", "-e")
        check(code == 0 and sorted(out.splitlines()) == sorted(lines),
              f"{group}: exit {code}, {len(out.splitlines())} records: {err}")
    code, out, err = on(node, "consume", "many", "-g", "a", "-e")
    check(code == 0 and out == "", f"again: exit {code}: {out[:100]} {err}")

    create(node, "two", "-p", "2")
    produce_lines(node, "two", ["x"])
    holder = subprocess.Popen([BINARY, "consume", "two", "-g", "c", "--from-beginning",
                               "--bootstrap-server", node.address], stdout=subprocess.PIPE,
                              stderr=subprocess.DEVNULL)
    check(holder.stdout.readline() == b"x\n", "the first member reads")
    code, _, err = on(node, "consume", "two", "-g", "c", "-e")
    check(code == 5 and "1 of 2 partitions" in err, f"with another member: {code} {err}")
    holder.send_signal(signal.SIGINT)
    check(holder.wait(20) == 130, "Ctrl-C")
    code, _, err = on(node, "consume", "two", "-g", "c", "-e")
    check(code == 0, f"alone: {code} {err}")


def test_flags_that_contradict(fixture):
    """What cannot be had together is refused with the reason, before any server is asked."""
    for flags, reason in ((["-g", "g", "--offset", "5"], "committed offsets"),
                          (["-g", "g", "--partition", "0"], "given its partitions"),
                          (["--from-beginning", "--offset", "5"], "conflict: give only one")):
        code, _, err = quorate("consume", "t", *flags, "--bootstrap-server", "127.0.0.1:1")
        check(code == 2 and reason in err, f"{flags}: exit {code}: {err}")


def test_timeouts_by_their_names(fixture):
    """--idle-ms ends when nothing comes; who says --timeout-ms as in Kafka is led to it."""
    node = fixture.node().start()
    produce_lines(node, "t", ["a"])
    code, out, err = on(node, "consume", "t", "--from-beginning", "--idle-ms", "500")
    check(code == 0 and out == "a\n" and "--idle-ms" not in err, f"{code} {out} {err}")
    reader = subprocess.Popen([BINARY, "consume", "t", "--from-beginning", "--timeout-ms", "500",
                               "--bootstrap-server", node.address], stdout=subprocess.DEVNULL,
                              stderr=subprocess.PIPE, text=True)
    check("--idle-ms 500" in reader.stderr.readline(), "the note")
    reader.send_signal(signal.SIGINT)
    check(reader.wait(20) == 130 and "total of 1 messages" in reader.stderr.read(), "the end")
    check("--timeout-ms of Kafka" in quorate("consume", "--help")[1], "the help")


# --- Writing ---


def murmur2(data):
    """The hash by which Kafka's producer chooses partitions."""
    m, length = 0x5BD1E995, len(data)
    h = 0x9747B28C ^ length
    for i in range(0, length - length % 4, 4):
        k = int.from_bytes(data[i:i + 4], "little") * m & 0xFFFFFFFF
        k = (k ^ k >> 24) * m & 0xFFFFFFFF
        h = (h * m & 0xFFFFFFFF) ^ k
    tail = data[length - length % 4:]
    if tail:
        h = (h ^ int.from_bytes(tail, "little")) * m & 0xFFFFFFFF
    h = (h ^ h >> 13) * m & 0xFFFFFFFF
    return h ^ h >> 15


def test_keys_go_where_kafkas_go(fixture):
    """Every key, also an empty one, goes into the partition that Kafka's own producer chooses."""
    node = fixture.node().start()
    create(node, "t", "-p", "8")
    keys = ["", "a", "b", "ab", "abc", "abcd", "abcde", "grün", "customer-4711", "x" * 100]
    code, _, err = on(node, "produce", "t", "--property", "parse.key=true",
                      stdin="".join(f"{key}\tv\n" for key in keys))
    check(code == 0, err)
    code, out, _ = on(node, "consume", "t", "--from-beginning", "-e", "-o", "jsonl")
    found = {r["key"]: r["partition"] for r in map(json.loads, out.splitlines())}
    check(found == {key: (murmur2(key.encode()) & 0x7FFFFFFF) % 8 for key in keys}, found)


def test_a_record_that_is_too_large(fixture):
    """Its size, the limit and the command that raises it are said; the others are written."""
    node = fixture.node().start()
    create(node, "t")
    large = "x" * 2000000
    code, _, err = on(node, "produce", "t", stdin=f"before\n{large}\nafter\n")
    check(code == 5 and "line 2" in err and "2000000 bytes" in err and "1048588" in err, err)
    check("MESSAGE_TOO_LARGE" in err, err)
    check(consume_lines(node, "t") == ["before", "after"], "the others")
    (next_line,) = [line for line in err.splitlines() if line.startswith("  next  quorate ")]
    code, _, err = quorate(*next_line.split()[2:])
    check(code == 0, f"{next_line}: {err}")
    produce_lines(node, "t", [large])
    check(consume_lines(node, "t")[2:] == [large], "the large one")


def test_small_records_under_a_small_limit(fixture):
    """Many records that fit are not refused because they travel together."""
    node = fixture.node().start()
    create(node, "t", "-c", "max.message.bytes=1000")
    lines = [f"record {i}" for i in range(3000)]
    produce_lines(node, "t", lines)
    check(consume_lines(node, "t") == lines, "the records differ")


def test_a_failure_is_said_while_lines_come(fixture):
    """Who types records, or pipes them for hours, hears at once that one was refused."""
    node = fixture.node().start()
    create(node, "t", "-c", "max.message.bytes=1000")
    writer = subprocess.Popen([BINARY, "produce", "t", "--bootstrap-server", node.address],
                              stdin=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
    writer.stdin.write("x" * 2000 + "\n")
    writer.stdin.flush()
    check("line 1 not delivered" in writer.stderr.readline(), "the refusal")
    writer.stdin.write("fits\n")
    writer.stdin.flush()
    eventually(lambda: consume_lines(node, "t") == ["fits"], "the next line")
    writer.send_signal(signal.SIGINT)
    check(writer.wait(20) == 5, "the exit code")
    writer.stdin.close()


def test_produce_ends_when_it_is_told(fixture):
    """Also while it waits for a server that does not answer."""
    node = fixture.node().start()
    create(node, "t")
    writer = subprocess.Popen([BINARY, "produce", "t", "--bootstrap-server", node.address],
                              stdin=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
    writer.stdin.write("first\n")
    writer.stdin.flush()
    eventually(lambda: consume_lines(node, "t") == ["first"], "it writes")
    node.process.send_signal(signal.SIGSTOP)
    writer.stdin.write("second\n")
    writer.stdin.close()
    writer.terminate()
    started = time.monotonic()
    check(writer.wait(20) != 0 and time.monotonic() - started < 6, "it waits")
    node.process.send_signal(signal.SIGCONT)


def test_a_topic_that_cannot_be(fixture):
    """Without auto-creation a missing topic is an error at once, with the command that makes it."""
    node = fixture.node(extra=["auto.create.topics.enable=false"]).start()
    started = time.monotonic()
    code, _, err = on(node, "produce", "it's", stdin="x\n")
    check(code == 1 and "INVALID_TOPIC_EXCEPTION" in err, f"a name that is none: {code} {err}")
    code, _, err = on(node, "produce", "t", stdin="x\n")
    check(code == 1 and f"quorate topic create t --bootstrap-server {node.address}" in err, err)
    code, _, err = on(node, "consume", "t")
    check(code == 1 and "UNKNOWN_TOPIC" in err, f"consume: {code} {err}")
    check(time.monotonic() - started < 10, "it took too long")


# --- The command line itself ---


def test_words_that_are_no_commands(fixture):
    """An unknown command or option is named, with the nearest one; an option takes one value."""
    for arguments, words in ((["topics", "list"], ("'topics'", "nearest is topic")),
                             (["topic", "create", "t", "--partition", "3"],
                              ("--partition;", "--partitions")),
                             (["--bootstrap-server", "x:1", "topic", "list"],
                              ("belongs behind 'quorate topic list'",)),
                             (["consume", "t", "-n", "1", "-n", "2"], ("takes one value",))):
        code, _, err = quorate(*arguments)
        check(code == 2 and all(word in err for word in words), f"{arguments}: {code} {err}")
    node = fixture.node().start()
    code, _, err = on(node, "topic", "create", "-c", "retention.ms=60000", "orders")
    check(code == 0 and "retention.ms=60000" in on(node, "topic", "describe", "orders")[1], err)


def test_topic_list_by_name(fixture):
    """topic list and describe take a name, or a regular expression as Kafka's --topic does."""
    node = fixture.node().start()
    for topic in ("orders", "orders-eu", "users"):
        create(node, topic)

    def listed(*arguments):
        code, out, err = on(node, "topic", "list", "-o", "json", *arguments)
        check(code == 0, f"{arguments}: {err}")
        return [topic["name"] for topic in json.loads(out)["topics"]]

    check(listed("orders") == ["orders"], "a name")
    check(listed("orders.*") == ["orders", "orders-eu"], "a pattern")
    check(listed("--topic", "users,orders") == ["orders", "users"], "a list")
    check(listed("nothing") == [], "no match")
    check(on(node, "topic", "list", "orders(")[0] == 2, "a pattern that is none")
    out = on(node, "topic", "describe", "orders.*")[1]
    check("Topic: orders-eu" in out and "Topic: users" not in out, out)


def test_errors_say_what_why_and_next(fixture):
    """The broker's reason and code are there, and a command that helps with this error, if any."""
    node = fixture.node().start()
    create(node, "t")
    code, _, err = on(node, "topic", "create", "t")
    check(code == 1 and "TOPIC_ALREADY_EXISTS (36)" in err, err)
    check(f"next  quorate topic describe t --bootstrap-server {node.address}" in err, err)
    code, _, err = on(node, "topic", "create", "u", "-r", "3")
    check("next  quorate cluster info" in err and "INVALID_REPLICATION_FACTOR" in err, err)
    code, _, err = on(node, "topic", "alter", "t", "-c", "retention.ms=soon")
    check(code == 1 and "INVALID_CONFIG" in err and "soon" in err and "next" not in err, err)
    # All or nothing: fewer partitions are refused, and the config stays as it was.
    create(node, "p", "-p", "3")
    code, _, err = on(node, "topic", "alter", "p", "-p", "2", "-c", "retention.ms=60000")
    check(code == 1 and "60000" not in on(node, "topic", "describe", "p")[1], err)
    code, out, _ = on(node, "topic", "delete", "nothing", "--if-exists", "--yes")
    check(code == 0 and "Deleted" not in out, out)


def test_voters_by_any_controller(fixture):
    """A change of the voters goes to the leader, whichever controller was named."""
    one = fixture.node("1", node_id=1, first_voters="--standalone").start()
    two = fixture.node("2", node_id=2, first_voters="--no-initial-controllers", peers=[one]).start()
    eventually(lambda: quorate("quorum", "add-voter", "-c", two.config, "--controllers",
                               two.controller_address)[0] == 0, "add-voter by the new one")
    code, out, _ = on(one, "quorum", "status", "-o", "json")
    leader = json.loads(out)["leader_id"]
    follower = two if leader == 1 else one
    code, _, err = quorate("quorum", "remove-voter", "--id", str(follower.node_id), "--controllers",
                           follower.controller_address)
    check(code == 0, f"remove-voter by a follower: {err}")


# --- quickstart ---


def files_below(directory):
    return sorted(os.path.join(where, name) for where, folders, names in os.walk(directory)
                  for name in folders + names)


def test_a_wrong_number_of_nodes(fixture):
    """quickstart --dir with another --nodes says how many there are and leaves nothing behind."""
    port = str(quickstart_port())
    directory = os.path.join(fixture.directory, "cluster")
    cluster = Quickstart(fixture, directory, "--port", port, "--nodes", "1")
    try:
        cluster.wait_up()
        check("1 node is up" in cluster.log(), cluster.log())
        check(cluster.stop() == 0, cluster.log())
        before = files_below(directory)
        code, _, err = quorate("quickstart", "--port", port, "--dir", directory, "--nodes", "3")
        check(code == 1 and "holds a cluster of 1" in err, f"{code}: {err}")
        check(files_below(directory) == before, "something was left behind")
        cluster = Quickstart(fixture, directory, "--port", port)  # as many as there are
        cluster.wait_up()
        check("1 node is up" in cluster.log(), cluster.log())
        fresh = os.path.join(fixture.directory, "fresh")
        code, _, err = quorate("quickstart", "--port", port, "--dir", fresh)
        check(code == 1 and "--port" in err and not os.path.exists(fresh), f"a taken port: {err}")
    finally:
        if cluster.process.poll() is None:
            cluster.stop()
