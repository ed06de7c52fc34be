"""Key files as other tools write them, and as renewals get them wrong."""
import os
import random
import secrets
import socket
import ssl
import subprocess

from cli.support.commands import save
from cli.support.secured import STANDARD
from harness import batches as wire
from harness.command import quorate
from harness.fixture import Producer, start_fails
from harness.ports import free_port
from harness.security.certificates import CA, SERVER, issue, of_node
from harness.wait import check, eventually


def client_options(fixture, port, ca, own=None):
    name = secrets.token_hex(4)
    lines = [f"bootstrap.servers=127.0.0.1:{port}", "security.protocol=SSL",
             f"ssl.truststore.location={save(fixture, name + '.crt', ca.certificate)}"]
    if own:
        lines.append(f"ssl.keystore.location={save(fixture, name + '.pem', own)}")
    return "--command-config", str(save(fixture, name, "\n".join(lines)))


def with_ssl(node, port):
    controller = "" if node.controller else f",CONTROLLER://{node.controller_address}"
    return f"listeners=PLAINTEXT://{node.address},SSL://127.0.0.1:{port}{controller}"


def context_of(fixture, ca, own):
    context = ssl.create_default_context(cadata=ca.certificate)
    context.load_cert_chain(save(fixture, "context.pem", own))
    context.set_alpn_protocols(["h2"])
    return context


def connect(context, port, session=None):
    return context.wrap_socket(socket.create_connection(("127.0.0.1", port), 20),
                               server_hostname="127.0.0.1", session=session)


def shown(context, port):
    with connect(context, port) as stream:
        return ssl.DER_cert_to_PEM_cert(stream.getpeercert(binary_form=True))


def test_bad_key_files_under_load_break_no_connection(fixture, short):
    """QUORATE_SEED picks other files. Each bad file stays until the node has reported it."""
    chance = random.Random(int(os.environ.get("QUORATE_SEED", "1")))
    root = issue("/CN=root", None, CA)
    middle, foreign = issue("/CN=middle", root, CA), issue("/CN=root", None, CA)
    first = fixture.node("1")
    nodes = [first, fixture.node("2", node_id=2, controller=first)]
    current, ports, stores = {}, {}, {}  # by node and prefix of the settings
    for node in nodes:
        port, internal = free_port(), free_port()
        ports[node, "ssl"] = [port]
        ports[node, "quorate.node"] = [internal] + [node.controller_port] * (node is first)
        lines = [with_ssl(node, port), f"quorate.internal.listener=127.0.0.1:{internal}",
                 "quorate.certificate.check.interval.ms=100", "ssl.client.auth=required"]
        for place in ("ssl", "quorate.node"):
            own = current[node, place] = issue("/CN=n", middle, of_node(node.node_id))
            for store, text in ("key", own.pem + middle.certificate), ("trust", root.certificate):
                stores[node, place, store] = save(fixture, f"{node.node_id}{place}{store}", text)
                lines.append(f"{place}.{store}store.location={stores[node, place, store]}")
        node.write_config(lines)
        node.start()
    identity = current[first, "ssl"].pem + middle.certificate
    options = client_options(fixture, ports[first, "ssl"][0], root, identity)
    context = context_of(fixture, root, identity)
    eventually(lambda: quorate("topic", "create", "load", "-p", "2", "-r", "2", *options)[0] == 0,
               "no topic")
    producer = Producer(0, *options)

    def all_show_the_last_good_one():
        return all(shown(context, port) == own.certificate
                   for where, own in current.items() for port in ports[where])

    def is_reported():
        return "store.location" in quorate("why", *options)[1]

    rounds = 1 if short else 3
    for node, place, store in chance.sample(list(stores) * rounds, rounds * len(stores)):
        path, names = stores[node, place, store], of_node(node.node_id)
        good = path.read_text()
        bad = ["", good[:chance.randrange(1, len(good) - 1)], foreign.key]
        if store == "key":
            new = issue("/CN=n", middle, names)
            bad += [new.pem, current[node, place].key + new.certificate + middle.certificate,
                    issue("/CN=n", middle, names, seconds=-60).pem + middle.certificate]
            good = "".join(chance.sample([new.key, new.certificate, middle.certificate], 3))
        if place != "ssl":
            bad.append(issue("/CN=n", foreign, names).pem)
        path.write_text(chance.choice(bad))
        eventually(is_reported, f"why does not report {path}")
        check(all_show_the_last_good_one(), f"{path} is in use")
        path.write_text(good)
        if store == "key":
            current[node, place] = new
        eventually(lambda: all_show_the_last_good_one() and not is_reported(), f"{path} is unused")
    written = producer.stop()
    nodes[1].stop()
    nodes[1].start()
    read = quorate("consume", "load", "--from-beginning", "-e", *options)[1]
    check(sorted(map(int, read.split())) == list(range(written)), "records are missing")


