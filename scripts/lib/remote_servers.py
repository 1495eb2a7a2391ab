"""An SFTP and a WebDAV server on loopback, for stores through rclone. The programs come from $QULOUD_TEST_REMOTES.

Usage: remote_servers.py sftp|webdav
Prints the server's folder, which has rclone.conf and data/. Then obeys the lines "stop", "start", "freeze" and "thaw",
and repeats each when it is done, until standard input ends.
"""

import os
import pwd
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from s3_servers import START_SECONDS_MAX, free_ports

PASSWORD = "a-password-of-the-test-server"


def obscured(password: str) -> str:
    return subprocess.run(["rclone", "obscure", "-"], input=password, capture_output=True, text=True,
                          check=True).stdout.strip()


class Server:
    """Never runs as root, so OpenSSH needs neither an account nor a folder of the machine."""

    def __init__(self) -> None:
        self.folder = Path(tempfile.mkdtemp(prefix="quloud-remote-"))
        self.data, self.port = self.folder / "data", free_ports(1)[0]
        self.programs = Path(os.environ["QULOUD_TEST_REMOTES"])
        # systemd reports nobody as locked.
        self.user = pwd.getpwnam("daemon") if os.geteuid() == 0 else pwd.getpwuid(os.geteuid())
        # Goes before the command, to run it in another network namespace.
        self.enter: Sequence[str] = ()
        self.process: subprocess.Popen[bytes] | None = None
        self.data.mkdir()
        self.command = self.set_up()
        for path in self.folder, *self.folder.iterdir():
            os.chown(path, self.user.pw_uid, self.user.pw_gid)

    def set_up(self) -> list[str]:
        """Returns the command."""
        raise NotImplementedError

    def remote(self, name: str, files: str) -> str:
        """A section of rclone.conf. `files` is where the client has copies of `client_files`."""
        raise NotImplementedError

    client_files: Sequence[str] = ()

    def own_copy(self, program: str) -> str:
        """The cache may be in root's home."""
        return str(shutil.copy(self.programs / program, self.folder))

    def start(self) -> None:
        change = [f"--reuid={self.user.pw_uid}", f"--regid={self.user.pw_gid}", "--clear-groups"] * (os.geteuid() == 0)
        with (self.folder / "log").open("ab") as log:
            self.process = subprocess.Popen(
                [*self.enter, "setpriv", *change, "--pdeathsig=KILL", *self.command], cwd=self.folder, env={},
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        deadline = time.monotonic() + START_SECONDS_MAX
        while f":{self.port:04X} 00000000:0000 0A" not in Path(f"/proc/{self.process.pid}/net/tcp").read_text():
            if self.process.poll() is not None or time.monotonic() > deadline:
                raise OSError(f"the server did not start: {(self.folder / 'log').read_text()[-2000:]}")
            time.sleep(0.02)

    def send(self, number: int) -> None:
        """To the server and to its sessions."""
        family = [self.process.pid] if self.process else []
        for member in family:
            with suppress(OSError):
                family += map(int, Path(f"/proc/{member}/task/{member}/children").read_text().split())
                os.kill(member, number)

    def freeze(self) -> None:
        self.send(signal.SIGSTOP)

    def thaw(self) -> None:
        self.send(signal.SIGCONT)

    def stop(self) -> None:
        self.send(signal.SIGKILL)
        if self.process:
            self.process.wait()
        self.process = None

    def remove(self) -> None:
        self.stop()
        shutil.rmtree(self.folder, ignore_errors=True)


class OpenSSH(Server):
    client_files = "key", "known_hosts"

    def set_up(self) -> list[str]:
        for name in "host", "key":
            subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", self.folder / name], check=True)
        (self.folder / "known_hosts").write_text(f"[127.0.0.1]:{self.port} {(self.folder / 'host.pub').read_text()}")
        options = [
            f"ListenAddress 127.0.0.1:{self.port}", f"HostKey {self.folder}/host", "PidFile none", "StrictModes no",
            f"AuthorizedKeysFile {self.folder}/key.pub", "PasswordAuthentication no", "KbdInteractiveAuthentication no",
            f"Subsystem sftp internal-sftp -d {self.data}"]
        # Newer releases have split the server.
        for option, program in ("SshdSessionPath", "lib/openssh/sshd-session"), ("SshdAuthPath", "lib/openssh/sshd-auth"):
            if (self.programs / program).exists():
                options.append(f"{option} {self.own_copy(program)}")
        if (self.programs / "lib/openssh/sshd-session").exists():
            options.append("PerSourcePenalties no")
        (self.folder / "sshd_config").write_text("\n".join(options) + "\n")
        return [self.own_copy("sbin/sshd"), "-D", "-e", "-f", f"{self.folder}/sshd_config"]

    def remote(self, name: str, files: str) -> str:
        return (f"[{name}]\ntype = sftp\nhost = 127.0.0.1\nport = {self.port}\nuser = {self.user.pw_name}\n"
                f"key_file = {files}/key\nknown_hosts_file = {files}/known_hosts\n")


class Lighttpd(Server):
    def set_up(self) -> list[str]:
        for module in "mod_auth", "mod_authn_file", "mod_webdav":
            if (self.programs / f"lib/lighttpd/{module}.so").exists():
                self.own_copy(f"lib/lighttpd/{module}.so")
        (self.folder / "users").write_text(f"ada:{PASSWORD}\n")
        (self.folder / "lighttpd.conf").write_text(f"""
            server.bind = "127.0.0.1"
            server.port = {self.port}
            server.document-root = "{self.data}"
            server.upload-dirs = ("{self.folder}")
            server.compat-module-load = "disable"
            server.stat-cache-engine = "disable"
            server.modules = ("mod_auth", "mod_authn_file", "mod_webdav", "mod_staticfile")
            webdav.activate = "enable"
            auth.backend = "plain"
            auth.backend.plain.userfile = "{self.folder}/users"
            auth.require = ("/" => ("method" => "basic", "realm" => "test", "require" => "valid-user"))
        """)
        return [self.own_copy("sbin/lighttpd"), "-D", "-m", str(self.folder), "-f", f"{self.folder}/lighttpd.conf"]

    def remote(self, name: str, files: str) -> str:
        return f"[{name}]\ntype = webdav\nurl = http://127.0.0.1:{self.port}\nuser = ada\npass = {obscured(PASSWORD)}\n"


SERVERS = {"sftp": OpenSSH, "webdav": Lighttpd}


def main(kind: str) -> None:
    server = SERVERS[kind]()
    orders = {"stop": server.stop, "start": server.start, "freeze": server.freeze, "thaw": server.thaw}
    try:
        server.start()
        (server.folder / "rclone.conf").write_text(server.remote("box", str(server.folder)))
        print(server.folder, flush=True)
        for line in sys.stdin:
            orders[line.strip()]()
            print(line.strip(), flush=True)
    finally:
        server.remove()


if __name__ == "__main__":
    main(sys.argv[1])
