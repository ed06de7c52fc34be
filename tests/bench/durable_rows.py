"""The rows of `durable`: which load runs on which sides, and the goals."""

from dataclasses import dataclass, replace
from typing import Any


@dataclass(frozen=True)
class Side:
    """A server, and the settings of its topics."""

    product: str  # quorate, old, kafka or naked
    name: str
    configs: tuple[tuple[str, str], ...] = ()


_OS = (("quorate.durability", "os"),)
DEFAULT = Side("quorate", "Quorate, flush-before-ack")
OS = Side("quorate", "Quorate, os", _OS)
OLD = Side("old", "old Quorate, flush-before-ack")
OLD_OS = Side("old", "old Quorate, os", _OS)
KAFKA = Side("kafka", "Kafka, no flush")
KAFKA_FLUSH = Side("kafka", "Kafka, flush.messages=1", (("flush.messages", "1"),))
NAKED = Side("naked", "naked broker, flushing")


@dataclass(frozen=True)
class Goal:
    """A bound on a figure of a row's first side: by itself, or compared with another side's."""

    figure: str
    bound: float
    against: Side | None = None
    is_minimum: bool = False
    is_difference: bool = False  # otherwise a ratio


@dataclass(frozen=True)
class Row:
    """A load. Its first side is compared with each of the others."""

    name: str
    sides: tuple[Side, ...]
    goals: tuple[Goal, ...] = ()
    method: str = "load"  # a key of durable_runs.METHODS
    nodes: int = 1
    partitions: int = 1000
    load: str = "keyed"  # of clients/keyed
    clients: int = 1
    size: int = 1000
    has_zstd: bool = False
    rate: int = 0  # records a second; 0 saturates
    window: int = 2000
    linger_ms: int = 1
    is_slow: bool = False  # on the slow volume
    length: int = 1  # of a run, in units of --seconds


def _everyday(name: str, partitions: int, **load: Any) -> Row:
    return Row(name, (DEFAULT, KAFKA, OLD), partitions=partitions, **load)


def _with_goals(row: Row) -> Row:
    if row.name == "sync-1":  # One client waits for each flush, and Kafka makes none.
        return replace(row, goals=(Goal("cpu_us", 0.7, KAFKA),))
    throughput = () if row.rate else (Goal("records_s", 1.0, KAFKA, is_minimum=True),)
    return replace(row, goals=(Goal("cpu_us", 0.6, KAFKA), *throughput))


def _cloud(partitions: int, rate: int) -> Row:
    return Row(f"cloud-{partitions}", (DEFAULT, OLD), (Goal("p99_ms", 50),), partitions=partitions,
               rate=rate, is_slow=True, length=15)


def _replicated(partitions: int, against_os: float) -> Row:
    return Row(f"replicated-{partitions}", (DEFAULT, OS, OLD), nodes=3, partitions=partitions,
               goals=(Goal("records_s", against_os, OS, is_minimum=True),))


EVERYDAY = [_with_goals(row) for row in (
    _everyday("keyed-12", 12),
    _everyday("keyed-100", 100),
    _everyday("keyed-1000", 1000),
    _everyday("keyed-100B", 100, size=100, window=20_000),
    _everyday("tail-100", 100, load="tail"),
    _everyday("zstd-100", 100, load="tail", has_zstd=True),
    _everyday("fanout-5", 24, load="tail", clients=5),
    _everyday("tail-latency", 100, load="tail", rate=10_000),
    _everyday("sync-1", 12, load="sync", linger_ms=0),
    _everyday("sync-200", 12, load="sync", clients=200, linger_ms=0),
    _everyday("txn-20", 12, load="txn", clients=20),
    _everyday("commit-100", 1, load="commit", clients=100),
    _everyday("backlog-300", 300, load="backlog"),
)]
# For the geometric means of the everyday rows.
MEAN_GOALS = (Goal("cpu_us", 0.4, KAFKA), Goal("records_s", 1.4, KAFKA, is_minimum=True))
CLOUD = [
    _cloud(1000, 40_000),
    _cloud(5000, 10_000),
    # More in flight than the write-ahead log holds, beside as much as the volume takes.
    Row("cloud-overload", (DEFAULT, OLD), partitions=5000, window=200_000, is_slow=True, length=5),
    Row("cloud-best", (DEFAULT, OLD), partitions=5000, window=10_000, is_slow=True, length=5),
]
REPLICATED = [
    _replicated(100, 0.6),
    _replicated(1000, 0.9),
    Row("replicated-latency", (DEFAULT, OS, OLD), (Goal("p99_ms", 3, OS),), nodes=3,
        partitions=100, load="tail", rate=10_000),
]
GOALS = [
    Row("os", (OS, OLD_OS), (Goal("records_s", 0.95, OLD_OS, is_minimum=True),)),
    Row("large-batches", (DEFAULT, OLD), (Goal("records_s", 0.95, OLD, is_minimum=True),),
        partitions=3, window=20_000, linger_ms=5),
    Row("memory", (DEFAULT, OS), (Goal("anonymous_mb", 128, OS, is_difference=True),), "memory"),
    Row("restart", (DEFAULT, OS, OLD),
        tuple(Goal("all_ms", 2000, side, is_difference=True) for side in (OS, OLD)), "restart"),
    Row("latency", (DEFAULT, OS), (Goal("p50_ms", 3, OS),), nodes=3, rate=5000),
    Row("creation", (DEFAULT, OS), (Goal("all_ms", 2, OS),), "creation", nodes=3),
    Row("failover", (DEFAULT, OS), (Goal("all_ms", 2, OS),), "failover", nodes=3, rate=5000),
]
MATRIX = [
    Row(f"{nodes}n-{partitions}p-{rate or 'max'}",
        (DEFAULT, OS, KAFKA, KAFKA_FLUSH, *([NAKED] if nodes == 1 and not rate else [])),
        nodes=nodes, partitions=partitions, rate=rate)
    for nodes in (1, 3) for partitions in (3, 100, 1000) for rate in (0, 5000)
]
GROUPS = {"everyday": EVERYDAY, "cloud": CLOUD, "replicated": REPLICATED, "goals": GOALS,
          "matrix": MATRIX}
BY_NAME = GROUPS | {row.name: [row] for rows in GROUPS.values() for row in rows}
