"""Stock clients lose nothing under random faults. `--seed` and `--seconds` change a run."""
import contextlib

import pytest

from guarantees.random_faults import client_process
from guarantees.random_faults.history import Outcome
from guarantees.random_faults.machines import Machines
from guarantees.random_faults.schedule import Schedule


def run(request, fixture, seconds, interval_ms):
    seed, seconds = request.config.option.seed, request.config.option.seconds or seconds
    try:
        machines = Machines(fixture, faulty=seed % 3 + 1)
        with contextlib.ExitStack() as stack:
            processes = {
                library: stack.enter_context(contextlib.closing(
                    client_process.ClientProcess(library, argv, fixture.directory)))
                for library, argv in client_process.commands(machines.cluster.servers).items()}
            schedule = Schedule(machines, processes, seed, interval_ms)
            schedule.run(seconds)
    except BaseException as error:
        error.add_note(f"To repeat: tests/run tests/{request.node.nodeid} --seed {seed} "
                       f"--seconds {seconds}")
        raise
    print(summary(schedule))


def summary(schedule):
    histories = schedule.histories
    records = sum(one.is_acknowledged for history in histories for one in history.records.values())
    outcomes = [one.outcome for history in histories for one in history.transactions]
    offsets = sum(count for history in histories for (_, event), count in history.counts.items()
                  if event == "offset-acked")
    return (f"No violation in {schedule.fault_count} faults, {records} acknowledged records, "
            f"{offsets} offset commits, {outcomes.count(Outcome.COMMITTED)} committed and "
            f"{outcomes.count(Outcome.ABORTED)} aborted transactions")


@pytest.mark.quick_disk
def test_a_minute(request, fixture):
    run(request, fixture, seconds=60, interval_ms=200)


@pytest.mark.slow
def test_half_an_hour(request, fixture, short):
    run(request, fixture, seconds=60 if short else 1800, interval_ms=50)
