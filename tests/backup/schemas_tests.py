"""A restore and an import keep the schema registry's IDs and configs, and new IDs leap ahead."""
import pytest

from backup.site_fixture import SMALL
from harness import confluent_topic, toolchains
from harness.kafka_peer import KafkaCluster
from harness.registry import LISTENER, Registry, avro


def test_a_restore_of_one_topic_keeps_the_schemas(site):
    before, after = Registry(), Registry()
    cluster = site.source()
    confluent_topic.write(cluster.bootstrap, confluent_topic.RECORDS)
    site.run("topic", "create", "orders")
    site.run("schema", "claim", "--yes")
    site.create()
    site.restore(site.unformatted(extra={LISTENER: before.url}), "--topic", "orders")
    confluent_topic.assert_serves_records(before)
    first = before.register("new", avro("New"))
    assert first > confluent_topic.HIGHEST_ID + 1_000_000

    site.restore(site.unformatted(extra={LISTENER: after.url}))
    assert after.register("other", avro("Other")) != first


@pytest.mark.slow
@pytest.mark.kafka_peer
def test_an_import_keeps_the_schemas(site):
    kafka = KafkaCluster(1, toolchains.Java.version, parent_dir=site.directory, extra=SMALL)
    site.stack.callback(kafka.stop, 0)
    confluent_topic.write(kafka.start().bootstrap, confluent_topic.RECORDS)
    kafka.stop(60)
    registry = Registry()
    site.restore(site.unformatted(extra={LISTENER: registry.url}), "--from-kafka",
                 kafka.nodes[0].data_dir, "--kafka-config", kafka.nodes[0].properties_file)
    confluent_topic.assert_serves_records(registry)
    assert registry.register("new", avro("New")) > confluent_topic.HIGHEST_ID
