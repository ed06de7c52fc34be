"""Stock clients and Quorate's commands authenticate by OAuth, Kerberos and delegation tokens."""

import contextlib
import dataclasses
import functools
import time

import group_wire
import kafka_wire
import reauthentication
import security_tools
from clients import CLIENTS
from clients.base import Client, StepFailed, run
from cluster import Cluster
from identity_site import Site
from issuer import LIFETIMES_S, SASL_AUTHENTICATION_FAILED, Issuer, authenticate, bad_tokens
from kdc import Kdc
from report import Report
from round_trip import round_trip

# Debian's librdkafka cannot fetch OAuth tokens, and kcat has no other way to get one.
_USERS = {"kcat": ["kerberos", "mapped"], "java": ["oauth", "kerberos", "token"],
          "sarama": ["oauth", "kerberos"]}
_QUICK = {("franz-go", "oauth"), ("kcat", "kerberos")}
PARTS = ["quorate", "rejected", "tools", "sessions"]


def _stock_client(site: Site, kind: type[Client], user: str) -> None:
    client = kind(site.address, site.directory)
    client.go_to(site.address, site.login(user))
    round_trip(client, f"{user}-{kind.name}")


def _own_commands(site: Site, binary: str, user: str) -> None:
    topic = f"{user}-quorate"
    for name in (topic, f"hidden-from-{user}"):
        kafka_wire.create_topic(site.cluster.bootstrap, name, 1, 1)
    options = site.options(site.login(user))
    listed = run([binary, "topic", "list", *options]).decode()
    if topic not in listed or "hidden" in listed:
        raise StepFailed(f"topic list printed {listed!r}")
    if user == "token":  # librdkafka cannot send SCRAM's tokenauth extension.
        return
    run([binary, "produce", topic, *options], b"one\ntwo\n")
    site.kdc.forget_tickets()
    read = run([binary, "consume", topic, "--group", topic, "--from-beginning", "-n2", *options])
    if read != b"one\ntwo\n":
        raise StepFailed(f"consume printed {read!r}")


def _bad_jwts(site: Site) -> str:
    tokens = {"expired": site.issuer.token("instant")}
    expiry = time.time() + LIFETIMES_S["instant"]
    tokens |= bad_tokens(site.issuer.token())
    tokens["other-audience"] = site.issuer.token(audience="urn:quorate:other")
    group_wire.until("the token's expiry", lambda: time.time() > expiry)
    for name, token in tokens.items():
        with site.connect() as client:
            response = authenticate(client, token)
        if response["ErrorCode"] != SASL_AUTHENTICATION_FAILED:
            raise StepFailed(f"{name}: {response}")
        log = site.cluster.nodes[0].log_file.read_text(errors="replace")
        if token in log and site.cluster.name != "kafka":  # Kafka does log some of them.
            raise StepFailed(f"{name}: the log contains the token")
    return ", ".join(tokens)


def _bad_ticket(site: Site) -> None:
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


def run_all(report: Report, cluster: Cluster, binary: str, only: list[str], quick: bool) -> None:
    """Starts `cluster`. Without `binary`, Quorate's commands are left out."""
    with contextlib.ExitStack() as stack:
        stack.callback(cluster.close)
        site = Site(cluster, stack.enter_context(contextlib.closing(Issuer(cluster.directory))),
                    stack.enter_context(contextlib.closing(Kdc(cluster.directory))))
        cluster.start()
        site.add_acls()
        for kind in CLIENTS:
            for user in _USERS.get(kind.name, ["oauth"]):
                if kind.name in only and (not quick or (kind.name, user) in _QUICK):
                    report.step(kind.name, user, functools.partial(_stock_client, site, kind, user))
        if quick:
            return
        if binary and "quorate" in only:
            for user in ("oauth", "kerberos", "token"):
                report.step("quorate", user, functools.partial(_own_commands, site, binary, user))
        if "rejected" in only:
            report.step("rejected", "jwts", lambda: _bad_jwts(site))
            report.step("rejected", "ticket", lambda: _bad_ticket(site))
        if "tools" in only:
            security_tools.run_all(report, site, binary)
        if "sessions" in only:
            reauthentication.run_all(report, site, binary)
