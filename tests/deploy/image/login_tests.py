"""Containers that encrypt and ask who comes, by the variables of other images of Kafka."""
import os
import subprocess

from deploy.image.containers import (
    Engine,
    check_gets_in,
    give_to_container,
    is_kept_out,
)
from deploy.image.engine import Container

HOST = "10.77.0.11"  # of a test's first container
PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required"
BITNAMI = "/opt/bitnami/kafka/config"


class Keys:
    """Files of a server under the names that images expect, and the settings of its clients. The
    keystore is of the old kind, for which the image has to bring more of OpenSSL."""

    def __init__(self, engine: Engine) -> None:
        self.password = os.urandom(8).hex()
        self.folder = engine.folder / "keys"
        self.folder.mkdir()
        new = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2"
        signed = f"{new} -CA kafka.truststore.pem -CAkey ca.key -addext basicConstraints=CA:FALSE"
        export = f"pkcs12 -export -passout pass:{self.password}"
        for command in (
                f"{new} -subj /CN=ca -keyout ca.key -out kafka.truststore.pem",
                f"{signed} -subj /CN=ann -keyout ann.key -out ann.pem",
                f"{signed} -subj /CN=kafka -addext subjectAltName=IP:{HOST} "
                "-keyout kafka.keystore.key -out kafka.keystore.pem",
                f"{export} -legacy -in kafka.keystore.pem -inkey kafka.keystore.key "
                "-out kafka.keystore.jks",
                f"{export} -nokeys -in kafka.truststore.pem -out kafka.truststore.jks"):
            subprocess.run(["openssl", *command.split()], cwd=self.folder, check=True,
                           capture_output=True)
        (self.folder / "password").write_text(self.password + "\n")
        (self.folder / "jaas.conf").write_text(
            f'KafkaServer {{ {PLAIN} user_ann="{self.password}"; }};\n')
        give_to_container(self.folder)
        self.stranger = {"security.protocol": "ssl",
                         "ssl.ca.location": f"{self.folder}/kafka.truststore.pem"}
        self.certified = {**self.stranger, "ssl.certificate.location": f"{self.folder}/ann.pem",
                          "ssl.key.location": f"{self.folder}/ann.key"}

    def login(self, mechanism: str, password: str = "") -> dict[str, str]:
        return {**self.stranger, "security.protocol": "sasl_ssl", "sasl.mechanism": mechanism,
                "sasl.username": "ann", "sasl.password": password or self.password}

    def check_strangers_are_kept_out(self, container: Container) -> None:
        """At each port that others reach, but for that of health and metrics."""
        ports = []
        for line in container.exec("netstat", "-tln").stdout.splitlines():
            if "LISTEN" in line and "127.0.0.1" not in line:
                ports.append(line.split()[3].rpartition(":")[2])
        assert "9092" in ports, ports
        for port in set(ports) - {"9404"}:
            for settings in ({}, self.stranger):
                assert is_kept_out(f"{HOST}:{port}", settings), f"port {port}: {settings}"


FILES_OF_APACHE = {
    "KAFKA_SSL_KEYSTORE_FILENAME": "kafka.keystore.jks", "KAFKA_SSL_KEY_CREDENTIALS": "password",
    "KAFKA_SSL_KEYSTORE_CREDENTIALS": "password"}


def test_certificates_by_apaches_variables(engine: Engine) -> None:
    keys = Keys(engine)
    container = engine.container(read_only=True, files={"/etc/kafka/secrets": keys.folder}, env={
        **FILES_OF_APACHE, "KAFKA_SSL_TRUSTSTORE_FILENAME": "kafka.truststore.jks",
        "KAFKA_SSL_TRUSTSTORE_CREDENTIALS": "password", "KAFKA_SSL_CLIENT_AUTH": "required",
        "KAFKA_NODE_ID": "1", "KAFKA_PROCESS_ROLES": "broker,controller",
        "KAFKA_CONTROLLER_QUORUM_VOTERS": "1@localhost:9093",
        "KAFKA_LISTENERS": "SSL://:9092,CONTROLLER://:9093",
        "KAFKA_ADVERTISED_LISTENERS": f"SSL://{HOST}:9092"}).start()
    container.wait_ready()
    check_gets_in(f"{HOST}:9092", keys.certified)
    keys.check_strangers_are_kept_out(container)


