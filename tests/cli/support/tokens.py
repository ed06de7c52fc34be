"""A node that issues delegation tokens."""
import json
import secrets

from cli.support.commands import PLAIN, save, tool
from cli.support.secured import STANDARD
from harness.ports import free_port

PROVIDERS = ["config.providers=env,dir", *(
    f"config.providers.{name}.class=org.apache.kafka.common.config.provider.{kind}ConfigProvider"
    for name, kind in (("env", "EnvVar"), ("dir", "Directory")))]


class Site:
    """A node with three users, whose password and token key come from config providers."""

    def __init__(self, fixture):
        self.fixture, self.sasl = fixture, f"127.0.0.1:{free_port()}"
        self.node = fixture.node(first_voters="--standalone")
        self.env, self.key = {"PASSWORD": secrets.token_hex()}, secrets.token_hex()
        save(fixture, "key", self.key + "\n")
        users = " ".join(f'user_{name}="${{env:PASSWORD}}"' for name in ("ann", "bob", "eve"))
        self.acls = [f"authorizer.class.name={STANDARD}", "super.users=User:ANONYMOUS"]
        self.node.write_config([
            f"listeners=PLAINTEXT://{self.node.address},SASL_PLAINTEXT://{self.sasl},"
            f"CONTROLLER://{self.node.controller_address}", *PROVIDERS, *self.acls,
            "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256",
            f"listener.name.sasl_plaintext.plain.sasl.jaas.config={PLAIN} {users};",
            f"delegation.token.secret.key=${{dir:{fixture.directory}:key}}",
            "delegation.token.expiry.check.interval.ms=100"])
        self.node.start(env=self.env)

    def run(self, who, line, code=0):
        """`who` is a user, the line of a token, or None for the super user."""
        if who:
            login = f"SCRAM-SHA-256\n{who}" if "=" in who else (
                f'PLAIN\nsasl.jaas.config={PLAIN} username="{who}" password="${{env:PASSWORD}}";')
            text = [*PROVIDERS, "security.protocol=SASL_PLAINTEXT", f"sasl.mechanism={login}"]
            line += f" --command-config {save(self.fixture, 'client', chr(10).join(text))}"
        done = tool(f"quorate {line}", self.sasl if who else self.node.address, code=code,
                    env=self.env)
        return done.stdout if code == 0 else done.stdout + done.stderr

    def ids(self, who):
        return [one["id"] for one in json.loads(self.run(who, "token list -o json"))["tokens"]]
