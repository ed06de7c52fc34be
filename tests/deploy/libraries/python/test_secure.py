"""Stock clients get into a protected cluster with what the library hands them, and not without."""
import ssl
import subprocess
from urllib.request import HTTPSHandler, ProxyHandler, build_opener

import pytest
import quorate
from confluent_kafka import KafkaException, Producer
from kafka import KafkaConsumer


def test_write_and_read():
    with quorate.cluster(nodes=3, secure=True, schema_registry=True) as cluster:
        subprocess.run([quorate.binary(), "topic", "create", "t", "--command-config",
                        cluster.command_config], check=True)
        producer = Producer(cluster.librdkafka_settings())
        producer.produce("t", "hello")
        assert producer.flush(20) == 0
        consumer = KafkaConsumer("t", auto_offset_reset="earliest", consumer_timeout_ms=20000,
                                 **cluster.kafka_python_settings())
        assert next(consumer).value == b"hello"
        consumer.close()
        settings = cluster.librdkafka_settings()
        tls = ssl.create_default_context(cafile=settings["ssl.ca.location"])
        tls.load_cert_chain(settings["ssl.certificate.location"])
        urls = cluster.schema_registry_urls.split(",")
        assert len(urls) == 3 and urls[0] == cluster.schema_registry_url
        client = build_opener(ProxyHandler({}), HTTPSHandler(context=tls))
        assert client.open(f"{cluster.schema_registry_url}/subjects", timeout=20).read() == b"[]"
    assert not cluster.command_config.exists()


def test_nobody_gets_in_without_a_certificate(quorate_secure_cluster):
    assert quorate_secure_cluster.schema_registry_url is None
    settings = quorate_secure_cluster.librdkafka_settings()
    assert Producer(settings).list_topics(timeout=20).brokers
    del settings["ssl.certificate.location"], settings["ssl.key.location"]
    with pytest.raises(KafkaException):
        Producer(settings).list_topics(timeout=1)
