"""Runs ten daemons and a broker host for hours, with trouble, and counts. See scripts/force --help.

Usage: soak.py --binary QULOUD --server NATS-SERVER --shim LIBRARY [--hours H] [--pace S] [--seed N] [--output FILE]

Three of the ten are owners and holders, the rest holders; the last has room for little. All join by invitation, and one
owner and two holders have their links off, so that the broker relays their data. Each owner changes a folder,
backs it up, audits, heals and restores, and compares what it restores with what was there. Meanwhile the broker is
killed and stopped, daemons are killed, stopped and restarted, and blobs are deleted and falsified at one holder at a
time. In the end all of that stops, and everything must be protected, proved and restored.
"""

import argparse
import collections
import concurrent.futures
import contextlib
import ctypes
import hashlib
import importlib.util
import json
import os
import random
import resource
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
import traceback

HERE = os.path.dirname(os.path.abspath(__file__))
OWNERS, HOLDERS = 3, 7
QUORUM = 3
RELAYED = {2, 3, 4}
MB = 1 << 20
# Longer than any operation takes: who is still at work then hangs.
PATIENCE = 1200
# Why a daemon may refuse to start for a while: a command holds the lock, or the broker is not there.
TEMPORARY = {11, 20}


def load(name):
    spec = importlib.util.spec_from_file_location(name.replace("-", "_"), os.path.join(HERE, name + ".py"))
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


compare_trees = load("compare-trees")


def digest(folder):
    """Everything there is to know about a folder, as one number."""
    tree = compare_trees.describe(os.fsencode(folder))
    lines = [repr((path, sorted(facts.items()))) for path, facts in sorted(tree.items())]
    return hashlib.sha256("\n".join(lines).encode()).hexdigest()


class Report:
    """What happened, in numbers and in words."""

    def __init__(self, output):
        self.lock = threading.Lock()
        self.began = time.monotonic()
        self.counts = collections.Counter()
        self.wrong = []
        self.output = output

    def count(self, what, result="", number=1):
        with self.lock:
            self.counts[what, result] += number

    def say(self, text):
        minutes = (time.monotonic() - self.began) / 60
        for line in text.splitlines():
            line = f"{minutes:7.1f} min  {line}"
            with self.lock:
                print(line, flush=True)
                print(line, file=self.output, flush=True)

    def fail(self, text):
        """Something that must not happen."""
        with self.lock:
            self.wrong.append(text.splitlines()[0])
        self.say("WRONG: " + text)

    def table(self):
        with self.lock:
            rows = sorted(self.counts.items())
        return "\n".join(f"  {what:<28}{result:<24}{number:>12,}" for (what, result), number in rows)

    def line(self):
        with self.lock:
            sums = collections.Counter()
            for (what, _), number in self.counts.items():
                sums[what] += number
            wrong = len(self.wrong)
        return ", ".join(f"{what} {number:,}" for what, number in sorted(sums.items())) + f"; {wrong} wrong"


def die_with_parent():
    """The child ends with this process, may leave a core file, and does not get signals meant for the soak."""
    os.setsid()
    ctypes.CDLL(None).prctl(1, signal.SIGKILL)
    hard = resource.getrlimit(resource.RLIMIT_CORE)[1]
    resource.setrlimit(resource.RLIMIT_CORE, (hard, hard))


# Starts all programs: the kernel kills them when the thread that started them ends.
starter = concurrent.futures.ThreadPoolExecutor(1)


