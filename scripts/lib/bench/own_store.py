"""Ours as a daemon with one own store, and no network."""

import argparse
import os
from pathlib import Path

from machine import Sandbox
from modules import load
from quloud import Quloud

s3 = load("s3_servers")


class OwnDisk(Quloud):
    name = "disk"
    stories = {"D": ["backup", "restore"]}  # noqa: RUF012

    def __init__(self, sandbox: Sandbox, options: argparse.Namespace) -> None:
        super().__init__(sandbox, options)
        self.holders = []
        # The audit of new copies would run beside the restore.
        self.settings = {"QULOUD_AUDIT_AUTOMATIC": "false", "QULOUD_PAGE_ENABLED": "false"}

    def begin(self) -> None:
        self.prepare()
        self.create("owner", "init")
        self.call("owner", "stores", "add", "own", *self.location())
        self.daemons = [self.start("owner")]
        self.daemons[0].wait_for("own_store.attached")

    def location(self) -> list[str]:
        os.mkdir(self.sandbox.path("store"))
        return self.stores()

    def stores(self) -> list[str]:
        return [self.sandbox.path("store")]


class OwnBucket(OwnDisk):
    def __init__(self, sandbox: Sandbox, options: argparse.Namespace, endpoint: str) -> None:
        super().__init__(sandbox, options)
        self.endpoint = endpoint

    def location(self) -> list[str]:
        credentials = Path(self.sandbox.path("credentials"))
        credentials.write_text(s3.CREDENTIALS)
        return [f"s3://{s3.BUCKET}/{credentials.parent.name}", "--endpoint", self.endpoint, "--region", s3.REGION,
                "--credentials", str(credentials)]
