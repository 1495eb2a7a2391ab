"""Writes documents that are damaged or exceed a limit into a folder."""

import os
import sys
import zipfile
from pathlib import Path

SAMPLES = Path(__file__).resolve().parent / "samples"
FORWARD = "Subject: forwarded\nContent-Type: message/rfc822\n\n"


def docx(name, pieces):
    with (zipfile.ZipFile(name, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive,
          archive.open("word/document.xml", "w") as member):
        member.writelines(pieces)


os.chdir(sys.argv[1])
docx("bomb.docx", [b" " * (1 << 20)] * 257)
docx("entities.docx", [b'<!DOCTYPE p [<!ENTITY a "aa"><!ENTITY b "&a;&a;">]><p>&b;</p>'])
Path("cut.odt").write_bytes((SAMPLES / "minutes.odt").read_bytes()[:-100])
Path("locked.xlsx").write_bytes(b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1")
Path("long.html").write_text(f"<p>{'x' * 1024}" * (17 << 10))
Path("endless.eml").write_text(FORWARD * 5000)
Path("nested.eml").write_text(FORWARD * 12 + "\ninnermost")
