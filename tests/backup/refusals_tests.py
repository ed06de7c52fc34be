"""Bad input is refused with its cause, and secrets stay out of output and backups."""
import base64
import fcntl
import hashlib
import hmac
import http.server
import secrets
import shutil
import subprocess
import threading

import zstandard

from backup.refusals import add_scram_listener, refuses
from backup.stock_client import Client
from harness import faults
from harness.wait import eventually


def backed_up(site):
    cluster = site.source()
    client = Client(cluster.bootstrap)
    client.create("t")
    client.fill("t", 100, 1000)
    node = site.unformatted().nodes[0]
    return site.create()["id"], node, ("format", "-c", node.properties_file, "--from", site.target)


def test_targets_and_directories(site):
    backup, node, restore = backed_up(site)
    create = ("backup", "create", f"{site.target}//")
    refuses(site, "holds other files", "backup", "create", site.directory)
    refuses(site, "holds no backup", "backup", "list", site.directory / "none")
    refuses(site, "must be a directory or s3", "backup", "create", "gs://bucket")
    refuses(site, "full path", "backup", "list", "~/backups")
    refuses(site, "--keep", "backup", "prune", site.target, code=2)
    refuses(site, "empty", "cluster", "up", "--from", "", code=2)
    with (site.target / "lock").open() as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        refuses(site, "is locked", *create)
        refuses(site, "is locked", "backup", "prune", site.target, "--keep", 1)
    for cluster_id in ("another", site.ask("backup", "show", site.target)["cluster_id"]):
        other = site.unformatted()
        other.cluster_id = cluster_id
        refuses(site, "its own target", *create, "--bootstrap-server", other.start().bootstrap)
    refuses(site, "--brokers", *restore, code=2)
    refuses(site, "add it to --brokers", *restore, "--brokers", "2,3")
    restore += ("--brokers", 1)
    refuses(site, "empty", *restore, "--cluster-id", "", code=2)
    refuses(site, "no topic 'u'", *restore, "--topic", "u")
    refuses(site, "no backup whose id", *restore, "--backup", "1999")
    kafka = ("--from-kafka", site.directory, "--kafka-config", node.properties_file)
    refuses(site, "outside it", *create, *kafka)
    refuses(site, "outside it", "format", "-c", node.properties_file, "--brokers", 1, *kafka)
    assert "Would restore" in site.run(*restore, "--dry-run") and not node.data_dir.exists()
    assert "stricter" not in site.output
    strict = site.unformatted(1, {"log.retention.hours": 1}).nodes[0].properties_file
    assert "stricter" in site.run("format", "-c", strict, *restore[3:], "--dry-run")
    (node.data_dir / "old").mkdir(parents=True)
    refuses(site, "is not empty", *restore)
    (node.data_dir / "old").rmdir()

    small = faults.library("small_disks")
    for directory in (node.data_dir, site.target):
        directory.with_suffix(".bytes").write_text("50000")
    refuses(site, "larger disk", *restore, LD_PRELOAD=small)
    refuses(site, "larger disk", "backup", "create", site.target, "--full", LD_PRELOAD=small)
    assert site.ids() == [backup] and not list(node.data_dir.iterdir())
    (site.target / "format").write_text("quorate.backup.version=2\n")
    for words in (create, restore, ("backup", "prune", site.target, "--keep", 1)):
        refuses(site, "format version 2", *words)


def test_damaged_objects(site):
    backup, node, restore = backed_up(site)
    chunk = max((site.target / "data").iterdir(), key=lambda path: path.stat().st_size)
    intact = chunk.read_bytes()
    for cause, contents in (("missing", None), ("bytes instead of", intact[:-1]),
                            ("altered", intact[::-1])):
        chunk.write_bytes(contents) if contents else chunk.unlink()
        site.run("backup", "verify", site.target, "--quick", code=0 if cause == "altered" else 4)
        site.run(*restore, "--brokers", 1, "--dry-run", code=0 if cause == "altered" else 1)
        for output in (site.run("backup", "verify", site.target, code=4),
                       site.run(*restore, "--brokers", 1, code=1)):
            for text in (cause, chunk.name, "t-0, offsets 0 to 99", backup):
                assert text in output, output
        assert "not formatted" in site.run("server", node.properties_file, code=1)
    manifest, = (site.target / "backups").iterdir()
    site.run("backup", "verify", site.target, site.create("--full")["id"])
    plain = zstandard.decompress(manifest.read_bytes(), 1 << 20)
    forged = zstandard.compress(plain.replace(b"\x0a\x01t", b"\x0a\x01/"))
    manifest.with_name(f"29990101T000000.000Z-{hashlib.sha256(forged).hexdigest()}").write_bytes(
        forged)
    refuses(site, "invalid topic name", *restore, "--brokers", 1)
    refuses(site, "invalid topic name", "backup", "prune", site.target, "--keep", 1)
    refuses(site, backup, "backup", "list", site.target, code=4)


