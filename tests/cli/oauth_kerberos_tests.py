"""OAUTHBEARER with keys and tokens in files, and the SASL settings that stop a start."""
import socket
from pathlib import Path

from cli.support.oauth import OAUTH, URL, FileIssuer, add_sasl_listener
from harness.command import quorate
from harness.fixture import start_fails
from harness.wait import check, eventually


def test_oauth_tokens_are_validated_and_never_shown(fixture):
    issuer, node = FileIssuer(fixture.directory), fixture.node()
    address = add_sasl_listener(node, [
        *OAUTH, f"{URL}=file:{issuer.jwks}", "connection.failed.authentication.delay.ms=0",
        "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms=100"])
    node.start()
    file, config = Path(fixture.directory, "jwt"), Path(fixture.directory, "client.properties")
    config.write_text(f"bootstrap.servers={address}\nsecurity.protocol=SASL_PLAINTEXT\n"
                      "sasl.mechanism=OAUTHBEARER\n"
                      f"sasl.oauthbearer.token.endpoint.url=file:{file}\n")

    def run(token, *command):
        file.write_text(token)
        code, out, err = quorate(*command, "--command-config", str(config), stdin="a\n")
        for part in filter(None, token.split(".")):
            check(part not in out + err + node.log(), f"{command} shows a part of the token")
        return code, out + err

    def why():
        return " ".join(quorate("why", "--bootstrap-server", node.address)[1].split())

    good = issuer.token()
    check(run(good, "topic", "list")[0] != 0, "a token passed without a key set")
    check("has no key set" in why(), "the missing key set is not reported")
    issuer.publish()
    eventually(lambda: "key set" not in why(), "the key set is not loaded")
    for command in (["topic", "create", "t"], ["produce", "t"],
                    ["consume", "t", "--from-beginning", "-e"]):
        code, said = run(good, *command)
        check(code == 0, said)
    check(said.startswith("a\n"), said)
    check("login: User:shop" in node.log(), node.log())
    for reason, change in {"is unsigned": {"alg": "none"}, "has expired": {"exp": 1},
                           "expected.issuer": {"iss": "x"},
                           "expected.audience": {"aud": "x"}}.items():
        code, said = run(issuer.token(**change), "topic", "list")
        check(code != 0 and "invalid_token" in said, said)
        check(reason in node.log(), f"the log lacks '{reason}'")
    code, said = run(issuer.token(aud="x"), "produce", "t")
    check(code != 0 and "invalid_token" in said, said)


def test_a_silent_oauth_issuer_does_not_delay_the_shutdown(fixture):
    node = fixture.node()
    with socket.create_server(("127.0.0.1", 0)) as issuer:
        issuer.settimeout(20)
        add_sasl_listener(node, [*OAUTH, f"{URL}=http://127.0.0.1:{issuer.getsockname()[1]}/"])
        node.start()
        with issuer.accept()[0]:
            node.process.terminate()
            check(node.process.wait(5) == 0, node.log())  # A fetch times out after 10 s.


def test_bad_oauth_and_kerberos_settings_stop_the_start(fixture):
    node = fixture.node()
    jaas = "listener.name.sasl_plaintext.gssapi.sasl.jaas.config"
    for key, settings in {
        "sasl.enabled.mechanisms": [],
        jaas + ": cannot use the keytab": [
            f"{jaas}=com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true "
            f'keyTab="{fixture.directory}/absent" principal="kafka/localhost@TEST";'],
        URL: OAUTH,
        "sasl.oauthbearer.expected.audience": [*OAUTH[:2], f"{URL}=file:{fixture.directory}/k"],
    }.items():
        add_sasl_listener(node, settings)
        start_fails(node, key)
        code, _, err = quorate("config", "check", node.config)
        check(code != 0 and key in err, err)


def test_a_node_without_oauth_or_kerberos_loads_none_of_their_libraries(fixture):
    mapped = Path(f"/proc/{fixture.node().start().process.pid}/maps").read_text()
    for library in ("libcurl", "libcjose", "libkrb5"):
        check(library not in mapped, f"{library} is loaded")
