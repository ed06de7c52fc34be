"""Settings as people have them for Apache Kafka, on a node whose clients log in."""
import os

from cli.support.secured import Secured, logs_in, nodes_with_logins
from harness.command import BINARY, quorate
from harness.fixture import CLUSTER, start_fails
from harness.ports import free_port
from harness.wait import check, eventually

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
    check("without authentication" not in log, log[log.find("open to other"):][:300])


def test_the_first_record_after_a_server_was_started(fixture):
    """Pasted as one block, as in the manual, `produce` waits until the server is up."""
    node = fixture.node()
    node.start(wait=False)
    code, _, err = quorate("produce", "t", "--bootstrap-server", node.address, stdin="a\n")
    check(code == 0, err)


def start_as_container(fixture, **variables):
    """A node by variables alone, which are given without KAFKA_."""
    node = fixture.node(cluster=None)
    variables = {"LOG_DIRS": node.data, "QUORATE_HTTP_LISTENER": "", **variables}
    node.launch([BINARY, "server", "--config-from-env", "--format-new", "--default",
                 "quorate.allow.insecure.listeners=true"],
                env={f"KAFKA_{name}": value for name, value in variables.items()})
    return node


def start_with_logins(fixture, **variables):
    """The same with one listener, OUT, that asks for a password; returns when it serves."""
    port = free_port()
    node = start_as_container(
        fixture, LISTENERS=f"OUT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{free_port()}",
        LISTENER_SECURITY_PROTOCOL_MAP="OUT:SASL_PLAINTEXT", **variables)
    node.port = port
    eventually(lambda: node.process.poll() is not None or "serves clients" in node.log(), "late")
    check(node.process.poll() is None, node.log()[-500:])
    return node


def test_a_jaas_line_in_a_variable_is_continued_by_backslashes(fixture):
    """Images write variables into a file, so people write them as for one."""
    node = start_with_logins(
        fixture, SASL_ENABLED_MECHANISMS="PLAIN",
        LISTENER_NAME_OUT_PLAIN_SASL_JAAS_CONFIG=f'{PLAIN} required \\\n  user_ann="word";\n')
    check(logs_in(node, "ann", "word", "PLAIN"), node.log()[-500:])


def test_bitnamis_users_log_in_by_all_of_its_mechanisms(fixture):
    node = start_with_logins(fixture, CLIENT_USERS="ann,ben", CLIENT_PASSWORDS="one,two")
    for mechanism in ("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"):
        check(logs_in(node, "ben", "two", mechanism), mechanism)
        check(not logs_in(node, "ben", "one", mechanism), f"{mechanism}: another's password")
    check(os.stat(os.path.join(node.data, "__cluster_metadata-0")).st_mode & 0o077 == 0, "open")


def test_kafka_opts_as_people_write_it(fixture):
    """With quotes, over two lines, and the file saved on Windows."""
    jaas = os.path.join(fixture.directory, "jaas.conf")
    with open(jaas, "w", encoding="utf-8-sig", newline="\r\n") as f:
        f.write(f'KafkaServer {{ \n  {PLAIN} required \n  user_ann="word"; \n}};\n')
    node = start_with_logins(fixture, SASL_ENABLED_MECHANISMS="PLAIN",
                             OPTS=f'"-Dx=y\n-Djava.security.auth.login.config=={jaas}"\r')
    check(logs_in(node, "ann", "word", "PLAIN"), node.log()[-500:])


def test_users_without_a_listener_start_no_open_node(fixture):
    node = start_as_container(fixture, CLIENT_USERS="ann", CLIENT_PASSWORDS="word")
    check(node.exits_with(1), node.log())
    check("KAFKA_CLIENT_USERS" in node.log() and "LISTENERS" in node.log(), node.log())


def test_protection_in_other_letters_is_not_passed_over(fixture):
    node = fixture.node(cluster=None)
    for key in ("SSL.Client.Auth", "SSL_CLIENT_AUTH", "\xa0ssl.client.auth",
                "\ufeffssl.client.auth"):
        node.write_config([f"{key}=required"])
        code, _, err = quorate("config", "check", node.config)
        check(code == 1 and "would weaken security" in err, f"{key!r}: {err}")


def test_a_setting_of_a_listener_that_does_not_exist_is_said(fixture):
    """It stops the start if the listener that may have been meant would let strangers in."""
    cluster = Secured(fixture, "listener.name.sll.ssl.client.auth=required")
    code, _, err = quorate("config", "check", cluster.node.config)
    check(code == 0 and "there is no listener SLL" in err, err)
    cluster.replace("\nssl.client.auth=required", "")
    start_fails(cluster.node, "there is no listener SLL")


def test_format_says_that_users_of_scram_do_not_come_along(fixture):
    [node] = nodes_with_logins(fixture, 1)
    code, _, err = quorate("format", "-t", CLUSTER, "-c", node.config)
    check(code == 0 and "--add-scram" in err, err)
