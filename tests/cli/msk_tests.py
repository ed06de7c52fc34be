"""Amazon MSK's IAM authentication, against a mock on loopback that uses AWS's own signer."""
import base64
import datetime
import struct
import threading
import urllib.parse
from unittest import mock

import pytest
from aws_msk_iam_sasl_signer import MSKAuthTokenProvider
from botocore.credentials import CredentialProvider, Credentials

from harness.command import BINARY, quorate
from harness.relay import Relay, RelayedCluster

SASL_HANDSHAKE, SASL_AUTHENTICATE, SASL_AUTHENTICATION_FAILED = 17, 36, 58
KEYS = {"PLAIN": Credentials("PLAIN", "one"), "SESSION": Credentials("SESSION", "two", "a+b/c=")}
LOCK = threading.Lock()  # for the patched clock
CLIENT = "security.protocol=SASL_PLAINTEXT\n"
MECHANISM = """sasl.mechanism=AWS_MSK_IAM
sasl.jaas.config=software.amazon.msk.auth.iam.IAMLoginModule required %s;
sasl.client.callback.handler.class=software.amazon.msk.auth.iam.IAMClientCallbackHandler
"""
BEARER = """sasl.mechanism=OAUTHBEARER
sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required %s;
sasl.login.callback.handler.class=software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler
sasl.client.callback.handler.class=software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler
"""


def parts_of(token):
    assert "=" not in token
    url = urllib.parse.urlsplit(base64.urlsafe_b64decode(token + "==").decode())
    query = dict(urllib.parse.parse_qsl(url.query))
    assert query.pop("User-Agent")
    return url[:3], query


def token_of_aws(key, time):
    provider = mock.Mock(CredentialProvider, **{"load.return_value": KEYS[key]})
    now = datetime.datetime.strptime(time, "%Y%m%dT%H%M%SZ")
    with mock.patch("botocore.auth.get_current_datetime", return_value=now):
        return MSKAuthTokenProvider.generate_auth_token_from_credentials_provider(
            "eu-west-1", provider)[0]


class IamRelay(Relay):
    """Lets a client in if its token is the one that AWS's signer makes for the same second."""

    users = frozenset()

    def _requests(self, client):
        is_known = False
        for frame in super()._requests(client):
            key, version, correlation = struct.unpack_from(">hhi", frame, 4)
            if key == SASL_HANDSHAKE:
                body = struct.pack(">hih", 0, 1, 11) + b"OAUTHBEARER"
            elif key == SASL_AUTHENTICATE:
                is_known = self._accepts(frame.split(b"auth=Bearer ")[1].split(b"\1")[0].decode())
                code, text = ((0, b"") if is_known else
                              (SASL_AUTHENTICATION_FAILED, b"Access denied"))
                body = (struct.pack(">bhb", 0, code, len(text) + 1) + text + b"\1" + bytes(9)
                        if version == 2 else
                        struct.pack(">hh", code, len(text)) + text + bytes(4 + 8 * version))
            elif is_known or key == 18:
                yield frame
                continue
            else:
                return
            client.sendall(struct.pack(">ii", 4 + len(body), correlation) + body)

    def _accepts(self, token):
        _, query = parts_of(token)
        user = query["X-Amz-Credential"].split("/")[0]
        with LOCK:
            is_right = parts_of(token) == parts_of(token_of_aws(user, query["X-Amz-Date"]))
        self.users |= {user} if is_right else set()
        return is_right


@pytest.mark.parametrize("form", [MECHANISM, BEARER], ids=["AWS_MSK_IAM", "OAUTHBEARER"])
def test_commands_send_the_token_of_the_aws_signer(form, tmp_path, monkeypatch):
    (tmp_path / "credentials").write_text(
        "[team]\naws_access_key_id=SESSION\naws_secret_access_key=two\naws_session_token=a+b/c=\n")
    for name, value in {"AWS_SHARED_CREDENTIALS_FILE": tmp_path / "credentials",
                        "AWS_CONFIG_FILE": tmp_path / "none", "AWS_EC2_METADATA_DISABLED": "true",
                        "AWS_ACCESS_KEY_ID": "PLAIN", "AWS_SECRET_ACCESS_KEY": "one",
                        "AWS_REGION": "eu-west-1"}.items():
        monkeypatch.setenv(name, str(value))
    config = tmp_path / "client.properties"
    with RelayedCluster(BINARY, 1, relay=IamRelay) as cluster:
        def run(*command, options=""):
            config.write_text(CLIENT + form % options)
            return quorate(*command[:2], "--bootstrap-server", cluster.bootstrap,
                           "--command-config", config, *command[2:], stdin="hello\n", timeout=60)

        assert run("topic", "create", "t")[::2] == (0, "")
        assert run("produce", "t")[0] == 0
        assert cluster.relays[1].users == {"PLAIN"}
        code, out, err = run("consume", "t", "--from-beginning", "-e",
                             options='awsProfileName="team"')
        assert (code, out, cluster.relays[1].users) == (0, "hello\n", {"PLAIN", "SESSION"}), err
        assert "without effect" not in err
        code, out, err = run("chaos", "verify", "--", "true")
        assert code == 5 and "no broker left" in out and "not checked: tr" not in out, out + err
        monkeypatch.setenv("AWS_SECRET_ACCESS_KEY", "wrong")
        code, _, err = run("topic", "list")
        assert code != 0 and "Access denied" in err and "wrong" not in err, err
        monkeypatch.delenv("AWS_ACCESS_KEY_ID")
        for command in (("topic", "list"), ("produce", "t")):
            code, _, err = run(*command)
            assert code != 0 and "no AWS credentials" in err, err
