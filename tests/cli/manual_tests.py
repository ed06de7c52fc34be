"""Runs the recovery procedures of docs/recovery.md, with the commands that stand there."""
import os
import pathlib
import re
import shutil
import subprocess

from cli.support.recovery import metadata_of, voters, with_node_1_behind, write
from harness.brokers import Brokers
from harness.command import BINARY, ROOT
from harness.fixture import CLUSTER
from harness.wait import check, eventually


def blocks_of(heading):
    """The `bash` blocks of a section, each as a list of lines."""
    manual = pathlib.Path(ROOT, "docs/recovery.md").read_text()
    section = manual.split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return [[line.strip() for line in block.strip().splitlines()]
            for block in re.findall(r"```bash\n(.*?)```", section, re.DOTALL)]


def type_on(cluster, node, block):
    """Runs a block in the node's directory, with the test's cluster id and its own /var/lib."""
    for line in block:
        if line.split("#")[0].strip() == "quorate server server.properties":
            node.start(wait=False)
            eventually(lambda: node.node_id in cluster.up(), "the node does not join")
            continue
        line = line.replace("$CLUSTER_ID", CLUSTER).replace("/var/lib", node.directory)
        done = subprocess.run(["bash", "-ec", f'quorate() {{ "$0" "$@"; }}; {line}',
                               os.path.abspath(BINARY)],
                              cwd=node.directory, capture_output=True, text=True, timeout=60,
                              env={**os.environ, "QUORATE_BOOTSTRAP_SERVER": cluster.servers})
        check(done.returncode == 0, f"{line}: {done.stdout}{done.stderr}")


def test_the_manual_replaces_a_lost_disk(fixture):
    cluster = Brokers(fixture, "metadata.log.dir={directory}/metadata")
    cluster.run("topic", "create", "t", "--replica-assignment", "1:2:3")
    write(cluster, "t", range(1000))
    cluster.nodes[1].stop()
    shutil.rmtree(cluster.nodes[1].data)
    [block] = blocks_of("Replace a lost disk or node")
    type_on(cluster, cluster.nodes[1], block)
    cluster.wait_whole()
    cluster.nodes[2].stop()
    eventually(lambda: cluster.partitions("t")[0]["leader"] == 1, "the new disk does not lead")
    check(cluster.numbers("t") == list(range(1000)), "records are missing")


def test_the_manual_rescues_a_lost_quorum(fixture):
    cluster = with_node_1_behind(fixture)
    first, second, third, broker = cluster.nodes.values()
    copy = pathlib.Path(first.directory, "copy-of-4")
    shutil.copytree(pathlib.Path(metadata_of(broker), "__cluster_metadata-0"),
                    copy / "__cluster_metadata-0")
    shutil.copy(pathlib.Path(metadata_of(broker), "meta.properties"), copy)
    rescuing, joining, resuming = blocks_of("Rescue the quorum")
    type_on(cluster, first, rescuing)
    for node in (second, third):
        type_on(cluster, node, joining)
    cluster.wait_whole()
    check("paused" in cluster.run("why"), "cleanup is not paused")
    type_on(cluster, first, resuming)
    eventually(lambda: "paused" not in cluster.run("why"), "cleanup stays paused")
    check(voters(cluster) == [1, 2, 3], "not all controllers vote")
    check(cluster.numbers("load") == list(range(2000)), "records of load are missing")
    check(cluster.numbers("later") == list(range(100)), "records of later are missing")


def test_the_manual_restores_a_backup(fixture):
    cluster = Brokers(fixture, "log.dirs={directory}/quorate/data")
    cluster.run("topic", "create", "t", "-p", "3")
    backing_up, restoring = blocks_of("Backup and restore")
    for block, numbers in ((backing_up, range(1000)), (restoring, range(5000, 5100))):
        write(cluster, "t", numbers)
        for node in cluster.nodes.values():
            node.process.terminate()
        for node in cluster.nodes.values():
            node.process.wait(60)
            type_on(cluster, node, block)
        for node in cluster.nodes.values():
            node.start(wait=False)
        cluster.wait_whole()
    write(cluster, "t", range(1000, 1500))
    check(cluster.numbers("t") == list(range(1500)), "these are not the backup's and the new ones")
