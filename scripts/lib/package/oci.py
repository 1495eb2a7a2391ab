"""Writes a folder as a container image that both `docker load` and `podman load` read, with no engine."""

import gzip
import hashlib
import io
import json
import os
import re
import shlex
import tarfile
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

MEDIA = "application/vnd.oci.image"
HEALTH_OPTIONS = {"interval": "Interval", "timeout": "Timeout", "start-period": "StartPeriod"}


def epoch() -> int:
    return int(os.environ["SOURCE_DATE_EPOCH"])


def pack(file: io.BytesIO | gzip.GzipFile, folder: Path, name: str) -> None:
    """The same files make the same bytes."""
    def plain(entry: tarfile.TarInfo) -> tarfile.TarInfo:
        entry.uid, entry.gid, entry.uname, entry.gname, entry.mtime = 0, 0, "root", "root", epoch()
        return entry

    with tarfile.open(fileobj=file, mode="w", format=tarfile.GNU_FORMAT) as archive:
        archive.add(folder, name, filter=plain)


def settings(dockerfile: str) -> dict[str, Any]:
    """What the last stage says, so that this image and one that an engine builds are the same."""
    stage = re.sub(r"\\\n\s*", "", dockerfile.rpartition("FROM scratch\n")[2])
    config: dict[str, Any] = {}
    for step, words in re.findall(r"^([A-Z]+) (.*)", stage, re.MULTILINE):
        if step in ("ENTRYPOINT", "CMD"):
            config[step.capitalize()] = json.loads(words)
        elif step == "ENV":
            config["Env"] = shlex.split(words)
        elif step == "EXPOSE":
            config["ExposedPorts"] = {f"{port}/tcp": {} for port in words.split()}
        elif step == "HEALTHCHECK":
            options, command = words.split("CMD ", 1)
            spans = {HEALTH_OPTIONS[name]: int(value) * 10**9 for name, value in re.findall(r"--(\S+)=(\d+)s", options)}
            config["Healthcheck"] = {"Test": ["CMD-SHELL", command], **spans}
        elif step != "COPY":
            raise ValueError(f"the Dockerfile's last stage has {step}, which needs an engine")
    return config


def write(image: Path, root: Path, dockerfile: str, architecture: str, version: str) -> None:
    files: dict[str, bytes] = {}

    def encoded(value: object) -> bytes:
        return json.dumps(value, sort_keys=True).encode()

    def blob(kind: str, content: bytes) -> dict[str, Any]:
        digest = hashlib.sha256(content).hexdigest()
        files[f"blobs/sha256/{digest}"] = content
        return {"mediaType": f"{MEDIA}.{kind}", "digest": f"sha256:{digest}", "size": len(content)}

    def path(descriptor: dict[str, Any]) -> str:
        return f"blobs/{descriptor['digest'].replace(':', '/')}"

    packed = io.BytesIO()
    pack(packed, root, ".")
    created = datetime.fromtimestamp(epoch(), UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
    layer = blob("layer.v1.tar+gzip", gzip.compress(packed.getvalue(), 6, mtime=0))
    config = blob("config.v1+json", encoded({
        "architecture": architecture, "os": "linux", "created": created, "history": [{"created": created}],
        "config": settings(dockerfile) | {"Labels": {"org.opencontainers.image.version": version}},
        "rootfs": {"type": "layers", "diff_ids": [f"sha256:{hashlib.sha256(packed.getvalue()).hexdigest()}"]},
    }))
    manifest = blob("manifest.v1+json", encoded(
        {"schemaVersion": 2, "mediaType": f"{MEDIA}.manifest.v1+json", "config": config, "layers": [layer]}))
    # Docker's containerd store finds an image only by its full name. With that name alone, Podman would go on running
    # the localhost/quloud of an earlier release.
    names = [
        {"io.containerd.image.name": "localhost/quloud:latest"},
        {"io.containerd.image.name": "docker.io/library/quloud:latest", "org.opencontainers.image.ref.name": "quloud:latest"},
    ]
    files["oci-layout"] = encoded({"imageLayoutVersion": "1.0.0"})
    files["index.json"] = encoded({"schemaVersion": 2, "manifests": [manifest | {"annotations": one} for one in names]})
    # Docker's classic store reads only this, and so does Podman if the index has two entries.
    files["manifest.json"] = encoded([{"Config": path(config), "RepoTags": ["quloud:latest"], "Layers": [path(layer)]}])
    with tarfile.open(image, "w", format=tarfile.GNU_FORMAT) as archive:
        for name, content in sorted(files.items()):
            entry = tarfile.TarInfo(name)
            entry.size, entry.mtime = len(content), epoch()
            archive.addfile(entry, io.BytesIO(content))
