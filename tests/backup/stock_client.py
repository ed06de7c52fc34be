"""Writes and reads a cluster with librdkafka."""
import contextlib
import os

import confluent_kafka as kafka
from confluent_kafka import admin

from harness.wait import eventually


def results(futures):
    return {key: future.result() for key, future in futures.items()}


def retried(call):
    """Metadata reaches the brokers one after the other."""
    def attempt():
        try:
            return [call()]
        except kafka.KafkaException:
            return None
    return eventually(attempt, call, 90, pause=0.1)[0]


class Client:
    def __init__(self, bootstrap, settings=None):
        self.settings = {"bootstrap.servers": bootstrap, "log_level": 0, "retry.backoff.ms": 20,
                         "reconnect.backoff.ms": 20, "reconnect.backoff.max.ms": 200,
                         "topic.metadata.refresh.interval.ms": 1000, **(settings or {})}
        self.admin = admin.AdminClient(self.settings)
        self.admin.list_topics(timeout=60)

    def producer(self, settings=None):
        producer = kafka.Producer(self.settings | {"linger.ms": 1} | (settings or {}))
        producer.list_topics(timeout=60)
        return producer

    def consumer(self, group, settings=None):
        return kafka.Consumer(self.settings | {
            "group.id": group, "enable.auto.commit": False, "auto.offset.reset": "earliest",
            "fetch.wait.max.ms": 20, "check.crcs": True} | (settings or {}))

    def create(self, topic, partitions=1, configs=None):
        factor = min(3, len(self.admin.list_topics(timeout=60).brokers))
        results(self.admin.create_topics([
            admin.NewTopic(topic, partitions, factor, config=configs or {})]))
        eventually(lambda: self.partitions(topic), topic, 90)

    def fill(self, topic, count, size=20, settings=None):
        errors = []
        producer = self.producer(settings)
        for n in range(count):
            producer.produce(topic, os.urandom(size // 2).hex(), str(n % 50), headers={"n": str(n)},
                             on_delivery=lambda error, _: errors.append(error))
        assert producer.flush(60) == 0 and not any(errors), errors

    def partitions(self, *topics):
        """Of all user topics if none is named."""
        return [kafka.TopicPartition(name, index, kafka.OFFSET_BEGINNING)
                for name, topic in sorted(self.admin.list_topics(timeout=60).topics.items())
                if (name in topics if topics else not name.startswith("__"))
                for index in sorted(topic.partitions)]

    def offsets(self, *topics, at="latest", isolation="READ_UNCOMMITTED"):
        wanted = dict.fromkeys(self.partitions(*topics), getattr(admin.OffsetSpec, at)())
        found = retried(lambda: results(self.admin.list_offsets(
            wanted, isolation_level=kafka.IsolationLevel[isolation], request_timeout=3)))
        return {(one.topic, one.partition): result.offset for one, result in found.items()}

    def read(self, *topics, isolation="read_committed"):
        """Returns sorted tuples: topic, partition, offset, key, value, timestamp, headers."""
        consumer = self.consumer("reader", {"enable.partition.eof": True,
                                            "isolation.level": isolation})
        partitions = self.partitions(*topics)
        consumer.assign(partitions)
        records, ended = [], set()
        while len(ended) < len(partitions):
            one = consumer.poll(60)
            assert one is not None, "the consumer is stuck"
            if one.error():
                assert one.error().code() == kafka.KafkaError._PARTITION_EOF, one.error()
                ended.add((one.topic(), one.partition()))
            else:
                records.append((one.topic(), one.partition(), one.offset(), one.key(), one.value(),
                                one.timestamp(), one.headers()))
        consumer.close()
        return sorted(records)

    def commit(self, group, topic, offset):
        """Uses a consumer, because the admin client can crash while a coordinator is starting."""
        with contextlib.closing(self.consumer(group)) as consumer:
            retried(lambda: consumer.commit(offsets=[kafka.TopicPartition(topic, 0, offset)],
                                            asynchronous=False))

    def committed(self, group):
        with contextlib.closing(self.consumer(group)) as consumer:
            found = retried(lambda: consumer.committed(self.partitions(), 5))
        return {(one.topic, one.partition): one.offset for one in found if one.offset >= 0}

    def allow(self, user, operation, resource="TOPIC", name="*"):
        binding = admin.AclBinding(resource, name, "LITERAL", f"User:{user}", "*", operation,
                                   "ALLOW")
        results(self.admin.create_acls([binding]))
        eventually(lambda: binding in self.acls(), "the ACL", 90)

    def acls(self):
        return sorted(self.admin.describe_acls(
            admin.AclBindingFilter("ANY", None, "ANY", None, None, "ANY", "ANY")).result())

    def add_user(self, name, password):
        how = admin.ScramCredentialInfo(admin.ScramMechanism.SCRAM_SHA_256, 4096)
        results(self.admin.alter_user_scram_credentials([
            admin.UserScramCredentialUpsertion(name, how, password.encode())]))

    def state(self, *groups):
        """All that a restore must keep."""
        topics = sorted({one.topic for one in self.partitions()})
        configs = results(self.admin.describe_configs(
            [admin.ConfigResource("topic", name) for name in topics]))
        described = results(self.admin.describe_topics(kafka.TopicCollection(topics)))
        return {"ids": {name: str(one.topic_id) for name, one in described.items()},
                "starts": self.offsets(at="earliest"), "ends": self.offsets(), "acls": self.acls(),
                "configs": {(topic.name, key): found[key].value for topic, found in configs.items()
                            for key in ("retention.ms", "cleanup.policy", "max.message.bytes")},
                "groups": [self.committed(group) for group in groups],
                "committed": self.read(), "all": self.read(isolation="read_uncommitted")}


def assert_same(state, expected):
    for key, value in expected.items():
        assert state[key] == value, f"{key}: {str(state[key])[:900]} != {str(value)[:900]}"
