"""A destructive command changes only what was selected, and its preview shows the loss."""
from cli.support.commands import FAILED, committed, last_change, on, run_as_printed, save, tool
from cli.support.requests import console_page
from harness.fixture import consume_lines, create, produce_lines
from harness.ports import free_port
from harness.wait import check


def test_a_trim_that_its_dry_run_rejects_deletes_nothing(fixture):
    node = fixture.node().start()
    create(node, "t", "-p", "1")
    produce_lines(node, "t", "a")
    on(node, "topic", "alter", "t", "-p", "2")
    for flag in "--dry-run", "--yes":
        check("partition 1" in on(node, "topic", "trim", "t", "-b", "1", flag, code=FAILED), flag)
    check(consume_lines(node, "t") == ["a"], "partition 0 was trimmed")


def test_every_config_preview_counts_the_records_that_would_expire(fixture):
    port = free_port()
    node = fixture.node(extra=[f"quorate.http.listener=127.0.0.1:{port}",
                               "log.retention.hours=48"]).start()
    create(node, "own", "-c", "retention.ms=1")
    on(node, "topic", "alter", "own", "-c", "retention.ms=-1")
    produce_lines(node, "own", "abc")
    produce_lines(node, "plain", "ab")
    record = last_change(node, "configs/own")
    for line, words in ((f"metadata undo {record}", "3 records are too old"),
                        ("config set --broker-defaults log.retention.ms=1", "2 records are too"),
                        ("config set --broker 1 log.retention.ms=1", "2 records are too old"),
                        ("config unset -t own retention.ms", "own keeps records: 2 days ("),
                        ("topic alter own -c cleanup.policy=compact", "none without a key")):
        text = on(node, *line.split(), "--dry-run")
        check(words in text and text.count(" keeps ") == 1, f"{line}: {text}")
    page = console_page(port, f"/metadata/undo?record={record}")[1]
    check("3 records are too old" in page, page)


def test_undoing_the_deletion_of_a_recreated_topic_suggests_a_restore(fixture):
    node = fixture.node().start()
    produce_lines(node, "t", ["old"])
    on(node, "topic", "delete", "t", "--yes")
    record = last_change(node, "topics/t")
    produce_lines(node, "t", ["new"])
    advice = on(node, "metadata", "undo", record, "--yes", code=FAILED)
    check(node.address in advice, advice)
    run_as_printed(advice)
    check(consume_lines(node, "t") + consume_lines(node, "t-meanwhile") == ["old", "new"], advice)


def test_a_reset_changes_exactly_the_selected_offsets(fixture):
    node = fixture.node().start()
    for topic in "st":
        produce_lines(node, topic, "0123")

    def reset(content, flags="", code=0):
        return tool(f"quorate group reset --all-groups --from-file {save(fixture, 'f', content)} "
                    f"--yes {flags}", node.address, code=code).stderr

    for offset, header in enumerate(["", "group,topic,partition,offset\n"], 1):
        note = reset(f'{header} " g" ," s ",0,{offset}\n" g",t,0,1\n', "-t s")
        check("leaves out 1 partition" in note, note)
        check(committed(node, " g") == {("s", 0): offset}, header)
    check("no offsets of s:1" in reset("g,s,0,1\n", "-t s:1", 2), "an empty selection")
    check("repeated" in reset("group,topic,partition,offset,Offset\ng,s,0,1,2\n", code=2), "twice")
    on(node, "group", "reset", " g", "-t", "s", "--shift-by", str(2**63 - 1), "--yes")
    check(committed(node, " g") == {("s", 0): 4}, "the shift overflowed")
