"""Lints the Helm chart, renders it, and holds what comes out against Kubernetes' own schemas."""
import json
import re
import shutil
import subprocess
from pathlib import Path
from typing import Any

import kubernetes_validate
import pytest
import yaml

from deploy.chart.helm import CHART, KUBERNETES, helm, template
from harness.command import quorate

Manifest = dict[str, Any]


class Chart:
    def __init__(self, program: Path) -> None:
        self._helm = program

    def run(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([self._helm, *arguments], check=False, text=True, capture_output=True)

    def render(self, *values: str) -> dict[str, Manifest]:
        """The manifests by "Kind/name", as `helm install quorate` makes them with `--set VALUE`."""
        documents = list(filter(None, yaml.safe_load_all(template(self._helm, CHART, *values))))
        for document in documents:
            kubernetes_validate.validate(document, KUBERNETES, strict=True)
        return {f"{one['kind']}/{one['metadata']['name']}": one for one in documents}


@pytest.fixture
def chart():
    return Chart(helm())


def variables(manifest: Manifest) -> dict[str, str]:
    container = manifest["spec"]["template"]["spec"]["containers"][0]
    return {one["name"]: one["value"] for one in container["env"] if "value" in one}


def test_lint(chart: Chart) -> None:
    done = chart.run("lint", "--strict", str(CHART))
    assert done.returncode == 0, done.stdout + done.stderr


def test_defaults(chart: Chart) -> None:
    manifests = chart.render()
    assert set(manifests) == {
        "ConfigMap/quorate", "Service/quorate", "Service/quorate-nodes", "StatefulSet/quorate",
        "PodDisruptionBudget/quorate", "NetworkPolicy/quorate", "ConfigMap/quorate-hooks",
        "ConfigMap/quorate-last", "ValidatingAdmissionPolicy/quorate.logs",
        "ValidatingAdmissionPolicyBinding/quorate.logs",
        "Job/quorate-before", "Job/quorate-after", "Pod/quorate-test",
        *(f"Service/quorate-{i}" for i in range(3))}, set(manifests)
    nodes = manifests["StatefulSet/quorate"]
    env = variables(nodes)
    assert nodes["spec"]["replicas"] == 3
    assert env["KAFKA_ADVERTISED_LISTENERS"] == (
        "PLAINTEXT://$(POD_NAME).logs.svc:9092,CONTROLLER://$(POD_NAME).logs.svc:9093"), env
    settings = manifests["ConfigMap/quorate"]["data"]["server.properties"].splitlines()
    spread = nodes["spec"]["template"]["spec"]["topologySpreadConstraints"]
    assert [one["nodeTaintsPolicy"] for one in spread] == ["Honor"] * 3
    assert "default.replication.factor=3" in settings, settings
    [container] = nodes["spec"]["template"]["spec"]["containers"]
    for probe, path in (("startup", "/startupz"), ("liveness", "/livez"), ("readiness", "/syncz")):
        assert container[f"{probe}Probe"]["httpGet"] == {"path": path, "port": "metrics"}, probe
    assert {"name": "metrics", "containerPort": 9404} in container["ports"], container["ports"]
    assert "registry" not in json.dumps(manifests)


def test_more_brokers_and_clients_outside(chart: Chart) -> None:
    manifests = chart.render("brokers=2", "external.enabled=true", "external.domain=example.org",
                             "settings.num\\.partitions=6", "storage.className=fast",
                             "external.sourceRanges={10.0.0.0/8}")
    brokers = variables(manifests["StatefulSet/quorate-broker"])
    assert brokers["KAFKA_NODE_ID"] == "1$(POD_INDEX)", brokers
    assert brokers["KAFKA_LISTENERS"] == "PLAINTEXT://:9092,EXTERNAL://:9094", brokers
    for pod in ("quorate-0", "quorate-2", "quorate-broker-1"):
        service = manifests[f"Service/{pod}-external"]
        assert service["spec"]["selector"] == {"statefulset.kubernetes.io/pod-name": pod}
        assert service["spec"]["loadBalancerSourceRanges"] == ["10.0.0.0/8"]
    settings = manifests["ConfigMap/quorate"]["data"]["server.properties"].splitlines()
    assert settings[-1] == "num.partitions=6", settings


def test_an_open_load_balancer_needs_an_explicit_value(chart: Chart) -> None:
    values = "external.enabled=true,external.domain=example.org"
    assert "allowOpen" in chart.run("template", "q", str(CHART), "--set", values).stderr
    assert "Service/quorate-0-external" in chart.render(values, "external.allowOpen=true")


def test_every_job_gets_the_labels_annotations_and_resources(chart: Chart) -> None:
    manifests = chart.render("security.generate=true", "podLabels.team=pay", "podAnnotations.a=b",
                             "hookResources.limits.cpu=1")
    pods = [manifests[f"Job/quorate-{name}"]["spec"]["template"]
            for name in ("before", "after", "certify")]
    pods += [manifests["CronJob/quorate-renew"]["spec"]["jobTemplate"]["spec"]["template"],
             manifests["Pod/quorate-test"]]
    for pod in pods:
        assert pod["metadata"]["labels"]["team"] == "pay"
        assert pod["metadata"]["annotations"]["a"] == "b"
        assert pod["spec"]["containers"][0]["resources"] == {"limits": {"cpu": 1}}


def test_forced_restarts_do_not_wait_for_replicas(chart: Chart) -> None:
    manifests = chart.render("forceRestarts=true")
    [container] = manifests["StatefulSet/quorate"]["spec"]["template"]["spec"]["containers"]
    assert container["readinessProbe"]["httpGet"]["path"] == "/readyz"
    assert "force_restarts=true" in manifests["ConfigMap/quorate"]["data"]["release"]


def test_one_node(chart: Chart) -> None:
    settings = chart.render("nodes=1")["ConfigMap/quorate"]["data"]["server.properties"]
    assert "default.replication.factor=1\n" in settings and "min.insync.replicas=1\n" in settings


def test_protected(chart: Chart) -> None:
    """tests/deploy/image starts containers with what is rendered here."""
    manifests = chart.render("security.secret=keys", "security.sasl.enabled=true", "brokers=1",
                             "security.authorizer=true", "security.superUsers={User:a,User:b}")
    settings = manifests["ConfigMap/quorate"]["data"]["server.properties"]
    assert "PLAINTEXT" not in json.dumps(manifests)
    for line in ("quorate.allow.insecure.listeners=false", "ssl.client.auth=required",
                 "super.users=User:a;User:b",
                 "sasl.enabled.mechanisms=SCRAM-SHA-512,SCRAM-SHA-256"):
        assert line in settings.splitlines(), settings
    for name in ("quorate", "quorate-broker"):
        nodes = manifests[f"StatefulSet/{name}"]
        assert variables(nodes)["KAFKA_LISTENERS"].startswith("SSL://:9092,SASL_SSL://:9095")
        volumes = nodes["spec"]["template"]["spec"]["volumes"]
        assert volumes[-1]["secret"] == {"secretName": "keys", "defaultMode": 0o440}, volumes
    port = {"name": "sasl", "port": 9095, "targetPort": "sasl"}
    assert port in manifests["Service/quorate"]["spec"]["ports"]
    assert {"port": 9095} in manifests["NetworkPolicy/quorate"]["spec"]["ingress"][1]["ports"]


def test_a_pod_can_be_given_only_its_own_keys(chart: Chart) -> None:
    manifests = chart.render("security.secret=keys", "security.isolateKeys=true", "brokers=2")
    for name, prefix in (("quorate", ""), ("quorate-broker", "1")):
        pod = manifests[f"StatefulSet/{name}"]["spec"]["template"]["spec"]
        container, = pod["containers"] + pod.get("initContainers", [])
        assert container["volumeMounts"][-1] == {
            "name": "own-keys", "mountPath": "/etc/quorate/security", "readOnly": True,
            "subPathExpr": "$(POD_INDEX)"}
        keys = pod["volumes"][-1]
        seen = {item["path"]: item["key"] for source in keys["projected"]["sources"]
                for item in source["secret"]["items"] if item["path"].startswith("1/")}
        own = [f"node-{prefix}1.{kind}.pem" for kind in ("node", "nodes", "server", "clients")]
        assert seen == {f"1/{key}": key for key in (*own, "node-0.clients.pem", "admin.client.pem")}


def test_certificates_alone(chart: Chart) -> None:
    manifests = chart.render("security.secret=keys", "external.enabled=true",
                             "external.domain=example.org")
    settings = manifests["ConfigMap/quorate"]["data"]["server.properties"]
    assert "EXTERNAL:SSL," in settings and "authorizer" not in settings, settings
    assert "9095" not in json.dumps(manifests)


@pytest.mark.parametrize(("security", "scheme", "accepts_passwords"), [
    ((), "http", False),
    (("security.secret=keys",), "https", False),
    (("security.secret=keys", "security.sasl.enabled=true"), "https", True)])
def test_schema_registry(chart: Chart, security, scheme, accepts_passwords) -> None:
    manifests = chart.render("schemaRegistry.enabled=true", "brokers=1", *security)
    settings = manifests["ConfigMap/quorate"]["data"]["server.properties"].splitlines()
    assert ("listener.name.http.ssl.client.auth=requested" in settings) == accepts_passwords
    name = "schema-registry"
    for nodes in ("quorate", "quorate-broker"):
        container = manifests[f"StatefulSet/{nodes}"]["spec"]["template"]["spec"]["containers"][0]
        assert {"name": name, "containerPort": 8081} in container["ports"], container["ports"]
        env = variables(manifests[f"StatefulSet/{nodes}"])
        assert env["KAFKA_QUORATE_SCHEMA_REGISTRY_LISTENER"] == f"{scheme}://:8081"
    for service in ("quorate", "quorate-nodes"):
        ports = manifests[f"Service/{service}"]["spec"]["ports"]
        assert {"name": name, "port": 8081, "targetPort": name} in ports, ports
    assert {"port": 8081} in manifests["NetworkPolicy/quorate"]["spec"]["ingress"][1]["ports"]


def test_values_of_an_older_chart_give_the_same_objects(tmp_path) -> None:
    """`helm upgrade --reuse-values` does not add the defaults of the new chart."""
    older = shutil.copytree(CHART, tmp_path / "chart")
    values = yaml.safe_load((CHART / "values.yaml").read_text())
    known = {"image": (), "imagePullSecrets": (), "nodes": (), "brokers": (), "settings": (),
             "resources": (), "networkPolicy": (), "storage": ("size", "className"),
             "external": ("enabled", "domain", "annotations"),
             "security": ("secret", "isolateKeys", "sasl", "authorizer", "superUsers")}
    (older / "values.yaml").write_text(json.dumps({
        key: {one: values[key][one] for one in inner} or values[key]
        for key, inner in known.items()}))
    flags = "security.secret=keys", "external.enabled=true", "external.domain=example.org"
    assert list(yaml.safe_load_all(template(helm(), older, *flags))) == list(
        yaml.safe_load_all(template(helm(), CHART, *flags)))


def test_the_cluster_id_depends_only_on_the_name_and_the_namespace(chart: Chart, tmp_path) -> None:
    (tmp_path / "values").write_text("settings: {log.retention.ms: 604800000, a.ratio: 0.25}")
    texts = [chart.run("template", name, str(CHART), "-n", namespace,
                       "-f", str(tmp_path / "values"),
                       "-s", "templates/settings.yaml").stdout
             for name, namespace in (("a", "x"), ("a", "x"), ("a", "y"), ("b", "x"))]
    ids = [re.search(r" cluster_id=(\w{22})\n", text)[1] for text in texts]
    assert ids[0] == ids[1] and len(set(ids)) == 3
    assert "log.retention.ms=604800000\n" in texts[0] and "a.ratio=0.25\n" in texts[0]


def test_the_scale_guard_is_left_out_where_hooks_run_or_on_request(chart: Chart) -> None:
    for flags in ("--api-versions", "apps/v1/StatefulSet"), ("--set", "scaleGuard=false"):
        text = chart.run("template", "quorate", str(CHART), *flags).stdout
        assert "kind: StatefulSet" in text
        assert "AdmissionPolicy" not in text and "quorate.io/brokers" not in text


def test_what_cannot_work_is_refused(chart: Chart) -> None:
    for value in ("nodes=2", "external.enabled=true", "replicas=3", "security.authorizer=true",
                  "security.sasl.enabled=true", "security.secret=k,security.sasl.external=true",
                  "security.secret=k,security.superUsers={admin}", "security.isolateKeys=true",
                  "security.secret=k,security.sasl.mechanisms={GSSAPI}", "schemaRegistry=true",
                  "dedicatedControllers=true", "security.secret=k,security.generate=true",
                  "topics[0].name=t,topics[0].replicationFactor=4", "settings.listeners=a"):
        done = chart.run("template", "quorate", str(CHART), "--set", value)
        assert done.returncode != 0, value


def test_the_chart_has_the_version_of_the_binary():
    about = yaml.safe_load((CHART / "Chart.yaml").read_text())
    for key in ("version", "appVersion"):
        assert f"(quorate {about[key]})" in quorate("--version")[1]
