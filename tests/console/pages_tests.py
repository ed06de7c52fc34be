"""Uses the web console of a real cluster as people do: with clicks and keys, in Chromium.

daily_work_tests.py has the tests that need authenticated users.
"""
import re
import signal
import subprocess
import urllib.parse
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from playwright.sync_api import expect

from console.person import EVIL, LONGEST_PAGE, Person, violations
from harness.command import BINARY
from harness.group_wire import Member, coordinator, settle
from harness.kafka import Client
from harness.library import LibraryCluster
from harness.wait import eventually

pytestmark = pytest.mark.xdist_group("pages")  # The tests share a cluster.
WIDTHS = (360, 400, 1280)
ODD_GROUP = "a/b?<i>"
LONG = "n" * 249
AVRO = b"\0\0\0\0\7\x08abcd\x02"


class Cluster(LibraryCluster):
    """Three nodes with what people put into topics, odd things among it."""

    def fill(self) -> None:
        self.ask("topic", "create", "orders", "-p", "3", "-c", "retention.ms=86400000")
        self.ask("topic", "create", "a.b_c-1", "-p", "1")
        keyed = ["--property", "parse.key=true", "--property", "key.separator=|"]
        lines = [f'user-{i % 7}|{{"order":{i},"items":[{{"sku":"A-{i}","count":2}}]}}'
                 for i in range(120)]
        self.ask("produce", "a.b_c-1", *keyed, "--compression-codec", "zstd",
                 stdin="\n".join(lines).encode() + b"\n")
        self.ask("produce", "a.b_c-1", *keyed,
                 stdin=EVIL.encode() + b"|" + EVIL.encode() + b"\nbinary|\xff\x00\x01\xfe\n")
        self.ask("produce", "orders", stdin=b"one\ntwo\nthree\n")
        self.ask("consume", "a.b_c-1", "--group", ODD_GROUP, "--from-beginning", "-n", "100")
        self.ask("topic", "create", LONG, "-p", "2")
        self.ask("produce", LONG, stdin=AVRO + b"\nnext\n")
        self.ask("consume", LONG, "--group", LONG, "--from-beginning", "-n", "1")
        self.ask("topic", "alter", LONG, "-c", "retention.ms=99000000")
        self.ask("topic", "create", "wide", "-p", "24")
        self.ask("produce", "wide", *keyed, stdin=b"".join(
            b'k%d|{"order":%d,"note":"nothing"}\n' % (i, i) for i in range(2400)))

    def coordinator_of(self, group: str) -> str:
        return str(coordinator(self.servers.split(","), group))

    def key_in(self, partition: int) -> str:
        """One that goes to this partition of `wide`."""
        return self.ask("consume", "wide", "--partition", str(partition), "--from-beginning", "-n",
                        "1", "--property", "print.key=true").split()[0]

    def write(self, topic: str, key: str, value: str) -> None:
        self.ask("produce", topic, "--property", "parse.key=true",
                 stdin=f"{key}\t{value}\n".encode())

    def shell(self, command: str) -> None:
        subprocess.run(["bash", "-o", "pipefail", "-c", f'quorate() {{ "$0" "$@"; }}; {command}',
                        BINARY], check=True, capture_output=True, timeout=60)

    @contextmanager
    def member(self, group: str, topic: str = "orders",
               session_ms: int = 6000) -> Iterator[subprocess.Popen[bytes]]:
        """One that has read, and is killed afterwards: the group has to find that out."""
        command = [BINARY, "consume", topic, "--group", group, "--from-beginning",
                   "-X", f"session.timeout.ms={session_ms}", "--bootstrap-server", self.servers]
        with subprocess.Popen(command, stdout=subprocess.PIPE) as member:
            try:
                assert member.stdout and member.stdout.readline()
                yield member
            finally:
                member.kill()


