"""Makes the self-contained archive and the container image from a program and the libraries of this system.

Usage: bundle.py PROGRAM VERSION NATS-FOLDER OUTPUT KIND...

KIND is archive, image, or root for the image's files in OUTPUT/root. SOURCE_DATE_EPOCH must be set.
"""

import gzip
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import manual_html
import oci
from sbom import package_of

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
MACHINES = {"amd64": "x86_64", "arm64": "aarch64"}
INSTALLED = "/opt/quloud"
UNITS = {
    "quloud.service": "quloud.service",
    **{name: f"quloud.{name}" for name in ("quloud-broker.socket", "quloud-broker@.service", "quloud-bucket.service",
                                           "quloud-mail.path", "quloud-mail.service", "quloud-helper.socket",
                                           "quloud-helper@.service", "quloud-notice.service",
                                           "quloud-sandbox.socket", "quloud-sandbox@.service",
                                           "quloud-rclone.socket", "quloud-rclone@.service",
                                           "quloud-eject@.path", "quloud-eject@.service")},
}
# What the libraries look for, and a rescue system lacks.
DATA = {"zoneinfo": "/usr/share/zoneinfo", "locale/C.utf8": "/usr/lib/locale/C.utf8"}
AUTHORITIES = Path("/usr/share/ca-certificates/mozilla")


def output(*command: str | Path) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def write(path: Path, text: str, mode: int = 0o644) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(mode)


def relocated(name: str) -> str:
    """A file of the Debian package, with the paths of an installed archive."""
    text = (HERE / "debian" / name).read_text()
    for old, new in (("/usr/bin/quloud-bucket", "/helpers/quloud-bucket"), ("/usr/bin/quloud", "/quloud"),
                     ("/usr/lib/quloud", "/helpers"), ("/usr/share/doc/quloud", "/share")):
        text = text.replace(old, INSTALLED + new)
    return text.replace("BindReadOnlyPaths=/usr/bin", f"BindReadOnlyPaths={INSTALLED} /usr/bin")


