"""The confluent-kafka steps: `program.py VERB {json}`, answer as one line of JSON."""

import base64
import json
import sys
import time

from confluent_kafka import (
    Consumer,
    ConsumerGroupTopicPartitions,
    KafkaError,
    KafkaException,
    Producer,
    TopicPartition,
)
from confluent_kafka.admin import AdminClient, NewTopic


def _encode(raw):
    return None if raw is None else base64.b64encode(raw).decode()


def _decode(text):
    return None if text is None else base64.b64decode(text)


def _refused(error):
    """A wrong password ends the program: librdkafka itself would go on trying."""
    if error.code() == KafkaError._AUTHENTICATION:
        raise KafkaException(error)


def _servers(options):
    return {"bootstrap.servers": options["bootstrap"], "error_cb": _refused,
            **options.get("login", {})}


def _admin(options):
    return AdminClient(_servers(options))


def create(options):
    """Creates the topic."""
    topic = NewTopic(options["topic"], options["partitions"], options["replication"])
    admin = _admin(options)  # must outlive its futures
    for future in admin.create_topics([topic]).values():
        future.result(20)
    return {}


def describe(options):
    """Returns the topic's partitions."""
    topic = _admin(options).list_topics(options["topic"], timeout=10).topics[options["topic"]]
    if topic.error:
        raise RuntimeError(topic.error)
    return {"partitions": [
        {"id": p.id, "leader": p.leader, "replicas": p.replicas, "isr": p.isrs}
        for p in topic.partitions.values()]}


def produce(options):
    """Produces the file's records; returns how many were acknowledged."""
    producer = Producer({**_servers(options), "acks": "all",
                         "compression.type": options["codec"], "linger.ms": 5})
    return {"acked": _send(producer, options["topic"], options["file"])}


def _send(producer, topic, path):
    """Produces the file's records and waits for all; returns how many were acknowledged."""
    acked = [0]

    def delivered(error, _):
        if error:
            raise RuntimeError(error)
        acked[0] += 1

    with open(path, encoding="utf-8") as file:
        for record in map(json.loads, file):
            producer.produce(topic, key=_decode(record["key"]),
                             value=_decode(record["value"]), partition=record["partition"],
                             headers=[(k, _decode(v)) for k, v in record["headers"]],
                             on_delivery=delivered)
            producer.poll(0)
    producer.flush(30)
    return acked[0]


def _consumer(options):
    static = {"group.instance.id": options["instance"]} if "instance" in options else {}
    consumer = Consumer({**_servers(options), "group.id": options["group"], **static,
                         "group.protocol": options.get("protocol", "classic"),
                         "auto.offset.reset": "earliest", "enable.auto.commit": False,
                         "isolation.level": options["isolation"]})
    consumer.subscribe([options.get("pattern", options["topic"])])
    return consumer


def _messages(consumer, count):
    """Returns `count` messages, fewer if they do not come."""
    deadline = time.monotonic() + 30
    messages = []
    while len(messages) < count and time.monotonic() < deadline:
        message = consumer.poll(0.5)
        if message is None:
            continue
        if message.error():
            raise RuntimeError(message.error())
        messages.append(message)
    return messages


def consume(options):
    """Consumes `count` records by group into the file, commits them and leaves."""
    consumer = _consumer(options)
    messages = _messages(consumer, options["count"])
    with open(options["file"], "w", encoding="utf-8") as out:
        for message in messages:
            out.write(json.dumps({
                "partition": message.partition(), "offset": message.offset(),
                "key": _encode(message.key()), "value": _encode(message.value()),
                "headers": [[k, _encode(v)] for k, v in message.headers() or []]}) + "\n")
    consumer.commit(asynchronous=False)
    consumer.close()
    return {"records": len(messages)}


def _begin(options):
    """Returns a transactional producer with its first transaction begun."""
    producer = Producer({**_servers(options), "linger.ms": 5,
                         "transactional.id": options["id"]})
    producer.init_transactions(20)
    producer.begin_transaction()
    return producer


def _end(producer, commit):
    (producer.commit_transaction if commit else producer.abort_transaction)(20)


def transact(options):
    """Produces each file in a transaction."""
    producer = _begin(options)
    for i, transaction in enumerate(options["transactions"]):
        if i > 0:
            producer.begin_transaction()
        _send(producer, options["topic"], transaction["file"])
        _end(producer, transaction["commit"])
    return {}


def transform(options):
    """Copies `count` records to another topic and commits the group's offsets, or neither."""
    consumer, producer = _consumer(options), _begin(options)
    messages = _messages(consumer, options["count"])
    for message in messages:
        producer.produce(options["target"], key=message.key(), partition=message.partition(),
                         value=(message.value() or b"") + options["mark"].encode(),
                         headers=message.headers())
    after = {m.partition(): m.offset() + 1 for m in messages}
    producer.send_offsets_to_transaction(
        [TopicPartition(options["topic"], *place) for place in after.items()],
        consumer.consumer_group_metadata(), 20)
    _end(producer, options["commit"])
    consumer.close()
    return {"records": len(messages)}


def fence(options):
    """Returns the error of a producer whose transactional id another one took."""
    first = _begin(options)
    _send(first, options["topic"], options["lost"])
    second = _begin(options)
    _send(second, options["topic"], options["kept"])
    _end(second, True)
    try:
        _end(first, True)
    except KafkaException as error:
        return {"error": error.args[0].name()}
    return {"error": None}


def groups(options):
    """Returns the names of the groups."""
    admin = _admin(options)
    listed = admin.list_consumer_groups().result(10)
    return {"groups": [group.group_id for group in listed.valid]}


def offsets(options):
    """Returns the group's committed offsets."""
    asked = [ConsumerGroupTopicPartitions(options["group"])]
    admin = _admin(options)
    answers = admin.list_consumer_group_offsets(asked)
    partitions = answers[options["group"]].result(10).topic_partitions
    return {"offsets": {p.partition: p.offset for p in partitions}}


def delete(options):
    """Deletes the topic and waits until it is gone."""
    admin = _admin(options)
    for future in admin.delete_topics([options["topic"]]).values():
        future.result(20)
    deadline = time.monotonic() + 15
    while options["topic"] in admin.list_topics(timeout=10).topics:
        if time.monotonic() > deadline:
            raise RuntimeError("the topic is still listed")
        time.sleep(0.05)
    return {}


VERBS = {f.__name__: f for f in (create, describe, produce, consume, transact, transform, fence,
                                 groups, offsets, delete)}

if __name__ == "__main__":
    print(json.dumps(VERBS[sys.argv[1]](json.loads(sys.argv[2]))))
