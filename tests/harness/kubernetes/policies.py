"""Enforces the NetworkPolicies of one namespace with iptables, which the bridge plugin does not.

It knows what the chart uses: ingress rules with port numbers, and peers that are `matchLabels` in
the same namespace. Like a real plugin, it admits a new pod only after a moment.
"""
import contextlib
import threading

from harness.kubernetes import cluster

PODS = "10.244.0.0/20"


def _addresses(pods, selector):
    return {pod["status"]["podIP"]: pod for pod in pods
            if pod["status"]["phase"] in ("Pending", "Running") and "podIP" in pod["status"]
            and selector["matchLabels"].items() <= pod["metadata"].get("labels", {}).items()}


def _rules(items):
    pods = [one for one in items if one["kind"] == "Pod"]
    for policy in (one["spec"] for one in items if one["kind"] == "NetworkPolicy"):
        for address in _addresses(pods, policy["podSelector"]):
            for rule in policy["ingress"]:
                sources = [one for peer in rule["from"] for one in _addresses(
                    pods, peer["podSelector"])] if "from" in rule else [PODS]
                ports = [f"--dport {one['port']}" for one in rule.get("ports", [])] or [""]
                yield from (f"-s {source} -d {address} -p tcp {port} -j RETURN"
                            for source in sources for port in ports)
            yield f"-s {PODS} -d {address} -p tcp --syn -j REJECT --reject-with tcp-reset"


@contextlib.contextmanager
def enforced(namespace):
    chain, stopped = f"POLICY-{namespace}"[:28], threading.Event()

    def follow():
        while not stopped.wait(0.5):
            rules = _rules(cluster.get("pods,networkpolicies", "-n", namespace)["items"])
            cluster.run("iptables-restore", "--noflush", stdin="\n".join(
                ["*filter", f":{chain} - [0:0]", *(f"-A {chain} {one}" for one in rules),
                 "COMMIT\n"]))

    cluster.run("iptables", "-N", chain)
    cluster.run("iptables", "-A", "FORWARD", "-j", chain)
    thread = threading.Thread(target=follow)
    thread.start()
    try:
        yield
    finally:
        stopped.set()
        thread.join()
        cluster.run("iptables", "-D", "FORWARD", "-j", chain)
