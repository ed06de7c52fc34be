"""`follow.py SERVERS TOPIC RACK` reads partition 0, and prints the lines of compat/tailing.py."""
import collections
import json
import sys

from confluent_kafka import Consumer, KafkaException, TopicPartition

reported = collections.Counter()


def report_bytes(statistics):
    for name, broker in json.loads(statistics)["brokers"].items():
        print("bytes", broker["nodeid"], broker["rxbytes"] - reported[name], flush=True)
        reported[name] = broker["rxbytes"]


def main(servers, topic, rack):
    consumer = Consumer({"bootstrap.servers": servers, "client.rack": rack, "group.id": "unused",
                         "enable.auto.commit": False, "statistics.interval.ms": 500,
                         "stats_cb": report_bytes})
    consumer.assign([TopicPartition(topic, 0, 0)])
    while True:
        message = consumer.poll(1)
        if message is None:
            continue
        if message.error():
            raise KafkaException(message.error())
        print("record", int(message.value()), flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
