"""`share.py SERVERS TOPIC GROUP ROLE` prints the lines of compat/share_readers.py."""
import sys

from confluent_kafka import AcknowledgeType, KafkaException, ShareConsumer


def main(servers, topic, group, role):
    consumer = ShareConsumer({"bootstrap.servers": servers, "group.id": group, "client.id": group,
                              "share.acknowledgement.mode": "explicit", "max.poll.records": 10})
    consumer.subscribe([topic])
    while True:
        messages = consumer.poll(1)
        for message in messages:
            if message.error():
                raise KafkaException(message.error())
            offset = message.offset()
            action = "release" if offset % 100 == 7 else "accept" if offset % 2 else role
            print("record", offset, message.delivery_count(), action, flush=True)
            consumer.acknowledge(message, AcknowledgeType[action.upper()])
        if len(messages):
            results = list(consumer.commit_sync().values())
            print("confirmed" if results == [None] else f"failed {results}", flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
