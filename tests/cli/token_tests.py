"""Delegation tokens and config providers, and that neither shows a secret."""
import pathlib
import shutil

from cli.support.commands import findings, tool
from cli.support.groups import shows
from cli.support.tokens import Site
from harness.fixture import start_fails
from harness.wait import check, eventually


def test_token_authenticates_as_its_owner_until_it_is_revoked(fixture):
    site = Site(fixture)
    site.run(None, "topic create orders")
    site.run(None, "acl add ann read --topic orders")
    token = site.run("ann", "token create --renewer bob")
    token_id, password = token.split('"')[1:4:2]
    site.node.kill()
    site.node.start(env=site.env)
    shows(site.run(token, "topic list"), "orders")
    for who in token, None:
        for verb in "create", "list":
            shows(site.run(who, f"token {verb}", 1), "DELEGATION_TOKEN_REQUEST_NOT_ALLOWED")
    output = site.run("bob", f"token renew {token_id} --for 1h") + site.run("bob", "token list")
    output += site.run("bob", f"token expire {token_id}") + site.run(token, "topic list", 2)
    for line in "metadata log -o json", "config describe --broker 1 --all", "why":
        output += site.run(None, line, None)
    output += tool(f"quorate config check {site.node.config}", env=site.env).stdout
    shows(output, "[hidden] with ${env:PASSWORD}", ":key}", "ExpireDelegationToken")
    output += site.node.log() + "".join(path.read_text("latin-1") for path in
                                        pathlib.Path(site.node.data).rglob("*.log"))
    for secret in password, site.key, site.env["PASSWORD"]:
        check(secret not in output, "a secret is shown or stored")


def test_deleting_a_user_revokes_its_tokens(fixture):
    site = Site(fixture)
    site.run(None, "user set ann")
    token = site.run("ann", "token create")
    site.run("bob", "token create")
    site.run(None, "user set ann")
    site.run(token, "topic list")
    site.run(None, "user delete ann")
    site.run(token, "topic list", 2)
    check(len(site.ids("bob")) == 1, "another user's token is gone")


def test_token_acls_and_expiry(fixture):
    site = Site(fixture)
    allow = "kafka-acls --add --allow-principal User:{} --operation {} {}".format
    shows(site.run("bob", "token create --owner ann", 1), "DELEGATION_TOKEN_AUTHORIZATION_FAILED")
    grant = "acl add bob create-tokens --user-principal=User:ann"
    shows(site.run(None, "acl suggest", None), grant)
    site.run(None, grant)
    shows(site.run(None, "acl add bob@R.TEST all --topic t --deny", None), "removes the realm")
    site.run("bob", "token create --owner ann")
    (first,) = site.ids("bob")
    site.run("ann", "token create")
    check(site.ids("eve") == [], "visible without an ACL")
    site.run(None, f"acl add eve describe --delegation-token={first}")
    check(site.ids("eve") == [first], "Describe")
    site.run(None, allow("eve", "DescribeTokens", "--user-principal User:ann"))
    check(len(site.ids("eve")) == 2, "DescribeTokens")
    for verb in "renew", "expire":
        shows(site.run("eve", f"token {verb} {first}", 1), "DELEGATION_TOKEN_OWNER_MISMATCH")
    shows(site.run("ann", f"token expire {first} --after 5d", 1), "already expires sooner")
    shows(site.run("ann", "token create --renewer bob,eve", 2), "repeat the option")
    site.run("ann", f"token expire {first} --after 1s")
    eventually(lambda: first not in site.ids("ann"), "not removed")
    other = fixture.node("other", node_id=2, controller=site.node, extra=site.acls).start()
    eventually(lambda: "token-keys-differ" in findings(site.node), "a missing key is not reported")
    other.kill()
    check(len(site.ids("ann")) == 1, "incomplete while a broker is down")


def test_provider_references_are_shown_in_place_of_values(fixture):
    controller = fixture.node("controller").start()
    node = fixture.node(node_id=4, controller=controller)
    shutil.copy(pathlib.Path(__file__).parent / "configs/helm-environment-provider.properties",
                node.config)
    with open(node.config, "a") as file:
        file.write(f"listeners=PLAINTEXT://{node.address}\nlog.dirs={node.data}\n"
                   f"controller.quorum.bootstrap.servers={controller.controller_address}\n")
    start_fails(node, "broker.rack: ${env:ZONE}")
    env = {"ZONE": "zone-north"}
    node.start(env=env)
    shows(tool("quorate cluster info", node.address).stdout, "zone-north")
    shows(tool("kafka-configs --describe --broker 4 --all", node.address).stdout,
          "broker.rack=null sensitive=true")
    error = tool(f"quorate config check {node.config} --override num.partitions=${{env:ZONE}}",
                 env=env, code=1).stderr
    check("num.partitions=${env:ZONE}" in error and "north" not in error, error)
    for setting, words in (("authorizer.class.name=${env:EMPTY}", "${env:EMPTY} is empty"),
                           ("listeners=${env:SHORT}", "'${env:SHORT}' is not"),
                           ("delegation.token.secret.key=${other:KEY}", "would be the key"),
                           ("config.providers.env.param.allowed.paths=/a", "for files")):
        shows(tool(f"quorate config check {node.config} --override {setting}", code=None,
                   env={**env, "EMPTY": "", "SHORT": "abc"}).stderr, words)
    done = tool(f"quorate config check {node.config} --config-from-env",
                env={"KAFKA_BROKER_RACK": "${env:KAFKA_MY_ZONE}", "KAFKA_MY_ZONE": "a"})
    check("my.zone" not in done.stderr, done.stderr)
