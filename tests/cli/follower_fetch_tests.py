"""A follower sends its consumers back to the leader when it cannot vouch for its metadata."""
from harness.adverse import leaders
from harness.brokers import Brokers
from harness.fixture import produce_lines
from harness.wait import eventually


def test_a_follower_without_a_controller_serves_no_consumer(fixture):
    cluster = Brokers(fixture)
    leader, follower = cluster.add(4), cluster.add(5, "broker.rack=b")
    cluster.run("topic", "create", "t", "--replica-assignment", "4:5")
    produce_lines(leader, "t", ["a"])

    def fetch():
        response = leaders.call(follower, "Fetch", 11, {"RackId": "b", "Topics": [
            {"Topic": "t", "Partitions": [{"PartitionMaxBytes": 1000}]}]})
        return response["Responses"][0]["Partitions"][0]

    eventually(lambda: fetch()["Records"], "the follower does not serve")
    for number in 1, 2, 3:
        cluster.nodes[number].kill()
    eventually(lambda: fetch()["PreferredReadReplica"] == 4, "the follower still serves")
    assert not fetch()["Records"]
