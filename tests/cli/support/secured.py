"""Nodes that require authentication, and their users."""
import os
import struct
from pathlib import Path

from harness.command import quorate
from harness.ports import free_port
from harness.wait import check, eventually

STANDARD = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule"
SASL_HANDSHAKE, SASL_AUTHENTICATE, REFUSED = 17, 36, 58


class Secured:
    """A node with a listener for certificates and one for passwords; admin may do everything."""

    def __init__(self, fixture, *extra):
        self.fixture = fixture
        self.by_certificate, self.by_password = free_port(), free_port()
        self.made = os.path.join(fixture.directory, "security")
        code, _, err = quorate("security", "init", self.made, "--servers",
                               f"localhost:{self.by_certificate}")
        check(code == 0, err)
        with open(os.path.join(self.made, "node-1", "server.properties")) as f:
            lines = f.read().splitlines()
        self.node = fixture.node(extra=[
            *lines, "sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512,PLAIN",
            "listener.name.sasl_ssl.ssl.client.auth=none", f"authorizer.class.name={STANDARD}",
            "super.users=User:admin", *extra])
        self.replace("\nlisteners=", f"\nlisteners=SSL://localhost:{self.by_certificate},"
                                     f"SASL_SSL://localhost:{self.by_password},")

    def replace(self, old, new):
        """In the node's settings."""
        with open(self.node.config) as f:
            settings = f.read()
        with open(self.node.config, "w") as f:
            f.write(settings.replace(old, new))

    def admin(self, *arguments, stdin=""):
        config = os.path.join(self.made, "users", "admin", "client.properties")
        return quorate(*arguments, "--command-config", config, stdin=stdin)

    def user(self, name, password, mechanism="SCRAM-SHA-512"):
        """What runs commands as that user."""
        config = os.path.join(self.fixture.directory, f"{name}-{mechanism}.properties")
        with open(config, "w") as f:
            f.write(f"bootstrap.servers=localhost:{self.by_password}\nsecurity.protocol=SASL_SSL\n"
                    f"ssl.truststore.location={self.made}/users/admin/server.pem\n"
                    f"sasl.mechanism={mechanism}\n"
                    f'sasl.jaas.config={SCRAM} required username="{name}" password="{password}";\n')
        return lambda *arguments, stdin="": quorate(*arguments, "--command-config", config,
                                                    stdin=stdin)


def closed(fixture, *extra):
    """A node of which each listener asks who comes."""
    cluster = Secured(fixture, *extra)
    cluster.replace(f"PLAINTEXT://{cluster.node.address},", "")
    cluster.node.start(wait=False)
    eventually(lambda: cluster.admin("topic", "list")[0] == 0, "it does not serve")
    return cluster


def do(cluster, *arguments, stdin=""):
    code, out, err = cluster.admin(*arguments, stdin=stdin)
    check(code == 0, f"{arguments}: {err}")
    return out


def nodes_with_logins(fixture, count):
    """The voters of one cluster, not formatted."""
    made = os.path.join(fixture.directory, "security")
    ids = range(1, count + 1)
    code, _, err = quorate("security", "init", made, *(f"--node={i}=127.0.0.1" for i in ids))
    check(code == 0, err)
    nodes = [fixture.node(f"node-{i}", cluster=None, node_id=i) for i in ids]
    voters = ",".join(f"{node.node_id}@{node.controller_address}" for node in nodes)
    for node in nodes:
        node.write_config([
            Path(made, f"node-{node.node_id}", "server.properties").read_text(),
            f"controller.quorum.voters={voters}", "quorate.http.listener=",
            "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT",
            "sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512"])
    return nodes


def as_user(node, name, password, mechanism, *command):
    config = Path(node.directory, "client.properties")
    module = "plain.PlainLoginModule" if mechanism == "PLAIN" else "scram.ScramLoginModule"
    config.write_text(f"bootstrap.servers={node.address}\nsecurity.protocol=SASL_PLAINTEXT\n"
                      f"sasl.mechanism={mechanism}\nsasl.jaas.config="
                      f"org.apache.kafka.common.security.{module} required "
                      f'username="{name}" password="{password}";\n')
    return quorate(*command, "--command-config", str(config))


def logs_in(node, name, password, mechanism="SCRAM-SHA-256"):
    return as_user(node, name, password, mechanism, "topic", "list")[0] == 0


def receive(stream):
    """One frame without its length; nothing at the end."""
    data, size = b"", 4
    while len(data) < size:
        piece = stream.recv(size - len(data))
        if not piece:
            return b""
        data += piece
        if len(data) == 4:
            size += struct.unpack(">i", data)[0]
    return data[4:]
