"""The console of a protected node: who gets in, and what he sees."""
import base64
import functools
import http.client
import os
import pathlib
import re
import secrets
import ssl
import subprocess
import urllib.parse

from cli.support.requests import ask
from cli.support.secured import STANDARD, Secured, closed, do, logs_in, nodes_with_logins
from harness.command import quorate
from harness.fixture import CLUSTER
from harness.ports import free_port
from harness.wait import check, eventually


def test_the_console_shows_a_user_what_his_rights_allow(fixture):
    port = free_port()
    cluster = closed(fixture, f"quorate.http.listener=127.0.0.1:{port}",
                     "num.partitions=1")
    alice, admin = (f"{name}:" + do(cluster, "user", "set", name).split()[-1]
                    for name in ("alice", "admin"))
    for topic in ("orders", "salaries"):
        do(cluster, "topic", "create", topic)
        do(cluster, "produce", topic, stdin=f"one-of-{topic}\n")
        do(cluster, "consume", topic, "--from-beginning", "-e", "--group", f"of-{topic}")
    head = subprocess.run(["curl", "-sI", f"http://127.0.0.1:{port}/"], capture_output=True,
                          text=True, check=True).stdout
    check(" 401 " in head and "WWW-Authenticate: Basic" in head, head)
    check(ask(port, "/topics", "alice:wrong")[0] == 401, "a wrong password")
    check(ask(port, "/readyz")[0] == ask(port, "/metrics")[0] == 200, "probes need no login")

    check("one-of-salaries" in ask(port, "/topics/salaries/messages", admin)[1], "admin reads")
    check("of-salaries" in ask(port, "/groups", admin)[1], "admin sees all groups")
    status, page = ask(port, "/", admin)
    check(status == 200 and "not checked" not in page, page)

    do(cluster, "acl", "add", "alice", "read", "--topic", "orders")
    do(cluster, "acl", "add", "alice", "describe", "--group", "of-orders")
    check("one-of-orders" in ask(port, "/topics/orders/messages", alice)[1], "alice reads")
    check("orders/0" in ask(port, "/groups/of-orders", alice)[1], "alice sees her group")
    for path in ("/topics", "/groups"):
        page = ask(port, path, alice)[1]
        check("orders" in page and "salaries" not in page, page)
    for path in ("/", "/metadata", "/topics/salaries/messages", "/groups/of-salaries"):
        check(ask(port, path, alice)[0] == 403, path)
    do(cluster, "acl", "remove", "alice", "--topic", "orders")
    check(ask(port, "/topics/orders/messages", alice)[0] == 403, "her right is gone")


def test_buttons_are_for_who_has_the_right_and_for_no_other_site(fixture):
    port = free_port()
    cluster = closed(fixture, f"quorate.http.listener=127.0.0.1:{port}")
    alice, admin = (f"{name}:" + do(cluster, "user", "set", name).split()[-1]
                    for name in ("alice", "admin"))
    do(cluster, "topic", "create", "orders", "-p", "1")
    do(cluster, "produce", "orders", "--property", "parse.key=true", "--property",
       "parse.headers=true", stdin="h:1\tk\tv\n")
    do(cluster, "consume", "orders", "--from-beginning", "-e", "--group", "billing")
    do(cluster, "topic", "alter", "orders", "-c", "retention.ms=99000000")
    do(cluster, "acl", "add", "alice", "read", "--topic", "orders")
    do(cluster, "acl", "add", "alice", "describe", "--group", "billing")
    undo = re.search(r'/metadata/undo\?record=\d+',
                     ask(port, "/metadata/blame/configs/orders", admin)[1])[0]

    def press(url, login, *headers):
        words = [word for header in headers for word in ("-H", header)]
        return int(subprocess.run(
            ["curl", "-s", "-o", "/dev/null", "-w", "%{http_code}", "-u", login, *words, "-d",
             "minutes=5", f"http://127.0.0.1:{port}{url}"], capture_output=True, check=True).stdout)

    own = f"Origin: http://127.0.0.1:{port}"
    for path in ("/topics/orders/messages?from=0&one=1", "/groups/billing", undo):
        check("<form method" not in ask(port, path, alice)[1], f"alice has a button on {path}")
        url = re.search('method="post" action="([^"]*)"', ask(port, path, admin)[1])[1]
        url = url.replace("&amp;", "&")
        check(press(url, alice, own) == 403, f"alice has pressed {url}")
        for other in ((), ("Origin: null",), ("Origin: http://127.0.0.1:1",),
                      (own, "Sec-Fetch-Site: same-site")):
            check(press(url, admin, *other) == 403, f"{other} has pressed {url}")
        check(ask(port, url, admin)[0] == 404, f"a GET of {url}")
        check(press(url, admin, own) == 200, f"admin cannot press {url}")
    check(do(cluster, "consume", "orders", "-e", "--group", "billing", "--property",
             "print.key=true", "--property", "print.headers=true") == "h:1\tk\tv\n" * 2,
          "not twice")
    blamed = do(cluster, "metadata", "blame", "configs/orders", "-n", "1")
    check("removed; was 99000000" in blamed and "User:admin" in blamed, blamed)


