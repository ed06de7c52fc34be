"""A node that asks who comes: certificates, passwords, rights, and no secret where others look."""
import glob
import os
import re
import shlex

from cli.support.requests import ask
from cli.support.secured import Secured
from harness.command import quorate
from harness.fixture import start_fails
from harness.ports import free_port
from harness.wait import check


def test_users_have_the_rights_that_they_are_given(fixture):
    """A new user may do nothing; one right is one right; a DENY wins."""
    cluster = Secured(fixture)
    cluster.node.start()
    code, out, err = cluster.admin("user", "set", "alice")
    check(code == 0, err)
    password = out.split()[-1]
    for mechanism in ("SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN"):
        code, out, err = cluster.user("alice", password, mechanism)("topic", "list")
        check(code == 0, f"{mechanism}: {err}")
    alice = cluster.user("alice", password)
    check(cluster.admin("topic", "create", "orders")[0] == 0, "create")
    check("orders" not in alice("topic", "list")[1], "what she may not see is not shown")
    code, _, err = alice("topic", "delete", "orders", "--yes")
    check(code != 0, "she may not delete it")
    code, _, err = cluster.admin("acl", "add", "alice", "write", "--topic", "ord", "--prefixed")
    check(code == 0, err)
    check("orders" in alice("topic", "list")[1], "who writes may see")
    code, _, err = alice("produce", "orders", stdin="a\n")
    check(code == 0, err)
    rules = cluster.admin("acl", "list")[1]
    check("User:alice" in rules and "PREFIXED" in rules, rules)
    check(cluster.admin("acl", "add", "alice", "write", "--topic", "orders", "--deny")[0] == 0, "")
    check(alice("produce", "orders", stdin="b\n")[0] != 0, "a DENY wins")
    for deny in [], ["--deny"]:
        check("1 removed" in cluster.admin("acl", "remove", "alice", *deny)[1], "one rule goes")
    check(cluster.admin("user", "delete", "alice")[0] == 0, "delete")
    check(alice("topic", "list")[0] != 0, "she cannot log in any more")


def test_programs_get_a_new_password_one_after_the_other(fixture):
    """Until --grace is over both count; without it the old one ends at once."""
    cluster = Secured(fixture)
    cluster.node.start()

    def renew(*grace):
        code, out, err = cluster.admin("user", "set", "alice", *grace)
        check(code == 0, err)
        return out.split()[-1]

    def counts(password):
        return {cluster.user("alice", password, mechanism)("topic", "list")[0] == 0
                for mechanism in ("SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN")}
    check(cluster.admin("user", "set", "alice", "--grace", "1h")[0] != 0, "she has none to keep")
    first = renew()
    second = renew("--grace", "1h")
    check(counts(first) == counts(second) == {True}, "both count")
    third = renew()
    check(counts(third) == {True}, "the newest counts")
    check(counts(first) == counts(second) == {False}, "the others do not any more")
    check(cluster.admin("user", "set", "alice", "--grace", "soon")[0] == 2, "what is no time")


def test_secrets_stay_on_the_node(fixture):
    """Neither a password nor what checks it is in logs, answers or files that tools get."""
    cluster = Secured(fixture)
    cluster.node.start()
    password_file = os.path.join(fixture.directory, "pw")
    with open(password_file, "w") as f:
        f.write("xyzzy-plugh-1\n")
    check(cluster.admin("user", "set", "alice", "--password-file", password_file)[0] == 0, "set")
    check(cluster.user("alice", "wrong-word-2", "PLAIN")("topic", "list")[0] != 0, "a wrong one")
    said = [cluster.node.log()]
    for command in (("metadata", "log"), ("metadata", "cat"), ("user", "list"), ("why",),
                    ("config", "describe", "--broker", "1", "--all")):
        said.append("".join(map(str, cluster.admin(*command))))
    check("alice" in said[2] and "[hidden]" in said[2], said[2][-500:])
    for text in said:
        check("xyzzy" not in text and "wrong-word" not in text, text[-500:])
        check("PRIVATE KEY" not in text, "a key was shown")
    for path in glob.glob(cluster.node.data + "/**", recursive=True):
        if os.path.isfile(path):
            with open(path, "rb") as f:
                check(b"xyzzy" not in f.read(), path)


