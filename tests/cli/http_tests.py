"""Health and metrics of a node over HTTP, and its ports."""
import json
import socket

from cli.support.requests import ask
from harness.fixture import start_fails
from harness.ports import free_port
from harness.wait import check, eventually


def test_http_of_a_controller_and_of_a_broker(fixture):
    """Each alone in its process says when it is ready, and what it is."""
    ports = free_port(), free_port()
    controller = fixture.node("controller")
    controller.write_config(["process.roles=controller",
                             f"listeners=CONTROLLER://{controller.controller_address}",
                             f"quorate.http.listener=127.0.0.1:{ports[0]}"])
    controller.start(wait=False)
    broker = fixture.node("broker", node_id=2, controller=controller,
                          extra=[f"quorate.http.listener=127.0.0.1:{ports[1]}"])
    broker.start()
    for port in ports:
        eventually(lambda at=port: ask(at, "/readyz")[0] == 200, f"{port} is not ready")
        check(ask(port, "/livez")[0] == 200, "it does not live")
        check(ask(port, "/startupz")[0] == 200, "it has not started")
    active = "kafka_controller_kafkacontroller_activecontrollercount 1\n"
    check([active in ask(port, "/metrics")[1] for port in ports] == [True, False],
          "the controller alone is the active one")


def test_http_port_that_is_taken(fixture):
    """One that was set stops the start; the usual one does not."""
    with socket.socket() as taken:
        taken.bind(("127.0.0.1", 0))
        taken.listen()
        port = taken.getsockname()[1]
        node = fixture.node(extra=[f"quorate.http.listener=127.0.0.1:{port}"])
        start_fails(node, "quorate.http.listener", str(port))
    with socket.socket() as taken:
        taken.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            taken.bind(("127.0.0.1", 8080))
            taken.listen()
        except OSError:
            pass  # somebody else has it, which does as well
        node = fixture.node("usual", node_id=1)
        node.start()
        check("127.0.0.1:8080 is taken" in node.log(), node.log()[-800:])


def test_http_port_for_metrics_alone(fixture):
    """It has health and metrics, and needs no switch to be open to others."""
    port = free_port()
    node = fixture.node(extra=[f"quorate.metrics.listener=:{port}", "quorate.http.listener="])
    node.start()
    eventually(lambda: ask(port, "/v1/ready")[0] == 204, "not ready")
    overview = json.loads(ask(port, "/v1/cluster/health_overview")[1])
    check(overview["is_healthy"] and overview["all_nodes"] == [1], f"{overview}")
    check("kafka_brokers 1\n" in ask(port, "/metrics")[1], "no metrics")
