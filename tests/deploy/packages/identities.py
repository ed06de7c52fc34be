"""An installed Quorate authenticates by OAuth and Kerberos, both as server and as client."""
import contextlib
from collections.abc import Iterator, Mapping
from pathlib import Path

from deploy.packages.machine import Machine, Running
from harness.security.issuer import Issuer
from harness.security.kdc import Kdc

CLUSTER_ID = "cGFja2FnZXMtY2x1c3Rlcg"
SERVER = {"process.roles": "broker,controller", "node.id": "1", "log.dirs": "/srv/data",
          "listeners": "SASL_PLAINTEXT://localhost:9092,CONTROLLER://127.0.0.1:9093",
          "controller.listener.names": "CONTROLLER", "controller.quorum.voters": "1@127.0.0.1:9093",
          "sasl.enabled.mechanisms": "OAUTHBEARER,GSSAPI"}
CLIENT = {"bootstrap.servers": "localhost:9092", "security.protocol": "SASL_PLAINTEXT"}


def write_properties(file: Path, settings: Mapping[str, str]) -> str:
    file.write_text("".join(f"{key}={value}\n" for key, value in settings.items()))
    return str(file)


@contextlib.contextmanager
def secured_node(machine: Machine, quorate: str) -> Iterator[tuple[Running, dict[str, str]]]:
    """Yields a running node, and a client's properties file for each mechanism.

    The issuer and the KDC share only the machine's network, so it has none of their libraries.
    """
    files = machine.root / "srv"
    mirror = machine.root / machine.root.relative_to("/")  # Makes our paths valid on the machine.
    mirror.parent.mkdir(parents=True, exist_ok=True)
    mirror.symlink_to("/")
    with (contextlib.closing(Issuer(files, machine.in_network())) as issuer,
          contextlib.closing(Kdc(files, machine.in_network())) as kdc):
        (machine.root / "etc/hosts").write_text("127.0.0.1 localhost\n")
        (machine.root / "etc/krb5.conf").symlink_to(kdc.environment["KRB5_CONFIG"])
        settings = write_properties(files / "server.properties", {
            **SERVER, **issuer.server_settings("SASL_PLAINTEXT"),
            **kdc.server_settings("SASL_PLAINTEXT")})
        machine.run(quorate, "format", "-t", CLUSTER_ID, "-c", settings)
        node = machine.start(quorate, "server", settings)
        node.wait_for("Kafka Server started")
        yield node, {
            login.mechanism: write_properties(files / login.mechanism, CLIENT | login.java_sasl())
            for login in (issuer.login(""), kdc.login(""))}
