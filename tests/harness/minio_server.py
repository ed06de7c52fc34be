"""MinIO on loopback, with a generated password and the bucket `backups`."""
import os
import secrets
import subprocess

from harness.installer import conda
from harness.ports import free_ports
from harness.wait import eventually

VERSION = "2025.01.20.14.49.07"


class Minio:
    """With `ca_file`, it serves TLS with the keys in `directory`/certs."""

    def __init__(self, directory, ca_file=None):
        self.directory, self.ca_file = directory, ca_file
        self.port, = free_ports(1)
        self.url = f"{'https' if ca_file else 'http'}://127.0.0.1:{self.port}"
        self.user, self.password = secrets.token_hex(8), secrets.token_hex(16)
        self.env = {"AWS_ACCESS_KEY_ID": self.user, "AWS_SECRET_ACCESS_KEY": self.password,
                    "AWS_ENDPOINT_URL": self.url}
        self.start()
        assert self.curl("-X", "PUT", f"{self.url}/backups")

    def start(self):
        self.process = subprocess.Popen(
            ["setpriv", "--pdeathsig", "KILL", conda("minio-server", VERSION) / "minio", "server",
             "--address", f"127.0.0.1:{self.port}", "--certs-dir", self.directory / "certs",
             self.directory / "data"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
            env={**os.environ, "MINIO_UPDATE": "off", "MINIO_BROWSER": "off",
                 "MINIO_ROOT_USER": self.user, "MINIO_ROOT_PASSWORD": self.password})
        eventually(lambda: self.curl(f"{self.url}/minio/health/cluster"), "MinIO is down", 60)

    def curl(self, *arguments):
        """Sends signed requests, and returns whether they succeeded."""
        return subprocess.run(
            ["curl", "-sf", "--fail-early", "--noproxy", "*", "--aws-sigv4", "aws:amz:us-east-1:s3",
             "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", "-K", "-",
             *(["--cacert", self.ca_file] if self.ca_file else []), *arguments], text=True,
            input=f"user = {self.user}:{self.password}", capture_output=True).returncode == 0

    def close(self):
        self.process.kill()
        self.process.wait()
