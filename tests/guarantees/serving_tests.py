"""A running broker's segment is corrupted, and consumers that check no CRCs get intact records."""
import os
import subprocess
import time

from backup.stock_client import Client
from guarantees.faults import batches
from guarantees.ledger import TIMEOUT, segments
from guarantees.racks import RackBrokers
from harness.wait import check, eventually

TRUSTED_S = 5  # A broker sends bytes unchecked for this long after it has validated them.
VALUES = [f"amount={1000 + number}" for number in range(30)]


def start_with_records(fixture):
    """Returns a cluster whose three batches are too old to be sent unchecked."""
    cluster = RackBrokers(fixture)
    cluster.run("topic", "create", "t", "--replica-assignment", "1:2:3")
    producer = Client(cluster.servers).producer({"enable.idempotence": True, "linger.ms": 1000})
    for number, value in enumerate(VALUES, 1):
        producer.produce("t", value)
        check(number % 10 or producer.flush(TIMEOUT) == 0, "writes are not acknowledged")
    time.sleep(TRUSTED_S + 1)  # The age is the condition.
    return cluster


def overwrite(segment, position, replacement):
    with segment.open("r+b") as file:
        os.pwrite(file.fileno(), replacement, position)


def check_served_and_repaired(cluster, number):
    """kcat is a process of its own, because librdkafka aborts at a zeroed header."""
    done = subprocess.run(["kcat", "-Cq", "-t", "t", "-c", str(len(VALUES)), "-b", cluster.servers,
                           "-X", f"client.rack={number}", "-X", "check.crcs=false"],
                          capture_output=True, text=True, errors="replace", timeout=TIMEOUT)
    assert (done.returncode, done.stdout.split()) == (0, VALUES), done.stderr

    def stored(node):
        try:
            return b"".join(path.read_bytes() for path in segments(node, "t")).rstrip(b"\0")
        except FileNotFoundError:  # The repair has just moved it.
            return None

    eventually(lambda: stored(cluster.nodes[number]) == stored(cluster.nodes[3])
               and len(cluster.partitions("t")[0]["isr"]) == 3, "there is no repair", TIMEOUT)


def test_a_follower_serves_no_flipped_bit(fixture):
    cluster = start_with_records(fixture)
    (segment,) = segments(cluster.nodes[2], "t")
    overwrite(segment, segment.read_bytes().index(b"amount=1015"), b"amount=9015")
    check_served_and_repaired(cluster, 2)


def test_a_leader_serves_no_zeroed_header(fixture):
    cluster = start_with_records(fixture)
    (segment,) = segments(cluster.nodes[1], "t")
    _, position = list(batches(segment))[1]
    overwrite(segment, position, bytes(61))
    check_served_and_repaired(cluster, 1)
