"""One incident is one entry, in `quorate why` and on each page of the console."""
import re
import subprocess

from playwright.sync_api import expect

from console.conftest import pictures
from console.person import Person
from harness.brokers import Brokers
from harness.command import BINARY, quorate
from harness.wait import check, eventually

PAGES = {"overview": "/", "group": "/groups/review", "topic": "/topics/orders"}
CHAIN = ["broker-down", "partition-under-min-isr", "client-refused", "group-stands-still"]


def causes_of_the_stall(cluster, *subject):
    findings = cluster.ask("why", *subject)["findings"]
    stalls = [one for one in findings if one["kind"] == CHAIN[-1]]
    check(len(stalls) == 1, findings)
    while stalls[0]["caused_by"] is not None:
        stalls.insert(0, findings[stalls[0]["caused_by"]])
    return check([one["kind"] for one in stalls] == CHAIN, findings)


def test_a_stopped_broker_a_raised_minimum_and_a_stalled_service(fixture, browser):
    cluster = Brokers(fixture, consoles=True)
    client = ["-X", "client.id=review", "--bootstrap-server", cluster.servers]
    for topic in "orders", "reviews":
        cluster.run("topic", "create", topic, "-p", "3", "--replication-factor", "3")
    assert quorate("produce", "orders", "--property", "parse.key=true", *client,
                   stdin="".join(f"{n}\torder\n" for n in range(134)))
    cluster.run("group", "reset", "review", "--topic", "orders", "--to-earliest", "--yes")
    cluster.run("topic", "alter", "reviews", "-c", "min.insync.replicas=3")
    cluster.nodes[3].stop()
    # The service commits nothing as long as it cannot write its results.
    reader = subprocess.Popen([BINARY, "consume", "orders", "--group", "review", "-X",
                               "enable.auto.commit=false", *client], stdout=subprocess.PIPE)
    writer = subprocess.Popen([BINARY, "produce", "reviews", "-X", "acks=all", "-X",
                               "message.timeout.ms=300000", *client], stdin=reader.stdout)
    try:
        eventually(lambda: causes_of_the_stall(cluster), "the causes are not linked", 90)
        causes_of_the_stall(cluster, "group", "review")
        said = cluster.run("why", code=4)
        causes = re.findall(r"^(?:critical|warning|note|resolved) +(\w+ \w+)", said, re.M)
        assert causes == ["Broker 3"], said
        assert "Group review is stalled on 3 partitions of orders (lag 134)" in said
        person = Person(browser, f"http://127.0.0.1:{cluster.http[1]}", pictures=pictures())
        for name, path in PAGES.items():
            eventually(lambda path=path: "is stalled" in person.open(path).inner_text("main"),
                       f"{path} shows no stall", 60, pause=1)
            top = person.page.locator(".card:has(> p > .tag):not(.card .card)")
            expect(top).to_have_count(1)
            expect(top).to_contain_text("Broker 3")
            expect(top.locator(".card .card .card")).to_contain_text("Group review")
            person.inspect(f"incident-{name}")
        assert not person.problems
    finally:
        for process in reader, writer:
            process.kill()
            process.wait()
        reader.stdout.close()
