"""Kafka's own kafka-metadata-quorum changes the voters of a quorum of two."""
import os
import re
import subprocess

import pytest

from harness.toolchains import Java

QUORUM = "org.apache.kafka.tools.MetadataQuorumCommand"


@pytest.mark.slow
def test_kafkas_tool_changes_the_voters(fixture):
    one = fixture.node("1", first_voters="--standalone").start()
    two = fixture.node("2", node_id=2, peers=[one], first_voters="--no-initial-controllers").start()
    with open(os.path.join(two.data, "meta.properties")) as f:
        directory_id = re.search(r"^directory\.id=(.*)$", f.read(), re.MULTILINE).group(1)
    remove = ("remove-controller", "--controller-id", "2", "--controller-directory-id",
              directory_id)
    # (arguments, exit code, what it has to say)
    steps = [
        (("--command-config", two.config, "add-controller"), 0, "Added controller 2"),
        (("describe", "--status"), 0, f'"id": 2, "directoryId": "{directory_id}", '
                                      f'"endpoints": ["CONTROLLER://{two.controller_address}"]'),
        (("--command-config", two.config, "add-controller"), 1, "DuplicateVoterException"),
        ((*remove, "--unregister"), 0, "Removed"),
        (("describe", "--status"), 0, 'CurrentObservers:       [{"id": 2'),
        (remove, 1, "VoterNotFoundException"),
    ]
    for arguments, code, expected in steps:
        done = subprocess.run(
            Java.find().command(QUORUM, "--bootstrap-server", one.address, *arguments),
            capture_output=True, text=True, timeout=60)
        assert done.returncode == code and expected in done.stdout + done.stderr, done


@pytest.mark.slow
def test_kafkas_tool_describes_the_quorum_at_a_controller(fixture):
    one = fixture.node("1", first_voters="--standalone").start()
    two = fixture.node("2", node_id=2, peers=[one], first_voters="--no-initial-controllers").start()
    for node in one, two:
        done = subprocess.run(
            Java.find().command(QUORUM, "--bootstrap-controller", node.controller_address,
                                "describe", "--status"), capture_output=True, text=True, timeout=60)
        assert re.search(r"LeaderId: +1\n", done.stdout), done
