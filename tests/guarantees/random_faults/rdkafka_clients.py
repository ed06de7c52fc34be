"""`rdkafka_clients.py SERVERS` runs librdkafka's clients, each on its own thread.

client_process.py describes the commands, and history.py the output. JavaClients.java is its twin.
"""
import contextlib
import itertools
import random
import sys
import threading
import urllib.parse

import confluent_kafka as kafka

FIRST_BURST = 100  # records, so that a new log soon passes the start offset of its predecessor
# librdkafka provokes these itself during an abort. It sends EndTxn although the coordinator has not
# accepted any partition of the transaction, or it retries a batch with a lower sequence number.
FATAL_IN_ABORT = (kafka.KafkaError.INVALID_TXN_STATE, kafka.KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER)
OUTPUT = threading.Lock()


class Client:
    def __init__(self, servers, name, topic, partitions, interval_ms, seed):
        self.name, self.topic, self.partitions = name, topic, int(partitions)
        self.interval, self.seed = int(interval_ms) / 1000, seed
        self.random, self.numbers = random.Random(seed), itertools.count()
        self.stopping = threading.Event()
        self.settings = {"bootstrap.servers": servers, "client.id": name,
                         "reconnect.backoff.max.ms": 500, "retry.backoff.max.ms": 500}

    def report(self, *words):
        with OUTPUT:
            sys.stdout.write(" ".join(map(str, (self.name, *words))).replace("\n", " ") + "\n")
            sys.stdout.flush()

    def run(self, role, *arguments):
        try:
            getattr(self, role)(*arguments)
        except Exception as error:
            self.report("failed", repr(error))
        self.report("stopped")

    def is_running_after_pause(self):
        return not self.stopping.wait(self.random.uniform(0, 2 * self.interval))

    def send(self, producer, count, on_error):
        def on_delivery(error, message):
            if error:
                self.report(on_error, message.value().decode(), error)
            else:
                offset = message.offset()
                self.report("ack", message.value().decode(), -1 if offset is None else offset)

        for number in itertools.islice(self.numbers, count):
            value, partition = f"{self.seed}.{number}", self.random.randrange(self.partitions)
            self.report("send", value, partition)
            producer.produce(self.topic, value, partition=partition, on_delivery=on_delivery)

    def idempotent(self):
        producer = kafka.Producer(self.settings | {"enable.idempotence": True,
                                                   "message.timeout.ms": 0})
        self.send(producer, FIRST_BURST, "failed")
        while self.is_running_after_pause():
            self.send(producer, self.random.randint(1, 3), "failed")
            producer.poll(0)
        producer.flush()

    def transactional(self):
        """Commits no offsets: librdkafka 2.16 waits forever in `send_offsets_to_transaction` once
        the group's coordinator has been missing from the metadata."""
        producer = self.new_transactional_producer()
        while self.is_running_after_pause():
            if not self.try_commit(producer) and not self.try_abort(producer):
                producer = self.new_transactional_producer()

    def new_transactional_producer(self):
        """With its long backoff, an abort often finds a batch that waits for a retry."""
        producer = kafka.Producer(self.settings | {
            "transactional.id": self.name, "retry.backoff.ms": 1000, "retry.backoff.max.ms": 1000})
        self.retry(producer.init_transactions)
        return producer

    def try_commit(self, producer):
        self.report("begin")
        producer.begin_transaction()
        try:
            if self.fill_transaction(producer):
                self.report("commit")
                self.retry(producer.commit_transaction)
                self.report("committed")
                return True
        except kafka.KafkaException as error:
            # `produce` fails with _STATE once an earlier record has made the abort necessary.
            if not (error.args[0].txn_requires_abort()
                    or error.args[0].code() == kafka.KafkaError._STATE):
                raise
            self.report("handled", error)
        return False

    def try_abort(self, producer):
        """Returns False if the application needs a new producer."""
        try:
            self.retry(producer.abort_transaction)
        except kafka.KafkaException as error:
            if error.args[0].code() not in FATAL_IN_ABORT:
                raise
            self.report("handled", error)
            return False
        self.report("aborted")
        return True

    def fill_transaction(self, producer):
        """Returns whether to commit. The application gives up on records that take too long."""
        for _ in range(self.random.randint(1, 3)):
            self.send(producer, self.random.choice((1, 1, 2, 4)), "handled")
            if producer.flush(self.random.choice((0.3, 0.8, 1, 10))):
                if self.random.random() < 0.3:
                    producer.purge(in_flight=self.random.random() < 0.5)
                return False
            self.is_running_after_pause()
        if self.random.random() < 0.8:
            return True
        self.send(producer, 1, "handled")  # The abort finds it in the queue or in flight.
        return False

    def retry(self, call):
        while True:
            try:
                return call(10)
            except kafka.KafkaException as error:
                if not error.args[0].retriable():
                    raise
                self.report("handled", error)

    def fetch_offsets(self, consumer):
        wanted = [kafka.TopicPartition(self.topic, index) for index in range(self.partitions)]
        while True:
            try:
                found = consumer.committed(wanted, 10)
                if not any(one.error for one in found):
                    break
            except kafka.KafkaException as error:
                self.report("handled", error)
            self.is_running_after_pause()
        for one in found:
            self.report("offset-fetched", one.partition, max(one.offset, -1))

    def report_reads(self, messages):
        """Returns the next offset of each partition that had records."""
        positions = {}
        for message in messages:
            if error := message.error():
                self.report("failed" if error.fatal() else "handled", error)
            else:
                self.report("read", message.partition(), message.offset(),
                            urllib.parse.quote(message.value() or b"?", safe=""))
                positions[message.partition()] = message.offset() + 1
        return positions

    def group(self):
        """Reads committed records, and checks no CRCs. Both are librdkafka's defaults."""
        consumer = kafka.Consumer(self.settings | {
            "group.id": self.name, "enable.auto.commit": False, "auto.offset.reset": "earliest"})
        with contextlib.closing(consumer):
            consumer.subscribe([self.topic])
            while not self.stopping.is_set():
                if positions := self.report_reads(consumer.consume(1000, 0.5)):
                    self.fetch_offsets(consumer)
                    self.commit_offsets(consumer, positions)
            self.fetch_offsets(consumer)

    def commit_offsets(self, consumer, positions):
        for partition, offset in positions.items():
            self.report("offset-sent", partition, offset)
        try:
            for one in consumer.commit(asynchronous=False, offsets=[
                    kafka.TopicPartition(self.topic, *one) for one in positions.items()]):
                if not one.error:
                    self.report("offset-acked", one.partition, one.offset)
        except kafka.KafkaException as error:
            self.report("handled", error)

    def share(self):
        consumer = kafka.ShareConsumer(self.settings | {"group.id": self.name})
        with contextlib.closing(consumer):
            consumer.subscribe([self.topic])
            while self.is_running_after_pause():
                self.report_reads(consumer.poll(0.5))

    def verify(self, rack, *ranges):
        bounds = [tuple(map(int, one.split(":"))) for one in ranges]
        ends = {partition: end for partition, _, end in bounds}
        consumer = kafka.Consumer(self.settings | {
            "group.id": self.name, "enable.auto.commit": False, "auto.offset.reset": "error",
            "enable.partition.eof": True, "client.rack": rack, "fetch.wait.max.ms": 50})
        with contextlib.closing(consumer):
            consumer.assign([kafka.TopicPartition(self.topic, partition, begin)
                             for partition, begin, _ in bounds])
            while ends:
                message = consumer.poll()
                if not message.error():
                    self.report_reads([message])
                elif message.error().code() != kafka.KafkaError._PARTITION_EOF:
                    raise kafka.KafkaException(message.error())
                if message.offset() >= ends.get(message.partition(), 0):
                    ends.pop(message.partition(), None)


def main(servers):
    clients = {}
    for line in sys.stdin:
        match line.split():
            case "start", name, role, *arguments:
                clients[name] = Client(servers, name, *arguments[:4])
                threading.Thread(target=clients[name].run, args=(role, *arguments[4:]),
                                 daemon=True).start()
            case "stop", name:
                clients.pop(name).stopping.set()


if __name__ == "__main__":
    main(*sys.argv[1:])
