"""Asks a server whether it is up, and has topics made: one connection per call.

Used where no client library should stand in the way: readiness and cold-start times.
"""

import dataclasses
import time

from harness.kafka import Client


class WireError(Exception):
    """The server could not be reached, or answered with an error."""


@dataclasses.dataclass
class Metadata:
    """Answer to a Metadata request: node ids, and per topic its error and partition leaders."""

    brokers: list
    controller: int
    topics: dict  # name -> (error code, {partition: leader node id, -1 = none})
    in_sync: dict  # (name, partition) -> node ids of its in-sync replicas


def _call(address, api, version, request, timeout):
    """Sends one request on a fresh connection; returns the answer."""
    try:
        with Client(address, timeout, name="wire") as client:
            return client.call(api, version, request)
    except (OSError, ValueError) as error:
        raise WireError(f"{address}: {error}") from error


def metadata(address, topics=(), timeout=2.0):
    """Asks one server (`host:port`) for its brokers and for `topics`."""
    answer = _call(address, "Metadata", 4, {
        "Topics": [{"Name": name} for name in topics], "AllowAutoTopicCreation": False}, timeout)
    return Metadata(
        [broker["NodeId"] for broker in answer["Brokers"]], answer["ControllerId"],
        {topic["Name"]: (topic["ErrorCode"], {part["PartitionIndex"]: part["LeaderId"]
                                              for part in topic["Partitions"]})
         for topic in answer["Topics"]},
        {(topic["Name"], part["PartitionIndex"]): part["IsrNodes"]
         for topic in answer["Topics"] for part in topic["Partitions"]})


def create_topic(address, name, partitions, replication, configs=(), timeout=15.0):
    """Creates a topic; `configs` is a dict or pairs. Raises WireError with the error code."""
    wanted = {"Name": name, "NumPartitions": partitions, "ReplicationFactor": replication,
              "Configs": [{"Name": key, "Value": str(value)}
                          for key, value in dict(configs).items()]}
    answer = _call(address, "CreateTopics", 2, {"Topics": [wanted],
                                                "TimeoutMs": int(timeout * 1000)}, timeout + 5)
    for topic in answer["Topics"]:
        if topic["ErrorCode"] != 0:
            raise WireError(f"create {name}: error {topic['ErrorCode']} "
                            f"{topic['ErrorMessage'] or ''}")


def delete_topic(address, name, timeout=15.0):
    """Deletes a topic. Raises WireError with the error code."""
    answer = _call(address, "DeleteTopics", 1, {"TopicNames": [name],
                                                "TimeoutMs": int(timeout * 1000)}, timeout + 5)
    for topic in answer["Responses"]:
        if topic["ErrorCode"] != 0:
            raise WireError(f"delete {name}: error {topic['ErrorCode']}")


def wait_ready(addresses, deadline_s, alive=lambda: True, poll_s=0.05):
    """Waits until every address names all brokers and a controller.

    Returns the seconds it took. `alive` is asked on each poll; when it returns False, or when
    `deadline_s` has passed, WireError is raised with the last reason.
    """
    start = time.monotonic()
    reason = "not asked yet"
    waiting = list(addresses)
    while waiting:
        try:
            answer = metadata(waiting[0])
            if len(answer.brokers) >= len(addresses) and answer.controller >= 0:
                waiting.pop(0)
                continue
            reason = f"{waiting[0]} names brokers {answer.brokers}"
        except WireError as error:
            reason = str(error)
        if not alive():
            raise WireError("a server process ended; " + reason)
        if time.monotonic() - start > deadline_s:
            raise WireError(f"not ready after {deadline_s} s: {reason}")
        time.sleep(poll_s)
    return time.monotonic() - start


def wait_leaders(addresses, topic, partitions, deadline_s, poll_s=0.005):
    """Waits until every address names a leader for each of the topic's partitions."""
    start = time.monotonic()
    waiting = list(addresses)
    while waiting:
        try:
            error, leaders = metadata(waiting[0], [topic]).topics.get(topic, (3, {}))
            if error == 0 and len(leaders) == partitions and min(leaders.values()) >= 0:
                waiting.pop(0)
                continue
        except WireError:
            pass
        if time.monotonic() - start > deadline_s:
            raise WireError(f"{topic} has no leaders at {waiting[0]} after {deadline_s} s")
        time.sleep(poll_s)
    return time.monotonic() - start
