"""`quorate chaos` with results outside Kafka, unusual inputs, and a shrunk plan."""
import json
from xml.etree import ElementTree

from cli.support.kept_clusters import data_left, running, shell
from harness.wait import check, eventually

CONSUME = ('"$quorate" consume orders --group sink --from-beginning '
           "-X auto.commit.interval.ms=100")
# Appends each input to a file, so it stores an input again after a kill.
SINK = f"""sh -c 'exec {CONSUME} >>"$0/rows"' {{folder}}"""
ROWS = "--results-command 'cat {folder}/rows'"
UNIQUE = "--results-command 'sort -u {folder}/rows'"
KILL = "--only 'commit orders:1, kill-before'"


def sweep(fixture, arguments, code):
    return shell(fixture, f'"$quorate" chaos sweep --input orders --inputs 1 {arguments} 2>&1',
                 code)


def test_a_duplicate_in_a_store_is_a_finding_unless_it_is_allowed(fixture):
    said = sweep(fixture, f"{KILL} {ROWS} -- {SINK}", 4)
    check(said.index("first finding") < said.index("1 fault tried"), said)
    check("Duplicates: group sink" in said and "unique key" in said, said)
    said = sweep(fixture, f"{KILL} {ROWS} --allow-duplicates -- {SINK}", 0)
    check("note: " in said and "leave out --allow-duplicates" in said, said)


def test_a_sweep_without_results_claims_no_survival(fixture):
    said = sweep(fixture, f"{KILL} --no-results -- {SINK}", 0)
    check("surviv" not in said and "--results-command" in said, said)


def test_a_results_command_that_does_not_work_judges_nothing(fixture):
    for command, words in (("echo order_id", "unknown key: 'order_id'"),
                           ("no-such-tool {folder}", "not found"),
                           ("echo 1", "before the application starts")):
        report = f"{fixture.directory}/junit.xml"
        said = sweep(fixture, f"--junit {report} --results-command '{command}' -- {SINK}", 5)
        check(ElementTree.parse(report).find(".//error") is not None, "the report has no error")
        check(words in said, said)
    for arguments in ("--allow-duplicates", "--results-command true --jobs 2",
                      "--results-command ''", "--only 'input tombstone'"):
        sweep(fixture, f"{arguments} -- true", 2)


def test_a_zombie_is_skipped_if_a_second_instance_cannot_start(fixture):
    said = sweep(fixture, f"--only 'read orders:1, zombie' {UNIQUE} -- "
                          f"flock -n {{folder}}/lock {SINK}", 5)
    check("skipped (a second instance cannot start: it exited with 1)" in said, said)
    check(running(fixture) == [] and data_left(fixture) == [], "something is left")


def test_an_unusual_input_must_not_cost_its_neighbours(fixture):
    only = f"--poison --only 'input empty-value' {ROWS}"
    said = sweep(fixture, f"{only} -- {SINK}", 0)
    check("1 without a finding" in said
          and "not checked: unusual inputs do no harm (1 of 5" in said, said)
    lossy = f"""sh -c '{CONSUME} | sed -u "/^$/,+1d" >>"$0/rows"' {{folder}}"""
    said = sweep(fixture, f"{only} -- {lossy}", 4)
    check("Data loss" in said and "catch errors for each record" in said, said)


def test_chaos_run_shrinks_its_plan_to_a_command_that_shows_the_finding(fixture):
    kill = "program kill-before offset-commit"
    # A commit that follows another one closely may only repeat it, and then its loss does no harm.
    sink = SINK.replace("interval.ms=100", "interval.ms=1500")
    verdict = json.loads(shell(
        fixture, f""""$quorate" chaos run --nodes 1 --minutes 0.1 -o json --step 'clock +1s' \
        --step '{kill}' --setup 'touch {{folder}}/rows' --input orders {ROWS} -- {sink}""", 4))
    found = verdict["reproduction"]
    check(found["plan"] == [kill] and found["minimal"], f"{found}")
    said = shell(fixture, found["again"].replace("quorate", '"$quorate"', 1), 4)
    check("Duplicates: group sink" in said, said)
    check(said.splitlines()[-1].startswith("FAILED: 1 finding"), said)


def test_chaos_run_takes_inputs_without_results(fixture):
    said = shell(fixture, '"$quorate" chaos run --nodes 1 --minutes 0.05 --poison --no-results '
                          f"--step 'input backlog' --input orders -- {SINK}")
    check("keeps fetching" in said and "not checked: each input" in said, said)
    check("not checked: unusual inputs" in said, said)
    check(said.splitlines()[-1].startswith("PASSED: 0 findings"), said)


def test_a_crash_loop_is_not_green_without_results(fixture):
    crashing = '"$quorate" consume orders --from-beginning -e >/dev/null; exit 1'
    said = shell(fixture, '"$quorate" chaos run --nodes 1 --minutes 0.02 --input orders '
                 f"--report page --step 'input tombstone' -- sh -c '{crashing}' 2>&1", 5)
    check("keeps failing" in said and "\n  app | " in said, said)
    check(said.splitlines()[-1].startswith("INCONCLUSIVE: 1 fault injected"), said)
    check("There is no verdict" in shell(fixture, "cat page"), "the page still grows")


def test_chaos_run_without_a_failure_is_not_judged(fixture):
    said = shell(fixture, '"$quorate" chaos run --nodes 1 --minutes 0.03 --input orders '
                          f"--step 'add produce topic=typo -> close' -- {SINK} 2>&1", 5)
    check("no request matched" in said and ", 0 faults injected" in said, said)
    check(said.splitlines()[-1].startswith("INCONCLUSIVE: 0 findings"), said)


def test_a_killed_chaos_run_leaves_no_process_and_no_folder(fixture):
    shell(fixture, """mkfifo started
        "$quorate" chaos run --nodes 1 -- flock lock sh -c 'echo >started; sleep 50' &>/dev/null &
        read -r <started; kill -9 $!; flock --timeout 20 lock true""")
    eventually(lambda: running(fixture) == [] and data_left(fixture) == [], "something is left")
