"""No command and no console page gives more access than the ACLs do."""
import contextlib
import http.client
import pathlib
import re
import secrets
import socket
import ssl
import struct
import subprocess

from cli.support.commands import save
from cli.support.secured import (
    SASL_AUTHENTICATE,
    SASL_HANDSHAKE,
    SCRAM,
    STANDARD,
    Secured,
    closed,
    do,
    receive,
)
from harness import batches as wire
from harness.command import quorate
from harness.ports import free_port
from harness.security.certificates import CA, issue, of_node
from harness.wait import check, eventually

# For each route: what follows it, and the status for users without ACLs on topics and groups.
ROUTES = {
    "/": ("", 403), "/map": ("", 200), "/clients": ("", 403), "/topics": ("", 200),
    "/topics/": ("payroll", 403), "/groups": ("", 200), "/groups/": ("salaries", 403),
    "/console.css": ("", 200), "/console.js": ("", 200), "/console.svg": ("", 200),
    "/metadata": ("", 403), "/metadata/undo": ("?record=5", 403), "/do/": ("", 403),
    "/metadata/state": ("", 403), "/metadata/diff": ("", 403), "/metadata/blame": ("", 403),
    "/metadata/blame/": ("payroll", 403),
    "/do/produce": ("?topic=payroll&partition=0&offset=0", 403),
    "/do/reset": ("?group=salaries", 403), "/do/undo": ("?record=5", 403),
    "/create-topic": ("", 200), "/acls": ("", 200), "/users": ("", 200),
    "/reassignments": ("", 200), "/schemas": ("", 200),
    "/brokers": ("", 403), "/brokers/": ("1", 403),
}
NEED_DESCRIBE_ON_CLUSTER = ("/acls", "/users", "/reassignments")


def test_each_console_route_shows_what_the_manual_says(fixture):
    sources = pathlib.Path(__file__).parents[2].glob("console/web/**/*.cc")
    served = {route for path in sources if not path.name.endswith("_test.cc")
              for route in re.findall(r'\b[aA]dd\w*\(\s*"(/[^"]*)"', path.read_text())}
    check(served == set(ROUTES), f"routes and rows differ: {served ^ set(ROUTES)}")
    port = free_port()
    cluster = closed(fixture, f"quorate.http.listener=127.0.0.1:{port}")
    do(cluster, "produce", "payroll", stdin="one-million\n")
    do(cluster, "consume", "payroll", "--from-beginning", "-e", "--group", "salaries",
       "-X", "client.id=paymaster")
    do(cluster, "acl", "add", "monitor", "describe", "--cluster")
    origin = f"http://127.0.0.1:{port}"
    for user in "guest", "monitor":
        login = f"{user}:" + do(cluster, "user", "set", user).split()[-1]
        for route, (rest, status) in [*ROUTES.items(), ("/topics/", ("payroll/messages", 403))]:
            post = ["-H", f"Origin: {origin}", "-d", "minutes=5"] * route.startswith("/do/")
            page = subprocess.check_output(["curl", "-s", "-w", "%{http_code}", "-u", login, *post,
                                            origin + route + rest], text=True)
            denied = user == "guest" and route in NEED_DESCRIBE_ON_CLUSTER
            check(int(page[-3:]) == (403 if denied else status),
                  f"{user} gets {page[-3:]} for {route}")
            revealed = {word for word in ("payroll", "salaries", "paymaster", "one-million")
                        if word in page and word not in rest}
            # ListGroups shows the names of all groups to a user with Describe on the cluster.
            allowed = {"salaries"} if (user, route) == ("monitor", "/groups") else set()
            check(revealed == allowed, f"{route} shows {revealed} to {user}")


