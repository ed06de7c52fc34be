"""Incidents in which the controllers of Quorate or Apache Kafka do not start or do not agree, and
an operator who follows the steps of `quorate metadata check`.

Each incident takes a Quorum that was never started, leaves it stopped, and returns the kind of the
finding that names its cause.
"""
import json
import re
import shlex
import shutil
import subprocess

from harness import toolchains
from harness.cluster import new_cluster_id
from harness.command import BINARY, quorate
from harness.kafka_peer import KafkaCluster
from harness.quorate_peer import QuorateCluster
from harness.wait import check, eventually

KAFKA_TOOLS = {"kafka-storage.sh": "kafka.tools.StorageTool",
               "kafka-metadata-quorum.sh": "org.apache.kafka.tools.MetadataQuorumCommand"}
SETTINGS = {"broker.session.timeout.ms": 3000, "broker.heartbeat.interval.ms": 500}
SNAPSHOTS = {"metadata.log.max.record.bytes.between.snapshots": 2000}
ALL = (1, 2, 3)
WAIT_S = 90


class Quorum:
    """Three combined nodes of `product`: "quorate", or a version of Apache Kafka."""

    def __init__(self, product):
        self.is_kafka = product != "quorate"
        self.java = toolchains.Java.find(product) if self.is_kafka else None
        self.cluster = (KafkaCluster(3, product, extra=SETTINGS) if self.is_kafka
                        else QuorateCluster(BINARY, 3, extra=SETTINGS))
        self.nodes = {node.node_id: node for node in self.cluster.nodes}
        self.topics = set()  # that a recovery has to keep
        self.is_dynamic = False

    def __enter__(self):
        return self

    def __exit__(self, *unused):
        self.cluster.close(0)

    def log(self, number):
        return self.nodes[number].data_dir / "__cluster_metadata-0"

    def configure(self, number, settings=None, peers=ALL):
        node = self.nodes[number]
        values = self.cluster.properties(node) | (settings or {})
        values["advertised.listeners"] = values["listeners"]
        if self.is_dynamic:
            del values["controller.quorum.voters"]
            values["controller.quorum.bootstrap.servers"] = ",".join(
                self.nodes[peer].controller_address for peer in peers)
        node.properties_file.write_text("".join(f"{k}={v}\n" for k, v in values.items()))

    def run(self, words, number=1):
        """Runs a command in the directory of a node's server.properties."""
        argv = (self.java.command(KAFKA_TOOLS[words[0]], *words[1:]) if words[0] in KAFKA_TOOLS
                else [BINARY if words[0] == "quorate" else words[0], *words[1:]])
        done = subprocess.run(argv, cwd=self.nodes[number].directory, check=False, text=True,
                              capture_output=True, timeout=WAIT_S,
                              env=self.cluster.environment() | {"QUORATE_BOOTSTRAP_SERVER":
                                                                self.cluster.bootstrap})
        return check(done.returncode == 0, f"{shlex.join(words)}: {done.stderr or done.stdout}")

    def format(self, number, *flags, cluster_id=None):
        self.run(["kafka-storage.sh" if self.is_kafka else "quorate", "format", "--cluster-id",
                  cluster_id or self.cluster.cluster_id, "--config", "server.properties", *flags],
                 number)

    def create(self, settings=None, is_dynamic=False):
        """Formats and starts a healthy cluster with one topic."""
        self.is_dynamic = is_dynamic
        voters = ",".join(f"{number}@{node.controller_address}:{new_cluster_id()}"
                          for number, node in self.nodes.items())
        for number in ALL:
            self.configure(number, settings)
            self.format(number, *(["--initial-controllers", voters] if is_dynamic else []))
        self.start(*ALL)
        self.await_brokers(*ALL)
        self.add_topic("first", *ALL)

    def start(self, *numbers):
        for node in (self.nodes[number] for number in numbers):
            if node.process is None or node.process.poll() is not None:
                self.cluster.launch_node(node)

    def kill(self, *numbers):
        running = [self.nodes[number].process for number in numbers if self.nodes[number].process]
        for process in running:
            process.kill()
        for process in running:
            process.wait()

    def await_brokers(self, *numbers):
        def are_up():
            for number in numbers:
                assert self.nodes[number].process.poll() is None, self.nodes[number].log_tail(30)
            return all(self.nodes[number].live_brokers() >= set(numbers) for number in numbers)
        eventually(are_up, f"brokers {numbers} are not up", WAIT_S, pause=0.5)

    def topics_on(self, number):
        code, out, err = quorate("topic", "list", "-o", "json", "--bootstrap-server",
                                 self.nodes[number].address, "--timeout-ms", "3000")
        check(code in (0, 5), err)
        return {topic["name"] for topic in json.loads(out)["topics"]}

    def add_topic(self, name, *numbers, partitions=3, is_kept=True):
        """Creates it on the running nodes `numbers`, and waits until each of them has it."""
        def exists():
            quorate("topic", "create", name, "-p", str(partitions), "-r", str(len(numbers)),
                    "--bootstrap-server", self.nodes[numbers[0]].address, "--timeout-ms", "5000")
            return all(name in self.topics_on(number) for number in numbers)
        eventually(exists, f"topic {name} is not created", WAIT_S, pause=0.3)
        if is_kept:
            self.topics.add(name)

    def back_up(self, number):
        data = self.nodes[number].data_dir
        subprocess.run(["cp", "-a", data, data.with_name("backup")], check=True)

    def restore(self, number):
        data = self.nodes[number].data_dir
        shutil.rmtree(data)
        data.with_name("backup").rename(data)

    def wipe(self, number):
        shutil.rmtree(self.nodes[number].data_dir)
        self.nodes[number].data_dir.mkdir()

    def check(self, *sources):
        """Returns the exit code and the JSON of `metadata check`, by default on all directories."""
        sources = [str(one) for one in sources or (node.data for node in self.nodes.values())]
        print(quorate("metadata", "check", *sources)[1])
        code, out, err = quorate("metadata", "check", *sources, "-o", "json")
        assert out, err
        return code, json.loads(out)

    def await_leader(self, numbers):
        def has_leader():
            _, out, _ = quorate("metadata", "check", "-o", "json", "--timeout-ms", "4000",
                                *(self.nodes[number].controller_address for number in numbers))
            nodes = json.loads(out)["nodes"] if out else []
            return next((one["node"] for one in nodes if one["leader"] == one["node"]), None)
        return eventually(has_leader, "no leader is elected", WAIT_S, pause=0.5)

    def follow(self, steps):
        """Does what the steps say, as a person would. A step that it cannot read fails the test."""
        for step in steps:
            text = step["text"]
            numbers = [int(one) for one in re.findall(r"\b[1-3]\b", text)] or ALL
            if step["command"]:
                assert shlex.split(text, comments=True) == step["command"]
                eventually(lambda step=step: self.run(step["command"], step["node"] or 1), text,
                           WAIT_S if re.search("once|quorum", text) else 0, pause=1)
            elif text.startswith("stop "):
                self.kill(*numbers)
            elif text.startswith("start "):
                self.start(*numbers)
                if "wait until a leader" in text:
                    self.await_leader(numbers)
                elif "wait until they listen" in text:
                    eventually(lambda numbers=numbers: self.check(
                        *(self.nodes[number].controller_address for number in numbers)), text)
            elif setting := re.search(r"set (controller.quorum.bootstrap.servers=\S+)", text):
                with self.nodes[step["node"]].properties_file.open("a") as file:
                    file.write(setting[1] + "\n")
            else:
                assert text.startswith("look for a more complete copy"), text

    def check_recovered(self):
        """All brokers serve the topics and a new one, and the copies pass while the nodes run."""
        self.await_brokers(*ALL)
        self.add_topic("afterwards", *ALL)
        for number in ALL:
            assert self.topics_on(number) >= self.topics

        def passes():
            code, report = self.check()
            return check(code == 0 and all(node["voter"] for node in report["nodes"]), report)
        eventually(passes, "the check still fails", 30, pause=1)


