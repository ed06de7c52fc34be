"""How `quorate chaos` feeds a service and reads its results, with services made of shell."""
import base64
import json
import pathlib

import pytest

from cli.support.kept_clusters import shell
from harness.wait import check

CONSUME = '"$quorate" consume orders --group g --from-beginning -X auto.commit.interval.ms=100'
PRODUCE = '"$quorate" produce out -X enable.idempotence=true'
KEYED = f"{CONSUME} --property print.key=true | %s | {PRODUCE} --property parse.key=true"
ONE_TRY = "--inputs 2 --only 'read orders:1, refuse'"


def chaos(fixture, arguments, code, **files):
    for name, text in files.items():
        pathlib.Path(fixture.directory, name).write_text(text)
    return shell(fixture, f'"$quorate" chaos {arguments} 2>&1', code)


def test_a_filter_is_explained_and_then_swept_with_a_baseline(fixture):
    files = {"service": KEYED % "grep --line-buffered large", "orders": "large\nsmall\n" * 4}
    sweep = f"sweep {ONE_TRY} --input orders=orders --results out %s -- sh service"
    said = chaos(fixture, sweep % "", 5, **files)
    check("value small" in said and "--expect baseline" in said and "loss" not in said, said)
    said = chaos(fixture, sweep % "--expect baseline", 0)
    check("4 of 8 inputs have none" in said and "survives" not in said, said)
    check(said.splitlines()[-2].startswith("unproven: the other injection points"), said)


def test_records_keep_their_keys_headers_and_bytes(fixture):
    records = [{"key": "same", "value_base64": base64.b64encode(b"\0\xff%d" % n).decode(),
                "headers": [{"name": "id", "value": f"order {n}"}]} for n in range(6)]
    files = {"sample": "".join(json.dumps(one) + "\n" for one in records),
             "service": f"{CONSUME} -o jsonl | grep --line-buffered '\"AP8' | {PRODUCE}"}
    sweep = (f"sweep {ONE_TRY} --input orders=sample --input-format records --results out %s "
             "--match 'jq -r .headers[0].value' -- sh service")
    check("lines 1 and 2 have the same id" in chaos(fixture, sweep % "", 2, **files), "keys")
    check("1 without a finding" in chaos(fixture, sweep % "--input-id header:id", 0), "headers")


def test_an_invariant_finds_an_input_that_counts_twice(fixture):
    service = f'exec {CONSUME} >>"$1/rows"'
    verify = "sort -n {folder}/rows >{folder}/sorted; diff - {folder}/sorted"
    said = chaos(fixture, "sweep --inputs 1 --only 'commit orders:1, kill-before' --input orders "
                          f"--verify-command '{verify}' -- sh service {{folder}}", 4,
                 service=service)
    check("Wrong results: --verify-command exited with 1" in said and "> 1" in said, said)


def test_a_failed_input_command_is_repeated_and_its_acceptance_is_a_point(fixture):
    feed = "mkdir {folder}/{n} 2>/dev/null && exit 1; echo {n} >>{folder}/queue"
    relay = ('touch "$1/queue"; tail -n +1 -f "$1/queue" | sed -u "s/$/\\tx/" | '
             f"{PRODUCE} --property parse.key=true")
    said = chaos(fixture, f"sweep --inputs 2 --only 'accept input:2' --input-command '{feed}' "
                          "--results out -- sh relay {folder}", 0, relay=relay)
    check("1 without a finding" in said, said)


def test_a_run_is_inconclusive_if_its_inputs_cannot_cover_the_plan(fixture):
    said = chaos(fixture, "run --nodes 1 --minutes 0.1 --step 'program kill' "
                          "--input orders=orders --results out -- sh service", 5,
                 service=KEYED % "cat", orders="a\nb\n")
    check("2 inputs cannot keep the application busy" in said, said)


@pytest.mark.parametrize(("text", "words"), [
    ('input = "a"\ninput_command = "x"', "line 2: unknown key 'input_command'; the nearest is"),
    ('command = "true"\n\nnodes = 1', "line 3: 'nodes' belongs in the table [run]"),
    ('[run]\nnode = 1', "line 2: unknown key 'node'"),
    ('inputs = 0', "line 1: --inputs"),
    ('expect = "all"', "line 1: --expect"),
    ('input = ["a", "b"]', "line 1: --input"),
    ('input = "a\n', "line 1"),
    ('[service]\na = "true"\ninput-command = "x"', "must stand before [service]"),
    ('command = "true"\ndependency = "db=h:1"', "must connect to {db}"),
    ('command = "true"\ntopic = "a:0"', "NAME:PARTITIONS"),
    ('input = "a"', "a program is required")])
def test_a_wrong_config_file_names_its_line(fixture, text, words):
    said = chaos(fixture, "sweep --config config", 2, config=text)
    check(words in said, said)


def test_a_half_written_input_file_is_refused_with_its_line(fixture):
    said = chaos(fixture, "sweep --input a=orders --input-id 'jq -r .id' --results b -- true", 2,
                 orders='{"id": 1}\n\n{"id": 2}\n{"id"')
    check("orders, line 4: --input-id exited with" in said, said)
