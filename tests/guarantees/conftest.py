"""Runs each test with every combination of the parameters that it names."""
import itertools

import pytest

PARAMETERS = {"disk": ("empty", "reverted", "corrupted"), "role": ("leader", "follower"),
              "starts": ("first", "last"), "absent": (1, 2, 3),
              "durability": ("flush-before-ack", "os")}
# All other combinations are slow. In the default run, random_faults/ covers the faults of one disk.
SAMPLE = ("two_of_three_resume_writes.1",)


def pytest_generate_tests(metafunc):
    def case(values):
        name = ".".join(map(str, values))
        is_sample = f"{metafunc.function.__name__[5:]}.{name}" in SAMPLE
        return pytest.param(*values, id=name, marks=() if is_sample else pytest.mark.slow)

    if keys := [key for key in PARAMETERS if key in metafunc.fixturenames]:
        metafunc.parametrize(keys, list(map(case, itertools.product(*map(PARAMETERS.get, keys)))))
