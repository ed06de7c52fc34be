"""The values that users of other charts expect, and wrong ones."""
import json
import secrets
import subprocess

from deploy.kubernetes.load import load
from harness.kubernetes import cluster
from harness.wait import eventually


def define(group, *kinds):
    """Lets the API server store resources of an operator that does not run here."""
    for kind in kinds:
        plural = kind.lower() + "s"
        cluster.run("kubectl", "apply", "-f", "-", stdin=json.dumps({
            "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
            "metadata": {"name": f"{plural}.{group}"},
            "spec": {"group": group, "scope": "Namespaced",
                     "names": {"kind": kind, "plural": plural},
                     "versions": [{"name": "v1", "served": True, "storage": True, "schema": {
                         "openAPIV3Schema": {"type": "object",
                                             "x-kubernetes-preserve-unknown-fields": True}}}]}}))
        cluster.run("kubectl", "wait", "--for=condition=Established", f"crd/{plural}.{group}")


def issue(release, spec):
    """Does what cert-manager does for a Certificate. Each issuer is a CA in a local file."""
    def openssl(name, subject, *more):
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                        "ec_paramgen_curve:P-256", "-nodes", "-days", "90",
                        "-subj", f"/CN={subject}", "-keyout", f"{name}.key", "-out", f"{name}.crt",
                        *more],
                       cwd=release.directory, check=True, capture_output=True)

    issuer, name = spec["issuerRef"]["name"], spec["secretName"]
    if not (release.directory / f"{issuer}.crt").exists():
        openssl(issuer, issuer)
    names = [f"DNS:{one}" for one in spec.get("dnsNames", [])] + [
        f"URI:{one}" for one in spec.get("uris", [])]
    usages = ",".join(one.replace(" auth", "Auth") for one in spec["usages"] if "auth" in one)
    openssl(name, spec["commonName"], "-CA", f"{issuer}.crt", "-CAkey", f"{issuer}.key", "-addext",
            "basicConstraints=CA:FALSE", "-addext", f"extendedKeyUsage={usages}",
            *(["-addext", f"subjectAltName={','.join(names)}"] if names else []))
    release.put_secret(name, **{key: (release.directory / file).read_text() for key, file in {
        "tls.key": f"{name}.key", "tls.crt": f"{name}.crt", "ca.crt": f"{issuer}.crt"}.items()})


def test_dedicated_controllers_with_node_ports_and_the_usual_pod_values(release):
    define("monitoring.coreos.com", "PodMonitor")
    release.put_secret("extra", word="hello")
    release.change(
        dedicatedControllers=True, brokers=3, controller={"storageSize": "1Gi"},
        external={"enabled": True, "type": "NodePort", "firstNodePort": 31000},
        storage={"volumes": 2}, rack={"fromZone": True}, podMonitor={"enabled": True},
        console={"enabled": True}, podAnnotations={"team": "data"}, podLabels={"tier": "log"},
        priorityClassName="system-cluster-critical", serviceAccount={"create": True},
        podSecurityContext={"runAsUser": 1000770000, "runAsGroup": 0, "fsGroup": 1000770000},
        affinity={"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {
            "nodeSelectorTerms": [{"matchExpressions": [
                {"key": "kubernetes.io/os", "operator": "In", "values": ["linux"]}]}]}}},
        extraEnv=[{"name": "KAFKA_NUM_PARTITIONS", "value": "4"}],
        extraVolumes=[{"name": "extra", "secret": {"secretName": "extra"}}],
        extraVolumeMounts=[{"name": "extra", "mountPath": "/mnt/extra"}])
    assert (release.voters(), release.brokers()) == ({0, 1, 2}, {10, 11, 12})
    broker = "quorate-broker-0"
    assert release.inside("sh", "-c", "id -u; cat /mnt/extra/word", pod=broker).stdout.split() == [
        "1000770000", "hello"]
    settings = release.inside("cat", "server.properties", pod=broker).stdout.split()
    assert {"broker.rack=zone-a", "num.partitions=4"} <= set(settings)
    assert release.inside("ls", "/var/run/secrets", pod=broker).returncode != 0
    assert cluster.get("podmonitor/quorate", "-n", release.namespace)["spec"]["podMetricsEndpoints"]
    assert release.helm("test", "quorate").returncode == 0
    release.bootstrap = f"{cluster.NODE_ADDRESS}:31000"
    with load(release):
        assert "load" in release.inside("wget", "-qO-", "http://quorate-console:8080/topics").stdout
        assert "load-" in release.inside("ls", "/var/lib/quorate-1", pod=broker).stdout
        assert "storage.volumes cannot change" in release.refusal(storage={"volumes": 3})
        release.kubectl("delete", "statefulset", "quorate-broker", "--cascade=orphan")
        assert release.attempt(storage={"volumes": 3}).returncode == 0
        release.kubectl("delete", "pods", "-l", "app.kubernetes.io/component=broker")
        release.await_ready()
        assert "meta.properties" in release.inside("ls", "/var/lib/quorate-2", pod=broker).stdout


