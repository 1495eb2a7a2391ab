"""Extracts the text of documents. Quloud runs it in the sandbox, because a document may come from anybody.

Usage: document_text.py FILE

FILE has, for each document, a line "SIZE EXTENSION" and its bytes. The output has a line "SIZE text" or "SIZE skipped",
and the text or the reason in UTF-8. It may end after any document; the caller then sends the others again.

Reruns of jobs depend on the exact text.
"""

import codecs
import datetime
import email
import email.errors
import email.header
import importlib
import io
import os
import posixpath
import re
import signal
import subprocess
import sys
import time
import zipfile
from collections.abc import Callable, Iterable, Iterator
from email.message import Message
from html.entities import html5
from typing import Any
from urllib.parse import unquote

# Debian's packages have no type annotations.
etree = importlib.import_module("lxml.etree")

TEXT_MAX = 16 << 20
UNPACKED_MAX = 256 << 20
NESTING_MAX = 8
SECONDS_MAX = 120


class Unreadable(Exception):
    """The reason for skipping a document."""


# Encodings

# Programs write these labels, and mean the supersets.
SUPERSETS = {
    "iso8859-1": "cp1252", "iso8859-9": "cp1254", "gb2312": "gb18030", "gbk": "gb18030", "shift_jis": "cp932",
    "euc_kr": "cp949", "big5": "cp950", "tis-620": "cp874",
}
ALIASES = {"windows-874": "cp874", "windows-31j": "cp932", "iso-8859-8-i": "iso8859-8"}
MARKS = {codecs.BOM_UTF8: "utf-8-sig", codecs.BOM_UTF16_LE: "utf-16", codecs.BOM_UTF16_BE: "utf-16"}
ISO_2022 = b"\x1b$"


def decoded_as(data: bytes, label: str) -> str | None:
    """None if the encoding is unknown, or does not fit."""
    try:
        name = codecs.lookup(ALIASES.get(label.lower(), label.lower().removeprefix("x-"))).name
        text = data.decode(SUPERSETS.get(name, name), "replace")
    except (LookupError, ValueError):
        return None
    # A few bad bytes do not change the encoding of the rest.
    beyond_ascii = len(text) - len(text.encode("ascii", "ignore"))
    return text if 10 * text.count("\ufffd") <= beyond_ascii else None


def likely_encodings(data: bytes, declared: str | None) -> Iterator[str]:
    yield from (name for mark, name in MARKS.items() if data.startswith(mark))
    # Declarations are often wrong, and other text is hardly ever valid UTF-8.
    if not data.isascii():
        yield "utf-8"
    if declared:
        yield declared
    if ISO_2022 not in data:
        yield "ascii"
    yield subprocess.run(["uchardet"], input=data, capture_output=True, check=False).stdout.decode().strip()
    yield "cp1252"


def decoded(data: bytes, declared: str | None = None) -> str:
    for label in likely_encodings(data, declared):
        if (text := decoded_as(data, label)) is not None:
            return text
    raise Unreadable("not text in a known encoding")


def plain(data: bytes) -> Iterator[str]:
    text = decoded(data)
    if 50 * len(re.findall(r"[\x00-\x08\x0e-\x19]", text)) > len(text):
        raise Unreadable("not text")
    yield text


# Markup


class Collector:
    """A target for lxml's parsers, which then build no tree. A row of a table becomes one line."""

    def __init__(self, lines: str, spaces: str, hidden: str) -> None:
        self.gaps = dict.fromkeys(lines.split(), "\n") | dict.fromkeys(spaces.split(), " ")
        self.hidden = set(hidden.split())
        self.text = io.StringIO()
        self.hidden_depth = 0
        self.cell_depth = 0

    def cross(self, tag: str, step: int) -> None:
        name = tag.rpartition("}")[2]
        if name in self.hidden:
            self.hidden_depth += step
        elif name in ("td", "th", "tc", "table-cell"):
            self.cell_depth += step
            self.text.write(" ")
        elif name in self.gaps:
            self.text.write(" " if self.cell_depth and name == "p" else self.gaps[name])
        elif name == "noBreakHyphen" and step > 0:
            self.data("-")

    def start(self, tag: str, _attributes: object) -> None:
        self.cross(tag, 1)

    def end(self, tag: str) -> None:
        self.cross(tag, -1)

    def data(self, text: str) -> None:
        if not self.hidden_depth:
            self.text.write(re.sub(r"\s+", " ", text))

    def close(self) -> str:
        return self.text.getvalue()


