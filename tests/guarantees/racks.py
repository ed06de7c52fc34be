"""A cluster in which a consumer can choose the replica that it reads."""
from harness.brokers import Brokers

SELECTOR = "org.apache.kafka.common.replica.RackAwareReplicaSelector"


class RackBrokers(Brokers):
    """Each node's rack is its id."""

    def prepare(self, node, *settings):
        return super().prepare(node, f"broker.rack={node.node_id}",
                               f"replica.selector.class={SELECTOR}", *settings)
