"""OAUTHBEARER sessions outlive their tokens, a key rotation and a stopped issuer."""

import contextlib
import time

from compat.identity_site import Site
from harness import kafka_wire
from harness.command import NotApplicable, StepFailed
from harness.helper_process import HelperProcess
from harness.kafka import Client
from harness.report import Report
from harness.security.issuer import LIFETIMES_S, authenticate
from harness.toolchains import Java
from harness.wait import eventually

_NAME = "sessions"
_FETCH_INTERVAL_S = 10  # An unknown key id causes at most one fetch in this time.


def _producer(site: Site, user: str) -> contextlib.closing[HelperProcess]:
    topic = f"{user}-sessions"
    kafka_wire.create_topic(site.cluster.bootstrap, topic, 1, 1)
    argv = Java.find().command(str(Java.pom.with_name("Reauthenticating.java")), site.address,
                               site.options(site.login(user))[-1], topic)
    return contextlib.closing(HelperProcess(argv, site.directory / "producer.log"))


def _reauthenticate(producer: HelperProcess, times: int = 3) -> str:
    records, failed = producer.ask(str(times)).split()
    if int(failed):
        raise StepFailed(f"{failed} authentications failed")
    return f"{records} requests across {times} re-authentications, 0 failed"


def _accepted(client: Client, token: str) -> int:
    """Returns the session's lifetime in milliseconds."""
    response = authenticate(client, token)
    if response["ErrorCode"]:
        raise StepFailed(f"a valid token was rejected: {response}")
    return int(response["SessionLifetimeMs"])


def _session_ends(site: Site) -> None:
    with site.connect() as client:
        lifetime_ms = _accepted(client, site.issuer.token("brief"))
        if not 0 < lifetime_ms <= 1000 * LIFETIMES_S["brief"]:
            raise StepFailed(f"the session lasts {lifetime_ms} ms")
        end = time.monotonic() + lifetime_ms / 1000 + 0.1
        client.call("Metadata", 12, {"Topics": []})
        eventually(lambda: time.monotonic() > end, "the session's end", 60)
        with contextlib.suppress(ConnectionError):
            client.call("Metadata", 12, {"Topics": []})
            raise StepFailed("a request was served after the token had expired")


def _rotation(site: Site, producer: HelperProcess) -> str:
    if site.cluster.name == "kafka":
        raise NotApplicable("the step depends on when Quorate fetches the key set")
    while time.time() <= site.issuer.fetches()[-1] + _FETCH_INTERVAL_S:
        _reauthenticate(producer, 1)
    fetches = len(site.issuer.fetches())
    site.issuer.rotate()
    note = _reauthenticate(producer)
    if len(site.issuer.fetches()) != fetches + 1:
        raise StepFailed(f"the key set was fetched {len(site.issuer.fetches()) - fetches} times")
    return note


def _own_commands(site: Site, binary: str) -> None:
    """`quorate produce` and `consume` keep running after their first tokens have expired."""
    topic, options = "brief-commands", site.options(site.login("brief"))
    kafka_wire.create_topic(site.cluster.bootstrap, topic, 1, 1)

    def start(command: str, *more: str) -> contextlib.closing[HelperProcess]:
        return contextlib.closing(HelperProcess([binary, command, topic, *more, *options],
                                                site.directory / f"{command}.log"))
    with start("produce") as producer, start("consume", "--from-beginning") as consumer:
        end = time.monotonic() + 2 * LIFETIMES_S["brief"]
        while (now := time.monotonic()) < end:
            producer.write(str(now))
            if (read := consumer.read()) != str(now):
                raise StepFailed(f"produced {now}, but consumed {read}")


def _stopped_issuer(site: Site) -> str:
    """Several refreshes of the key set fail, while old and new connections authenticate."""
    with site.cluster.nodes[0].properties_file.open("a") as file:
        file.write("connections.max.reauth.ms=2000\n"
                   "sasl.oauthbearer.jwks.endpoint.refresh.ms=1000\n")
    site.cluster.restart()
    token, fetches = site.issuer.token(), len(site.issuer.fetches())
    eventually(lambda: len(site.issuer.fetches()) > fetches + 1, "periodic refreshes", 60)
    with _producer(site, "oauth") as producer:
        _reauthenticate(producer, 1)
        site.issuer.close()
        note = _reauthenticate(producer, 4)
    with site.connect() as client:
        _accepted(client, token)
    return note


def run_all(report: Report, site: Site, binary: str) -> None:
    """Leaves the issuer stopped."""
    report.step(_NAME, "end-with-the-token", lambda: _session_ends(site))
    if binary:
        report.step(_NAME, "quorate-token-expiry", lambda: _own_commands(site, binary))
    with _producer(site, "brief") as producer:
        report.step(_NAME, "token-expiry", lambda: _reauthenticate(producer))
        report.step(_NAME, "key-rotation", lambda: _rotation(site, producer))
    report.step(_NAME, "stopped-issuer", lambda: _stopped_issuer(site))
