"""A slow in-sync replica delays only the transactions of its own partitions."""
import time

from cli.support.adverse import transactional_producer
from harness.adverse import leaders
from harness.brokers import Brokers
from harness.process import paused
from harness.wait import check, eventually

MAX_DELAY_S = 4  # A marker waits for its replicas for at least 5 s.


def test_a_waiting_marker_delays_no_other_transaction_of_its_coordinator_and_leader(fixture):
    cluster = Brokers(fixture, "transaction.state.log.num.partitions=1",
                      "broker.session.timeout.ms=60000", "replica.lag.time.max.ms=60000")
    # The coordinator is one of the brokers 1 to 3, so all markers share one connection to 4.
    slow, other = (transactional_producer(cluster.servers, name, 30) for name in ("slow", "other"))
    leader, follower = cluster.add(4), cluster.add(5)
    leaders.create("slow", [[leader, follower]])
    leaders.create("other", [[leader, cluster.nodes[1]]])

    def write(producer, topic, number):
        producer.begin_transaction()
        producer.list_topics(topic, timeout=30)
        producer.produce(topic, str(number))
        check(producer.flush(30) == 0, "the record is not written")

    def states():
        return {one["TransactionalId"]: one["TransactionState"] for number in (1, 2, 3) for one in
                leaders.call(cluster.nodes[number], "ListTransactions", 0, {})["TransactionStates"]}

    write(slow, "slow", 0)
    write(other, "other", 0)
    with paused(follower):
        slow.commit_transaction(30)
        for number in 1, 2, 3:
            began = time.monotonic()
            other.commit_transaction(30)
            write(other, "other", number)  # This waits for the previous transaction's marker.
            delay_s = time.monotonic() - began
            check(delay_s < MAX_DELAY_S, f"the transaction took {delay_s:.1f} s")
        check(states()["slow"] == "PrepareCommit", "the marker did not wait for the follower")
    eventually(lambda: cluster.numbers("slow") == [0], "the slow transaction does not end")
