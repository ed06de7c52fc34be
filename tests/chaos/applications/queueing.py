"""A share consumer that stores a row for each order: queueing.py BUG wrong|right FOLDER.

acknowledge-first  acknowledges its orders before it commits the SQLite transaction
share-insert       inserts an order again when it is delivered again
"""
import os
import sqlite3
import sys
import time

from confluent_kafka import AcknowledgeType, ShareConsumer

BUG, FOLDER = sys.argv[1] if sys.argv[2] == "wrong" else "", sys.argv[3]

database = sqlite3.connect(f"{FOLDER}/db")
consumer = ShareConsumer({"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"],
                          "group.id": "queueing", "share.acknowledgement.mode": "explicit"})
consumer.subscribe(["orders"])
# A zombie is paused partway through the processing time, which must exceed scheduling delays.
warm_up_s = 1 if sys.argv[1] == "share-insert" else 0
while True:
    orders = [one for one in consumer.poll(0.1) if one.error() is None]
    if not orders:
        continue
    time.sleep(warm_up_s)
    warm_up_s = 0
    for one in orders:
        database.execute("insert into booked values (?, ?) on conflict do nothing",
                         [None if BUG == "share-insert" else int(one.value()), int(one.value())])
        consumer.acknowledge(one, AcknowledgeType.ACCEPT)
    if BUG == "acknowledge-first":
        consumer.commit_sync()
        database.commit()
    else:
        database.commit()
        consumer.commit_sync()
