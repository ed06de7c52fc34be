"""What the image promises: each `test_*` gets an Engine and ends with an AssertionError if not."""
import json
import os
import subprocess
from typing import Any

import yaml

from deploy.image.containers import ROOT, Engine, kcat
from deploy.image.engine import Container
from deploy.image.start_scripts import LIBRARIES
from harness.registry import Registry

MOST_BYTES = 60_000_000
# Debian's builds of what only OAuth and Kerberos load. They have a limit of their own.
ON_DEMAND = ("brotlicommon brotlidec cjose com_err curl ffi gmp gnutls gssapi_krb5 hogweed idn2 "
             "jansson k5crypto keyutils krb5 krb5support lber-2.5 ldap-2.5 nettle nghttp2 p11-kit "
             "psl resolv rtmp ssh2 tasn1 unistring")
ON_DEMAND_BYTES = 11_000_000


def write_and_read(bootstrap: str, inside: Container | None = None) -> None:
    place = ("-t", "greetings", "-p", "0")
    lines = "".join(f"{number}\n" for number in range(100))
    kcat(bootstrap, "-P", *place, "-X", "acks=all", stdin=lines, inside=inside)
    read = kcat(bootstrap, "-C", *place, "-o", "beginning", "-e", inside=inside)
    assert read == lines, f"read {read!r}"


def config_of(engine: Engine) -> dict[str, Any]:
    """What engines are told of the image."""
    blobs = engine.layout / "blobs/sha256"
    index = json.loads((engine.layout / "index.json").read_text())
    manifest = json.loads((blobs / index["manifests"][0]["digest"].partition(":")[2]).read_text())
    config: dict[str, Any] = json.loads(
        (blobs / manifest["config"]["digest"].partition(":")[2]).read_text())
    return config


def test_is_small_and_not_root(engine: Engine) -> None:
    assert engine.image.stat().st_size < MOST_BYTES, engine.image.stat().st_size
    libraries = " ".join(f"/opt/quorate/lib/lib{name}.so.*" for name in ON_DEMAND.split())
    whole = "du -sk / 2>/dev/null | cut -f1"
    container = engine.container(command=[
        "sh", "-c", f"id -u; du -ck {libraries} | tail -n1 | cut -f1; {whole}; "
                    f"head -c 8000000 /dev/zero >/tmp/libcurl.so.4; {whole}"]).start()
    assert container.process is not None
    container.process.wait(20)
    user, on_demand, size, grown = map(int, container.log().split())
    assert user == 1000, user
    assert on_demand * 1024 < ON_DEMAND_BYTES, on_demand
    assert (size - on_demand) * 1024 < MOST_BYTES, size
    assert (grown - on_demand) * 1024 >= MOST_BYTES, "the limit would not notice 8 MB more"
    config = config_of(engine)["config"]
    assert config["User"] == "1000:1000"
    assert config["Healthcheck"]["Interval"] == 10**9, "a check a second"
    assert set(config["ExposedPorts"]) == {"8081/tcp", "9092/tcp", "9404/tcp"}


def test_same_tarball_same_digest(engine: Engine) -> None:
    """Two builds; the image under test may be of other files."""
    tarball = engine.folder / "quorate-0.0.0-linux-x86_64.tar.gz"
    tree = engine.folder / "quorate-0.0.0"
    (tree / "bin").mkdir(parents=True)
    (tree / "bin/quorate").write_text("#!/bin/sh\n")
    subprocess.run(["tar", "-czf", tarball, "-C", engine.folder, tree.name], check=True)
    said = [subprocess.run([ROOT / "deploy/image", "--tarball", tarball, "--output",
                            engine.folder / f"{number}.tar"], check=True, text=True,
                           capture_output=True).stdout.split()[0] for number in range(2)]
    assert said[0] == said[1], said
    assert (engine.folder / "0.tar").read_bytes() == (engine.folder / "1.tar").read_bytes()


def test_without_any_setting(engine: Engine) -> None:
    """On a read-only root; clients find the published port on their own machine."""
    container = engine.container(read_only=True).start()
    container.wait_ready()
    write_and_read("localhost:9092", inside=container)
    assert "open to other machines" in container.log(), container.log()
    assert ":8081 " not in container.exec("netstat", "-tln").stdout, "the schema registry is on"
    assert container.stop() == 0, container.log()