def html(data: bytes, declared: str | None = None) -> Iterator[str]:
    if not declared and (found := re.search(rb"""(?i)<[?a-z][^<>]*(?:charset|encoding)=["']?([\w-]+)""", data[:4096])):
        # A declaration that can be read as ASCII is not in UTF-16.
        declared = "utf-8" if found[1].lower().startswith(b"utf-16") else found[1].decode()
    collector = Collector(
        lines="address article aside blockquote br caption dd div dt figcaption footer h1 h2 h3 h4 h5 h6 header hr li "
        "main nav p pre section summary title tr",
        spaces="button img input label option",
        hidden="rp rt script style template",
    )
    # libxml2 knows only the entities of HTML 4, and stops at the first end of the page.
    text = re.sub(r"&(\w+;)", numeric_entity, decoded(data, declared).replace("\0", ""))
    text = re.sub(r"(?i)</(?:html|body)\s*>|<\?xml[^<>]*>", " ", text)
    parser = etree.HTMLParser(target=collector, encoding="utf-8", huge_tree=True)
    yield etree.fromstring(text.encode() + b"<p>", parser)


def numeric_entity(found: re.Match[str]) -> str:
    return "".join(f"&#{ord(character)};" for character in html5.get(found[1], "")) or found[0]


def xml(archive: zipfile.ZipFile, name: str, collector: Collector | None = None) -> Any:
    """The collector's text, or else the root."""
    content = archive.read(name)
    if b"<!ENTITY" in content:
        raise Unreadable("it defines XML entities")
    return etree.fromstring(content, etree.XMLParser(target=collector))


# Office documents and books


def unpacked(data: bytes) -> zipfile.ZipFile:
    if data.startswith(b"\xd0\xcf\x11\xe0"):
        raise Unreadable("it needs a password, or has the binary format of Office 97")
    archive = zipfile.ZipFile(io.BytesIO(data))
    # zipfile never returns more than a member declares.
    if sum(member.file_size for member in archive.infolist()) > UNPACKED_MAX:
        raise Unreadable(f"it unpacks to more than {UNPACKED_MAX >> 20} MiB")
    return archive


def word_or_slides(data: bytes) -> Iterator[str]:
    archive = unpacked(data)
    for stem in ("word/document", "word/footnotes", "word/endnotes", "word/comments", "word/header", "word/footer",
                 "ppt/slides/slide", "ppt/notesSlides/notesSlide"):
        names = [name for name in archive.namelist() if re.fullmatch(stem + r"\d*\.xml", name)]
        for name in sorted(names, key=lambda name: (len(name), name)):
            hidden = "del moveFrom instrText Fallback rt positionH positionV sizeRelH sizeRelV tableStyleId timing"
            yield xml(archive, name, Collector(lines="p br cr tr", spaces="tab ptab", hidden=hidden))


def open_document(data: bytes) -> Iterator[str]:
    archive = unpacked(data)
    if b"encryption-data" in archive.read("META-INF/manifest.xml"):
        raise Unreadable("it needs a password")
    # Headers and footers are among the styles. Those of sheets and slides are placeholders.
    has_headers = archive.read("mimetype").endswith(b".text") and "styles.xml" in archive.namelist()
    for name in ["content.xml", "styles.xml"] if has_headers else ["content.xml"]:
        hidden = "automatic-styles styles tracked-changes binary-data note-citation ruby-text creator page-number"
        yield xml(archive, name, Collector(lines="p h line-break table-row", spaces="s tab annotation", hidden=hidden))


def cell_text(value: object, style: str) -> str:
    if isinstance(value, str):
        return re.sub(r"_x00[01][0-9A-F]_", " ", value)
    # Postcodes keep their leading zeros.
    if isinstance(value, int) and re.fullmatch("0+", style):
        return str(value).zfill(len(style))
    if isinstance(value, float):
        return f"{value:.15g}"
    return str(value).removesuffix(" 00:00:00") if isinstance(value, datetime.datetime) else str(value)


def number_format(cell: Any) -> str:
    try:
        return str(cell.number_format)
    except IndexError:  # Some programs name a style that they do not define.
        return ""


