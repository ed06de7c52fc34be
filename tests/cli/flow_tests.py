"""What flows, who is behind, and what happened when it stopped: console, top, why, metrics."""
import html
import json
import os
import pty
import re
import select
import statistics
import subprocess
import termios

import pytest

from cli.support.records import has_all, writing
from cli.support.requests import ask
from harness.brokers import Brokers
from harness.command import BINARY, quorate
from harness.wait import check, eventually


def page(cluster, path, node=1):
    status, text = ask(cluster.http[node], path)
    check(status == 200, f"{path}: {status} {text}")
    return text


def row(text, name):
    """The cells of the row that begins with a name."""
    for one in text.split("<tr>"):
        cells = [html.unescape(re.sub("<[^>]*>|\u2009|\u202f", "", "<" + cell))
                 for cell in one.split("</tr>")[0].split("<td")[1:]]
        if cells and cells[0] == name:
            return cells[1:]
    check(False, f"no row for {name}")


def written(overview):
    """The curve of records written: places from 0 to 1000, heights in % of its peak."""
    found = re.search('<path class="k0" d="([^"]*)"', overview)
    numbers = [int(one) for one in re.findall(r"\d+", found[1])] if found else []
    peak = 100 - min([99, *numbers[1::2]])
    return sorted({(x, (100 - y) * 100 / peak)
                   for x, y in zip(numbers[::2], numbers[1::2], strict=True)})


def flags(overview, words):
    """The places of those with these words."""
    return [float(x) * 10 for title, x in re.findall(
        '<title>([^<]*)</title><line x1="([0-9.]*)%', overview.split("</figure>")[0])
        if words in title]


def test_the_curve_falls_at_the_flags_of_its_causes(fixture):
    sample = 1000 / 29  # of the five minutes that are drawn at least
    cluster = Brokers(fixture, consoles=True)
    cluster.run("topic", "create", "load", "-p", "12")
    producer = writing(cluster)
    eventually(lambda: len(written(page(cluster, "/"))) >= 2, "no curve", 60)
    cluster.nodes[3].kill()

    def is_past_the_kill():
        overview = page(cluster, "/")
        return any(written(overview)[-1][0] > x for x in flags(overview, "broker 3 lost"))
    eventually(is_past_the_kill, "no flag, or no curve behind it", 60)
    heights = [height for _, height in written(page(cluster, "/"))]
    check(min(heights) > 0.75 * statistics.median(heights), f"the kill shows: {heights}")
    topic = page(cluster, "/topics/load")
    check("UTC: broker 3 stopped" in topic, "the topic's graph does not say what it lacks")
    check(all(x > min(flags(topic, "broker 3 lost")) for x, _ in written(topic)),
          f"the topic's graph has a sum without broker 3: {written(topic)}")
    check(written(page(cluster, "/brokers/3")), "a dead broker's own graph is gone")
    cluster.nodes[3].start()
    cluster.wait_whole()

    cluster.run("topic", "alter", "load", "-c", "min.insync.replicas=3")
    check(cluster.nodes[2].stop() == 0, "no clean stop")
    eventually(lambda: written(page(cluster, "/"))[-1][1] == 0, "the curve does not fall", 60)
    overview = page(cluster, "/")
    fall = (max(x for x, height in written(overview) if height > 75),
            min(x for x, height in written(overview) if height == 0))
    for words in ("min.insync.replicas=3 for load", "broker 2 was told to stop"):
        check([x for x in flags(overview, words) if fall[0] - sample <= x <= fall[1] + sample],
              f"{words}: {flags(overview, words)}, the fall: {fall}")
    check("min.insync.replicas=3 (before: 2)" in overview, "not what the brokers' files say")
    check("<b>quorate-cli</b>: " in overview and "undo it" in overview, overview)
    check("reject acks=all" in row(page(cluster, "/topics?trouble=1"), "load")[0], "state")
    check('class="x"' in page(cluster, "/map?filter=load").split("<tbody>")[1], "none is missing")

    cluster.nodes[2].start()
    cluster.wait_whole()
    cluster.nodes[1].kill()
    cluster.nodes[1].start()
    eventually(lambda: len(written(page(cluster, "/"))) > len(heights), "the past is gone", 5)
    count = producer.stop("warning: retrying, because the partition has fewer in-sync replicas "
                          "than min.insync.replicas (NOT_ENOUGH_REPLICAS)\n")
    cluster.wait_whole()  # A new leader's high watermark stands still below min.insync.replicas.
    has_all(cluster, count)


