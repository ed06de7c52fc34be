"""Compares what consumers have read with what the cluster has acknowledged.

The reads of all consumers are merged into one log. That log must match the producers' reports, and
each consumer must have read all of it. Each function yields one sentence for each violation.
"""
import collections

from guarantees.random_faults.history import Outcome


def violations(history):
    """REQUIRES: the producers have stopped, and the consumers have reached the end."""
    return [*log_violations(history), *missed_records(history)]


def log_violations(history):
    """All violations that a consumer cannot undo by catching up."""
    log = merged_log(history)
    yield from history.failures
    yield from _wrong_records(history, log)
    yield from _lost_records(history, log)
    yield from _reordered_records(history, log)
    yield from _wrong_offsets(history)


def merged_log(history):
    """Returns sorted tuples of partition, offset and value."""
    return sorted(set().union(*(view.reads for view in history.views.values())))


def missed_records(history):
    log = merged_log(history)
    for consumer, view in history.views.items():
        for partition, offset, value in log:
            if view.covers(partition, offset) and (partition, offset, value) not in view.reads:
                yield f"missed: {consumer} has not read {value} at {partition}@{offset}"


def _wrong_records(history, log):
    values, places = {}, {}
    for partition, offset, value in log:
        place, record = f"{partition}@{offset}", history.records.get(value)
        if values.setdefault(place, value) != value:
            yield f"diverged: {place} was read as {values[place]} and as {value}"
        if record is None:
            yield f"altered: no producer has sent {value}, which is at {place}"
        elif places.setdefault(value, place) != place:
            yield f"duplicated: {value} is at {places[value]} and at {place}"
        elif record.transaction and record.transaction.outcome is Outcome.ABORTED:
            yield f"aborted: {value} is visible at {place}"
        elif record.partition != partition or record.offset not in (-1, offset):
            yield f"moved: {value} is at {place} instead of {record.partition}@{record.offset}"


def _lost_records(history, log):
    visible = {value for _, _, value in log}
    for value, record in history.records.items():
        if record.is_acknowledged and not record.transaction and value not in visible:
            yield f"lost: {value} was acknowledged at {record.partition}@{record.offset}"
    for transaction in history.transactions:
        is_committed = transaction.outcome is Outcome.COMMITTED or (
            transaction.outcome is Outcome.IN_DOUBT and not visible.isdisjoint(transaction.values))
        for value in transaction.values:
            if is_committed and value not in visible:
                record = history.records[value]
                yield (f"lost: {value} is part of a committed transaction, and was acknowledged at "
                       f"{record.partition}@{record.offset}")


def _reordered_records(history, log):
    latest = collections.defaultdict(int)  # numbers by producer and partition
    for partition, offset, value in log:
        if record := history.records.get(value):
            if record.number < latest[record.producer, partition]:
                yield f"reordered: {value} at {partition}@{offset} follows a later record"
            latest[record.producer, partition] = record.number


def _wrong_offsets(history):
    """A fetch returns the last acknowledged offset, or a higher one whose commit is in doubt."""
    for (client, partition), events in history.offsets.items():
        allowed = {-1}
        for event, offset in events:
            if event == "offset-sent":
                allowed.add(offset)
            elif event == "offset-acked":
                allowed = {one for one in allowed if one >= offset}
            elif offset not in allowed:
                yield (f"offset: {client} has fetched {offset} for partition {partition} instead "
                       f"of one of {sorted(allowed)}")
