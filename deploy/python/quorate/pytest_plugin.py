"""Fixtures with a cluster, known to pytest wherever this package is installed."""
from collections.abc import Iterator

import pytest

from quorate.cluster import Cluster, cluster


@pytest.fixture
def quorate_cluster() -> Iterator[Cluster]:
    """A cluster of one node for one test."""
    with cluster() as started:
        yield started


@pytest.fixture
def quorate_secure_cluster() -> Iterator[Cluster]:
    """The same, which encrypts, and lets only clients in that have its settings."""
    with cluster(secure=True) as started:
        yield started