def test_passwords_by_confluents_variables(engine: Engine) -> None:
    """Also by the two scripts that test libraries call, which pass the settings through a file."""
    keys = Keys(engine)
    scripts = ["sh", "-c", "/etc/confluent/docker/configure && exec /etc/confluent/docker/launch"]
    container = engine.container(command=scripts, files={"/etc/kafka/secrets": keys.folder}, env={
        **FILES_OF_APACHE, "KAFKA_ADVERTISED_LISTENERS": f"SASL_SSL://{HOST}:9092",
        "KAFKA_SASL_ENABLED_MECHANISMS": "PLAIN",
        "KAFKA_SECURITY_INTER_BROKER_PROTOCOL": "SASL_SSL",
        "KAFKA_OPTS": "-Djava.security.auth.login.config=/etc/kafka/secrets/jaas.conf"}).start()
    container.wait_ready()
    check_gets_in(f"{HOST}:9092", keys.login("PLAIN"))
    assert is_kept_out(f"{HOST}:9092", keys.login("PLAIN", "wrong"))
    keys.check_strangers_are_kept_out(container)
    assert keys.password not in container.log()


def test_passwords_by_bitnamis_variables(engine: Engine) -> None:
    keys = Keys(engine)
    container = engine.container(files={f"{BITNAMI}/certs": keys.folder}, env={
        "KAFKA_CFG_ADVERTISED_LISTENERS": f"SASL_SSL://{HOST}:9092", "KAFKA_CLIENT_USERS": "ann",
        "KAFKA_CLIENT_PASSWORDS": keys.password,
        "KAFKA_CERTIFICATE_PASSWORD": keys.password}).start()
    container.wait_ready()
    for mechanism in ("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"):
        check_gets_in(f"{HOST}:9092", keys.login(mechanism))
    keys.check_strangers_are_kept_out(container)


def test_bitnamis_variables_ask_for_certificates_unless_told_not_to(engine: Engine) -> None:
    keys = Keys(engine)
    container = engine.container(files={f"{BITNAMI}/certs": keys.folder}, env={
        "KAFKA_CFG_ADVERTISED_LISTENERS": f"SSL://{HOST}:9092", "KAFKA_TLS_TYPE": "PEM"}).start()
    container.wait_ready()
    check_gets_in(f"{HOST}:9092", keys.certified)
    keys.check_strangers_are_kept_out(container)


def test_a_file_where_bitnami_has_it_protects(engine: Engine) -> None:
    keys = Keys(engine)
    file = engine.folder / "server.properties"
    file.write_text(f"advertised.listeners=SASL_SSL://{HOST}:9092\nsasl.enabled.mechanisms=PLAIN\n"
                    f'sasl.jaas.config={PLAIN} user_ann="{keys.password}";\n'
                    f"ssl.keystore.location=/keys/kafka.keystore.jks\n"
                    f"ssl.keystore.password={keys.password}\n")
    container = engine.container(
        files={"/keys": keys.folder, f"{BITNAMI}/server.properties": file}).start()
    container.wait_ready()
    check_gets_in(f"{HOST}:9092", keys.login("PLAIN"))
    keys.check_strangers_are_kept_out(container)


def test_what_would_be_more_open_than_written_does_not_start(engine: Engine) -> None:
    """Although the image allows listeners without protection."""
    keys = Keys(engine)
    encrypted = {**FILES_OF_APACHE, "KAFKA_LISTENERS": "SSL://:9092,CONTROLLER://:9093"}
    one_of_two = {**encrypted, "KAFKA_NODE_ID": "1", "KAFKA_PROCESS_ROLES": "broker,controller",
                  "KAFKA_CONTROLLER_QUORUM_VOTERS": "1@localhost:9093,2@localhost:9193"}
    for env, said in (
            (FILES_OF_APACHE, "no listener is named"),
            ({"KAFKA_CLIENT_USERS": "ann", "KAFKA_CLIENT_PASSWORDS": "x"}, "no listener is named"),
            ({**encrypted, "KAFKA_SSL_CLIENT_AUTH": "required"}, "ssl.truststore.location"),
            ({**encrypted, "KAFKA_TLS_SSL_CLIENT_AUTH": "required"}, "ssl.truststore.location"),
            ({**encrypted, "KAFKA_SSL_CLIENT_AUHT": "required"}, "KAFKA_SSL_CLIENT_AUHT"),
            (one_of_two, "quorate security init"),
            ({**one_of_two, "KAFKA_LISTENERS": "PLAINTEXT://:9092,CONTROLLER://:9093",
              "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": "CONTROLLER:SSL"}, "quorate security init")):
        container = engine.container(env=env, files={"/etc/kafka/secrets": keys.folder}).start()
        assert container.process is not None
        assert container.process.wait(20) == 1 and said in container.log(), container.log()
