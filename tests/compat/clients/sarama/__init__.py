"""sarama: Go."""

from compat.clients.base import ProgramClient
from harness.toolchains import Sarama as Toolchain


class Sarama(ProgramClient):
    """Drives the program built from main.go."""

    name = "sarama"
    toolchain = Toolchain
    fenced = "PRODUCER_FENCED"

    def program(self):
        return [Toolchain.find()], {}
