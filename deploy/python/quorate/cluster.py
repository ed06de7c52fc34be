"""A cluster for a test: started in a moment, gone with the test or its process."""
from __future__ import annotations

import json
import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from quorate.chaos import Chaos
from quorate.command import ask


@dataclass(frozen=True)
class Cluster:
    """One that runs, on ports of its own."""

    name: str
    bootstrap_servers: str
    """`host:port,...`, as Kafka's clients take it."""
    directory: Path
    """Of the nodes' data and logs: `node-1/server.log`."""
    chaos: Chaos
    """Failures for its clients, if it was started with `chaos=True`."""
    command_config: Path | None = None
    """With `secure=True`, the settings of the user admin for Java's clients and for
    `--command-config`; his certificate and the files for other clients lie beside it."""
    schema_registry_url: str | None = None
    """With `schema_registry=True`, the URL of the schema registry on the first node."""
    schema_registry_urls: str | None = None
    """Its URLs on up to three nodes, with commas, for clients that can fail over."""

    def librdkafka_settings(self) -> dict[str, str]:
        """What confluent-kafka needs to get in: `Producer(cluster.librdkafka_settings())`."""
        settings = {}
        if self.command_config is not None:
            text = self.command_config.with_name("librdkafka.properties").read_text("utf-8")
            for key, value in re.findall(r"^([\w.]+)=(.*)$", text, re.MULTILINE):
                settings[key] = re.sub(r"\\(.)", r"\1", value)
        return {**settings, "bootstrap.servers": self.bootstrap_servers}

    def kafka_python_settings(self) -> dict[str, str]:
        """The same for kafka-python: `KafkaProducer(**cluster.kafka_python_settings())`."""
        settings = {}
        if self.command_config is not None:
            settings = json.loads(self.command_config.with_name("kafka-python.json").read_bytes())
        return {**settings, "bootstrap_servers": self.bootstrap_servers}


@contextmanager
def cluster(nodes: int = 1, chaos: bool = False, secure: bool = False,
            schema_registry: bool = False) -> Iterator[Cluster]:
    """A cluster with its data in memory. It ends with the block; with this process, if that is
    killed. With `chaos`, its clients meet the failures that `Cluster.chaos` is asked for.
    With `secure`, it encrypts, and lets only clients in that have its settings.
    With `schema_registry`, it serves a schema registry at `Cluster.schema_registry_url`."""
    options = ["--memory", "--nodes", str(nodes), *(["--chaos"] if chaos else []),
               *(["--secure"] if secure else []),
               *(["--schema-registry"] if schema_registry else [])]
    started = json.loads(ask("cluster", "up", *options, "-o", "json"))
    try:
        config = Path(started["command_config"]) if secure else None
        yield Cluster(started["name"], started["bootstrap_servers"], Path(started["directory"]),
                      Chaos(started.get("chaos_url"), config), config,
                      started.get("schema_registry_url"), started.get("schema_registry_urls"))
    finally:
        ask("cluster", "down", started["name"])