class Bundle:
    def __init__(self, program: Path, version: str, nats: Path, parent: Path) -> None:
        self.program, self.version, self.nats = program, version, nats
        self.architecture = output("dpkg", "--print-architecture").strip()
        self.folder = parent / f"quloud-{version}-linux-{self.architecture}"
        self.packages = {"tzdata", "ca-certificates", "libc-bin"}
        self.add_programs()
        self.add_data()
        self.add_services()
        self.add_documents()
        self.describe()

    def add_programs(self) -> None:
        lib = self.folder / "lib"
        lib.mkdir(parents=True)
        listing = output("ldd", self.program)
        libraries = dict(re.findall(r"(\S+) => (/\S+)", listing))
        loader = re.findall(r"^\s*(/\S+) \(", listing, re.MULTILINE)[0]
        # glibc loads this one by itself, for the user names of some NAS systems.
        libraries["libnss_compat.so.2"] = str(Path(libraries["libc.so.6"]).with_name("libnss_compat.so.2"))
        # The process takes the loader's name.
        for name, source in {**libraries, "quloud": loader}.items():
            shutil.copyfile(source, lib / name)
            self.packages |= {package for package in [package_of(source)] if package}
        shutil.copyfile(self.program, lib / "quloud.elf")
        shutil.copyfile(self.nats / "nats-server", lib / "nats-server")
        for name in "quloud", "nats-server":
            (lib / name).chmod(0o755)
        if "INTERP" in output("objdump", "-p", lib / "nats-server"):
            write(lib / "nats-server.dynamic", "nats-server is started through the loader in this folder.\n")
        for name in "quloud", "install":
            text = (HERE / "archive" / name).read_text().replace("@MACHINE@", MACHINES[self.architecture])
            write(self.folder / name, text.replace("@VERSION@", self.version), 0o755)

    def add_data(self) -> None:
        share = self.folder / "share"
        for name, source in DATA.items():
            shutil.copytree(source, share / name, symlinks=True, ignore=shutil.ignore_patterns("localtime", "right", "posix"))
        # Debian 13 leaves out old names, such as Asia/Calcutta, which NAS systems still use.
        zones = share / "zoneinfo"
        for target, name in re.findall(r"^L (\S+) (\S+)$", (zones / "tzdata.zi").read_text(), re.MULTILINE):
            if not (zones / name).exists():
                (zones / name).parent.mkdir(exist_ok=True)
                (zones / name).symlink_to(os.path.relpath(zones / target, (zones / name).parent))
        # Not the system's bundle, which may have authorities of the machine that builds.
        write(share / "ca-certificates.crt", "".join(path.read_text() for path in sorted(AUTHORITIES.glob("*.crt"))))

    def add_services(self) -> None:
        for name, source in UNITS.items():
            write(self.folder / "share/systemd" / name, relocated(source))
        for name in "sysusers", "tmpfiles":
            write(self.folder / f"share/{name}.conf", relocated(f"quloud.{name}"))
        write(self.folder / "share/modules.conf", relocated("modules/quloud.conf"))
        for name in "sendmail", "send-mails", "quloud-bucket":
            write(self.folder / "helpers" / name, relocated(name), 0o755)

    def add_documents(self) -> None:
        share = self.folder / "share"
        shutil.copytree(ROOT / "docs", share / "docs")
        manual_html.write(share / "manual")
        for name in "README.md", "CHANGELOG.md", "LICENSE", "node.example.toml":
            shutil.copyfile(ROOT / name, share / name)
        for page in json.loads(output(self.program, "help", "--json"))["manuals"]:
            write(share / "man" / page, output(self.program, "help", "--man", page))
        for shell in "bash", "zsh", "fish":
            write(share / f"completions/quloud.{shell}", output(self.program, "completions", shell))

    def describe(self) -> None:
        """Writes the licenses and the SBOM for what is in the folder now."""
        licenses = self.folder / "share/licenses"
        shutil.copytree("/usr/share/common-licenses", licenses / "common", dirs_exist_ok=True)
        write(licenses / "quloud", (HERE / "debian/copyright").read_text() + (HERE / "nats-server.copyright").read_text())
        for name in (package.partition(":")[0] for package in self.packages):
            shutil.copyfile(f"/usr/share/doc/{name}/copyright", licenses / name)
        sbom = output(sys.executable, "-B", HERE / "sbom.py", self.program, self.version, self.nats, *sorted(self.packages))
        write(self.folder / "share/sbom.cdx.json", sbom)

    def make_archive(self, destination: Path) -> Path:
        archive = destination / f"{self.folder.name}.tar.gz"
        with archive.open("wb") as file, gzip.GzipFile("", "wb", 6, file, mtime=0) as packed:
            oci.pack(packed, self.folder, self.folder.name)
        shutil.copyfile(self.folder / "share/sbom.cdx.json", f"{archive}.cdx.json")
        return archive

    def make_root(self, root: Path) -> None:
        """The image's files. The bundle moves into them."""
        self.packages.add("busybox-static")
        self.describe()
        for name in "bin", "opt", "usr/local/bin", "usr/share", "etc/quloud", "var/lib/quloud", "srv/quloud-restored", "run", "tmp":
            (root / name).mkdir(parents=True)
        (root / "tmp").chmod(0o1777)
        self.folder = Path(shutil.move(self.folder, root / INSTALLED[1:]))
        shutil.copy("/bin/busybox", root / "bin/busybox")
        for name in set(output("/bin/busybox", "--list").split()) - {"busybox"}:
            (root / "bin" / name).symlink_to("busybox")
        (root / "usr/local/bin/quloud").symlink_to(f"{INSTALLED}/quloud")
        (root / "usr/share/zoneinfo").symlink_to(f"{INSTALLED}/share/zoneinfo")
        write(root / "entrypoint", (HERE / "image/entrypoint").read_text(), 0o755)
        write(root / "etc/passwd", "root:x:0:0::/root:/bin/sh\nquloud:x:999:999:Quloud node:/var/lib/quloud:/bin/false\n")
        write(root / "etc/group", "root:x:0:\nquloud:x:999:\n")
        write(root / "etc/quloud-image", f"{self.version}\n")

    def make_image(self, root: Path, destination: Path) -> Path:
        image = destination / f"quloud-{self.version}-image-{self.architecture}.tar"
        oci.write(image, root, (ROOT / "Dockerfile").read_text(), self.architecture, self.version)
        shutil.copyfile(self.folder / "share/sbom.cdx.json", f"{image}.cdx.json")
        # The same as in a checkout, but for the image that was loaded.
        write(destination / "compose.yaml", re.sub(r" +build:.*\n(?: {6}.*\n)*", "", (ROOT / "compose.yaml").read_text()))
        return image


def main(program: str, version: str, nats: str, folder: str, *kinds: str) -> None:
    os.umask(0o022)
    destination = Path(folder)
    with tempfile.TemporaryDirectory(prefix="quloud-bundle-") as work:
        bundle = Bundle(Path(program), version, Path(nats), Path(work))
        if "archive" in kinds:
            print(bundle.make_archive(destination))
        root = destination / "root" if "root" in kinds else Path(work, "root")
        if "image" in kinds or "root" in kinds:
            shutil.rmtree(root, ignore_errors=True)
            bundle.make_root(root)
        if "image" in kinds:
            print(bundle.make_image(root, destination))


if __name__ == "__main__":
    if len(sys.argv) < 6:
        sys.exit(__doc__)
    main(*sys.argv[1:])
