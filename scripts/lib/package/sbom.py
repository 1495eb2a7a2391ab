"""Lists what a program is made of, as CycloneDX 1.5 wants it: libraries that are linked into it, and those that it loads.

Usage: sbom.py PROGRAM VERSION NATS-FOLDER [PACKAGE...]

PACKAGE names the Debian packages from which an archive or an image has files. Without any, the libraries are the system's.
"""

import hashlib
import json
import os
import platform
import re
import subprocess
import sys
import uuid
from datetime import datetime, timezone
from pathlib import Path


def output(*command):
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


def debian(package, how):
    """A component from an installed Debian package."""
    name, version, source, architecture = output(
        "dpkg-query", "--show", "--showformat=${Package}\t${Version}\t${source:Package}\t${Architecture}", package).split("\t")
    purl = f"pkg:deb/debian/{name}@{version}?arch={architecture}&distro=debian-{platform.freedesktop_os_release()['VERSION_ID']}"
    return {
        "type": "library", "bom-ref": purl, "name": name, "version": version, "purl": purl,
        "properties": [{"name": "quloud:linked", "value": how}, {"name": "debian:source", "value": source}],
    }


def package_of(file):
    # Debian 12 knows files by the path before /lib became a link.
    path = os.path.realpath(file)
    for candidate in path, path.removeprefix("/usr"):
        if found := subprocess.run(["dpkg", "--search", candidate], capture_output=True, text=True).stdout:
            return found.splitlines()[-1].split(": ")[0]
    return None


def loaded(program):
    """Debian packages of the shared libraries that the program itself asks for."""
    needed = re.findall(r"NEEDED\s+(\S+)", output("objdump", "-p", program))
    paths = dict(re.findall(r"(\S+) => (\S+)", output("ldd", program)))
    # The loader has no path there, and comes with libc.
    return sorted({package_of(paths[name]) or sys.exit(f"sbom: no Debian package has {name}") for name in needed if name in paths})


def bundled(folder):
    """The nats-server in the folder."""
    version = (folder / "version").read_text().strip()
    purl = f"pkg:golang/github.com/nats-io/nats-server/v2@v{version}"
    properties = [{"name": "quloud:origin", "value": "the official release"}]
    if (folder / "nats-server.control").exists():
        fields = dict(re.findall(r"^([\w-]+): (.*)", (folder / "nats-server.control").read_text(), re.MULTILINE))
        purl = f"pkg:deb/debian/nats-server@{fields['Version']}?arch={fields['Architecture']}&distro=sid"
        properties = [{"name": "quloud:origin", "value": "Debian unstable"}]
        properties += [{"name": f"debian:{name.lower()}", "value": value} for name, value in fields.items() if "Built-Using" in name]
    return [{
        "properties": properties,
        "type": "application", "bom-ref": purl, "name": "nats-server", "version": version, "purl": purl,
        "licenses": [{"license": {"id": "Apache-2.0"}}],
        "hashes": [{"alg": "SHA-256", "content": hashlib.sha256((folder / "nats-server").read_bytes()).hexdigest()}],
    }]


def main(program, version, nats, *packages):
    # A cross-compiled program is packaged where there is no Swift.
    swift = os.environ.get("QULOUD_SWIFT_VERSION") or re.search(r"Swift version (\S+)", output("swift", "--version"))[1]
    runtime = [
        {"type": "library", "bom-ref": f"swift:{name}", "name": name, "version": swift,
         "licenses": [{"license": {"id": "Apache-2.0"}}], "properties": [{"name": "quloud:linked", "value": "static"}]}
        for name in ("swift-runtime", "swift-corelibs-libdispatch", "swift-foundation-essentials")
    ]
    components = runtime + [debian("libtomlplusplus-dev", "static")]
    components += [debian(name, "bundled") for name in packages] or [debian(name, "shared") for name in loaded(program)]
    components += bundled(Path(nats))
    epoch = int(os.environ["SOURCE_DATE_EPOCH"])
    made = {
        "bomFormat": "CycloneDX", "specVersion": "1.5", "version": 1,
        "metadata": {
            "timestamp": datetime.fromtimestamp(epoch, timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ"),
            "component": {"type": "application", "bom-ref": "quloud", "name": "quloud", "version": version,
                          "licenses": [{"license": {"id": "MPL-2.0"}}]},
        },
        "components": components,
        "dependencies": [{"ref": "quloud", "dependsOn": [component["bom-ref"] for component in components]}],
    }
    # Of its content, so that the same content has the same number.
    made["serialNumber"] = f"urn:uuid:{uuid.uuid5(uuid.NAMESPACE_URL, json.dumps(made, sort_keys=True))}"
    json.dump(made, sys.stdout, indent=1, sort_keys=True)
    print()


if __name__ == "__main__":
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    main(*sys.argv[1:])
