"""The kafka-* names take the options, properties and files that Apache Kafka's tools take."""
import glob
import json
import pathlib
import re
import secrets

from cli.support.commands import PLAIN, committed, on, save, tool
from cli.support.secured import STANDARD
from harness.command import ROOT
from harness.fixture import consume_lines, create, produce_lines
from harness.ports import free_port
from harness.security.certificates import CA, SERVER, issue
from harness.wait import check, eventually

# An option must parse after one of these, which have the action and its required options.
PLAN = "--reassignment-json-file=1"
CONTEXTS = {
    "kafka-acls": ["--add", "--list"],
    "kafka-cluster unregister": ["--id=1", ""],
    "kafka-cluster unregister-controller": ["--id=1", ""],
    "kafka-configs": ["--alter", "--describe", ""],
    "kafka-console-producer": ["--topic=1"],
    "kafka-consumer-groups": ["--reset-offsets --group=1", "--describe --group=1", "--list",
                              "--group=1", "--group=1 --topic=1", "--describe", ""],
    "kafka-dump-log": ["--files=1"],
    "kafka-features": ["describe"],
    "kafka-metadata-quorum": ["describe"],
    "kafka-metadata-shell": ["--snapshot=1", ""],
    "kafka-metadata-quorum add-controller": ["--command-config=1"],
    "kafka-metadata-quorum remove-controller": ["--controller-id=1", ""],
    "kafka-reassign-partitions": [f"--execute {PLAN}", PLAN, "",
                                  "--generate --broker-list=1 --topics-to-move-json-file=1"],
    "kafka-server-start": ["server.properties"],
    "kafka-storage format": ["--cluster-id=1 --config=1", "--config=1", "--cluster-id=1"],
    "kafka-topics": ["--describe", "--create --topic=1", "--alter --topic=1", "--topic=1"],
}
VALUES = {"--compression-codec": "lz4", "--isolation-level": "read_committed",
          "--line-reader": "org.apache.kafka.tools.LineMessageReader"}
# Kafka's parser lets these go without a value, which is more likely an unset shell variable.
NEED_A_VALUE = {"--bootstrap-server", "--command-config", "--principal"}
READ = "kafka-console-consumer --topic t --from-beginning"


def refusal_of(command, option, value):
    """None if the option is accepted, else the name that is refused."""
    for context in CONTEXTS.get(command, [""]):
        others = " ".join(word for word in context.split() if word.split("=")[0] != option)
        done = tool(f"{command} --check-usage {others} {option} {value}", code=None)
        if done.returncode == 0:
            return None
        for name in option, command.split()[-1]:
            if done.returncode == 1 and re.search(f"{name} is not supported: .+; use .",
                                                  done.stderr):
                return name
    raise AssertionError(f"unexplained refusal: {command} {option} {value}: {done.stderr}")


def test_each_option_of_kafkas_tools_is_accepted_or_explained():
    rows = pathlib.Path(ROOT, "tests/compat/tool_options.txt").read_text().splitlines()[1:]
    check(len({row.split()[0] for row in rows}) == 16, "a tool is missing")
    refused = set()
    for row in rows:
        command, option, kind = row.rsplit(" ", 2)
        value = VALUES.get(option, "1")
        if kind == "optional" and option in NEED_A_VALUE:
            check(option in tool(f"{command} --check-usage --list {option}", code=1).stderr, row)
            kind = "value"
        for given in {"flag": [""], "value": [value], "optional": ["", value]}[kind]:
            refused.add(refusal_of(command, option, given))
    manual = pathlib.Path(ROOT, "docs/kafka-tools.md").read_text().split("\n## ")[1]
    listed = {name for line in manual.splitlines() if line.startswith("|")
              for name in re.findall(r"`([\w-]+)`", line.split("|")[2])}
    check(refused - {None} == listed, f"the manual differs: {refused ^ listed}")
    tool("kafka-topics --check-usage --list --no-such-option", code=1)


