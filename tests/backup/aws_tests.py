"""Backups on S3 servers that fail, with credentials that expire, and commands that are stopped."""
import os
import pwd
import signal
import threading
import time

import pytest

from backup.aws_mock import Aws
from backup.stock_client import Client
from harness.minio_server import Minio
from harness.seaweed_server import Seaweed
from harness.wait import eventually


def on_aws(site, server=Minio, failing=0.0):
    aws = Aws(site, site.use_s3(server=server), failing)
    client = Client(site.source().bootstrap)
    client.create("t", 8)
    client.fill("t", 100, 10_000)
    return aws, client


@pytest.mark.parametrize("server", [Minio, pytest.param(Seaweed, marks=pytest.mark.slow)])
def test_a_third_of_all_requests_fail_and_credentials_expire(site, server):
    aws, client = on_aws(site, server, failing=0.3)
    site.create()  # directly, so that the server itself checks the signatures
    aws.lifetime = 0.5
    for source, announced in (("web identity", 3600), ("container", 0.5), ("instance", 3600)):
        aws.use(source)
        aws.announced, before = announced, len(aws.issued)
        client.fill("t", 100, 10_000)
        site.create("--rate", "1MB")
        assert len(aws.issued) > before + 1, f"the credentials of the {source} were not renewed"
    aws.use("process")
    aws.lifetime = 3
    assert len(site.ask("backup", "prune", site.target, "--keep", 1)["deleted"]) == 3
    aws.use("container")
    site.run("backup", "verify", site.target)
    assert Client(site.restore(site.unformatted()).bootstrap).read() == client.read()
    assert aws.counts["expired"] and aws.counts["failed"] > aws.counts["served"] / 4, aws.counts
    hidden = [aws.token, *(one for secrets in aws.issued.values() for one in secrets[:2])]
    assert not any(one in site.output for one in hidden)


def stall(aws, method, path):
    """Such requests get no response until the test ends. Returns an event for the first one."""
    arrived, ended = threading.Event(), threading.Event()
    aws.site.stack.callback(ended.set)

    def rule(request):
        if request.command == method and path in request.path:
            arrived.set()
            ended.wait()
            return 503, "SlowDown"
        return None
    aws.rule = rule
    return arrived


def test_signals_stop_the_work_and_release_the_lock(site):
    aws, _ = on_aws(site)
    aws.use("container")
    site.create()
    site.create()
    node, copy = site.unformatted().nodes[0], site.directory / "copy"
    up = ("cluster", "up", "--from", site.target, "--dir", copy, "--owner", os.getpid())
    restore = ("format", "-c", node.properties_file, "--from", site.target, "--brokers", 1)
    for words, method, path, number in (
            (("backup", "create", site.target, "--full"), "PUT", "/data/", signal.SIGINT),
            (("backup", "prune", site.target, "--keep", 1), "DELETE", "Z-", signal.SIGTERM),
            (restore, "GET", "/data/", signal.SIGTERM)):
        arrived = stall(aws, method, path)
        command = site.spawn(*words)
        assert arrived.wait(60), words
        started = time.monotonic()
        command.send_signal(number)
        assert "interrupted" in site.finish(command, 130)[1]
        assert time.monotonic() - started < 15, words
        aws.rule = lambda _: None
        site.create()

    for number, code in ((signal.SIGINT, 130), (signal.SIGKILL, -signal.SIGKILL)):
        aws.rule = lambda _: time.sleep(0.3)
        command = site.spawn(*up)
        eventually(lambda: list(copy.glob("node-*/data/t-*")), "the restore begins", 60)
        command.send_signal(number)
        site.finish(command, code)
        if number == signal.SIGKILL:
            eventually(lambda: not list(copy.glob("node-*/data/*-*")), "the restore is undone")
        assert not list(copy.glob("node-*/data/*-*"))
    aws.rule = lambda _: None
    local = site.ask(*up)
    site.run("cluster", "down", local["name"])


