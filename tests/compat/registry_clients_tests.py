"""Stock schema registry clients read each other's records in Avro, JSON Schema and Protobuf.

Each client is a program in clients/registry_*, which takes a job as JSON on its standard input.
For each of the job's `topics`, it registers the `schema` and its `reference`, and produces the
records in `write`. It then consumes `read` records from the start, and prints
{type: [{"id": schema id, "record": decoded value}]}.
"""

import base64
import dataclasses
import json
import pathlib
import subprocess

import pytest

from harness.command import BINARY, StepFailed, quorate, run
from harness.installer import program
from harness.ports import free_port
from harness.quorate_peer import QuorateCluster
from harness.security.login import Login
from harness.security.secured import Entrance
from harness.toolchains import Python, RegistryGo, RegistryJs

PROGRAMS = pathlib.Path(__file__).with_name("clients")
SCHEMAS = PROGRAMS / "registry_schemas"
LISTENER = "quorate.schema.registry.listener"
CLIENTS = ("confluent-python", "franz-go", "confluent-js", "kafkajs")
# The file extension and the name of the reference, by schema type.
FORMATS = {"AVRO": ("avsc", "shop.Money"), "JSON": ("json", "money.json"),
           "PROTOBUF": ("proto", "money.proto")}
NO_LOGIN = Login(authority="")


def command_of(client: str) -> tuple[list[str], dict[str, str]]:
    """Returns the argv and the environment of a client's program."""
    if client == "confluent-python":
        return [Python.find(), str(PROGRAMS / "registry_python/program.py")], {}
    if client == "franz-go":
        return [RegistryGo.find()], {}
    argv, modules = RegistryJs.find()
    return ([*argv, client.removesuffix("-js")],
            {"NODE_PATH": modules, "KAFKAJS_NO_PARTITIONER_WARNING": "1"})


def record_of(client: str) -> dict:
    return {"writer": client, "price": {"currency": "€", "cents": -len(client)},
            "sizes": [0, 300], "labels": {"gift": "yes"}}


def must_run(*arguments: str) -> None:
    code, _, err = quorate(*arguments)
    assert code == 0, err


class Shop:
    """One topic for each format, and the records that each of them should have."""

    def __init__(self, cluster: QuorateCluster, registry: str) -> None:
        self.records: list[dict] = []
        descriptors = cluster.directory / "descriptors"
        subprocess.run([program("protoc"), f"--proto_path={SCHEMAS}", "--include_imports",
                        f"--descriptor_set_out={descriptors}", "order.proto"], check=True)
        topics = [{
            "name": f"orders-{extension}", "type": schema_type,
            "schema": (SCHEMAS / f"order.{extension}").read_text(),
            "reference": {"name": reference, "subject": f"money.{extension}",
                          "schema": (SCHEMAS / f"money.{extension}").read_text()},
            "descriptors": base64.b64encode(descriptors.read_bytes()).decode(),
        } for schema_type, (extension, reference) in FORMATS.items()]
        self._job = {"bootstrap": cluster.bootstrap, "registry": registry, "topics": topics}
        for topic in topics:
            must_run("topic", "create", topic["name"], "--partitions", "1",
                     "--bootstrap-server", cluster.bootstrap)

    def visit(self, client: str, login: Login, write: list[dict]) -> None:
        """A new process of the client writes these records, and must then read all."""
        expected = self.records + write
        job = self._job | {"login": dataclasses.asdict(login), "write": write,
                           "read": len(expected)}
        argv, env = command_of(client)
        read = json.loads(run(argv, json.dumps(job).encode(), env))
        self.records = expected
        for schema_type in FORMATS:
            assert [one["record"] for one in read[schema_type]] == expected, (client, schema_type)
            ids = {one["record"]["writer"]: one["id"] for one in read[schema_type]}
            assert len(set(ids.values())) == 1, f"one {schema_type} schema has several ids: {ids}"

    def exchange(self, clients: tuple[str, ...], login: Login) -> None:
        """The first client creates the schemas, and the others must find them."""
        for client in clients:
            self.visit(client, login, [record_of(client)])
        for client in clients:
            self.visit(client, login, [])


def exchange_in_plaintext(clients: tuple[str, ...]) -> None:
    registry = f"http://127.0.0.1:{free_port()}"
    with QuorateCluster(BINARY, extra={LISTENER: registry}) as cluster:
        Shop(cluster, registry).exchange(clients, NO_LOGIN)


def test_python_reads_its_own_records():
    exchange_in_plaintext(("confluent-python",))


@pytest.mark.slow
def test_clients_read_each_others_records():
    exchange_in_plaintext(CLIENTS)


@pytest.mark.slow
@pytest.mark.parametrize(("way", "first"), [("scram-sha-512", "franz-go"),
                                            ("certificate", "confluent-js"), ("plain", "kafkajs")])
def test_clients_read_each_others_records_over_tls(way, first):
    """Records travel anonymously, but only the authenticated user may register the references."""
    registry = f"https://localhost:{free_port()}"
    cluster = QuorateCluster(BINARY, extra={LISTENER: registry, "ssl.client.auth": "requested"})
    entrance = Entrance(BINARY, cluster)
    with cluster:
        entrance.let_in()
        orders = ("--topic", "orders-", "--prefixed")
        for acl in (("ANONYMOUS", "create", "write", "read", *orders),
                    ("ANONYMOUS", "read", "--group", "*"),
                    (way, "write", "alter-configs", *orders),
                    (way, "write", "--topic", "_schemas")):
            must_run("acl", "add", *acl, "--command-config", entrance.settings_of("admin"))
        shop = Shop(cluster, registry)
        with pytest.raises(StepFailed) as denied:
            shop.visit("confluent-python", entrance.login("tls"), [record_of("anonymous")])
        assert any(f"HTTP status code {code}" in denied.value.said for code in (401, 403))
        shop.exchange((first, *(one for one in CLIENTS if one != first)), entrance.login(way))
