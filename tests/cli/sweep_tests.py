"""`quorate chaos sweep`, with programs made of Quorate's own commands."""
import json
import os
import pathlib
import signal
import subprocess
import xml.etree.ElementTree as ET

from cli.support.kept_clusters import data_left, environment, running, shell
from harness.command import BINARY
from harness.wait import check

# Looks at its topic, writes one record, and ends.
WRITER = """sh -c 'echo paid | "$quorate" produce payments -X enable.idempotence=%s'"""
# Hands each input on, and keeps its place in a file: before or after the result is written.
COPIER = r"""
touch "$1/done"
"$quorate" consume orders --from-beginning --property print.key=true | while read -r key _; do
  grep -qx "$key" "$1/done" && continue
  [ "$2" = before ] && echo "$key" >> "$1/done"
  echo "$key:done" | "$quorate" produce invoices -X enable.idempotence=false \
    --property parse.key=true --property key.separator=:
  echo "$key" >> "$1/done"
done
"""


def sweep(fixture, arguments, code):
    return shell(fixture, f'"$quorate" chaos sweep {arguments} 2>&1', code)


def test_sweep_finds_what_a_lost_answer_does_to_a_writer(fixture):
    """The command that it prints repeats it; the reports have each try; nothing is left."""
    said = sweep(fixture, f"--report page.html --junit tests.xml -- {WRITER % 'false'}", 4)
    for part in ("\nFAILED: 2 injection points, 7 faults tried", "6 without a finding, 1 failed",
                 "write payments#1 (Produce)", "the response was lost, 2 of 2 times",
                 "enable.idempotence=true"):
        check(part in said, said)
    [again] = [line for line in said.splitlines() if line.startswith("  again")]
    said = shell(fixture, again.replace("again    quorate", '"$quorate"') + " 2>&1", 4)
    check("1 fault tried" in said and "2 of 2" in said, said)
    folder = pathlib.Path(fixture.directory)
    check((folder / "page.html").read_text().count('class="sq ') == 7, "a square for each")
    tests = ET.parse(folder / "tests.xml").getroot()
    check([test.get("name") for test in tests if test.find("failure") is not None]
          == ["write payments#1, lose"], "JUnit")
    (folder / "meant").write_text("doubled topic=payments: its readers take a record once\n")
    check("1 accepted" in sweep(fixture, f"--accept meant -- {WRITER % 'false'}", 0), "accepted")
    check(running(fixture) == [] and data_left(fixture) == [], "something is left")


def test_sweep_does_not_say_that_a_writer_without_inputs_survives(fixture):
    said = sweep(fixture, f"-- {WRITER % 'true'}", 0)
    check("10 without a finding" in said and "surviv" not in said, said)
    *_, unproven, result = said.splitlines()
    check("--input-command" in unproven, said)
    check(result.startswith("PASSED: ") and result.endswith("; results not checked"), said)


def test_sweep_finds_a_place_that_is_saved_too_early(fixture):
    """Each try has a folder of its own, which a program that was killed finds again."""
    (pathlib.Path(fixture.directory) / "copier").write_text(COPIER)
    for when, code in (("before", 4), ("after", 0)):
        out = shell(fixture, '"$quorate" chaos sweep -o json --input orders --results invoices '
                    "--inputs 1 --only 'write invoices:1, kill-before' "
                    f"-- bash copier {{folder}} {when}", code)
        [one] = json.loads(out)["tries"]
        kinds = [finding["kind"] for finding in one["findings"]]
        check(kinds == (["unprocessed"] if code else []), out)


def test_sweep_says_why_it_tries_nothing(fixture):
    for arguments, code, words in (
            ("-- ./there-is-none", 1, "cannot be started"),
            ("-- true", 5, "the application sent no request"),
            ("--input a --results b -- sh -c 'echo no such key >&2; exit 3'", 5, "no such key"),
            (f"--setup false -- {WRITER % 'true'}", 1, "--setup"),
            (f"--only 'write payment#1' -- {WRITER % 'true'}", 2, "nearest is 'write payments#1'"),
            ("--only 'x, explode' -- true", 2, "kill, kill-before, lose or refuse"),
            ("--results b -- true", 2, "--results needs --input"),
            ("--input a=/dev/null -- true", 2, "two lines")):
        said = sweep(fixture, arguments, code)
        check(words in said, said)
        check(said.splitlines()[-1].startswith("INCONCLUSIVE: 0 faults") == (code == 5), said)


def test_sweep_ends_with_what_is_known(fixture):
    """After its time, and after Ctrl-C; what was not tried has not survived."""
    # With inputs, the number of moments does not depend on the machine's speed.
    sink = ["sh", "-c", 'exec "$quorate" consume orders --from-beginning >>{folder}/rows']
    command = [BINARY, "chaos", "sweep", "--input", "orders", "--jobs", "1",
               "--results-command", "sort -u {folder}/rows"]
    done = subprocess.run([*command, "--minutes", "0.05", "--", *sink], env=environment(fixture),
                          capture_output=True, text=True, timeout=60, check=False)
    check(" left out" in done.stdout and "README" not in done.stdout, done.stdout + done.stderr)
    with subprocess.Popen([*command, "--", *sink], env=environment(fixture), text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
        for line in process.stderr:
            if " tried, " in line:
                break
        os.kill(process.pid, signal.SIGINT)
        out = process.communicate(timeout=60)[0]
    check(process.returncode == 130 and "a finding" in out and " left out" in out, out)
    check(running(fixture) == [] and data_left(fixture) == [], "something is left")
