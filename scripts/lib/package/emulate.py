"""Runs a command for which arm64 programs start under qemu, without changing the machine.

Usage: emulate.py QEMU COMMAND...

QEMU is a static qemu-aarch64. From Linux 6.7 on, a user namespace has binary formats of its own; this one maps every
user to itself. Earlier kernels need the package qemu-user-static, which registers the format for the whole machine.
"""

import ctypes
import os
import subprocess
import sys
import tempfile
from pathlib import Path

CLONE_NEWNS, CLONE_NEWUSER = 0x20000, 0x10000000
MAGIC = r"\x7fELF\x02\x01\x01\x00\x00\x00\x00\x00\x00\x00\x00\x00\x02\x00\xb7\x00"
MASK = r"\xff\xff\xff\xff\xff\xff\xff\x00\xff\xff\xff\xff\xff\xff\xff\xff\xfe\xff\xff\xff"


def enter_user_namespace() -> None:
    """Only a process outside the namespace may write its maps."""
    parent, (waiting, ready) = os.getpid(), os.pipe()
    if (writer := os.fork()) == 0:
        os.close(ready)
        if os.read(waiting, 1):
            for name in "uid_map", "gid_map":
                Path(f"/proc/{parent}/{name}").write_text("0 0 4294967295")
        os._exit(0)
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWUSER | CLONE_NEWNS) != 0:
        raise OSError(ctypes.get_errno(), "cannot make a user namespace")
    os.write(ready, b"1")
    os.waitpid(writer, 0)


def main(qemu: str, *command: str) -> int:
    if Path("/proc/sys/fs/binfmt_misc/qemu-aarch64").exists():
        return subprocess.call(command)
    enter_user_namespace()
    with tempfile.TemporaryDirectory() as formats:
        if subprocess.call(["mount", "--make-private", "-t", "binfmt_misc", "none", formats]) != 0:
            sys.exit("error: cannot run arm64 programs here\nhint: apt-get install qemu-user-static")
        try:
            # F opens the emulator now, so that it need not be in the root folders where it is used.
            Path(formats, "register").write_text(f":qemu-aarch64:M::{MAGIC}:{MASK}:{qemu}:FP")
            return subprocess.call(command, env=os.environ | {"QEMU_CPU": "cortex-a72"})
        finally:
            subprocess.call(["umount", "--lazy", formats])


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) > 2 else __doc__)
