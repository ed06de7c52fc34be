"""Settings as people have them for Apache Kafka, on a node whose clients log in."""
import os

from security_tests import Secured

from fixture import check, eventually
from node import free_port, quorate

PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule"


def password_file(fixture, password):
    path = os.path.join(fixture.directory, "password")
    with open(path, "w") as f:
        f.write(password)
    return path


def test_ready_where_clients_log_in(fixture):
    """The health check needs no login: it asks on the node's own machine."""
    cluster = Secured(fixture)
    cluster.replace(f"PLAINTEXT://{cluster.node.address},", "")
    cluster.node.start(wait=False)
    eventually(lambda: cluster.admin("topic", "list")[0] == 0, "it does not serve")
    code, _, err = quorate("ready", cluster.node.config)
    check(code == 0, err)


def test_a_password_needs_no_certificate_beside_it(fixture):
    """As in Apache Kafka, ssl.client.auth counts for SASL_SSL only with the listener's prefix."""
    cluster = Secured(fixture)
    cluster.replace("listener.name.sasl_ssl.ssl.client.auth=none\n", "")
    cluster.node.start()
    path = password_file(fixture, "sesame-open-1")
    check(cluster.admin("user", "set", "alice", "--password-file", path)[0] == 0, "set")
    code, _, err = cluster.user("alice", "sesame-open-1")("topic", "list")
    check(code == 0, err)


def test_a_password_comes_through_a_pipe(fixture):
    """From a password manager, so that no file has it."""
    cluster = Secured(fixture)
    cluster.node.start()
    code, _, err = cluster.admin("user", "set", "alice", "--password-file", "/dev/stdin",
                                 stdin="sesame-open-2\n")
    check(code == 0, err)


def test_users_of_a_jaas_file_that_kafka_opts_names(fixture):
    """They log in, or a line says that the file has no effect."""
    jaas = os.path.join(fixture.directory, "jaas.conf")
    with open(jaas, "w") as f:
        f.write(f'KafkaServer {{\n  {PLAIN} required\n  user_alice="alice-secret";\n}};\n')
    cluster = Secured(fixture)
    cluster.node.start(env={"KAFKA_OPTS": f"-Djava.security.auth.login.config={jaas}"})
    code, _, err = cluster.user("alice", "alice-secret", "PLAIN")("topic", "list")
    check(code == 0 or jaas in cluster.node.log(), f"{err}\n{cluster.node.log()[:600]}")


def test_a_listener_with_logins_is_not_called_open(fixture):
    """The warning is for those where nobody is asked who he is."""
    port = free_port()
    cluster = Secured(fixture, "quorate.allow.insecure.listeners=true")
    cluster.replace(f"SASL_SSL://localhost:{cluster.by_password}", f"SASL_SSL://:{port}")
    cluster.node.start()
    log = cluster.node.log()
    check("without a login" not in log, log[log.find("open to other"):][:300])


def test_the_first_record_after_a_server_was_started(fixture):
    """Pasted as one block, as in the manual, `produce` waits until the server is up."""
    node = fixture.node()
    node.start(wait=False)
    code, _, err = quorate("produce", "t", "--bootstrap-server", node.address, stdin="a\n")
    check(code == 0, err)
