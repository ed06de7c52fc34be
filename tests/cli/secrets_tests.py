"""A protected node is asked for all that it says and stores: no secret is in it, in any writing."""
import base64
import glob
import html
import os
import re
import subprocess

from cli.support.requests import ask
from cli.support.secured import Secured
from harness.command import quorate
from harness.ports import free_port
from harness.wait import check

PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule"
WORDS = {what: f"Zq7-{what}-is-secret-{os.urandom(4).hex()}" for what in (
    "keystore", "truststore", "key", "jaas", "first", "second", "wrong", "dynamic")}
SECRETS = {name: word.encode() for name, word in WORDS.items()}  # And the keys, once they are made.


def writings(secret):
    """A secret as it is, in hex, and in base64 at each place that it may have in a longer text."""
    yield secret
    yield secret.hex().encode()
    yield secret.hex().upper().encode()
    for before in range(3):
        text = base64.b64encode(bytes(before) + secret)
        yield text[4 if before else 0:len(text) // 4 * 4 - 4]


def found(text):
    """The names of the secrets that this text, or the bytes of a file, gives away."""
    text = text if isinstance(text, bytes) else text.encode()
    return {name for name, secret in SECRETS.items()
            if any(writing in text for writing in writings(secret))}


def body(path):
    """What no other key has of the first line of a PEM file's key: behind the names of its kind."""
    with open(path) as f:
        return base64.b64decode(f.read().splitlines()[1])[36:]


def one_line(path, kind):
    """What a PEM file has from the first block of a kind on, as a file of settings takes it."""
    with open(path) as f:
        return f"-----BEGIN {kind}{f.read().split(f'-----BEGIN {kind}')[1]}".replace("\n", "\\n")


def protect(cluster):
    """One listener gets files with passwords, the other one texts."""
    files = {name: os.path.join(cluster.fixture.directory, name) for name in WORDS}
    node = os.path.join(cluster.made, "node-1")
    for name, *command in (
            ("keystore", "pkcs12", "-export", "-in", f"{node}/server.pem"),
            ("truststore", "pkcs12", "-export", "-nokeys", "-in", f"{node}/clients.pem"),
            ("key", "pkcs8", "-topk8", "-in", f"{node}/server.pem")):
        subprocess.run(["openssl", *command, "-passout", f"pass:{WORDS[name]}", "-out",
                        files[name]], check=True, capture_output=True)
    SECRETS["private key"] = body(f"{node}/server.pem")
    SECRETS["encrypted key"] = body(files["key"])
    settings = {
        "ssl.ssl.keystore.location": files["keystore"],
        "ssl.ssl.keystore.password": WORDS["keystore"],
        "ssl.ssl.truststore.location": files["truststore"],
        "ssl.ssl.truststore.password": WORDS["truststore"],
        "sasl_ssl.ssl.keystore.type": "PEM",
        "sasl_ssl.ssl.keystore.key": one_line(files["key"], "ENCRYPTED"),
        "sasl_ssl.ssl.keystore.certificate.chain": one_line(f"{node}/server.pem", "CERT"),
        "sasl_ssl.ssl.key.password": WORDS["key"],
        "sasl_ssl.plain.sasl.jaas.config": f'{PLAIN} required user_bob="{WORDS["jaas"]}";'}
    with open(cluster.node.config, "a") as f:
        f.writelines(f"listener.name.{key}={value}\n" for key, value in settings.items())


def use_passwords(cluster):
    """Users are made, changed, refused and deleted; yields what was said."""
    file = os.path.join(cluster.fixture.directory, "password")
    for name in ("first", "second"):
        with open(file, "w") as f:
            f.write(WORDS[name])
        code, out, err = cluster.admin("user", "set", "alice", "--password-file", file)
        check(code == 0, err)
        yield out + err
        for mechanism in ("SCRAM-SHA-256", "PLAIN"):
            check(cluster.user("alice", WORDS[name], mechanism)("topic", "list")[0] == 0, mechanism)
            code, out, err = cluster.user("alice", WORDS["wrong"], mechanism)("topic", "list")
            check(code != 0, f"{mechanism}: a wrong password")
            yield out + err
    check(cluster.user("bob", WORDS["jaas"], "PLAIN")("topic", "list")[0] == 0, "bob")
    for key in ("ssl.keystore.password", "sasl.jaas.config"):
        yield "".join(map(str, cluster.admin("config", "set", f"{key}={WORDS['dynamic']}",
                                             "--broker", "1")))
    for command in (("set", "carol", "--password-file", file), ("delete", "carol")):
        check(cluster.admin("user", *command)[0] == 0, f"{command}")


def pages(port, login):
    """{path: text} of the console, the metrics and all that they lead to."""
    seen, waiting = {}, ["/", "/metrics", "/public_metrics"]
    while waiting:
        path = waiting.pop()
        if path not in seen:
            status, seen[path] = ask(port, path, login)
            check(status == 200 or "does not exist now" in seen[path], f"{path}: {status}")
            waiting += map(html.unescape, re.findall(r'href="(/[^"]*)"', seen[path]))
    return seen


def test_no_secret_is_said_or_stored(fixture):
    """Not in answers, pages, metrics and the journal, nor in what the node writes to its disk."""
    port = free_port()
    cluster = Secured(fixture, f"quorate.http.listener=127.0.0.1:{port}")
    protect(cluster)
    cluster.node.start()
    said = dict(enumerate(use_passwords(cluster)))
    for command in ("config describe --broker 1 --all", "config describe --broker 1 --kafka-output",
                    "config describe --broker 1 --all -o json", "config list", "metadata log",
                    "metadata log -o json", "metadata state", "metadata snapshots", "metadata cat",
                    "metadata diff 1 now", "metadata blame", "user list -o json", "acl list", "why",
                    "why client alice", "doctor"):
        said[command] = "".join(map(str, cluster.admin(*command.split())))
    said["config check"] = "".join(map(str, quorate("config", "check", cluster.node.config)))
    check("alice" in said["metadata log"] and "ssl.keystore" in said["config check"], "too little")
    check(cluster.admin("acl", "add", "bob", "all", "--cluster")[0] == 0, "bob's rights")
    for resource in ("--topic", "--group"):
        check(cluster.admin("acl", "add", "bob", "all", resource, "*")[0] == 0, "bob's rights")
    check(ask(port, "/", f"{WORDS['wrong']}:{WORDS['wrong']}")[0] == 401, "a wrong login")
    said |= pages(port, f"bob:{WORDS['jaas']}")
    check(len(said) > 40, f"few pages: {list(said)}")
    said["journal"] = cluster.node.log()
    for path in glob.glob(cluster.node.data + "/**", recursive=True):
        if os.path.isfile(path):
            with open(path, "rb") as f:
                said[path] = f.read()
    leaks = {where: found(text) for where, text in said.items() if found(text)}
    check(not leaks, f"{leaks}")
    with open(cluster.node.config) as f:
        check(len(found(f.read())) == 5, "the search finds what stands in the node's own settings")
