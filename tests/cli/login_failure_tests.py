"""What commands do when an issuer, a KDC, a session or a quota holds them up."""
import json
import os
import ssl
import struct
import subprocess
import threading
import time
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from unittest import mock

from cli.support.oauth import OAUTH, URL, FileIssuer, add_sasl_listener
from harness.command import BINARY, quorate
from harness.ports import free_port
from harness.wait import check, eventually

ENDPOINT = "sasl.oauthbearer.token.endpoint.url"


def client_flags(fixture, address, mechanism, *lines):
    config = Path(fixture.directory, "client.properties")
    config.write_text("\n".join([f"bootstrap.servers={address}", f"sasl.mechanism={mechanism}",
                                 "security.protocol=SASL_PLAINTEXT", *lines]))
    return ["--command-config", str(config)]


def start_with_oauth(fixture, *settings):
    issuer, node = FileIssuer(fixture.directory), fixture.node()
    issuer.publish()
    address = add_sasl_listener(node, [*OAUTH, f"{URL}=file:{issuer.jwks}", *settings])
    return issuer, node.start(), address


@contextmanager
def token_endpoint(issuer, certificate, statuses):
    """Yields an https URL. Each request takes one of `statuses`; None closes the connection."""
    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            self.rfile.read(int(self.headers["Content-Length"]))
            if status := statuses.pop(0):
                body = json.dumps({"access_token": issuer.token()})
                head = f"HTTP/1.0 {status} X\r\nContent-Length: {len(body)}\r\n\r\n"
                self.wfile.write((head + body).encode())

    subprocess.run(["openssl", "req", "-x509", "-key", issuer.key, "-out", certificate, "-subj",
                    "/CN=idp", "-addext", "subjectAltName=IP:127.0.0.1"], check=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, issuer.key)
    with HTTPServer(("127.0.0.1", 0), Handler) as server, mock.patch.dict(os.environ, no_proxy="*"):
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.02,)).start()
        try:
            yield f"https://127.0.0.1:{server.server_port}/"
        finally:
            server.shutdown()


def test_a_token_request_trusts_https_ca_and_retries_temporary_failures(fixture):
    issuer, _, address = start_with_oauth(fixture)
    ca, statuses = Path(fixture.directory, "ca.pem"), []
    with token_endpoint(issuer, ca, statuses) as url:
        for trust, responses, error in [
            ("location=ca.pem", [503, 429, None, 200], ""),
            ("pem=" + ca.read_text().replace("\n", "\\n"), [200], ""),
            ("location=ca.pem", [401], "status 401"),
            ("location=ca.pem", [500] * 5, "status 500"),
            ("location=probe", [], "certificate"),
            ("location=absent", [], "https.ca.location"),
            ("pem=text", [], "https.ca.pem"),
        ]:
            statuses[:] = responses
            code, _, err = quorate("topic", "list", *client_flags(
                fixture, address, "OAUTHBEARER", f"{ENDPOINT}={url}", "https.ca." + trust,
                "sasl.oauthbearer.client.id=a", "sasl.oauthbearer.client.secret=b"))
            check(bool(code) == bool(error) and error in err and not statuses, f"{trust}: {err}")


def test_consume_outlives_its_sessions_but_not_withdrawn_keys(fixture):
    issuer, node, address = start_with_oauth(
        fixture, "sasl.oauthbearer.jwks.endpoint.refresh.ms=100", "connections.max.reauth.ms=1500")
    token, plain = Path(fixture.directory, "jwt"), ["--bootstrap-server", node.address]
    token.write_text(issuer.token())
    quorate("topic", "create", "t", *plain)
    flags = client_flags(fixture, address, "OAUTHBEARER", f"{ENDPOINT}=file:{token}",
                         "reconnect.backoff.max.ms=200")
    with subprocess.Popen([BINARY, "consume", "t", "--timeout-ms", "2000", *flags], text=True,
                          stderr=subprocess.PIPE) as consumer:
        try:
            eventually(lambda: "session expired" in node.log(), "the session does not end")
            issuer.jwks.write_text('{"keys":[]}')
            err = consumer.communicate(timeout=20)[1]
        finally:
            consumer.kill()
    check(consumer.returncode != 0 and "error: consume: cannot authenticate" in err, err)
    check(err.count("warning: cannot authenticate") == 1, err)
    said = " ".join(quorate("why", "client", "127.0.0.1", *plain)[1].split())
    check("token or Kerberos ticket" in said and "ILLEGAL_SASL_STATE" not in said, said)


