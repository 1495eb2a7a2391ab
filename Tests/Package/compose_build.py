"""Usage: compose_build.py DEBIAN-ROOT SWIFT-FOLDER

One `compose up` in a checkout builds and starts a node. The official Swift image needs a registry, so the first stage
starts from one that is made of these two folders. The build uses this machine's network, to fetch Debian's packages.
"""

import shutil
import sys
import tempfile
from pathlib import Path

import artifacts
from engine import Engine
from image import NODE, compose, does, opens_the_link
from machine import run
from web_client import eventually

IMPORT = """
tar -c -C "$0" . -C "$1" --transform 's,^usr,swift/usr,S' usr |
    podman import --change ENV=PATH=/swift/usr/bin:/usr/sbin:/usr/bin:/sbin:/bin - localhost/swift-base
"""


def main(debian, swift):
    folder = Path(tempfile.mkdtemp(prefix="quloud-compose-", dir="/var/tmp"))
    run("git", "clone", "--quiet", artifacts.ROOT, folder / "checkout")
    engine = Engine(folder, folder / "checkout")
    try:
        engine.does("sh", "-ec", IMPORT, debian, swift, seconds=1800)
        # Only the build leaves the engine's network.
        compose(engine, f"--podman-build-args=--network=ns:/proc/{engine.outside}/ns/net", "up", "--detach",
                settings=["BUILD_IMAGE=localhost/swift-base"], seconds=5400)
        opens_the_link(engine).creates_a_node(name="attic", pageHost="nas.local")
        eventually("the node has its broker", lambda: "JetStream is enabled" in does(engine, "quloud doctor", status=None))
        engine.does("podman", "healthcheck", "run", NODE)
    finally:
        engine.end()
        shutil.rmtree(folder, ignore_errors=True)


if __name__ == "__main__":
    main(*sys.argv[1:]) if len(sys.argv) == 3 else sys.exit(__doc__)
