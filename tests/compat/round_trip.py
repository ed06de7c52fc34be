"""What a client does that has the rights it needs: a topic of its own, records there and back."""

import contextlib

from compat import records
from compat.clients.base import Client
from harness.command import NotApplicable, StepFailed

_RECORDS = 30


def round_trip(client: Client, topic: str) -> None:
    """Creates the topic, produces, and reads back in a group of the same name."""
    with contextlib.suppress(NotApplicable):  # The broker creates it for the producer.
        client.create(topic, 1, 1)
    batch = client.records(topic, _RECORDS, 1)
    client.produce(topic, "none", batch)
    fault = records.check(client.consume(topic, topic, _RECORDS), batch)
    if fault:
        raise StepFailed(fault)
