"""Runs the `sh` blocks of a page in one shell, against a fresh `quorate quickstart` cluster."""
import contextlib
import os
import re
import signal
import subprocess
import tempfile
import threading
from collections.abc import Iterator
from pathlib import Path

from docs.markdown_page import Block, Page
from harness import faults

BOOTSTRAP = "127.0.0.1:9092"
TIMEOUT_S = 180
OUTPUT_LINES = 15  # of a failed page


def script_of(blocks: list[Block]) -> str:
    """Returns a script in which each command has the same line number as on the page."""
    script = "trap 'echo \"line $LINENO: $BASH_COMMAND\" >\"$0.failed\"' ERR"
    for block in blocks:
        script += "\n" * (block.line - script.count("\n")) + block.code
    return script


def environment_in(directory: Path, binary: Path, script: str) -> dict[str, str]:
    """Links the binary under the names that the script uses, and hides the caller's settings."""
    (directory / "bin").mkdir()
    for name in {"quorate", *re.findall(r"\bkafka-[a-z-]+(?:\.sh)?", script)}:
        (directory / "bin" / name).symlink_to(binary)
    return {"PATH": f"{directory}/bin:{os.environ['PATH']}", "HOME": str(directory),
            "TMPDIR": str(directory), "LANG": "C.UTF-8", "LD_PRELOAD": faults.library("free_space")}


@contextlib.contextmanager
def running(command: list[str], directory: Path, environment: dict[str, str],
            output: int) -> Iterator[subprocess.Popen[str]]:
    """Runs a command, and kills its process group at the end or after the timeout."""
    with subprocess.Popen(command, cwd=directory, env=environment, stdin=subprocess.DEVNULL,
                          stdout=output, stderr=subprocess.STDOUT, text=True,
                          start_new_session=True) as process:
        def kill() -> None:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)

        timer = threading.Timer(TIMEOUT_S, kill)
        timer.start()
        try:
            yield process
        finally:
            timer.cancel()
            timer.join()
            kill()


def wait_until_ready(cluster: subprocess.Popen[str]) -> None:
    output = ""
    for line in cluster.stdout or ():
        if line.split()[:1] == ["bootstrap"] and BOOTSTRAP in line:
            return
        output += line
    raise OSError(f"quorate quickstart did not start at {BOOTSTRAP}: {output}")


def check(page: Page, binary: Path) -> Iterator[str]:
    """Yields the first command that fails, with the end of the output."""
    with tempfile.TemporaryDirectory(prefix="quorate-docs-", ignore_cleanup_errors=True) as name:
        directory = Path(name)
        script, log, work = directory / "page", directory / "output", directory / "work"
        script.write_text(script_of(page.blocks_in("sh")))
        work.mkdir()
        environment = environment_in(directory, binary, script.read_text())
        with (running(["quorate", "quickstart"], directory, environment, subprocess.PIPE) as nodes,
              log.open("w") as output):
            wait_until_ready(nodes)
            with running(["bash", "-e", str(script)], work, environment, output.fileno()) as shell:
                code = shell.wait()
            nodes.terminate()  # The next page needs the ports.
            last_words = nodes.communicate()[0]
        if nodes.returncode != 0:
            yield f"the cluster exited with {nodes.returncode}: {last_words}"
        if code != 0:
            failed = script.with_suffix(".failed")
            where = failed.read_text().strip() if failed.exists() else "the script"
            how = f"timed out after {TIMEOUT_S} s" if code == -signal.SIGKILL else f"exit {code}"
            tail = log.read_text(errors="replace").splitlines()[-OUTPUT_LINES:]
            yield "\n    ".join([f"{where}: {how}", *tail])
