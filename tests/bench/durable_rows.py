"""The rows of `durable`: which load runs on which sides, and the goals."""

from dataclasses import dataclass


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
    rate: int = 0  # records a second; 0 saturates
    window: int = 2000
    linger_ms: int = 1
    is_slow: bool = False  # on the slow volume
    length: int = 1  # of a run, in units of --seconds


def _throughput(partitions: int, against_kafka: float) -> Row:
    return Row(f"throughput-{partitions}", (DEFAULT, OS, KAFKA, NAKED), partitions=partitions,
               goals=(Goal("records_s", 0.7, OS, is_minimum=True),
                      Goal("records_s", against_kafka, KAFKA, is_minimum=True)))


GOALS = [
    _throughput(100, 1.0),
    _throughput(1000, 1.5),
    Row("cpu", (OS, OLD_OS), (Goal("cpu_us", 0.65, OLD_OS),)),
    Row("large-batches", (DEFAULT, OLD), (Goal("records_s", 0.95, OLD, is_minimum=True),),
        partitions=3, window=20_000, linger_ms=5),
    Row("memory", (DEFAULT, OS), (Goal("anonymous_mb", 32, OS, is_difference=True),), "memory"),
    Row("restart", (DEFAULT, OS, OLD),
        tuple(Goal("all_ms", 2000, side, is_difference=True) for side in (OS, OLD)), "restart"),
    Row("slow-volume", (DEFAULT,), (Goal("p99_ms", 50),), rate=5000, is_slow=True, length=6),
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
BY_NAME = {"goals": GOALS, "matrix": MATRIX, **{row.name: [row] for row in GOALS + MATRIX}}