def test_from_the_overview_to_a_message(person: Person) -> None:
    page = person.open("/")
    expect(page.get_by_role("heading", name="Nothing is wrong")).to_be_visible()
    expect(page.get_by_text("3 of 3")).to_have_count(2)  # brokers, controllers
    page.get_by_role("link", name="Topics", exact=True).click()
    page.wait_for_url("**/topics")
    page.keyboard.press("/")
    page.keyboard.type("b_c")
    page.keyboard.press("Enter")
    expect(page.get_by_text("1 topic of")).to_be_visible()
    page.get_by_role("link", name="a.b_c-1").click()
    page.get_by_role("link", name="messages", exact=True).click()
    expect(page.get_by_text("The partition has the offsets 0 to 121")).to_be_visible()
    expect(page.locator("article")).to_have_count(50)
    page.get_by_role("link", name="History").click()
    expect(page.get_by_role("link", name="Messages")).to_be_visible()


def test_from_a_partition_to_its_leader(person: Person) -> None:
    page = person.open("/topics/a.b_c-1")
    page.get_by_role("region", name="Partitions").get_by_role("link").first.click()
    expect(page.get_by_role("heading", name=re.compile(r"^Broker \d$"))).to_be_visible()
    expect(page.get_by_role("row", name=re.compile(r"^a.b_c-1 1 1 0 \d.* kB"))).to_be_visible()
    expect(page.get_by_role("region", name="Log directories")).to_contain_text("online")
    expect(page.get_by_role("row", name="node.id")).to_contain_text("server.properties")


def test_settings_are_told(person: Person) -> None:
    page = person.open("/topics/orders")
    expect(page.get_by_role("cell", name="86400000")).to_be_visible()
    page.get_by_text("Defaults", exact=True).click()
    expect(page.get_by_role("cell", name="max.message.bytes")).to_be_visible()


def test_messages_forwards_and_back(person: Person) -> None:
    page = person.open("/topics/a.b_c-1/messages?from=start")
    assert page.locator("article").first.get_attribute("id") == "m0"
    expect(page.locator("#m0 pre")).to_contain_text('"sku": "A-0"')
    page.get_by_role("link", name="Later").click()
    expect(page.locator("article").first).to_have_attribute("id", "m50")
    page.get_by_role("link", name="Earlier").click()
    expect(page.locator("article").first).to_have_attribute("id", "m0")
    page.get_by_label("From", exact=True).fill("999999")
    page.get_by_role("button", name="Show").click()
    expect(page.get_by_text("There are no messages from that position on.")).to_be_visible()


def test_a_key_is_found(person: Person) -> None:
    page = person.open("/topics/a.b_c-1/messages?from=start")
    page.get_by_label("Key, exactly").fill("user-3")
    page.get_by_role("button", name="Show").click()
    expect(page.locator("article")).to_have_count(17)
    page.get_by_label("Value format").select_option("hex")
    page.get_by_role("button", name="Show").click()
    expect(page.locator("#m3 pre")).to_contain_text("0000  7b 22 6f 72")


def test_a_word_is_found_in_the_last_of_24_partitions(person: Person, cluster: Cluster) -> None:
    cluster.write("wide", cluster.key_in(23), '{"note":"a Needle"}')
    page = person.open("/topics/wide/messages")
    page.get_by_label("Text in").fill("needle")
    page.keyboard.press("Enter")
    expect(page.get_by_text("2 401 offsets in all 24 partitions")).to_be_visible()
    expect(page.locator("article")).to_have_count(1)
    expect(page.locator("article")).to_contain_text("partition 23")


def test_search_on_misses_nothing_and_repeats_nothing(person: Person) -> None:
    page = person.open("/topics/wide/messages?text=" + urllib.parse.quote('7,"'))
    found: list[str] = []
    while True:
        found += page.locator("article pre").all_text_contents()
        link = page.get_by_role("link", name="Continue the search")
        if link.count() == 0:
            break
        person.open(link.get_attribute("href") or "")
    assert len(found) == len(set(found)) == 240, len(found)