def test_a_broker_needs_its_part_of_the_restore(site):
    client = Client(site.source().bootstrap)
    client.create("t", 6)
    client.fill("t", 100)
    site.create()
    copy = site.unformatted(3, {"log.dirs": "{directory}/data/a,{directory}/data/b"})
    restore, last = ("--from", site.target, "--brokers", "1,2,3"), copy.nodes[2]
    for node in copy.nodes[:2]:
        site.run("format", "-t", "c", "-c", node.properties_file, *restore)
    copy.launch()
    assert last.exits_with(1)
    for flags, settings in (((), ()), ((*restore, "--topic", "t"), ()),
                            (restore, ("--override", f"log.dirs={last.data_dir}/a"))):
        shutil.rmtree(last.data_dir, ignore_errors=True)
        site.run("format", "-t", "c", "-c", last.properties_file, *flags)
        assert "lacks its part" in site.run("server", last.properties_file, *settings, code=1)
    Client(copy.nodes[0].address).partitions()
    assert "Broker 3 has not joined since the restore" in site.run(
        "why", "--bootstrap-server", copy.bootstrap, code=4)
    copy.stop(0)
    stale = shutil.copytree(copy.nodes[1].data_dir, site.directory / "stale")
    copy.launch()
    assert Client(copy.bootstrap).read() == client.read()

    # A rescue from a copy that has not seen the broker join must admit it too.
    copy.stop(0)
    shutil.rmtree(copy.nodes[1].data_dir)
    stale.rename(copy.nodes[1].data_dir)
    site.run("quorum", "rescue", "-c", copy.nodes[1].properties_file, "--yes")
    for node in copy.nodes[1:]:
        site.spawn("server", node.properties_file)
    assert 3 in Client(last.address).admin.list_topics(timeout=60).brokers


def test_a_quota_is_reported(site):
    backed_up(site)
    site.run("quota", "set", "--default-client-id", "consumer_byte_rate=1KB")
    creating = site.spawn("backup", "create", site.target, "--full")
    assert any("a quota throttles" in line for line in creating.stderr)
    creating.terminate()
    site.finish(creating, 130)


def test_a_leaderless_partition_is_retried(site):
    cluster = site.source(3)
    site.run("topic", "create", "lone", "--replica-assignment", 3)
    cluster.nodes[2].process.terminate()
    cluster.nodes[2].process.wait()
    patient = site.spawn("backup", "create", site.target)
    eventually(lambda: "lone-0 has no leader" in patient.stderr.readline(), "the cause", 90)
    assert "Gave up after 1s" in site.run("backup", "create", site.directory / "other",
                                          "--timeout", "1s", code=3)
    cluster.launch()
    site.finish(patient)


def test_s3(site):
    site.source()
    keys, certs = site.directory / "keys", site.directory / "minio/certs"
    certs.mkdir(parents=True)
    subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=s3",
                    "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", certs / "private.key",
                    "-out", certs / "public.crt"], check=True, capture_output=True)
    minio = site.use_s3(certs / "public.crt")
    refuses(site, "--ca-file", "backup", "create", site.target)
    create = ("backup", "create", "--ca-file", minio.ca_file)
    wrong = secrets.token_hex(16)
    refuses(site, "create the bucket", *create, "s3://missing/x")
    refuses(site, "check the credentials", *create, site.target, AWS_SECRET_ACCESS_KEY=wrong)
    refuses(site, "no AWS credentials", *create, site.target, AWS_ACCESS_KEY_ID="")
    assert minio.curl("-T", minio.ca_file, f"{minio.url}/backups/held/lock")
    refuses(site, "is locked", *create, "s3://backups/held")
    keys.touch()
    assert minio.curl("-T", keys, f"{minio.url}/backups/held/lock")
    site.run(*create, "s3://backups/held")
    refuses(site, f"{keys} is missing or", "backup", "list", site.target, "--ca-file", keys)
    refuses(site, "https://", *create, site.target, "--endpoint", minio.url.replace("s:", ":"))
    refuses(site, "holds other files", *create, "s3://backups")
    keys.write_text(f"\ufeff[default]\r\nAWS_ACCESS_KEY_ID = {minio.user}\r\n\r\n"
                    f"aws_secret_access_key={minio.password}\r\n")
    site.run(*create, site.target, AWS_ACCESS_KEY_ID="", AWS_SHARED_CREDENTIALS_FILE=str(keys))
    minio.close()
    assert "check the server" in site.run(*create, site.target, "--timeout", "1s", code=3)
    assert minio.password not in site.output and wrong not in site.output