def counted(size, *texts):
    return b"".join(len(text).to_bytes(size, "big") + text for text in texts)


def ticket_cache(end):
    """A cache in MIT's format 4, with a made-up ticket-granting ticket for kafka/host@R."""
    client, server = (struct.pack(">II", 1, 2) + counted(4, b"R", *name)
                      for name in ((b"kafka", b"host"), (b"krbtgt", b"R")))
    return (b"\5\4\0\0" + client + client + server + b"\0\x11" + counted(4, b"k" * 16)
            + struct.pack(">4IB3I", 1, 1, end, 0, 0, 0, 0, 0) + counted(4, b"ticket", b""))


def test_kerberos_prefers_a_valid_cache_and_names_an_unreachable_kdc(fixture):
    keytab, cache, conf = (Path(fixture.directory, name) for name in ("kt", "cc", "krb5.conf"))
    keytab.write_bytes(b"\5\2" + counted(4, b"\0\2" + counted(2, b"R", b"kafka", b"host")
                                         + struct.pack(">IIBH", 1, 0, 1, 17)
                                         + counted(2, b"k" * 16)))
    conf.write_text("[libdefaults]\ndefault_realm=R\ndns_lookup_kdc=false\n"
                    "dns_canonicalize_hostname=false\n"
                    f"[realms]\nR = {{\nkdc=127.0.0.1:{free_port()}\n}}\n")
    jaas = ("sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required "
            f'useKeyTab=true keyTab="{keytab}" principal="kafka/host@R"')
    node = fixture.node()
    address = add_sasl_listener(node, [f"listener.name.sasl_plaintext.gssapi.{jaas};"])
    with mock.patch.dict(os.environ, KRB5_CONFIG=str(conf), KRB5CCNAME=str(cache)):
        node.start()
        # The keytab needs the KDC, whereas the made-up ticket fails to parse.
        for use, seconds, error in [("true", 600, "ASN.1"), ("true", -600, "KDC is reachable"),
                                    ("false", 600, "KDC is reachable")]:
            cache.write_bytes(ticket_cache(int(time.time()) + seconds))
            err = quorate("topic", "list", *client_flags(fixture, address, "GSSAPI",
                                                         f"{jaas} useTicketCache={use};"))[2]
            check(error in err and "keytab" not in err, f"{use} {seconds}: {err}")
    for is_reported in False, True:
        out = quorate("why", "--bootstrap-server", node.address)[1]
        check(("cannot use its keytab" in out) == is_reported, out)
        keytab.unlink(missing_ok=True)
    err = quorate("config", "check", node.config, "--override",
                  "sasl.kerberos.principal.to.local.rules=")[2]
    check("write DEFAULT" in err, err)


def test_a_rejected_delegation_token_is_not_called_a_password(fixture):
    node = fixture.node()
    address = add_sasl_listener(node, ["sasl.enabled.mechanisms=SCRAM-SHA-256"])
    node.start()
    code, _, err = quorate("topic", "list", *client_flags(
        fixture, address, "SCRAM-SHA-256",
        "sasl.jaas.config=ScramLoginModule required username=a password=b tokenauth=true;"))
    check(code != 0 and "delegation token is unknown" in err and "password" not in err, err)


def test_produce_and_consume_say_that_a_quota_throttles_them(fixture):
    server = ["--bootstrap-server", fixture.node().start().address]
    quorate("topic", "create", "t", *server)
    quorate("quota", "set", "--client-id", "slow", "producer_byte_rate=100",
            "consumer_byte_rate=2500", *server)
    records = ("a" * 9000 + "\n") * 3
    quorate("produce", "t", *server, stdin=records)  # The throttled producer may store only one.
    for command in (["produce", "t", "--sync"], ["consume", "t", "--from-beginning", "-e"]):
        code, _, err = quorate(*command, "-X", "client.id=slow", "--timeout-ms", "1500", *server,
                               stdin=records)
        check(err.count("warning: the client exceeds a quota") == 1, err)
        check(code == 0 if "-e" in command else code != 0 and "quorate quota list" in err, err)
