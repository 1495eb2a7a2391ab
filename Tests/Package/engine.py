"""Podman with a store and a network of its own, which has one address besides loopback."""

import os
import subprocess
from pathlib import Path

from machine import Failed, run

ADDRESS = "192.0.2.1"
START = f"""
mount --make-rprivate / && mount -t tmpfs tmpfs /run
ip link set lo up && ip address add {ADDRESS}/32 dev lo
echo up && exec sleep infinity
"""
# The limits and runc are for hosts that are containers themselves.
CONTAINERS = """
[containers]
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
log_driver = "k8s-file"
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
lock_type = "file"
[network]
network_backend = "netavark"
network_config_dir = "{folder}/networks"
"""
STORAGE = """
[storage]
driver = "overlay"
graphroot = "{folder}/storage"
runroot = "/run/storage"
"""


class Engine:
    def __init__(self, folder, project=None):
        """`project` is the folder with compose.yaml, if that is another."""
        self.folder, self.project, self.outside = folder, project or folder, os.getpid()
        for name, text in ("containers", CONTAINERS), ("storage", STORAGE):
            (folder / f"{name}.conf").write_text(text.format(folder=folder))
        command = ["unshare", "--mount", "--net", "sh", "-ec", START]
        self.process = subprocess.Popen(command, stdout=subprocess.PIPE)
        if self.process.stdout.readline() != b"up\n":
            raise Failed("cannot make a network for Podman")

    def does(self, *command, **options):
        """In the engine's network and folder."""
        settings = f"CONTAINERS_CONF={self.folder}/containers.conf", f"CONTAINERS_STORAGE_CONF={self.folder}/storage.conf"
        return run("nsenter", "--target", self.process.pid, "--mount", "--net", f"--wdns={self.project}",
                   "env", "-u", "QULOUD", f"PATH={os.environ['PATH']}:/usr/sbin", "PODMAN_IGNORE_CGROUPSV1_WARNING=1",
                   *settings, *command, **options)

    def files_of(self, container):
        return Path(f"/proc/{self.does('podman', 'inspect', '--format={{.State.Pid}}', container).split()[-1]}/root")

    def end(self):
        self.does("podman", "rm", "--all", "--force", "--time=0", status=None)
        self.does("podman", "network", "prune", "--force", status=None)
        self.process.kill()
        self.process.wait()
