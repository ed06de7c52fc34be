"""A result that lacks something says so, and undoing one operation leaves others alone."""
import json
import pathlib
import re

from cli.support.requests import AUTHORIZER
from harness.brokers import Brokers
from harness.command import quorate
from harness.fixture import produce_lines
from harness.wait import check, eventually

# The output is the same as with all brokers up.
COMPLETE = ("topic list --deleted", "topic offsets safe", "cluster id", "user list", "acl list",
            "config describe --topic lone", "metadata cat configs", "metadata blame acl",
            "quota list",
            "kafka-acls --list", "kafka-reassign-partitions --list", "group validate-regex a.*")
# The output comes from the metadata or from one broker, and shows the present state.
CURRENT = {"topic list": "lone", "topic elect --unclean --dry-run": "lone/0",
           "topic describe lone": r"none|-1", "cluster info": r"3 .*fenced",
           "quorum status": r"\n3 ", "metadata log": "broker 3", "metadata diff 0": "brokers/3",
           "metadata state": "lone", "metadata snapshots": "",
           "kafka-cluster list-endpoints --include-fenced-brokers": r"\n3 .* fenced"}
# The output names the broker; with the exit code.
PARTIAL = {"topic offsets": 5, "topic offsets lone --time latest": 5, "group list": 5,
           "group describe --all-groups": 5, "transaction list": 5, "config list": 5,
           "why disk": 5, "why client nobody": 5, "why topic safe": 5, "top -n 1 --every 1": 5,
           "acl suggest": 5, "acl remove alice --dry-run": 5, "user disconnect alice --dry-run": 5,
           "metadata blame safe": 5, "topic delete lone --dry-run": 5, "rebalance --plan": 5,
           "rebalance --disks --plan": 5, "topic alter lone -c retention.ms=1000 --dry-run": 5,
           "why": 4, "why topic lone": 4, "doctor": 4, "security status": 4, "upgrade check": 4,
           "metadata check": 5, "cluster api-versions": 5,
           "consume lone --from-beginning --idle-ms 1000": 5,
           "topic trim lone --before latest --yes": 3,
           "why group b": 4, "group describe b": 3, "transaction describe b": 3,
           "config describe --broker 3": 1, "consume lone --from-beginning -e --timeout-ms 2000": 3}
# These change the cluster, or need none. The shell has the same code as cat and log.
# Tokens need authentication: token_tests.py lists them while a broker is down.
# The schema registry needs a cluster of its own: see the next test.
# tests/backup takes a backup while a broker is down.
OTHERS = (r"quickstart|server|format|storage|ready|produce|broker|log|chaos|simulate|"
          r"help|version|completion|"
          r"config (set|unset|check|print)|topic (create|trim|restore)|group (reset|delete)|"
          r"cluster (up|down|list|init)|upgrade (finish|turn)|transaction abort|"
          r"metadata (undo|shell)|kubernetes|"
          r"quorum (add|remove|upgrade|rescue|rejoin)|security init|user (set|delete)|acl add|"
          r"kafka-(dump-log|features|metadata)|"
          r"kafka-cluster unregister|quota (set|unset)|token|backup|schema")


