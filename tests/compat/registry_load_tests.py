"""The schema registry with an existing topic, with ACLs, and with bad input."""
import contextlib
import json
import os
import socket
import ssl

from cli.support.secured import closed, do
from harness import confluent_topic
from harness.command import quorate
from harness.fixture import start_fails
from harness.registry import LISTENER, Registry, avro
from harness.wait import eventually


def fails(node, text, *words, stdin=""):
    code, _, err = quorate(*words, "--bootstrap-server", node.address, stdin=stdin)
    assert code != 0 and text in err, (words, code, err)


def run(node, *words, stdin=""):
    code, out, err = quorate(*words, "--bootstrap-server", node.address, stdin=stdin)
    assert code == 0, err
    return out


def test_confluents_topic_is_taken_over_and_given_back(fixture):
    node, registry = fixture.node().start(), Registry()
    confluent_topic.write(node.address, confluent_topic.RECORDS)
    produce = ("produce", "_schemas", "--property", "parse.key=true")
    run(node, *produce, stdin="not\tJSON\n")
    fails(node, "quorate schema claim", "schema", "list")
    node.stop()
    node.write_config([registry.setting])
    node.start()
    confluent_topic.assert_serves_records(registry)
    assert registry.register("new", avro("New")) == confluent_topic.HIGHEST_ID + 1

    fails(node, "quorate schema release", *produce, stdin="k\tv\n")
    fails(node, "", "topic", "trim", "_schemas", "--before-offset", "1", "--yes")
    for change in (("alter", "_schemas", "--partitions", "2"), ("delete", "_schemas", "--yes"),
                   ("alter", "_schemas", "-c", "cleanup.policy=compact,delete")):
        fails(node, "quorate schema release", "topic", *change)
    fails(node, "compact", "config", "unset", "--topic", "_schemas", "cleanup.policy")
    run(node, "topic", "alter", "_schemas", "-c", "segment.ms=1000")

    run(node, "schema", "release", "--yes")
    node.stop()
    node.start()
    assert registry.error("GET", "/subjects") == 50301
    key, value = confluent_topic.version("later", 1, 200_000, '"null"')
    run(node, *produce, stdin=f"{json.dumps(key)}\t{json.dumps(value)}\n")
    run(node, "schema", "claim", "--yes")
    assert registry.register("newer", avro("Newer")) == 200_001


def test_an_unfit_topic_is_not_claimed_until_the_advice_is_followed(fixture):
    registry = Registry()
    node = fixture.node().start()
    run(node, "topic", "create", "_schemas", "-p", "1")
    node.stop()
    node.write_config([registry.setting])
    node.start()
    eventually(lambda: "is not compacted" in node.log(), "no warning")
    run(node, *node.log().split("run `quorate ")[1].split("`")[0].split())
    assert registry.register("s", avro("R")) == 1


def test_an_id_outlasts_its_hard_delete_and_compaction(fixture):
    registry = Registry()
    node = fixture.node(extra=[registry.setting, "log.cleaner.backoff.ms=50"]).start()
    assert registry.register("gone", avro("Gone")) == 1
    run(node, "topic", "alter", "_schemas", "-c", "segment.ms=1", "-c", "delete.retention.ms=0",
        "-c", "min.cleanable.dirty.ratio=0")
    run(node, "schema", "delete", "gone", "--permanent", "--yes")

    def is_compacted():
        registry.do("PUT", "/mode", {"mode": "READWRITE"})
        return "Gone" not in run(node, "consume", "_schemas", "--from-beginning", "-e")
    eventually(is_compacted, "no compaction", 60)
    node.stop()
    node.start()
    assert registry.register("new", avro("New")) == 2


def test_acls(fixture):
    anonymous = Registry()
    cluster = closed(fixture, anonymous.setting)
    alice, admin = (
        Registry(anonymous.port, f"{name}:{do(cluster, 'user', 'set', name).split()[-1]}")
        for name in ("alice", "admin"))
    assert anonymous.error("GET", "/subjects") == 401
    assert Registry(anonymous.port, "alice:wrong").error("GET", "/subjects") == 401
    for subject in ("salaries-value", "orders-value", "shared"):
        admin.register(subject, avro("Shared"))
    secret = admin.register("salaries-key", avro("Secret"))
    level, schema = {"compatibility": "NONE"}, {"schema": avro("Key")}
    needs = [
        (("describe", "--topic", "orders"), ("GET", "/subjects/orders-value/versions/1"),
         ("GET", "/schemas/ids/1"),
         ("POST", "/compatibility/subjects/orders-key/versions", schema)),
        (("write", "--topic", "orders"), ("POST", "/subjects/orders-key/versions", schema)),
        (("alter-configs", "--topic", "orders"), ("PUT", "/config/orders-value", level),
         ("DELETE", "/subjects/orders-key")),
        (("describe", "--topic", "_schemas"), ("GET", "/subjects/shared/versions")),
        (("write", "--topic", "_schemas"), ("POST", "/subjects/other/versions", schema)),
        (("alter-configs", "--cluster"), ("PUT", "/config", level),
         ("PUT", "/mode/orders-key", {"mode": "IMPORT"})),
    ]
    assert alice.get("/subjects") == []
    for acl, *requests in needs:
        assert [alice.error(*request) for request in requests] == [40301] * len(requests), acl
        do(cluster, "acl", "add", "alice", *acl)
        assert [alice.error(*request) for request in requests] == [None] * len(requests), acl
    assert alice.get("/schemas/ids/1/subjects") == ["orders-value", "shared"]
    status, denial = alice.call("GET", f"/schemas/ids/{secret}")
    assert status == 403 and "salaries" not in denial["message"]
    assert "salaries-key" in do(cluster, "schema", "list")


