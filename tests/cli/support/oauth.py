"""An OAuth issuer that is only a key file."""
import base64
import json
import subprocess
import time
from pathlib import Path

from harness.ports import free_port

OAUTH = ["sasl.enabled.mechanisms=OAUTHBEARER", "sasl.oauthbearer.expected.issuer=idp",
         "sasl.oauthbearer.expected.audience=kafka"]
URL = "sasl.oauthbearer.jwks.endpoint.url"


def encoded(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class FileIssuer:
    """Signs tokens with a key that is made for the test."""

    def __init__(self, directory):
        self.key, self.jwks = Path(directory, "issuer.key"), Path(directory, "jwks.json")
        subprocess.run(["openssl", "genrsa", "-out", self.key, "2048"], check=True,
                       capture_output=True)

    def publish(self):
        said = subprocess.check_output(["openssl", "rsa", "-in", self.key, "-noout", "-modulus"])
        modulus = encoded(bytes.fromhex(said.decode().partition("=")[2]))
        self.jwks.write_text(json.dumps({"keys": [{"kty": "RSA", "n": modulus, "e": "AQAB"}]}))

    def token(self, alg="RS256", **changes):
        now = int(time.time())
        claims = {"sub": "shop", "iss": "idp", "aud": "kafka", "iat": now, "exp": now + 600}
        text = ".".join(encoded(json.dumps(one).encode())
                        for one in ({"alg": alg}, claims | changes))
        signature = subprocess.check_output(["openssl", "dgst", "-sha256", "-sign", self.key],
                                            input=text.encode())
        return f"{text}.{'' if alg == 'none' else encoded(signature)}"


def add_sasl_listener(node, settings):
    """Returns its address. The node keeps its plaintext listener."""
    address = f"127.0.0.1:{free_port()}"
    node.write_config([f"listeners=PLAINTEXT://{node.address},SASL_PLAINTEXT://{address},"
                       f"CONTROLLER://{node.controller_address}", *settings])
    return address
