"""The kafka-python steps: `program.py VERB {json}`, answer as one line of JSON."""

import base64
import json
import logging
import sys
import time

from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer, TopicPartition
from kafka.errors import KafkaError, for_code
from kafka.net.sasl.oauth import AbstractTokenProvider
from kafka.structs import OffsetAndMetadata


def _encode(raw):
    return None if raw is None else base64.b64encode(raw).decode()


def _decode(text):
    return None if text is None else base64.b64decode(text)


class _FixedToken(AbstractTokenProvider):
    """Supplies the OAuth token that the driver has fetched."""

    def __init__(self, jwt):
        self._jwt = jwt

    def token(self):
        return self._jwt


def _servers(options):
    settings = {"bootstrap_servers": options["bootstrap"], **options.get("login", {})}
    if "jwt" in settings:
        settings["sasl_oauth_token_provider"] = _FixedToken(settings.pop("jwt"))
    return settings


def _admin(options):
    return KafkaAdminClient(**_servers(options))


def create(options):
    """Creates the topic."""
    _admin(options).create_topics({options["topic"]: {
        "num_partitions": options["partitions"], "replication_factor": options["replication"]}})
    return {}


def describe(options):
    """Returns the topic's partitions."""
    (topic,) = _admin(options).describe_topics([options["topic"]])
    if topic["error_code"]:
        raise for_code(topic["error_code"])
    return {"partitions": [
        {"id": p["partition_index"], "leader": p["leader_id"], "replicas": p["replica_nodes"],
         "isr": p["isr_nodes"]} for p in topic["partitions"]]}


def produce(options):
    """Produces the file's records; returns how many were acknowledged."""
    codec = None if options["codec"] == "none" else options["codec"]
    producer = KafkaProducer(**_servers(options), acks="all",
                             compression_type=codec, linger_ms=5)
    acked = _send(producer, options["topic"], options["file"])
    producer.close()
    return {"acked": acked}


def _send(producer, topic, path):
    """Produces the file's records and waits for all; returns how many were acknowledged."""
    futures = []
    with open(path, encoding="utf-8") as file:
        for record in map(json.loads, file):
            futures.append(producer.send(
                topic, key=_decode(record["key"]), value=_decode(record["value"]),
                partition=record["partition"],
                headers=[(k, _decode(v)) for k, v in record["headers"]]))
    producer.flush(30)
    return len([future.get(10) for future in futures])


def _consumer(options):
    return KafkaConsumer(options["topic"], **_servers(options),
                         group_id=options["group"], auto_offset_reset="earliest",
                         enable_auto_commit=False, isolation_level=options["isolation"])


def _messages(consumer, count):
    """Returns `count` messages, or more of the last poll, or fewer if they do not come."""
    deadline = time.monotonic() + 30
    messages = []
    while len(messages) < count and time.monotonic() < deadline:
        for batch in consumer.poll(500).values():
            messages += batch
    return messages


def consume(options):
    """Consumes `count` records by group into the file, commits them and leaves."""
    consumer = _consumer(options)
    messages = _messages(consumer, options["count"])
    with open(options["file"], "w", encoding="utf-8") as out:
        for record in messages:
            out.write(json.dumps({
                "partition": record.partition, "offset": record.offset,
                "key": _encode(record.key), "value": _encode(record.value),
                "headers": [[k, _encode(v)] for k, v in record.headers]}) + "\n")
    consumer.commit()
    consumer.close()
    return {"records": len(messages)}


def _begin(options):
    """Returns a transactional producer with its first transaction begun."""
    producer = KafkaProducer(**_servers(options), linger_ms=5,
                             transactional_id=options["id"])
    producer.init_transactions()
    producer.begin_transaction()
    return producer


def _end(producer, commit):
    (producer.commit_transaction if commit else producer.abort_transaction)()


def transact(options):
    """Produces each file in a transaction."""
    producer = _begin(options)
    for i, transaction in enumerate(options["transactions"]):
        if i > 0:
            producer.begin_transaction()
        _send(producer, options["topic"], transaction["file"])
        _end(producer, transaction["commit"])
    producer.close()
    return {}


def transform(options):
    """Copies `count` records to another topic and commits the group's offsets, or neither."""
    consumer, producer = _consumer(options), _begin(options)
    messages = _messages(consumer, options["count"])
    for message in messages:
        producer.send(options["target"], key=message.key, partition=message.partition,
                      value=(message.value or b"") + options["mark"].encode(),
                      headers=message.headers)
    producer.send_offsets_to_transaction(
        {TopicPartition(options["topic"], m.partition): OffsetAndMetadata(m.offset + 1, "", -1)
         for m in messages}, consumer.group_metadata())
    _end(producer, options["commit"])
    producer.close()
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
    except KafkaError as error:
        return {"error": type(error).__name__}
    return {"error": None}


def groups(options):
    """Returns the names of the groups."""
    return {"groups": [group["group_id"] for group in _admin(options).list_groups()]}


def offsets(options):
    """Returns the group's committed offsets."""
    answer = _admin(options).list_group_offsets({options["group"]: None})[options["group"]]
    return {"offsets": {p.partition: o.offset for p, o in answer.items()}}


def delete(options):
    """Deletes the topic and waits until it is gone."""
    admin = _admin(options)
    admin.delete_topics([options["topic"]])
    deadline = time.monotonic() + 15
    while options["topic"] in admin.list_topics():
        if time.monotonic() > deadline:
            raise RuntimeError("the topic is still listed")
        time.sleep(0.05)
    return {}


VERBS = {f.__name__: f for f in (create, describe, produce, consume, transact, transform, fence,
                                 groups, offsets, delete)}

if __name__ == "__main__":
    logging.basicConfig(level=logging.ERROR)  # Why a login was refused is said only there.
    print(json.dumps(VERBS[sys.argv[1]](json.loads(sys.argv[2]))))
