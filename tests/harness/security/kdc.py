"""MIT's key distribution center on loopback, with a realm and keys that are made for one run."""

import pathlib
import secrets
from collections.abc import Sequence

from harness.command import run
from harness.helper_process import HelperProcess
from harness.ports import free_ports
from harness.security.login import Login
from harness.toolchains import Kerberos
from harness.wait import eventually

REALM = "QUORATE.TEST"
_SERVICE = "kafka/localhost"
_PRINCIPALS = (_SERVICE, "other/localhost", "kerberos", "batch/worker")
_CLIENT_PROFILE = """[libdefaults]
default_realm = {realm}
dns_lookup_kdc = false
dns_lookup_realm = false
dns_canonicalize_hostname = false
qualify_shortname = ""
rdns = false
udp_preference_limit = 1
[realms]
{realm} = {{
  kdc = 127.0.0.1:{port}
}}
[domain_realm]
localhost = {realm}
"""
_KDC_PROFILE = """[kdcdefaults]
kdc_listen = 127.0.0.1:{port}
kdc_tcp_listen = 127.0.0.1:{port}
[realms]
{realm} = {{
  database_name = {directory}/principals
  key_stash_file = {directory}/stash
  supported_enctypes = aes256-cts-hmac-sha1-96:normal
}}
[logging]
default = STDERR
"""


class Kdc:
    """Clients and servers need `environment`, which hides the machine's own Kerberos files."""

    def __init__(self, directory: pathlib.Path, prefix: Sequence[str] = ()) -> None:
        """`prefix` precedes the command, for example to enter a network namespace."""
        programs = Kerberos.find()
        self._directory = directory
        (port,) = free_ports(1)
        for name, text in (("krb5.conf", _CLIENT_PROFILE), ("kdc.conf", _KDC_PROFILE)):
            (directory / name).write_text(text.format(realm=REALM, port=port, directory=directory))
        self.environment = {"KRB5_CONFIG": f"{directory}/krb5.conf",
                            "KRB5CCNAME": f"FILE:{directory}/tickets"}
        env = self.environment | {"KRB5_KDC_PROFILE": f"{directory}/kdc.conf"}
        run([programs["kdb5_util"], "create", "-s"], f"{secrets.token_hex()}\n".encode() * 2, env)
        script = "".join(f"addprinc -randkey {name}\nktadd -k {self._keytab(name)} {name}\n"
                         for name in _PRINCIPALS)
        run([programs["kadmin.local"]], script.encode(), env)
        log = directory / "kdc.log"
        self._process = HelperProcess([*prefix, programs["krb5kdc"], "-n"], log, env)
        eventually(lambda: "commencing operation" in log.read_text(), "the KDC", 60)

    def _keytab(self, name: str) -> str:
        return f"{self._directory}/{name.replace('/', '-')}.keytab"

    def forget_tickets(self) -> None:
        """Removes the ticket cache, so that the next client has to use its keytab."""
        (self._directory / "tickets").unlink(missing_ok=True)

    def login(self, authority: str, name: str = "kerberos") -> Login:
        return Login(authority, mechanism="GSSAPI", user=f"{name}@{REALM}",
                     keytab=self._keytab(name))

    def server_settings(self, listener: str) -> dict[str, str]:
        """Returns the settings of a listener on localhost, which maps batch/* to `mapped`."""
        return {f"listener.name.{listener.lower()}.gssapi.sasl.jaas.config":
                self.login("", _SERVICE).java()["sasl.jaas.config"],
                "sasl.kerberos.service.name": "kafka",
                "sasl.kerberos.principal.to.local.rules":
                f"RULE:[2:$1@$0](batch@{REALM})s/.+/mapped/,DEFAULT"}

    def close(self) -> None:
        self._process.close()
