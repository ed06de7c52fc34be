"""Asks Quorate what Apache Kafka was asked, and compares what the answers mean.

usage: tests/compat/referee --quorate BINARY [--only API,...] [--users] [--all]
       tests/compat/referee --record [--only API,...] [--users]
                                         asks Apache Kafka anew (needs Java)
       tests/compat/referee --table      writes the tables of DIFFERENCES.md

Three servers are asked: one anonymously, one by a super user over SASL, and one (--users: only this
one) whose users need rights. Two more serve the APIs of share groups and streams groups, and
conversations.txt (--only Conversations). Prints what differs without being explained (--all: that
too).
"""
import argparse
import collections
import sys
import time
from collections.abc import Callable
from typing import Any

from compat.referee_ask import CLOSED, Question, ask
from compat.referee_cases import Case, Key, Recorded, case_file, errors_in
from compat.referee_consumers import CONSUMER_SETTINGS
from compat.referee_conversations import Conversations
from compat.referee_explained import PAGE, Reasons, page, served
from compat.referee_logins import USERS, Logins, Script
from compat.referee_meaning import Reader, common, differences
from compat.referee_new_groups import NEW_GROUP_SETTINGS, is_for_new_groups
from compat.referee_rights import WITHOUT_RIGHTS, RightsCase, rights_cases
from compat.referee_security import SUPER_USER, build_tokens
from compat.referee_shapes import Shape, shapes_of, untried
from compat.referee_states import Scope, World
from compat.referee_users import Door, answers_to_users
from harness.cluster import Cluster, exit_on_sigterm
from harness.fixture import quick_directory
from harness.kafka import api, schema
from harness.quorate_peer import QuorateCluster

KAFKA = "4.4.0"
SETTINGS = {
    "log.retention.ms": -1,  # The records are older than any other limit.
    "offsets.topic.num.partitions": 1,
    "group.min.session.timeout.ms": 100,
    **CONSUMER_SETTINGS,
}
Answers = dict[str, dict[Key, Any]]


def advertised(cluster: Cluster) -> dict[int, tuple[int, int]]:
    """The versions of each API, by its key."""
    question = Question("ApiVersions", 0, {})
    ask(cluster.addresses[0], [question])
    assert isinstance(question.answer, dict)
    return {of["ApiKey"]: (of["MinVersion"], of["MaxVersion"])
            for of in question.answer["ApiKeys"]}


def all_shapes(cases: list[Case], versions: dict[int, tuple[int, int]]) -> list[Shape]:
    """Those of each version that both the server and our schemas have."""
    out: list[Shape] = []
    for case in cases:
        of = api(case.api)
        first, last = versions.get(of.key, (0, -1))
        for version in range(max(first, of.versions[0]), min(last, of.versions[1]) + 1):
            out += [shape for shape in shapes_of(of, version, case.requests)
                    if not {(shape.field, shape.kind), (shape.field, "*")} & case.left_out]
    return out


def answers_of(cluster: Cluster, cases: list[Case], door: Door | None = None,
               conversations: Conversations | None = None) -> Answers:
    """Asks a running cluster for all that the cases hold; with `door`, as its super user."""
    started = time.monotonic()
    by_name = {case.api: case for case in cases}
    world = World(cluster, {case.api for case in cases if case.changes} | {Conversations.name},
                  new_groups=not cases or is_for_new_groups(cases[0].api))
    if conversations:
        conversations.need(world)
    asked: dict[tuple[str, int], list[tuple[Scope, Shape]]] = collections.defaultdict(list)
    for number, shape in enumerate(all_shapes(cases, advertised(cluster))):
        scope = (shape.api, str(number))
        world.need(scope, shape.request)
        asked[shape.api, shape.version].append((scope, shape))
    for case in cases:
        world.need((case.api,), case.needs)
    if door:
        build_tokens(world, door.address, door.password)
    else:
        world.build()
    print(f"{cluster.name}: {len(world.names)} topics and groups after "
          f"{time.monotonic() - started:.1f} s", flush=True)
    out: Answers = collections.defaultdict(dict)
    for of in sorted(asked, key=lambda of: (by_name[of[0]].last, by_name[of[0]].changes, of)):
        begun = time.monotonic()
        out[of[0]] |= answers_to(world, asked[of], by_name[of[0]].answers, door)
        if time.monotonic() - begun > 2:
            print(f"{cluster.name}: {of[0]} v{of[1]} took {time.monotonic() - begun:.1f} s")
    if conversations:
        out[conversations.name] = conversations.ask(world)
    print(f"{cluster.name}: {sum(map(len, out.values()))} answers after "
          f"{time.monotonic() - started:.1f} s", flush=True)
    return out