def test_s3_requests_carry_the_hash_that_aws_requires(site):
    requests, chunks = [], []

    class ListsChunks(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_GET(self):
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            requests.append((self.command, self.headers, hashlib.sha256(body).hexdigest()))
            if (key := self.path.removeprefix("/bucket/")).startswith("data/"):
                chunks.append(f"<Contents><Key>{key}</Key><Size>{len(body)}</Size></Contents>")
            listing = "".join(chunks if "prefix=data" in self.path else ()) + "</ListBucketResult>"
            is_locked = any(method == "PUT" for method, *_ in requests[:-1])
            fails = (is_locked and self.headers["If-None-Match"]
                     or self.headers.get("If-Match", "1") != "1")
            self.wfile.write(f"HTTP/1.1 {412 if fails else 200} -\r\nETag: 1\r\n"
                             f"Content-Length: {len(listing)}\r\n\r\n{listing}".encode())

        do_PUT = do_DELETE = do_GET

    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), ListsChunks)
    threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
    site.stack.callback(server.shutdown)
    site.source()
    site.run("backup", "create", "s3://bucket", "--region", "eu-west-1", "--endpoint",
             f"http://127.0.0.1:{server.server_port}", AWS_ACCESS_KEY_ID="user",
             AWS_SECRET_ACCESS_KEY=secrets.token_hex())
    assert {method for method, *_ in requests} == {"GET", "PUT", "DELETE"}
    for _, headers, digest in requests:
        assert headers.get_all("x-amz-content-sha256") == [digest]
        assert all(one in headers["Authorization"] for one in ("/eu-west-1/s3/", "content-sha256"))


def test_acls_and_credentials(site):
    password, salt, key = secrets.token_hex(), secrets.token_bytes(24), site.directory / "key"
    key.write_text(secrets.token_hex())
    cluster = site.unformatted()
    login = add_scram_listener(site, cluster, "archivist", password)
    user = f"SCRAM-SHA-256=[name=archivist,password={password}"
    site.run("format", "-t", "c", "-c", cluster.nodes[0].properties_file, "--add-scram",
             f"{user},iterations=4096,salt={base64.b64encode(salt).decode()}]")
    cluster.launch()
    client = Client(cluster.bootstrap)
    client.create("t")
    create = ("backup", "create", site.target, *login)
    for operation in ("DESCRIBE", "DESCRIBE_CONFIGS", "CLUSTER_ACTION"):
        refuses(site, "ClusterAction on the cluster", *create)
        client.allow("archivist", operation, "BROKER", "kafka-cluster")
    refuses(site, "Read on all topics", *create)
    client.allow("archivist", "READ")
    default = site.create(*login)["id"]
    refuses(site, "Alter on the cluster", *create, "--credentials-key", key)
    refuses(site, "TLS listener", *create[:4], cluster.bootstrap, "--credentials-key", key)
    client.allow("archivist", "ALTER", "BROKER", "kafka-cluster")
    site.create(*login, "--credentials-key", key)

    salted = hashlib.pbkdf2_hmac("sha256", password.encode(), salt, 4096)
    hidden = (salt, hmac.digest(salted, b"Server Key", "sha256"),
              hashlib.sha256(hmac.digest(salted, b"Client Key", "sha256")).digest())
    log = b"".join(path.read_bytes() for path in cluster.directory.rglob("0*.log"))
    stored = b"".join(zstandard.decompress(path.read_bytes(), 1 << 20)
                      for path in site.target.glob("*/*"))
    assert b"archivist" in stored and all(one in log and one not in stored for one in hidden)
    assert not any(path.stat().st_mode & 0o77 for path in (site.target, *site.target.rglob("*")))

    (site.directory / "wrong").write_text(secrets.token_hex())
    key.write_text(key.read_text() + "\r\n", encoding="utf-8-sig")
    for flags, code in ((["--backup", default], 2), (["--credentials-key", key], 0),
                        (["--add-scram", user + "]"], 0)):
        cluster.stop(0)
        shutil.rmtree(cluster.nodes[0].data_dir)
        refuses(site, "is not the key", "format", "-c", cluster.nodes[0].properties_file, "--from",
                site.target, "--brokers", 1, "--credentials-key", site.directory / "wrong")
        site.restore(cluster, *flags)
        site.run("topic", "offsets", "t", *login, code=code)
    assert "not enforced" not in site.output
    copy = site.restore(site.unformatted(3), "--credentials-key", key, "--add-scram",
                        user.replace("256", "512", 1) + "]")
    assert "ACLs are not enforced" in site.output
    users = site.run("user", "list", "--bootstrap-server", copy.bootstrap)
    assert "SHA-512" in users and "SHA-256" not in users, users
    assert "add --credentials-key" in site.run(*create)
    assert site.output.count("need a password: archivist") == 1
    assert password not in site.output and key.read_text()[1:30] not in site.output
