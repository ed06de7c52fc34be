"""An OAuth issuer on loopback (the Node package oidc-provider), and OAUTHBEARER on the wire."""

import base64
import json
import pathlib
import secrets
import urllib.parse
import urllib.request
from collections.abc import Sequence

from harness.helper_process import HelperProcess
from harness.kafka import Client, Fields
from harness.ports import free_ports
from harness.security.login import Login
from harness.toolchains import OidcProvider

AUDIENCE = "urn:quorate:tests"
LIFETIMES_S = {"oauth": 3600, "brief": 6, "instant": 1}  # By client id, which is the subject.
SASL_AUTHENTICATION_FAILED = 58
_CLASSES = "org.apache.kafka.common.security.oauthbearer.OAuthBearer"


class Issuer:
    """Issues JWTs by the client credentials grant, and serves its key set."""

    def __init__(self, directory: pathlib.Path, prefix: Sequence[str] = ()) -> None:
        """`prefix` precedes the command, for example to enter a network namespace."""
        argv, modules = OidcProvider.find()
        self.url = f"http://127.0.0.1:{free_ports(1)[0]}"
        self.secret = secrets.token_hex(16)
        self._fetch_log = directory / "jwks-fetches"
        self._fetch_log.touch()
        settings = {"url": self.url, "audience": AUDIENCE, "secret": self.secret,
                    "lifetimes": LIFETIMES_S, "fetchLog": str(self._fetch_log)}
        self._process = HelperProcess([*prefix, *argv], directory / "issuer.log",
                                      {"NODE_PATH": modules, "ISSUER": json.dumps(settings)})
        self.rotate()

    def rotate(self) -> None:
        """Publishes a new key beside the old ones, and signs with it at once."""
        self._process.ask("rotate")

    def fetches(self) -> list[float]:
        """Returns the Unix times of all requests for the key set."""
        return [float(line) for line in self._fetch_log.read_text().split()]

    def token(self, client: str = "oauth", audience: str = AUDIENCE) -> str:
        form = {"grant_type": "client_credentials", "scope": "kafka", "resource": audience}
        basic = base64.b64encode(f"{client}:{self.secret}".encode()).decode()
        request = urllib.request.Request(f"{self.url}/token", urllib.parse.urlencode(form).encode(),
                                         {"Authorization": f"Basic {basic}"})
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with direct.open(request, timeout=30) as response:
            return str(json.load(response)["access_token"])

    def login(self, authority: str, client: str = "oauth") -> Login:
        return Login(authority, mechanism="OAUTHBEARER", user=client, password=self.secret,
                     endpoint=f"{self.url}/token")

    def server_settings(self, listener: str) -> dict[str, str]:
        """Returns the settings with which a listener accepts this issuer's tokens."""
        prefix = f"listener.name.{listener.lower()}.oauthbearer.sasl"
        return {f"{prefix}.jaas.config": f"{_CLASSES}LoginModule required;",
                f"{prefix}.server.callback.handler.class": f"{_CLASSES}ValidatorCallbackHandler",
                "sasl.oauthbearer.jwks.endpoint.url": f"{self.url}/jwks",
                "sasl.oauthbearer.expected.issuer": self.url,
                "sasl.oauthbearer.expected.audience": AUDIENCE}

    def close(self) -> None:
        self._process.close()


def altered(token: str, part: int, **fields: str) -> str:
    """Returns a JWT with other fields in its header (0) or claims (1), and the old signature."""
    parts = token.split(".")
    text = json.dumps(json.loads(base64.urlsafe_b64decode(parts[part] + "==")) | fields)
    parts[part] = base64.urlsafe_b64encode(text.encode()).decode().rstrip("=")
    return ".".join(parts)


def bad_tokens(good: str) -> dict[str, str]:
    """Returns invalid variants of a token. The unknown key id differs in each call."""
    return {"unsigned": altered(good, 0, alg="none").rpartition(".")[0] + ".",
            "other-subject": altered(good, 1, sub="admin"),
            "unknown-key": altered(good, 0, kid=secrets.token_hex(8)),
            "malformed": "not.a.token"}


def authenticate(client: Client, token: str) -> Fields:
    """Returns the last response of the exchange, which acknowledges a rejection (RFC 7628)."""
    client.call("SaslHandshake", 1, {"Mechanism": "OAUTHBEARER"})
    response = client.call("SaslAuthenticate", 2, {"AuthBytes": f"n,,\1auth=Bearer {token}\1\1"})
    if response["AuthBytes"] and not response["ErrorCode"]:
        return client.call("SaslAuthenticate", 2, {"AuthBytes": b"\1"})
    return response
