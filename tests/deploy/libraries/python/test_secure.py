"""Stock clients get into a protected cluster with what the library hands them, and not without."""
import subprocess

import pytest
import quorate
from confluent_kafka import KafkaException, Producer
from kafka import KafkaConsumer


def test_write_and_read():
    with quorate.cluster(nodes=3, secure=True) as cluster:
        subprocess.run([quorate.binary(), "topic", "create", "t", "--command-config",
                        cluster.command_config], check=True)
        producer = Producer(cluster.librdkafka_settings())
        producer.produce("t", "hello")
        assert producer.flush(20) == 0
        consumer = KafkaConsumer("t", auto_offset_reset="earliest", consumer_timeout_ms=20000,
                                 **cluster.kafka_python_settings())
        assert next(consumer).value == b"hello"
        consumer.close()
    assert not cluster.command_config.exists()


def test_nobody_gets_in_without_a_certificate(quorate_secure_cluster):
    settings = quorate_secure_cluster.librdkafka_settings()
    assert Producer(settings).list_topics(timeout=20).brokers
    del settings["ssl.certificate.location"], settings["ssl.key.location"]
    with pytest.raises(KafkaException):
        Producer(settings).list_topics(timeout=1)
