"""Every console page with one broker down: it is complete, or it names that broker."""
import html
import re

from cli.support.requests import ask
from harness import batches as wire
from harness.brokers import Brokers
from harness.fixture import produce_lines
from harness.wait import check, eventually

MISSING = "Missing from this page</b>((?!</ul>).)*broker 3"
OFFLINE = "no leader; the replicas are on broker 3"
# What each page must match. Broker 3 has the only replica of orders/1.
PAGES = {
    "/": "critical</span> [^<]*orders/1.*broker 3|broker 3 [^<]* is down",
    "/topics": MISSING,
    "/topics/orders": "offsets of orders/1: " + OFFLINE,
    "/topics/orders/messages": "partition 1: " + OFFLINE,
    "/topics/orders/messages?text=7": "partition 1: " + OFFLINE,
    "/topics/orders/messages?partition=1": OFFLINE,
    "/groups": MISSING,
    "/groups/a": MISSING,
    "/groups/b": MISSING,
    "/groups/c": MISSING,
    "/map": "Broker 3</a> <[^>]*>down",
    "/brokers": "Broker 3</a><td><[^>]*>down",
    "/brokers/3": MISSING,
    "/clients": MISSING,
    "/metadata": "fenced <a [^>]*>broker 3</a>",
    "/metadata/diff": "brokers/3</a>: created: fenced yes",
    "/metadata/state?path=brokers": "brokers/3</a><td>yes",
    "/metadata/blame/topics/orders": "leader 3 -&gt; none",
}
# These need nothing from broker 3, so they must not change.
COMPLETE = ["/topics/orders/messages?partition=0", "/topics/orders/configs",
            "/topics/orders/produce", "/create-topic", "/reassignments", "/schemas",
            "/users", "/acls"]


def kind_of(url):
    return re.sub(r"^(/topics|/groups|/brokers)/[^/]+|^(/metadata/blame).*", r"\1\2/*",
                  url.split("?")[0])


def test_each_console_page_is_complete_or_names_the_broker_that_is_down(fixture):
    # Each broker coordinates one of the three groups, and no other can take it over.
    cluster = Brokers(fixture, "offsets.topic.num.partitions=3",
                      "offsets.topic.replication.factor=1", consoles=True)
    cluster.run("topic", "create", "orders", "--replica-assignment", "1,3")
    produce_lines(cluster.nodes[1], "orders", map(str, range(10)))
    for group in "abc":
        cluster.run("group", "reset", group, "--topic", "orders", "--to-earliest", "--yes")
    cluster.run("topic", "alter", "orders", "-c", "retention.ms=99000000")

    def page(path):
        return ask(cluster.http[1], path)[1]

    with wire.Connection(cluster.nodes[2].address) as connection:
        connection.call(wire.produce("orders", wire.record_batch()))
    eventually(lambda: "<details><summary>1 routine leader error<" in page("/clients"), "folded")
    clients = page("/clients")
    check("critical" not in clients, f"a routine error is reported: {clients}")
    undo = re.search(r"/metadata/undo\?record=\d+", page("/metadata"))[0]
    before = {path: ask(cluster.http[1], path) for path in [*COMPLETE, undo]}
    for path in PAGES:
        check("Missing from" not in page(path), f"{path} lacks something: {page(path)}")

    cluster.nodes[3].kill()
    eventually(lambda: re.search(PAGES["/map"], page("/map")), "it is not fenced", 60)
    after = {path: page(path) for path in [*PAGES, *before]}
    for path, pattern in PAGES.items():
        check(re.search(pattern, after[path]), f"{path} does not name it: {after[path]}")
    for path, response in before.items():
        check(response == (200, after[path]), f"{path} has changed: {after[path]}")
    check(sum("<dt>Lag</dt><dd>\u2265" in after[f"/groups/{group}"] for group in "abc") == 2,
          "a partial lag is not marked")
    linked = {kind_of(html.unescape(url))
              for url in re.findall('<a [^>]*href="(/[^"]*)"', "".join(after.values()))}
    unvisited = linked - {*map(kind_of, after), "/metrics", "/readyz",
                          "/v1/cluster/health_overview"}
    check(not unvisited, f"this test does not visit {unvisited}")
