"""The Markdown tables of `durable`."""

import re
import statistics
from dataclasses import dataclass, field

from durable_load import Figures
from durable_rows import Goal, Row, Side

import bench_common as common

# Each figure's heading, and its digits after the point.
_COLUMNS = {
    "records_s": ("records/s", 0),
    "p50_ms": ("p50 ms", 1),
    "p99_ms": ("p99 ms", 1),
    "worst_p99_ms": ("p99 ms of the worst second", 1),
    "cpu_us": ("CPU us a record", 1),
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
             f"{row.partitions:,} partitions"]
    if row.rate:
        parts.append(f"{row.rate:,} records/s")
    elif row.method != "creation":
        parts.append(f"at most {row.window:,} records in flight")
    return ", ".join(parts + ["slow volume"] * row.is_slow)


def _table(headings: list[str], lines: list[list[str]]) -> str:
    return "\n".join(f"| {' | '.join(cells)} |"
                     for cells in [headings, ["---"] * len(headings), *lines])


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
            + _table(["side", *(_COLUMNS[figure][0] for figure in figures)], lines))


def _goal_line(result: Result, goal: Goal) -> list[str]:
    measure, digits = _COLUMNS[goal.figure]
    if goal.against is None:
        values = result.values(goal.figure, result.row.sides[0])
    else:
        values = result.compared(goal.figure, goal.against, goal.is_difference)
        measure += f", {'more than' if goal.is_difference else 'ratio to'} {goal.against.name}"
        digits = digits if goal.is_difference else 2
    verdict = "not measured"
    if values:
        median = statistics.median(values)
        is_met = median >= goal.bound if goal.is_minimum else median <= goal.bound
        verdict = "met" if is_met else "MISSED"
    # Differences can be negative, so a dash cannot stand between the ends of their range.
    spread = re.sub(r"(?<=\d)-", " to ", common.spread(values, digits))
    return [result.row.name, measure + (", on the slow volume" if result.row.is_slow else ""),
            spread, f"at {'least' if goal.is_minimum else 'most'} {goal.bound:g}", verdict]


def goal_table(results: list[Result]) -> str:
    """Returns the goals of these rows beside what was measured; nothing if they have none."""
    lines = [_goal_line(result, goal) for result in results for goal in result.row.goals]
    headings = ["row", "measure", "median (range)", "goal", "verdict"]
    return f"\n### Goals\n\n{_table(headings, lines)}" if lines else ""