def test_a_node_is_not_more_open_than_its_file(fixture):
    """What cannot be had stops the start, and says what is missing."""
    cluster = Secured(fixture, "listener.name.ssl.ssl.keystore.location=/none.pem")
    start_fails(cluster.node, "listener.name.ssl.ssl.keystore.location", "/none.pem")


def test_who_is_refused_and_why_is_in_why_the_log_and_the_metrics(fixture):
    port = free_port()
    cluster = Secured(fixture, f"quorate.http.listener=127.0.0.1:{port}")
    cluster.node.start()
    alice = cluster.user("alice", cluster.admin("user", "set", "alice")[1].split()[-1])
    check(cluster.admin("topic", "create", "orders")[0] == 0, "create")
    check(alice("produce", "orders", stdin="a\n")[0] != 0, "she has no right")
    check(cluster.admin("acl", "add", "alice", "describe", "--topic", "orders")[0] == 0, "see")
    check(alice("produce", "orders", stdin="a\n")[0] != 0, "she may not write")
    check("may not write to any topic" in cluster.admin("why", "client", "alice")[1], "nowhere")
    for topic in ("orders", "logs"):
        check(cluster.admin("acl", "add", "alice", "write", "--topic", topic)[0] == 0, "allow")
    check(cluster.admin("acl", "add", "alice", "write", "--topic", "ord", "--prefixed",
                        "--deny")[0] == 0, "deny")
    check(alice("produce", "orders", stdin="a\n")[0] != 0, "a DENY wins")
    check(cluster.user("alice", "wrong", "PLAIN")("topic", "list")[0] != 0, "a wrong password")
    check(quorate("topic", "list", "--bootstrap-server", f"localhost:{cluster.by_password}",
                  "--timeout-ms", "1000")[0] != 0, "a client without TLS")

    rule = 'a rule says "deny User:alice to write topic ord*"'
    code, said, _ = cluster.admin("why", "client", "alice")
    check(code != 0 and rule in said, said)
    check("the TLS handshake fails" in cluster.admin("why", "client", "127.0.0.1")[1], "no TLS")
    log = cluster.node.log()
    for line in ("login: User:admin at 127.0.0.1 on listener SSL, by certificate",
                 "login: User:alice at 127.0.0.1 on listener SASL_SSL, by SCRAM-SHA-512",
                 "login failed: User:alice at 127.0.0.1 on listener SASL_SSL: wrong password",
                 "on listener SASL_SSL: no TLS: the other side does not speak TLS",
                 "permissions changed by User:admin: "
                 "rule added: allow User:alice to write topic orders",
                 "permissions changed by User:admin: "
                 "password of user alice for SCRAM-SHA-512 set"):
        check(log.count(line) == 1, f"{line} in {log[-3000:]}")
    check(f"may not write topic orders: {rule}" in log, log[-3000:])
    metrics = ask(port, "/metrics")[1]
    labels = '{listener="SASL_SSL",networkProcessor="0"}'
    for line in (f"successful_authentication_total{labels} [1-9]",
                 f"failed_authentication_total{labels} [2-9]|[1-9].",
                 "rights_refused_total [1-9]", "acl_changes_total 4\n", "user_changes_total 2\n"):
        name, number = line.split(" ")
        check(re.search(f"{re.escape(name)} ({number})", metrics), line)

    [command] = [line for line in said.splitlines() if "-> quorate acl remove" in line]
    check(quorate(*shlex.split(command)[2:])[0] == 0, command)
    code, _, err = alice("produce", "orders", stdin="b\n")
    check(code == 0, f"after {command}: {err}")
    check("may not write topic" not in cluster.admin("why", "client", "alice")[1], "that is over")


def test_a_protected_node_closes_its_directories_to_other_users(fixture):
    """An open one leaves them as they are."""
    for node, others in ((Secured(fixture).node, 0), (fixture.node("open"), 0o005)):
        os.chmod(node.data, 0o755)
        node.start()
        check(os.stat(node.data).st_mode & 0o777 == 0o750 | others, oct(os.stat(node.data).st_mode))
