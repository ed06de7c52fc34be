"""A node whose SASL_SSL listener accepts OAuth, Kerberos and delegation tokens."""

import base64
import dataclasses
import os
import secrets
import ssl

from compat.referee_rights import ALLOW, GROUP, OPERATIONS, PREFIXED, TOPIC
from harness.cluster import Cluster
from harness.command import StepFailed, run
from harness.kafka import Client
from harness.ports import free_ports
from harness.security.issuer import Issuer
from harness.security.kdc import Kdc
from harness.security.login import Login
from harness.wait import eventually

_USERS = ("oauth", "brief", "kerberos", "mapped", "token")
_MODULES = "org.apache.kafka.common.security"


class Site:
    """Each user may use only topics and groups named USER-*, which verifies the principal."""

    def __init__(self, cluster: Cluster, issuer: Issuer, kdc: Kdc) -> None:
        """Changes the settings of `cluster`, which has not started, and our own environment."""
        self.cluster, self.issuer, self.kdc = cluster, issuer, kdc
        self.directory = cluster.directory
        self.address = f"localhost:{free_ports(1)[0]}"
        self.authority = str(self.directory / "certificate.pem")
        self.admin = Login(self.authority, mechanism="PLAIN", user="admin",
                           password=secrets.token_hex())
        self._configure()
        os.environ.update(kdc.environment, JDK_JAVA_OPTIONS=(
            f"-Djava.security.krb5.conf={kdc.environment['KRB5_CONFIG']} "
            "-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls="
            f"{issuer.url}/token,{issuer.url}/jwks"))

    def _configure(self) -> None:
        key = run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                   "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=localhost", "-addext",
                   "subjectAltName=DNS:localhost", "-keyout", "-", "-out", self.authority])
        keystore = self.directory / "keystore.pem"
        keystore.write_bytes(key + (self.directory / "certificate.pem").read_bytes())
        plain = self.cluster.properties(self.cluster.nodes[0])
        for name, more in (("listeners", f"SITE://{self.address}"),
                           ("advertised.listeners", f"SITE://{self.address}"),
                           ("listener.security.protocol.map", "SITE:SASL_SSL")):
            self.cluster.extra[name] = f"{plain[name]},{more}"
        self.cluster.extra |= {
            "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users": "User:admin;User:ANONYMOUS",
            "num.partitions": 1, "offsets.topic.num.partitions": 1,
            "ssl.keystore.type": "PEM", "ssl.keystore.location": keystore,
            "sasl.enabled.mechanisms": "OAUTHBEARER,GSSAPI,SCRAM-SHA-256,PLAIN",
            "listener.name.site.plain.sasl.jaas.config":
                f'{_MODULES}.plain.PlainLoginModule required user_admin="{self.admin.password}";',
            "listener.name.site.scram-sha-256.sasl.jaas.config":
                f"{_MODULES}.scram.ScramLoginModule required;",
            "delegation.token.secret.key": secrets.token_hex(),
            "sasl.oauthbearer.clock.skew.seconds": 0,
            **self.issuer.server_settings("SITE"), **self.kdc.server_settings("SITE")}

    def add_acls(self) -> None:
        with Client(self.cluster.bootstrap) as client:
            client.call("CreateAcls", 3, {"Creations": [
                {"ResourceType": kind, "ResourceName": f"{user}-", "ResourcePatternType": PREFIXED,
                 "Principal": f"User:{user}", "Host": "*", "Operation": OPERATIONS["All"],
                 "PermissionType": ALLOW} for user in _USERS for kind in (TOPIC, GROUP)]})

    def connect(self) -> Client:
        """Returns a connection that has completed TLS and has not authenticated."""
        client = Client(self.address)
        client.socket = ssl.create_default_context(cafile=self.authority).wrap_socket(
            client.socket, server_hostname="localhost")
        return client

    def login(self, user: str) -> Login:
        """Returns new credentials of one of the users."""
        if user == "token":
            return self._delegation_token(user)
        if user in ("kerberos", "mapped"):
            self.kdc.forget_tickets()
            return self.kdc.login(self.authority, "batch/worker" if user == "mapped" else user)
        return dataclasses.replace(self.issuer.login(self.authority, user),
                                   jwt=self.issuer.token(user))

    def _delegation_token(self, owner: str) -> Login:
        with self.connect() as client:
            client.call("SaslHandshake", 1, {"Mechanism": "PLAIN"})
            client.call("SaslAuthenticate", 2, {"AuthBytes": f"\0admin\0{self.admin.password}"})
            token = client.call("CreateDelegationToken", 3, {
                "OwnerPrincipalType": "User", "OwnerPrincipalName": owner})
            if token["ErrorCode"]:
                raise StepFailed(f"CreateDelegationToken returned error {token['ErrorCode']}")
            eventually(lambda: any(
                known["TokenId"] == token["TokenId"]
                for known in client.call("DescribeDelegationToken", 3, {"Owners": None})["Tokens"]),
                       "the token", 60)
        return Login(self.authority, mechanism="SCRAM-SHA-256", user=token["TokenId"],
                     password=base64.b64encode(token["Hmac"]).decode(), delegated=True)

    def options(self, login: Login) -> list[str]:
        """Writes a Java client's properties, and returns the options of a tool that uses them."""
        file = self.directory / f"{login.user.replace('/', '-')}.properties"
        file.write_text("".join(f"{key}={value}\n" for key, value in login.java().items()))
        return ["--bootstrap-server", self.address, "--command-config", str(file)]
