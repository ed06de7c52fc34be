"""A server process that knows how it may end, and the verdict on all of them."""
import contextlib
import os
import pathlib
import signal
import struct
import subprocess

SHUTDOWN_S = 60
unjudged = []  # every Server that `judge` has not seen


class NodeFailed(AssertionError):
    """A server crashed, exited unexpectedly or did not shut down."""


class Server(subprocess.Popen):
    """It may end by a SIGKILL, SIGTERM or SIGINT of the test, or with a code in `expected`."""

    def __init__(self, argv, log_path, stop_code=0, **options):
        self.log_path, self.stop_code = pathlib.Path(log_path), stop_code
        self.expected, self.hung = set(), False
        with open(log_path, "ab") as log:
            super().__init__(argv, stdin=subprocess.DEVNULL, stdout=log, stderr=log, **options)
        unjudged.append(self)

    def send_signal(self, number):
        if self.poll() is None and number in (signal.SIGKILL, signal.SIGTERM, signal.SIGINT):
            # A signal ends a server that has not installed its handler yet.
            self.expected |= {-number, self.stop_code}
        super().send_signal(number)

    def begin_shutdown(self):
        if self.stop_code not in self.expected:  # A second signal would cut it short.
            self.terminate()
        self.send_signal(signal.SIGCONT)

    def await_shutdown(self, seconds):
        """Returns the exit code. A server that takes longer is killed, and fails the test."""
        try:
            return self.wait(seconds)
        except subprocess.TimeoutExpired:
            self.hung = True
            self.kill()
            return self.wait()

    def fault(self):
        """Returns what is wrong with the way it ended, or None."""
        code = self.returncode
        if code in self.expected and not self.hung:
            return None
        what = ("did not shut down in time" if self.hung else f"exited with {code}" if code >= 0
                else f"died of {signal.Signals(-code).name}")
        log = self.log_path.read_text(errors="replace") if self.log_path.exists() else ""
        return f"a node {what}; its log is {self.log_path}:\n{log[-1500:]}"


def pause(node):
    """Returns once all threads of `node` stand still: on a busy machine, some run on a while."""
    os.kill(node.process.pid, signal.SIGSTOP)
    os.waitid(os.P_PID, node.process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)


@contextlib.contextmanager
def paused(node):
    """The process of `node` stands still meanwhile."""
    pause(node)
    try:
        yield
    finally:
        os.kill(node.process.pid, signal.SIGCONT)


def judge(servers):
    """Shuts down those that still run. Raises NodeFailed unless all ended as expected."""
    __tracebackhide__ = True
    servers = [server for server in servers if server in unjudged]
    for server in servers:
        server.begin_shutdown()
    for server in servers:
        server.await_shutdown(SHUTDOWN_S)
        unjudged.remove(server)
    faults = [fault for server in servers if (fault := server.fault())]
    faults += [f"process {pid} of the binary died of {signal.Signals(number).name}"
               for pid, number in take_crashes().items()]
    if faults:
        raise NodeFailed("\n".join(faults))


def judge_in(directory):
    """Judges all servers whose logs are below `directory`."""
    judge([server for server in unjudged if server.log_path.is_relative_to(directory)])


def take_crashes():
    """Returns {pid: signal} of the crashes that faults/crash_log.c logged since the last call."""
    if "CRASH_LOG" not in os.environ:
        return {}
    with open(os.environ["CRASH_LOG"], "r+b") as log:
        if entries := log.read():
            log.truncate(0)
    return dict(struct.iter_unpack("ii", entries))


def threads_of(pid):
    """Yields the /proc directory and the name of each thread that has not ended meanwhile."""
    for task in pathlib.Path(f"/proc/{pid}/task").iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            yield task, (task / "comm").read_text().strip()