def submit(port, login, action, site="same-origin", **fields):
    """Returns the status, the page, and the value of its confirmation button, if it has one."""
    headers = {"Sec-Fetch-Site": site}
    if login:
        headers["Authorization"] = "Basic " + base64.b64encode(login.encode()).decode()
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=20)
    connection.request("POST", "/do/" + action, urllib.parse.urlencode(fields), headers)
    response = connection.getresponse()
    page = response.read().decode()
    connection.close()
    return response.status, page, "".join(re.findall(r'name="confirm" value="(\d+)"', page))


def test_console_forms_need_a_login_the_acl_and_a_preview(fixture):
    port = free_port()
    cluster = Secured(fixture, f"quorate.http.listener=127.0.0.1:{port}",
                      "super.users=User:admin;User:ANONYMOUS")
    cluster.node.start()
    alice = "alice:" + do(cluster, "user", "set", "alice").split()[-1]
    for action, operation, fields in (
            ("create-topic", "create", {"partitions": 1}),
            ("edit-config", "alter-configs", {"key": "retention.ms", "value": 99000000}),
            ("produce-message", "write", {"value": "once"})):
        send = functools.partial(submit, port, action=action, topic="orders", **fields)
        check(send(alice)[0] == 403, f"{action} without the ACL")
        do(cluster, "acl", "add", "alice", operation, "--topic", "orders")
        status, page, digest = send(alice)
        check(status == 200 and digest, page)
        check(send("")[::2] == (200, ""), f"{action}: anonymous users get only a preview")
        check(send("", confirm=digest)[0] == 403, f"{action} without a login")
        check(send(alice, confirm=digest, site="same-site")[0] == 403, f"{action} from elsewhere")
        check("Nothing was changed" in send(alice, confirm="1")[1], f"{action} without a preview")
        check("<h1>Done" in (page := send(alice, confirm=digest)[1]), page)
    check(do(cluster, "consume", "orders", "--from-beginning", "-e") == "once\n", "not once")
    blamed = do(cluster, "metadata", "blame", "configs/orders")
    check("99000000" in blamed and "User:alice" in blamed, blamed)
    check(re.search(">User:admin</span><td><div><a [^>]*>created ACL", ask(port, "/metadata")[1]),
          "no sentence")


def test_console_previews_reject_bad_input_and_partition_as_producers_do(fixture):
    port = free_port()
    node = fixture.node(extra=[f"quorate.http.listener=127.0.0.1:{port}"]).start()
    server = ("--bootstrap-server", node.address)
    quorate("topic", "create", "kv", "-p", "11", "-c", "cleanup.policy=compact",
            "-c", "max.message.bytes=500", *server)
    for action, fields, status, words in (
            ("create-topic", {}, 409, "exists"),
            ("create-topic", {"topic": ""}, 400, "Enter a topic name"),
            ("create-topic", {"topic": "n", "replicas": 65537}, 400, "from 1 to 32767"),
            ("create-topic", {"topic": "n", "replicas": 2}, 400, "broker"),
            ("create-topic", {"topic": "n", "configs": "a"}, 400, "must have the form"),
            ("edit-config", {"key": "retention.ms", "value": "soon"}, 400, "soon"),
            ("edit-config", {"key": "retention.ms", "revert": "on"}, 409, "already uses"),
            ("edit-config", {"key": "cleanup.policy", "revert": "on"}, 200, "forever to 7 days"),
            ("edit-config", {"key": "none"}, 400, "Choose a config"),
            ("produce-message", {"topic": "none"}, 404, "There is no topic"),
            ("produce-message", {"partition": 11}, 400, "from 0 to 10"),
            ("produce-message", {}, 400, "needs a key"),
            ("produce-message", {"key": "k", "value": "v" * 490}, 400, "max.message.bytes=500"),
            ("produce-message", {"value": "v", "tombstone": "on"}, 400, "has no value"),
            ("produce-message", {"key": "k", "tombstone": "on"}, 200, "Compaction will delete")):
        got, page, _ = submit(port, "", action, **{"topic": "kv", **fields})
        preview = page.partition('id="preview"')[2]
        check(got == status and words in preview, f"{action} {fields}: {got} {preview}")
    keys = ["k" * size + "\u00e9" for size in range(9)]
    quorate("produce", "kv", "--property", "parse.key=true", *server,
            stdin="".join(f"{key}\tv\n" for key in keys))
    for key in keys:
        preview = submit(port, "", "produce-message", topic="kv", key=key)[1]
        partition = re.search(r"Partition<dd><pre>\n(\d+)", preview)[1]
        check(f">{key}<" in ask(port, f"/topics/kv/messages?partition={partition}")[1], key)