def test_new_messages_appear(person: Person, cluster: Cluster) -> None:
    page = person.open("/topics/wide/messages")
    cluster.write("wide", "any", "just now")
    expect(page.locator("article").first).to_contain_text("just now")


def test_a_message_that_is_opened_during_a_refresh_stays_open(person: Person) -> None:
    page = person.open("/topics/a.b_c-1/messages")
    page.evaluate("""() => new Promise(handled => {
      const real = fetch;
      fetch = async url => {
        const text = await (await real(url)).text();
        document.querySelector('#m120 details').open = true;
        setTimeout(handled);
        return {text: () => text};
      };
    })""")
    expect(page.locator("#m120 pre")).to_be_visible()


def test_bytes_of_a_registry_are_named_and_saved(person: Person) -> None:
    page = person.open(f"/topics/{LONG}/messages")
    expect(page.get_by_text("Avro, schema 7")).to_be_visible()
    page.get_by_text("Avro, schema 7").click()
    with page.expect_download() as download:
        page.get_by_role("link", name="save").click()
    assert Path(download.value.path()).read_bytes() == AVRO


def test_the_commands_of_pages_work(person: Person, cluster: Cluster) -> None:
    cluster.ask("topic", "create", "again", "-p", "1")
    cluster.write("again", "it's", "$(a) b")
    cluster.ask("consume", "again", "--group=-x 'y'", "--from-beginning", "-n", "1")
    cluster.ask("topic", "alter", "again", "-c", "retention.ms=99000000")
    page = person.open("/topics/again/messages?from=0&one=1")
    cluster.shell(page.locator(".command").inner_text())
    expect(page.get_by_role("button", name="Produce again")).to_have_count(0)  # without a login
    person.open("/groups/" + urllib.parse.quote("-x 'y'"))
    cluster.shell(page.locator(".command").last.inner_text() + " --yes")
    assert cluster.ask("consume", "again", "--group=-x 'y'", "-e", "--property",
                       "print.key=true") == "it's\t$(a) b\n" * 2
    person.open("/metadata").get_by_role("link", name="undo it").first.click()
    page.wait_for_load_state()
    cluster.shell(page.locator(".command").inner_text() + " --yes")
    assert "99000000" not in cluster.ask("topic", "describe", "again")


def test_text_of_users_stays_text(person: Person) -> None:
    page = person.open("/topics/a.b_c-1/messages")
    expect(page.locator("#m120 pre")).to_have_text(EVIL)
    assert page.title() == "Messages of a.b_c-1 - Quorate"
    page.locator("#m120 summary").click()
    page.locator("#m120").get_by_title("All with this key").click()
    expect(page.locator("article")).to_have_count(1)
    expect(page.get_by_label("Key, exactly")).to_have_value(EVIL)
    expect(person.open("/topics/a.b_c-1/messages").locator("#m121 pre")).to_contain_text(
        "ff 00 01 fe")
    person.open("/topics?filter=" + urllib.parse.quote(f'">{EVIL}'))
    assert page.title() == "Topics - Quorate"


def test_a_group_and_its_lag(person: Person) -> None:
    page = person.open("/groups")
    page.get_by_role("link", name=ODD_GROUP).click()
    expect(page.get_by_role("heading", name=ODD_GROUP)).to_be_visible()
    expect(page.get_by_role("row", name="a.b_c-1/0")).to_contain_text("22")


def test_the_slider_shows_the_past(person: Person) -> None:
    page = person.open("/metadata/state?path=topics")
    expect(page.locator("#state")).to_contain_text("orders")
    slider = page.get_by_role("slider")
    slider.focus()
    page.keyboard.press("Home")
    expect(page.locator("#state")).to_contain_text("before offset 0")
    expect(page.locator("#state")).not_to_contain_text("orders")
    expect(page).to_have_url(re.compile(r"at=0"))
    page.reload()
    expect(page.locator("#state")).to_contain_text("before offset 0")


