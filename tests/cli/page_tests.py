"""Follows the manual's security pages in order, on the node that docs/tls.md starts."""
import collections
import contextlib
import os
import re
import signal
import subprocess

from harness.command import BINARY, ROOT, quorate
from harness.ports import free_port
from harness.wait import check, eventually

PAGES = ("tls.md", "authentication.md", "authorization.md", "console.md")
LOGIN = "--command-config security/users/admin/client.properties"
READY = f"until quorate topic list {LOGIN} >/dev/null 2>&1; do sleep 0.1; done\n"


def low_port():
    """Nodes hear each other 10,000 ports above their clients."""
    while (port := free_port()) > 55000:
        pass
    return port


def blocks(ports):
    """Yields (language, text) of each block to apply, with free ports substituted."""
    for name in PAGES:
        with open(os.path.join(ROOT, "docs", name)) as f:
            page = f.read()
        # This example needs the files of a user whom no page creates.
        page = re.sub(r"^## Delegation tokens\n.*?(?=^## )", "", page, flags=re.M | re.S)
        for language, text in re.findall(r"^```(\w+)\n(.*?)^```", page, re.M | re.S):
            if language in ("sh", "bash", "properties") and "/etc/quorate/" not in text:
                yield language, re.sub(r"\b(919\d|8080)\b", lambda port: str(ports[port[0]]), text)


class Terminal:
    """A shell in an empty directory, which has `quorate`; a command that fails ends it."""

    def __init__(self, fixture):
        self.directory = os.path.join(fixture.directory, "empty")
        self.said = os.path.join(fixture.directory, "said")
        programs = os.path.join(fixture.directory, "bin")
        os.mkdir(self.directory)
        os.mkdir(programs)
        os.symlink(os.path.realpath(BINARY), os.path.join(programs, "quorate"))
        with open(self.said, "w") as said:
            self.shell = subprocess.Popen(
                ["bash", "-e", "-o", "pipefail"], cwd=self.directory, stdin=subprocess.PIPE,
                stdout=said, stderr=said, text=True, start_new_session=True,
                env={**os.environ, "PATH": f"{programs}:{os.environ['PATH']}"})

    def __enter__(self):
        return self

    def __exit__(self, *unused):
        """Ends the server too, which a shell that has failed leaves behind."""
        with contextlib.suppress(ProcessLookupError):  # It has left none.
            os.killpg(self.shell.pid, signal.SIGKILL)
        self.shell.communicate()

    def type(self, text):
        """Returns what was said meanwhile, also by the server."""
        before = os.path.getsize(self.said)
        done = self.said + ".done"
        with open(self.said + ".typed", "w") as f:
            f.write(f"{text}touch {done}\n")
        self.shell.stdin.write(f"source {self.said}.typed </dev/null\n")
        self.shell.stdin.flush()
        eventually(lambda: os.path.exists(done) or self.shell.poll() is not None, text, 60)
        with open(self.said) as f:
            f.seek(before)
            said = f.read()
        check(os.path.exists(done), f"{text}\nfailed: {said[-1500:]}")
        os.remove(done)
        return said

    def change_settings(self, lines):
        """Puts them in the place of those that the node has, and starts it again."""
        path = os.path.join(self.directory, "server.properties")
        with open(path) as f:
            settings = [line.partition("=") for line in [*f, *lines.splitlines(keepends=True)]]
        with open(path, "w") as f:
            f.writelines(f"{key}={value}" for key, value in {k: v for k, _, v in settings}.items())
        self.type("kill %1\nwait %1 || true\nquorate server server.properties &\n" + READY)


def test_the_page_about_security_works_as_it_is_typed(fixture):
    """Each shell block runs, each block of settings is taken, and the first one's record stays."""
    ports = collections.defaultdict(low_port)
    with Terminal(fixture) as terminal:
        for language, text in blocks(ports):
            (terminal.change_settings if language == "properties" else terminal.type)(text)
            said = terminal.type(f"quorate consume greetings --from-beginning -e {LOGIN}\n")
            check("hello" in said.splitlines(), said)
        code, out, err = quorate("topic", "list", "--bootstrap-server",
                                 f"localhost:{ports['9192']}", "--timeout-ms", "2000")
        check(code != 0 and "greetings" not in out, f"without a login: {code} {out} {err}")