def test_an_empty_argument_never_means_all(fixture):
    cluster = closed(fixture)
    do(cluster, "produce", "t", stdin="x\n")
    do(cluster, "acl", "add", "bob", "read", "--topic", "t", "--deny")
    before = do(cluster, "acl", "list")
    for command in ("acl remove bob --topic", "acl remove bob --group", "acl remove bob --host",
                    "acl remove bob", "acl add bob read --topic t --host", "acl suggest --user",
                    "user set bob --password-file", "user delete", "user disconnect",
                    "topic trim t --before latest --yes --partition", "topic restore t --id"):
        check(cluster.admin(*command.split(), "")[0] == 2, command)
    for command in ("acl remove bob [] -t t", "acl add bob read -t t --prefixed=",
                    "acl add bob read --topic= --deny", "group delete --all-groups= --yes",
                    "acl remove bob --deny=false", "acl remove bob --cluster=false"):
        check(cluster.admin(*command.split())[0] == 2, command)
    err = cluster.admin("acl", "add", "bob", "read", "--topic", "t", "--host", "db-1")[2]
    check("never match" in err, err)
    do(cluster, "acl", "remove", "bob", "read", "--topic", "t", "--exact")
    check(do(cluster, "acl", "list") == before, "an ACL has changed")


def test_a_restore_keeps_records_under_their_deny(fixture):
    cluster = closed(fixture)
    bob = cluster.user("bob", do(cluster, "user", "set", "bob").split()[-1])
    do(cluster, "acl", "add", "bob", "all", "--topic", "*")
    for network in "127.0.0.0/8", "::/64":
        do(cluster, "acl", "add", "bob", "read", "--topic", "pay", "--deny", "--host", network)
    do(cluster, "topic", "create", "pay")
    do(cluster, "topic", "delete", "pay", "--yes")
    for topic in "pay", "news":
        do(cluster, "produce", topic, stdin="x\n")
    check(bob("topic", "restore", "pay")[0] == 0, "not restored")
    check(bob("consume", "news", "--from-beginning", "-e")[1] == "x\n", "it needs a group ACL")
    check(do(cluster, "consume", "pay-meanwhile", "--from-beginning", "-e") == "x\n", "no record")
    check(bob("consume", "pay-meanwhile", "--from-beginning", "-e")[1] == "", "bob reads it")


def test_a_revoked_user_can_be_disconnected(fixture):
    cluster = closed(fixture)
    context = ssl.create_default_context(cafile=f"{cluster.made}/users/admin/server.pem")

    def connect(user):
        token = f"\0{user}\0{do(cluster, 'user', 'set', user).split()[-1]}".encode()
        stream = context.wrap_socket(socket.create_connection(
            ("localhost", cluster.by_password), 20), server_hostname="localhost")
        for request in (wire.header(SASL_HANDSHAKE, 1) + wire.string("PLAIN"),
                        wire.header(SASL_AUTHENTICATE, 0) + wire.frame(token)):
            stream.sendall(wire.frame(request))
            check(struct.unpack_from(">ih", receive(stream))[1] == 0, "not authenticated")
        return stream

    with connect("ann") as ann, connect("bob") as bob:
        check("user disconnect User:ann" in cluster.admin("user", "set", "ann")[2], "no offer")
        check("1 connection" in do(cluster, "user", "disconnect", "User:ann"), "not counted")
        check(receive(ann) == b"", "the connection stays")
        check("1 connection" in cluster.admin("user", "delete", "bob", "--disconnect")[2], "bob")
        check(receive(bob) == b"", "the connection stays")


def test_a_cluster_that_is_open_by_default_hides_the_metadata_of_secured_topics(fixture):
    cluster = closed(fixture, "allow.everyone.if.no.acl.found=true")
    bob = cluster.user("bob", do(cluster, "user", "set", "bob").split()[-1])
    check(bob("metadata", "log")[0] == 0, "nothing is secured yet")
    do(cluster, "acl", "add", "joe", "all", "--topic", "payroll")
    check("AUTHORIZATION_FAILED" in bob("metadata", "log")[2], "bob reads the metadata log")


def test_a_repeated_password_change_keeps_its_grace(fixture):
    cluster = closed(fixture)
    old = cluster.user("ann", do(cluster, "user", "set", "ann").split()[-1], "PLAIN")
    new = pathlib.Path(fixture.directory, "password")
    new.write_text(secrets.token_hex())
    for _ in range(2):
        do(cluster, "user", "set", "ann", "--password-file", str(new), "--grace", "1h")
    check(old("topic", "list")[0] == 0, "the grace has ended")
    do(cluster, "user", "set", "User:ann", "--password-file", str(new), "--grace", "1s")
    eventually(lambda: old("topic", "list")[0] != 0, "the old password works")


