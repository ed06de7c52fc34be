"""Rules of Kafka's protocol that client libraries rely on, by requests made by hand."""
import concurrent.futures
import time

from harness import batches as wire
from harness.batches import record
from harness.fixture import create, produce_lines
from harness.kafka import Client
from harness.process import paused
from harness.wait import check, eventually

INVALID_TIMESTAMP, OFFSET_METADATA_TOO_LARGE, NOT_ENOUGH_REPLICAS = 32, 12, 19
NOT_ENOUGH_REPLICAS_AFTER_APPEND = 20
GROUP_ID_NOT_FOUND, UNSUPPORTED_COMPRESSION_TYPE, INVALID_RECORD = 69, 76, 87
UNSTABLE_OFFSET_COMMIT = 88
LATEST = -1
END_WAIT_S = 0.2  # how long ListOffsets waits for a slow follower


def batch(*records, **fields):
    now = int(time.time() * 1000)
    return wire.batch_of(b"".join(records), len(records), now, now, **fields)


def write(client, topic, records, acks=-1, version=8):
    """Produces to partition 0; returns its part of the answer."""
    return client.call("Produce", version, {
        "Acks": acks, "TimeoutMs": 10000,
        "TopicData": [{"Name": topic, "PartitionData": [{"Index": 0, "Records": records}]}],
    })["Responses"][0]["PartitionResponses"][0]


def end_of(client, topic, version=5):
    partition = {"PartitionIndex": 0, "Timestamp": LATEST}
    answer = client.call("ListOffsets", version, {
        "ReplicaId": -1, "Topics": [{"Name": topic, "Partitions": [partition]}]})
    return answer["Topics"][0]["Partitions"][0]


def fetch(client, topic, offset=0, **fields):
    """A Fetch v12 of partition 0; returns its part of the answer."""
    partition = {"Partition": 0, "FetchOffset": offset, "PartitionMaxBytes": 1 << 20}
    answer = client.call("Fetch", 12, {
        "MaxWaitMs": 0, "Topics": [{"Topic": topic, "Partitions": [partition]}], **fields})
    return answer["Responses"][0]["Partitions"][0]


def commit(group, offset, metadata="", **fields):
    partition = {"PartitionIndex": 0, "CommittedOffset": offset, "CommittedMetadata": metadata}
    return {"GroupId": group, "Topics": [{"Name": "t", "Partitions": [partition]}], **fields}


def commit_error(answer):
    return answer["Topics"][0]["Partitions"][0]["ErrorCode"]


def coordinator_of(node, group):
    """Its node id; who asks first has the topic of offsets made."""
    with Client(node.address) as client:
        asked = {"CoordinatorKeys": [group]}
        told = client.call("FindCoordinator", 4, asked)["Coordinators"][0]
    check(told["ErrorCode"] == 0, f"{told}")
    return told["NodeId"]


def pair(fixture, *lines):
    """Two nodes, of which the second may stand still for a second without being given up."""
    lines = ["broker.session.timeout.ms=20000", "replica.lag.time.max.ms=20000", *lines]
    node = fixture.node(extra=lines).start()
    return node, fixture.node("other", node_id=2, controller=node, extra=lines).start()


def replicas_in_sync(client, topic):
    [told] = client.call("Metadata", 8, {"Topics": [{"Name": topic}]})["Topics"]
    return set(told["Partitions"][0]["IsrNodes"])


def create_on_both(node, topic, **configs):
    """A topic on both nodes of a pair, which the first one leads."""
    asked = {"Name": topic, "NumPartitions": -1, "ReplicationFactor": -1,
             "Assignments": [{"PartitionIndex": 0, "BrokerIds": [1, 2]}],
             "Configs": [{"Name": name.replace("_", "."), "Value": value}
                         for name, value in configs.items()]}
    with Client(node.address) as client:
        told = client.call("CreateTopics", 5, {"Topics": [asked], "TimeoutMs": 10000})["Topics"][0]
        check(told["ErrorCode"] == 0, f"{told}")
        eventually(lambda: end_of(client, topic)["ErrorCode"] == 0, f"{topic} has no leader")
        # One that was still starting is taken in later.
        eventually(lambda: replicas_in_sync(client, topic) == {1, 2}, f"{topic} is not on both")