def answers_to(world: World, asked: list[tuple[Scope, Shape]],
               known: dict[Key, Any], door: Door | None) -> dict[Key, Any]:
    """Asks for the shapes of one version; `known` tells which of them end a connection."""
    questions = [Question(shape.api, shape.version, world.real(scope, shape.request))
                 for scope, shape in asked]
    closing = {id(question) for question, (_, shape) in zip(questions, asked, strict=True)
               if known.get(shape.key) == CLOSED}
    ask(door.address if door else world.address, questions, alone=closing,
        login=(SUPER_USER, door.password) if door else None)
    return {shape.key: Reader(world, scope).meaning(question)
            for question, (scope, shape) in zip(questions, asked, strict=True)}


def answers_from(new_cluster: Callable[[dict[str, Any]], Cluster], cases: list[Case],
                 with_users: list[RightsCase], scripts: list[Script]) -> Answers:
    """Asks for share groups and streams groups apart from the other APIs."""
    return answers_with(
        lambda: new_cluster(SETTINGS), [case for case in cases if not is_for_new_groups(case.api)],
        [case for case in with_users if not is_for_new_groups(case.api)],
        [one for one in scripts if isinstance(one, Logins)], None,
    ) | answers_with(
        lambda: new_cluster(SETTINGS | NEW_GROUP_SETTINGS),
        [case for case in cases if is_for_new_groups(case.api)],
        [case for case in with_users if is_for_new_groups(case.api)], [],
        next((one for one in scripts if isinstance(one, Conversations)), None))


def answers_with(new_cluster: Callable[[], Cluster], cases: list[Case],
                 with_users: list[RightsCase], logins: list[Logins],
                 conversations: Conversations | None) -> Answers:
    """Starts a cluster for anonymous requests, one for a super user and one for other users."""
    out: Answers = {}
    anonymous = [case for case in cases if not case.authenticated]
    if anonymous or conversations:
        with new_cluster() as cluster:
            out |= answers_of(cluster, anonymous, conversations=conversations)
    if authenticated := [case for case in cases if case.authenticated]:
        cluster = new_cluster()
        door = Door(cluster, [])
        with cluster:
            out |= answers_of(cluster, authenticated, door)
    if with_users or logins:
        cluster = new_cluster()
        door = Door(cluster, USERS + [user.name for case in with_users for user in case.users()])
        with cluster:
            if with_users:
                out |= answers_to_users(cluster, door, with_users, advertised(cluster))
            for one in logins:
                out[one.name] = one.ask(World(cluster, set()), door.address, door.password)
    return out


def record(cases: list[Case], with_users: list[RightsCase], scripts: list[Script]) -> None:
    """Asks Apache Kafka twice; what differs between the answers is noise."""
    from harness.kafka_peer import KafkaCluster

    def new_cluster(settings: dict[str, Any]) -> Cluster:
        return KafkaCluster(version=KAFKA, extra=settings, parent_dir=quick_directory())
    recorded = [answers_from(new_cluster, cases, with_users, scripts) for _ in range(2)]
    for case in [*cases, *with_users, *scripts]:
        one, other = (answers[case.name] for answers in recorded)
        wrong = [key for key in one if not key[1] + key[2] and case.has_failed(one[key])]
        if wrong:
            print(f"{case.name}: the valid request is answered with an error: {wrong}")
        case.record(KAFKA, {key: common(one[key], other[key]) for key in one})


class Verdict:
    """Counts what was compared; prints what fails."""

    def __init__(self) -> None:
        self.passed = self.failed = self.differing = self.without_error = 0

    def fail(self, what: str) -> None:
        print(f"FAIL {what}", flush=True)
        self.failed += 1


