"""Unfinished uploads do not keep other producers waiting for request memory."""
from concurrent.futures import ThreadPoolExecutor

import pytest

from harness.adverse import connections, leaders
from harness.fixture import create, produce_lines

# The broker frees memory within about 2 s; the rest is for a loaded machine.
DELAY_S_MAX = 6


@pytest.fixture(scope="module")
def large_batch():
    return connections.batch(bytes(900_000))


def produce(node, partitions, batch, timeout_s):
    """Fails unless the broker acknowledges the batch in each partition in time."""
    request = connections.produce_request("t", partitions, batch)
    return connections.base_offset(leaders.call(node, "Produce", 7, request, timeout_s))


def test_three_half_sent_requests_delay_no_producer(fixture, large_batch):
    node = fixture.node().start()
    produce_lines(node, "t", ["first"])
    with connections.unfinished_uploads(node, 3, size=100_000_000, sent=50_000_000):
        assert produce(node, [0], large_batch, DELAY_S_MAX) == 1


@pytest.mark.parametrize("trickles", [False, True], ids=["stalled", "trickling"])
def test_uploads_that_fill_the_request_memory_delay_a_producer_briefly(fixture, large_batch,
                                                                       trickles):
    node = fixture.node(extra=["queued.max.request.bytes=20000000"]).start()
    produce_lines(node, "t", ["first"])
    with connections.unfinished_uploads(node, 4, size=6_000_000, sent=4_950_000, trickles=trickles):
        assert produce(node, [0], large_batch, DELAY_S_MAX) == 1


def test_concurrent_requests_beyond_the_request_memory_all_complete(fixture, large_batch):
    """Each of the four requests has 20 MB."""
    node = fixture.node(extra=["queued.max.request.bytes=5000000"]).start()
    create(node, "t", "-p", "22", "-c", "quorate.durability=os")
    with ThreadPoolExecutor(4) as pool:
        offsets = pool.map(lambda _: produce(node, range(22), large_batch, 60), range(4))
        assert sorted(offsets) == [0, 1, 2, 3]
