"""The checker accepts a correct history, and detects each kind of violation."""
import pytest

from guarantees.random_faults.checker import violations
from guarantees.random_faults.history import History, View

# `c` is not acknowledged, `d` and `e` are committed, `f` is aborted, and `g` and `h` are in doubt.
WRITES = """p send a 0; p send b 0; p send c 0; p ack a 0; p ack b -1;
    t begin; t send d 0; t send e 0; t ack d 3; t ack e 4; t commit; t committed;
    t begin; t send f 0; t ack f 6; t commit; t aborted;
    t begin; t send g 0; t send h 0; t commit"""
OFFSETS = "g offset-sent 0 2; g offset-acked 0 2; g offset-sent 0 4; g offset-acked 0 4"


def history_of(log, *events):
    """`log` has one letter for each offset, and a dot where a consumer gets nothing."""
    history = History()
    reads = [f"r read 0 {offset} {value}" for offset, value in enumerate(log) if value != "."]
    for line in ";".join([WRITES, *reads, *events]).split(";"):
        history.add(line)
    return history


def kinds(history):
    return {violation.split(":")[0] for violation in violations(history)}


@pytest.mark.parametrize("log, expected", [
    ("abcde", set()), ("ab.de", set()), ("abcde...gh", set()),
    (".bcde", {"lost"}), ("a.cde", {"lost"}), ("abcd", {"lost"}), ("abcde...g", {"lost"}),
    ("abbde", {"duplicated"}), ("abxde", {"altered"}), ("abcde.f", {"aborted"}),
    ("acbde", {"reordered"}), (".abde", {"moved"})])
def test_the_log_is_checked(log, expected):
    assert kinds(history_of(log)) == expected


def test_an_open_transaction_must_be_invisible():
    assert kinds(history_of("abcdei", "t begin", "t send i 0")) == {"aborted"}


def test_consumers_must_agree():
    assert "diverged" in kinds(history_of("abcde", "s read 0 2 b"))


def test_each_consumer_must_read_all_of_its_range():
    history = history_of("abcde", "s read 0 4 e")
    assert kinds(history) == {"missed"}
    history.views["s"].ranges = {0: range(4, 9)}
    assert not kinds(history)
    history.views["idle"] = View()
    assert kinds(history) == {"missed"}


@pytest.mark.parametrize("fetched, expected", [
    (4, set()), (6, set()), (2, {"offset"}), (-1, {"offset"}), (5, {"offset"})])
def test_committed_offsets_are_checked(fetched, expected):
    history = history_of("abcde", OFFSETS, "g offset-sent 0 6", f"g offset-fetched 0 {fetched}")
    assert kinds(history) == expected


def test_a_failed_client_is_a_violation():
    assert violations(history_of("abcde", "p failed badly")) == ["p failed badly"]
