"""Has a real Prometheus scrape a real cluster, and asks it what dashboards and alerts ask."""
import json
import re
import subprocess
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from harness.command import ROOT
from harness.installer import cached, online
from harness.library import LibraryCluster
from harness.ports import free_port
from harness.wait import eventually

pytestmark = pytest.mark.xdist_group("metrics")  # The tests share a cluster.
RULES = ROOT / "deploy/prometheus/rules.yaml"
DASHBOARDS = sorted((ROOT / "deploy/grafana").glob("*.json"))
JOB = "quorate-test"
# What this machine's disk is like says nothing of the rules.
OF_THE_MACHINE = {"KafkaRunningOutOfSpace", "SpaceIsLow", "SlowDisk"}


def programs() -> Path:
    """The folder with prometheus and promtool: unpacked only, so that it becomes no service."""
    def unpack(folder):
        online("apt-get", "download", "-q", "prometheus", cwd=folder)
        online("dpkg-deb", "-x", *folder.glob("prometheus_*.deb"), folder)
    return cached("prometheus", unpack) / "usr/bin"


def get(url: str) -> tuple[int, str]:
    try:
        with urllib.request.urlopen(url, timeout=10) as answer:
            return answer.status, answer.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()


class Cluster(LibraryCluster):
    """Three nodes with records and a group that is behind."""

    def fill(self) -> None:
        self.ask("topic", "create", "orders", "-p", "6")
        # Keys, so that each partition has some.
        lines = "".join(f"{i}:record\n" for i in range(1000)).encode()
        keyed = ("produce", "orders", "--property", "parse.key=true", "--property",
                 "key.separator=:")
        self.ask(*keyed, stdin=lines)
        self.ask("consume", "orders", "--group", "billing", "--from-beginning", "--exit-at-end")
        self.ask(*keyed, stdin=lines)


class Prometheus:
    """On loopback, with the rules that ship; ended by stop()."""

    def __init__(self, folder: Path, nodes: list[str]) -> None:
        address = f"127.0.0.1:{free_port()}"
        self._url = f"http://{address}/api/v1"
        targets = [node.removeprefix("http://") for node in nodes]
        config = folder / "prometheus.yaml"
        config.write_text(json.dumps({
            "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
            "rule_files": [str(RULES)],
            "scrape_configs": [{"job_name": JOB, "static_configs": [{"targets": targets}]}]}))
        with open(folder / "log", "w", encoding="utf-8") as log:
            self._process = subprocess.Popen(
                [programs() / "prometheus", f"--config.file={config}",
                 f"--storage.tsdb.path={folder / 'data'}", f"--web.listen-address={address}"],
                stdout=log, stderr=log)
        eventually(self._has_begun, (folder / "log").read_text(), 60)

    def _has_begun(self) -> bool:
        try:
            code, _ = get(self._url.removesuffix("/api/v1") + "/-/ready")  # 503 while it starts
            return code == 200 and bool(
                self.query(f'count(count_over_time(up{{job="{JOB}"}}[1m]) > 5)'))
        except urllib.error.URLError:
            return False

    def _ask(self, path: str, **words: str) -> Any:
        code, text = get(f"{self._url}/{path}?{urllib.parse.urlencode(words)}")
        answer = json.loads(text)
        assert code == 200 and answer["status"] == "success", f"{words}: {text}"
        return answer["data"]

    def query(self, expression: str) -> list[Any]:
        result = self._ask("query", query=expression)["result"]
        assert isinstance(result, list)
        return result

    def rules(self) -> dict[str, dict[str, Any]]:
        return {rule["name"]: rule for group in self._ask("rules")["groups"]
                for rule in group["rules"]}

    def stop(self) -> None:
        self._process.terminate()
        self._process.wait()


def test_metrics_are_well_formed(cluster: Cluster, prometheus: Prometheus) -> None:
    """promtool has nothing to say, but of names that are Kafka's."""
    for node in cluster.nodes:
        for page in ("/metrics", "/public_metrics"):
            text = get(node + page)[1]
            done = subprocess.run([programs() / "promtool", "check", "metrics"], input=text,
                                  text=True, capture_output=True, check=False)
            assert done.returncode in (0, 3), done.stderr
            ours = [line for line in done.stderr.splitlines()
                    if line and not line.startswith("kafka_")]
            assert not ours, ours


