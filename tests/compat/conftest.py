"""The servers that stock clients are tested against."""
import functools

import pytest

from harness.command import BINARY
from harness.kafka_peer import KafkaCluster
from harness.quorate_peer import QuorateCluster
from harness.registry import LISTENER, Registry


@pytest.fixture
def registry_url():
    """That of a new node's schema registry."""
    url = Registry().url
    with QuorateCluster(BINARY, extra={LISTENER: url}):
        yield url


@pytest.fixture(params=["quorate", pytest.param("apache", marks=[pytest.mark.slow,
                                                                 pytest.mark.kafka_peer])])
def new_cluster(request):
    """Makes a cluster of Quorate, or one of Apache Kafka, which checks the test itself."""
    return KafkaCluster if request.param == "apache" else functools.partial(QuorateCluster, BINARY)
