"""Helm's program and the chart, for the tests of the chart and of the image."""
import os
import shutil
import subprocess
from pathlib import Path

CHART = Path(__file__).resolve().parents[3] / "deploy/chart"
CACHE = Path(os.environ.get("QUORATE_CACHE") or Path.home() / ".cache/quorate")
HELM = "3.19.0"
KUBERNETES = "1.34"  # that the manifests are for


def helm() -> Path | None:
    """Helm's program, from conda-forge or else built with Go; None without either tool."""
    program = CACHE / f"helm-{HELM}/bin/helm"
    if not program.exists() and shutil.which("micromamba"):
        subprocess.run(["micromamba", "create", "--quiet", "--yes", "--prefix", program.parents[1],
                        "--override-channels", "--channel", "conda-forge",
                        f"kubernetes-helm={HELM}"], check=False)
    if not program.exists():
        go = shutil.which("go")
        if go is None:
            return None
        print(f"building Helm {HELM}", flush=True)
        subprocess.run([go, "install", f"helm.sh/helm/v3/cmd/helm@v{HELM}"], check=True,
                       env={**os.environ, "GOBIN": str(program.parent)})
    return program


def template(program: Path, chart: Path, *values: str) -> str:
    """The manifests, as `helm install quorate -n logs` makes them with `--set VALUE`."""
    flags = [word for value in values for word in ("--set", value)]
    done = subprocess.run([program, "template", "quorate", chart, "--namespace", "logs",
                           "--kube-version", KUBERNETES, *flags],
                          check=False, text=True, capture_output=True)
    assert done.returncode == 0, done.stderr
    return done.stdout