def test_who_made_a_topic(person: Person) -> None:
    page = person.open("/metadata")
    page.get_by_role("textbox", name="Topic").fill("orders")
    page.get_by_role("button", name="Show").click()
    expect(page.get_by_role("row", name="CreateTopics")).to_contain_text("orders")
    page.get_by_role("link", name="orders", exact=True).first.click()
    expect(page.get_by_role("heading", name="History of orders")).to_be_visible()
    expect(page.get_by_text("CreateTopics")).to_be_visible()


def test_without_script(person: Person) -> None:
    """Forms and links do all of it."""
    browser = person.page.context.browser
    assert browser
    page = browser.new_page(java_script_enabled=False)
    page.goto(person.url + "/metadata/state")
    page.get_by_label("Path").fill("orders/0")
    page.get_by_label("Before offset").fill("now")
    page.get_by_role("button", name="Show").click()
    expect(page.locator("#state")).to_contain_text("orders/0")
    expect(page.get_by_role("slider")).to_be_hidden()
    page.close()


PAGES = {"overview": "/", "topics": "/topics", "topic": "/topics/a.b_c-1",
         "messages": "/topics/a.b_c-1/messages", "groups": "/groups",
         "group": "/groups/" + urllib.parse.quote(ODD_GROUP, safe=""), "decisions": "/metadata",
         "state": "/metadata/state?path=topics", "diff": "/metadata/diff?from=0",
         "blame": "/metadata/blame/topics/orders", "missing": "/topics/none",
         "map": "/map", "clients": "/clients", "day": "/?span=day", "long-topic": f"/topics/{LONG}",
         "long-group": f"/groups/{LONG}", "long-history": f"/metadata/blame/topics/{LONG}",
         "long-message": f"/topics/{LONG}/messages?from=0&one=1",
         "brokers": "/brokers", "broker": "/brokers/1",
         "search": "/topics/wide/messages?text=17"}


def test_each_page_fits(person: Person) -> None:
    """Phones to wide screens: no page is wider than its window, or longer than it may be."""
    for name, path in PAGES.items():
        for width in WIDTHS:
            person.page.set_viewport_size({"width": width, "height": 900})
            page = person.open(path)
            wide = page.evaluate("document.documentElement.scrollWidth")
            assert wide <= width, f"{name}: {wide} px at {width}"
        size = len(page.content().encode())
        assert size < LONGEST_PAGE, f"{name}: {size} bytes"
    person.page.set_viewport_size({"width": 1280, "height": 900})


def test_state_is_in_sight_on_a_phone_without_script(person: Person) -> None:
    browser = person.page.context.browser
    assert browser
    page = browser.new_page(java_script_enabled=False, viewport={"width": 400, "height": 900},
                            color_scheme="dark")
    for path in ("/topics", "/groups"):
        page.goto(person.url + path)
        box = page.locator("th", has_text="State").bounding_box()
        assert box and box["x"] + box["width"] <= 400, f"{path}: {box}"
    page.goto(person.url + "/")
    expect(page.locator("svg.chart")).to_have_count(3)
    page.close()


def test_each_page_is_accessible(person: Person) -> None:
    found = []
    for name, path in PAGES.items():
        for width in (400, 1280):
            person.page.set_viewport_size({"width": width, "height": 900})
            person.page.emulate_media(color_scheme="dark" if width == 400 else "light")
            found += [f"{name} at {width}: {one}" for one in violations(person.open(path))]
    assert not found, "\n".join(found)


def test_a_client_leads_to_its_topic_and_group(person: Person, cluster: Cluster) -> None:
    with cluster.member("visible"):
        row = person.open("/clients").get_by_role("row", name="group visible")
        expect(row.get_by_role("link", name="orders")).to_be_visible()
        row.get_by_role("link", name="visible").click()
        expect(person.page.locator("h1")).to_contain_text("visible")