def test_a_certificate_is_a_login_to_the_console(fixture):
    port = free_port()
    cluster = closed(fixture, f"quorate.http.listener=https://localhost:{port}")
    check(quorate("security", "init", cluster.made, "--user", "bob")[0] == 0, "bob's certificate")

    def status(user):
        users = os.path.join(cluster.made, "users")
        tls = ssl.create_default_context(cafile=os.path.join(users, "admin", "server.pem"))
        tls.load_cert_chain(os.path.join(users, user, "client.pem"))
        return ask(port, "/metadata", tls=tls)[0]
    check((status("admin"), status("bob")) == (200, 403), "each has his own rights")


def test_a_dedicated_controller_admits_only_passwords_that_a_broker_accepts(fixture):
    port = free_port()
    controller, broker = nodes_with_logins(fixture, 2)
    made = os.path.join(fixture.directory, "security")
    common = [f"controller.quorum.voters=1@{controller.controller_address}", "super.users=User:ann;"
              "User:bob", f"authorizer.class.name={STANDARD}", "ssl.enabled.protocols=TLSv1.3"]
    own = {controller: ["process.roles=controller", f"quorate.http.listener=127.0.0.1:{port}",
                        f"listeners=CONTROLLER://{controller.controller_address}"],
           broker: ["process.roles=broker", f"listeners=PLAINTEXT://{broker.address}",
                    "quorate.http.listener=", "sasl.enabled.mechanisms=SCRAM-SHA-256",
                    "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SSL"]}
    password = secrets.token_hex()
    for node, settings in own.items():
        generated = pathlib.Path(made, f"node-{node.node_id}", "server.properties").read_text()
        node.write_config([generated, *common, *settings])
        node.cluster_id = CLUSTER
        node.format(*(f"--add-scram=SCRAM-SHA-{bits}=[name={name},password={password}]"
                      for name, bits in (("ann", 256), ("bob", 512))))
        node.start(wait=False)
    eventually(lambda: logs_in(broker, "ann", password), "the broker does not serve")

    def statuses():
        return [ask(port, "/metadata", f"{name}:{password}")[0] for name in ("ann", "bob")]
    eventually(lambda: check(statuses() == [200, 401], statuses()), "not as at the broker")
    broker.kill()
    check(statuses() == [200, 401], "the last response does not count")
    check("ssl.enabled.protocols does not apply" in controller.log(), "no warning")


def test_a_deny_on_a_group_hides_the_metadata_log_with_its_configs(fixture):
    port = free_port()
    cluster = closed(fixture, f"quorate.http.listener=127.0.0.1:{port}")
    password = do(cluster, "user", "set", "alice").split()[-1]
    alice = cluster.user("alice", password)
    do(cluster, "config", "set", "--group", "billing", "consumer.session.timeout.ms=50000")
    do(cluster, "acl", "add", "alice", "describe", "describe-configs", "--cluster")
    check("billing" in alice("metadata", "log")[1], "the log is hidden without a DENY")
    do(cluster, "acl", "add", "alice", "describe-configs", "--group", "billing", "--deny")
    code, out, err = alice("metadata", "log")
    check(code != 0 and "billing" not in out and "topic and group" in err, out + err)
    check(ask(port, "/metadata", f"alice:{password}")[0] == 403, "the console shows it")
