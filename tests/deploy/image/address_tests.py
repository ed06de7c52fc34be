"""Clients on the host and in other containers share one listener."""
import contextlib
import json
import subprocess
from collections.abc import Iterator

import yaml

from deploy.image.containers import ROOT, Engine, kcat
from deploy.image.engine import Container


@contextlib.contextmanager
def published(node: Container, mapping: str) -> Iterator[str]:
    """Forwards a port as an engine's proxy does; yields the address for clients on the host."""
    host, outer, inner = mapping.split(":")
    with subprocess.Popen(["socat", "-d", "-d", f"TCP-LISTEN:{outer},bind={host},fork,reuseaddr",
                           f"TCP:{node.ip}:{inner}"], stderr=subprocess.PIPE, text=True) as proxy:
        try:
            assert proxy.stderr and "listening" in proxy.stderr.readline()
            yield f"{host}:{outer}"
        finally:
            proxy.terminate()


def advertised(bootstrap: str, inside: Container | None = None) -> str:
    [broker] = json.loads(kcat(bootstrap, "-L", "-J", inside=inside))["brokers"]
    return str(broker["name"])


def neighbour_of(engine: Engine, node: Container) -> Container:
    neighbour = engine.container(command=["sh", "-c", "echo up; exec sleep 1d"],
                                 hosts={"quorate": node.ip}).start()
    neighbour.wait_for_log("up")
    return neighbour


def test_single_compose_file(engine: Engine) -> None:
    """Each side reads in a group what both wrote, so FindCoordinator is right too."""
    file = yaml.safe_load((ROOT / "deploy/compose-single.yaml").read_text())
    service = file["services"]["quorate"]
    assert "environment" not in service
    node = engine.container(read_only=service["read_only"]).start()
    neighbour = neighbour_of(engine, node)
    node.wait_ready()
    engine.resolve_names_as(neighbour)
    with published(node, service["ports"][0]) as on_host:
        # A Mac cannot reach the container's own address.
        assert advertised(on_host) == "localhost:9092"
        sides = [(on_host, None), ("quorate:9092", neighbour)]
        for bootstrap, inside in sides:
            kcat(bootstrap, "-P", "-t", "t", stdin=f"{bootstrap}\n", inside=inside)
        for bootstrap, inside in sides:
            read = kcat(bootstrap, "-G", bootstrap, "-o", "beginning", "-c2", "t", inside=inside)
            assert read.split() == [on_host, "quorate:9092"], read


def test_another_published_port(engine: Engine) -> None:
    """The manual's recipe; and an advertised host stays as it is."""
    node = engine.container(env={"KAFKA_LISTENERS": "PLAINTEXT://0.0.0.0:19092"}).start()
    named = engine.container(env={"KAFKA_ADVERTISED_LISTENERS": "PLAINTEXT://localhost:9092"})
    neighbour = neighbour_of(engine, named.start())
    node.wait_ready()
    named.wait_ready()
    with published(node, "127.0.0.1:19092:19092") as on_host:
        assert advertised(on_host) == "localhost:19092"
    assert advertised(f"{node.ip}:19092", neighbour) == f"{node.ip}:19092"
    assert advertised(f"{named.ip}:9092", neighbour) == "localhost:9092"
    assert "others are told" not in node.log(), node.log()


def test_connection_addresses_need_one_port(engine: Engine) -> None:
    node = engine.container(env={"KAFKA_LISTENERS": "PLAINTEXT://:9092",
                                 "KAFKA_ADVERTISED_LISTENERS": "PLAINTEXT://localhost:19092",
                                 "KAFKA_QUORATE_ADVERTISE_CONNECTION_ADDRESS": "true"}).start()
    assert node.process is not None and node.process.wait(20) != 0
    assert "needs the same port" in node.log(), node.log()
