"""The check of share consumers' reports finds each kind of wrong history."""
import math
import types

import pytest

from compat.share_readers import Delivery, outcomes

UNCONFIRMED = math.inf
ACCEPTED = (2, "accept", 100, 101)


def outcomes_of(history):
    """`history` has the delivery count, the action and both times of each delivery of offset 0."""
    reader = types.SimpleNamespace(deliveries=[Delivery("a", 0, *one) for one in history])
    return outcomes([reader], {0})


@pytest.mark.parametrize("other", [
    (1, "release", 99, 99.5), (1, "release", 101.5, 101.6), (1, "accept", 110, UNCONFIRMED)])
def test_an_earlier_delivery_may_be_reported_late(other):
    assert outcomes_of([ACCEPTED, other]) == {"accepted": 1}


@pytest.mark.parametrize(("history", "fault"), [
    ([ACCEPTED, (1, "release", 102.5, 102.6)], "after it was finished"),
    ([ACCEPTED, (2, "release", 101.5, 101.6)], "after it was finished"),
    ([ACCEPTED, (3, "accept", 112, UNCONFIRMED)], "after it was finished"),
    ([ACCEPTED, (1, "reject", 99, 99.5)], "finished twice"),
    ([(6, "release", 99, 99.5)], "beyond the limit"),
    ([(4, "release", 99, 99.5)], "dropped before the limit"),
    ([], "never delivered")])
def test_a_wrong_history_is_rejected(history, fault):
    with pytest.raises(AssertionError, match=fault):
        outcomes_of(history)