def test_the_console_producers_options_take_effect(fixture):
    node = fixture.node().start()
    create(node, "t")
    write = "kafka-console-producer --topic t"
    tool(f"{write} --sync --compression-codec --batch-size 9000 --timeout 100 --max-block-ms 9000 "
         "--request-timeout-ms 5000 --message-send-max-retries 0 --retry-backoff-ms 0 "
         "--metadata-expiry-ms 9000 --socket-buffer-size -1", node.address,
         stdin=("x" * 500 + "\n") * 3)
    log = pathlib.Path(glob.glob(f"{node.data}/t-0*/*.log")[0]).read_bytes()
    check(log.count(b"\x1f\x8b\x08") == 3, "each record is a gzip batch of its own")
    tool(f"{write} --producer-property acks=1", node.address, stdin="a\n")
    for limit, name in (("--producer-property max.request.size=2000", "max.request.size"),
                        ("--max-memory-bytes 2048", "Queue full")):
        err = tool(f"{write} --sync {limit}", node.address, code=1,
                   stdin="x" * 5000 + "\nb\n").stderr
        check(name in err, err)
    check(consume_lines(node, "t")[3:] == ["a"], "--sync continued after a failure")


def test_the_console_tools_read_and_format_as_configured(fixture):
    node = fixture.node().start()
    create(node, "t")
    reader = save(fixture, "reader", "parse.key=true\nkey.separator=?\nparse.headers=true\n"
                  "headers.delimiter=||\nheaders.separator=&\nheaders.key.separator=>\n")
    tool(f"kafka-console-producer --topic t --reader-config {reader} --property key.separator=: "
         "--property null.marker=-", node.address, stdin="-||k:odd\na>1&b>-||k:AB\n")
    formatter = save(fixture, "formatter", "print.key=true\nprint.headers=true\nkey.separator=\\t")
    done = tool(f"{READ} --max-messages 2 --formatter-config {formatter} --skip-message-on-error "
                "--value-deserializer org.apache.kafka.common.serialization.ShortDeserializer "
                "--consumer-property max.poll.records=1 --command-property fetch.max.bytes=5000",
                node.address)
    check(done.stdout == "a:1,b:null\tk\t16706\n", done)
    check("skipped offset 0 of t-0" in done.stderr and "max.poll.records" in done.stderr, done)


def test_kafka_topics_alters_by_pattern_and_storage_is_described(fixture):
    node = fixture.node().start()
    for topic in "a1", "a2", "b":
        create(node, topic)
    alter = "kafka-topics --alter --partitions 2 --topic"
    for wrong in "nope", "nope.*", "b --replica-assignment 1,9", "b --replica-assignment 1":
        tool(f"{alter} {wrong}", node.address, code=1)
    for right in "nope --if-exists", "nope.* --if-exists", "a.* --replica-assignment 1,1":
        tool(f"{alter} {right}", node.address)
    eventually(lambda: tool("kafka-get-offsets --partitions 1", node.address).stdout.split()
               == ["a1:1:0", "a2:1:0"], "the new partitions")
    check(node.cluster_id in tool(f"kafka-storage info -c {node.config}").stdout, "formatted")
    new = fixture.node("new", cluster=None)
    check("does not exist" in tool(f"kafka-storage info -c {new.config}", code=1).stdout, "new")


