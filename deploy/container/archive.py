"""An image as one file, for everything that loads images.

It is an OCI layout, and says beside that what older engines look for, as `docker save` does. The
configuration has a health check, which engines know though the OCI standard does not. The
distribution's tools write either no health check or a random number into the image, so that two
builds differ.
"""
import gzip
import hashlib
import io
import json
import shutil
import tarfile
import tempfile
from pathlib import Path
from typing import IO, Any

INDEX = "application/vnd.oci.image.index.v1+json"
MANIFEST = "application/vnd.oci.image.manifest.v1+json"
CONFIG = "application/vnd.oci.image.config.v1+json"
LAYER = "application/vnd.oci.image.layer.v1.tar+gzip"


def digest_of(file: IO[bytes]) -> str:
    file.seek(0)
    digest = hashlib.sha256()
    while piece := file.read(1 << 20):
        digest.update(piece)
    return digest.hexdigest()


class Archive:
    """Writes files into `tar`; they have no owner and no time."""

    def __init__(self, tar: tarfile.TarFile) -> None:
        self._tar = tar

    def add(self, name: str, file: IO[bytes]) -> int:
        """Returns the size."""
        entry = tarfile.TarInfo(name)
        entry.size = file.seek(0, io.SEEK_END)
        file.seek(0)
        self._tar.addfile(entry, file)
        return entry.size

    def add_json(self, name: str, content: Any) -> None:
        self.add(name, io.BytesIO(json.dumps(content).encode()))

    def add_blob(self, media_type: str, file: IO[bytes]) -> dict[str, Any]:
        """Adds `file` under its digest; returns what refers to it."""
        digest = digest_of(file)
        size = self.add(f"blobs/sha256/{digest}", file)
        return {"mediaType": media_type, "digest": f"sha256:{digest}", "size": size}

    def add_json_blob(self, media_type: str, content: Any) -> dict[str, Any]:
        return self.add_blob(media_type, io.BytesIO(json.dumps(content).encode()))


def blob_path(reference: dict[str, Any]) -> str:
    return "blobs/" + str(reference["digest"]).replace(":", "/")


def add_image(archive: Archive, config: dict[str, Any], layer: IO[bytes]) -> dict[str, Any]:
    """Adds the blobs of one architecture, and returns its manifest."""
    config = {**config, "rootfs": {"type": "layers", "diff_ids": [f"sha256:{digest_of(layer)}"]}}
    layer.seek(0)
    with tempfile.TemporaryFile() as work:
        with gzip.GzipFile("", "wb", 6, work, mtime=0) as packed:
            shutil.copyfileobj(layer, packed)
        layers = [archive.add_blob(LAYER, work)]
    return {"schemaVersion": 2, "mediaType": MANIFEST,
            "config": archive.add_json_blob(CONFIG, config), "layers": layers}


def write(path: Path, name: str, images: list[tuple[dict[str, Any], IO[bytes]]]) -> str:
    """Writes the image to `path`, and returns its digest.

    `images` has the configuration and the one uncompressed layer of each architecture. Several get
    an index, and nothing for older engines, which would silently load the wrong one.
    """
    _, _, tag = name.rpartition(":")
    names = {"io.containerd.image.name": f"docker.io/library/{name}" if "/" not in name else name,
             "org.opencontainers.image.ref.name": tag}
    index = {"schemaVersion": 2, "mediaType": INDEX}
    with tarfile.open(path, "w", format=tarfile.GNU_FORMAT) as tar:
        archive = Archive(tar)
        references = []
        for config, layer in images:
            manifest = add_image(archive, config, layer)
            references.append({**archive.add_json_blob(MANIFEST, manifest),
                               "platform": {key: config[key] for key in ("architecture", "os")}})
        if len(images) > 1:
            top = archive.add_json_blob(INDEX, {**index, "manifests": references})
        else:
            [top] = references
            archive.add_json("manifest.json", [{
                "Config": blob_path(manifest["config"]), "RepoTags": [name],
                "Layers": [blob_path(blob) for blob in manifest["layers"]]}])
        archive.add_json("index.json", {**index, "manifests": [{**top, "annotations": names}]})
        archive.add_json("oci-layout", {"imageLayoutVersion": "1.0.0"})
    return str(top["digest"])
