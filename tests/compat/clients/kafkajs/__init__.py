"""kafkajs: Node, with codecs from npm that bring their own binary or are JavaScript."""

from compat.clients.base import ProgramClient
from harness.toolchains import KafkaJs as Toolchain


class KafkaJs(ProgramClient):
    """Drives client.js."""

    name = "kafkajs"
    toolchain = Toolchain
    fenced = "INVALID_PRODUCER_EPOCH"  # As EndTxn says before version 2.

    def program(self):
        argv, modules = Toolchain.find()
        return argv, {"NODE_PATH": modules, "KAFKAJS_NO_PARTITIONER_WARNING": "1"}
