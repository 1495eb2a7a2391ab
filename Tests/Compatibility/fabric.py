"""Real quloud processes on loopback, for the checks in this folder. Standard library only."""

import atexit
import fcntl
import hashlib
import json
import os
import re
import shutil
import signal
import socket
import stat
import struct
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack, contextmanager
from pathlib import Path

RUNNING, FOLDERS = [], []
SEEN = None  # set to a function(what, exit status, objects) to hear of every command
PRINTED = None  # set to a function(arguments, objects, objects on standard error) to hear of all JSON


class Wrong(Exception):
    """Something is not as it has to be."""


def binary(variable="QULOUD"):
    path = shutil.which(os.environ.get(variable, ""))
    if not path:
        print(f"set {variable} to a quloud binary")
        sys.exit(2)
    return os.path.abspath(path)


def isolate():
    """Starts this script anew with a loopback and a host name of its own, where the system allows it."""
    if os.environ.get("COMPAT_INSIDE"):
        with socket.socket() as s:
            fcntl.ioctl(s, 0x8914, struct.pack("16sH14x", b"lo", 0x49))  # SIOCSIFFLAGS: up
        socket.sethostname("fixture")
        return True
    unshare = ["unshare", "--net", "--uts"] + ([] if os.getuid() == 0 else ["--map-current-user", "--keep-caps"])
    if (
        os.environ.get("COMPAT_NO_NAMESPACE")
        or not shutil.which("unshare")
        or subprocess.run(unshare + ["true"], capture_output=True, check=False).returncode
    ):
        return False
    os.execvpe("unshare", unshare + [sys.executable, "-B"] + sys.argv, dict(os.environ, COMPAT_INSIDE="1"))


def scratch():
    FOLDERS.append(os.path.realpath(tempfile.mkdtemp(prefix="q")))
    return FOLDERS[-1]


def stop_all():
    with ExitStack() as stops:  # in reverse, because the broker's node was started first
        for node in RUNNING:
            stops.callback(node.stop)


@atexit.register
def clean_up():
    stop_all()
    for folder in FOLDERS:
        if os.environ.get("COMPAT_KEEP"):
            print("kept", folder, file=sys.stderr)
        else:
            subprocess.run(["chmod", "-R", "u+rwX", folder], capture_output=True, check=False)
            shutil.rmtree(folder, ignore_errors=True)


signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))


def free_port(wanted=0):
    for port in (wanted, 0):
        with socket.socket() as s:
            s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            try:
                s.bind(("127.0.0.1", port))
                return s.getsockname()[1]
            except OSError:
                pass


def until(what, test, seconds=90):
    end = time.monotonic() + seconds
    while not (value := test()):
        if time.monotonic() > end:
            raise Wrong(f"not within {seconds} s: {what}")
        time.sleep(0.25)
    return value


def objects(text):
    found = []
    for line in text.splitlines():
        try:
            found.append(json.loads(line))
        except ValueError:
            pass
    return found


