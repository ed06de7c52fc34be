"""Stores each order in PostgreSQL, once."""
import os
import sys

import psycopg2
from confluent_kafka import Consumer

url, table = sys.argv[1:]
consumer = Consumer({"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"], "group.id": "booking",
                     "auto.offset.reset": "earliest", "enable.auto.commit": False})
consumer.subscribe(["orders"])
database = psycopg2.connect(url)


def store(order: int) -> bool:
    global database
    try:
        if database.closed:
            database = psycopg2.connect(url)
        with database, database.cursor() as cursor:
            cursor.execute(f"insert into {table} values (%s) on conflict do nothing", (order,))
        return True
    except (psycopg2.OperationalError, psycopg2.InterfaceError) as error:
        print("the database is unavailable:", error, file=sys.stderr)
        return False


while True:
    message = consumer.poll(1)
    if message is None or message.error():
        continue
    store(int(message.value()))  # The bug: the order is committed even if this has failed.
    consumer.commit(message, asynchronous=False)
