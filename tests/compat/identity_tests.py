"""Stock clients and Quorate's commands authenticate by OAuth, Kerberos and delegation tokens."""

import contextlib
import dataclasses
import time

import pytest

from compat import reauthentication, security_tools
from compat.clients import CLIENTS
from compat.clients.base import Client
from compat.identity_site import Site
from compat.round_trip import round_trip
from harness import kafka_wire
from harness.command import BINARY, StepFailed, run
from harness.security.issuer import (
    LIFETIMES_S,
    SASL_AUTHENTICATION_FAILED,
    Issuer,
    authenticate,
    bad_tokens,
)
from harness.security.kdc import Kdc
from harness.wait import eventually

# Debian's librdkafka cannot fetch OAuth tokens, and kcat has no other way to get one.
_USERS = {"kcat": ["kerberos", "mapped"], "java": ["oauth", "kerberos", "token"],
          "sarama": ["oauth", "kerberos"]}
_QUICK = {("franz-go", "oauth"), ("kcat", "kerberos")}


@pytest.fixture
def site(new_cluster, fixture):
    cluster = new_cluster(parent_dir=fixture.directory)
    with (contextlib.closing(Issuer(cluster.directory)) as issuer,
          contextlib.closing(Kdc(cluster.directory)) as kdc):
        site = Site(cluster, issuer, kdc)
        cluster.start()
        site.add_acls()
        yield site


@pytest.mark.parametrize(("kind", "user"), [
    pytest.param(kind, user, id=f"{kind.name}-{user}",
                 marks=() if (kind.name, user) in _QUICK else pytest.mark.slow)
    for kind in CLIENTS for user in _USERS.get(kind.name, ["oauth"])])
def test_stock_client(site: Site, kind: type[Client], user: str) -> None:
    client = kind(site.address, site.directory)
    client.go_to(site.address, site.login(user))
    round_trip(client, f"{user}-{kind.name}")


@pytest.mark.slow
@pytest.mark.parametrize("new_cluster", ["quorate"], indirect=True)
@pytest.mark.parametrize("user", ["oauth", "kerberos", "token"])
def test_own_commands(site: Site, user: str) -> None:
    topic = f"{user}-quorate"
    for name in (topic, f"hidden-from-{user}"):
        kafka_wire.create_topic(site.cluster.bootstrap, name, 1, 1)
    options = site.options(site.login(user))
    listed = run([BINARY, "topic", "list", *options]).decode()
    if topic not in listed or "hidden" in listed:
        raise StepFailed(f"topic list printed {listed!r}")
    if user == "token":  # librdkafka cannot send SCRAM's tokenauth extension.
        return
    run([BINARY, "produce", topic, *options], b"one\ntwo\n")
    site.kdc.forget_tickets()
    read = run([BINARY, "consume", topic, "--group", topic, "--from-beginning", "-n2", *options])
    if read != b"one\ntwo\n":
        raise StepFailed(f"consume printed {read!r}")


@pytest.mark.slow
def test_bad_jwts(site: Site) -> None:
    tokens = {"expired": site.issuer.token("instant")}
    expiry = time.time() + LIFETIMES_S["instant"]
    tokens |= bad_tokens(site.issuer.token())
    tokens["other-audience"] = site.issuer.token(audience="urn:quorate:other")
    eventually(lambda: time.time() > expiry, "the token's expiry", 60)
    for name, token in tokens.items():
        with site.connect() as client:
            response = authenticate(client, token)
        if response["ErrorCode"] != SASL_AUTHENTICATION_FAILED:
            raise StepFailed(f"{name}: {response}")
        log = site.cluster.nodes[0].log_file.read_text(errors="replace")
        if token in log and site.cluster.name != "kafka":  # Kafka does log some of them.
            raise StepFailed(f"{name}: the log contains the token")


@pytest.mark.slow
def test_bad_ticket(site: Site) -> None:
    """The ticket is for a service whose key the broker does not have."""
    client = next(kind for kind in CLIENTS if kind.name == "kcat")(site.address, site.directory)
    client.go_to(site.address, dataclasses.replace(site.login("kerberos"), service="other"))
    try:
        client.describe("kerberos-kcat")
    except StepFailed as failure:
        if "SASL authentication error" not in failure.said:
            raise
    else:
        raise StepFailed("the ticket was accepted")


@pytest.mark.slow
def test_security_tools(report, site):
    security_tools.run_all(report, site, BINARY if site.cluster.name == "quorate" else "")


@pytest.mark.slow
def test_sessions(report, site):
    reauthentication.run_all(report, site, BINARY if site.cluster.name == "quorate" else "")
