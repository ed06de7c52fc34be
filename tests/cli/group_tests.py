"""`quorate group` and `quorate topic offsets`: how far groups are, and where they go on."""
import json
import os
import re
import signal
import subprocess

from cli.support.commands import FAILED, committed, on
from harness.command import BINARY, quorate
from harness.fixture import create, produce_lines
from harness.wait import check, eventually

USAGE, NO_ANSWER, PARTLY = 2, 3, 5


def read(node, group, count, topic="orders"):
    out = on(node, "consume", topic, "-g", group, "--from-beginning", "-n", str(count))
    check(len(out.splitlines()) == count, out)


def with_group(fixture, records=10, partitions=1):
    """A node with the topic `orders`, of which the group `billing` has read 4 records."""
    node = fixture.node().start()
    create(node, "orders", "-p", str(partitions))
    produce_lines(node, "orders", [f"record {i}" for i in range(records)])
    read(node, "billing", 4)
    return node


def reset(node, *arguments, code=0):
    return on(node, "group", "reset", "billing", *arguments, code=code)


def test_groups_are_listed_and_described(fixture):
    node = with_group(fixture)
    check(re.search(r"^billing +Empty +consumer +1 +classic$", on(node, "group", "list"), re.M),
          "list")
    listed = json.loads(on(node, "group", "list", "--state", "empty", "-o", "json"))
    check([group["group"] for group in listed["groups"]] == ["billing"], listed)
    check("billing" not in on(node, "group", "list", "--state", "Stable"), "another state")
    said = on(node, "group", "describe", "billing")
    check("Group billing: Empty, 0 members, coordinator 1, lag 6" in said, said)
    check(re.search(r"^orders +0 +4 +10 +6 +-$", said, re.M), said)
    check("quorate why group billing" in said, said)
    check(on(node, "group", "describe") == said, "all groups")
    err = on(node, "group", "describe", "biling", code=FAILED)
    check("there is no group 'biling'; the nearest is billing" in err, err)


def test_a_group_goes_on_elsewhere(fixture):
    """Each way to say where; what is beyond the records becomes the first or last offset."""
    node = with_group(fixture)
    for arguments, expected in ((["--to-earliest"], 0), (["--to-latest"], 10),
                                (["--to-offset", "7"], 7), (["--shift-by", "-3"], 4),
                                (["--to-offset", "99"], 10), (["--shift-by", "-99"], 0),
                                (["--to-current"], 0), (["--by-duration", "PT1H"], 0),
                                (["--to-datetime", "2020-01-01T00:00:00.000"], 0),
                                (["--to-datetime", "2199-01-01 00:00"], 10)):
        before = committed(node, "billing")
        reset(node, "--topic", "orders", *arguments, "--dry-run")
        check(committed(node, "billing") == before, f"{arguments}: a dry run changes something")
        reset(node, "--topic", "orders", *arguments, "--yes")
        found = committed(node, "billing")
        check(found == {("orders", 0): expected}, f"{arguments}: {found}")
    code, _, err = quorate("group", "reset", "billing", "-t", "orders", "--to-offset", "99",
                           "--dry-run", "--bootstrap-server", node.address)
    check(code == 0 and "orders/0 has no offset 99: it ends at 10" in err, err)
    reset(node, "--topic", "orders", "--to-offset", "8", "--yes")
    out = on(node, "consume", "orders", "-g", "billing", "-e")
    check(out == "record 8\nrecord 9\n", out)


def test_only_some_partitions(fixture):
    node = with_group(fixture, partitions=3)
    read(node, "billing", 6)
    before = committed(node, "billing")
    reset(node, "--topic", "orders:0,2", "--to-earliest", "--yes")
    after = committed(node, "billing")
    check(after == {**before, ("orders", 0): 0, ("orders", 2): 0}, f"{before} {after}")
    for topic, said in (("orders:7", 'The partitions "orders-7" do not exist'),
                        ("ordes", "the nearest is orders"), ("orders:x", "orders:0,2")):
        err = reset(node, "--topic", topic, "--to-latest", "--yes", code=FAILED)
        check(said in err, f"{topic}: {err}")
    check(committed(node, "billing") == after, "a refused reset changed something")