def ssl_node(fixture, ca, trusted, *settings):
    node, port = fixture.node(), free_port()
    keystore = save(fixture, "server.pem", issue("/CN=server", ca, SERVER).pem)
    node.write_config([with_ssl(node, port), f"ssl.keystore.location={keystore}",
                       f"ssl.truststore.location={save(fixture, 'trusted', trusted)}",
                       "ssl.client.auth=required", *settings])
    return node.start(), port


def test_every_command_trusts_an_intermediate_and_both_cas_of_one_name(fixture):
    old, new = issue("/CN=ca", None, CA), issue("/CN=ca", None, CA)
    middle = issue("/CN=middle", new, CA)
    _, port = ssl_node(fixture, middle, old.certificate + new.certificate)
    chain = issue("/CN=b", middle).pem + middle.certificate
    for own in issue("/CN=a", old).pem, chain:
        code, _, err = quorate("produce", "t", *client_options(fixture, port, middle, own),
                               stdin="x\n")
        check(code == 0, err)
    # Only librdkafka connects here. The CA that the client sends is not one that it trusts.
    code, _, _ = quorate("produce", "t", *client_options(fixture, port, old, chain),
                         "-X", "security.protocol=ssl", "--timeout-ms", "3000", stdin="x\n")
    check(code != 0, "the client trusts its own chain")


def test_every_command_keeps_to_javas_protocols_and_ciphers(fixture):
    ca = issue("/CN=ca", None, CA)
    _, port = ssl_node(fixture, ca, ca.certificate, "ssl.enabled.protocols=TLSv1.2")
    ciphers = "SSL_RSA_WITH_3DES_EDE_CBC_SHA,TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"
    for line, works in ((f"ssl.cipher.suites={ciphers}", True),
                        ("ssl.enabled.protocols=TLSv1.3", False)):
        options = client_options(fixture, port, ca, issue("/CN=a", ca).pem)
        with open(options[1], "a") as file:
            file.write("\n" + line)
        for command in "topic list", "produce t -X security.protocol=ssl":
            code, _, err = quorate(*command.split(), *options,
                                   "--timeout-ms", "20000" if works else "2000", stdin="x\n")
            check((code == 0) == works, f"{command} with {line}: {err}")


def test_an_empty_subject_is_not_anonymous(fixture):
    ca = issue("/CN=ca", None, CA)
    _, port = ssl_node(fixture, ca, ca.certificate, f"authorizer.class.name={STANDARD}",
                       "super.users=User:ANONYMOUS")
    own = issue("/", ca, "subjectAltName=critical,URI:spiffe://example.org/a").pem
    err = quorate("topic", "create", "t", *client_options(fixture, port, ca, own))[2]
    check("AUTHORIZATION_FAILED" in err, err)