def test_configs_and_produce_tell_the_truth_about_a_stopped_broker(fixture):
    node = fixture.node().start()
    second = fixture.node("2", node_id=2, controller=node).start()
    endpoints = f"kafka-cluster list-endpoints -b {node.address}"
    eventually(lambda: tool(endpoints).stdout.count("unfenced") == 2, "two brokers")
    create(node, "t", "--replica-assignment", "1:2", "-c", "min.insync.replicas=2")
    rate = "leader.replication.throttled.rate"
    for broker in "12":
        on(node, "config", "set", "--broker", broker, f"{rate}=1024")
    describe = "kafka-configs --describe --all --broker 1"
    eventually(lambda: f"{rate}=1024" in tool(describe, node.address).stdout, "the throttle")
    tool(f"kafka-configs --alter --broker 1 --delete-config {rate}", node.address)
    eventually(lambda: not re.search("throttled.rate|alter.log.dirs.io",
                                     tool(describe, node.address).stdout), "unset throttles")
    check("is not set" in on(node, "config", "describe", "--broker", "1", rate), "by name")
    second.stop()
    eventually(lambda: " fenced" in tool(f"{endpoints} --include-fenced-brokers").stdout, "fenced")
    check("broker 2" in tool("quorate config list", node.address, code=5).stderr, "list")
    check("broker 2" in tool("kafka-configs --describe --entity-type brokers", node.address).stderr,
          "describe")
    out = on(node, "config", "unset", "--broker", "2", rate)
    check(out.startswith("Unset") and "unknown" in out, out)
    eventually(lambda: "NOT_ENOUGH_REPLICAS" in tool(
        "quorate produce t --timeout-ms 700 -X enable.idempotence=false", node.address, code=3,
        stdin="x\n").stderr, "the broker's error")
    for arguments, code in ("''", 1), ("2 --dry-run", 0), ("2", 0), ("2", 1):
        tool(f"kafka-cluster unregister -i {arguments}", node.address, code=code)


def with_listeners(fixture, *protocols, extra=()):
    """A running node, and the address of each protocol's listener."""
    node = fixture.node()
    at = {"PLAINTEXT": node.address, **{name: f"127.0.0.1:{free_port()}" for name in protocols}}
    listeners = ",".join(f"{name}://{address}" for name, address in at.items())
    node.write_config([f"listeners={listeners},CONTROLLER://{node.controller_address}",
                       "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512", *extra])
    return node.start(), at


def test_a_user_of_kafka_configs_authenticates_with_jaas(fixture):
    node, at = with_listeners(fixture, "SASL_PLAINTEXT")
    sasl, password = at["SASL_PLAINTEXT"], secrets.token_hex()
    alter = "kafka-configs --alter --user bob"
    describe = "kafka-configs --describe --entity-type users"
    for wrong in (f"[iterations=1,password={password}]", f"[{password}]",
                  f"[password={password},iterations=8192]", f"[password=a],{password}=1"):
        err = tool(f"{alter} --add-config SCRAM-SHA-512={wrong}", node.address, code=1).stderr
        check(password not in err, "an error has the password")
    add = (f"{alter} --add-config SCRAM-SHA-256=[password={password}],"
           f"SCRAM-SHA-512=[iterations=8192,password={password}]")
    tool(f"{add} --dry-run", node.address)
    check(tool(f"{describe} --entity-name bob", node.address).stdout == "", "no user yet")
    check(tool(add, node.address).stdout == "Completed updating config for user bob.\n", "added")
    eventually(lambda: tool(describe, node.address).stdout.endswith(
        "'bob' are SCRAM-SHA-256=iterations=4096, SCRAM-SHA-512=iterations=8192\n"), "described")

    jaas = f'{PLAIN} username="bob" password="{password}";'
    settings = ["security.protocol=SASL_PLAINTEXT", "sasl.mechanism=PLAIN"]
    given = " ".join(f"--command-property {one}" for one in settings)
    topics = "kafka-topics --list --command-config " + str(save(fixture, "c", "\n".join(settings)))
    env = {"KAFKA_OPTS": f"-Xmx1g -Djava.security.auth.login.config={fixture.directory}/jaas"}
    check("KAFKA_OPTS" in tool(topics, sasl, env=env, code=1).stderr, "a missing file")
    save(fixture, "jaas", f"KafkaServer {{ {jaas} }};")
    check("KafkaClient" in tool(topics, sasl, env=env, code=1).stderr, "a missing section")
    tool(f"kafka-console-producer --topic t {given} --producer-property 'sasl.jaas.config={jaas}'",
         sasl, env=env, stdin="x\n")
    save(fixture, "jaas", f"KafkaClient {{ {jaas} }};")
    check(tool(topics, sasl, env=env).stdout == "t\n", "topics")
    check(tool(f"{READ} --max-messages 1 {given}", sasl, env=env).stdout == "x\n", "consumer")
    tool(f"{alter} --delete-config SCRAM-SHA-256 --delete-config SCRAM-SHA-512", node.address)
    eventually(lambda: tool(topics, sasl, env=env, code=1).stderr, "a deleted user")


