"""Containers of a new image, or of the one in $QUORATE_IMAGE, without an engine's service."""
import os
import pathlib
import signal
import subprocess
import tempfile

import pytest

from deploy.image.containers import Engine
from deploy.image.engine import set_up_network, show, unpack_layout
from harness.command import ROOT
from harness.installer import online


def pytest_itemcollected(item):
    item.add_marker(pytest.mark.root)
    item.add_marker(pytest.mark.xdist_group("image"))


@pytest.fixture(scope="session")
def image(own_mounts):
    with tempfile.TemporaryDirectory(prefix="quorate-image-") as work:
        path = pathlib.Path(os.environ.get("QUORATE_IMAGE", f"{work}/image.tar"))
        if "QUORATE_IMAGE" not in os.environ:
            online(ROOT / "deploy/image", "--output", path)
        yield path, unpack_layout(path, pathlib.Path(work, "layout"))


@pytest.fixture
def engine(image, fixture):
    set_up_network()
    engine = Engine(*image, pathlib.Path(fixture.directory))
    yield engine
    engine.close()
    subprocess.run(["ip", "link", "delete", "engine"], check=True)
    for container in engine.containers:
        show(container)
        if container.process:
            number = container.process.returncode - 128
            assert number <= 0 or number in (signal.SIGKILL, signal.SIGTERM), "a container crashed"