def test_rules_are_well_formed(prometheus: Prometheus) -> None:
    done = subprocess.run([programs() / "promtool", "check", "rules", RULES], text=True,
                          capture_output=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    manual = (ROOT / "docs/monitoring.md").read_text()
    for name, rule in prometheus.rules().items():
        section = rule["annotations"]["runbook"].partition("#")[2]
        there = [line for line in manual.splitlines()
                 if line.startswith("#") and line.strip("# ").lower().replace(" ", "-") == section]
        assert there, f"{name}: no section {section}"


def queries(dashboard: dict[str, Any], prometheus: Prometheus) -> Iterator[tuple[str, str]]:
    """What each panel asks, with the variables filled in by what Prometheus has."""
    values = {"__rate_interval": "10s"}

    def fill(text: str) -> str:
        return re.sub(r"\$(\w+)", lambda found: values[found[1]], text)

    for variable in dashboard["templating"]["list"]:
        if variable["type"] != "query":
            continue
        found = re.fullmatch(r"label_values\((.+), (\w+)\)", variable["query"]["query"])
        assert found, variable
        series = prometheus.query(fill(found[1]))
        assert series, f"{dashboard['title']}: nothing to choose for {variable['name']}"
        values[variable["name"]] = series[0]["metric"][found[2]]
    for panel in dashboard["panels"]:
        for target in panel["targets"]:
            yield panel["title"], fill(target["expr"])


def test_dashboards_have_data(prometheus: Prometheus) -> None:
    assert DASHBOARDS
    empty = []
    for path in DASHBOARDS:
        for title, expression in queries(json.loads(path.read_text()), prometheus):
            if not prometheus.query(expression):
                empty.append(f"{path.name}: {title}: {expression}")
    assert not empty, "\n".join(empty)


def test_a_group_that_is_behind(prometheus: Prometheus) -> None:
    """Lag in records and in time, wherever the partitions are led."""
    lag = 'sum(kafka_consumergroup_lag{consumergroup="billing"}) == 1000'
    eventually(lambda: prometheus.query(lag), "the lag is not the 1000 records written last", 60)
    [behind] = prometheus.query('min(quorate_consumergroup_lag_seconds{consumergroup="billing"})')
    assert 0 < float(behind["value"][1]) < 600, behind
    [told] = prometheus.query('count(kafka_topic_partition_leader{topic="orders"})')
    assert told["value"][1] == "6", f"each partition is told once: {told}"


def test_a_healthy_cluster_has_no_alert(prometheus: Prometheus) -> None:
    for name, rule in prometheus.rules().items():
        assert rule["health"] == "ok", f"{name}: {rule.get('lastError')}"
        assert rule["state"] == "inactive" or name in OF_THE_MACHINE, f"{name}: {rule['alerts']}"


def test_a_node_that_is_lost(cluster: Cluster, prometheus: Prometheus) -> None:
    """Health pages and alerts tell of it, and of its return."""
    overview = cluster.nodes[0] + "/v1/cluster/health_overview"
    assert json.loads(get(overview)[1])["is_healthy"]
    cluster.order(3, "halt")
    eventually(lambda: json.loads(get(overview)[1])["nodes_down"] == [3], "node 3 is not missed",
               60)
    assert get(cluster.nodes[0] + "/readyz")[0] == 200
    missed = {"ScrapeProblem", "UnderReplicatedPartitions"}
    eventually(lambda: missed <= {name for name, rule in prometheus.rules().items()
                                  if rule["state"] != "inactive"}, "no alert is on its way", 60)
    cluster.order(3, "start")
    eventually(lambda: json.loads(get(overview)[1])["is_healthy"], "the cluster does not recover",
               60)
    eventually(lambda: get(cluster.nodes[2] + "/readyz")[0] == 200, "node 3 is not ready", 60)


@pytest.fixture(scope="module")
def cluster():
    with Cluster.running() as running:
        yield running


@pytest.fixture(scope="module")
def prometheus(cluster, request, tmp_path_factory):
    prometheus = Prometheus(tmp_path_factory.mktemp("prometheus"), cluster.nodes)
    request.addfinalizer(prometheus.stop)
    cluster.fill()
    eventually(lambda: prometheus.query("quorate_consumergroup_lag_seconds > 2"), "no lag", 60)
    return prometheus
