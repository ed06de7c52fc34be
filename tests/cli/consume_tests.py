"""`quorate consume` as a part of a pipeline."""
import subprocess

from harness.command import BINARY
from harness.fixture import create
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
