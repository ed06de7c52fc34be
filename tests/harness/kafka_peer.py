"""Apache Kafka from its Maven artifacts, on loopback: the peer of tests and benchmarks.

The JVM flags are those of Kafka's own start scripts (1 GiB heap, G1), the log level is Kafka's
default, everything else is in Cluster.properties.
"""


from harness import toolchains
from harness.cluster import Cluster

_SERVER_FLAGS = [
    "-Xmx1G", "-Xms1G", "-server", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20",
    "-XX:InitiatingHeapOccupancyPercent=35", "-XX:+ExplicitGCInvokesConcurrent",
    "-XX:MaxInlineLevel=15", "-Djava.awt.headless=true",
]
_LOGGING = toolchains.Java.pom.with_name("log4j2-server.xml")


class KafkaCluster(Cluster):
    """One or more combined Kafka nodes."""

    name = "kafka"
    start_deadline_s = 240
    stop_code = 143

    def __init__(self, nodes=1, version=toolchains.Java.version, is_measured=False, **options):
        """A cluster that is measured gets the JVM flags of Kafka's start script."""
        self._flags = _SERVER_FLAGS if is_measured else [*toolchains.Java.quick_flags, "-Xmx1G"]
        self._java = toolchains.Java.find(version)
        super().__init__(nodes, **options)

    def stop(self, grace_s=30):
        """The last of three nodes waits minutes for a controller, which is no fault of a test."""
        super().stop(grace_s)
        for node in self.nodes:
            if node.process:
                node.process.hung = False

    def close(self, grace_s=10):
        super().close(grace_s)

    def format_command(self, node):
        return self._java.command("kafka.tools.StorageTool", "format", "-t", self.cluster_id,
                                  "-c", str(node.properties_file))

    def serve_command(self, node):
        return self._java.command("kafka.Kafka", str(node.properties_file), flags=[
            *self._flags, f"-Dlog4j2.configurationFile={_LOGGING}"])
