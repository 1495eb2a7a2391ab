"""S3 servers on loopback, each with one bucket and one key. The programs come from $QULOUD_TEST_S3.

Usage: s3_servers.py garage|seaweedfs    prints the endpoint, and serves until standard input ends
"""

import json
import os
import random
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

BUCKET, REGION = "backups", "eu-central-1"
# In the form that Garage requires.
KEY_ID, SECRET = "GK" + "1a" * 12, "5e" * 32
CREDENTIALS = f"aws_access_key_id = {KEY_ID}\naws_secret_access_key = {SECRET}\n"
START_SECONDS_MAX = 240


def free_ports(count: int) -> list[int]:
    """Below the ephemeral range, so that no outgoing connection takes one before the server has started."""
    ports: set[int] = set()
    while len(ports) < count:
        with socket.socket() as probe, suppress(OSError):
            probe.bind(("127.0.0.1", random.randrange(12_000, 30_000)))
            ports.add(probe.getsockname()[1])
    return list(ports)


class Server:
    def __init__(self, folder: Path, enter: Sequence[str] = ()) -> None:
        """`enter` goes before every command, to run it in another network namespace."""
        folder.mkdir(parents=True, exist_ok=True)
        self.folder, self.enter, self.ports = folder, list(enter), free_ports(8)
        self.endpoint = f"http://127.0.0.1:{self.ports[0]}"
        self.programs = Path(os.environ["QULOUD_TEST_S3"]).resolve() / "bin"
        self.environment = {"PATH": "/usr/bin:/bin", "HOME": str(folder), "RUST_LOG": "warn"}
        self.is_set_up = False

    def command(self) -> list[str]:
        raise NotImplementedError

    def set_up(self) -> None:
        raise NotImplementedError

    def start(self) -> None:
        """Returns once the bucket takes objects."""
        with (self.folder / "log").open("ab") as log:
            self.process = subprocess.Popen(
                [*self.enter, "setpriv", "--pdeathsig=KILL", *self.command()], cwd=self.folder, env=self.environment,
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        if not self.is_set_up:
            self.set_up()
            self.is_set_up = True
        self.put(f"{BUCKET}/ready", "ready")

    def stop(self) -> None:
        self.process.kill()
        self.process.wait()

    def put(self, path: str, text: str) -> None:
        self.insist("curl", "-sSf", "-X", "PUT", "--aws-sigv4", f"aws:amz:{REGION}:s3", "-u", f"{KEY_ID}:{SECRET}",
                    "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", "-H", "Content-Type: text/plain", "-d", text,
                    f"{self.endpoint}/{path}")

    def insist(self, *command: str) -> str:
        """Repeats a command until the server is ready for it."""
        deadline = time.monotonic() + START_SECONDS_MAX
        while True:
            done = subprocess.run([*self.enter, *command], env=self.environment, stdin=subprocess.DEVNULL,
                                  capture_output=True, text=True, timeout=START_SECONDS_MAX, check=False)
            if done.returncode == 0:
                return done.stdout
            if self.process.poll() is not None or time.monotonic() > deadline:
                self.stop()
                raise OSError(f"the S3 server did not start: {done.stderr}\n{(self.folder / 'log').read_text()[-2000:]}")
            time.sleep(0.2)


class Garage(Server):
    def command(self) -> list[str]:
        (self.folder / "garage.toml").write_text(f"""
            metadata_dir = "{self.folder}/meta"
            data_dir = "{self.folder}/data"
            db_engine = "sqlite"
            metadata_fsync = true
            data_fsync = true
            replication_factor = 1
            compression_level = "none"
            rpc_bind_addr = "127.0.0.1:{self.ports[1]}"
            rpc_public_addr = "127.0.0.1:{self.ports[1]}"
            rpc_secret = "{'7c' * 32}"
            [s3_api]
            s3_region = "{REGION}"
            api_bind_addr = "127.0.0.1:{self.ports[0]}"
        """)
        self.environment["GARAGE_CONFIG_FILE"] = str(self.folder / "garage.toml")
        return [str(self.programs / "garage"), "server"]

    def admin(self, line: str) -> str:
        return self.insist(str(self.programs / "garage"), *line.split())

    def set_up(self) -> None:
        node = self.admin("node id --quiet").partition("@")[0]
        for line in (f"layout assign -z test -c 100G {node}", "layout apply --version 1", f"bucket create {BUCKET}",
                     f"key import --yes {KEY_ID} {SECRET}", f"bucket allow --read --write {BUCKET} --key {KEY_ID}"):
            self.admin(line)


class SeaweedFS(Server):
    PARTS = "s3", "master", "volume", "filer"

    def command(self) -> list[str]:
        identity = {"name": "test", "credentials": [{"accessKey": KEY_ID, "secretKey": SECRET}], "actions": ["Admin"]}
        (self.folder / "s3.json").write_text(json.dumps({"identities": [identity]}))
        flags = [f"-{part}.port{kind}" for part in self.PARTS for kind in ("", ".grpc")]
        return [
            str(self.programs / "weed"), "-logtostderr", "server", "-dir=.", "-ip=127.0.0.1", "-ip.bind=127.0.0.1",
            "-master.telemetry=false", "-master.peers=none", "-master.volumeSizeLimitMB=1024", "-volume.max=32",
            "-volume.minFreeSpace=64MiB", "-filer.localSocket=filer.sock", "-s3", "-s3.ip.bind=127.0.0.1",
            "-s3.config=s3.json", "-s3.port.iceberg=0", "-s3.localSocket=s3.sock",
            *(f"{flag}={port}" for flag, port in zip(flags, self.ports, strict=True))]

    def set_up(self) -> None:
        self.put(BUCKET, "")

    def stop(self) -> None:
        super().stop()
        # No option moves these sockets.
        for part, port in zip(self.PARTS, self.ports[1::2], strict=True):
            Path(f"/tmp/seaweedfs-{part}-grpc-{port}.sock").unlink(missing_ok=True)


class MinIO(Server):
    """For Object Lock, which Garage lacks. SeaweedFS takes about 13 s to create each locked object."""

    def command(self) -> list[str]:
        self.environment |= {"MINIO_ROOT_USER": KEY_ID, "MINIO_ROOT_PASSWORD": SECRET, "MINIO_REGION": REGION,
                             "MINIO_UPDATE": "off", "MINIO_BROWSER": "off", "MINIO_CI_CD": "on"}
        return [str(self.programs / "minio"), "server", "--quiet", f"--address=127.0.0.1:{self.ports[0]}", "data"]

    def set_up(self) -> None:
        self.put(BUCKET, "")


SERVERS: dict[str, type[Server]] = {"garage": Garage, "seaweedfs": SeaweedFS}


def main(kind: str) -> None:
    with tempfile.TemporaryDirectory(prefix="quloud-s3-") as folder:
        server = SERVERS[kind](Path(folder))
        server.start()
        try:
            print(server.endpoint, flush=True)
            sys.stdin.read()
        finally:
            server.stop()


if __name__ == "__main__":
    main(sys.argv[1])
