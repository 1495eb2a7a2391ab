"""restic with its defaults: one local repository, or three REST servers."""

import os
import shutil
import socket
import subprocess

from contender import Contender
from machine import Step, free_port, wait_until


class Restic(Contender):
    name = "restic"
    stories = {
        "A": ["backup", "restore"], "B": ["backup", "again", "restore"], "C": ["backup", "again", "restore"],
        "D": ["backup", "one", "restore"],
    }

    @classmethod
    def missing(cls, options):
        return None if shutil.which(options.restic) else "restic is not installed"

    def begin(self):
        self.daemons = []
        self.environment = dict(os.environ, RESTIC_PASSWORD="benchmark", RESTIC_CACHE_DIR=self.sandbox.path("cache"))
        self.repositories = self.provide()
        for repository in self.repositories:
            subprocess.run([self.options.restic, "init", "--repo", repository, "--quiet"], env=self.environment,
                           stdout=subprocess.DEVNULL, check=True)

    def provide(self):
        """The locations of the repositories."""
        return self.stores()

    def stores(self):
        return [self.sandbox.path("repository")]

    def restic(self, *arguments):
        """On one repository after the other."""
        return Step.joined([
            self.sandbox.step([self.options.restic, *arguments, "--repo", repository, "--quiet"], self.daemons,
                              environment=self.environment)
            for repository in self.repositories])

    def backup(self, corpus):
        return self.restic("backup", corpus.folder)

    again = backup

    def restore(self, corpus, target):
        return self.restic("restore", "latest", "--target", target)

    def one(self, corpus, target):
        return self.restic("restore", "latest", "--target", target, "--include", os.path.join(corpus.folder, "one"))


class ResticServers(Restic):
    """Three copies, as with three friends who each run `rclone serve restic`."""
    name = "restic-rest"
    stories = {"A": ["backup", "audit"]}

    @classmethod
    def missing(cls, options):
        return super().missing(options) or (None if shutil.which("rclone") else "rclone is not installed")

    def stores(self):
        return [self.sandbox.path(f"server-{number}") for number in (1, 2, 3)]

    def provide(self):
        return [self.serve(folder) for folder in self.stores()]

    def serve(self, folder):
        os.mkdir(folder)
        port = free_port()
        server = self.sandbox.daemon(os.path.basename(folder), [
            "rclone", "serve", "restic", folder, "--addr", f"127.0.0.1:{port}",
            "--config", self.sandbox.path("rclone.conf")])
        self.daemons.append(server)
        server.wait_for("Serving restic REST API")
        # rclone may log that line before it listens.
        wait_until(lambda: accepts(port), 60, f"{server.name} does not listen")
        return f"rest:http://127.0.0.1:{port}/"

    def audit(self, corpus):
        return self.restic("check", "--read-data")


def accepts(port):
    with socket.socket() as client:
        return client.connect_ex(("127.0.0.1", port)) == 0