def test_by_variables_and_data_stays(engine: Engine) -> None:
    container = engine.container(read_only=True, env={
        "KAFKA_NODE_ID": "7", "KAFKA_PROCESS_ROLES": "broker,controller", "CLUSTER_ID": "stays",
        "KAFKA_LISTENERS": "PLAINTEXT://:9192,CONTROLLER://:9193",
        "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS": "7@localhost:9193",
        "KAFKA_CONTROLLER_LISTENER_NAMES": "CONTROLLER",
        "KAFKA_ADVERTISED_LISTENERS": "PLAINTEXT://10.77.0.11:9192",
        "KAFKA_QUORATE_SCHEMA_REGISTRY_LISTENER": "http://:8081",
        "KAFKA_NUM_PARTITIONS": "3", "KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR": "1"}).start()
    container.wait_ready()
    bootstrap = f"{container.ip}:9192"
    kcat(bootstrap, "-P", "-t", "notes", stdin="kept\n")
    about = json.loads(kcat(bootstrap, "-L", "-J"))
    assert [broker["id"] for broker in about["brokers"]] == [7], about
    partitions = {topic["topic"]: len(topic["partitions"]) for topic in about["topics"]}
    assert partitions["notes"] == 3, about
    registry = Registry(8081, host=container.ip)
    registry.register("notes-value", '"string"')
    assert container.stop() == 0, container.log()
    container.start().wait_ready()
    assert kcat(bootstrap, "-C", "-t", "notes", "-o", "beginning", "-e") == "kept\n"
    assert registry.get("/subjects") == ["notes-value"]
    assert "cluster stays" in container.log(), container.log()


def test_volumes_of_other_images_are_used(engine: Engine) -> None:
    """As `compose down` and `up` make containers anew, with the volume that the file names."""
    volume = engine.folder / "volume"
    volume.mkdir()
    os.chown(volume, 1000, 1000)
    for expected in ("", "kept\n"):
        container = engine.container(files={"/var/lib/kafka/data": volume}).start()
        container.wait_ready()
        place = ("-t", "notes", "-p", "0")
        if expected:
            read = kcat("localhost:9092", "-C", *place, "-o", "beginning", "-e", inside=container)
            assert read == expected, read
        else:
            kcat("localhost:9092", "-P", *place, stdin="kept\n", inside=container)
        assert container.stop() == 0, container.log()


def test_a_volume_that_cannot_be_written_is_said(engine: Engine) -> None:
    volume = engine.folder / "volume"
    volume.mkdir(mode=0o755)
    container = engine.container(files={"/bitnami/kafka": volume}).start()
    container.wait_ready()
    assert "nothing is stored there" in container.log(), container.log()


def test_brokers_for_zookeeper_are_refused(engine: Engine) -> None:
    container = engine.container(env={"KAFKA_BROKER_ID": "2",
                                      "KAFKA_ZOOKEEPER_CONNECT": "zookeeper:2181"}).start()
    assert container.process is not None
    assert container.process.wait(20) == 1
    assert "controller.quorum.voters" in container.log(), container.log()


def test_by_a_file(engine: Engine) -> None:
    """And a variable wins over it."""
    file = engine.folder / "server.properties"
    file.write_text("process.roles=broker,controller\nnode.id=3\nlisteners=PLAINTEXT://:9092,"
                    "CONTROLLER://:9093\ncontroller.listener.names=CONTROLLER\n"
                    "controller.quorum.voters=3@localhost:9093\nnum.partitions=2\n"
                    "advertised.listeners=PLAINTEXT://10.77.0.11:9092\n"
                    "offsets.topic.replication.factor=1\n")
    container = engine.container(files={"/mnt/shared/config/server.properties": file},
                                 env={"KAFKA_NUM_PARTITIONS": "5"}).start()
    container.wait_ready()
    write_and_read(f"{container.ip}:9092")
    about = json.loads(kcat(f"{container.ip}:9092", "-L", "-J"))
    assert [len(topic["partitions"]) for topic in about["topics"]] == [5], about


def test_wrong_settings_are_said(engine: Engine) -> None:
    container = engine.container(env={"KAFKA_NODE_ID": "one"}).start()
    assert container.process is not None
    assert container.process.wait(20) == 1
    assert "KAFKA_NODE_ID" in container.log(), container.log()


def start_as(engine: Engine, name: str) -> None:
    """Does what a test library does, up to a client's records."""
    library = LIBRARIES[name]
    container = engine.container(command=library.command(), env=library.env,
                                 hosts={"kafka": "10.77.0.11"}).start()
    assert container.exec("/etc/kafka/docker/ready").returncode != 0, "ready without a node"
    container.copy_into(library.path, library.text(container.ip, container.hostname))
    if library.waits_for:
        container.wait_for_log(library.waits_for)
    else:
        container.wait_ready()
    write_and_read(f"{container.ip}:{library.port}")
    assert container.exec("/etc/kafka/docker/ready").returncode == 0, "not ready"


