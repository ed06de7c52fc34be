"""Libraries that are preloaded into servers, to give them faulty disks, clocks and threads."""
import os
import pathlib

from harness.installer import cached, online


def library(name):
    """Returns the path of this folder's NAME.c, compiled."""
    source = pathlib.Path(__file__).with_name(f"{name}.c")
    return str(cached(name, lambda directory: online(
        "cc", "-shared", "-fPIC", "-o", directory / f"{name}.so", source), source) / f"{name}.so")


def preloaded(*names):
    """Returns the environment variable that loads these libraries, and those that we have."""
    return {"LD_PRELOAD": " ".join([*map(library, names), os.environ.get("LD_PRELOAD", "")])}


def with_free_space(variables=None):
    """Returns our environment and `variables`, for a server that sees a half empty disk."""
    environment = {**os.environ, **(variables or {})}
    preloaded = environment.get("LD_PRELOAD", "")
    return environment | {"LD_PRELOAD": f"{preloaded} {library('free_space')}"}
