"""A client of the schema registry's REST API, and clusters that serve it."""
import base64
import http.client
import json
import ssl
import urllib.parse
from typing import Any

from harness.brokers import Brokers
from harness.fixture import Fixture
from harness.node import Node
from harness.ports import free_port
from harness.wait import check

LISTENER = "quorate.schema.registry.listener"
CONTENT_TYPE = "application/vnd.schemaregistry.v1+json"


def avro(name: str, *fields: dict[str, Any], doc: str = "") -> str:
    """A record's schema, as the registry stores it."""
    return json.dumps({"type": "record", "name": name, **({"doc": doc} if doc else {}),
                       "fields": fields}, separators=(",", ":"))


class Registry:
    """Each call has a connection of its own. `login` is "user:password"."""

    def __init__(self, port: int = 0, login: str = "", tls: ssl.SSLContext | None = None,
                 host: str = "") -> None:
        self.port, self.login, self.tls = port or free_port(), login, tls
        self.host = host or ("localhost" if tls else "127.0.0.1")
        self.url = f"{'https' if tls else 'http'}://{self.host}:{self.port}"
        self.setting = f"{LISTENER}={self.url}"

    def connect(self) -> http.client.HTTPConnection:
        if self.tls:
            return http.client.HTTPSConnection(self.host, self.port, timeout=30, context=self.tls)
        return http.client.HTTPConnection(self.host, self.port, timeout=30)

    def call(self, method: str, target: str, body: Any = None,
             headers: dict[str, str] | None = None) -> tuple[int, Any]:
        """The status and the parsed body. Status 0 is a connection that failed."""
        sent = {"Content-Type": CONTENT_TYPE} | (headers or {})
        if self.login:
            sent["Authorization"] = "Basic " + base64.b64encode(self.login.encode()).decode()
        connection = self.connect()
        try:
            connection.request(method, target, None if body is None else json.dumps(body), sent)
            response = connection.getresponse()
            assert response.getheader("Content-Type") == CONTENT_TYPE
            return response.status, json.loads(response.read())
        except (OSError, http.client.HTTPException) as error:
            return 0, {"error_code": 0, "message": str(error)}
        finally:
            connection.close()

    def do(self, method: str, target: str, body: Any = None) -> Any:
        status, response = self.call(method, target, body)
        check(status == 200, f"{method} {target}: {status} {response}")
        return response

    def get(self, target: str) -> Any:
        return self.do("GET", target)

    def error(self, method: str, target: str, body: Any = None) -> int | None:
        """The error code; None for a success."""
        status, response = self.call(method, target, body)
        return None if status == 200 else int(response["error_code"])

    def register(self, subject: str, schema: str, **more: Any) -> int:
        target = f"/subjects/{urllib.parse.quote(subject, safe='')}/versions"
        return int(self.do("POST", target, {"schema": schema, **more})["id"])


class RegistryBrokers(Brokers):
    """Each node has a registry listener."""

    def __init__(self, fixture: Fixture, *settings: str, **options: Any) -> None:
        self.registries: dict[int, Registry] = {}
        super().__init__(fixture, *settings, **options)
        self.registries[1].get("/subjects")

    def prepare(self, node: Node, *settings: str) -> Node:
        registry = self.registries.setdefault(node.node_id, Registry())
        return super().prepare(node, registry.setting, *settings)

    def leader(self) -> int:
        return int(self.partitions("_schemas")[0]["leader"])