def test_no_error_repeats_a_secret_of_the_command_line(fixture):
    secret = secrets.token_hex()
    node = fixture.node().start()
    jaas = f'sasl.jaas.config={SCRAM} required username="a" password="{secret}'
    for arguments in (["produce", "t", "-X", "security.protocol=SASL_PLAINTEXT", "-X", jaas],
                      ["produce", "t", "-X", *jaas.split()],
                      ["consume", "t", "-X", f"sasl.pasword={secret}"],
                      ["consume", "t", "-X", f"sasl.password:{secret}"],
                      ["consume", "t", "--property", jaas],
                      ["config", "set", "--broker", "1", "--add-config", jaas],
                      ["config", "set", "--broker", "1", f"ssl.key.password={secret}"]):
        code, out, err = quorate(*arguments, "--bootstrap-server", node.address)
        check(code != 0 and secret not in out + err, (out + err).replace(secret, "THE SECRET"))


def test_a_listener_with_its_own_users_rejects_the_scram_users_of_another(fixture):
    password = secrets.token_hex()
    cluster = Secured(fixture, "listener.name.sasl_ssl.sasl.enabled.mechanisms=PLAIN",
                      "listener.name.sasl_ssl.plain.sasl.jaas.config=org.apache.kafka.common."
                      f'security.plain.PlainLoginModule required user_joe="{password}";')
    cluster.replace("PLAINTEXT://", f"SASL_PLAINTEXT://localhost:{free_port()},PLAINTEXT://")
    cluster.node.start()
    ann = cluster.user("ann", do(cluster, "user", "set", "ann").split()[-1], "PLAIN")
    check(cluster.user("joe", password, "PLAIN")("topic", "list")[0] == 0, "joe is rejected")
    check(ann("topic", "list")[0] != 0, "ann is accepted")


def test_the_console_needs_a_certificate_where_every_password_does(fixture):
    port = free_port()
    cluster = closed(fixture, f"quorate.http.listener=127.0.0.1:{port}")
    login = "admin:" + do(cluster, "user", "set", "admin").split()[-1]
    for old, new, status in (("sasl_ssl.ssl.client.auth=none", "sasl_ssl.ssl.client.auth=required",
                              "401"),
                             ("super.users", "listener.name.http.ssl.client.auth=none\nsuper.users",
                              "200")):
        cluster.node.stop()
        cluster.replace(old, new)
        cluster.node.start(wait=False)
        eventually(lambda: cluster.admin("topic", "list")[0] == 0, "it does not serve")
        page = subprocess.check_output(["curl", "-s", "-w", "%{http_code}", "-u", login,
                                        f"http://127.0.0.1:{port}/topics"], text=True)
        check(page.endswith(status), page)


def test_acl_remove_warns_of_access_that_remains_or_opens(fixture):
    cluster = closed(fixture, "allow.everyone.if.no.acl.found=true")
    do(cluster, "acl", "add", "joe", "all", "write", "--topic", "payroll")
    for operation, words in (("write", "may still write"), ("all", "every user may now")):
        err = cluster.admin("acl", "remove", "joe", operation, "--topic", "payroll", "--force")[2]
        check(words in err, err)