def test_a_certificate_authenticates_on_both_listeners(fixture):
    port = Registry().port
    cluster = closed(fixture, f"{LISTENER}=https://localhost:{port}")
    assert quorate("security", "init", cluster.made, "--user", "bob")
    users = os.path.join(cluster.made, "users")

    def error(user):
        tls = ssl.create_default_context(cafile=os.path.join(users, "admin", "server.pem"))
        tls.load_cert_chain(os.path.join(users, user, "client.pem"))
        return Registry(port, tls=tls).error("POST", "/subjects/s/versions", {"schema": '"int"'})
    assert (error("admin"), error("bob")) == (None, 40301)


def test_bad_input(fixture):
    registry = Registry()
    fixture.node(extra=[registry.setting]).start()

    def rejection(schema, **more):
        status, body = registry.call("POST", "/subjects/s/versions", {"schema": schema, **more})
        assert (status, body.get("error_code")) == (422, 42201), body
        return body["message"]

    assert "line 2, column" in rejection('{"type":\n record}')
    assert "line 2, column" in rejection('{"type":\n object}', schemaType="JSON")
    assert "line 2, column" in rejection('syntax = "proto3";\nmessage {}', schemaType="PROTOBUF")
    assert "does not exist" in rejection('"int"', references=[confluent_topic.REFERENCE])
    nested = {
        "AVRO": lambda depth: '{"type":"array","items":' * depth + '"int"' + "}" * depth,
        "JSON": lambda depth: '{"items":' * depth + "{}" + "}" * depth,
        "PROTOBUF": lambda depth: 'syntax="proto3";' + "message M{" * depth + "}" * depth}
    for kind, schema_of in nested.items():
        registry.register(kind, schema_of(20), schemaType=kind)
        for depth in (101, 20_000):
            assert "nest" in rejection(schema_of(depth), schemaType=kind), (kind, depth)

    assert registry.register("large", avro("Large", doc="x" * 1_000_000))
    for size in (1 << 20, 20 << 20):
        assert registry.error("POST", "/subjects/s/versions", {"schema": "x" * size}) == 413
    assert registry.error("GET", "/associations/resources/-/orders") == 404
    for header, status in (({"Content-Type": "text/plain"}, 415),
                           ({"Origin": "http://elsewhere.test"}, 403)):
        response = registry.call("POST", "/subjects/s/versions", {"schema": '"int"'}, header)
        assert response[0] == status
    assert registry.error("GET", "/subjects/s/versions") == 40401


def test_a_cyclic_reference_in_the_topic(fixture):
    node, registry = fixture.node().start(), Registry()
    references = {name: [{"name": name, "subject": name, "version": 1}] for name in "AB"}
    confluent_topic.write(node.address, [
        confluent_topic.version("A", 1, 1, avro("A"), references=references["B"]),
        confluent_topic.version("B", 1, 2, avro("B"), references=references["A"])])
    node.stop()
    node.write_config([registry.setting])
    node.start()
    status, body = registry.call("POST", "/subjects/s/versions",
                                 {"schema": '"A"', "references": references["A"]})
    assert status == 422 and "cyclic" in body["message"]


def test_five_hundred_clients_keep_their_connections(fixture):
    registry = Registry()
    fixture.node(extra=[registry.setting]).start()
    with contextlib.ExitStack() as stack:
        clients = [stack.enter_context(contextlib.closing(registry.connect())) for _ in range(500)]
        for client in clients:
            client.request("GET", "/subjects")
        assert {client.getresponse().read() for client in clients} == {b"[]"}


def test_a_client_that_reads_no_response_takes_little_memory(fixture):
    registry = Registry()
    node = fixture.node(extra=[registry.setting]).start()
    registry.register("large", avro("Large", doc="x" * 500_000))
    before = node.rss_bytes()
    with socket.create_connection(("127.0.0.1", registry.port)) as silent:
        silent.sendall(b"GET /schemas/ids/1 HTTP/1.1\r\n\r\n" * 300)
        for _ in range(300):  # The node has as many turns for the other connection.
            registry.get("/subjects")
        assert node.rss_bytes() - before < 50 << 20
        assert len(silent.makefile("rb").read(300 * 500_000)) == 300 * 500_000


def test_a_listener_that_cannot_serve_stops_the_start(fixture):
    node = fixture.node()
    for value, reason in ((f"0.0.0.0:{Registry().port}", "open to other machines"),
                          (node.controller_address, LISTENER), ("ftp://127.0.0.1:1", "https://")):
        node.write_config([f"{LISTENER}={value}"])
        start_fails(node, reason)
