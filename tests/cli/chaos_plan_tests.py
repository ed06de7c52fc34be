"""Which plan `quorate chaos run` follows. tests/chaos/outage_tests.py runs the long ones."""
import pytest

from harness.command import BINARY, quorate
from harness.fixture import create
from harness.maintenance import await_in_sync, stop_node
from harness.quorate_peer import QuorateCluster
from harness.wait import eventually

pytestmark = pytest.mark.quick_disk


def plan_of(*options):
    code, out, err = quorate("chaos", "run", "--print-plan", *options)
    assert code == 0, err
    return out.splitlines()


def refusal(*options):
    code, _, err = quorate("chaos", "run", *options, "--", "true")
    assert code in (1, 2), err
    return err


def scenarios_in(plan):
    return [line.removeprefix("begin ") for line in plan if line.startswith("begin ")]


def test_only_explicit_minutes_trim_the_default_plan():
    assert scenarios_in(plan_of()) == ["short-rolling-restart", "new-address", "rejected-writes",
                                       "outage"]
    assert plan_of("--minutes", "10") == plan_of()
    assert scenarios_in(plan_of("--minutes", "3")) == ["short-rolling-restart", "new-address"]
    assert scenarios_in(plan_of("--minutes", "2")) == []


def test_a_printed_scenario_is_a_plan(tmp_path):
    plan = plan_of("--scenario", "kubernetes-rollout", "--scenario", "zone-outage", "--nodes", "6")
    assert [sum(f"do {event} " in line for line in plan) for event in ("stop", "pause")] == [6, 2]
    (tmp_path / "plan").write_text("\r\n".join(plan), encoding="utf-16")
    assert plan_of("--plan", tmp_path / "plan") == plan
    assert "is none of rolling-restart, " in refusal("--scenario", "meteor")
    assert "use either" in refusal("--scenario", "zone-outage", "--step", "do kill 1")


def test_a_recording_is_cut_by_time_and_limited_to_an_hour(tmp_path):
    path = tmp_path / "recorded"
    path.write_text("nodes 3\n" + "".join(
        f"begin 2026-01-01T0{hour}:00:00.000Z\ndo stop {hour} --for 25m\nwait 25m\nend\n"
        for hour in (1, 2, 3)))
    assert "would take 75 minutes" in refusal("--replay", path)
    assert scenarios_in(plan_of("--replay", path, "--from", "2026-01-01 01:30", "--to",
                                "2026-01-01 02:30")) == ["2026-01-01T02:00:00.000Z"]
    assert "no incident in this time range" in refusal("--replay", path, "--from", "-1m")
    assert "time range is empty" in refusal("--replay", path, "--from", "-1m", "--to", "-2m")
    assert "no such file" in refusal("--replay", tmp_path / "absent")


def test_a_log_of_quorate_is_replayed_from_files_and_from_the_cluster():
    with QuorateCluster(BINARY, 3) as cluster:
        first, _, last = cluster.nodes
        create(first, "orders", "--replication-factor", "3")
        await_in_sync(cluster, "orders")
        assert "it has no incident" in refusal("--replay", first.address)
        stop_node(last)
        eventually(lambda: first.live_brokers() == {1, 2}, "the broker does not leave")
        cluster.launch()
        await_in_sync(cluster, "orders")
        plan = plan_of("--replay", first.address, "--from", "0")
        assert [line.split(" --")[0] for line in plan if line.startswith("do ")] == ["do stop 3"]
        assert "broker 3 shut down; offset" in "".join(plan)
        assert plan_of("--replay", first.data_dir) == plan
