"""What rehearsals share: processes with their logs, files and their comparison, a story that always ends."""

import filecmp
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path


class Failed(Exception):
    pass


def check(holds, what):
    if not holds:
        raise Failed(f"not so: {what}")
    print(f"ok: {what}", flush=True)


def expect_within_limits(who, text):
    """Fails if a log or an output says that a request was too large, to send or to answer."""
    if line := re.search(r".*exceeds a limit of the protocol.*", text):
        raise Failed(f"{who} says: {line[0]}")


class Fleet:
    """Processes that work below one folder."""

    def __init__(self, folder):
        self.folder, self.running = folder, {}
        # A temporary folder may lie on a file system that promises little. Here that does not matter.
        self.environment = os.environ | {
            "QULOUD_HOLDER_ALLOW_UNSAFE_FILESYSTEM": "true", "QULOUD_HOLDER_RESERVE_FREE": "1 MiB",
            "PYTHONDONTWRITEBYTECODE": "1"}

    def run(self, command, given=None, status=0):
        """What it prints. Any other status is a failure, and so is a minute without an end."""
        done = subprocess.run(command, input=given, capture_output=True, text=True, cwd=self.folder,
                              env=self.environment, timeout=60)
        line = " ".join(map(str, command))
        if done.returncode != status:
            raise Failed(f"{line} ended with status {done.returncode}\n{done.stdout}{done.stderr}")
        expect_within_limits(line, done.stdout + done.stderr)
        return done.stdout

    def start(self, name, command, until):
        """Runs in the background. Returns when its log has `until`, with what that found."""
        self.check_logs()
        log = self.folder / f"{name}.log"
        with open(log, "wb") as output:
            self.running[name] = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=output, stderr=output,
                                                  cwd=self.folder, env=self.environment)
        while not (found := re.search(until, log.read_text())):
            if self.running[name].poll() is not None:
                raise Failed(f"{name} ended with status {self.running[name].returncode}\n{log.read_text()[-1000:]}")
            time.sleep(0.05)
        return found

    def stop(self, name):
        process = self.running.pop(name)
        process.terminate()
        try:
            return process.wait(60)
        except subprocess.TimeoutExpired:
            process.kill()
            return process.wait()

    def stop_all(self):
        for process in self.running.values():
            process.terminate()
        for name in list(self.running):
            self.stop(name)

    def check_logs(self):
        for log in self.folder.glob("*.log"):
            expect_within_limits(log.name, log.read_text(errors="replace"))

    def logs(self):
        ended = [f"{name} had ended with status {process.returncode}"
                 for name, process in self.running.items() if process.poll()]
        return ended + [f"--- {log.name}\n" + "\n".join(log.read_text(errors="replace").splitlines()[-12:])
                        for log in sorted(self.folder.glob("*.log"))]


def make_files(folder):
    """Something of each kind: cut and bundled, empty, with a hole, deep, linked."""
    (folder / "deep/er").mkdir(parents=True)
    (folder / "large").write_bytes(os.urandom(2_000_000))
    (folder / "text").write_text("a line that compresses\n" * 40_000)
    (folder / "empty").touch()
    with open(folder / "holes", "wb") as file:
        file.write(os.urandom(300_000))
        file.seek(1_000_000)
        file.write(b"end")
    with open(folder / "few", "wb") as file:
        file.seek(60_000)
        file.write(b"end")
    for number in range(50):
        (folder / f"deep/er/{number}").write_text(f"file {number}\n" * number)
    (folder / "deep/link").symlink_to("../text")
    (folder / "text").chmod(0o640)
    os.utime(folder / "text", ns=(1, 1_234_567_890_123_456_789))


def same(left, right):
    """Both have the same names, contents, modes, times and links."""
    names = sorted(path.relative_to(left) for path in left.rglob("*"))
    return names == sorted(path.relative_to(right) for path in right.rglob("*")) and \
        all(same_entry(left / name, right / name) for name in names)


def same_entry(one, other):
    if any(getattr(one.lstat(), field) != getattr(other.lstat(), field) for field in ("st_mode", "st_mtime_ns")):
        return False
    if one.is_symlink():
        return os.readlink(one) == os.readlink(other)
    return one.is_dir() or filecmp.cmp(one, other, shallow=False)


def perform(play, fleet_in, seconds):
    """Plays a story on a fleet in a folder of its own, says how it ended, and leaves nothing behind."""
    def too_long(*_):
        raise TimeoutError(f"not done after {seconds} s")

    def told_to_stop(*_):
        signal.signal(signal.SIGTERM, signal.SIG_IGN)
        sys.exit(1)
    signal.signal(signal.SIGALRM, too_long)
    signal.signal(signal.SIGTERM, told_to_stop)
    signal.alarm(seconds)
    began, fleet = time.monotonic(), fleet_in(Path(tempfile.mkdtemp(prefix="quloud-rehearsal-")))
    try:
        play(fleet)
        fleet.check_logs()
        print(f"ok: all of it in {time.monotonic() - began:.0f} s")
    except (Failed, OSError, subprocess.TimeoutExpired) as reason:
        print(f"failed: {reason}", *fleet.logs(), sep="\n")
        sys.exit(1)
    finally:
        signal.alarm(0)
        fleet.stop_all()
        shutil.rmtree(fleet.folder, ignore_errors=True)
