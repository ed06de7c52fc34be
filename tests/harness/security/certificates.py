"""Certificates as other tools make them, by the openssl command."""
import dataclasses
import pathlib
import subprocess
import tempfile
import time

SETTINGS = """[ca]
default_ca=own
[own]
database=index
new_certs_dir=.
rand_serial=yes
default_md=sha256
policy=names
[names]
commonName=optional
[extensions]
subjectKeyIdentifier=none
authorityKeyIdentifier=none
"""
CA = "basicConstraints=critical,CA:TRUE"
SERVER = "subjectAltName=IP:127.0.0.1"


@dataclasses.dataclass
class Issued:
    """PEM texts."""

    key: str
    certificate: str

    @property
    def pem(self) -> str:
        return self.key + self.certificate


def issue(subject: str, issuer: Issued | None, *extensions: str, seconds: int = 10**8,
          curve: str = "P-256") -> Issued:
    """Self-signed without an issuer. It has no key identifiers, and expires in `seconds`."""
    def at(offset: int) -> str:
        return time.strftime("%Y%m%d%H%M%SZ", time.gmtime(time.time() + offset))

    with tempfile.TemporaryDirectory() as name:
        directory = pathlib.Path(name)
        (directory / "index").touch()
        (directory / "settings").write_text(SETTINGS + "\n".join(extensions))
        (directory / "issuer").write_text(issuer.pem if issuer else "")
        signer = "-cert issuer -keyfile issuer" if issuer else "-selfsign -keyfile key"
        key = curve if curve.startswith("ed") else f"ec -pkeyopt ec_paramgen_curve:{curve}"
        for command in (f"req -new -nodes -newkey {key} -keyout key -subj {subject} -out request",
                        f"ca -config settings -batch -notext -extensions extensions {signer} "
                        f"-startdate {at(-7200)} -enddate {at(seconds)} -in request -out made"):
            subprocess.run(["openssl", *command.split()], cwd=name, check=True, capture_output=True)
        return Issued((directory / "key").read_text(), (directory / "made").read_text())


def of_node(number: int) -> str:
    """The extension of a node's certificate."""
    return f"{SERVER},DNS:node.quorate,URI:quorate://node/{number}"