class Process:
    """A program with a folder of its own to die in."""

    def __init__(self, soak, name, command, environment, log):
        self.soak, self.name, self.command = soak, name, command
        self.folder = tempfile.mkdtemp(prefix=name + "-", dir=soak.cores)
        self.log = log
        with open(log, "ab") as output:
            self.popen = starter.submit(
                subprocess.Popen, command, cwd=self.folder, env=environment, stdin=subprocess.DEVNULL, stdout=output,
                stderr=subprocess.STDOUT, preexec_fn=die_with_parent).result()

    def signal(self, number):
        if self.popen.poll() is None:
            os.kill(self.popen.pid, number)

    def wait(self, seconds):
        try:
            return self.popen.wait(seconds)
        except subprocess.TimeoutExpired:
            return None

    def clean(self):
        shutil.rmtree(self.folder, ignore_errors=True)

    def explain(self):
        """How it died: the backtrace of its core, or the end of what it wrote."""
        cores = [os.path.join(self.folder, name) for name in os.listdir(self.folder) if name.startswith("core")]
        text = f"status {self.popen.returncode}, {' '.join(self.command)}\n"
        for core in cores:
            gdb = ["gdb", "-batch", "-nx", "-ex", "bt 60", "-ex", "info registers", "-ex", "thread apply all bt 40",
                   self.command[0], core]
            trace = subprocess.run(gdb, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True, errors="replace",
                                   env={**os.environ, "DEBUGINFOD_URLS": ""}).stdout
            with open(core + ".txt", "w", encoding="utf-8") as file:
                file.write(trace)
            found = [line for line in trace.splitlines() if line.startswith("#") or "terminated" in line]
            text += "\n".join(found[:60]) + f"\nwith all threads: {core}.txt\n"
        if not cores:
            text += f"no core file in {self.folder}: see /proc/sys/kernel/core_pattern\n"
        with open(self.log, encoding="utf-8", errors="replace") as log:
            text += "last lines of its log:\n" + "".join(log.readlines()[-20:])
        return text


class Node:
    """A daemon, and commands on it."""

    def __init__(self, soak, name, owner, settings):
        self.soak, self.name, self.is_owner = soak, name, owner
        self.folder = os.path.join(soak.work, name)
        os.makedirs(self.folder)
        self.configuration = os.path.join(self.folder, "node.toml")
        self.environment = {
            "PATH": "/usr/bin:/bin:/usr/sbin", "HOME": self.folder, "TZ": "UTC", "LD_PRELOAD": soak.options.shim,
            "SWIFT_BACKTRACE": "enable=no", "LD_LIBRARY_PATH": os.environ.get("LD_LIBRARY_PATH", ""),
            "QULOUD_NODE_LABEL": name, "QULOUD_LINKS_LAN_DISCOVERY": "false",
            "QULOUD_HOLDER_ALLOW_UNSAFE_FILESYSTEM": "true", "QULOUD_HOLDER_RESERVE_FREE": "64 MiB",
            "QULOUD_AUDIT_RETRY_AFTER": "10s", "QULOUD_AUDIT_GRACE": "30min", "QULOUD_AUDIT_COVER_WITHIN": "1h",
            "QULOUD_LOG_FORMAT": "text", **settings,
        }
        self.log = os.path.join(self.folder, "log")
        self.daemon = None
        # Held while the daemon is killed, stopped or started.
        self.lock = threading.Lock()

    def command(self, words):
        return [self.soak.options.binary, *words, "--config", self.configuration]

    def make(self, *words):
        self.result(*words, "--data-dir", os.path.join(self.folder, "data"),
                    *(["--quorum", str(QUORUM)] if self.is_owner else ["--no-owner"]))

    def result(self, *words):
        """What a command that has to succeed reports."""
        status, text = self.run(*words, "--json")
        if status != 0:
            raise RuntimeError(f"{words[0]} on {self.name}: {status}\n{text}")
        return last_object(text)

    def linked(self):
        """The names of the peers to which it has a direct link, once `friends` has dialled them."""
        self.run("friends")
        links = last_object(self.run("status", "--json")[1]).get("machine", {}).get("links", {})
        return {peer.get("name") for peer in links.get("peers", []) if peer["path"] == "direct"}

    def run(self, *words):
        """A command to its end: its exit status, and what it printed."""
        output = tempfile.NamedTemporaryFile(dir=self.folder, prefix="output-", delete=False)
        output.close()
        process = Process(self.soak, f"{self.name}-{words[0]}", self.command(words), self.environment, output.name)
        status = process.wait(PATIENCE)
        if status is None:
            process.signal(signal.SIGABRT)
            process.wait(60)
            self.soak.report.fail(f"hangs: {' '.join(words)} on {self.name}\n{process.explain()}")
        elif status < 0:
            self.soak.report.fail(f"died: {' '.join(words)} on {self.name}\n{process.explain()}")
        else:
            process.clean()
        with open(output.name, encoding="utf-8", errors="replace") as file:
            text = file.read()
        os.unlink(output.name)
        return status, text

    def start(self):
        """Returns once the daemon serves. What keeps it from starting may pass."""
        deadline = time.monotonic() + 300
        while True:
            self.daemon = Process(self.soak, self.name, self.command(["node"]), self.environment, self.log + ".new")
            while self.daemon.popen.poll() is None and not self.serves():
                if time.monotonic() > deadline:
                    self.soak.report.fail(f"daemon {self.name} does not start\n{self.daemon.explain()}")
                    return
                time.sleep(0.1)
            self.keep_log()
            if self.daemon.popen.poll() is None:
                return
            status = self.daemon.popen.returncode
            self.soak.report.count("start refused", f"status {status}")
            if status not in TEMPORARY or time.monotonic() > deadline:
                self.soak.report.fail(f"daemon {self.name} does not start\n{self.daemon.explain()}")
                return
            self.daemon.clean()
            time.sleep(2)

    def serves(self):
        with open(self.log + ".new", encoding="utf-8", errors="replace") as log:
            return "node started" in log.read()

    def keep_log(self):
        """The daemon goes on writing where it began; the next one begins anew."""
        os.replace(self.log + ".new", self.log)
        self.daemon.log = self.log

    def end(self, number):
        """Ends the daemon on purpose. Returns its status."""
        self.daemon.signal(number)
        status = self.daemon.wait(120)
        if status is None:
            self.daemon.signal(signal.SIGABRT)
            self.daemon.wait(60)
            self.soak.report.fail(f"daemon {self.name} does not end\n{self.daemon.explain()}")
        elif status not in (0, -number):
            self.soak.report.fail(f"daemon {self.name} ended badly\n{self.daemon.explain()}")
        else:
            self.daemon.clean()
        return status

    def look_after(self):
        """A daemon that is gone although nobody ended it has died."""
        with self.lock:
            if self.daemon is None or self.daemon.popen.poll() is None:
                return
            self.soak.report.count("daemon", "died")
            self.soak.report.fail(f"daemon {self.name} died\n{self.daemon.explain()}")
            self.start()

    def blobs(self):
        found = []
        for folder, _, names in os.walk(os.path.join(self.folder, "data", "blobs")):
            if len(os.path.basename(folder)) == 2:
                found += [os.path.join(folder, name) for name in names]
        return sorted(found)


