"""Stream loops and validation threads on real nodes. tests/sanitize/run runs these too."""
import os
import pathlib
import subprocess
import urllib.request

from cli.support.change_over import Cluster, certificates, make_security
from harness.command import quorate
from harness.fixture import consume_lines, produce_lines, start_fails
from harness.ports import free_port
from harness.process import threads_of
from harness.wait import check, eventually

THREADS = ["quorate.stream.loops=2", "quorate.validation.threads=2", "quorate.log.writers=true"]


def wakeups(node, prefix):
    """How often each thread with such a name has run."""
    return [int((task / "schedstat").read_text().split()[2])
            for task, name in threads_of(node.process.pid) if name.startswith(prefix)]


def test_threads_outside_their_range_stop_the_start(fixture):
    node = fixture.node()
    for setting in ("quorate.stream.loops=-1", "quorate.validation.threads=65"):
        node.write_config([setting])
        start_fails(node, setting.split("=")[0], "64")


def test_threads_have_metrics_and_do_the_work(fixture):
    port = free_port()
    node = fixture.node(extra=[*THREADS, f"quorate.http.listener=127.0.0.1:{port}"]).start()
    before = sum(wakeups(node, "stream-"))
    lines = [f"{i:0999}" for i in range(20_000)]
    produce_lines(node, "load", lines)
    check(consume_lines(node, "load") == lines, "the records differ")
    check(sum(wakeups(node, "stream-")) > before + 5, "no connection has moved")
    with urllib.request.urlopen(f"http://127.0.0.1:{port}/metrics", timeout=30) as page:
        metrics = page.read().decode()
    for thread in ("data", "stream-0", "stream-1", "validation"):
        check(f'quorate_thread_cpu_seconds_total{{thread="{thread}"}}' in metrics, thread)
    check(node.stop() == 0, node.log()[-3000:])


def test_threads_lose_nothing_under_tls_load_and_kills(fixture):
    cluster = Cluster(fixture)
    made = os.path.join(fixture.directory, "security")
    make_security(cluster, made)
    for node in cluster.nodes:
        node.kill()
    for node in cluster.nodes:
        cluster.configure(node, [*certificates(made, node), *THREADS,
                                 f"listeners=SSL://localhost:{cluster.safe_ports[node.node_id]},"
                                 f"CONTROLLER://{node.controller_address}"])
        node.start(wait=False)
    admin = ["--command-config", f"{made}/users/admin/client.properties"]
    kcat = ["timeout", "240", "kcat", "-F", f"{made}/users/admin/librdkafka.properties", "-q",
            "-b", cluster.safe_servers(), "-t", "load", "-E"]
    eventually(lambda: quorate("topic", "create", "load", "-p", "3", *admin)[0] == 0, "create", 60)
    lines = [f"{i:08}{os.urandom(400).hex()}\n" for i in range(48_000)]
    read = pathlib.Path(fixture.directory, "read")
    with read.open("w") as output:
        consumer = subprocess.Popen([*kcat, "-C", "-o", "beginning", "-c", str(len(lines))],
                                    stdout=output, stderr=subprocess.DEVNULL)
    producer = subprocess.Popen([*kcat, "-P", "-z", "zstd", "-X", "enable.idempotence=true"],
                                stdin=subprocess.PIPE, text=True)  # A failure shows its errors.
    for number, node in enumerate(cluster.nodes):
        producer.stdin.writelines(lines[number::4])
        node.kill()
        node.start(wait=False)
        cluster.wait(*admin)
    producer.communicate("".join(lines[3::4]))
    check((producer.returncode, consumer.wait()) == (0, 0), "a client failed")
    check(sorted(read.read_text().splitlines(keepends=True)) == lines, "the records differ")
    for prefix in ("stream-", "validation", "writer-"):
        check(max(max(wakeups(node, prefix)) for node in cluster.nodes) > 3, f"{prefix} is unused")
    for node in cluster.nodes:
        code = node.stop(60)
        check(code == 0, f"exit {code}: {node.log()[-3000:]}")


def test_threads_lose_nothing_while_small_batches_are_read_and_written_out(fixture):
    """Stream loops read the tails of the logs while the loop adds to them and sweeps write them."""
    node = fixture.node(extra=THREADS).start()
    code, _, err = quorate("topic", "create", "load", "-p", "40",
                           "--bootstrap-server", node.address)
    check(code == 0, err)
    lines = [f"{i:08}:{os.urandom(400).hex()}\n" for i in range(30_000)]
    kcat = ["timeout", "240", "kcat", "-q", "-b", node.address, "-t", "load", "-K:"]
    read = pathlib.Path(fixture.directory, "read")
    with read.open("w") as output:
        consumer = subprocess.Popen([*kcat, "-C", "-o", "beginning", "-c", str(len(lines))],
                                    stdout=output)
    subprocess.run([*kcat, "-P", "-X", "enable.idempotence=true", "-X", "batch.num.messages=4"],
                   input="".join(lines), text=True, check=True)
    check(consumer.wait() == 0, "the consumer failed")
    check(sorted(read.read_text().splitlines(keepends=True)) == lines, "the records differ")
    for prefix in ("stream-", "wal-", "checkpoint-"):
        check(max(wakeups(node, prefix)) > 3, f"{prefix} is unused")
