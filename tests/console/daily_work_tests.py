"""Forms, ACLs, reassignments and layout, on a cluster that has users and an authorizer."""
import json
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from console.person import EVIL, PASSWORD, Person, log_in
from harness.brokers import Brokers
from harness.command import BINARY
from harness.fixture import Fixture

pytestmark = pytest.mark.xdist_group("daily-work")  # The tests share a cluster.
TOPIC = "--" + "W" * 247  # the widest valid name, and it looks like an option
ODD_USER = "\"><img src=x>&'"


class Site:
    """Three brokers. Commands run as User:ANONYMOUS, which is a super user like admin."""

    def __init__(self, binary: str, servers: str, url: str, directory: str) -> None:
        self.binary, self.servers, self.url, self.directory = binary, servers, url, Path(directory)

    def shell(self, command: str, *arguments: str) -> str:
        done = subprocess.run(["bash", "-o", "pipefail", "-c",
                               f'quorate() {{ "$0" "$@"; }}; {command}', self.binary, *arguments],
                              capture_output=True, timeout=60, check=False)
        assert done.returncode == 0, f"{command} {arguments}: {done.stderr!r}"
        return done.stdout.decode()

    def ask(self, *words: str, source: str = "true") -> str:
        return self.shell(source + ' | quorate "$@"', *words, "--bootstrap-server", self.servers)

    def fill(self) -> None:
        (password := self.directory / "password").write_text(PASSWORD)
        for user in ("admin", "billing", ODD_USER):
            self.ask("user", "set", user, "--password-file", str(password))
        self.ask("topic", "create", "invoices", "--replica-assignment", "1:2")
        self.ask("produce", "invoices", source="""seq -f '{"invoice":%g,"paid":[true]}' 60""")
        self.ask("acl", "add", "billing", "read", "write", "--topic", "inv", "--prefixed")
        self.ask("acl", "add", "billing", "write", "--topic=invoices", "--deny", "--host=10.0.0.7")
        self.ask("acl", "add", "billing", "read", "--group", EVIL)
        self.ask("acl", "add", ODD_USER, "read", "--topic", "*")


@pytest.fixture
def url_and_user(site):
    return site.url, "admin"


@pytest.fixture(scope="module")
def site() -> Iterator[Site]:
    fixture = Fixture()
    try:
        cluster = Brokers(
            fixture, "super.users=User:ANONYMOUS;User:admin",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            consoles=True)
        site = Site(BINARY, cluster.servers, f"http://127.0.0.1:{cluster.http[1]}",
                    fixture.directory)
        site.fill()
        yield site
    finally:
        fixture.close()


def press(page: Page, button: str, expected: str) -> None:
    page.get_by_role("button", name=button).click()
    expect(page.locator("main")).to_contain_text(expected)
    page.wait_for_load_state()  # The rest of the page may still be arriving.


def test_a_topic_is_created_after_its_preview(person: Person, site: Site) -> None:
    page = person.open("/topics")
    page.get_by_role("link", name="Create a topic").click()
    name = page.get_by_label("Name", exact=True)
    name.fill('">' + EVIL)
    press(page, "Preview", "Preview")
    expect(page.locator("#preview .card")).to_be_visible()
    expect(name).to_have_value('">' + EVIL)
    name.fill(TOPIC)
    page.get_by_label("Partitions").fill("7")
    page.get_by_label("Configs").fill("retention.ms = 86400000\n\nsegment.ms=7200000")
    press(page, "Preview", "Replication factor3")
    person.inspect("create-topic")
    site.shell(page.locator(".command").inner_text() + " --dry-run")
    assert TOPIC not in site.ask("topic", "list"), "the preview created it"
    press(page, "Create topic", "Created the topic")
    page.get_by_role("link", name=TOPIC).click()
    expect(page.get_by_role("heading", name="7 partitions")).to_be_visible()
    expect(page.get_by_role("row", name="segment.ms 7200000")).to_be_visible()


def test_a_message_is_produced_as_previewed(person: Person, site: Site) -> None:
    page = person.open(f"/topics/{TOPIC}/produce")
    page.get_by_label("Key").fill("ü's")
    page.get_by_label("Value").first.fill("$(a)  %s")
    page.get_by_label("Headers").fill("trace: a:b")
    press(page, "Preview", "As a command")
    site.shell(page.locator(".command").inner_text())
    value = f"\n</textarea>{EVIL}\n\t&amp; "
    page.get_by_label("Value").first.fill(value)
    press(page, "Produce message", "differs from the last preview")
    person.inspect("produce")
    press(page, "Produce message", "at offset 1")  # The command chose the same partition.
    read = site.ask("consume", f"--topic={TOPIC}", "--from-beginning", "-e", "--property",
                    "print.key=true", "--property", "print.headers=true")
    assert read == f"trace:a:b\tü's\t$(a)  %s\ntrace:a:b\tü's\t{value}\n", repr(read)