def test_what_is_not_said_is_asked_for(fixture):
    node = with_group(fixture)
    for arguments, said in ((["--topic", "orders"], "--to-earliest"), (["--to-latest"], "--topic"),
                            (["-t", "orders", "--to-latest", "--to-earliest"], "give only one"),
                            (["-t", "orders", "--by-duration", "long"], "PT2H30M")):
        code, _, err = quorate("group", "reset", "billing", *arguments, "--bootstrap-server",
                               node.address)
        check(code == USAGE and said in err, f"{arguments}: {code} {err}")
    err = reset(node, "--topic", "orders", "--to-latest", code=FAILED)
    check("--yes confirms" in err and committed(node, "billing") == {("orders", 0): 4}, err)


def test_offsets_are_kept_in_a_file(fixture):
    """What --export wrote sets the group back, also after an editor of another system had it."""
    node = with_group(fixture)
    saved = reset(node, "--all-topics", "--to-current", "--export", "--dry-run")
    check(saved == "orders,0,4\n", saved)
    path = os.path.join(fixture.directory, "offsets.csv")
    for text in (saved, "\ufeff" + saved.replace("\n", "\r\n") + "\r\n", " orders , 0 , 4 ",
                 "billing,orders,0,4\nother,orders,0,1\n"):
        reset(node, "--topic", "orders", "--to-latest", "--yes")
        with open(path, "w", encoding="utf-8", newline="") as f:
            f.write(text)
        reset(node, "--from-file", path, "--yes")
        check(committed(node, "billing") == {("orders", 0): 4}, repr(text))
    with open(path, "w", encoding="utf-8") as f:
        f.write("orders,0,4\norders;1;4\n")
    code, _, err = quorate("group", "reset", "billing", "--from-file", path)
    check(code == USAGE and "line 2, 'orders;1;4'" in err, err)


