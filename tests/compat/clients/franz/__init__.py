"""franz-go: Go."""

from compat.clients.base import ProgramClient
from harness.toolchains import FranzGo


class Franz(ProgramClient):
    """Drives the program built from main.go."""

    name = "franz-go"
    toolchain = FranzGo
    fenced = "PRODUCER_FENCED"

    def program(self):
        return [FranzGo.find()], {}
