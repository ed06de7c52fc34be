"""A fetch quota slows a share consumer down without using up the deliveries of its records."""
import contextlib
import time

from cli.support.commands import said
from compat.share_readers import ShareReader, confluent
from harness import share_wire
from harness.fixture import create, produce_lines
from harness.wait import eventually

BATCHES, RECORDS_PER_BATCH, RECORD_BYTES = 20, 10, 10_000
BYTES_PER_S = 200_000


def test_a_throttled_share_consumer_gets_each_record_at_its_first_delivery(fixture):
    settings = {**share_wire.QUICK_GROUPS, **share_wire.state_topic(1),
                "offsets.topic.num.partitions": 1, "quota.window.num": 2}
    node = fixture.node(extra=[f"{key}={value}" for key, value in settings.items()]).start()
    create(node, "jobs")
    for _ in range(BATCHES):
        produce_lines(node, "jobs", ["x" * RECORD_BYTES] * RECORDS_PER_BATCH)
    share_wire.configure([node.address], "workers", {"share.auto.offset.reset": "earliest"})
    said(node, f"quota set --client-id workers consumer_byte_rate={BYTES_PER_S}")
    # The consumer releases the offsets that end in 07, so only their first delivery counts.
    first, records = {}, BATCHES * RECORDS_PER_BATCH
    with contextlib.closing(ShareReader("throttled", confluent(
            node.address, "jobs", "workers", "accept"), fixture.directory)) as reader:
        def has_all():
            reader.check_running()
            for one in list(reader.deliveries):
                first.setdefault(one.offset, one)
            return len(first) == records
        eventually(has_all, "all records", 90)
        seconds = time.monotonic() - reader.deliveries[0].at
    assert not [one for one in first.values() if one.count != 1]
    assert not [one for one in reader.deliveries if one.count != 1 and one.action != "release"]
    assert seconds > records * RECORD_BYTES / BYTES_PER_S / 2, "the quota had no effect"