def test_the_end_has_what_was_acknowledged(fixture):
    """Who writes with acks=1 and then asks for the end is told one behind the record."""
    node, _ = pair(fixture)
    create_on_both(node, "t")
    short = 0
    with Client(node.address) as client:
        for _ in range(100):
            written = write(client, "t", batch(record()), acks=1)
            check(written["ErrorCode"] == 0, f"{written}")
            asked = time.monotonic()
            if end_of(client, "t")["Offset"] <= written["BaseOffset"]:
                short += 1
                check(time.monotonic() - asked >= END_WAIT_S, "the leader did not wait")
    check(short < 50, f"{short} of 100 times the end lacks the record")


def test_an_epoch_before_all_records(fixture):
    """It ended where the first known one begins; undefined would look like a truncation."""
    node = fixture.node().start()
    create(node, "t")
    check(node.stop() == 0, "stopped")
    node.start()

    def answer(epoch):
        partition = {"Partition": 0, "LeaderEpoch": epoch}
        with Client(node.address) as client:
            told = client.call("OffsetForLeaderEpoch", 4, {
                "ReplicaId": -1, "Topics": [{"Topic": "t", "Partitions": [partition]}]})
        told = told["Topics"][0]["Partitions"][0]
        return told["ErrorCode"], told["LeaderEpoch"], told["EndOffset"]

    check(answer(0) == (0, 0, 0), f"in an empty log: {answer(0)}")
    produce_lines(node, "t", ["a"])
    check(answer(0) == (0, 0, 0), f"before the first record's: {answer(0)}")
    check(answer(99) == (0, -1, -1), f"newer than all: {answer(99)}")


def test_a_silent_producer_goes_on(fixture):
    """One whose state was given up after a long pause continues with its next number."""
    node = fixture.node(extra=["producer.id.expiration.ms=1",
                               "log.retention.check.interval.ms=100"]).start()
    create(node, "t")
    with Client(node.address) as client:
        producer = client.call("InitProducerId", 4, {
            "TransactionalId": None, "TransactionTimeoutMs": 1000})["ProducerId"]

        def error(sequence):
            told = write(client, "t", batch(record(), producer=(producer, 0, sequence)))
            return told["ErrorCode"]

        for sequence in range(3):
            # All clients repeat what is refused with NOT_ENOUGH_REPLICAS.
            errors = [error(sequence)]
            if errors == [19]:
                errors.append(error(sequence))
            check(errors[-1] == 0, f"number {sequence}: errors {errors}")
            time.sleep(0.5)  # The pause is what is tried.


def test_commits_on_their_way(fixture):
    """Who asks for stable offsets never gets the one before a commit that is being stored."""
    node, other = pair(fixture, "offsets.topic.num.partitions=1",
                       "offsets.topic.replication.factor=2")
    create(node, "t")
    asked = {"Groups": [{"GroupId": "g", "Topics": [{"Name": "t", "PartitionIndexes": [0]}]}],
             "RequireStable": True}

    eventually(lambda: coordinator_of(node, "g"), "no coordinator")
    leader = (node, other)[coordinator_of(node, "g") - 1]
    with Client(leader.address) as client, Client(leader.address) as reader:
        eventually(lambda: commit_error(client.call("OffsetCommit", 8, commit("g", 1))) == 0,
                   "the first commit")
        with paused(other if leader is node else node):
            stored = client.send("OffsetCommit", 8, commit("g", 2))
            time.sleep(0.2)  # It reaches the coordinator, and no second replica.
            told = reader.send("OffsetFetch", 8, asked)
            time.sleep(0.2)
        told = told()["Groups"][0]["Topics"][0]["Partitions"][0]
        stable = told["ErrorCode"] == UNSTABLE_OFFSET_COMMIT or told["CommittedOffset"] == 2
        check(stable, f"{told}")
        check(commit_error(stored()) == 0, "the second commit")


def test_who_may_commit(fixture):
    """A generation belongs to a group that is there; without one anybody may, up to the limit."""
    node = fixture.node().start()
    create(node, "t")
    eventually(lambda: coordinator_of(node, "g"), "no coordinator")
    with Client(node.address) as client:
        eventually(lambda: commit_error(client.call("OffsetCommit", 9, commit("g", 1))) == 0,
                   "without a generation")
        member = commit("none", 1, GenerationIdOrMemberEpoch=3, MemberId="m")
        error = commit_error(client.call("OffsetCommit", 9, member))
        check(error == GROUP_ID_NOT_FOUND, f"with a generation: {error}")
        errors = [commit_error(client.call("OffsetCommit", 9, commit("g", 1, "ü" * length)))
                  for length in (4096, 4097)]
        check(errors == [0, OFFSET_METADATA_TOO_LARGE], f"4096 characters and one more: {errors}")


