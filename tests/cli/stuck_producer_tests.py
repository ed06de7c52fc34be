"""A librdkafka producer that has stuck to a former leader finds the current one again.

The test calls librdkafka directly, because only an interceptor can pause one of its threads.
"""
import contextlib
import ctypes
import pathlib
import threading
from ctypes import CFUNCTYPE, c_char_p, c_int, c_int16, c_int32, c_size_t, c_void_p

import confluent_kafka
import pytest

from harness.adverse import leaders
from harness.brokers import Brokers
from harness.wait import check, eventually

PRODUCE = 0
MSG_F_COPY = 2
ON_NEW = CFUNCTYPE(c_int, c_void_p, c_void_p, c_void_p, c_void_p, c_size_t)
ON_REQUEST_SENT = CFUNCTYPE(c_int, c_void_p, c_int, c_char_p, c_int32, c_int16, c_int16, c_int32,
                            c_size_t, c_void_p)
WHEEL_LIBRARIES = pathlib.Path(confluent_kafka.__file__).parents[1] / "confluent_kafka.libs"
LIBRARIES = {"system": lambda: "librdkafka.so.1",
             "wheel": lambda: str(next(WHEEL_LIBRARIES.glob("librdkafka*")))}


class PausingProducer:
    """Writes to t. Its thread for `broker` pauses at its first Produce, until `resumes`."""

    def __init__(self, library, servers, broker):
        self.is_paused, self.resumes = threading.Event(), threading.Event()
        lib = self.lib = ctypes.CDLL(library)
        for function in lib.rd_kafka_conf_new, lib.rd_kafka_new, lib.rd_kafka_topic_new:
            function.restype = c_void_p

        @ON_REQUEST_SENT
        def on_request_sent(_client, _socket, _name, to, api, *_):
            if (to, api) == (broker, PRODUCE):
                self.is_paused.set()
                self.resumes.wait()
            return 0

        @ON_NEW
        def on_new(client, *_):
            return lib.rd_kafka_interceptor_add_on_request_sent(c_void_p(client), b"pause",
                                                                on_request_sent, None)

        self.callbacks = on_new, on_request_sent  # They have to outlive the client.
        conf = c_void_p(lib.rd_kafka_conf_new())
        for key, value in ((b"bootstrap.servers", servers.encode()), (b"log_level", b"0")):
            check(lib.rd_kafka_conf_set(conf, key, value, None, c_size_t(0)) == 0, key)
        lib.rd_kafka_conf_interceptor_add_on_new(conf, b"pause", on_new, None)
        self.client = c_void_p(lib.rd_kafka_new(0, conf, None, c_size_t(0)))
        self.topic = c_void_p(lib.rd_kafka_topic_new(self.client, b"t", None))

    def write(self, partition, number):
        value = str(number).encode()
        check(self.lib.rd_kafka_produce(self.topic, partition, MSG_F_COPY, value,
                                        c_size_t(len(value)), None, c_size_t(0), None) == 0, number)

    def refreshes_metadata(self):
        # librdkafka asks the broker that it has used last, which must not be the paused one.
        self.write(1, -1)
        metadata = c_void_p()
        if self.lib.rd_kafka_metadata(self.client, 0, self.topic, ctypes.byref(metadata), 500) != 0:
            return False
        self.lib.rd_kafka_metadata_destroy(metadata)
        return True

    def close(self):
        self.resumes.set()
        self.lib.rd_kafka_topic_destroy(self.topic)
        self.lib.rd_kafka_destroy(self.client)


def elect(nodes, replicas):
    """Makes the first replica the leader of t/0, as seen by all nodes."""
    ids = [node.node_id for node in replicas]
    leaders.call(nodes[0], "AlterPartitionReassignments", 0, {"Topics": [
        {"Name": "t", "Partitions": [{"PartitionIndex": 0, "Replicas": ids}]}]})

    def leads():
        leaders.call(nodes[0], "ElectLeaders", 1, {
            "TopicPartitions": [{"Topic": "t", "Partitions": [0]}], "TimeoutMs": 3000})
        return all(leaders.partitions(node, "t")[0]["LeaderId"] == ids[0] for node in nodes)
    eventually(leads, f"broker {ids[0]} does not lead")


@pytest.mark.parametrize("library", LIBRARIES)
def test_a_producer_recovers_from_a_leader_that_left_and_returned_unnoticed(fixture, library):
    cluster = Brokers(fixture)
    nodes = first, second, third = list(cluster.nodes.values())
    leaders.create("t", [[first, second], [third, second]])
    with contextlib.closing(
            PausingProducer(LIBRARIES[library](), cluster.servers, first.node_id)) as producer:
        producer.write(0, 1)
        check(producer.is_paused.wait(30), "the producer sends nothing")
        for replicas in [second, first], [first, second]:
            elect(nodes, replicas)
            eventually(producer.refreshes_metadata, "the producer gets no metadata")
        producer.resumes.set()
        eventually(lambda: producer.lib.rd_kafka_flush(producer.client, 100) == 0,
                   "the first record is not acknowledged")
        producer.write(0, 2)
        eventually(lambda: 2 in cluster.numbers("t"), "the producer stays with the former leader")