def test_java_starts_it(engine: Engine) -> None:
    start_as(engine, "java")


def test_java_starts_it_as_confluents(engine: Engine) -> None:
    start_as(engine, "java_confluent")


def test_go_starts_it(engine: Engine) -> None:
    start_as(engine, "go")


def test_python_starts_it(engine: Engine) -> None:
    start_as(engine, "python")


def test_python_starts_it_for_zookeeper(engine: Engine) -> None:
    start_as(engine, "python_zookeeper")


def test_node_starts_it(engine: Engine) -> None:
    start_as(engine, "node")


def test_kafkas_tools_inside(engine: Engine) -> None:
    """By the names and with the output that scripts know."""
    container = engine.container().start()
    container.wait_ready()

    def tool(name: str, *arguments: str, stdin: str = "", code: int = 0) -> str:
        done = container.exec(name, *arguments, "--bootstrap-server", "localhost:9092", stdin=stdin)
        assert done.returncode == code, f"{name} {arguments}: {done}"
        return done.stdout

    assert tool("kafka-topics", "--version").startswith("4.")
    topics = "/opt/kafka/bin/kafka-topics.sh"
    create = ("--create", "--topic", "t", "--partitions", "2", "--config", "retention.ms=5000000")
    assert tool(topics, *create) == "Created topic t.\n"
    assert tool(topics, *create, code=1) == (
        "Error while executing topic command : Topic 't' already exists.\n")
    assert tool("kafka-topics", "--list") == "t\n"
    lines = tool("kafka-topics", "--describe", "--topic", "t").splitlines()
    assert lines[0].startswith("Topic: t\tTopicId: ") and lines[0].endswith(
        "\tPartitionCount: 2\tReplicationFactor: 1\tConfigs: retention.ms=5000000"), lines
    assert lines[2] == ("\tTopic: t\tPartition: 1\tLeader: 1\tReplicas: 1\tIsr: 1\tElr: "
                        "\tLastKnownElr: "), lines
    assert tool("kafka-topics", "--describe", "--under-replicated-partitions") == ""
    tool("kafka-console-producer", "--topic", "t", "--property", "parse.key=true", "--property",
         "key.separator=:", stdin="k:v\n")
    assert tool("kafka-console-consumer", "--topic", "t", "--from-beginning", "--max-messages", "1",
                "--timeout-ms", "10000", "--property", "print.key=true") == "k\tv\n"
    assert tool("kafka-cluster", "cluster-id").startswith("Cluster ID: ")
    versions = tool("kafka-broker-api-versions").splitlines()
    assert versions[0] == "localhost:9092 (id: 1 rack: null isFenced: false) -> (", versions
    assert versions[1].startswith("\tProduce(0): 0 to "), versions
    assert tool("kafka-topics", "--delete", "--topic", "t") == ""
    assert tool("kafka-topics", "--delete", "--topic", "t", code=1) == (
        "Error while executing topic command : Topic 't' does not exist as expected\n")
    assert tool("kafka-topics", "--list", "--exclude-internal") == "\n"


def test_compose_file(engine: Engine) -> None:
    """Its three nodes are a cluster that goes on without one of them."""
    services = yaml.safe_load((ROOT / "deploy/compose.yaml").read_text())["services"]
    names = {name: f"10.77.0.{11 + number}" for number, name in enumerate(services)}
    nodes = []
    for name, service in services.items():
        env = {key: str(value) for key, value in service["environment"].items()}
        nodes.append(engine.container(env=env, hostname=name, hosts=names,
                                      read_only=service["read_only"]))
    assert len(nodes) == 3, names
    for node in nodes:
        node.start()
    for node in nodes:
        node.wait_ready()
    inside = nodes[1]
    bootstrap = ",".join(f"{name}:19092" for name in names)
    tool = inside.exec("kafka-topics", "--bootstrap-server", bootstrap, "--create", "--topic", "t",
                       "--partitions", "1")
    assert tool.returncode == 0, tool
    assert nodes[0].stop() == 0
    written = inside.exec("kafka-console-producer", "--bootstrap-server", bootstrap, "--topic", "t",
                          stdin="one is enough to miss\n")
    assert written.returncode == 0, written
    read = nodes[2].exec("kafka-console-consumer", "--bootstrap-server", bootstrap, "--topic", "t",
                         "--from-beginning", "--max-messages", "1", "--timeout-ms", "20000")
    assert read.stdout == "one is enough to miss\n", read
    about = inside.exec("kafka-topics", "--bootstrap-server", bootstrap, "--describe")
    assert "ReplicationFactor: 3" in about.stdout, about
