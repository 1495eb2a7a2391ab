"""The BFV engine as its callers see it: a process that takes frames. It shares no code with the engine."""

import os
import resource
import struct
import subprocess
from pathlib import Path

SCRIPT = Path(__file__).resolve().parents[2] / "Sources/Extensions/BFV/Assets/quloud_bfv.py"
# Only ends a hang.
PATIENCE = 600


def python():
    return Path(os.environ["QULOUD_TEST_BFV"], "bin/python")


def frame(fields):
    return struct.pack(">I", len(fields)) + b"".join(struct.pack(">I", len(field)) + field for field in fields)


def frames(data):
    result, offset = [], 0
    while offset < len(data):
        (count,) = struct.unpack_from(">I", data, offset)
        offset += 4
        result.append([])
        for _ in range(count):
            (size,) = struct.unpack_from(">I", data, offset)
            result[-1].append(data[offset + 4 : offset + 4 + size])
            offset += 4 + size
    assert offset == len(data), "the last frame is cut short"
    return result


def pack(values):
    return struct.pack(f">{len(values)}Q", *values)


def unpack(field):
    return list(struct.unpack(f">{len(field) // 8}Q", field))


def limit():
    resource.setrlimit(resource.RLIMIT_AS, (2 << 30, 2 << 30))
    resource.setrlimit(resource.RLIMIT_FSIZE, (64 << 20, 64 << 20))


def run(data, interpreter=None):
    """The answers of one process, started as the node starts it: script, input and output in memory files."""
    with (
        open(os.memfd_create("script"), "r+b") as script,
        open(os.memfd_create("input"), "r+b") as source,
        open(os.memfd_create("output"), "r+b") as sink,
    ):
        for file, content in (script, SCRIPT.read_bytes()), (source, data):
            file.write(content)
            file.seek(0)
        done = subprocess.run(
            [*(interpreter or [python()]), "-I", "-B", f"/proc/self/fd/{script.fileno()}"],
            stdin=source,
            stdout=sink,
            stderr=subprocess.PIPE,
            pass_fds=[script.fileno()],
            env={},
            preexec_fn=limit,
            timeout=PATIENCE,
            check=False,
        )
        assert (done.returncode, done.stderr) == (0, b""), f"status {done.returncode}: {done.stderr}"
        sink.seek(0)
        return frames(sink.read())


def answers(requests):
    result = run(b"".join(map(frame, requests)))
    assert len(result) == len(requests), f"{len(result)} answers to {len(requests)} requests"
    return result


def ask(*request):
    """The results of a request that must succeed."""
    ((status, *results),) = answers([request])
    assert status == b"ok", results
    return results