class Node:
    """A folder with node.toml and data/."""

    def __init__(self, root, name, program):
        self.name, self.program, self.folder = name, program, f"{root}/{name}"
        self.config, self.data, self.log = (f"{self.folder}/{n}" for n in ("node.toml", "data", "log"))
        self.process, self.words, self.extra = None, None, {}
        os.makedirs(self.folder, exist_ok=True)

    def environment(self):
        env = {k: v for k, v in os.environ.items() if not k.startswith("QULOUD")}
        return {**env, "HOME": self.folder, "TZ": "UTC", **self.extra}

    def run(self, *arguments, stdin="", seconds=240):
        """As a person would; gives the finished process."""
        try:
            done = subprocess.run(
                [self.program, *arguments, "--config", self.config],
                input=stdin,
                text=True,
                errors="replace",
                capture_output=True,
                env=self.environment(),
                cwd=self.folder,
                timeout=seconds,
                check=False,
            )
        except subprocess.TimeoutExpired:
            raise Wrong(f"{self.name}: quloud {' '.join(arguments[:2])} does not end within {seconds} s") from None
        if os.environ.get("COMPAT_TRACE"):
            with open(os.environ["COMPAT_TRACE"], "a", errors="replace") as trace:
                said = done.stdout[:9000] + done.stderr[:2000]
                print(time.strftime("%T"), f"{self.name}$", *arguments, f"-> {done.returncode}\n{said}", file=trace)
        self.expect_within_limits(done.stdout + done.stderr)
        if PRINTED and "--json" in arguments:
            PRINTED(arguments, objects(done.stdout), objects(done.stderr))
        return done

    def expect_within_limits(self, text):
        if line := re.search(r".*exceeds a limit of the protocol.*", text):
            raise Wrong(f"{self.name}: {line[0][:400]}")

    def all(self, *arguments, ok=(0,), what=None, **more):
        """With --json; gives every object of standard output."""
        done = self.run(*arguments, "--json", **more)
        self.status, found = done.returncode, objects(done.stdout)
        if SEEN:
            SEEN(what or arguments[0], done.returncode, found or objects(done.stderr)[-1:])
        if ok and done.returncode not in ok:
            said = (done.stderr.strip() or done.stdout.strip()).splitlines() or [""]
            raise Wrong(f"{self.name}: quloud {' '.join(arguments[:2])} ends with {done.returncode}: {said[-1][:400]}")
        return found

    def one(self, *arguments, **more):
        return (self.all(*arguments, **more) or [{}])[-1]

    def set(self, section, key, value):
        lines, here = read(self.config).split("\n"), None
        for number, line in enumerate(lines):
            here = line.strip() if line.startswith("[") else here
            if here == f"[{section}]" and re.match(rf"#?{key} *=", line):
                lines[number] = f"{key} = {json.dumps(value)}"
                return Path(self.config).write_text("\n".join(lines))
        # The file of a new node lists only a few keys.
        if f"[{section}]" not in lines:
            lines += [f"[{section}]", ""]
        lines.insert(lines.index(f"[{section}]") + 1, f"{key} = {json.dumps(value)}")
        return Path(self.config).write_text("\n".join(lines))

    def add(self, text):
        with open(self.config, "a") as file:
            file.write("\n" + text + "\n")

    def start(self, wait=True):
        with open(self.log, "w") as log:
            self.process = subprocess.Popen(
                [self.program, "node", "--config", self.config],
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                env=self.environment(),
                cwd=self.folder,
            )
        RUNNING.append(self)
        return self.started() if wait else self

    def started(self):
        def is_up():
            text = read(self.log)
            if self.process.poll() is not None:
                RUNNING.remove(self)
                raise Wrong(
                    f"{self.name}: the node ends with {self.process.returncode}: {(text.strip().splitlines() or [''])[-1][:400]}"
                )
            return re.search(r"node[ .]started", text)

        until(f"{self.name} starts", is_up)
        return self

    def stop(self, how=signal.SIGTERM):
        if self in RUNNING:
            RUNNING.remove(self)
            self.process.send_signal(how)
            try:
                self.process.wait(30)
            except subprocess.TimeoutExpired:
                self.process.kill()
                self.process.wait()
            if os.path.exists(self.log):
                self.expect_within_limits(read(self.log))


def start(*nodes):
    for node in nodes:
        node.start(wait=False)
    for node in nodes:
        node.started()


# Lets a broker on loopback invite friends; scratch folders may be on overlay or tmpfs.
SHARED = {"QULOUD_BROKER_PUBLIC_HOST": "127.0.0.1"}
UNSAFE = {"QULOUD_HOLDER_ALLOW_UNSAFE_FILESYSTEM": "true"}


def modest(node):
    node.set("holder", "allow_unsafe_filesystem", True)
    node.set("holder", "reserve_free", "16 MiB")
    node.set("page", "enabled", False)


