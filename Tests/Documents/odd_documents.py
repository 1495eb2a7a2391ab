"""Writes documents with the quirks of various programs into a folder. Each contains the word "needle" once."""

import os
import re
import sys
import zipfile
from pathlib import Path

SAMPLES = Path(__file__).resolve().parent / "samples"
HEAD = "From: ada@example.org\nMIME-Version: 1.0\n"
PLAIN, HTML = "Content-Type: text/plain\n\n", "Content-Type: text/html\n\n"
STUB = PLAIN + "View this mail in your browser at https://shop.example/orders/1234567890"


def multipart(kind, *parts):
    body = "".join(f"--{kind}\n{part}\n" for part in parts)
    return f"Content-Type: multipart/{kind}; boundary={kind}\n\n{body}--{kind}--\n"


def edit(sample, name, replacements, without="^$"):
    with zipfile.ZipFile(SAMPLES / sample) as source, zipfile.ZipFile(name, "w") as target:
        for member in source.namelist():
            content = source.read(member)
            for old, new in replacements.items():
                content = re.sub(old, new, content)
            if not re.search(without, member):
                target.writestr(member, content)


os.chdir(sys.argv[1])
for file, text in {
    "stub.eml": HEAD + multipart("alternative", STUB, HTML + "needle"),
    "twice.eml": HEAD + multipart("alternative", PLAIN + "a\nneedle", HTML + "a <b>needle</b>"),
    "branch.eml": HEAD + multipart("alternative", STUB, multipart("mixed", HTML + "order", PLAIN + "needle")),
    "smile.eml": HEAD + multipart("alternative", PLAIN + "needle\n:-)", HTML + "<p>needle</p><p>:-)</p>"),
    "name.eml": HEAD + multipart("mixed", 'Content-Type: image/png; name="Kündigung needle.png"\n\nx'),
    "unescaped.mbox": f"From - Mon\n{HEAD}\nHello\n\nFrom Monday on\nNote: needle\n\nFrom - Tue\n{HEAD}\nBye\n",
    "declared.html": '<meta charset="utf-16"><p>needle here</p>\n',
}.items():
    Path(file).write_bytes(text.encode())
edit("prices.xlsx", "fill.xlsx", {b"Dishwasher": b"needle", b"<fill>.*?</fill>": b"<fill/>"})
edit("prices.xlsx", "strict.xlsx", {
    b"Dishwasher": b"needle",
    b"schemas.openxmlformats.org/(spreadsheetml|officeDocument)/2006": rb"purl.oclc.org/ooxml/\1"})
edit("alps.epub", "missing.epub", {b"glacier": b"needle"}, without="title_page")