class Owner:
    """What one owner does, one thing after another."""

    def __init__(self, soak, node, seed):
        self.soak, self.node, self.random = soak, node, random.Random(seed)
        self.documents = os.path.join(node.folder, "documents")
        self.promised = []
        self.changes = self.restores = 0
        os.makedirs(os.path.join(self.documents, "many"))
        for number in range(200):
            self.write(f"many/{number}", self.random.randrange(1, 4000))
        for number in range(6):
            self.write(f"large {number}", MB)

    def write(self, name, size):
        with open(os.path.join(self.documents, name), "wb") as file:
            file.write(self.random.randbytes(size))

    def change(self):
        self.changes += 1
        room = self.soak.written < self.soak.options.megabytes * MB
        size = self.random.choice([20_000, 100_000, 300_000, 4 * MB]) if room else 2000
        self.write(f"new {self.changes}", size)
        self.soak.written += size
        for _ in range(5):
            self.write(f"many/{self.random.randrange(200)}", self.random.randrange(1, 4000))
        with open(os.path.join(self.documents, f"large {self.random.randrange(6)}"), "r+b") as file:
            file.seek(self.random.randrange(MB - 100))
            file.write(self.random.randbytes(100))
        old = os.path.join(self.documents, f"new {self.changes - 8}")
        if os.path.exists(old):
            os.unlink(old)

    def backup(self):
        self.change()
        content = digest(self.documents)
        status, text = self.node.run("backup", self.documents, "--json")
        result = last_object(text)
        protected = bool(result.get("isProtected"))
        self.soak.report.count("backup", f"exit {status}" + (", protected" if protected else ""))
        if "snapshot" in result:
            self.soak.report.count("bytes backed up", number=int(result.get("readBytes", 0)))
        if protected:
            self.promised.append((result["snapshot"], content))
        elif status == 0:
            self.soak.report.fail(f"a backup of {self.node.name} ended with 0 and is not protected\n{text}")
        return protected

    def audit(self, *words):
        status, text = self.node.run("audit", *words, "--json")
        self.soak.report.count("audit", f"exit {status}")
        self.soak.report.count("proofs", number=int(last_object(text).get("valid", 0)))
        return status, text

    def heal(self):
        status, text = self.node.run("heal", "--json")
        self.soak.report.count("heal", f"exit {status}")
        self.soak.report.count("replicas healed", number=int(last_object(text).get("replicasPlaced", 0)))
        return status, text

    def restore(self, snapshot, content):
        """Whether it came back, and exactly."""
        self.restores += 1
        target = os.path.join(self.node.folder, f"restored-{self.restores}")
        status, text = self.node.run("restore", snapshot, "--to", target, "--json")
        self.soak.report.count("restore", f"exit {status}")
        exact = False
        if status == 0:
            exact = digest(target + os.path.realpath(self.documents)) == content
            self.soak.report.count("restores compared", "exact" if exact else "different")
            self.soak.report.count("bytes restored", number=int(last_object(text).get("bytes", 0)))
            if not exact:
                self.soak.report.fail(f"snapshot {snapshot} of {self.node.name} came back otherwise, in {target}")
                return False
        else:
            self.soak.report.say(f"a restore on {self.node.name} exited with {status}:\n{text}")
        shutil.rmtree(target, ignore_errors=True)
        return exact

    def work(self):
        while not self.soak.over.is_set():
            what = self.random.choices(
                ["backup", "restore", "audit", "audit all", "heal", "status"], [6, 4, 3, 1, 1, 2])[0]
            if what == "backup" or not self.promised:
                self.backup()
            elif what == "restore":
                self.restore(*self.random.choice(self.promised))
            elif what.startswith("audit"):
                self.audit(*(["--all"] if what == "audit all" else []))
            elif what == "heal":
                self.heal()
            else:
                status, _ = self.node.run("status", "--json")
                self.soak.report.count("status", f"exit {status}")
            self.soak.over.wait(self.random.uniform(0, 2 * self.soak.options.pace))

    def settle(self):
        """With all trouble over: everything protected, proved, and restored."""
        if not self.until("is protected", self.backup):
            return
        # What was damaged is found by the first audit and replaced by healing; the last finds nothing.
        self.until("has no losses", lambda: self.heal()[0] == 0 and self.audit("--all")[0] == 0)
        status, text = self.node.run("status", "--json")
        state = last_object(text).get("owner", {})
        if status != 0 or state.get("chunksBelowQuorum", 1) != 0 or state.get("suspect", 1) != 0:
            self.soak.report.fail(f"status of {self.node.name} in the end: {status}\n{text}")
        several = self.promised[-3:] + self.random.sample(self.promised, min(7, len(self.promised)))
        for snapshot, content in several:
            self.until(f"restores {snapshot}", lambda: self.restore(snapshot, content))

    def until(self, what, condition, seconds=600):
        deadline = time.monotonic() + seconds
        while not condition():
            if time.monotonic() > deadline or self.soak.aborted:
                self.soak.report.fail(f"in the end {self.node.name} never {what}")
                return False
            time.sleep(3)
        return True