# openpyxl finds no sheets in Strict Open XML, and refuses an empty fill.
WORKBOOK_REPAIRS = {
    b"purl.oclc.org/ooxml/spreadsheetml": b"schemas.openxmlformats.org/spreadsheetml/2006",
    b"purl.oclc.org/ooxml/officeDocument": b"schemas.openxmlformats.org/officeDocument/2006",
    b"<fill/>": b"<fill><patternFill/></fill>",
    b"<fill />": b"<fill><patternFill/></fill>",
}


def repaired_workbook(data: bytes) -> io.BytesIO:
    archive = unpacked(data)
    heads = [archive.read(name) for name in ("xl/workbook.xml", "xl/styles.xml") if name in archive.namelist()]
    if not any(fault in head for fault in WORKBOOK_REPAIRS for head in heads):
        return io.BytesIO(data)
    repaired = io.BytesIO()
    with zipfile.ZipFile(repaired, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as target:
        for name in archive.namelist():
            content = archive.read(name)
            for fault, repair in WORKBOOK_REPAIRS.items():
                content = content.replace(fault, repair)
            target.writestr(name, content)
    return repaired


def workbook(data: bytes) -> Iterator[str]:
    book = importlib.import_module("openpyxl").load_workbook(repaired_workbook(data), read_only=True, data_only=True)
    for sheet in book.worksheets:
        yield sheet.title
        # Some programs declare a wrong range.
        sheet.reset_dimensions()
        for row in sheet.rows:
            yield " ".join(cell_text(cell.value, number_format(cell)) for cell in row if cell.value is not None)


def epub(data: bytes) -> Iterator[str]:
    archive = unpacked(data)
    path = xml(archive, "META-INF/container.xml").find(".//{*}rootfile").get("full-path")
    package = xml(archive, path)
    locked = set()
    if "META-INF/encryption.xml" in archive.namelist():
        references = xml(archive, "META-INF/encryption.xml").iter("{*}CipherReference")
        locked = {unquote(reference.get("URI")) for reference in references}
    yield from (element.text or "" for element in package.iter("{*}title", "{*}creator"))
    places = {item.get("id"): unquote(item.get("href")) for item in package.iter("{*}item")}
    for chapter in package.iter("{*}itemref"):
        name = posixpath.normpath(posixpath.join(posixpath.dirname(path), places[chapter.get("idref")]))
        if name in locked:
            raise Unreadable("it has copy protection")
        yield from html(archive.read(name)) if name in archive.namelist() else [f"[not searched: {name} is missing]"]


def pdf(data: bytes) -> Iterator[str]:
    if not os.path.exists("/usr/bin/pdftotext"):
        raise Unreadable("PDFs need the package poppler-utils")
    command = ["pdftotext", "-q", "-enc", "UTF-8", "-nopgbrk", "-", "-"]
    yield subprocess.run(command, input=data, capture_output=True, check=True).stdout.decode(errors="replace")


# Mail


def header_text(value: str | email.header.Header) -> str:
    try:
        parts = email.header.decode_header(value)
        return " ".join("".join(part if isinstance(part, str) else decoded(part, label) for part, label in parts).split())
    except (email.errors.HeaderParseError, Unreadable):
        return str(value)


def attachment_name(message: Message) -> str:
    """The library replaces unencoded bytes in a name, so they are decoded first."""
    headers = Message()
    for key in "Content-Disposition", "Content-Type":
        if value := message.get(key):
            headers[key] = value if isinstance(value, str) else header_text(value)
    return header_text(headers.get_filename(""))


def alternatives(texts: list[str]) -> Iterator[str]:
    """The longest, and the lines of the others that add a word: any of them may have an attachment, or be a stub."""
    known: set[str] = set()
    for text in sorted(texts, key=len, reverse=True):
        yield from (line for line in text.splitlines() if not known or not known.issuperset(re.findall(r"\w+", line)))
        known.update(re.findall(r"\w+", text))


def message_text(message: Message, depth: int) -> Iterator[str]:
    if depth > NESTING_MAX:
        raise Unreadable(f"it is nested more than {NESTING_MAX} deep")
    for name in "From", "To", "Cc", "Date", "Subject":
        yield from (f"{name}: {header_text(value)}" for value in message.get_all(name, []))
    name = attachment_name(message)
    if name:
        yield f"Attachment: {name}"
    # One bad attachment must not hide a whole mailbox.
    try:
        yield joined(body_text(message, name.rpartition(".")[2].lower(), depth))
    except TooLong:
        raise
    except Exception as error:  # noqa: BLE001 - parsers raise all kinds
        yield f"[not searched: {reason_for(error)}]"


def body_text(message: Message, ending: str, depth: int) -> Iterator[str]:
    kind = message.get_content_type()
    content: Any = message.get_payload() if message.is_multipart() else message.get_payload(decode=True)
    if message.is_multipart():
        texts = [joined(message_text(part, depth + 1)) for part in content]
        yield from alternatives(texts) if kind == "multipart/alternative" else texts
    elif kind == "text/html":
        yield from html(content, message.get_content_charset())
    elif ending in READERS:
        yield from READERS[ending](content)
    elif kind == "application/pdf":
        yield from pdf(content)
    elif ending == "eml":
        yield from message_text(email.message_from_bytes(content), depth + 1)
    elif kind.startswith(("text/", "multipart/")) or ending in ("txt", "csv", "md"):
        yield decoded(content, message.get_content_charset())
    else:
        raise Unreadable(kind)


# Some programs do not escape "From " in a body, so a mail's headers must follow.
SEPARATOR = re.compile(
    rb"(?m)^From .*\n(?=[!-9;-~]+:)(?=(?:[^\r\n].*\n){0,200}?(?i:from|date|received|message-id|subject):)")


def mail(data: bytes) -> Iterator[str]:
    """One message, or an mbox."""
    if data.startswith(tuple(MARKS)):
        data = decoded(data).encode()
    data = data.lstrip() if b"\n" in data else data.lstrip().replace(b"\r", b"\n")
    messages = SEPARATOR.split(data) if data.startswith(b"From ") else [data]
    for message in messages:
        yield from message_text(email.message_from_bytes(message), 0)


READERS: dict[str, Callable[[bytes], Iterator[str]]] = {
    "docx": word_or_slides, "pptx": word_or_slides, "xlsx": workbook, "epub": epub, "pdf": pdf,
    **dict.fromkeys(["odt", "ods", "odp"], open_document), **dict.fromkeys(["html", "htm", "xhtml"], html),
}


# Running


class TooLong(Unreadable):
    """Ends the whole document, also from within an attachment."""


def joined(parts: Iterable[str]) -> str:
    text, size = io.StringIO(), 0
    for part in parts:
        # A soft hyphen would split a word in the index.
        lines = (" ".join(line.split()) for line in re.sub("[\0\xad]", "", part).splitlines())
        tidy = "".join(f"{line}\n" for line in lines if line)
        size += len(tidy.encode(errors="replace"))
        if size > TEXT_MAX:
            raise TooLong(f"it has more than {TEXT_MAX >> 20} MiB of text")
        text.write(tidy)
    return text.getvalue()


def reason_for(error: Exception) -> str:
    if isinstance(error, Unreadable):
        return str(error)
    known = {MemoryError: "it needs too much memory", RecursionError: "it is nested too deeply"}
    return known.get(type(error), "it is damaged, or not what its name says")


def frame(verdict: str, text: str) -> bytes:
    content = text.encode(errors="replace")
    return f"{len(content)} {verdict}\n".encode() + content


def converted(data: bytes, ending: str) -> bytes:
    try:
        return frame("text", joined((READERS | {"eml": mail, "mbox": mail, "txt": plain})[ending](data)))
    except Exception as error:  # noqa: BLE001 - parsers raise all kinds
        return frame("skipped", reason_for(error))


def converted_in_child(data: bytes, ending: str) -> bytes:
    """A crash or a hang then costs one document."""
    reading, writing = os.pipe()
    if (child := os.fork()) == 0:
        signal.alarm(SECONDS_MAX)
        with open(writing, "wb") as sink:
            sink.write(converted(data, ending))
        os._exit(0)
    os.close(writing)
    with open(reading, "rb") as source:
        result = source.read()
    status = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
    if status == -signal.SIGALRM:
        return frame("skipped", f"reading it takes more than {SECONDS_MAX} s")
    return result if status == 0 else frame("skipped", "it crashes the converter")


def main(path: str) -> None:
    written, end = 0, time.monotonic() + SECONDS_MAX
    with open(path, "rb") as batch:
        while written < TEXT_MAX // 4 and time.monotonic() < end and (line := batch.readline()):
            size, ending = line.decode().split()
            written += sys.stdout.buffer.write(converted_in_child(batch.read(int(size)), ending))
            sys.stdout.flush()


if __name__ == "__main__":
    main(sys.argv[1])
