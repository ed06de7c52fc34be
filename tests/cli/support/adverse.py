"""Three nodes with default timeouts, whose disks and links a test can slow down."""
from confluent_kafka import Producer

from harness import faults
from harness.adverse import disks, leaders
from harness.brokers import Brokers


class AdverseBrokers(Brokers):
    """Without `links`, the nodes connect to each other directly."""

    def __init__(self, fixture, *settings, links=None):
        self.links = links
        super().__init__(fixture, *settings, env=self.environment)
        self.all = list(self.nodes.values())
        self.controller = leaders.active_controller(self.all)
        self.standbys = leaders.other_than(self.controller, self.all)

    def environment(self, node):
        if not self.links:
            return faults.preloaded("slow_disk") | disks.variables(node)
        return (faults.preloaded("slow_disk", "detours") | disks.variables(node) |
                self.links.variables(node))

    def create(self, topic, *preferred_leaders):
        """Creates a partition for each leader, on all nodes; returns their leaders and epochs."""
        return leaders.create(topic, [leaders.led_by(one, self.all) for one in preferred_leaders])


def transactional_producer(servers, name, seconds, timeout_ms=60_000):
    producer = Producer({"bootstrap.servers": servers, "transactional.id": name,
                         "transaction.timeout.ms": timeout_ms, "log_level": 0})
    producer.init_transactions(seconds)
    return producer