def test_certificates_from_cert_manager(release):
    define("cert-manager.io", "Certificate", "Issuer")
    done = release.attempt(security={"certManager": {"issuerRef": {"name": "company"}}})
    assert done.returncode == 0, done.stderr
    certificates = cluster.get("certificates.cert-manager.io", "-n", release.namespace)["items"]
    specs = {one["metadata"]["name"]: one["spec"] for one in certificates}
    for spec in specs.values():
        if not spec.get("isCA"):
            issue(release, spec)
    release.await_ready()
    with load(release, settings=release.admin_settings()):
        assert release.helm("test", "quorate").returncode == 0
        issue(release, specs["quorate-server-0"])
        renewed = (release.directory / "quorate-server-0.crt").read_text()
        eventually(lambda: renewed in release.inside(
            "cat", "/etc/quorate/security/node-0.server.pem").stdout, "no renewal", 150, pause=2)


def test_topics_users_and_acls_follow_the_values(release):
    password, odd = secrets.token_hex(12), "it's $(odd)"
    release.put_secret("billing", password=password)
    read = {"user": "billing", "operations": ["read"], "topic": "orders"}
    release.change(
        nodes=1, security={"generate": True, "isolateKeys": True, "authorizer": True,
                           "sasl": {"enabled": True}},
        topics=[{"name": "orders", "partitions": 2, "config": {"retention.ms": 604800000}}],
        users=[{"name": "billing", "passwordSecret": {"name": "billing"}}],
        acls=[read | {"operations": ["read", "write"]},
              {"user": "billing", "operations": ["read"], "group": odd}])
    trusted = release.admin_settings()["ssl.ca.location"]

    def can_write(name="quorate"):
        login = {"security.protocol": "SASL_SSL", "sasl.mechanism": "SCRAM-SHA-512",
                 "sasl.username": "billing", "sasl.password": password, "ssl.ca.location": trusted,
                 "message.timeout.ms": 5000}
        return cluster.attempt("kcat", "-P", "-t", "orders", "-b", f"{name}:9095", *(
            word for key, value in login.items() for word in ("-X", f"{key}={value}")),
            stdin="a\n").returncode == 0

    for suffix in "svc", "svc.cluster.local":
        assert can_write(f"quorate.{release.namespace}.{suffix}")
    assert odd in release.quorate("acl", "list")
    assert "retention.mss" in release.refusal(
        topics=[{"name": "a", "config": {"retention.mss": 1}}])
    assert "passwordSecret of new" in release.refusal(
        users=[{"name": "new", "passwordSecret": {"name": "absent"}}])
    release.change(topics=[{"name": "orders", "partitions": 3}], acls=[read])
    assert not can_write(f"quorate.{release.namespace}.svc")
    assert odd not in release.quorate("acl", "list")
    assert "604800000" in release.quorate("topic", "describe", "orders")
    release.quorate("metadata", "cat", "orders/2")
    release.quorate("acl", "remove", "billing", "read", "--topic", "orders")
    release.change(users=[], acls=[])
    assert "billing" not in release.quorate("user", "list")


def test_wrong_values_are_named_before_any_pod_restarts(release):
    assert "num.partitons" in release.refusal(settings={"num.partitons": 2})
    assert not release.pods()
    release.change(nodes=1, settings={"num.io.threads": 8})
    for name, values in (("num.partitions", {"settings": {"num.partitions": "many"}}),
                         ("settings.node.id", {"settings": {"node.id": 5}}),
                         ("storage.size", {"storage": {"size": "30Gi"}}),
                         ("log.dirs", {"settings": {"log.dirs": "/var/lib/quorate/data"}}),
                         ("security", {"security": {"generate": True}}),
                         ("memory", {"resources": {"limits": {"memory": "2GB"}}}),
                         ("nodes", {"nodes": 2})):
        assert name in release.refusal(**values)


def test_a_new_external_domain_is_advertised(release):
    for domain in "old.test", "new.test":
        release.change(nodes=1, external={"enabled": True, "type": "NodePort", "domain": domain})
        assert f"quorate-0.{domain}:30093" in release.inside("cat", "server.properties").stdout


def test_generated_certificates_are_renewed_after_a_year(release):
    def certificate():
        return release.inside("cat", "/etc/quorate/security/node-0.server.pem").stdout

    def renew(name):
        release.kubectl("create", "job", name, "--from=cronjob/quorate-renew")
        release.kubectl("wait", "--for=condition=Complete", f"job/{name}", "--timeout=120s")
        return release.kubectl("get", "secret", "quorate-security", "-o", "jsonpath={.data}")

    release.change(nodes=1, security={"generate": True}, settings={"broker.rack": "own"})
    assert release.ask("cluster", "info")["brokers"][0]["rack"] == "own"
    old = certificate()
    assert renew("first") == renew("second")
    release.kubectl("patch", "secret", "quorate-security", "-p", '{"stringData": {"issued": "1"}}')
    renew("third")
    eventually(lambda: certificate() != old, "the pod keeps its certificate", 180, pause=2)
    release.quorate("topic", "list")
    assert release.restarts() == 0
