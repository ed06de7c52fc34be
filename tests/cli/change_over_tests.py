"""An open cluster becomes a protected one while clients work, as docs/security.md says."""
import os
import subprocess

from cli.support.change_over import Cluster, certificates, make_security
from harness.command import BINARY, quorate
from harness.fixture import Producer
from harness.wait import check, eventually

AUTHORIZER = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"


def test_an_open_cluster_becomes_a_protected_one(fixture):
    cluster = Cluster(fixture)
    code, _, err = quorate("topic", "create", "load", "--bootstrap-server", cluster.open_servers())
    check(code == 0, err)
    old = Producer(0, "--bootstrap-server", cluster.open_servers())

    made = os.path.join(fixture.directory, "security")
    make_security(cluster, made)
    admin = ["--command-config", os.path.join(made, "users", "admin", "client.properties")]

    def listeners(node, *, is_open):
        safe = f"SSL://localhost:{cluster.safe_ports[node.node_id]}"
        others = [f"PLAINTEXT://{node.address}"] if is_open else []
        return [*certificates(made, node), "super.users=User:admin",
                f"authorizer.class.name={AUTHORIZER}",
                f"listeners={','.join([*others, safe])},CONTROLLER://{node.controller_address}"]

    # Nodes: first all have certificates, then nobody else is let in.
    cluster.restart_each(lambda node: [*certificates(made, node), "quorate.node.tls=both"])
    # Clients: a second listener, and an authoriser that only reports.
    cluster.restart_each(lambda node: [*listeners(node, is_open=True),
                                       "quorate.authorizer.report.only=true"])
    code, _, err = quorate("security", "init", made, "--user", "billing", "--servers",
                           cluster.safe_servers())
    check(code == 0, err)
    billing = ["--command-config", os.path.join(made, "users", "billing", "client.properties")]
    new = Producer(old.stop(), *billing)

    def suggestions():
        return quorate("acl", "suggest", "--user", "billing", *admin)[1]
    eventually(lambda: " write " in suggestions(), "nobody noted that billing writes")
    commands = suggestions()
    done = subprocess.run(["sh", "-c", commands.replace("quorate acl", f"{BINARY} acl")],
                          check=False, capture_output=True, text=True)
    check(done.returncode == 0, done.stderr)
    check("no ACL is missing" in suggestions(), suggestions())
    # Rights count, and the open listener goes.
    cluster.restart_each(lambda node: listeners(node, is_open=False), *admin)
    count = new.stop()

    code, out, err = quorate("consume", "load", "--from-beginning", "-e", *admin)
    check(code == 0, err)
    check([int(line) for line in out.splitlines()] == list(range(count)), "records are missing")
    code, _, err = quorate("consume", "load", "--from-beginning", "-e", *billing)
    check(code != 0 and "authoriz" in err.lower(), f"billing may write alone: {code} {err}")


def add_text(target, source, mode):
    with open(source) as more, open(target, mode) as file:
        file.write(more.read())


def test_certificates_and_their_authority_change_while_clients_work(fixture):
    """Each step as the manual has it: trust both, new certificates, trust the new one alone."""
    cluster = Cluster(fixture)
    used, new = (os.path.join(fixture.directory, name) for name in ("used", "new"))
    make_security(cluster, used)
    make_security(cluster, new)
    admin = ["--command-config", os.path.join(used, "users", "admin", "client.properties")]
    folders = [f"node-{node.node_id}" for node in cluster.nodes]

    def change(mode, folders, *names):
        for folder in folders:
            for name in names:
                add_text(os.path.join(used, folder, name), os.path.join(new, folder, name), mode)

    def protected(node):
        safe = f"SSL://localhost:{cluster.safe_ports[node.node_id]}"
        return [*certificates(used, node),
                f"listeners={safe},CONTROLLER://{node.controller_address}"]

    cluster.restart_each(lambda node: [*certificates(used, node), "quorate.node.tls=both"])
    for node in cluster.nodes:  # All at once: the open listener goes with the first of them.
        cluster.configure(node, protected(node))
        check(node.stop(60) == 0, node.log()[-2000:])
        node.start(wait=False)
    cluster.wait(*admin)
    change("a", ["users/admin"], "server.pem")  # Clients trust both before they need to.
    first = Producer(0, *admin)
    for mode, names in (("a", ("nodes.pem", "clients.pem")), ("w", ("node.pem", "server.pem"))):
        change(mode, folders, *names)
        cluster.restart_each(protected, *admin)
    change("w", ["users/admin"], "client.pem")
    second = Producer(first.stop(), *admin)
    change("w", folders, "nodes.pem", "clients.pem")
    cluster.restart_each(protected, *admin)
    count = second.stop()
    code, out, err = quorate("consume", "load", "--from-beginning", "-e", *admin)
    check(code == 0, err)
    check([int(line) for line in out.splitlines()] == list(range(count)), "records are missing")
