"""What groups have read stays known, whatever is set, deleted or made anew."""
import json

from cli.support.commands import FAILED, on
from harness.fixture import create, produce_lines
from harness.wait import check

OFFSETS = "__consumer_offsets"


def read(node, group, *arguments):
    """How many records the group reads."""
    return len(on(node, "consume", "t", "-g", group, *arguments).splitlines())


def test_no_setting_empties_the_offsets_of_groups(fixture):
    """Neither one of the topic, which is refused, nor one for all topics, which does not count."""
    node = fixture.node(extra=["log.cleanup.policy=delete", "log.retention.ms=1000",
                               "log.retention.check.interval.ms=500"]).start()
    create(node, "t", "-c", "retention.ms=-1")
    produce_lines(node, "t", [str(n) for n in range(1000)])
    check(read(node, "g", "--from-beginning", "-n", "400") == 400, "the group at first")
    for policy in ("delete", "compact,delete"):
        said = on(node, "topic", "alter", OFFSETS, "-c", f"cleanup.policy={policy}",
                  "-c", "retention.ms=1000", "-c", "segment.ms=1000", code=FAILED)
        check("the offsets of consumer groups would be deleted" in said, said)
    on(node, "topic", "alter", OFFSETS, "-c", "segment.ms=1000", "-c", "retention.ms=1000")
    check(read(node, "other", "--from-beginning", "--idle-ms", "2500") == 1000, "another group")
    node.stop()
    node.start()
    check(read(node, "g", "--idle-ms", "3000") == 600, "the group after a restart")


def test_a_group_goes_on_in_each_topic_of_a_name(fixture):
    """A newer one was made and read meanwhile."""
    node = fixture.node().start()
    create(node, "t")
    produce_lines(node, "t", [str(n) for n in range(1000)])
    check(read(node, "g", "--from-beginning", "-n", "400") == 400, "the group at first")
    on(node, "topic", "delete", "t", "--yes")
    [old] = json.loads(on(node, "topic", "list", "--deleted", "-o", "json"))["topics"]
    create(node, "t")
    produce_lines(node, "t", [str(n) for n in range(10)])
    check(read(node, "g", "--from-beginning", "-n", "5") == 5, "the group in the new one")
    on(node, "topic", "delete", "t", "--yes")
    on(node, "topic", "restore", "t", "--id", old["topic_id"])
    check(read(node, "g", "--idle-ms", "3000") == 600, "the group in the older one")
    on(node, "topic", "delete", "t", "--yes")
    on(node, "topic", "restore", "t")
    check(read(node, "g", "--idle-ms", "2000") == 0, "it has read the last one")