def last_object(text):
    for line in reversed(text.splitlines()):
        if line.startswith("{"):
            try:
                return json.loads(line)
            except ValueError:
                continue
    return {}


class Host(Node):
    """The node that runs the broker, a real nats-server, and invites the others."""

    def __init__(self, soak):
        super().__init__(soak, "host", False, {
            "QULOUD_BROKER_SERVER": soak.options.server, "QULOUD_BROKER_PUBLIC_HOST": "127.0.0.1"})

    def admit(self, node):
        invitation = self.result("invite", node.name, "--ticket")
        node.make("join", invitation["address"], invitation["code"])

    def server(self):
        """The process id of its nats-server, or None while that is being replaced."""
        try:
            with open(os.path.join(self.folder, "data/broker/broker.pid"), encoding="ascii") as file:
                pid = int(file.read())
            with open(f"/proc/{pid}/stat", encoding="utf-8") as file:
                parent = int(file.read().rpartition(")")[2].split()[1])
        except (OSError, ValueError):
            return None
        return pid if parent == self.daemon.popen.pid else None


class Soak:
    def __init__(self, options, output):
        self.options = options
        self.report = Report(output)
        self.random = random.Random(options.seed)
        self.over = threading.Event()
        self.aborted = False
        self.written = 0
        # Sockets have short names: not below a deep folder.
        self.work = tempfile.mkdtemp(prefix="quloud-soak-", dir=os.environ.get("TMPDIR", "/tmp"))
        self.cores = os.path.join(self.work, "cores")
        os.makedirs(self.cores)
        self.host = Host(self)
        self.nodes, self.owners = [], []

    def set_up(self):
        self.host.make("init", "--no-holder")
        self.host.start()
        for number in range(OWNERS + HOLDERS):
            is_owner = number < OWNERS
            settings = {"QULOUD_HOLDER_CAPACITY": "24 MiB" if number == OWNERS + HOLDERS - 1 else "20 GiB"}
            settings["QULOUD_LINKS_ENABLED"] = "false" if number in RELAYED else "true"
            node = Node(self, f"{'owner' if is_owner else 'holder'}{number}", is_owner, settings)
            self.host.admit(node)
            node.start()
            self.nodes.append(node)
            if is_owner:
                self.owners.append(Owner(self, node, self.options.seed * 100 + number))

    def await_links(self):
        """The run must not pass on the relay alone, and links must come back after all the trouble."""
        names = {node.name for number, node in enumerate(self.nodes) if number not in RELAYED}
        for owner in self.owners:
            if owner.node.name in names:
                owner.until("has all its links", lambda: owner.node.linked() >= names - {owner.node.name})

    # MARK: Trouble

    def trouble(self):
        kinds = [(self.kill_broker, 2), (self.stop_broker, 2), (self.stop_daemon, 4), (self.kill_daemon, 4),
                 (self.restart_daemon, 2), (self.damage, 1)]
        while not self.over.wait(self.random.uniform(0, 4 * self.options.pace)):
            self.random.choices([kind for kind, _ in kinds], [weight for _, weight in kinds])[0]()

    def kill_broker(self):
        """The server alone, which its host starts again, or the host with it."""
        with self.host.lock:
            if self.random.random() < 0.5 and (server := self.host.server()):
                self.report.count("broker", "killed")
                os.kill(server, signal.SIGKILL)
                return
            self.report.count("broker", "killed with its host")
            self.host.end(signal.SIGKILL)
            self.over.wait(self.random.choice([0, 1, 5, 20]))
            self.host.start()

    def stop_broker(self):
        if server := self.host.server():
            self.report.count("broker", "stopped for seconds")
            # It may have been dying, and its host replaces one that hangs.
            with contextlib.suppress(ProcessLookupError):
                os.kill(server, signal.SIGSTOP)
                self.over.wait(self.random.uniform(1, 12))
                os.kill(server, signal.SIGCONT)

    def stop_daemon(self):
        node = self.random.choice(self.nodes)
        with node.lock:
            self.report.count("daemon", "stopped for seconds")
            node.daemon.signal(signal.SIGSTOP)
            self.over.wait(self.random.uniform(1, 15))
            node.daemon.signal(signal.SIGCONT)

    def kill_daemon(self):
        node = self.random.choice(self.nodes)
        with node.lock:
            if node.daemon.popen.poll() is None:
                self.report.count("daemon", "killed")
                node.end(signal.SIGKILL)
                self.over.wait(self.random.choice([0, 0, 2, 10]))
                node.start()

    def restart_daemon(self):
        node = self.random.choice(self.nodes)
        with node.lock:
            if node.daemon.popen.poll() is None:
                self.report.count("daemon", "restarted")
                node.end(signal.SIGTERM)
                node.start()

    def damage(self):
        """At one holder, and nowhere else until owners have healed: two good copies are always left."""
        node = self.random.choice(self.nodes[OWNERS:])
        blobs = node.blobs()
        for path in self.random.sample(blobs, min(4, len(blobs))):
            self.harm(path)
        for owner in self.owners:
            for _ in range(20):
                if self.over.is_set():
                    return
                # Found, replaced, and none left.
                if owner.audit("--all")[0] == 0:
                    break
                owner.heal()

    def harm(self, path):
        try:
            if self.random.random() < 0.5:
                os.unlink(path)
            else:
                with open(path, "r+b") as file:
                    file.seek(self.random.randrange(os.path.getsize(path)))
                    byte = file.read(1)
                    file.seek(-1, os.SEEK_CUR)
                    file.write(bytes([byte[0] ^ 1]))
            self.report.count("blobs harmed")
        except FileNotFoundError:
            pass  # Its holder let go of it just now.

    # MARK: The story

    def watch(self):
        """Tells what goes on, and finds who died."""
        told = time.monotonic()
        while not self.over.wait(1):
            for node in [*self.nodes, self.host]:
                if node.lock.acquire(blocking=False):
                    node.lock.release()
                    node.look_after()
            if time.monotonic() - told >= self.options.every:
                told = time.monotonic()
                self.report.say(self.report.line())

    def run(self):
        report, options = self.report, self.options
        report.say(f"seed {options.seed}, {options.hours} h, {options.binary}, {options.server}, in {self.work}")
        with open("/proc/sys/kernel/core_pattern", encoding="ascii") as file:
            pattern = file.read().strip()
        if pattern[0] in "|/" or resource.getrlimit(resource.RLIMIT_CORE)[1] == 0:
            report.say(f"note: core files go elsewhere or nowhere ({pattern}); there will be no backtraces")
        self.set_up()
        self.await_links()
        report.say(f"{len(self.nodes)} daemons serve, {OWNERS} of them are owners")
        works = [self.guarded(self.trouble), self.guarded(self.watch)] + [self.guarded(o.work) for o in self.owners]
        threads = [threading.Thread(target=work) for work in works]
        for thread in threads:
            thread.start()
        self.over.wait(options.hours * 3600)
        self.over.set()
        for thread in threads:
            thread.join()
        report.say("trouble is over")
        for node in self.nodes:
            node.look_after()
        for owner in self.owners:
            if not self.aborted:
                self.guarded(owner.settle)()
        if not self.aborted:
            self.await_links()
        for node in [*self.nodes, self.host]:
            node.look_after()
            with node.lock:
                node.end(signal.SIGTERM)

    def guarded(self, work):
        def run():
            try:
                work()
            except Exception:
                self.report.fail(f"the soak itself failed\n{traceback.format_exc()}")
                self.over.set()
        return run

    def stop(self, *_):
        # The first asks for the end, the second for no more than that.
        self.aborted = self.over.is_set()
        self.over.set()

    def finish(self):
        report = self.report
        if self.aborted:
            report.fail("it was stopped before the end was checked")
        report.say("counts:\n" + report.table())
        report.say("nothing died, every restore was exact, everything is protected and proved" if not report.wrong
                   else f"{len(report.wrong)} wrong:\n" + "\n".join(report.wrong))
        if report.wrong:
            report.say(f"kept: {self.work}")
        else:
            shutil.rmtree(self.work, ignore_errors=True)
        return 1 if report.wrong else 0


def main():
    parser = argparse.ArgumentParser(usage="scripts/force soak [options]")
    parser.add_argument("--binary", required=True)
    parser.add_argument("--server", required=True)
    parser.add_argument("--shim", required=True)
    parser.add_argument("--output", required=True)
    parser.add_argument("--hours", type=float, default=1)
    parser.add_argument("--pace", type=float, default=3)
    parser.add_argument("--every", type=float, default=180)
    parser.add_argument("--megabytes", type=int, default=2000)
    parser.add_argument("--seed", type=int, default=random.SystemRandom().randrange(1, 1_000_000))
    options = parser.parse_args()
    options.binary, options.server = os.path.abspath(options.binary), os.path.abspath(options.server)
    with open(options.output, "w", encoding="utf-8") as output:
        soak = Soak(options, output)
        signal.signal(signal.SIGTERM, soak.stop)
        signal.signal(signal.SIGINT, soak.stop)
        soak.guarded(soak.run)()
        return soak.finish()


if __name__ == "__main__":
    sys.exit(main())
