"""Writes an invoice for each order: outages.py BUG wrong|right [ARGUMENT].

ignored-timeout  commits after flush(), although a delivery has timed out after ARGUMENT seconds
cached-address   works only while the broker address that it learned at its start is healthy
open-port        stops for good if a broker accepts a connection and does not respond at once
ignored-status   posts each invoice to the URL in ARGUMENT, and ignores the status
checkpoint       resumes its invoices at a checkpoint in the file ARGUMENT, and orders at their end
"""
import http.client
import os
import pathlib
import socket
import struct
import sys
import time
import urllib.parse

from confluent_kafka import OFFSET_END, Consumer, KafkaException, Producer

BUG, WRONG, ARGUMENT = sys.argv[1], sys.argv[2] == "wrong", sys.argv[-1]
BASE = {"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"], "log_level": 0}
consumer = Consumer({**BASE, "group.id": "billing", "auto.offset.reset": "earliest",
                     "enable.auto.commit": False, "max.poll.interval.ms": 900_000})
producer = Producer({**BASE, "enable.idempotence": True} | (
    {"delivery.timeout.ms": 1000 * int(ARGUMENT)} if BUG == "ignored-timeout" else {}))


def health_of(address):
    """Sends ApiVersions."""
    try:
        with socket.create_connection(address, 1) as connection:
            connection.sendall(struct.pack(">ihhih", 10, 18, 0, 1, -1))
            return "healthy" if connection.recv(4) else "down"
    except TimeoutError:
        return "silent"
    except OSError:
        return "down"


def first_broker():
    while True:
        try:
            brokers = producer.list_topics(timeout=2).brokers
        except KafkaException:
            continue
        return brokers[min(brokers)].host, brokers[min(brokers)].port


def post(order):
    url = urllib.parse.urlsplit(ARGUMENT)
    while True:
        try:
            connection = http.client.HTTPConnection(url.netloc, timeout=5)
            connection.request("PUT", url.path, order.key())
            if connection.getresponse().status == 200 or WRONG:
                return
        except (OSError, http.client.HTTPException):
            pass
        time.sleep(0.2)


def on_delivery(error, invoice):
    if error is not None and not (WRONG and BUG == "ignored-timeout"):
        os._exit(1)
    if error is None and BUG == "checkpoint":
        pathlib.Path(f"{ARGUMENT}-{invoice.partition()}").write_text(str(invoice.offset() + 1))


def resume(_, partitions):
    for one in partitions:
        checkpoint = pathlib.Path(f"{ARGUMENT}-{one.partition}")
        if checkpoint.exists() and one.topic == "invoices":
            one.offset = int(checkpoint.read_text() or 0)
        elif checkpoint.exists() and WRONG:
            time.sleep(0.5)  # Orders arrive while it restores its state.
            one.offset = OFFSET_END
    consumer.assign(partitions)
    consumer.pause([one for one in partitions if one.topic == "invoices" and one.offset < 0][1:])


def main():
    if BUG == "checkpoint":
        consumer.subscribe(["orders", "invoices"], on_assign=resume)
    else:
        consumer.subscribe(["orders"])
    address = first_broker()
    while True:
        records = [one for one in consumer.consume(100, 0.1) if one.error() is None]
        consumer.pause([one for one in consumer.assignment()
                        if any(record.topic() == one.topic == "invoices" for record in records)])
        while BUG == "cached-address" and health_of(address) != "healthy":
            time.sleep(0.2)
            address = address if WRONG else first_broker()
        while BUG == "open-port" and WRONG and health_of(address) == "silent":
            consumer.close()
            time.sleep(3600)
        orders = [one for one in records if one.topic() == "orders"]
        for order in orders:
            if BUG == "ignored-status":
                post(order)
            else:
                producer.produce("invoices", order.value(), order.key(), on_delivery=on_delivery)
        producer.flush()
        for order in {one.partition(): one for one in orders}.values():
            consumer.commit(order)


main()
