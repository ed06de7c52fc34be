"""The Markdown tables of `durable`."""

import re
import statistics
from dataclasses import dataclass, field

from durable_load import THREAD, Figures
from durable_rows import EVERYDAY, MEAN_GOALS, Goal, Row, Side

import bench_common as common

# Each figure's heading, and its digits after the point.
_COLUMNS = {
    "records_s": ("operations/s", 0),
    "p50_ms": ("p50 ms", 1),
    "p99_ms": ("p99 ms", 1),
    "worst_p99_ms": ("p99 ms of the worst second", 1),
    "cpu_us": ("CPU us an operation", 1),
    "batch_records": ("records a batch", 1),
    "anonymous_mb": ("anonymous MB", 1),
    "first_ms": ("ms to the first acknowledgement", 0),
    "all_ms": ("ms to one on all partitions", 0),
    "wal_mb": ("WAL files MB", 0),
}


@dataclass
class Result:
    """What a row's rounds found. Sides that were left out are missing from each round."""

    row: Row
    rounds: list[dict[Side, Figures]] = field(default_factory=list)
    sentinels: list[dict[str, object]] = field(default_factory=list)

    def values(self, figure: str, side: Side) -> list[float]:
        """Returns the figure of each round that has it."""
        return [found[side][figure] for found in self.rounds if figure in found.get(side, {})]

    def compared(self, figure: str, other: Side, is_difference: bool = False) -> list[float]:
        """Compares the first side with another one, within each round."""
        pairs = zip(self.values(figure, self.row.sides[0]), self.values(figure, other),
                    strict=False)
        return [a - b if is_difference else a / b for a, b in pairs if b or is_difference]

    def as_json(self) -> dict[str, object]:
        """Returns every figure."""
        return {"row": self.row.name, "load": _describe(self.row), "sentinels": self.sentinels,
                "rounds": [{side.name: figures for side, figures in found.items()}
                           for found in self.rounds]}


def _describe(row: Row) -> str:
    parts = ["one node" if row.nodes == 1 else f"{row.nodes} nodes",
             f"{row.partitions:,} partitions", f"load {row.load}"]
    if row.rate:
        parts.append(f"{row.rate:,} records/s")
    elif row.load in ("sync", "txn", "commit"):
        parts.append(f"{row.clients} waiting at once")
    elif row.method != "creation":
        parts.append(f"at most {row.window:,} records in flight")
    return ", ".join(parts + ["slow volume"] * row.is_slow)


def _table(headings: list[str], lines: list[list[str]]) -> str:
    return "\n".join(f"| {' | '.join(cells)} |"
                     for cells in [headings, ["---"] * len(headings), *lines])


def _threads_line(result: Result, side: Side) -> str:
    """Returns the CPU time of the threads that have at least a fiftieth of it."""
    medians = {figure.removeprefix(THREAD): statistics.median(result.values(figure, side))
               for figure in result.rounds[-1][side] if figure.startswith(THREAD)}
    least = sum(medians.values()) / 50
    busy = [f"{name} {spent:.2f}" for name, spent in sorted(medians.items()) if spent > least]
    return f"\n\nCPU us an operation by thread, {side.name}: {', '.join(busy)}" if busy else ""


def row_table(result: Result) -> str:
    """Returns each side's figures, and the first side's ratios to the others."""
    sides = list(result.rounds[0])
    figures = [figure for figure in _COLUMNS if result.values(figure, sides[0])]
    lines = [[side.name, *(common.spread(result.values(figure, side), _COLUMNS[figure][1])
                           for figure in figures)] for side in sides]
    lines += [[f"ratio to {side.name}", *(common.spread(result.compared(figure, side), 2)
                                          for figure in figures)] for side in sides[1:]]
    noisy = sum(common.noisy(reading, result.sentinels) for reading in result.sentinels)
    return (f"\n### {result.row.name}: {_describe(result.row)}\n\n"
            f"Median (min-max) of {len(result.rounds)} rounds, {noisy} of them noisy; unpinned.\n\n"
            + _table(["side", *(_COLUMNS[figure][0] for figure in figures)], lines)
            + "".join(_threads_line(result, side) for side in sides if side.product != "kafka"))


def _verdict(goal: Goal, value: float | None) -> list[str]:
    bound = f"at {'least' if goal.is_minimum else 'most'} {goal.bound:g}"
    if value is None:
        return [bound, "not measured"]
    is_met = value >= goal.bound if goal.is_minimum else value <= goal.bound
    return [bound, "met" if is_met else "MISSED"]


def _mean_lines(results: list[Result]) -> list[list[str]]:
    """The geometric means of the everyday rows, if all have run against Kafka."""
    names = {row.name for row in EVERYDAY}
    everyday = [result for result in results if result.row.name in names]
    lines = []
    for goal in MEAN_GOALS if len(everyday) == len(names) else ():
        assert goal.against is not None
        ratios = [result.compared(goal.figure, goal.against) for result in everyday
                  if goal.figure != "records_s" or not result.row.rate]
        if all(ratios):
            mean = statistics.geometric_mean(map(statistics.median, ratios))
            lines.append(["geometric mean",
                          f"{_COLUMNS[goal.figure][0]}, ratio to {goal.against.name}",
                          f"{mean:.2f}", *_verdict(goal, mean)])
    return lines


def _goal_line(result: Result, goal: Goal) -> list[str]:
    measure, digits = _COLUMNS[goal.figure]
    if goal.against is None:
        values = result.values(goal.figure, result.row.sides[0])
    else:
        values = result.compared(goal.figure, goal.against, goal.is_difference)
        measure += f", {'more than' if goal.is_difference else 'ratio to'} {goal.against.name}"
        digits = digits if goal.is_difference else 2
    # Differences can be negative, so a dash cannot stand between the ends of their range.
    spread = re.sub(r"(?<=\d)-", " to ", common.spread(values, digits))
    return [result.row.name, measure + (", on the slow volume" if result.row.is_slow else ""),
            spread, *_verdict(goal, statistics.median(values) if values else None)]


def goal_table(results: list[Result]) -> str:
    """Returns the goals of these rows beside what was measured; nothing if they have none."""
    lines = [_goal_line(result, goal) for result in results for goal in result.row.goals]
    lines += _mean_lines(results)
    headings = ["row", "measure", "median (range)", "goal", "verdict"]
    return f"\n### Goals\n\n{_table(headings, lines)}" if lines else ""
