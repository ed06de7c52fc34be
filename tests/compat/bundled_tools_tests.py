"""The bundled kafka-acls and kafka-reassign-partitions print what Apache Kafka's own tools print.

Each script runs twice against one cluster, once with either tool, and restores the state that it
found. Exit codes and standard output must be equal. Only the exit code is compared after a failure,
where Java prints a stack trace, and ACL lines are sorted, because Java prints them in hash order.
"""

import json
import re
import subprocess

import pytest

from harness import toolchains
from harness.command import BINARY
from harness.quorate_peer import QuorateCluster
from harness.wait import eventually

SETTINGS = {"log.dirs": "{directory}/data,{directory}/second", "super.users": "User:ANONYMOUS",
            "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer"}
ALICE = "--allow-principal User:alice"
ACL_STEPS = [
    f"--add {ALICE} --operation Read --topic orders",
    f"--add {ALICE} --operation Read --operation DescribeConfigs --topic orders",
    f"--add {ALICE} --producer --idempotent --topic orders-2 --transactional-id pay",
    f"--add {ALICE} --consumer --topic ord --group bill --resource-pattern-type prefixed",
    "--add --deny-principal User:bob --deny-host 10.0.0.1 --deny-host 10.0.0.2 --topic *",
    "--add --topic orders",
    "--list",
    "--list --principal User:bob",
    f"--remove --force {ALICE} --operation Read --topic orders",
    "--list --topic orders --resource-pattern-type match",
    "--remove --force --topic orders --group billing --resource-pattern-type match",
    "--remove --force --cluster --topic orders-2 --transactional-id pay",
    "--list",
]


def output_of(command, cluster, line, text=None):
    done = subprocess.run([*command, *line.split(), "--bootstrap-server", cluster.addresses[0]],
                          input=text, capture_output=True, text=True, timeout=120)
    return f"exit {done.returncode}" if done.returncode else done.stdout


def acl_script(tool, cluster, binary):
    for line in ACL_STEPS:
        # The blank before the first entry of a resource goes with whichever comes first.
        yield line, sorted(output_of(tool, cluster, line).replace("\n \t", "\n \n\t").split("\n"))


def reassign_script(tool, cluster, binary):
    path = cluster.directory / "plan.json"
    ours = [binary, "kafka-reassign-partitions"]

    def step(line, replicas, topic="large", command=tool, **more):
        path.write_text(json.dumps({"version": 1, "partitions": [
            {"topic": topic, "partition": 0, "replicas": replicas, **more}]}))
        return f"{line} {topic} {replicas}", output_of(
            command, cluster, f"{line} --reassignment-json-file {path}")

    def wait_for(text, *plan, **more):
        eventually(lambda: text in step("--verify --preserve-throttles", *plan, command=ours,
                                        **more)[1], text, 60)

    first, second = ({"log_dirs": [str(cluster.nodes[0].directory / name)]}
                     for name in ("data", "second"))
    for topic in ("large", "empty"):
        step("--execute", [1], topic, ours, **first)
        wait_for("is completed.\nReassignment of replica " + f"{topic}-0-1 completed", [1], topic,
                 **first)
    path.write_text('{"version": 1, "topics": [{"topic": "large"}]}')
    yield "--generate", output_of(tool, cluster,
                                  f"--generate --topics-to-move-json-file {path} --broker-list 3")
    yield "--list nothing", output_of(tool, cluster, "--list")
    yield step("--execute --throttle 1024", [2])
    yield "the throttles", output_of([binary], cluster, "config list --output json")
    yield "--list", output_of(tool, cluster, "--list")
    yield step("--verify", [2])
    yield step("--execute", [3])
    line, text = step("--execute --additional --throttle 2048", [2])
    if tool != [cluster.directory / "kafka-reassign-partitions"]:
        # Only Kafka's rollback plan has the replica that is still being added.
        text, count = re.subn(r'\[2,1\],"log_dirs":\["[^"]*",', '[1],"log_dirs":[', text)
        assert count == 1, text
    yield line, text
    yield step("--cancel", [2])
    yield step("--verify --preserve-throttles", [2])
    yield step("--execute", [9])
    yield step("--execute --disallow-replication-factor-change", [1, 2])
    yield step("--execute --replica-alter-log-dirs-throttle 1024", [1], **second)
    wait_for("still in progress", [1], **second)
    yield step("--verify", [1], **second)
    yield step("--cancel", [1], **second)
    yield step("--execute", [1, 3], "empty")
    wait_for("is completed", [1, 3], "empty")
    yield step("--verify", [1, 3], "empty")
    yield "no throttles", output_of([binary], cluster, "config list --output json")


@pytest.mark.slow
@pytest.mark.parametrize(("name", "main_class", "script"), [
    ("kafka-acls", "AclCommand", acl_script),
    ("kafka-reassign-partitions", "reassign.ReassignPartitionsCommand", reassign_script)],
    ids=["acls", "reassign"])
def test_a_bundled_tool_prints_what_kafkas_does(name, main_class, script):
    java = toolchains.Java.find().command("org.apache.kafka.tools." + main_class)
    with QuorateCluster(BINARY, 3, extra=SETTINGS) as cluster:
        for topic in ("large", "empty"):
            output_of([BINARY], cluster, f"topic create {topic} --replica-assignment 1")
        assert output_of([BINARY], cluster, "produce large", ("x" * 999 + "\n") * 30_000) == ""
        link = cluster.directory / name
        link.symlink_to(BINARY)
        assert list(script(java, cluster, BINARY)) == list(script([link], cluster, BINARY))
