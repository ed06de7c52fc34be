"""A cluster of `quorate cluster up`, by the library that users get."""
import contextlib
import json
import urllib.request
from unittest import mock

import quorate

from harness.command import BINARY, run


class LibraryCluster:
    """Three nodes behind the chaos proxy."""

    def __init__(self, started):
        [listed] = [one for one in json.loads(run([BINARY, "cluster", "list", "-o", "json"]))
                    ["clusters"] if one["name"] == started.name]
        self.servers, self._chaos = started.bootstrap_servers, listed["chaos_url"]
        self.nodes = listed["http"].split(",")  # their URLs
        self._orders = {}

    @classmethod
    @contextlib.contextmanager
    def running(cls):
        """Fails in the end if a node is down that no test has halted."""
        with (mock.patch("quorate.command.binary", lambda: BINARY),
              quorate.cluster(nodes=3, chaos=True) as started):
            yield (cluster := cls(started))
            for number, url in enumerate(cluster.nodes, 1):
                if cluster._orders.get(number) != "halt":
                    print((started.directory / f"node-{number}/server.log").read_text()[-1500:])
                    urllib.request.urlopen(url + "/livez", timeout=10).close()

    def ask(self, *words, stdin=b""):
        return run([BINARY, *words, "--bootstrap-server", self.servers], stdin,
                   timeout=120).decode()

    def order(self, node, what):
        self._orders[node] = what
        urllib.request.urlopen(f"{self._chaos}/v1/nodes/{node}/{what}", b"", timeout=10).close()