def test_a_connection_error_says_what_the_listener_requires(fixture):
    ca = issue("/CN=ca", None, CA)
    trusted = save(fixture, "ca.pem", ca.certificate)
    _, at = with_listeners(fixture, "SSL", "SASL_PLAINTEXT", "SASL_SSL", extra=[
        f"ssl.keystore.location={save(fixture, 'own.pem', issue('/CN=s', ca, SERVER).pem)}",
        f"ssl.truststore.location={trusted}", "ssl.keystore.type=PEM", "ssl.truststore.type=PEM",
        "listener.name.ssl.ssl.client.auth=required"])
    tls = f"security.protocol=SSL\nssl.ca.location={trusted}\n"
    for listener, settings, hint in (
            ("SASL_PLAINTEXT", "", "requires SASL"), ("SASL_SSL", tls, "requires SASL"),
            ("SSL", "", "requires TLS"), ("PLAINTEXT", tls, "does not use TLS"),
            ("SSL", tls, "requires a TLS client certificate"),
            ("SSL", tls + "ssl.enabled.protocols=TLSv1.2", "requires a TLS client certificate")):
        config = save(fixture, "client", settings)
        for command, servers in ("topic create t", 2), ("produce t", 1), ("consume t -e", 1):
            done = tool(f"quorate {command} --command-config {config}",
                        ",".join([at[listener]] * servers), code=None)
            check(done.returncode and f"probably {hint}" in done.stderr, done)
            check(not re.search("is it a listener|may still take effect", done.stderr), done)
    for command in "produce", "consume":  # Only librdkafka has these properties.
        done = tool(f"quorate {command} t -X security.protocol=ssl -X ssl.ca.location={trusted} "
                    "--timeout-ms 400", at["SASL_SSL"], code=3)
        check("requires SASL" in done.stderr, done)


def test_saved_files_restore_every_group_or_name_it(fixture):
    node = fixture.node(extra=[f"authorizer.class.name={STANDARD}",
                               "allow.everyone.if.no.acl.found=true"]).start()
    produce_lines(node, "t", list("0123456789"))
    path, group = pathlib.Path(fixture.directory, "saved.csv"), "é€;\U0001f600"
    restore = f"quorate group reset --from-file {path} --yes"
    for offset, encoding in enumerate(["utf-8-sig", "utf-16", "utf-16-le", "utf-16-be"]):
        path.write_text(f'Group;Topic;Partition;Offset\r\n;;;\r\n"{group}";t;0;{offset}\r\n'
                        f"{encoding};t;0;7\r\n", encoding)
        tool(f"{restore} --all-groups", node.address)
        check(committed(node, group) == {("t", 0): offset}, encoding)
        check(committed(node, encoding) == {("t", 0): 7}, "a new group")
    for content, cause in (b"\xff\xfe\x00\xd8", "UTF-8"), (b"topic,partition,offset", "no offsets"):
        path.write_bytes(content)
        check(cause in tool(f"{restore} --all-groups", node.address, code=2).stderr, cause)
    path.write_text("denied,t,0,1\nopen,t,0,2\n")
    check("'denied' is not selected" in tool(f"{restore} open", node.address).stderr, "a note")
    tool("kafka-acls --add --allow-principal User:* --operation Describe --group denied",
         node.address)
    eventually(lambda: "denied" in tool("kafka-acls --list", node.address).stdout, "the ACL")
    result = json.loads(tool(f"{restore} --all-groups -o json", node.address, code=5).stdout)
    check([one["group"] for one in result["groups"]] == ["open"], result)
    check("'denied'" in result["missing"][0], result)
    path.write_text("Topic\tPartition\tReplicas\r\n\r\nt\t0\t1\r\n", "utf-16")
    out = on(node, "kafka-reassign-partitions", "--verify", "--reassignment-json-file", str(path))
    check("t-0 is completed" in out, out)
