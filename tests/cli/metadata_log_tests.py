"""`quorate metadata log` with one line for each decision, and the other commands' plain words."""
import os
import pty
import re
import signal
import subprocess

from cli.support.commands import on
from harness.command import BINARY, quorate
from harness.fixture import create, produce_lines


def log_on_terminal(node, *options, pager=""):
    """Returns the exit code, and what `metadata log` and its pager wrote to a terminal."""
    ours, theirs = pty.openpty()
    with subprocess.Popen([BINARY, "metadata", "log", node.data, *options], stdout=theirs,
                          stderr=theirs, env={**os.environ, "PAGER": pager}) as process:
        os.close(theirs)
        output = b""
        try:
            while piece := os.read(ours, 65536):
                output += piece
        except OSError:  # Linux reports the end of a terminal's output as an error.
            pass
        os.close(ours)
        return process.wait(30), output.decode().replace("\r\n", "\n")


def test_a_terminal_gets_decisions_through_the_pager(fixture):
    node = fixture.node().start()
    create(node, "orders", "-p", "50")
    produce_lines(node, "auto", ["needs producer IDs"])
    on(node, "topic", "alter", "orders", "-c", "retention.ms=7000000")

    text = on(node, "metadata", "log", "--oneline")
    newest = [re.sub(r"^\d+ +20\S+ \S+ +", "", line) for line in text.splitlines()[1:4]]
    assert newest[0] == "quorate-cli   set retention.ms=7000000 on topic orders " \
                        "[IncrementalAlterConfigs]"
    assert "created topic auto (1 partition) [" in newest[1] and "first use" in newest[1]
    assert newest[2] == "quorate-cli   created topic orders (50 partitions) [CreateTopics]"
    assert "metadata.level" not in text
    assert "metadata.level" in on(node, "metadata", "log", "--oneline", "--all")
    assert on(node, "metadata", "log", "--oneline", "-n", "1").splitlines() == text.splitlines()[:2]

    mark = "sed 's/^/paged /'"
    assert log_on_terminal(node) == log_on_terminal(node, "--no-pager", pager=mark) == (0, text)
    assert log_on_terminal(node, pager=mark) == (0, re.sub("(?m)^(?=.)", "paged ", text))
    assert log_on_terminal(node, "--records") == (0, on(node, "metadata", "log"))
    assert log_on_terminal(node, "--records", pager="true") == (0, "")
    code, said = log_on_terminal(node, pager="no-such-pager")
    assert code == 1 and "--no-pager" in said
    code, said = log_on_terminal(node, "--topic", "ordes")
    assert code == 1 and "the nearest is orders" in said
    assert quorate("metadata", "log", node.data, "--oneline", "-o", "jsonl")[0] == 2


def test_decisions_are_followed_oldest_first(fixture):
    node = fixture.node().start()
    create(node, "first")
    create(node, "second")
    with subprocess.Popen([BINARY, "metadata", "log", node.data, "--oneline", "-f", "-n", "2"],
                          stdout=subprocess.PIPE, text=True) as reader:
        try:
            for expected in "OFFSET", "created topic first", "created topic second":
                assert expected in reader.stdout.readline()
            create(node, "third")
            assert "created topic third" in reader.stdout.readline()
        finally:
            reader.send_signal(signal.SIGINT)
        assert reader.wait(10) == 130 and reader.stdout.read() == ""


def test_blame_has_a_row_for_each_change_and_cat_hides_counters(fixture):
    node = fixture.node().start()
    create(node, "orders", "-c", "retention.ms=7000000")
    rows = [re.split(r"  +", row) for row in on(node, "metadata", "blame", "orders").splitlines()]
    assert [row[2] for row in rows] == ["CHANGE", "created: partitions 1",
                                        "configs/orders/retention.ms: set to 7000000"]
    assert rows[1][0] == rows[2][0] and rows[0][0] == "OFFSET"
    code, _, err = quorate("metadata", "blame", node.data)
    assert code == 2 and "PATH is required" in err

    assert re.search("ISR +REPLICAS +ELR", on(node, "metadata", "cat", "orders/0"))
    assert "cluster_time" not in on(node, "metadata", "cat")
    for words in ["--all"], ["cluster_time"], ["-o", "json"]:
        assert "cluster_time/cluster" in on(node, "metadata", "cat", *words)
