"""A connection's requests take effect in order, and all get a response before it is closed."""
import os
import ssl
import time

from cli.support.secured import Secured
from harness.adverse import connections
from harness.fixture import produce_lines
from harness.kafka import Client
from harness.wait import check


def node_with_topic(fixture, *settings):
    node = fixture.node(extra=settings).start()
    produce_lines(node, "t", ["first"])
    return node


def check_half_close(client, value=b"v"):
    request = connections.produce_request("t", [0], connections.batch(value))
    lost = connections.lost_responses(client, request, 20)
    check(lost == 0, f"{lost} of 20 responses are lost")
    check(client.socket.recv(1) == b"", "the broker does not close its side")


def test_a_pipelined_read_sees_the_write_before_it(fixture):
    with Client(node_with_topic(fixture).address) as client:
        missed = connections.missed_writes(client, "t", 0, 50)
    check(missed == 0, f"{missed} of 50 reads miss their write")


def test_a_half_closed_connection_gets_all_responses(fixture):
    with Client(node_with_topic(fixture).address) as client:
        check_half_close(client)


def test_a_half_closed_busy_connection_gets_all_responses(fixture):
    """A connection that carries over 64 KB in a second moves to a stream loop."""
    request = connections.produce_request("t", [0], connections.batch(bytes(100_000)))
    with Client(node_with_topic(fixture, "quorate.stream.loops=1").address) as client:
        busy_until = time.monotonic() + 1.2
        while time.monotonic() < busy_until:
            connections.base_offset(client.call("Produce", 7, request))
        check_half_close(client, bytes(10_000))


def test_a_half_closed_tls_connection_gets_all_responses(fixture):
    secured = Secured(fixture)
    secured.node.start()
    code, _, err = secured.admin("produce", "t", stdin="first\n")
    check(code == 0, err)
    admin = os.path.join(secured.made, "users", "admin")
    context = ssl.create_default_context(cafile=os.path.join(admin, "server.pem"))
    context.load_cert_chain(os.path.join(admin, "client.pem"))
    with Client(f"localhost:{secured.by_certificate}") as client:
        client.socket = context.wrap_socket(client.socket, server_hostname="localhost")
        check_half_close(client)
