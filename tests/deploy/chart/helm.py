"""Helm's program and the chart, for the tests of the chart and of the image."""
import subprocess
from pathlib import Path

from harness.installer import conda

CHART = Path(__file__).resolve().parents[3] / "deploy/chart"
HELM = "3.19.0"
KUBERNETES = "1.34"  # that the manifests are for


def helm() -> Path:
    return conda("kubernetes-helm", HELM) / "helm"


def template(program: Path, chart: Path, *values: str) -> str:
    """The manifests, as `helm install quorate -n logs` makes them with `--set VALUE`."""
    flags = [word for value in values for word in ("--set", value)]
    done = subprocess.run([program, "template", "quorate", chart, "--namespace", "logs",
                           "--kube-version", KUBERNETES, *flags],
                          check=False, text=True, capture_output=True)
    assert done.returncode == 0, done.stderr
    return done.stdout
