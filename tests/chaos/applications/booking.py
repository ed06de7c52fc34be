"""Stores a row for each order: booking.py BUG wrong|right sqlite|postgresql FOLDER.

offset-first  commits the offsets before the database transaction
plain-insert  inserts an order again when it is delivered again

--setup creates the table; in PostgreSQL its schema is named after the folder.
"""
import os
import sqlite3
import sys
import time

from confluent_kafka import Consumer

BUG, WRONG, STORE, FOLDER = sys.argv[1], sys.argv[2] == "wrong", *sys.argv[3:]

if STORE == "sqlite":
    database = sqlite3.connect(f"{FOLDER}/db")
else:
    import psycopg2
    database = psycopg2.connect(options=f'-c search_path="{os.path.basename(FOLDER)}"')
consumer = Consumer({"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"], "group.id": "booking",
                     "group.protocol": os.environ.get("GROUP_PROTOCOL", "classic"),
                     "auto.offset.reset": "earliest", "enable.auto.commit": False})
consumer.subscribe(["orders"])
# A zombie is paused partway through the processing time, which must exceed scheduling delays.
warm_up_s = 1 if BUG == "plain-insert" else 0
while True:
    orders = [int(one.value()) for one in consumer.consume(10, 0.1) if one.error() is None]
    if not orders:
        continue
    time.sleep(warm_up_s)
    warm_up_s = 0
    for order in orders:
        unique_key = "null" if WRONG and BUG == "plain-insert" else order
        database.cursor().execute(
            f"insert into booked values ({unique_key}, {order}) on conflict do nothing")
    if WRONG and BUG == "offset-first":
        consumer.commit(asynchronous=False)
        database.commit()
    else:
        database.commit()
        consumer.commit(asynchronous=False)