def test_the_same_numbers_everywhere(fixture):
    cluster = Brokers(fixture, consoles=True)
    cluster.run("topic", "create", "orders", "-p", "6")
    quorate("produce", "orders", "-X", "sticky.partitioning.linger.ms=0", "--bootstrap-server",
            cluster.servers, stdin="x\n" * 5000)
    cluster.run("group", "reset", "billing", "--topic", "orders", "--to-offset", "100", "--yes")
    cluster.run("group", "reset", "audit", "--topic", "orders", "--to-earliest", "--yes")

    def metric(name, label):
        return sum(int(line.split()[-1]) for node in cluster.http
                   for line in page(cluster, "/metrics", node).splitlines()
                   if line.startswith(name + "{") and label in line)

    top = cluster.run("top", "-n", "1", "--every", "1", "--all")
    groups = page(cluster, "/groups")
    check(groups.index(">audit<") < groups.index(">billing<"), "the worst is not first")
    for group, lag in (("billing", 4400), ("audit", 5000)):
        why = quorate("why", "group", group, "--bootstrap-server", cluster.servers)[1]
        told = {"list": row(groups, group)[0],
                "overview": row(page(cluster, "/", 2), group)[0],
                "page": sum(int(row(page(cluster, f"/groups/{group}", 3), f"orders/{n}")[0])
                            for n in range(6)),
                "top": re.search(rf"^{group} +(\d+)", top, re.M)[1],
                "why": re.search(r"lag (\d+)", why)[1],
                "describe": re.search(r"lag (\d+)", cluster.run("group", "describe", group))[1],
                "metrics": metric("kafka_consumergroup_lag_sum", f'"{group}"')}
        check({int(one) for one in told.values()} == {lag}, f"{group}: {told}")
    _, _, records, size, _, readers = row(page(cluster, "/topics"), "orders")
    check(int(records) == int(re.search(r"^orders +\S+ +(\d+)", top, re.M)[1]) == 5000
          == metric("kafka_server_brokertopicmetrics_messagesin_total", '"orders"'), records)
    check(size == f"{metric('kafka_log_log_size', 'orders') / 1000:.0f} kB", size)
    page(cluster, "/topics/orders/messages")
    check(metric("kafka_server_brokertopicmetrics_bytesout_total", '"orders"') == 0,
          "the console counts as a reader")
    check(readers == "audit, billing", readers)


def test_rates_and_clients_are_those_of_the_load(fixture):
    cluster = Brokers(fixture, consoles=True)
    cluster.run("topic", "create", "load", "-p", "3")
    producer = writing(cluster)

    def agree():
        top = cluster.run("top", "-n", "1", "--every", "3")
        in_top = int(re.search(r"^load +(\d+)", top, re.M)[1])
        in_list = float(row(page(cluster, "/topics"), "load")[1])
        check(in_top > 50 and abs(in_list - in_top) < 0.15 * in_top, f"{in_list}, {in_top}")
        return True
    eventually(agree, "other rates", 60)
    check(re.search(r">writes <a [^>]*>load</a><td[^>]*>librdkafka \d[^<]*<td[^>]*>127.0.0.1",
                    page(cluster, "/clients")),
          page(cluster, "/clients"))
    producer.stop()


class Terminal:
    """A command at a terminal of its own."""

    def __init__(self, *arguments, env=None):
        self.pid, self.end = pty.fork()
        if self.pid == 0:
            os.execve(BINARY, [BINARY, *arguments], {"TERM": "xterm", **(env or {})})
        termios.tcsetwinsize(self.end, (40, 120))
        self.text = ""

    def shows(self, *words, lacks="\0"):
        """Until the last screen has them."""
        def has():
            while select.select([self.end], [], [], 0)[0]:
                try:
                    self.text += os.read(self.end, 65536).decode(errors="replace")
                except OSError:  # it has ended
                    break
            screen = self.text.rsplit("\x1b[H", 1)[-1]
            check(all(one in screen for one in words) and lacks not in screen, screen)
            return True
        eventually(has, f"not shown: {words}")

    def press(self, keys):
        os.write(self.end, keys.encode())

    def wait(self):
        code = os.waitstatus_to_exitcode(os.waitpid(self.pid, 0)[1])
        os.close(self.end)
        return code


def test_top_has_keys_and_only_a_terminal_gets_colours(fixture):
    node = fixture.node().start()
    server = ("--bootstrap-server", node.address)
    for topic in ("orders", "archive"):
        quorate("produce", topic, *server, stdin="x\n" * 50)
    quorate("consume", "orders", "-g", "billing", "--from-beginning", "-n", "5", *server)
    top = Terminal("top", "--every", "1", *server)
    top.shows("no consumers", "2 idle", "q quit", lacks="archive")
    top.press("/arch\n")
    top.shows("archive", "q quit", lacks="billing")
    top.press("/bill\n\x1b[B")
    top.shows("> billing")
    top.press("w")
    top.shows("why group billing", "lag 45", "\x1b[1;3", "any key")
    top.press(" q")
    check(top.wait() == 0, "q does not quit")
    plain = Terminal("why", "group", "billing", *server, env={"NO_COLOR": "1"})
    plain.shows("lag 45", "->", lacks="\x1b")
    plain.wait()
    check(b"\x1b" not in subprocess.run([BINARY, "why", "group", "billing", *server],
                                        capture_output=True, check=False).stdout, "in a pipe")


@pytest.mark.quick_disk
def test_a_comparison_begins_with_what_people_changed(fixture):
    node = fixture.node().start()
    server = ("--bootstrap-server", node.address)
    quorate("topic", "create", "orders", "-p", "9", *server)
    last = quorate("metadata", "log", "-o", "jsonl", *server)[1].splitlines()[-1]
    begin = json.loads(last)["index"] + 1
    node.kill()
    node.start()
    eventually(lambda: quorate("why", *server)[0] == 0, "something is wrong")
    quorate("topic", "alter", "orders", "-c", "retention.ms=99000000", *server)
    short = quorate("metadata", "diff", str(begin), *server)[1].splitlines()
    check("retention.ms" in short[1] and "--epochs" in short[-1] and len(short) < 6, short)
    whole = quorate("metadata", "diff", str(begin), "--epochs", *server)[1]
    check(whole.count("leader epoch") == 9, whole)
