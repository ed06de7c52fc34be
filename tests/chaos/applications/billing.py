"""Writes an invoice for each order: billing.py BUG wrong|right.

commit-before-flush  commits a batch before its invoices are delivered
logged-errors        only logs a failed delivery
auto-commit          leaves the offsets to auto-commit, and never flushes
no-rewind            aborts a failed transaction, and continues with the next orders
ignored-fence        continues with a transactional producer that is fenced
"""
import json
import os
import sys

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaException, Producer

BUG, WRONG = sys.argv[1], sys.argv[2] == "wrong"
TRANSACTIONAL = BUG in ("no-rewind", "ignored-fence")
BASE = {"bootstrap.servers": os.environ["BOOTSTRAP_SERVERS"], "client.id": "billing"}
consumer = Consumer({**BASE, "group.id": "billing", "auto.offset.reset": "earliest",
                     "group.protocol": os.environ.get("GROUP_PROTOCOL", "classic"),
                     "enable.auto.commit": BUG == "auto-commit",
                     "enable.auto.offset.store": BUG != "auto-commit" or WRONG})
producer = Producer({**BASE, "enable.idempotence": True,
                     **({"transactional.id": "billing"} if TRANSACTIONAL else {})})
failed = []


def on_delivery(error, _):
    if error is not None:
        print(f"not delivered: {error}", file=sys.stderr)
        failed.append(error)


def send(orders):
    for order in orders:
        invoice = json.dumps({"order": int(order.value())})
        producer.produce("invoices", invoice, order.key(), on_delivery=on_delivery)


def at_least_once(orders):
    send(orders)
    if WRONG and BUG == "auto-commit":
        producer.poll(0)
        return
    if WRONG and BUG == "commit-before-flush":
        consumer.commit(asynchronous=False)
    producer.flush()
    if failed and not (WRONG and BUG == "logged-errors"):
        os._exit(1)
    if BUG == "auto-commit":
        for order in orders:
            consumer.store_offsets(order)
    elif not (WRONG and BUG == "commit-before-flush"):
        consumer.commit(asynchronous=False)


def exactly_once(orders):
    producer.begin_transaction()
    try:
        send(orders)
        producer.send_offsets_to_transaction(consumer.position(consumer.assignment()),
                                             consumer.consumer_group_metadata())
        producer.commit_transaction()
    except KafkaException as error:
        if not error.args[0].txn_requires_abort():
            raise
        producer.abort_transaction()
        if WRONG and BUG == "no-rewind":
            return
        for partition in consumer.committed(consumer.assignment()):
            if partition.offset < 0:
                partition.offset = OFFSET_BEGINNING
            consumer.seek(partition)


def main():
    batch = []
    # A batch must not span a rebalance: its first orders would come again.
    consumer.subscribe(["orders"], on_revoke=lambda *_: batch.clear())
    if TRANSACTIONAL:
        producer.init_transactions()
    while True:
        order = consumer.poll(0.05)
        if order is not None and order.error() is None:
            batch.append(order)
        if batch and (order is None or len(batch) == 10):
            try:
                (exactly_once if TRANSACTIONAL else at_least_once)(batch)
            except (KafkaException, SystemError):
                if not (WRONG and BUG == "ignored-fence"):
                    raise
            batch.clear()


main()