def host(root, program, port, *options, name="host"):
    """The node that runs the broker for friends; not started."""
    node = Node(root, name, program)
    node.extra, node.port = {**SHARED, **UNSAFE}, port
    node.words = node.one("init", "--data-dir", node.data, "--listen", f"127.0.0.1:{port}", *options).get("words")
    node.extra = {}
    node.set("broker", "public_host", "127.0.0.1")
    modest(node)
    return node


def join(hub, name, *options, words=None, root=None):
    """A friend whom `hub` invites; not started. With `words`: a lost machine comes back."""
    node = Node(root or os.path.dirname(hub.folder), name, hub.program)
    code = hub.all("invite", name, "--ticket")[0]["code"]
    node.extra = dict(UNSAFE)
    back = ["--recover", "--words-file", "-"] if words else []
    for tries_left in (2, 1, 0):  # on a busy machine the door may open a moment after "invite" has ended
        node.joined = node.one(
            "join",
            f"127.0.0.1:{hub.port}",
            code,
            "--data-dir",
            node.data,
            *options,
            *back,
            stdin=" ".join(words or []),
            what="join --recover" if words else "join",
            ok=(0, 20) if tries_left else (0,),
        )
        if node.status == 0:
            break
        time.sleep(2)
    node.words, node.extra = words or node.joined.get("words"), {}
    modest(node)
    return node


def days_later(days):
    """From now on, quloud processes live so many days ahead; those that run already, if they began after the first call. Needs cc."""
    if "LATER_FILE" not in os.environ:
        folder, source = scratch(), os.path.join(os.path.dirname(os.path.abspath(__file__)), "later.c")
        subprocess.run(["cc", "-shared", "-fPIC", "-O", "-o", f"{folder}/later.so", source], check=True)
        write(f"{folder}/seconds", bytes(8))
        os.environ.update(LD_PRELOAD=f"{folder}/later.so", LATER_FILE=f"{folder}/seconds")
    with open(os.environ["LATER_FILE"], "r+b") as file:
        file.write(struct.pack("q", int(days * 86400)))


@contextmanager
def clock_at(moment):
    """The quloud processes that start meanwhile begin at that time. Needs cc."""
    days_later((moment - time.time()) / 86400)
    try:
        yield
    finally:
        stop_all()
        days_later(float(os.environ.get("COMPAT_DAYS_LATER") or 0))


def noise(seed, count):
    return hashlib.shake_128(seed.encode()).digest(count)


def read(path):
    return Path(path).read_text(errors="replace")


def write(path, content, mode=0o644):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "wb") as file:
        file.write(content if isinstance(content, bytes) else content.encode())
    os.chmod(path, mode)


def digest(path):
    return hashlib.sha256(Path(path).read_bytes()).hexdigest()


def listing(top):
    """What is below a folder, one text for each entry: kind, mode, time, content, links, extended attributes."""
    found, inodes = {}, {}
    paths = [os.path.join(folder, name) for folder, folders, files in os.walk(top) for name in folders + files]
    for path in sorted(paths):
        info, name = os.lstat(path), os.path.relpath(path, top)
        if stat.S_ISLNK(info.st_mode):
            found[name] = f"link {os.readlink(path)}"
            continue
        words = [stat.filemode(info.st_mode), str(info.st_mtime_ns)]
        if stat.S_ISREG(info.st_mode):
            words += [str(info.st_size), digest(path)]
            if inodes.setdefault(info.st_ino, name) != name:
                words.append(f"same-as={inodes[info.st_ino]}")
        words += [
            f"{key}={os.getxattr(path, key).hex()}" for key in sorted(os.listxattr(path)) if key.startswith("user.")
        ]
        found[name] = " ".join(words)
    return found


def same(what, found, wanted):
    if found == wanted:
        return
    if isinstance(found, dict) and isinstance(wanted, dict):
        keys = [key for key in sorted({*found, *wanted}) if found.get(key) != wanted.get(key)]
        raise Wrong(
            f"{what}: {len(keys)} differ, first {keys[0]!a}: {found.get(keys[0])!a}, not {wanted.get(keys[0])!a}"
        )
    raise Wrong(f"{what}: {found!a:.300}, not {wanted!a:.300}")
