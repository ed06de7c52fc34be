"""A share consumer that stores a row for each order: queueing.py wrong|right FOLDER.

The wrong variant acknowledges its orders before it commits the SQLite transaction.
"""
import os
import sqlite3
import sys

from confluent_kafka import AcknowledgeType, ShareConsumer

WRONG, FOLDER = sys.argv[1] == "wrong", sys.argv[2]

database = sqlite3.connect(f"{FOLDER}/db")
consumer = ShareConsumer({"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"],
                          "group.id": "queueing", "share.acknowledgement.mode": "explicit"})
consumer.subscribe(["orders"])
while True:
    orders = [one for one in consumer.poll(0.1) if one.error() is None]
    if not orders:
        continue
    for one in orders:
        database.execute("insert into booked values (?, ?) on conflict do nothing",
                         [int(one.value())] * 2)
        consumer.acknowledge(one, AcknowledgeType.ACCEPT)
    if WRONG:
        consumer.commit_sync()
        database.commit()
    else:
        database.commit()
        consumer.commit_sync()