def test_the_console_of_a_node_that_has_not_caught_up_trusts_no_stored_user(fixture):
    """Nor does the controller trust a broker that allows more than it does."""
    port = free_port()
    settings = [f"authorizer.class.name={STANDARD}"]
    both = [*settings, "super.users=User:ANONYMOUS"]
    ca = issue("/CN=ca", None, CA)

    def keys(number):
        pem = save(fixture, f"{number}.pem", issue("/CN=n", ca, of_node(number)).pem)
        return [f"quorate.node.keystore.location={pem}",
                f"quorate.node.truststore.location={save(fixture, 'ca', ca.certificate)}"]

    first = fixture.node("1", extra=both + keys(1)).start()
    second = fixture.node("2", node_id=2, controller=first, extra=[
        *both, *keys(2), f"quorate.http.listener=127.0.0.1:{port}"]).start()
    at_second = ["--bootstrap-server", second.address]
    login = "ann:" + quorate("user", "set", "ann", *at_second)[1].split()[-1]

    def page():
        return subprocess.run(["curl", "-s", "-w", "%{http_code}", "-u", login,
                               f"http://127.0.0.1:{port}/topics"],
                              text=True, capture_output=True).stdout

    eventually(lambda: page().endswith("200"), "ann is rejected")
    second.stop()
    first.stop()
    second.start(wait=False)
    eventually(lambda: "may be out of date" in page(), "ann is admitted")
    first.write_config(settings + keys(1))
    first.start()
    eventually(lambda: page().endswith("200"), "ann stays rejected")
    err = quorate("user", "set", "ann", *at_second)[2]
    check("controller 1 denies User:ANONYMOUS" in err, err)


def test_a_broker_without_the_commands_listener_is_not_forgotten(fixture):
    first = fixture.node("1").start()
    second = fixture.node("2", node_id=2, controller=first)
    second.write_config([f"listeners=OTHER://{second.address}", "inter.broker.listener.name=OTHER",
                         "listener.security.protocol.map=CONTROLLER:PLAINTEXT,OTHER:PLAINTEXT"])
    second.start()
    at_first = ("--bootstrap-server", first.address)
    eventually(lambda: "broker 2 lacks" in quorate("security", "status", *at_first)[1], "is named")
    host, port = second.address.split(":")
    with socket.create_connection((host, int(port)), 20) as stream:
        stream.sendall(wire.frame(wire.header(18, 0)))  # ApiVersions
        check(receive(stream), "no response")
        check(quorate("user", "disconnect", "ANONYMOUS", *at_first)[0] == 0, "it fails")
        check(receive(stream) == b"", "the connection stays")
    said = quorate("why", "client", "billing", *at_first)
    check("it lacks this listener" in said[1] + said[2], said)
    second.stop()
    eventually(lambda: "broker 2 is down" in quorate("security", "status", *at_first)[1], "is down")


def test_a_deny_for_a_subject_that_the_mapping_rules_rename_is_reported(fixture):
    cluster = closed(fixture)
    for principal, is_renamed in ("bob", False), ("CN=bob,O=shop", False), ("CN=bob", True):
        code, _, err = cluster.admin("acl", "add", principal, "read", "--topic", "t", "--deny")
        check(code == 0 and ("makes it User:bob" in err if is_renamed else not err), err)
    eventually(lambda: "makes it User:bob" in cluster.admin("security", "status")[1], "is listed")
    do(cluster, "acl", "add", "*", "alter", "--cluster")
    eventually(lambda: "lets User:* change" in cluster.admin("security", "status")[1], "is open")


def test_security_status_reports_that_resources_without_acls_are_open(fixture):
    code, out, _ = closed(fixture, "allow.everyone.if.no.acl.found=true",
                          "super.users=User:admin;User:ANONYMOUS").admin("security", "status")
    check(code == 4 and "allow.everyone.if.no.acl.found" in out and "super.users" in out, out)


def test_a_password_in_an_address_is_not_printed(fixture):
    password = secrets.token_hex(8)
    for command in ("topic", "list"), ("produce", "t"), ("consume", "t"), ("why",):
        code, out, err = quorate(*command, "--bootstrap-server", f"ann:{password}@127.0.0.1:1")
        check(code != 0 and password not in out + err, f"{command}: {code}")
    node = fixture.node()
    node.write_config([f"quorate.http.listener=https://ann:{password}@localhost:1"])
    code, out, err = quorate("config", "check", node.config)
    check(code != 0 and password not in out + err, f"config check: {code}")


def test_a_key_file_in_place_of_settings_is_not_printed(fixture):
    pem = issue("/CN=ann", None).pem
    path = pathlib.Path(fixture.directory, "server.pem")
    path.write_text(pem)
    for command in (("config", "check"), ("server",),
                    ("topic", "list", "--bootstrap-server", "127.0.0.1:1", "--command-config")):
        code, out, err = quorate(*command, str(path))
        check(code != 0 and not any(line in out + err for line in re.findall(r"\S{40}", pem)),
              f"{command}: {code}")