def test_records_that_a_group_has_lost_are_on_the_overview(person: Person,
                                                           cluster: Cluster) -> None:
    cluster.ask("topic", "create", "brief", "-p", "3")
    cluster.ask("group", "reset", "late", "--topic", "brief", "--to-earliest", "--yes")
    cluster.ask("produce", "brief", stdin=b"first\n")
    lost = person.page.get_by_text(re.compile("3[01] records of brief were deleted unread"))
    with cluster.member("late", "brief", session_ms=60_000) as member:
        member.send_signal(signal.SIGSTOP)
        cluster.ask("produce", "brief", "--property", "parse.key=true",  # to each leader
                    stdin=b"".join(b"%d\tv\n" % key for key in range(30)))
        cluster.ask("topic", "trim", "brief", "--before", "latest", "--yes")
        person.open("/")
        assert lost.is_visible()
    cluster.ask("topic", "delete", "brief", "--yes")


def test_a_member_that_blocks_a_revocation_is_named(person: Person, cluster: Cluster) -> None:
    slow, new = (Member("moving", name, SubscribedTopicNames=["orders"]) for name in (EVIL, "new"))
    address = cluster.coordinator_of("moving")
    with Client(address, name="billing-1") as first, Client(address, name="billing-2") as second:
        def must_revoke() -> bool:
            new.heartbeat(second)
            slow.heartbeat(first)
            return len(slow.owned) < 3
        settle(first, [slow], 3)
        eventually(must_revoke, "a revocation", 60)
        page = person.open("/groups/moving")
        expect(page.get_by_text("billing-1, moving to billing-2")).to_be_visible()
        finding = page.get_by_text(re.compile("billing-1 .* has not revoked orders/"))
        expect(finding).to_be_visible(timeout=30_000)
        person.inspect("group-revoking")
        slow.leave(first)
        expect(finding).to_have_count(0, timeout=30_000)
        new.leave(second)


def test_a_restless_group_is_on_the_overview(person: Person, cluster: Cluster) -> None:
    page = person.open("/")
    expect(page.get_by_role("row", name="active controller")).to_contain_text("B of ")  # its disk
    for _ in range(3):
        with cluster.member("restless"):
            pass
    expect(page.get_by_text("Group restless rebalanced")).to_be_visible(timeout=60_000)


def test_a_lost_node_is_told_by_itself(person: Person, cluster: Cluster) -> None:
    """The open overview changes, with the reason and since when."""
    page = person.open("/")
    expect(page.get_by_text("3 of 3")).to_have_count(2)
    cluster.order(3, "halt")
    expect(page.get_by_text(re.compile(r"Broker 3 .* is down"))).to_be_visible(timeout=60_000)
    expect(page.get_by_text("2 of 3").first).to_be_visible()
    assert "Since when is not known" not in page.content()


def test_pictures_are_whole(person: Person) -> None:
    """Each shows the whole page, which is as wide as the window; dark is not as light."""
    folder = person.pictures
    browser = person.page.context.browser
    assert browser
    for width in (400, 1280):
        page = browser.new_page(viewport={"width": width, "height": 900}, java_script_enabled=False)
        for name, path in PAGES.items():
            page.goto(person.url + path)
            expect(page.locator("h1")).to_be_in_viewport()
            pictures = set()
            for scheme in ("light", "dark"):
                page.emulate_media(color_scheme="dark" if scheme == "dark" else "light")
                png = page.screenshot(full_page=True,
                                      path=folder and folder / f"{name}-{width}-{scheme}.png")
                wide = int.from_bytes(png[16:20], "big")
                assert wide == width, f"{name}: {wide} px at {width}"
                pictures.add(png)
            assert len(pictures) == 2, f"{name} has no dark mode"
        page.close()


@pytest.fixture(scope="module")
def cluster():
    with Cluster.running() as running:
        running.fill()
        yield running


@pytest.fixture
def url_and_user(cluster):
    return cluster.nodes[0], ""
