"""A name server that does not respond delays no disk."""
import re

from harness import batches
from harness.fixture import create
from harness.ports import free_port
from harness.wait import eventually


def test_a_hanging_lookup_takes_no_thread_from_the_disks(fixture):
    first = fixture.node("n1").start(env=fixture.preloaded("stuck_lookups"))
    create(first, "own")
    second = fixture.node("n2", node_id=2, controller=first, extra=[
        f"quorate.internal.listener=0.0.0.0:{free_port()}", "quorate.allow.insecure.listeners=true",
        "advertised.listeners=PLAINTEXT://stuck.invalid:9092"]).start()
    create(first, "followed", "--replica-assignment", "2:1")
    threads = eventually(lambda: re.findall(r"stuck lookup on (\S+)", first.log()), "no lookup")
    with batches.Connection(first.address) as connection:
        response = connection.call(batches.produce("own", batches.record_batch(), acks=-1))
    first.kill()
    second.kill()
    assert batches.produce_error(response) == 0
    assert set(threads) == {"resolver"}
