"""The fixture of the backup tests."""
import contextlib
import pathlib

import pytest

from backup.site_fixture import Site


@pytest.fixture
def site(fixture, short):
    with contextlib.ExitStack() as stack:
        yield Site(pathlib.Path(fixture.directory), stack, short)