def test_a_session_is_resumed_until_a_certificate_of_its_chain_expires(fixture):
    ca = issue("/CN=ca", None, CA)
    _, port = ssl_node(fixture, ca, ca.certificate)
    brief = issue("/CN=brief", ca, CA, seconds=10)
    own = issue("/CN=a", brief).pem + brief.certificate
    sessions = {}

    def resumes(context):
        try:
            with connect(context, port, sessions.get(context)) as stream:
                stream.sendall(wire.frame(wire.header(wire.API_VERSIONS, 0)))
                is_served = bool(stream.recv(4))
                sessions[context] = stream.session
                return is_served and stream.session_reused
        except OSError:
            return False

    for version in ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3:
        context = context_of(fixture, ca, own)
        context.maximum_version = version
        check([resumes(context) for _ in range(3)] == [False, True, True], version.name)
    eventually(lambda: not any(map(resumes, sessions)), "a session outlives its certificate")


def test_repeating_the_keystore_location_reloads_it(fixture):
    ca = issue("/CN=ca", None, CA)
    node, port = ssl_node(fixture, ca, ca.certificate)
    new = issue("/CN=server", ca, SERVER)
    for name, text, error in (("other.pem", new.pem, "configured value"),
                              ("server.pem", new.key, "none of the certificates"),
                              ("server.pem", issue("/CN=server", ca, SERVER, curve="secp256k1").pem,
                               "P-256"),
                              ("server.pem", issue("/CN=server", ca, SERVER, curve="ed448").pem,
                               "Ed25519"),
                              ("server.pem", issue("/CN=server", new, SERVER).pem + new.certificate,
                               "new certificate"),
                              ("server.pem", issue("/CN=server", ca, SERVER,
                                                   "1.2.3.4=critical,DER:05:00").pem, "critical"),
                              ("server.pem", issue("/CN=server", ca,
                                                   SERVER.replace("IP", "DNS")).pem, "lacks the"),
                              ("server.pem", new.pem, "")):
        code, _, err = quorate(
            "config", "set", "--broker", "1", "--bootstrap-server", node.address,
            f"listener.name.ssl.ssl.keystore.location={save(fixture, name, text)}")
        check(error in err and bool(code) == bool(error), err)
    check(shown(context_of(fixture, ca, new.pem), port) == new.certificate, "the old one stays")


def test_securing_one_node_of_two_names_the_missing_setting(fixture):
    first = fixture.node("1").start()
    second = fixture.node("2", node_id=2, controller=first).start()
    second.stop()
    ca, password = issue("/CN=middle", issue("/CN=root", None, CA), CA), secrets.token_hex()

    def secure(node):
        keystore = os.path.join(node.directory, "node.p12")
        pem = save(fixture, "node.pem", issue("/CN=n", ca, of_node(node.node_id)).pem)
        subprocess.run(["openssl", "pkcs12", "-export", "-in", pem, "-out", keystore,
                        "-passout", f"pass:{password}"], check=True)
        node.write_config([
            f"quorate.node.keystore.location={keystore}",
            f"quorate.node.keystore.password={password}",
            f"quorate.node.truststore.location={save(fixture, 'ca', ca.certificate)}"])
        return node

    start_fails(secure(second), "quorate.node.tls=both")
    first.stop()
    first.write_config([f"authorizer.class.name={STANDARD}"])
    start_fails(first, "quorate.node.keystore.location", "node 2")
    secure(first).start()
    second.write_config()
    start_fails(second, "requires TLS between nodes")
    secure(second).start()


def test_client_certificates_are_checked_as_java_does(fixture):
    ca = issue("/CN=ca", None, CA)
    policy = "certificatePolicies=1.2.3"
    strict = issue("/CN=strict", ca, CA, policy, "policyConstraints=requireExplicitPolicy:0")
    _, port = ssl_node(fixture, ca, ca.certificate)
    for accepted, own in ((False, issue("/CN=a", ca, "keyUsage=keyAgreement").pem),
                          (False, issue("/CN=a", ca, "extendedKeyUsage=serverAuth").pem),
                          (True, issue("/CN=a", ca, "extendedKeyUsage=anyExtendedKeyUsage").pem),
                          (False, issue("/CN=a", strict).pem + strict.certificate),
                          (True, issue("/CN=a", strict, policy).pem + strict.certificate)):
        code, _, err = quorate("topic", "list", *client_options(fixture, port, ca, own))
        check((code == 0) == accepted, f"{accepted}: {err}")
