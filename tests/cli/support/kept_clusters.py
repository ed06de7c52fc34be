"""Scripts that use `quorate cluster up` with a registry of their own."""
import contextlib
import json
import os
import subprocess

from harness.command import BINARY
from harness.wait import check


def environment(fixture):
    """A registry and temporary files of this test alone."""
    return {"PATH": os.environ["PATH"], "XDG_RUNTIME_DIR": fixture.directory,
            "TMPDIR": fixture.directory, "quorate": BINARY}


def shell(fixture, script, code=0):
    done = subprocess.run(["bash", "-c", script], env=environment(fixture), cwd=fixture.directory,
                          text=True, capture_output=True, timeout=60, check=False)
    check(done.returncode == code, f"{script}: {done.returncode} {done.stdout} {done.stderr}")
    return done.stdout


@contextlib.contextmanager
def ended_at_last(fixture):
    """No cluster that was kept outlives the test, whatever becomes of that."""
    try:
        yield
    finally:
        shell(fixture, '"$quorate" cluster down --all')


@contextlib.contextmanager
def chaos_cluster(fixture, nodes=3):
    """Runs shell commands against a cluster with a chaos proxy before it."""
    with ended_at_last(fixture):
        start = f'eval "$("$quorate" cluster up --chaos --nodes {nodes} --keep)"'
        settings = shell(fixture, f"{start}; export -p | grep -E 'BOOTSTRAP_SERVERS|QUORATE'")
        yield lambda script, code=0: shell(fixture, f"{settings}\n{script}", code)


def running(fixture):
    return json.loads(shell(fixture, '"$quorate" cluster list -o json'))["clusters"]


def data_left(fixture):
    return [name for name in os.listdir(fixture.directory)
            if name.startswith("quorate-") and name != "quorate-clusters"]
