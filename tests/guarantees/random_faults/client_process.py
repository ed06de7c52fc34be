"""A process that runs the clients of one library.

It reads these commands, and prints the lines of history.py:

    start NAME ROLE TOPIC PARTITIONS INTERVAL_MS SEED
    stop NAME

ROLE is `idempotent`, `transactional`, `group` or `share`. NAME is also the client's group and
transactional id. A producer pauses for INTERVAL_MS on average, and its values begin with SEED.

librdkafka also has the role `verify`, with the further arguments RACK PARTITION:BEGIN:END...
It reads these offsets and stops by itself. It runs here because corrupt bytes can abort it.
"""
import pathlib
import subprocess
import sys
import threading

from harness.toolchains import Java

HERE = pathlib.Path(__file__).parent


def commands(servers):
    """Returns the command line of each library."""
    java = Java.find().with_program(HERE / "JavaClients.java")
    return {"java": java.command("JavaClients", servers),
            "rdkafka": [sys.executable, str(HERE / "rdkafka_clients.py"), servers]}


class ClientProcess:
    """Keeps its output in NAME.events and NAME.log, and dies with the thread that started it."""

    def __init__(self, name, argv, directory):
        self._name, self._log = name, pathlib.Path(directory, f"{name}.log")
        self._histories = {}  # by client
        with self._log.open("w") as errors:
            self._process = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", *argv], text=True, stdin=subprocess.PIPE,
                stdout=subprocess.PIPE, stderr=errors)
        self._thread = threading.Thread(target=self._listen, daemon=True)
        self._thread.start()

    def start(self, client, history, *arguments):
        self._histories[client] = history
        print("start", client, *arguments, file=self._process.stdin, flush=True)

    def stop(self, client):
        print("stop", client, file=self._process.stdin, flush=True)

    def check_running(self):
        assert self._process.poll() is None and self._thread.is_alive(), (
            f"{self._name} ended with {self._process.poll()}: "
            f"{self._log.read_text(errors='replace')[-1500:]}")

    def close(self):
        self._process.kill()
        self._thread.join()
        self._process.communicate()

    def _listen(self):
        with self._log.with_suffix(".events").open("w") as events:
            for line in self._process.stdout:
                events.write(line)
                if line.endswith("\n"):  # A kill can cut the last line short.
                    self._histories[line.split()[0]].add(line)