def test_an_option_does_not_become_a_missing_value():
    for flag in "--deny", "--plan", "--host=10.0.0.1":
        code, _, err = quorate("acl", "add", "bob", "all", "--topic", flag,
                               "--bootstrap-server", "127.0.0.1:1")
        check(code == 2 and "the value is missing" in err, err)


def test_a_change_that_times_out_is_not_called_undone(fixture):
    first = fixture.node("1").start()
    second = fixture.node("2", node_id=2, controller=first).start()
    first.kill()
    code, _, err = quorate("user", "set", "ann", "--timeout-ms", "1500",
                           "--bootstrap-server", second.address)
    check(code != 0 and "may still take effect" in err, err)


def test_a_second_ca_setting_is_not_ignored_silently(fixture):
    cluster = closed(fixture)
    do(cluster, "produce", "t", stdin="secret\n")
    other = f"ssl.ca.location={cluster.made}/authority/nodes.pem"
    code, out, _ = cluster.admin("consume", "t", "--from-beginning", "-e", "--timeout-ms", "2000",
                                 "-X", other)
    check(code != 0 and "secret" not in out, "-X has no effect")
    with open(f"{cluster.made}/users/admin/client.properties", "a") as settings:
        settings.write(other)
    err = cluster.admin("topic", "list")[2]
    check("ssl.ca.location is overridden by ssl.truststore.location" in err, err)
    for text in "security.protocol=", '{\n  "security_protocol": "SSL"\n}':
        err = quorate("topic", "list", "--bootstrap-server", "127.0.0.1:1",
                      "--command-config", str(save(fixture, "ignored", text)))[2]
        check("warning: " in err, err)


def test_security_init_names_escaped_users_and_empty_files(fixture):
    made = pathlib.Path(fixture.directory, "security")
    for user in "ann@example.org", "ann+ci", "CORP\\dan", "User:eve":
        code, _, err = quorate("security", "init", str(made), "--user", user)
        check(code == 0 and ("will not match" in err) == ("@" not in user), f"{user}: {err}")
    (made / "users/ann+ci/client.pem").write_text("")
    code, _, err = quorate("security", "init", str(made), "--user", "ann+ci")
    check(code != 0 and "client.pem is empty" in err, err)
    (made / "authority").rename(made / "elsewhere")
    check("a new CA" in quorate("security", "init", str(made))[2], "no warning")


def test_no_silent_or_console_connection_outlives_a_revocation(fixture):
    port = free_port()
    cluster = closed(fixture, f"quorate.http.listener=https://localhost:{port}",
                     "quorate.certificate.check.interval.ms=1000")
    made = pathlib.Path(cluster.made)
    context = ssl.create_default_context(cafile=made / "authority/clients.pem")
    context.load_cert_chain(made / "users/admin/client.pem")
    with context.wrap_socket(socket.create_connection(("localhost", cluster.by_certificate), 20),
                             server_hostname="localhost") as silent:
        do(cluster, "user", "disconnect", "admin")
        check(silent.recv(1) == b"", "the connection stays")
    with context.wrap_socket(socket.create_connection(("localhost", cluster.by_password), 20),
                             server_hostname="localhost") as pending:
        pending.sendall(wire.frame(wire.header(18, 0)))  # ApiVersions
        check(receive(pending), "no response")
        do(cluster, "user", "disconnect", "admin")
        check(receive(pending) == b"", "the connection can still authenticate")
    with contextlib.closing(
            http.client.HTTPSConnection("localhost", port, context=context, timeout=20)) as console:
        def is_served():
            with contextlib.suppress(OSError):
                console.request("GET", "/topics")
                response = console.getresponse()
                return response.read() and response.status == 200
            return False

        check(is_served(), "the certificate is rejected")
        (made / "node-1/clients.pem").write_text((made / "authority/nodes.pem").read_text())
        eventually(lambda: not is_served(), "the open connection is still served")
