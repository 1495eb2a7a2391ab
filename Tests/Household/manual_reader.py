"""Types the sections of the manual as they stand, and knows which sections no test reads."""

import re
from functools import partial

import manual
from network import ROOT
from story import expect

FOLLOWED = set()
# Sections that other stories read and run.
IN_OTHER_STORIES = {
    "databases": ["Restore a dump"],
    "disks-and-buckets": ["Add a disk", "Watch the space", "Make room", "Replace a disk",
                          "Add an SFTP server or a cloud drive"],
    "friends": ["Add a friend"],
    "getting-started": ["With commands", "Check the first backup"],
    "install": ["Open the web UI"],
    "recovery": ["From a disk or bucket", "From friends", "Other sources", "3. Restore your files",
                 "A disk under the old phrase", "Rehearse a recovery"],
    "security": ["Keep your friends' data"],
}
# Sections whose commands are only parsed, by DocumentedCommandsTests, and what they would need.
NOT_READ = {
    "an installer or a container engine; Tests/Package and the package rehearsal have their own lines": {
        "install": ["Debian", "Any other Linux", "Docker or Podman", "NAS systems"],
        "databases": ["Containers and virtual machines"]},
    "a database server or btrfs; the story sources has its own lines": {
        "databases": ["PostgreSQL and MariaDB", "btrfs"]},
    "a damaged disk; the story disk-damaged has its own lines": {"disks-and-buckets": ["When a store damages data"]},
    "a disk beside the friends; the story chosen has its own lines": {"backup": ["Choose where a set goes"]},
    "ZFS or LVM": {"databases": ["ZFS and LVM"]},
    "an S3 server; the bucket stories have their own lines": {
        "disks-and-buckets": ["Add a bucket", "Protect a store from ransomware", "Convert a bucket node"]},
    "eight holders; PiecesTests has its own lines": {"friends": ["Erasure coding"]},
}


def follows(page, heading):
    """Marks a method of a Reader as the test of one section. It gets the section's commands."""
    FOLLOWED.add((page, heading))

    def mark(method):
        method.section = f"docs/{page}.md", heading
        return method
    return mark


def shell_commands(page, heading):
    """Without the blocks that show a file or an output."""
    text = re.sub(r"^```(?!sh\n|\n)\w+\n.*?^```\n", "", manual.section(page, heading), flags=re.MULTILINE | re.DOTALL)
    return manual.lines_in_blocks(text)


def every_section_with_commands_is_run_or_listed():
    listed = FOLLOWED | {(page, heading) for table in (IN_OTHER_STORIES, *NOT_READ.values())
                         for page, headings in table.items() for heading in headings}
    found = set()
    # Larger networks is for administrators of those, and has stories of its own.
    for path in set(ROOT.glob("docs/*.md")) - {ROOT / "docs/larger-networks.md"}:
        prose = re.sub(r"^```.*?^```\n", "", path.read_text(), flags=re.MULTILINE | re.DOTALL)
        found |= {(path.stem, heading) for heading in re.findall(r"^#+ (.*)", prose, re.MULTILINE)
                  if shell_commands(f"docs/{path.name}", heading)}
    expect(found <= listed, f"a test follows these sections, or manual_reader.py lists them: {sorted(found - listed)}")
    expect(listed <= found, f"these sections still have commands: {sorted(listed - found)}")


class Reader:
    """Its tests are the methods that are marked with `follows`, in their order."""

    machine = None

    def tests(self):
        for name, method in vars(type(self)).items():
            if hasattr(method, "section"):
                test = partial(self._follow, method)
                test.__name__ = name
                yield test

    def _follow(self, method):
        lines = shell_commands(*method.section)
        expect(lines, f"{method.section} has commands")
        method(self, lines)

    def type(self, lines, meaning=None, machine=None, status=0):
        """Returns all that they print. `meaning` has what the page's examples stand for here."""
        shown = ""
        for line in lines:
            for example, real in (meaning or {}).items():
                line = line.replace(example, real)
            outcome = (machine or self.machine).sudo(line, status)
            shown += getattr(outcome, "text", "")
        return shown

    def snapshots(self, name=""):
        return self.machine.json(f"quloud snapshots {name}")

    def setting(self, key):
        return self.machine.json(f"quloud config get {key}")[0]["values"]

    def files(self, folder, *names):
        for name in names:
            self.machine.write(f"{folder}/{name}", f"{name}\n")
