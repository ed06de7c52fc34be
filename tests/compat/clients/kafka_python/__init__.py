"""kafka-python: the kafka-python package, pure Python."""

import pathlib

from compat.clients.base import ProgramClient
from harness.toolchains import Python


class KafkaPython(ProgramClient):
    """Drives program.py with the interpreter that has the package."""

    name = "kafka-python"
    toolchain = Python
    fenced = "ProducerFencedError"

    def program(self):
        script = pathlib.Path(__file__).with_name("program.py")
        return [Python.find(), str(script)], {}

    def login_options(self):
        return self.login.kafka_python()
