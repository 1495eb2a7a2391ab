"""Puts a probe in the place of a running node's nats-server, and checks what it reaches."""

import re
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "scripts/lib/package"))
from machine import run
from web_client import eventually, expect


def results(text):
    return dict(re.findall(r"^probe: (\S+) (\w+)$", text, re.MULTILINE))


def check(does, root, server, data="/var/lib/quloud", reaches=()):
    """`does` runs a line as root on the machine whose files are in the folder `root`."""
    run("gcc", "-static", f'-DDATA="{data}"', "-o", root / "probe", Path(__file__).with_name("probe.c"))
    does(f"""set -e
        mkdir -p /home/probed && chmod 755 /home /home/probed /probe && cd /home/probed
        touch private public && chmod 600 private && chmod 644 public && chown "$(stat -c %u {data})" private public""")
    free = results(does("/probe || true"))
    expect(set(free.values()) == {"reached"}, "outside the sandbox, the probe reaches everything", free)
    does(f"mv {server} {server}.real && cp /probe {server} && chmod 755 {server} && kill -9 $(cat {data}/broker/broker.pid)")
    try:
        eventually("the probe has run", lambda: "probe: done" in does(f"cat {data}/broker/broker.log"))
    finally:
        does(f"mv {server}.real {server}")
    confined = results(does(f"cat {data}/broker/broker.log"))
    reached = {name for name in free if confined[name] != "denied"}
    expect(reached == set(reaches), f"as the broker, it reaches {', '.join(reaches) or 'nothing'}", confined)
