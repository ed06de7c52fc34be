"""Stock share consumers (KIP-932) use one partition as a queue."""
import contextlib
import itertools
import threading
import time

import confluent_kafka as kafka
import pytest

from compat.share_readers import ShareReader, confluent, franz_go, java, outcomes
from harness import kafka_wire, share_wire
from harness.wait import check, eventually

TOPIC, GROUP = "jobs", "workers"
KILL_EVERY_S = 20
# The first three are killed.
READERS = [(java, "accept"), (confluent, "accept"), (franz_go, "accept"),
           (java, "release"), (franz_go, "release"), (confluent, "reject"),
           (java, "accept"), (confluent, "accept"), (confluent, "accept"), (franz_go, "accept")]


def start(stack, new_cluster, nodes):
    cluster = stack.enter_context(new_cluster(nodes, extra={
        **share_wire.QUICK_GROUPS, **share_wire.state_topic(nodes),
        "offsets.topic.num.partitions": 1, "transaction.state.log.num.partitions": 1}))
    kafka_wire.create_topic(cluster.addresses[0], TOPIC, 1, nodes,
                            {"min.insync.replicas": min(2, nodes)})
    share_wire.configure(cluster.addresses, GROUP, {
        "share.auto.offset.reset": "earliest", "share.isolation.level": "read_committed",
        "share.record.lock.duration.ms": 15000})
    return cluster


def start_readers(stack, cluster, kinds, directory):
    return [stack.enter_context(contextlib.closing(ShareReader(
        f"{program.__name__}-{number}", program(cluster.bootstrap, TOPIC, GROUP, role), directory)))
        for number, (program, role) in enumerate(kinds)]


def write(bootstrap, is_last):
    """Writes transactions of 20 records until one `is_last`, and aborts every fourth."""
    producer = kafka.Producer({"bootstrap.servers": bootstrap, "transactional.id": "writer",
                               "transaction.timeout.ms": 120_000, "log_level": 0})
    producer.init_transactions(120)
    for number in itertools.count():
        producer.begin_transaction()
        for _ in range(20):
            producer.produce(TOPIC, b"job")
        producer.flush(120)
        try:
            (producer.abort_transaction if number % 4 == 1 else producer.commit_transaction)(120)
        except kafka.KafkaException as error:
            if not error.args[0].txn_requires_abort():
                raise
            producer.abort_transaction(120)
        if is_last(number):
            return


def committed_offsets(bootstrap):
    """Returns the offsets that a read_committed consumer gets."""
    offsets = set()
    with contextlib.closing(kafka.Consumer({
            "bootstrap.servers": bootstrap, "group.id": "unused", "enable.auto.commit": False,
            "enable.partition.eof": True, "log_level": 0})) as consumer:
        consumer.assign([kafka.TopicPartition(TOPIC, 0, 0)])
        end = consumer.get_watermark_offsets(kafka.TopicPartition(TOPIC, 0), 60)[1]
        while True:
            message = consumer.poll(60)
            assert message is not None, "the partition has no end"
            if not message.error():
                offsets.add(message.offset())
            elif message.error().code() == kafka.KafkaError._PARTITION_EOF and (
                    message.offset() >= end):
                return offsets


def finish(cluster, readers):
    """Waits until the group has passed all committed records, and returns their offsets."""
    def has_finished():
        for reader in readers:
            reader.check_running()
        start_offset, lag = share_wire.progress(cluster.addresses, GROUP, TOPIC)
        # The start offset that Apache Kafka stores is one acknowledgement behind.
        return check(start_offset > max(offsets) or lag == 0,
                     f"at {start_offset} of {max(offsets)} with lag {lag}")
    time.sleep(1)  # The marker of the last transaction follows its response.
    offsets = committed_offsets(cluster.bootstrap)
    eventually(has_finished, "the share group to finish", 120)
    return offsets


def leader_of(cluster, topic):
    """Returns the index of the node that leads partition 0."""
    def ask():
        with contextlib.suppress(kafka_wire.WireError):
            _, leaders = kafka_wire.metadata(cluster.addresses[0], [topic]).topics[topic]
            return max(leaders.get(0, 0), 0)
        return 0
    return eventually(ask, f"a leader of {topic}", 60) - 1


def test_share_consumers_accept_release_and_reject(new_cluster, tmp_path):
    with contextlib.ExitStack() as stack:
        cluster = start(stack, new_cluster, 1)
        readers = start_readers(stack, cluster, [(java, "reject"), (confluent, "reject")], tmp_path)
        for reader in readers:  # Each client must get records, however late it joins.
            write(cluster.bootstrap, lambda number, one=reader: one.check_running() or (
                number > 4 and one.deliveries) or number > 300 or time.sleep(0.1))
            assert reader.deliveries, f"{reader.name} got no record"
        found = outcomes(readers, finish(cluster, readers))
    assert found.keys() >= {"accepted", "rejected", "at the delivery limit"}, found


@pytest.mark.slow
def test_share_consumers_survive_kills(new_cluster, tmp_path, short, pytestconfig):
    """Three of ten consumers are killed, and in turn the leader and the share coordinator."""
    seconds = pytestconfig.option.seconds or (45 if short else 180)
    with contextlib.ExitStack() as stack:
        cluster = start(stack, new_cluster, 3)
        readers = start_readers(stack, cluster, READERS, tmp_path)
        is_over = threading.Event()
        writer = threading.Thread(target=write, daemon=True,
                                  args=(cluster.bootstrap, lambda _: is_over.wait(0.1)))
        writer.start()
        stack.callback(is_over.set)
        eventually(lambda: all(one.check_running() or one.deliveries for one in readers),
                   "every consumer to get records", 120)
        plan = [(at, (TOPIC, share_wire.STATE_TOPIC)[turn % 2])
                for turn, at in enumerate(range(KILL_EVERY_S, seconds, KILL_EVERY_S))]
        node_kills = len(plan)
        plan += [(seconds * (number + 1) / 4, readers[number]) for number in range(3)]
        begin = time.monotonic()
        for at, victim in [*sorted(plan, key=lambda step: step[0]), (seconds, None)]:
            time.sleep(max(0, begin + at - time.monotonic()))
            if isinstance(victim, ShareReader):
                victim.check_running()
                victim.close()
            elif victim:
                cluster.wait_ready()
                index = leader_of(cluster, victim)
                cluster.kill(index)
                cluster.nodes[index].process.wait()
                time.sleep(2)
                cluster.launch()
        cluster.wait_ready()
        is_over.set()
        writer.join()
        offsets = finish(cluster, readers[3:])
        found = outcomes(readers, offsets, unseen=1)
    assert found.keys() >= {"accepted", "rejected", "at the delivery limit"}, found
    print(f"PASS share: {len(offsets)} records, {node_kills} nodes killed: {dict(found)}; "
          f"deliveries: { {one.name: len(one.deliveries) for one in readers} }")
