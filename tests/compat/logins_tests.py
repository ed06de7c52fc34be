"""Each stock client logs in by a certificate, TLS alone, SCRAM and PLAIN, and does what its user
has the right to, no more. Kafka's tools must print what they print on Apache Kafka 4.4.0.
"""

import functools
import re
import time

import pytest

from compat.clients import CLIENTS, java
from compat.clients.base import Client
from compat.round_trip import round_trip
from harness.command import BINARY, StepFailed
from harness.quorate_peer import QuorateCluster
from harness.report import Report
from harness.security.login import Login
from harness.security.secured import WAYS, Entrance

REFUSED_WITHIN_S = 15  # kafka-python tries again for 5 s, and all may start slowly.
# What a client does to be refused, where `describe` gives no reason: librdkafka waits for metadata,
# Java's tool says that there is no such topic.
REFUSED_AT = {"kcat": "produce", "confluent-kafka": "consume", "java": "create"}

ACLS, CONFIGS = "org.apache.kafka.tools.AclCommand", "org.apache.kafka.tools.ConfigCommand"
ACL = "(principal=User:carol, host=*, operation=READ, permissionType=ALLOW)"
ORDERS = "for resource `ResourcePattern(resourceType=TOPIC, name=orders, patternType=PREFIXED)`:"
READ = ["--allow-principal", "User:carol", "--operation", "Read", "--topic", "orders",
        "--resource-pattern-type", "prefixed"]
USER = ["--entity-type", "users", "--entity-name", "carol"]
PASSWORD = "given by kafka-configs"
SCRAM = f"SCRAM-SHA-256=[iterations=8192,password={PASSWORD}]"
TOOLS = {  # step: (main class, arguments, all that it says)
    "kafka-acls-add": (ACLS, ["--add", *READ], [f"Adding ACLs {ORDERS}", ACL]),
    "kafka-acls-list": (ACLS, ["--list", "--principal", "User:carol"],
                        ["ACLs for principal `User:carol`", f"Current ACLs {ORDERS}", ACL]),
    "kafka-acls-remove": (ACLS, ["--remove", "--force", *READ], []),
    "kafka-configs-set": (CONFIGS, ["--alter", *USER, "--add-config", SCRAM],
                          ["Completed updating config for user carol."]),
    "kafka-configs-describe": (CONFIGS, ["--describe", *USER], [
        "SCRAM credential configs for user-principal 'carol' are SCRAM-SHA-256=iterations=8192"]),
    "kafka-configs-delete": (CONFIGS, ["--alter", *USER, "--delete-config", "SCRAM-SHA-256"],
                             ["Completed updating config for user carol."]),
}


def refused(client: Client, topic: str, reason: str) -> None:
    """Has a client ask for a topic; it must soon say why it may not."""
    asks = {"describe": lambda: client.describe(topic),
            "create": lambda: client.create(topic, 1, 1),
            "produce": lambda: client.produce(topic, "none", client.records("refused", 1, 1)),
            "consume": lambda: client.consume(topic, topic, 1)}
    started = time.monotonic()
    try:
        asks[REFUSED_AT.get(client.name, "describe")]()
    except StepFailed as failure:
        if not re.search(reason, failure.said):
            raise
        seconds = time.monotonic() - started
        if seconds > REFUSED_WITHIN_S:
            raise StepFailed(f"said so after {seconds:.0f} s") from failure
    else:
        raise StepFailed("was not refused")


def tool(client: java.Java, main_class: str, arguments: list[str], expected: list[str]) -> None:
    """Runs one of Kafka's tools; the order of its lines is that of a hash table."""
    said = client.tool(main_class, *arguments)
    if sorted(line.strip() for line in said.splitlines() if line.strip()) != sorted(expected):
        raise StepFailed(f"said {said!r}")


def tools(report: Report, entrance: Entrance, client: java.Java) -> None:
    """Rights by kafka-acls; a user by kafka-configs, who logs in before he is deleted."""
    admin = entrance.login("certificate", "admin")
    carol = Login(admin.authority, mechanism="SCRAM-SHA-256", user="carol", password=PASSWORD)
    for name, step in TOOLS.items():
        if name == "kafka-configs-delete":
            client.go_to(entrance.address("scram-sha-256"), carol)
            report.step(client.name, "kafka-configs-login", client.groups)
        client.go_to(entrance.address("certificate"), admin)
        report.step(client.name, name, functools.partial(tool, client, *step))


def steps(report: Report, entrance: Entrance, client: Client) -> None:
    """All ways of one client, and what it says when it is refused."""
    for way in WAYS:
        client.go_to(entrance.address(way), entrance.login(way))
        report.step(client.name, way, functools.partial(round_trip, client, f"{way}-{client.name}"))
    way = "scram-sha-512"
    client.go_to(entrance.address(way), entrance.login(way))
    report.step(client.name, "without-the-right", lambda: refused(
        client, f"plain-{client.name}", "(?i)not authori[sz]ed|authori[sz]ation"))
    client.go_to(entrance.address(way), entrance.login(way, password="wrong"))
    report.step(client.name, "wrong-password", lambda: refused(
        client, f"{way}-{client.name}", "password is wrong"))
    if isinstance(client, java.Java):
        tools(report, entrance, client)


@pytest.mark.parametrize("kind", CLIENTS, ids=lambda kind: kind.name)
def test_certificates_and_passwords(report, tmp_path, kind):
    cluster = QuorateCluster(BINARY)
    entrance = Entrance(BINARY, cluster)
    with cluster:
        entrance.let_in()
        steps(report, entrance, kind(cluster.bootstrap, tmp_path))
