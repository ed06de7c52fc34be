"""After an unclean election, a share group gets the records that replace those it had finished."""
import pytest

from cli.support.recovery import NO_ELECTION_DELAY, UNCLEAN, leader, write
from harness import share_wire
from harness.brokers import Brokers
from harness.wait import eventually


class Queue:
    """The group `workers` has accepted offsets 0-9 of `t`. Broker 5 is down, and 4 has 0-29."""

    def __init__(self, fixture):
        settings = {**share_wire.QUICK_GROUPS, **share_wire.state_topic(3),
                    "offsets.topic.num.partitions": 1}
        self.cluster = cluster = Brokers(fixture, NO_ELECTION_DELAY,
                                         *(f"{key}={value}" for key, value in settings.items()))
        self.addresses = [node.address for node in cluster.nodes.values()]
        # The coordinators' topics are created now, and so lie on the brokers that stay up.
        cluster.run("topic", "create", "other", "-p", "1")
        share_wire.configure(self.addresses, "workers", {"share.auto.offset.reset": "earliest"})
        share_wire.ShareMember(self.addresses, "workers", "other").leave()
        cluster.add(4)
        cluster.add(5)
        cluster.run("topic", "create", "t", "--replica-assignment", "4:5", "-c", UNCLEAN,
                    "-c", "min.insync.replicas=1")
        write(cluster, "t", range(10))
        self.expect(range(10))
        cluster.nodes[5].stop()
        write(cluster, "t", range(20))

    def fail_over(self, old, new):
        self.cluster.nodes[old].stop()
        self.cluster.nodes[new].start(wait=False)
        eventually(lambda: leader(self.cluster) == new, f"broker {new} is not elected")

    def expect(self, offsets):
        member = share_wire.ShareMember(self.addresses, "workers", "t")
        assert sorted(member.acquire(len(offsets))) == list(offsets)
        member.acknowledge(offsets)
        member.leave()


@pytest.fixture
def queue(fixture):
    return Queue(fixture)


def test_a_reset_to_an_offset_that_is_then_lost_skips_nothing(queue):
    queue.cluster.run("group", "reset", "workers", "--topic", "t", "--to-latest", "--yes")
    queue.fail_over(4, 5)
    write(queue.cluster, "t", range(30))
    queue.expect(range(10, 40))


def test_unclean_elections_back_and_forth_skip_nothing(queue):
    queue.fail_over(4, 5)
    write(queue.cluster, "t", range(30))
    queue.expect(range(10, 40))
    queue.fail_over(5, 4)
    write(queue.cluster, "t", range(20))
    queue.expect(range(10, 50))


@pytest.mark.slow
def test_a_reset_between_unclean_elections_skips_nothing(queue):
    queue.fail_over(4, 5)
    write(queue.cluster, "t", range(30))
    queue.cluster.run("group", "reset", "workers", "--topic", "t", "--to-latest", "--yes")
    queue.fail_over(5, 4)
    write(queue.cluster, "t", range(20))
    queue.expect(range(10, 50))
