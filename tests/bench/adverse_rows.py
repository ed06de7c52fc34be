"""The conditions of `adverse`: each causes a fault in a cluster, and ends it."""

import dataclasses
import functools
import math
import time
from collections.abc import Callable

from harness.adverse import connections, disks, leaders
from harness.adverse.links import Links
from harness.adverse.load import Load
from harness.kafka import Client
from harness.node import Node
from harness.process import paused
from harness.wait import CheckFailed, check

PROBED = 2  # the partition for hand-made requests; 0 and 1 are the producers'
ELECTION_S_MAX = 40


@dataclasses.dataclass
class Scene:
    """A cluster under load. `leader` leads all partitions of `topic`."""

    nodes: list[Node]
    links: Links
    topic: str
    leader: Node
    loads: list[Load]


@dataclasses.dataclass
class Row:
    """`bring` returns the value of `figure`, or None for the number of leader moves."""

    title: str
    bring: Callable[[Scene], float | None]
    figure: str = "leader moves"
    is_disk_stall: bool = False
    leader_is_controller: bool = False


def reset_links(scene: Scene) -> None:
    for _ in range(3):
        check(scene.links.reset() > 0, "no connection passes the relays")
        time.sleep(1.5)


def stall(seconds: float, times: int, scene: Scene) -> None:
    for _ in range(times):
        with disks.stalled(scene.leader):
            time.sleep(seconds)
        for load in scene.loads:
            load.wait_acknowledged(ahead_s=0.5)


def pause(seconds: float, scene: Scene) -> None:
    with paused(scene.leader):
        time.sleep(seconds)


def upload_halves(scene: Scene) -> None:
    with connections.unfinished_uploads(scene.leader, 3, size=100_000_000, sent=50_000_000):
        time.sleep(6)


def pipeline_reads(scene: Scene) -> float:
    with Client(scene.leader.address) as client:
        return connections.missed_writes(client, scene.topic, PROBED, 50)


def half_close(scene: Scene) -> float:
    request = connections.produce_request(scene.topic, [PROBED], connections.batch())
    with Client(scene.leader.address) as client:
        return connections.lost_responses(client, request, 20)


def crash_controller(scene: Scene) -> float:
    """The syncs stay slow until the producers are served again."""
    with disks.slow_syncs(scene.nodes, 0.2):
        began = time.monotonic()
        scene.leader.kill()
        try:
            leaders.active_controller(leaders.other_than(scene.leader, scene.nodes), ELECTION_S_MAX)
        except CheckFailed:
            return math.inf
        elected = time.monotonic() - began
        for load in scene.loads:
            load.wait_acknowledged()
    return elected


# Only the first row uses the relays. The last one restarts a node, which leaves its JVM cold.
ROWS = {
    "reset": Row("Connections between nodes are reset three times", reset_links),
    "pipeline": Row("A read is pipelined behind a write", pipeline_reads, "missed writes of 50"),
    "half-close": Row("The client closes its sending side", half_close, "lost responses of 20"),
    "uploads": Row("Three requests of 100 MB are half sent", upload_halves),
    "stalls": Row("The leader's disk stalls twice for 3 s", functools.partial(stall, 3, 2),
                  is_disk_stall=True),
    **{f"stall-{seconds}": Row(f"The leader's disk stalls for {seconds} s",
                               functools.partial(stall, seconds, 1), is_disk_stall=True)
       for seconds in (1, 3, 8)},
    **{f"pause-{seconds}": Row(f"The leader pauses for {seconds} s",
                               functools.partial(pause, seconds)) for seconds in (1, 3, 8)},
    "election": Row("Each fsync takes 200 ms, and the active controller crashes", crash_controller,
                    "s to a new controller", leader_is_controller=True),
}
