"""The faults of a run, and their order. Each ends with all three nodes running.

The seed determines the kinds, the nodes and the durations. The timing of the processes, and so the
exact contents of the logs, differs between runs. A `sleep` here is the duration of a fault.
"""
import contextlib
import itertools
import json
import os
import pathlib
import random
import time

from guarantees.random_faults.machines import HEADER_BYTES, TIMEOUT, Machines
from guarantees.random_faults.workload import PARTITIONS, PRODUCERS, ROLES, Workload
from harness import wal
from harness.keyed_load import KeyedLoad
from harness.wait import check, eventually

NODES = (1, 2, 3)
LASTING, RECREATED = "lasting", "recreated"  # topics
DURABILITIES = ("flush-before-ack", "os")  # Both guarantee the same, as power cuts spare `os`.


class Schedule:
    """`interval_ms` is the average pause of a producer."""

    def __init__(self, machines: Machines, processes, seed, interval_ms):
        self.machines, self.cluster, self.processes = machines, machines.cluster, processes
        self.seed, self.interval_ms, self.random = seed, interval_ms, random.Random(seed)
        self.workloads = {}  # the current one of each topic
        self.replicas = {}  # by topic and partition; the preferred leader is first
        self.durabilities = {}  # by topic
        self.keyed = KeyedLoad(self.cluster.servers, interval=interval_ms / 1000)
        self.histories = []  # of all workloads so far
        self.fault_count, self.began = 0, time.monotonic()

    def run(self, seconds):
        """Injects the faults in rounds. The first round is always completed."""
        self.create(LASTING, list(itertools.product(self.processes, ROLES)), DURABILITIES[0])
        self.create(RECREATED, self.some_clients(), DURABILITIES[1])
        self.settle()
        self.machines.copy_disk()
        faults = [self.crash, self.crash_before_acknowledging, self.shut_down, self.pause,
                  self.wipe_disk, self.revert_disk, self.flip_bits, self.zero_headers,
                  self.reassign, self.trim, self.recreate, self.cut_power]
        while self.fault_count < len(faults) or time.monotonic() - self.began < seconds:
            if self.fault_count % len(faults) == 0:
                self.random.shuffle(faults)
            fault = faults[self.fault_count % len(faults)]
            self.fault_count += 1
            self.note(fault.__name__)
            # The keyed load moves the small appends of all topics to the write-ahead log.
            is_keyed = fault == self.cut_power or self.random.random() < 0.5
            with self.keyed.running() if is_keyed else contextlib.nullcontext():
                if is_keyed:
                    self.note("  with keyed load")
                    self.keyed.await_wal(*self.machines.nodes.values(), bursts=1)
                fault()
                self.settle()
        self.note("final checks")
        for workload in self.workloads.values():
            workload.finish()
        self.keyed.check_exactly_once()

    def note(self, *words):
        print(f"{time.strftime('%T')} {time.monotonic() - self.began:6.1f} s", *words, flush=True)

    def settle(self):
        """Waits until the cluster has recovered and every client has made progress."""
        self.await_progress(*ROLES)
        self.machines.await_recovery()

    def await_progress(self, *roles):
        for workload, since in [(one, one.progress(*roles)) for one in self.workloads.values()]:
            workload.await_progress(since)

    def some_nodes(self, least, among=NODES):
        return self.random.sample(among, self.random.randint(least, len(among)))

    def some_clients(self):
        return [(self.random.choice(sorted(self.processes)), role) for role in ROLES]

    def kill(self, numbers):
        self.note("  kill", *numbers)
        self.machines.kill(numbers)

    def restart(self, numbers):
        for number in numbers:
            time.sleep(self.random.choice((0, 0, 0.3, 1)))
            self.note("  start", number)
            self.machines.start([number])

    # --- Processes ---

    def crash(self):
        numbers = self.some_nodes(1)
        self.kill(numbers)
        if len(numbers) == 1 and self.random.random() < 0.5:
            self.await_progress(*PRODUCERS)
        self.restart(numbers)

    def crash_before_acknowledging(self):
        """A paused follower holds up the commit of batches that the other follower has."""
        leader, _, follower = self.replicas[LASTING, self.random.randrange(PARTITIONS)]
        self.note("  pause", follower)
        with self.machines.paused([follower]):
            time.sleep(self.random.uniform(0.4, 0.8))
            self.kill([leader])
        self.await_progress(*PRODUCERS)
        self.restart([leader])

    def shut_down(self):
        number = self.random.choice(NODES)
        self.note("  stop", number)
        assert self.machines.nodes[number].stop(TIMEOUT) == 0, f"node {number} fails to stop"
        self.restart([number])

    def pause(self):
        """Some pauses are shorter than a broker's session of 1.5 s, and some longer."""
        numbers, seconds = self.some_nodes(1), self.random.uniform(0.5, 4)
        self.note("  pause", *numbers, f"for {seconds:.1f} s")
        with self.machines.paused(numbers):
            time.sleep(seconds)

    # --- Disks ---

    def cut_power(self):
        """All nodes lose whatever they have not synced, except in a topic at `os`."""
        nodes = self.machines.nodes.values()
        replays = sum(map(wal.replays, nodes))
        self.machines.power.cut(spared=[f"{topic}-{index}" for topic, index in self.replicas
                                        if self.durabilities[topic] == "os"])
        self.restart(self.random.sample(NODES, len(NODES)))
        self.machines.await_ready(NODES)
        eventually(lambda: sum(map(wal.replays, nodes)) > replays, "no node has replayed its WAL")

    def kill_faulty_and_others(self):
        """Returns the killed nodes in a random order."""
        faulty = self.machines.faulty.node_id
        numbers = [faulty, *self.some_nodes(0, [one for one in NODES if one != faulty])]
        self.random.shuffle(numbers)
        self.kill(numbers)
        self.machines.write_back_faulty_disk()
        return numbers

    def wipe_disk(self):
        numbers = self.kill_faulty_and_others()
        self.machines.faulty.wipe(first_voters=None)
        self.restart(numbers)

    def revert_disk(self):
        """The reverted controller starts last, since it could otherwise fork the metadata."""
        faulty = self.machines.faulty.node_id
        others = [one for one in self.kill_faulty_and_others() if one != faulty]
        self.machines.revert_disk()
        self.restart(others)
        self.machines.await_ready([one for one in NODES if one != faulty])
        self.restart([faulty])
        self.settle()
        self.machines.copy_disk()

    def corrupt(self, change):
        """Corrupts one batch in about half of the logs. `change` edits its bytes in place."""
        numbers = self.kill_faulty_and_others()
        seed = self.random.random()  # What the disk holds must not affect later faults.
        places = []  # topics, partitions and offsets
        for name, batches in self.machines.stored_batches().items():
            choices = random.Random(f"{seed} {name}")
            if choices.random() < 0.5 and name != f"{LASTING}-1":
                continue
            segment, position, size = batches[int(choices.random() * len(batches))]
            with segment.open("r+b") as file:
                batch = bytearray(os.pread(file.fileno(), size, position))
                topic, index = name.rsplit("-", 1)
                places.append((topic, int(index), int.from_bytes(batch[:8], "big")))
                self.note("  corrupt", f"{name}/{segment.name} at {position}:",
                          change(batch, choices))
                os.pwrite(file.fileno(), batch, position)
        self.restart(numbers)
        if self.random.random() < 0.7:  # Otherwise the corruption waits for later faults.
            self.settle()
            for topic, index, offset in places:
                if topic in self.workloads:
                    self.workloads[topic].read_around(index, offset, self.machines.faulty.node_id)

    def flip_bits(self):
        def flip(batch, choices):
            # The offset, length and leader epoch in the first 16 bytes have no CRC.
            byte = choices.choice((choices.randrange(16), int(choices.random() * len(batch)),
                                   len(batch) - 2))
            bit = choices.randrange(8)
            batch[byte] ^= 1 << bit
            return f"bit {bit} of byte {byte}"
        self.corrupt(flip)

    def zero_headers(self):
        def zero(batch, _):
            batch[:HEADER_BYTES] = bytes(HEADER_BYTES)
            return "zeros"
        self.corrupt(zero)

    # --- Topics ---

    def command(self, *arguments):
        eventually(lambda: self.cluster.run(*arguments), "a command keeps failing", TIMEOUT)

    def reassign(self):
        """Removes one replica of each partition and adds it again, while a node may crash."""
        plan = pathlib.Path(self.cluster.fixture.directory, "plan.json")
        for count in (2, 3):
            targets = {(topic, index): self.random.sample(NODES, count)
                       for topic in self.workloads for index in range(PARTITIONS)}
            self.note("  reassign", targets)
            plan.write_text(json.dumps({"version": 1, "partitions": [
                {"topic": topic, "partition": index, "replicas": replicas}
                for (topic, index), replicas in targets.items()]}))
            self.command("kafka-reassign-partitions", "--reassignment-json-file", str(plan),
                         "--execute", "--additional")
            if self.random.random() < 0.5:
                number = self.random.choice(NODES)
                self.kill([number])
                self.restart([number])
            self.await_assignment(targets)
            self.replicas |= targets

    def await_assignment(self, targets):
        def is_reached():
            found = {(topic["name"], one["partition"]): one["replicas"]
                     for topic in self.cluster.ask("topic", "describe").get("topics", ())
                     for one in topic["partitions"]}
            return check(all(found.get(key) == value for key, value in targets.items()), found)
        eventually(is_reached, "the reassignment does not finish", TIMEOUT)

    def trim(self):
        """Partition 1 of the lasting topic keeps all its records for the final check."""
        self.trim_partition(self.workloads[LASTING], 0)
        self.trim_partition(self.workloads[RECREATED], self.random.randrange(PARTITIONS))

    def trim_partition(self, workload, index):
        workload.trim(index, share=self.random.random(), rack=self.random.choice(NODES))

    def create(self, topic, clients, durability, leader=None):
        """`leader` becomes the preferred leader of partition 0."""
        replicas = [self.random.sample(NODES, 3) for _ in range(PARTITIONS)]
        replicas[0].sort(key=lambda number: number != leader)
        self.replicas |= {(topic, index): one for index, one in enumerate(replicas)}
        assignment = ",".join(":".join(map(str, one)) for one in replicas)
        self.command("topic", "create", topic, "--if-not-exists", "--replica-assignment",
                     assignment, "-c", "segment.ms=3000", "-c", f"quorate.durability={durability}")
        self.durabilities[topic] = durability
        self.workloads[topic] = Workload(self.cluster, self.processes, topic, clients)
        self.histories.append(self.workloads[topic].history)
        self.workloads[topic].start(f"{self.seed}.{len(self.histories)}", self.interval_ms)

    def recreate(self):
        """A node crashes while it deletes a trimmed topic, and returns to its successor."""
        old, number = self.workloads.pop(RECREATED), self.random.choice(NODES)
        old.finish()
        for index in range(PARTITIONS):
            self.trim_partition(old, index)
        directory = pathlib.Path(self.machines.nodes[number].data, f"{RECREATED}-0")
        with self.cluster.begin("topic", "delete", RECREATED, "--yes",
                                *self.random.choice(([], ["--now"]))) as deletion:
            eventually(lambda: not directory.exists() or deletion.poll(),
                       "the deleted log stays", TIMEOUT, pause=0)
            self.kill([number])
            deletion.communicate()
        self.command("topic", "delete", RECREATED, "--yes", "--if-exists")
        self.await_deletion([node for node in self.machines.nodes.values()
                             if node.node_id != number])
        self.create(RECREATED, self.some_clients(), self.random.choice(DURABILITIES), leader=number)
        self.await_progress(*PRODUCERS)
        self.restart([number])

    def await_deletion(self, nodes):
        """No new client may meet the old topic."""
        for node in nodes:
            eventually(lambda n=node: not list(pathlib.Path(n.data).glob(f"{RECREATED}-[0-9]")),
                       f"node {node.node_id} keeps the deleted topic", TIMEOUT)
