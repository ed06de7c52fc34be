"""Three nodes that change from an open cluster to a protected one."""
import os

from harness.brokers import Brokers
from harness.command import quorate
from harness.ports import free_port
from harness.wait import check, eventually


class Cluster:
    """Three nodes on this machine, each a controller and a broker."""

    def __init__(self, fixture):
        self.brokers = Brokers(fixture)
        self.nodes = list(self.brokers.nodes.values())
        self.safe_ports = {node.node_id: free_port() for node in self.nodes}

    def configure(self, node, lines):
        node.write_config([*self.brokers.settings, *lines])

    def wait(self, *login):
        """Until each partition has all its replicas in sync."""
        there = login or ("--bootstrap-server", self.open_servers())

        said = []

        def whole():
            for node in self.nodes:
                if node.process.poll() is not None:
                    raise RuntimeError(f"node {node.node_id} ended with {node.process.poll()}: "
                                       + node.log()[-1000:])
            said[:] = quorate("why", *there)
            return said[0] == 0
        eventually(whole, said, seconds=60)

    def open_servers(self):
        return ",".join(node.address for node in self.nodes)

    def safe_servers(self):
        return ",".join(f"localhost:{port}" for port in self.safe_ports.values())

    def restart_each(self, lines_for, *login):
        """One after the other, each with these lines in its settings."""
        for node in self.nodes:
            self.configure(node, lines_for(node))
            check(node.stop(60) == 0, node.log()[-2000:])
            node.start(wait=False)
            self.wait(*login)


def make_security(cluster, directory):
    """Certificates for all nodes, and for the user admin."""
    nodes = [word for node in cluster.nodes
             for word in ("--node", f"{node.node_id}=localhost,127.0.0.1")]
    code, _, err = quorate("security", "init", directory, *nodes, "--servers",
                           cluster.safe_servers())
    check(code == 0, err)


def certificates(directory, node):
    """The lines that a node's settings get."""
    with open(os.path.join(directory, f"node-{node.node_id}", "server.properties")) as file:
        return file.read().splitlines()
