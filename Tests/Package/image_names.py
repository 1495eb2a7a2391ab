"""Usage: image_names.py

Loads an image that oci.py wrote over an earlier one, and runs it by the name that compose.yaml uses: in Podman, and in
Docker with each of its image stores if QULOUD_TEST_DOCKER names its unpacked programs, as in `scripts/test --all`. Each
engine has a socket, a store and a network of its own.
"""

import contextlib
import os
import shutil
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path

import artifacts  # noqa: F401 (it sets the search path)
import oci
from engine import Engine
from machine import Failed, why_not
from web_client import eventually, expect


def small_image(folder, version):
    """It prints its version. The rest of a release's image has no part in its name."""
    os.environ.setdefault("SOURCE_DATE_EPOCH", "1800000000")
    (folder / "root").mkdir(exist_ok=True)
    shutil.copy("/bin/busybox", folder / "root")
    image, dockerfile = folder / f"{version}.tar", f'FROM scratch\nCMD ["/busybox", "echo", "version {version}"]\n'
    oci.write(image, folder / "root", dockerfile, subprocess.getoutput("dpkg --print-architecture"), version)
    return image


@contextlib.contextmanager
def docker_in(engine, store):
    """Yields the client's command."""
    programs, home = Path(os.environ["QULOUD_TEST_DOCKER"]), engine.folder / store
    home.mkdir()
    (home / "daemon.json").write_text("{}")
    group = f"{engine.folder.name}-{store}"
    socket = f"--host=unix:///run/{store}.sock"
    command = [
        "nsenter", "--target", str(engine.process.pid), "--mount", "--net", programs / "sbin/dockerd", socket,
        f"--config-file={home}/daemon.json", f"--data-root={home}/data", f"--exec-root=/run/{store}",
        f"--feature=containerd-snapshotter={str(store == 'containerd').lower()}",
        f"--cgroup-parent=/{group}", "--exec-opt=native.cgroupdriver=cgroupfs",
        "--bridge=none", "--iptables=false", "--ip6tables=false", "--ip-forward=false", "--userland-proxy=false"]
    with open(home / "log", "wb") as log:
        daemon = subprocess.Popen(command, stdout=log, stderr=log, env={"PATH": f"{programs}/bin:{programs}/sbin:/usr/bin:/usr/sbin"})
    client = programs / "bin/docker", f"--config={home}/client", socket
    try:
        eventually("Docker answers", lambda: daemon.poll() is not None or engine.does(*client, "info"))
        if daemon.poll() is not None:
            raise Failed(f"Docker does not start: {(home / 'log').read_text()[-2000:]}")
        uses_containerd = "io.containerd.snapshotter" in engine.does(*client, "info")
        expect(uses_containerd == (store == "containerd"), f"Docker uses the {store} store")
        yield client
    finally:
        daemon.terminate()
        daemon.wait()
        for left in [*Path("/sys/fs/cgroup").glob(group), *Path("/sys/fs/cgroup").glob(f"*/{group}")]:
            with contextlib.suppress(FileNotFoundError):
                left.rmdir()


def runs_by_name(engine, title, client, images):
    for image in images:
        engine.does(*client, "load", "--input", image)
    said = engine.does(*client, "run", "--rm", "--pull=never", "--network=none", "quloud")
    expect("version new" in said, f"{title} runs the new image by its name", said)


def story(folder):
    images, engine = [small_image(folder, version) for version in ("old", "new")], Engine(folder)
    try:
        runs_by_name(engine, "Podman", ["podman"], images)
        said = engine.does("podman", "images", "--format={{.Repository}}", "--filter=dangling=false")
        expect(said.split() == ["localhost/quloud"], "Podman has the name that earlier releases had there", said)
        if "QULOUD_TEST_DOCKER" not in os.environ:
            with tarfile.open(images[1]) as archive:
                index = archive.extractfile("index.json").read()
            return expect(b'"io.containerd.image.name": "docker.io/library/quloud:latest"' in index, "the index has Docker's name")
        # containerd makes a folder there.
        engine.does("mount", "-t", "tmpfs", "tmpfs", "/opt")
        for store in "classic", "containerd":
            with docker_in(engine, store) as client:
                runs_by_name(engine, f"Docker with the {store} store", client, images)
    finally:
        engine.end()


if __name__ == "__main__":
    if reason := why_not():
        print(f"skipped: {reason}")
        sys.exit(77)
    with tempfile.TemporaryDirectory(prefix="quloud-names-", dir="/var/tmp") as work:
        try:
            story(Path(work))
        except (Failed, OSError, subprocess.TimeoutExpired) as reason:
            print(f"FAILED: {reason}")
            sys.exit(1)