def flip_middle(path):
    contents = bytearray(path.read_bytes())
    contents[len(contents) // 2] ^= 0xff
    path.write_bytes(contents)


def snapshots(quorum, number):
    return sorted(one for one in quorum.log(number).glob("*.checkpoint")
                  if not one.name.startswith("0" * 20))


def grow(quorum, is_enough):
    """Adds topics until `is_enough` holds for each node."""
    def grown():
        quorum.add_topic(f"topic-{len(quorum.topics)}", *ALL, partitions=8)
        return all(map(is_enough, ALL))
    eventually(grown, "the log does not grow", WAIT_S)


def different_cluster_ids(quorum):
    for number in ALL:
        quorum.configure(number)
        quorum.format(number, cluster_id=new_cluster_id() if number == 3 else None)
    quorum.start(1, 2)
    quorum.await_brokers(1, 2)
    quorum.add_topic("first", 1, 2)
    quorum.kill(*ALL)
    return "cluster-id-mismatch"


def standalone_quorums(quorum):
    quorum.is_dynamic = True
    for number in ALL:
        quorum.configure(number, peers=[number])
        quorum.format(number, "--standalone")
    quorum.start(*ALL)
    for number in ALL:
        quorum.await_brokers(number)
    quorum.add_topic("first", 2)
    quorum.kill(*ALL)
    return "quorum-split"


def wiped_voter(quorum):
    quorum.create()
    quorum.kill(*ALL)
    quorum.wipe(3)
    return "voter-wiped"


def reformatted_dynamic_voter(quorum):
    quorum.create(is_dynamic=True)
    quorum.kill(*ALL)
    quorum.wipe(3)
    quorum.format(3, "--no-initial-controllers")
    return "voter-wiped"


def wiped_majority(quorum, is_dynamic=False):
    quorum.create(is_dynamic=is_dynamic)
    survivor = quorum.await_leader(ALL) % 3 + 1
    quorum.kill(*ALL)
    for number in set(ALL) - {survivor}:
        quorum.wipe(number)
    return "voter-wiped"


def wiped_dynamic_majority(quorum):
    return wiped_majority(quorum, is_dynamic=True)


def reverted_voter(quorum):
    quorum.create()
    quorum.kill(3)
    quorum.back_up(3)
    quorum.start(3)
    quorum.await_brokers(*ALL)
    quorum.add_topic("second", *ALL)
    quorum.kill(*ALL)
    quorum.restore(3)
    return "voter-reverted"


def fork(quorum):
    """Node 1 commits a topic with node 2, is reverted, and commits another one with node 3."""
    quorum.create()
    quorum.kill(*ALL)
    quorum.back_up(1)
    quorum.start(1, 2)
    quorum.await_brokers(1, 2)
    quorum.add_topic("lost", 1, 2, is_kept=False)
    quorum.kill(1, 2)
    quorum.restore(1)
    quorum.start(1, 3)
    quorum.await_brokers(1, 3)
    quorum.add_topic("later", 1, 3)
    quorum.kill(1, 3)
    return "metadata-forked"


def missing_segment(quorum):
    # Quorate begins a segment with each snapshot, so a later one covers the gap.
    quorum.create({"metadata.log.segment.ms": 1000} if quorum.is_kafka else SNAPSHOTS)
    grow(quorum, lambda number: len(list(quorum.log(number).glob("*.log"))) >= 3)
    quorum.kill(*ALL)
    sorted(quorum.log(2).glob("*.log"))[1].unlink()
    return "metadata-segment-missing"


def missing_last_segment(quorum):
    quorum.create()
    quorum.kill(*ALL)
    max(quorum.log(2).glob("*.log")).unlink()
    return "metadata-segment-missing"


def corrupt_snapshot(quorum):
    quorum.create(SNAPSHOTS)
    grow(quorum, lambda number: snapshots(quorum, number))
    quorum.kill(*ALL)
    flip_middle(snapshots(quorum, 1)[-1])
    return "metadata-snapshot-corrupt"


def corrupt_batch_everywhere(quorum):
    """The same batch is corrupt in all copies, so only the records before it can be kept."""
    quorum.create()
    quorum.add_topic("doomed", *ALL, is_kept=False)
    quorum.add_topic("doomed-too", *ALL, is_kept=False)
    quorum.kill(*ALL)
    for number in ALL:
        segment = max(quorum.log(number).glob("*.log"))
        segment.write_bytes(segment.read_bytes().replace(b"doomed", b"dOomed", 1))
    return "metadata-segment-corrupt"


def emptied_quorum_state(quorum):
    quorum.create()
    leader = quorum.await_leader(ALL)
    quorum.kill(*ALL)
    (quorum.log(leader) / "quorum-state").write_bytes(b"")
    return "quorum-state-unusable"


INCIDENTS = [different_cluster_ids, standalone_quorums, wiped_voter, reverted_voter, fork,
             missing_segment, corrupt_snapshot, reformatted_dynamic_voter, wiped_majority,
             wiped_dynamic_majority, missing_last_segment, corrupt_batch_everywhere,
             emptied_quorum_state]


def recover_from(product, incident):
    """The check names the cause and only that, and its steps bring the cluster back."""
    with Quorum(product) as quorum:
        kind = incident(quorum)
        code, report = quorum.check()
        assert (code, {finding["kind"] for finding in report["findings"]}) == (4, {kind})
        quorum.follow(report["steps"])
        quorum.check_recovered()


def compare_running_controllers(product):
    """Another cluster id and separate quorums show without any file."""
    with Quorum(product) as quorum:
        different_cluster_ids(quorum)
        # As a broker, the foreign node would exit when the active controller rejects it.
        quorum.configure(3, {"process.roles": "controller",
                             "listeners": f"CONTROLLER://{quorum.nodes[3].controller_address}"})
        for incident, kind in ((None, "cluster-id-mismatch"), (standalone_quorums, "quorum-split")):
            if incident:
                for number in ALL:
                    quorum.wipe(number)
                incident(quorum)
            quorum.start(*ALL)

            def is_named(kind=kind):
                _, out, err = quorate("metadata", "check", "-o", "json", *(
                    node.controller_address for node in quorum.nodes.values()))
                found = {one["kind"] for one in json.loads(out)["findings"]} if out else err
                return check(found == {kind}, out or err)
            eventually(is_named, kind, WAIT_S, pause=0.5)
            quorum.kill(*ALL)


def why_without_a_leader(product):
    """Each controller has a cluster id of its own, so they run and never elect a leader."""
    with Quorum(product) as quorum:
        for number in ALL:
            quorum.configure(number)
            quorum.format(number, cluster_id=new_cluster_id())
        quorum.start(*ALL)

        def is_explained():
            code, out, err = quorate("why", "-c", quorum.nodes[1].properties_file, "-o", "json")
            found = {one["kind"]: one for one in json.loads(out)["findings"]} if out else {}
            return check(code == 4 and "no-controller" in found, out + err) and found
        found = eventually(is_explained, "why does not find the missing leader", WAIT_S, pause=0.5)
        print(found)
        assert "cluster-id-mismatch" in found
        assert "start the controllers" not in found["no-controller"]["next"]


def check_healthy_copies(product):
    """They pass while they are written, with one that lags, and from archives."""
    with Quorum(product) as quorum:
        quorum.create(SNAPSHOTS)
        assert quorum.check()[0] == 0
        code, report = quorum.check(*(node.controller_address for node in quorum.nodes.values()))
        assert (code, report["findings"], len(report["nodes"])) == (5, [], 3)
        code, report = quorum.check(quorum.nodes[1].address)
        assert (code, report["findings"], len(report["nodes"])) == (5 * quorum.is_kafka, [], 3)
        quorum.kill(3)
        for number in range(4):
            quorum.add_topic(f"topic-{number}", 1, 2, partitions=20)
        quorum.kill(1, 2)
        archives = [quorum.cluster.directory / name for name in ("1.tar", "2.tar.gz", "3.tgz")]
        for node, archive in zip(quorum.nodes.values(), archives, strict=True):
            subprocess.run(["tar", "-caSf", archive, "-C", node.directory, "data"], check=True)
        for sources in ([], archives, [quorum.cluster.directory]):
            code, report = quorum.check(*sources)
            assert (code, [node["state"] for node in report["nodes"]]) == (0, ["intact"] * 3)
            assert report["nodes"][2]["lag"] > 80