def test_each_record_counts(fixture):
    """One without a key in a compacted topic, or too old for the broker's file, is refused."""
    node = fixture.node(extra=["log.message.timestamp.before.max.ms=3600000"]).start()
    create(node, "keys", "-c", "cleanup.policy=compact")
    create(node, "young")
    create(node, "old", "-c", "message.timestamp.before.max.ms=864000000")
    with Client(node.address) as client:
        told = write(client, "keys", batch(record(key=b"k"), record(index=1)))
        check(told["ErrorCode"] == INVALID_RECORD, f"without a key: {told}")
        check([error["BatchIndex"] for error in told["RecordErrors"]] == [1], f"named: {told}")
        day_old = batch(record(), record(time_delta=-86400000, index=1))
        told = write(client, "young", day_old)
        check(told["ErrorCode"] == INVALID_TIMESTAMP, f"a day old: {told}")
        check(write(client, "old", day_old)["ErrorCode"] == 0, "a topic's own limit")


def test_codecs(fixture):
    """zstd came with version 7; a topic's own codec is that of what is stored."""
    node = fixture.node().start()
    create(node, "t")
    create(node, "packed", "-c", "compression.type=lz4")
    with Client(node.address) as client:
        told = write(client, "t", batch(record(), attributes=4), version=6)
        check(told["ErrorCode"] == UNSUPPORTED_COMPRESSION_TYPE, f"zstd in version 6: {told}")
        check(write(client, "packed", batch(record(value=b"v" * 5000)))["ErrorCode"] == 0, "packed")
        stored = fetch(client, "packed")["Records"]
        check(stored[22] & 7 == 3 and len(stored) < 1000, f"stored in {len(stored)} bytes")


def test_an_empty_fetch_is_answered(fixture):
    """Without partitions there is nothing to wait for."""
    node = fixture.node().start()
    with Client(node.address) as client:
        started = time.monotonic()
        client.call("Fetch", 12, {"MaxWaitMs": 5000, "MinBytes": 1, "SessionEpoch": 0})
        took = time.monotonic() - started
    check(took < 2, f"it took {took:.1f} s")


def test_tools_read_each_replica(fixture):
    """The stock replica verification tool asks with replica id -2, and followers too."""
    node, other = pair(fixture)
    create_on_both(node, "t")
    with Client(node.address) as client, Client(other.address) as follower:
        check(write(client, "t", batch(record()))["ErrorCode"] == 0, "written")
        # The follower learns by its next fetch that the record is committed.
        eventually(lambda: fetch(follower, "t", ReplicaId=-2)["Records"], "no record is read")


def test_reads_go_on_while_writes_wait(fixture):
    """Produce requests that wait for a replica leave memory for all others."""
    node, other = pair(fixture, "queued.max.request.bytes=1000000")
    create_on_both(node, "t", min_insync_replicas="2")
    large = {"Acks": -1, "TimeoutMs": 20000, "TopicData": [{
        "Name": "t", "PartitionData": [
            {"Index": 0, "Records": batch(record(value=b"v" * 900000))}]}]}
    with Client(node.address) as first, Client(node.address) as second, \
            concurrent.futures.ThreadPoolExecutor() as writers:
        write(first, "t", batch(record()))
        with paused(other):
            # What memory does not allow is not read, and may hold up who sends it.
            waiting = [writers.submit(client.call, "Produce", 8, large)
                       for client in (first, second)]
            time.sleep(0.2)
            with Client(node.address, timeout=3) as reader:
                try:
                    check(fetch(reader, "t")["Records"], "the first record")
                except TimeoutError:
                    check(False, "a fetch waits behind the writes")
        codes = {told.result()["Responses"][0]["PartitionResponses"][0]["ErrorCode"]
                 for told in waiting}
        # A machine so busy that the other stood still for longer than pings allow gives it up.
        check(codes <= {0, NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS_AFTER_APPEND},
              f"they were not written: {codes}")
