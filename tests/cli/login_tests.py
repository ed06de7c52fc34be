"""Commands with --command-config, before a listener that wants TLS and a password."""
import contextlib
import os
import socket
import ssl
import struct
import subprocess
import threading
import time

from cli.support.secured import REFUSED, SASL_AUTHENTICATE, SASL_HANDSHAKE, receive
from harness import batches as wire
from harness.command import quorate
from harness.ports import free_port
from harness.wait import check

JAAS = "org.apache.kafka.common.security.plain.PlainLoginModule"


class Door:
    """A listener of its own before a node's: TLS, and PLAIN for alice, whose password is sesame."""

    def __init__(self, directory, port, node):
        self.node = node
        certificate, key = (os.path.join(directory, name) for name in ("door.pem", "door.key"))
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                        "ec_paramgen_curve:P-256", "-nodes", "-days", "2", "-subj", "/CN=door",
                        "-addext", "subjectAltName=DNS:localhost", "-keyout", key, "-out",
                        certificate], check=True, capture_output=True)
        self.context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.context.load_cert_chain(certificate, key)
        self.listener = socket.create_server(("127.0.0.1", port))
        self.each(self.accept)

    @staticmethod
    def each(function, *arguments):
        threading.Thread(target=function, args=arguments, daemon=True).start()

    def accept(self):
        with contextlib.suppress(OSError):  # it is closed
            while True:
                self.each(self.serve, self.listener.accept()[0])

    def serve(self, plain):
        with contextlib.suppress(OSError), self.context.wrap_socket(plain, server_side=True) as \
                client, socket.create_connection(("127.0.0.1", self.node.port)) as broker:
            if self.let_in(client, broker):
                self.each(self.pass_on, broker, client)
                self.pass_on(client, broker)

    def let_in(self, client, broker):
        while request := receive(client):
            api, version, correlation = struct.unpack(">hhi", request[:8])
            if api == wire.API_VERSIONS:
                broker.sendall(wire.frame(request))
                answer = receive(broker)
                logins = b"".join(struct.pack(">hhhb", api, 0, newest, 0)
                                  for api, newest in ((SASL_HANDSHAKE, 1), (SASL_AUTHENTICATE, 0)))
                answer = answer[:6] + bytes([answer[6] + 2]) + logins + answer[7:]
                client.sendall(wire.frame(answer))
            elif api == SASL_HANDSHAKE:
                client.sendall(wire.frame(struct.pack(">ihi", correlation, 0, 1) +
                                          wire.string("PLAIN")))
            else:
                good = api == SASL_AUTHENTICATE and b"\0alice\0sesame" in request
                error, why = 0 if good else REFUSED, "no such user"
                if version < 2:
                    answer = struct.pack(">ih", correlation, error) + wire.string(why) + bytes(4)
                else:  # texts and bytes begin with their length and one
                    answer = struct.pack(">ibhb", correlation, 0, error, len(why) + 1)
                    answer += why.encode() + b"\1" + bytes(9)
                client.sendall(wire.frame(answer))
                return good
        return False

    @staticmethod
    def pass_on(source, target):
        with contextlib.suppress(OSError):
            while piece := source.recv(65536):
                target.sendall(piece)
            target.shutdown(socket.SHUT_WR)


def test_produce_and_consume_log_in(fixture):
    """As other commands do: by a file as people have it for Kafka's tools."""
    port = free_port()
    node = fixture.node(extra=[f"advertised.listeners=PLAINTEXT://localhost:{port}"]).start()
    door = Door(fixture.directory, port, node)
    config = os.path.join(fixture.directory, "client.properties")

    def run(*arguments, password="sesame", stdin=""):
        with open(config, "w") as f:
            f.write(f"bootstrap.servers=localhost:{port}\r\nsecurity.protocol=SASL_SSL\r\n"
                    f"ssl.truststore.location=door.pem\r\nsasl.mechanism=PLAIN\r\n"
                    f'sasl.jaas.config={JAAS} required username="alice" password="{password}";')
        return quorate(*arguments, "--command-config", config, stdin=stdin)

    code, _, err = run("produce", "t", stdin="a\nb\n")
    check(code == 0 and err == "", f"produce: {code} {err}")
    code, out, err = run("consume", "t", "--from-beginning", "-e")
    check(code == 0 and out == "a\nb\n", f"consume: {code} {out} {err}")

    started = time.monotonic()
    for command in ("produce", "consume"):
        code, _, err = run(command, "t", password="shut", stdin="c\n")
        check(code != 0 and "no such user" in err, f"{command}: {code} {err}")
        check("shut" not in err, err)
    check(time.monotonic() - started < 10, "it is said at once")

    code, out, err = run("topic", "list")
    check(code == 0 and "t " in out, f"topic list: {code} {out} {err}")
    code, _, err = run("topic", "list", password="shut")
    check(code != 0 and "no such user" in err and "shut" not in err, f"topic list: {code} {err}")
    door.listener.close()


def test_a_file_of_settings_without_a_login(fixture):
    """It names the servers; what follows is asked with it, too."""
    node = fixture.node().start()
    config = os.path.join(fixture.directory, "client.properties")
    with open(config, "w") as f:
        f.write(f"bootstrap.servers={node.address}\nclient.dns.lookup=use_all_dns_ips\n")
    code, _, err = quorate("topic", "create", "t", "--command-config", config)
    check(code == 0, err)
    code, out, _ = quorate("topic", "delete", "t", "--yes", "--command-config", config)
    check(code == 0 and f"quorate topic restore t --command-config {config}" in out, out)
    code, out, err = quorate("metadata", "shell", "--command-config", config, stdin="cat brokers\n")
    check(code == 0 and "localhost" in out or "127.0.0.1" in out, f"{code} {out} {err}")
    code, _, err = quorate("topic", "list", "--command-config", config + ".old")
    check(code == 2 and config + ".old" in err, err)


def test_produce_and_consume_show_a_certificate(fixture):
    """The files that `quorate security init` makes for a user are enough."""
    port = free_port()
    made = os.path.join(fixture.directory, "security")
    code, _, err = quorate("security", "init", made, "--servers", f"localhost:{port}")
    check(code == 0, err)
    with open(os.path.join(made, "node-1", "server.properties")) as f:
        node = fixture.node(extra=f.read().splitlines())
    with open(node.config) as f:
        settings = f.read().replace("listeners=", f"listeners=SSL://localhost:{port},", 1)
    with open(node.config, "w") as f:
        f.write(settings)
    node.start()
    for name in ("client", "librdkafka"):
        config = os.path.join(made, "users", "admin", f"{name}.properties")
        code, _, err = quorate("produce", name, "--command-config", config, stdin="a\n")
        check(code == 0, f"{name}: {code} {err}")
        code, out, err = quorate("consume", name, "--from-beginning", "-e", "--consumer.config",
                                 config)
        check(code == 0 and out == "a\n", f"{name}: {code} {out} {err}")