def test_members_keep_their_place(fixture):
    """A group at work is neither reset nor deleted, and who is in it is said."""
    node = with_group(fixture)
    member = subprocess.Popen([BINARY, "consume", "orders", "-g", "billing", "-X",
                               "client.id=till-7", "--bootstrap-server", node.address],
                              stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
    check(member.stdout.readline() == b"record 4\n", "the first record")
    for arguments in (["reset", "billing", "--topic", "orders", "--to-latest", "--yes"],
                      ["delete", "billing", "--yes"], ["delete", "billing", "--dry-run"]):
        err = on(node, "group", *arguments, code=FAILED)
        check("1 member: till-7 at 127.0.0.1" in err, f"{arguments}: {err}")
    said = on(node, "group", "describe", "billing", "--members")
    check(re.search(r"^till-7 +127.0.0.1 +\S+ +orders/0$", said, re.M), said)
    member.send_signal(signal.SIGINT)
    member.wait(20)
    eventually(lambda: "Empty" in on(node, "group", "list"), "the member does not leave")


def test_a_new_group_begins_where_it_is_set(fixture):
    """Nobody has to read first; that the group is new is said, as the name may be wrong."""
    node = fixture.node().start()
    create(node, "orders")
    produce_lines(node, "orders", [str(i) for i in range(10)])
    code, out, err = quorate("group", "reset", "new", "-t", "orders", "--to-offset", "7", "--yes",
                             "--bootstrap-server", node.address)
    check(code == 0 and "there is no group 'new'" in err, f"{code} {out} {err}")
    check(on(node, "consume", "orders", "-g", "new", "-e") == "7\n8\n9\n", "where it began")


def test_groups_are_deleted(fixture):
    node = with_group(fixture)
    read(node, "audit", 2)
    out = on(node, "group", "delete", "billing", "--dry-run")
    check("Would delete group billing, with its offsets of 1 partition" in out, out)
    err = on(node, "group", "delete", "billing", code=FAILED)
    check("--yes confirms" in err and "billing" in on(node, "group", "list"), err)
    code, out, err = quorate("group", "delete", "billing", "odit", "--yes", "--bootstrap-server",
                             node.address)
    check(code == PARTLY and out == "Deleted group billing\n", f"{code} {out}")
    check("the nearest is audit" in err, err)
    out = json.loads(on(node, "group", "delete", "--all-groups", "--yes", "-o", "json"))
    check(out["groups"] == ["audit"], out)
    check(on(node, "group", "describe") == "There are no groups\n", "one is left")


def test_offsets_are_forgotten(fixture):
    """In topics that no member reads: else the members would commit them again."""
    node = with_group(fixture)
    create(node, "returns")
    produce_lines(node, "returns", ["a", "b"])
    read(node, "billing", 1, "returns")
    member = subprocess.Popen([BINARY, "consume", "orders", "-g", "billing", "--bootstrap-server",
                               node.address], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
    member.stdout.readline()
    forget = ("group", "delete-offsets", "billing", "--topic")
    err = on(node, *forget, "orders", "--yes", code=FAILED)
    check("its members are subscribed" in err, err)
    check("returns" in on(node, *forget, "returns", "--dry-run"), "a dry run")
    check(("returns", 0) in committed(node, "billing"), "a dry run changes something")
    on(node, *forget, "returns:0", "--yes")
    check(list(committed(node, "billing")) == [("orders", 0)], "what is left")
    member.send_signal(signal.SIGINT)
    member.wait(20)


def test_names_of_any_kind(fixture):
    """A group's name may have blanks, commas, quotes and what moves a terminal's cursor."""
    node = fixture.node().start()
    create(node, "orders")
    produce_lines(node, "orders", ["a", "b"])
    names = ["two words", 'a,"b"', "übung", "red\x1b[31m", "$(date)"]
    for name in names:
        on(node, "group", "reset", name, "-t", "orders", "--to-latest", "--yes")
    listed = json.loads(on(node, "group", "list", "-o", "json"))
    check({group["group"] for group in listed["groups"]} == set(names), listed)
    check("\x1b" not in on(node, "group", "list") + on(node, "group", "describe"), "the cursor")
    saved = on(node, "group", "reset", "--all-groups", "--all-topics", "--to-current", "--export",
               "--dry-run")
    path = os.path.join(fixture.directory, "offsets.csv")
    with open(path, "w", encoding="utf-8") as f:
        f.write(saved.replace(",2\n", ",1\n"))
    on(node, "group", "reset", "--all-groups", "--from-file", path, "--yes")
    check(committed(node, names[1]) == {("orders", 0): 1}, saved)


def test_where_partitions_begin_and_end(fixture):
    node = with_group(fixture)
    on(node, "topic", "trim", "orders", "--before", "3", "--yes")
    check(re.search(r"^orders +0 +3 +10$", on(node, "topic", "offsets", "orders"), re.M), "a table")
    [found] = json.loads(on(node, "topic", "offsets", "orders", "-o", "json"))["partitions"]
    check((found["log_start_offset"], found["log_end_offset"]) == (3, 10), found)
    for time, offset in (("earliest", "3"), ("latest", "10"), ("-1", "10"),
                         ("2020-01-01 00:00", "3"), ("2199-01-01 00:00", "-")):
        out = on(node, "topic", "offsets", "orders", "--time", time)
        check(re.search(rf"^orders +0 +{offset}$", out, re.M), f"{time}: {out}")
    on(node, "topic", "offsets", "ordes", code=FAILED)


def test_groups_without_a_server(fixture):
    """That nobody is there is said at once."""
    for command in ("group list", "group describe", "group delete g --yes", "topic offsets",
                    "group reset g -t t --to-latest --yes"):
        code, _, err = quorate(*command.split(), "--bootstrap-server", "127.0.0.1:1")
        check(code == NO_ANSWER and "refused" in err.lower(), f"{command}: exit {code}: {err}")
