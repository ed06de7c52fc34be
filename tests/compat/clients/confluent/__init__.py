"""confluent-kafka: the confluent-kafka package (librdkafka of its own, newer than kcat's)."""

import pathlib

from compat.clients.base import ProgramClient
from harness.toolchains import Python


class Confluent(ProgramClient):
    """Drives program.py with the interpreter that has the package."""

    name = "confluent-kafka"
    toolchain = Python
    fenced = "_FENCED"

    def program(self):
        script = pathlib.Path(__file__).with_name("program.py")
        return [Python.find(), str(script)], {}

    def login_options(self):
        return self.login.librdkafka()
