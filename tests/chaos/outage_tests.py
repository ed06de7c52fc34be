"""Each long fault and each scenario finds a bug of its kind, and passes the corrected service."""
import contextlib
import http.server
import json
import subprocess
import threading

import pytest

from chaos.programs import HERE
from harness.command import BINARY
from harness.toolchains import Python

pytestmark = pytest.mark.slow
TIMEOUT = ("unprocessed", "delivery result of each record")
STALL = ("stopped", "")
MOVED = ("stopped", "at a new address")
# The plan, the bug with its argument, and the finding with a part of its advice.
FAULTS = {
    "linger": ("do kill leader:invoices/0 --for 12s --linger 9s", "ignored-timeout 3", TIMEOUT),
    "refusing-address": ("do stop 1 --for 3s --new-address refuse", "cached-address", MOVED),
    "silent-address": ("do kill 1 --for 3s --new-address silent", "cached-address", MOVED),
    "warm-up": ("do stop 1 --for 2s --warm-up 4s", "open-port", STALL),
    "reject-writes": ("do reject-writes all --for 12s", "ignored-timeout 3", TIMEOUT),
    "checkpoint": ("program kill", "checkpoint {folder}/checkpoint", ("skipped", "where it seeks")),
    "rolling-restart": ("", "open-port", STALL),
    "kubernetes-rollout": ("", "cached-address", MOVED),
    "broker-outage": ("", "ignored-timeout 3", TIMEOUT),
    "zone-outage": ("", "ignored-timeout 3", TIMEOUT),
}
each_variant = pytest.mark.parametrize("variant", ["wrong", "right"])


def run(options, bug, variant, finding):
    name, *argument = bug.split()
    service = ([HERE / "applications" / "spool.py", "{folder}/spool", *argument, variant]
               if name == "spool" else
               [HERE / "applications" / "outages.py", name, variant, *argument])
    done = subprocess.run([BINARY, "chaos", "run", "-o", "json", "--shrink-minutes", "0", *options,
                           "--", Python.find(), *service],
                          capture_output=True, text=True, timeout=800)
    report = json.loads(done.stdout or '{"findings": []}')
    found = [(one["kind"], one["text"], one["advice"]) for one in report["findings"]]
    assert done.returncode == (4 if variant == "wrong" else 0), (found, done.stderr[-3000:])
    assert variant == "right" or any(
        kind == finding[0] and finding[1] in advice for kind, _, advice in found), found
    return report


@each_variant
@pytest.mark.parametrize("fault", FAULTS)
def test_a_fault(fault, variant):
    step, bug, finding = FAULTS[fault]
    plan = ("--step", step, "--minutes", "0.2") if step else ("--scenario", fault)
    report = run([*plan, "--input", "orders", "--results", "invoices"], bug, variant, finding)
    if (fault, variant) == ("checkpoint", "right"):
        assert "skipped" in {note["kind"] for note in report["notes"]}


@contextlib.contextmanager
def store(path):
    """An HTTP server that keeps each distinct body as a line of `path`."""
    bodies, lock = set(), threading.Lock()

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_PUT(self):
            body = self.rfile.read(int(self.headers["Content-Length"]))
            with lock, path.open("ab") as file:
                file.write(b"" if body in bodies else body + b"\n")
                bodies.add(body)
            self.send_response(200)
            self.end_headers()

        def log_message(self, *_):
            """Nothing."""

    path.touch()
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"127.0.0.1:{server.server_port}"
        server.shutdown()


@each_variant
def test_an_error_of_a_dependency(tmp_path, variant):
    with store(tmp_path / "invoices") as address:
        run(["--step", "dependency api error 3s", "--minutes", "0.2",
             "--dependency", f"api={address}", "--input", "orders", "--results-command",
             f"cat {tmp_path}/invoices"], "ignored-status http://{api}/invoices", variant,
            ("unprocessed", "must not be skipped"))


@each_variant
@pytest.mark.parametrize("plan, seconds, cause", [
    pytest.param((), 60, "outage all nodes", id="default"),
    pytest.param(("--scenario", "cluster-outage"), 300, "kill all nodes", id="cluster-outage")])
def test_an_outage_beyond_the_delivery_timeout(tmp_path, plan, seconds, cause, variant):
    (tmp_path / "orders").write_text("".join(f"order {number}\n" for number in range(200)))
    report = run([*plan, "--input", f"={tmp_path}/orders", "--input-command",
                  "echo {n} >>{folder}/spool", "--results", "invoices"], f"spool {seconds}",
                 variant, ("unprocessed", "after an error"))
    causes = [one["beside"] for one in report["findings"]]
    assert variant == "right" or any(cause in one for one in causes), causes
    assert all(cause in one or (not plan and "NOT_ENOUGH" in one) for one in causes), causes
    assert plan or variant == "wrong" or report["duration_ms"] < 420_000