def test_each_read_only_command_is_complete_or_names_the_broker_that_is_down(fixture):
    reference = (pathlib.Path(__file__).parents[2] / "docs/commands.md").read_text()
    for name in re.findall(r"^#+ quorate (.+)", reference, re.M):
        check(re.match(OTHERS, name) or any(line.startswith(name) for line in
                                            (*COMPLETE, *CURRENT, *PARTIAL)), f"{name} is untested")
    cluster = Brokers(fixture, *AUTHORIZER)
    # The key "a" belongs to partition 1, and "b" to partition 0.
    for topic, replicas in (("safe", "1:2"), ("lone", "3,1"), ("__consumer_offsets", "3,1"),
                            ("__transaction_state", "3,1")):
        cluster.run("topic", "create", topic, "--replica-assignment", replicas,
                    "-c", "min.insync.replicas=1")
    cluster.run("acl", "add", "alice", "read", "--topic", "lone")
    produce_lines(cluster.nodes[1], "lone", "123")
    for group in "ab":
        eventually(lambda g=group: cluster.run("group", "reset", g, "--topic", "lone",
                                               "--to-earliest", "--yes"), "no group")

    def run(line):
        code, out, err = quorate(*line.split(), "--bootstrap-server", cluster.nodes[1].address)
        return code, re.sub(r"now, after offset.*", "", out + err)

    before = {line: run(line) for line in COMPLETE}
    cluster.nodes[3].kill()
    eventually(lambda: run("why topic lone")[0] == 4 and 3 not in cluster.up(), "not fenced")
    wrong = {line: got for line in COMPLETE if (got := run(line)) != (0, before[line][1])}
    for line, shown in CURRENT.items():
        code, text = run(line)
        if code != 0 or not re.search(shown, text):
            wrong[line] = code, text[-500:]
    for line, expected in PARTIAL.items():
        code, text = run(line)
        if code != expected or not re.search(r"(broker|voter) 3|\n3 .* is down", text):
            wrong[line] = code, text[-500:]
    check(not wrong, wrong)
    check("quorate why" in run("topic trim lone --before latest --yes")[1], "no diagnosis")
    listed = cluster.ask("group", "list")
    check(len(listed["groups"]) == 1 and "broker 3" in listed["missing"][0], listed)
    tool = pathlib.Path(fixture.directory, "kafka-get-offsets")
    tool.symlink_to(pathlib.Path(cluster.binary).resolve())
    code, _, err = quorate("--topic", "lone", "--bootstrap-server", cluster.nodes[1].address,
                           binary=str(tool))
    check(code == 0 and "broker 3" in err, f"{code}: {err}")


def test_schema_commands_are_complete_while_the_registrys_first_leader_is_down(fixture):
    cluster = Brokers(fixture)
    cluster.run("schema", "claim", "--yes")
    schema = pathlib.Path(fixture.directory, "id.avsc")
    schema.write_text('"long"')
    cluster.run("schema", "add", "t-value", str(schema))
    lines = [("list",), ("show", "t-value"), ("check", "t-value", str(schema)),
             ("compatibility", "t-value")]
    before = [cluster.run("schema", *line) for line in lines]
    leader = cluster.partitions("_schemas")[0]["leader"]
    cluster.nodes[leader].kill()
    assert [cluster.run("schema", *line) for line in lines] == before


def test_cancelling_leaves_the_drain_of_another_broker_alone(fixture):
    cluster = Brokers(fixture)
    cluster.add(4)
    cluster.run("topic", "create", "t", "--replica-assignment", "3:4")
    produce_lines(cluster.nodes[1], "t", ["x" * 999] * 8000)
    for broker in "43":
        cluster.run("broker", "drain", broker, "--speed", "10kB", "--no-wait")
    for line in ("broker undrain 3", "broker undrain 3", "rebalance --cancel"):
        check("drain of broker 4 continues" in cluster.run(*line.split()), line)
        eventually(lambda: re.search(r"removing replicas 4$", cluster.run("topic", "describe", "t"),
                                     re.M), f"after {line}")
    check("throttled to 10" in cluster.run("why"), "the drain lost its speed")
    cluster.run("broker", "drain", "4", "--speed", "unlimited")
    replicas = cluster.partitions("t")[0]["replicas"]
    check(len(replicas) == 2 and 3 in replicas and 4 not in replicas, replicas)


def test_changes_print_json_when_asked_to(fixture):
    node = fixture.node(extra=AUTHORIZER).start()
    for line, field in (("topic create t", "schema"), ("topic delete t --dry-run", "dry_run"),
                        ("topic delete t --yes", "kept_until_ms"), ("topic restore t", "name"),
                        ("acl add a read --topic t", "added"), ("acl remove a", "removed")):
        _, out, err = quorate(*line.split(), "-o", "json", "--bootstrap-server", node.address)
        check(json.loads(out)[field], f"{line}: {out}{err}")