def compare(case: Recorded, answers: dict[Key, Any], reasons: Reasons, verdict: Verdict,
            show_all: bool) -> None:
    """Holds Quorate's answers against those that are recorded."""
    for key, tree in answers.items():
        name = f"{case.name} v{key[0]} {key[1]} {key[2]}".rstrip()
        if key not in case.answers:
            verdict.fail(f"{name}: not recorded: run tests/compat/referee --record")
            continue
        recorded = case.answers[key]
        verdict.without_error += isinstance(recorded, dict) and not errors_in(recorded)
        found = list(differences(recorded, tree))
        wrong = [one for one in found if not reasons.explain(case, key, *one)]
        verdict.differing += bool(found)
        for field, kafka, ours in found if show_all else wrong:
            print(f"{'FAIL' if wrong else 'KNOWN'} {name}: {field} is {kafka!r} with Apache Kafka, "
                  f"{ours!r} here")
        verdict.failed += bool(wrong)
        verdict.passed += not wrong
    for key in set(case.answers) - set(answers):
        verdict.fail(f"{case.name} {key}: recorded, but no longer asked: record anew")


def untried_fields(case: Case) -> set[str]:
    """Fields of the request that no question varies, though the case does not leave them out."""
    of, out = api(case.api), set()
    for version in range(of.versions[0], of.versions[1] + 1):
        tried = {shape.field for shape in shapes_of(of, version, case.requests)}
        out |= set(untried(of.messages[0], version, tried))
    return out


def replay(binary: str, cases: list[Case], with_users: list[RightsCase], scripts: list[Script],
           show_all: bool, whole: bool) -> int:
    """Asks Quorate; returns how many answers differ without a reason."""
    started = time.monotonic()
    answers = answers_from(
        lambda settings: QuorateCluster(binary, extra=settings, parent_dir=quick_directory()),
        cases, with_users, scripts)
    reasons, verdict = Reasons(), Verdict()
    for case in [*cases, *with_users, *scripts]:
        compare(case, answers[case.name], reasons, verdict, show_all)
    for case in cases:
        for field in untried_fields(case):
            verdict.fail(f"{case.api}: {field} is never varied: a valid request has to hold it")
    if whole:
        for stem in sorted(set(served()) - {case.file.stem for case in cases}):
            verdict.fail(f"{stem}: no request in tests/compat/cases")
        for stem in sorted(set(served()) - WITHOUT_RIGHTS - {case.stem for case in with_users}):
            verdict.fail(f"{stem}: no request in tests/compat/rights")
        for entry in reasons.unused():
            verdict.fail(f"no answer needs the explanation {entry}")
        if page() != PAGE.read_text(encoding="utf-8"):
            verdict.fail("DIFFERENCES.md is outdated: run tests/compat/referee --table")
    took = time.monotonic() - started
    print(f"referee: {verdict.passed + verdict.failed} questions, {verdict.without_error} answered "
          f"without error by Apache Kafka, {verdict.differing} differ, {took:.0f} s")
    return verdict.failed


def main(arguments: list[str]) -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--quorate")
    parser.add_argument("--record", action="store_true")
    parser.add_argument("--table", action="store_true")
    parser.add_argument("--only", default="")
    parser.add_argument("--users", action="store_true")
    parser.add_argument("--all", action="store_true")
    options = parser.parse_args(arguments)
    if options.table:
        PAGE.write_text(page(), encoding="utf-8")
        return 0
    wanted = {schema.snake_case(name) for name in filter(None, options.only.split(","))}
    cases = [Case(of.name) for stem, of in served().items()
             if stem in wanted or not wanted and case_file(of.name).exists()]
    with_users = rights_cases(cases)
    scripts: list[Script] = []
    if any(case.api == "SaslAuthenticate" for case in cases):
        scripts.append(Logins())
    if options.users:
        cases = []
    elif not wanted or "conversations" in wanted:
        scripts.append(Conversations())
    if options.record:
        record(cases, with_users, scripts)
        return 0
    if not options.quorate:
        parser.error("--quorate is needed")
    whole = not wanted and not options.users
    return 1 if replay(options.quorate, cases, with_users, scripts, options.all, whole) else 0


if __name__ == "__main__":
    exit_on_sigterm()
    sys.exit(main(sys.argv[1:]))