def test_a_config_is_edited_with_a_warning_and_reverted(person: Person, site: Site) -> None:
    page = person.open(f"/topics/{TOPIC}")
    page.get_by_role("link", name="retention.ms", exact=True).click()
    expect(page.get_by_label("New value")).to_have_value("86400000")
    page.get_by_label("New value").fill("1")
    press(page, "Preview", "2 records are too old")
    person.inspect("edit-config")
    site.shell(page.locator(".command").inner_text() + " --dry-run")
    page.get_by_label("Revert").check()
    press(page, "Preview", "604800000 (the default)")
    press(page, "Apply change", "now has retention.ms=604800000")
    assert "86400000" not in site.ask("topic", "describe", f"--topic={TOPIC}"), "it is still set"


def test_acls_show_who_may_do_what(person: Person) -> None:
    page = person.open("/users")
    expect(page.get_by_role("row", name="User:admin")).to_contain_text("super user")
    person.inspect("users")
    page.get_by_role("link", name=ODD_USER).click()
    expect(page.get_by_role("row", name="all topics")).to_contain_text("may read, describe")
    page.get_by_label("What may").fill("billing")
    press(page, "Show", f"group {EVIL}")
    person.inspect("acls-of-principal")
    page.get_by_role("link", name="invoices").click()
    expect(page.locator("tbody td:nth-child(3)")).to_have_text(
        ["may read, describe", "may read, write, describe", "may read, describemay not write"])
    expect(person.open(f"/acls?topic={TOPIC}").locator("tbody tr")).to_have_count(1)
    person.inspect("acls-of-topic")


def test_a_reassignment_shows_its_progress(person: Person, site: Site) -> None:
    topic = TOPIC[:-1]
    site.ask("topic", "create", f"--topic={topic}", "--replica-assignment", "1:2")
    site.ask("produce", f"--topic={topic}", source="seq -f %01000g 5000")
    (plan := site.directory / "plan.json").write_text(json.dumps(
        {"partitions": [{"topic": topic, "partition": 0, "replicas": [1, 3]}]}))
    site.ask("kafka-reassign-partitions", "--reassignment-json-file", str(plan), "--execute",
             "--throttle", "1000")
    page = person.open("/reassignments")
    expect(page.get_by_role("row", name="from 1, 2 to 1, 3")).to_contain_text(
        re.compile(r"B of 5\.\d MB on broker 3.*throttled to 1\.0 kB/s"), timeout=20_000)
    person.inspect("reassignments")
    site.shell(page.locator(".command").inner_text())
    expect(person.open("/reassignments").locator("tbody tr")).to_have_count(0, timeout=20_000)


def test_forms_rows_and_charts_work_without_script(person: Person) -> None:
    page = person.open("/topics/invoices")
    expect(page.locator("[data-v]").last).to_be_visible(timeout=40_000)  # the first sample
    page = person.open_without_script("/topics/invoices/produce", "billing")
    page.get_by_label("Value").first.fill("typed")
    press(page, "Preview", "As a command")
    press(page, "Produce message", "at offset 60")
    person.open("/topics/invoices/messages")
    expect(page.locator("article")).to_have_count(50)
    assert page.evaluate("document.body.scrollHeight") < 2300, "messages take more than a row"
    expect(page.locator("#m59 pre")).to_be_hidden()
    page.locator("#m59 summary").click()
    expect(page.locator("#m59 pre")).to_be_visible()

    log_in(page, "admin")
    page.set_viewport_size({"width": 400, "height": 700})
    expect(person.open("/").get_by_text("Partitions", exact=True)).to_be_in_viewport()
    person.open("/topics/invoices")
    row = page.get_by_role("row", name=re.compile(r"0 healthy 0 61 \d\.\d kB"))
    expect(row).to_be_in_viewport()
    (column := page.locator("[data-v]").last).hover()
    assert "written" in column.evaluate("one => getComputedStyle(one, '::after').content")
    expect(page.locator(".flags")).to_be_hidden()
    expect(page.locator(".flags")).to_contain_text("created invoices")
    expect(page.locator(".flags")).not_to_contain_text(re.compile("WWW|broker 3|password|Scram"))
