"""Unpacks an official nats-server release for the package: FOLDER gets the files nats-server and version.

nats-server.sha256 selects the release and pins its checksums. To change the release, replace those lines with the ones
from its SHA256SUMS. If no archive is available, FOLDER stays empty. An archive that fails a check is an error.
"""

import argparse
import hashlib
import http.client
import io
import re
import sys
import tarfile
import urllib.request
import zlib
from pathlib import Path

RELEASES = "https://github.com/nats-io/nats-server/releases/download"
ARCHIVE = re.compile(r"nats-server-v(\d+\.\d+\.\d+)-linux-(\w+)\.tar\.gz")
# `quloud doctor` warns about anything older.
OLDEST = (2, 14, 3)
ELF_MACHINES = {"amd64": 62, "arm64": 183}
SIZE_MAX = 128 << 20


class Unavailable(Exception):
    """There is no archive to check."""


class Rejected(Exception):
    """There is an archive or a list of checksums, and it cannot be trusted."""


def checksums(text: bytes) -> list[tuple[str, str]]:
    """The names and digests in the output of sha256sum."""
    lines = re.findall(r"^([0-9a-fA-F]{64}) [ *](\S+)\s*$", text.decode(errors="replace"), re.MULTILINE)
    return [(name, digest.lower()) for digest, name in lines]


def published(sums: bytes, name: str, pins: dict[str, str]) -> str:
    digests = {digest for listed, digest in checksums(sums) if listed == name}
    if len(digests) != 1:
        raise Rejected(f"SHA256SUMS has {'conflicting entries' if digests else 'no entry'} for {name}")
    digest = digests.pop()
    if pins.get(name, digest) != digest:
        raise Rejected(f"SHA256SUMS lists {digest} for {name}, but the pinned checksum is {pins[name]}")
    return digest


def verified(archive: bytes, expected: str, source: str | Path) -> bytes:
    if (actual := hashlib.sha256(archive).hexdigest()) != expected:
        raise Rejected(f"wrong checksum: {source} has {actual}, expected {expected}")
    return archive


def download(url: str) -> bytes:
    try:
        with urllib.request.urlopen(url, timeout=60) as response:
            # Anything longer is cut off, and fails its checksum.
            return bytes(response.read(SIZE_MAX))
    except (OSError, http.client.HTTPException) as error:
        raise Unavailable(f"cannot download {url}: {error}") from error
    except ValueError as error:
        raise Rejected(f"{url} is not a URL") from error


def local_archive(path: Path, architecture: str, pins: dict[str, str]) -> tuple[str, bytes]:
    match = ARCHIVE.fullmatch(path.name)
    if not match or match[2] != architecture:
        raise Rejected(f"expected a file named nats-server-vX.Y.Z-linux-{architecture}.tar.gz, not {path.name}")
    if tuple(map(int, match[1].split("."))) < OLDEST:
        raise Rejected(f"{match[1]} is too old; use {'.'.join(map(str, OLDEST))} or later")
    sums = path.with_name("SHA256SUMS")
    if not sums.is_file():
        raise Rejected(f"{sums} is missing; download it from the same release")
    return match[1], verified(path.read_bytes(), published(sums.read_bytes(), path.name, pins), path)


def pinned_archive(url: str | None, cache: Path, architecture: str, pins: dict[str, str]) -> tuple[str, bytes]:
    matches = [match for name in pins if (match := ARCHIVE.fullmatch(name)) and match[2] == architecture]
    if not matches:
        raise Unavailable(f"no release is pinned for {architecture}")
    name, version = matches[0][0], matches[0][1]
    cached = cache / name
    if cached.exists():
        return version, verified(cached.read_bytes(), pins[name], cached)
    if url is None:
        raise Unavailable(f"downloading is off, and {cached} does not exist")
    release = f"{url.rstrip('/')}/v{version}"
    expected = published(download(f"{release}/SHA256SUMS"), name, pins)
    archive = verified(download(f"{release}/{name}"), expected, f"{release}/{name}")
    cache.mkdir(parents=True, exist_ok=True)
    partial = cached.with_suffix(".partial")
    partial.write_bytes(archive)
    partial.replace(cached)
    return version, archive


def read_member(archive: bytes, name: str) -> bytes:
    """Reads into memory, so that no name or link in the archive decides where anything is written."""
    try:
        with tarfile.open(fileobj=io.BytesIO(archive), mode="r:gz") as tar:
            members = [member for member in tar if member.name == name]
            is_usable = len(members) == 1 and members[0].isreg() and members[0].size <= SIZE_MAX
            if is_usable and (file := tar.extractfile(members[0])):
                return file.read()
    except (tarfile.TarError, EOFError, OSError, zlib.error) as error:
        raise Rejected(f"the archive is not a valid .tar.gz file: {error}") from error
    raise Rejected(f"the archive must contain exactly one regular file {name}")


def unpack(archive: bytes, version: str, architecture: str, folder: Path) -> None:
    top = f"nats-server-v{version}-linux-{architecture}"
    program = read_member(archive, f"{top}/nats-server")
    if program[:4] != b"\x7fELF" or int.from_bytes(program[18:20], "little") != ELF_MACHINES.get(architecture):
        raise Rejected(f"the archive's nats-server is not a Linux program for {architecture}")
    if not re.search(rb"Apache License\s+Version 2\.0", read_member(archive, f"{top}/LICENSE")):
        raise Rejected("the archive's license is not Apache-2.0, which the package's copyright file states")
    (folder / "nats-server").write_bytes(program)
    (folder / "nats-server").chmod(0o755)
    (folder / "version").write_text(f"{version}\n")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--architecture", required=True, help="as dpkg names it")
    parser.add_argument("--cache", type=Path, required=True, help="the folder that keeps downloads")
    parser.add_argument("--archive", type=Path, help="a release archive, with SHA256SUMS in the same folder")
    parser.add_argument("--url", default=RELEASES, help="the address above vX.Y.Z/SHA256SUMS")
    parser.add_argument("--no-download", action="store_true")
    parser.add_argument("--pins", type=Path, default=Path(__file__).with_name("nats-server.sha256"))
    options = parser.parse_args()
    try:
        options.folder.mkdir(parents=True, exist_ok=True)
        for name in "nats-server", "version", "copyright", "nats-server.control":
            (options.folder / name).unlink(missing_ok=True)
        pins = dict(checksums(options.pins.read_bytes()))
        if options.archive:
            version, archive = local_archive(options.archive, options.architecture, pins)
        else:
            url = None if options.no_download else options.url
            version, archive = pinned_archive(url, options.cache, options.architecture, pins)
        unpack(archive, version, options.architecture, options.folder)
    except Unavailable as reason:
        print(f"The official nats-server is not available: {reason}", file=sys.stderr)
        return 0
    except (Rejected, OSError) as reason:
        print(f"error: cannot bundle nats-server: {reason}", file=sys.stderr)
        return 1
    print(f"Bundling nats-server {version}; its checksum is correct.")
    return 0


if __name__ == "__main__":
    sys.exit(main())
