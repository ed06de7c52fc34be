"""Listeners that ask who comes, before a cluster, and a user for each way to log in.

Certificates, passwords and rights are made here, by `quorate security init`, `user` and `acl`.
"""

import secrets
import subprocess
from collections.abc import Sequence

from harness.cluster import Cluster, ClusterError
from harness.ports import free_ports
from harness.security.login import Login

WAYS = ("certificate", "tls", "scram-sha-256", "scram-sha-512", "plain")
_PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule"
_PROTOCOLS = {"MUTUAL": "SSL", "OPEN": "SSL", "PASSWORD": "SASL_SSL"}


class Entrance:
    """To a cluster of one node. A user is called as his way is; so begin his topics and groups."""

    def __init__(self, binary: str, cluster: Cluster, users: Sequence[str] = ()) -> None:
        """`cluster` has not started yet; its settings are changed, and its directory is used.
        `users` get certificates, too."""
        self._binary, self._made = binary, cluster.directory / "security"
        self._ports = dict(zip(_PROTOCOLS, free_ports(len(_PROTOCOLS)), strict=True))
        self._passwords = {way: secrets.token_hex(12) for way in WAYS}
        self._run("security", "init", str(self._made), "--user", "admin", "--user", "certificate",
                  *(word for user in users for word in ("--user", user)),
                  "--servers", self.address("certificate"))
        self._add_listeners(cluster)
        cluster.extra |= self._settings()

    def _add_listeners(self, cluster: Cluster) -> None:
        """They stand beside the plain one, at which the tests see whether the node is up."""
        plain = cluster.properties(cluster.nodes[0])
        at = [f"{name}://localhost:{port}" for name, port in self._ports.items()]
        protocols = [":".join(item) for item in _PROTOCOLS.items()]
        for key, more in (("listeners", at), ("advertised.listeners", at),
                          ("listener.security.protocol.map", protocols)):
            cluster.extra[key] = ",".join([plain[key], *more])

    def _settings(self) -> dict[str, object]:
        node = self._made / "node-1"
        return {
            "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users": "User:admin",
            "num.partitions": 1,
            "ssl.keystore.type": "PEM", "ssl.keystore.location": node / "server.pem",
            "ssl.truststore.type": "PEM", "ssl.truststore.location": node / "clients.pem",
            "ssl.principal.mapping.rules": "RULE:^CN=([^,]+)$/$1/,DEFAULT",
            "listener.name.mutual.ssl.client.auth": "required",
            "sasl.enabled.mechanisms": "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
            "listener.name.password.plain.sasl.jaas.config":
                f'{_PLAIN} required user_plain="{self._passwords["plain"]}";',
        }

    def _run(self, *arguments: str) -> None:
        done = subprocess.run([self._binary, *arguments], capture_output=True, text=True,
                              timeout=60)
        if done.returncode != 0:
            raise ClusterError(f"quorate {' '.join(arguments)}: {done.stderr}")

    def _as_admin(self, *arguments: str) -> None:
        self._run(*arguments, "--command-config", self.settings_of("admin"))

    def let_in(self) -> None:
        """Makes the users, once the cluster has started; each may do what a client's step needs."""
        for way in WAYS:
            if way.startswith("scram"):
                file = self._made / "password"
                file.write_text(self._passwords[way])
                self._as_admin("user", "set", way, "--password-file", str(file))
            user = "ANONYMOUS" if way == "tls" else way
            own = [f"{way}-", "--prefixed"]
            self._as_admin("acl", "add", user, "create", "write", "read", "--topic", *own)
            self._as_admin("acl", "add", user, "read", "--group", *own)

    def settings_of(self, user: str) -> str:
        """Returns the file with which commands log in as a user that has a certificate."""
        return str(self._made / "users" / user / "client.properties")

    def address(self, way: str) -> str:
        """Returns where users of this way connect."""
        listener = {"certificate": "MUTUAL", "tls": "OPEN"}.get(way, "PASSWORD")
        return f"localhost:{self._ports[listener]}"

    def login(self, way: str, owner: str = "certificate", password: str = "") -> Login:
        """Returns the login of this way's user; `owner` is of the certificate, if it is by one."""
        users = self._made / "users"
        authority = str(users / "admin" / "server.pem")
        if way == "certificate":
            return Login(authority, certificate=str(users / owner / "client.pem"))
        if way == "tls":
            return Login(authority)
        return Login(authority, mechanism=way.upper(), user=way,
                     password=password or self._passwords[way])
