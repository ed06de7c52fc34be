"""`quorate consume` as a part of a pipeline."""
import subprocess

from harness.command import BINARY
from harness.fixture import Producer, consume_lines, create, produce_lines
from harness.wait import eventually


def test_consume_writes_its_output_while_records_keep_trickling_in(fixture, tmp_path):
    node = fixture.node().start()
    create(node, "t")
    at, rows = ("--bootstrap-server", node.address), tmp_path / "rows"
    consume = [BINARY, "consume", "t", "--from-beginning", *at]
    with (rows.open("w") as output,
          subprocess.Popen([BINARY, "produce", "t", *at], stdin=subprocess.PIPE, bufsize=0) as feed,
          subprocess.Popen(consume, stdout=output) as consumer):
        def has_written():
            feed.stdin.write(b"x\n")
            return rows.stat().st_size > 0

        try:
            eventually(has_written, "the output is held back", seconds=10, pause=0.02)
        finally:
            consumer.terminate()


def test_consume_exits_at_the_end_of_a_topic_that_keeps_growing(fixture):
    node = fixture.node().start()
    create(node, "load", "-p", "1")
    before = [str(number) for number in range(1000)]
    produce_lines(node, "load", before)
    producer = Producer(1000, "--bootstrap-server", node.address)
    try:
        assert consume_lines(node, "load")[:1000] == before
    finally:
        producer.stop()
