"""Quorate, on loopback, from a binary: the same interface as the peer in kafka_peer.py."""

import pathlib

from harness.cluster import Cluster, ClusterError


class QuorateCluster(Cluster):
    """One or more combined Quorate nodes."""

    name = "quorate"

    def __init__(self, binary, nodes=1, **options):
        self._binary = pathlib.Path(binary).resolve()
        if not self._binary.is_file():
            raise ClusterError(f"quorate: no binary at {binary}")
        super().__init__(nodes, **options)

    def format_command(self, node):
        return [str(self._binary), "format", "-t", self.cluster_id,
                "-c", str(node.properties_file)]

    def serve_command(self, node):
        return [str(self._binary), "server", str(node.properties_file)]

    def use(self, binary, extra):
        """The next start is of this binary, with other properties."""
        self._binary, self.extra = pathlib.Path(binary).resolve(), dict(extra)
        self.rewrite()

    def rewrite(self):
        """The next start is with the properties as they are now."""
        for node in self.nodes:
            node.properties_file.write_text(
                "".join(f"{key}={value}\n" for key, value in self.properties(node).items()))
