"""The programs of `mistakes`, and how each is started."""
import pathlib

from harness import toolchains

HERE = pathlib.Path(__file__).resolve().parent

# Language, what the mistake does to the application, what the advice has to say, and how many of
# the program have to run.
MISTAKES = {
    "acks": ("python", "lost", "acks=all", 1),
    "idempotence": ("python", "doubled", "enable.idempotence=true", 1),
    "reset": ("go", "skipped", "AtStart()", 1),
    "commit-first": ("python", "unprocessed", "only once the results are delivered", 1),
    "unflushed": ("python", "unprocessed", "only once the results are delivered", 1),
    "pool": ("java", "unprocessed", "only once the results are acknowledged", 1),
    "not-awaited": ("node", "unprocessed", "only once its result is acknowledged", 1),
    "own-offset": ("node", "repeated", "offset + 1", 1),
    "swallowed": ("go", "unprocessed", "check the delivery result", 1),
    "poll-interval": ("java", "repeated", "max.poll.interval.ms", 1),
    "revocation": ("go", "repeated", "OnPartitionsLost()", 2),
    "txn-offsets": ("python", "repeated", "send_offsets_to_transaction()", 1),
    "metadata": ("java", "repeated", "consumer.groupMetadata()", 2),
}
WRITERS = ("acks", "idempotence", "reset")  # the others work on `orders`


def commands(languages):
    """How each language's program is started, without its mistake."""
    known = {}
    if "python" in languages:
        known["python"] = [toolchains.Python.find(), str(HERE / "mistakes" / "confluent.py")]
    if "node" in languages:
        _, modules = toolchains.KafkaJs.find()
        known["node"] = ["env", f"NODE_PATH={modules}", "KAFKAJS_NO_PARTITIONER_WARNING=1", "node",
                         str(HERE / "mistakes" / "kafkajs.js")]
    if "java" in languages:
        java = toolchains.Java.find().with_program(HERE / "mistakes" / "Worker.java")
        known["java"] = java.command("Worker")
    if "go" in languages:
        known["go"] = [toolchains.GoProgram(HERE / "mistakes" / "franz").find()]
    return known
