"""Checks of a refused command, and a listener that requires a password."""
import time

from backup.site_fixture import AUTHORIZER
from harness.ports import free_ports


def refuses(site, text, *words, code=1, **env):
    started = time.monotonic()
    output = site.run(*words, code=code, **env)
    assert text in output, (words, output)
    # The short form shares its cores with a build, so there it only shows that nothing is retried.
    assert time.monotonic() - started < (20 if site.short else 2), words


def add_scram_listener(site, cluster, user, password):
    """For an unstarted single node. Returns the flags with which commands use it."""
    keys = cluster.directory / "security"
    site.run("security", "init", keys)
    address = f"127.0.0.1:{free_ports(1)[0]}"
    plain = cluster.properties(cluster.nodes[0])
    cluster.extra |= AUTHORIZER | {
        **{key: f"{plain[key]},SASL_SSL://{address}"
           for key in ("listeners", "advertised.listeners")},
        "listener.security.protocol.map": plain["listener.security.protocol.map"]
        + ",SASL_SSL:SASL_SSL", "sasl.enabled.mechanisms": "SCRAM-SHA-256",
        "ssl.keystore.type": "PEM", "ssl.keystore.location": keys / "node-1/server.pem"}
    cluster.rewrite()
    (keys / "login").write_text(
        f"security.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-256\nsasl.username={user}\n"
        f"sasl.password={password}\nssl.ca.location={keys}/users/admin/server.pem\n")
    return "--bootstrap-server", address, "--command-config", keys / "login"
