import os
import signal
import sys
from pathlib import Path

import pytest
import quorate

ONLY = "write payments#1, lose"


def writer(idempotence: str) -> list[str]:
    script = f'echo paid | "$0" produce payments -X enable.idempotence={idempotence}'
    return ["sh", "-c", script, str(quorate.binary())]


def stand_in(directory: Path, monkeypatch: pytest.MonkeyPatch, script: str) -> None:
    path = directory / "quorate"
    path.write_text(f"#!/bin/sh\n{script}\n")
    path.chmod(0o755)
    monkeypatch.setattr(sys.modules["quorate.sweep"], "binary", lambda: path)


def test_returns_the_report() -> None:
    assert quorate.sweep(writer("true"), only=ONLY)


def test_fails_with_the_advice() -> None:
    with pytest.raises(AssertionError, match=r"enable\.idempotence=true"):
        quorate.sweep(writer("false"), only=ONLY)


def test_application_cannot_start() -> None:
    with pytest.raises(RuntimeError, match="there-is-none"):
        quorate.sweep(["./there-is-none"], only=ONLY)


def test_sweeps_services(tmp_path: Path) -> None:
    def relay(source: str, target: str) -> str:
        return (f'DB={{db}} "{quorate.binary()}" consume {source} --group {source} '
                f'--from-beginning | "{quorate.binary()}" produce {target}')

    (tmp_path / "orders").write_text("MQ==\nMg==\n")
    (tmp_path / "chaos.toml").write_text('input = "orders=orders"\nresults = "out"\n')
    report = quorate.sweep(
        config=tmp_path / "chaos.toml", topics=["middle:1"],
        services={"first": relay("orders", "middle"), "second": relay("middle", "out")},
        dependencies={"db": "127.0.0.1:{port:db}"}, input_format="base64", input_id="cat",
        match="cat", verify_command="true", inputs=1, only="first read orders:1, refuse")
    for part in ("1 without a finding", "the invariant of --verify-command", "--dependency db"):
        assert part in report


def test_passes_every_option(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    stand_in(tmp_path, monkeypatch, """printf '%s|' "$@" """)
    recorded = quorate.sweep(
        ["app", "$a b"], input="in", results="out", results_command="cat *", match="key", inputs=2,
        only="x, kill", minutes=0.5, jobs=1, setup="true", accept=Path("ok"), report="page",
        watch=1.5, allow_duplicates=True, poison=True, input_command="feed {n}",
        input_format="base64", input_id="cat", expect="baseline", verify_command="check",
        stall_timeout=90, config=Path("file"), topics=["a", "b:1"],
        services={"c": "X=1 c", "d": "d"}, dependencies={"db": "host:1"},
        schema_registry=True, input_schema=Path("in.avsc"))
    assert recorded == (
        "chaos|sweep|--input|in|--results|out|--results-command|cat *|--match|key|--inputs|2|"
        "--only|x, kill|--minutes|0.5|--jobs|1|--setup|true|--accept|ok|--report|page|"
        "--watch|1.5|--input-command|feed {n}|--input-format|base64|--input-id|cat|"
        "--expect|baseline|--verify-command|check|--stall-timeout|90|--config|file|"
        "--input-schema|in.avsc|--topic|a|--topic|b:1|"
        "--service|c=X=1 c|--service|d=d|--dependency|db=host:1|"
        "--allow-duplicates|--poison|--schema-registry|--|app|$a b|")


def test_incomplete_sweep_fails(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    stand_in(tmp_path, monkeypatch, "echo report; echo reason >&2; exit 5")
    with pytest.raises(RuntimeError, match=r"\(exit code 5\):\nreport\nreason"):
        quorate.sweep(["app"])


def test_interrupt_stops_the_application(tmp_path: Path) -> None:
    pid = tmp_path / "pid"
    script = f'echo $$ > "$0"; kill -USR1 {os.getpid()}; exec sleep 60'
    previous = signal.signal(signal.SIGUSR1, signal.default_int_handler)
    try:
        with pytest.raises(KeyboardInterrupt):
            quorate.sweep(["sh", "-c", script, pid], jobs=1, watch=60)
    finally:
        signal.signal(signal.SIGUSR1, previous)
    assert not Path("/proc", pid.read_text().strip()).exists()