def test_the_region_of_a_bucket_is_followed(site):
    aws, regions = Aws(site, None), []
    aws.use("container")

    def rule(request):
        regions.append(request.signed()[1].split("/")[1])
        if regions[-1] == "eu-west-1":
            return request.judge(b"") or (404, "NoSuchBucket")
        return 301, "PermanentRedirect", [("x-amz-bucket-region", "eu-west-1")]
    aws.rule = rule
    assert "create the bucket" in site.run("backup", "list", "s3://backups/a", code=1)
    assert regions == ["us-east-1", "eu-west-1"]


@pytest.mark.slow
def test_a_store_that_ignores_conditions_gets_no_writer(site):
    aws, _ = on_aws(site)
    aws.use("container")
    site.create()
    site.create()
    for header in ("If-None-Match", "If-Match"):
        aws.ignored = (header,)
        for words in (("create", site.target), ("prune", site.target, "--keep", 1)):
            assert f"ignores {header}" in site.run("backup", *words, code=1)
        assert len(site.ids()) == 2
    aws.ignored = ()
    site.create()


def list_without_bucket(site, aws):
    """Returns the access keys of the requests that reached S3 with a valid signature."""
    keys = []

    def rule(request):
        keys.append(request.signed()[0])
        return request.judge(b"") or (404, "NoSuchBucket")
    aws.rule = rule
    assert "create the bucket" in site.run("backup", "list", "s3://backups/a", code=1)
    return keys


@pytest.mark.slow
def test_a_profile_names_its_role_and_its_endpoints(site):
    aws = Aws(site, None)
    aws.use("process")
    base = aws.new_credentials()
    (site.directory / "config").write_text(
        "[profile backup]\nrole_arn = last\nsource_profile = middle\nservices = mock\n"
        f"endpoint_url = {aws.url}/wrong\n"
        "[profile middle]\nrole_arn = first\nsource_profile = base\n"
        f"[profile base]\naws_access_key_id = {base['AccessKeyId']}\n"
        f"aws_secret_access_key = {base['SecretAccessKey']}\n"
        f"aws_session_token = {base['SessionToken']}\n"
        f"[services mock]\ns3 =\n  endpoint_url = {aws.url}\nsts =\n  endpoint_url = {aws.url}\n")
    # Without HOME, ~ is the directory of the passwd entry. Both paths lead to the site's files.
    from_home = os.path.relpath(site.directory, os.path.realpath(pwd.getpwuid(os.getuid()).pw_dir))
    site.env |= {"AWS_CONFIG_FILE": f"~/{from_home}/config",
                 "AWS_SHARED_CREDENTIALS_FILE": str(site.directory / "none")}
    del site.env["HOME"], site.env["AWS_ENDPOINT_URL_S3"]
    assert [aws.roles[key] for key in list_without_bucket(site, aws)] == ["last"]
    assert list(aws.roles.values()) == ["first", "last"]


@pytest.mark.slow
def test_a_container_with_a_hop_limit_of_1_continues_without_a_token(site):
    aws = Aws(site, None)
    aws.use("instance")
    aws.hop_limit, aws.allows_imds_v1 = 1, True
    assert len(list_without_bucket(site, aws)) == 1
    assert "hop limit" in site.run("backup", "list", "s3://backups/a", code=1,
                                   AWS_EC2_METADATA_V1_DISABLED="true")


def test_a_credential_process_that_fails_shows_only_its_error(site):
    aws = Aws(site, None)
    aws.use("process")
    for command, text in (("echo hidden; echo log in first >&2; exit 3", "exited with 3"),
                          ("echo hidden", "expected JSON"), ("sleep 60", "has not ended within")):
        (site.directory / "config").write_text(f"[profile backup]\ncredential_process = {command}")
        assert text in site.run("backup", "list", "s3://backups/a", "--timeout", "1s", code=1)
    assert "log in first" in site.output and "hidden" not in site.output
