"""Writes a seed corpus and a dictionary for each fuzz target, from the project's fixtures, tests and parsers.

Usage, from the project's root: python3 tests/fuzz/seeds.py FOLDER
"""

import io
import json
import re
import sys
import zipfile
from pathlib import Path

MEDIA = Path("tests/fixtures/media")
SOURCES = {
    "webhooks": ["src/services/incoming_webhooks/*.rs"],
    "search": ["src/search/language.rs", "src/search/units.rs", "src/base/input/day.rs"],
    "pdf": ["src/media/text/pdf.rs", "src/media/text/font.rs", "src/media/text/cmap.rs"],
    "spreadsheets": ["src/base/input/table.rs", "src/base/input/workbook.rs", "src/base/input/shown.rs"],
    "frames": ["src/base/websocket_frame/tests.rs"],
    "calls": ["src/sfu/sdp.rs"],
    "container": ["src/archive/container/*.rs"],
    "mattermost": ["src/archive/reader/mattermost/*.rs", "src/archive/reader/tests/mattermost.rs"],
    "slack": ["src/archive/reader/slack/*.rs", "src/archive/reader/tests/slack.rs"],
}


def literals(source):
    """The string literals of Rust source."""
    for text in re.findall(r'"((?:[^"\\]|\\.)*)"', re.sub(r"^\s*//.*|'\\?\"'", "", source, flags=re.M), re.S):
        yield re.sub(r"\\\n\s*", "", text).replace('\\"', '"').replace("\\n", "\n").encode()


def json_bodies(source):
    """The arguments of `json!`, with variables replaced by a string."""
    for start in re.finditer(r"json!\((?=[{\[])", source):
        depth = 0
        for end in range(start.end(), len(source)):
            depth += (source[end] in "{[") - (source[end] in "}]")
            if depth == 0:
                break
        body = re.sub(r",(\s*[}\]])", r"\1", source[start.end() : end + 1])
        body = re.sub(r'": (?!true|false|null)[a-z_]+\b', '": "a"', body)
        yield (body if body[0] == "{" else '{"blocks":%s}' % body).encode()


def pdf_seeds(strings):
    yield from (path.read_bytes() for path in MEDIA.glob("*.pdf"))
    page = b"q 1 0 0 1 5 5 cm BT /F 12 Tf 2 Tc 10 20 Td (ab) Tj [<00010002> -300 (c)] TJ T* 1 2 (d) \" ET Q"
    fonts = [
        b"/Subtype/Type1/FirstChar 97/Widths[500 600]/Encoding<</Differences[97/uni4E2D/fi]>>/ToUnicode 6 0 R",
        b"/Subtype/Type0/Encoding/Identity-H/DescendantFonts[<</DW 900/W[1[500 600] 3 9 700]>>]/ToUnicode 6 0 R",
        b"/Subtype/Type0/Encoding 6 0 R/DescendantFonts[<<>>]/ToUnicode 6 0 R",
    ]
    yield from (b"|".join([page, font, cmap]) for font in fonts for cmap in strings if b"begin" in cmap)


def spreadsheet_seeds(strings):
    yield (MEDIA / "list.xlsx").read_bytes()
    styles = next(text for text in strings if text.startswith(b"<styleSheet")).replace(b" {MAIN}", b"")
    for rows in (text for text in strings if text.startswith(b"<row")):
        rows += b'<row><c t="s"><v>0</v></c></row>'
        yield b"<worksheet><sheetData>%s</sheetData></worksheet>|%s|<sst><si><t>a</t></si></sst>" % (rows, styles)


def frame_seeds(strings):
    for text in (text for text in strings if len(text) < 126):
        masked = bytes([0x80 | len(text), 0, 0, 0, 0]) + text
        yield b"\x02\x01" + masked + b"\x89" + masked + b"\x80" + masked + b"\x88\x82\0\0\0\0\x03\xe8"


def test_records(name):
    """The JSON objects in the tests of a reader."""
    for body in json_bodies(Path(f"src/archive/reader/tests/{name}.rs").read_text()):
        try:
            yield json.loads(body.replace(b"\\0", b"\\u0000"))
        except ValueError:
            continue


def mattermost_seeds(_):
    records = list(test_records("mattermost"))
    reply = {"user": "ann", "create_at": 10, "message": "@ann", "reactions": [{"user": "bob", "emoji_name": "+1"}]}
    post = {**reply, "team": "a", "channel": "town", "replies": [reply, reply], "attachments": [{"path": "a/b"}]}
    directory = [record for record in records if record.get("type") in record]
    yield "\n".join(map(json.dumps, directory)).encode()
    for record in records:
        yield "\n".join(map(json.dumps, [record, {"type": "post", "post": post | record}])).encode()


def slack_seeds(_):
    for record in test_records("slack"):
        messages = [{"ts": "1.000001", **record}, {"ts": "3.0", "thread_ts": "1.000001", "files": [{"id": "F1"}]}]
        files = [[{**record, "id": "C1"}], messages, [{"id": "U1", **record}], "", [{"id": "D1", "members": ["U1"]}], []]
        yield from ("\f".join(map(json.dumps, files[:count])).encode() for count in (2, 4, 6))


def container_seeds(_):
    exports = [
        {"导出/import.jsonl": '{"type":"version","version":1}', "导出/data/a": "a", "__MACOSX/._a": ""},
        {"channels.json": '[{"id":"C1"}]', "C1\\2016-02-07.json": '[{"ts":"1.0","text":"a"}]'},
    ]
    for files in exports:
        for method, zip64 in [(zipfile.ZIP_STORED, True), (zipfile.ZIP_DEFLATED, False)]:
            packed = io.BytesIO()
            with zipfile.ZipFile(packed, "w", method) as archive:
                for name, content in files.items():
                    with archive.open(name, "w", force_zip64=zip64) as entry:
                        entry.write(content.encode())
            yield packed.getvalue()


MORE_SEEDS = {
    "pdf": pdf_seeds,
    "spreadsheets": spreadsheet_seeds,
    "frames": frame_seeds,
    "container": container_seeds,
    "mattermost": mattermost_seeds,
    "slack": slack_seeds,
}

for target, patterns in SOURCES.items():
    source = "\n".join(path.read_text() for pattern in patterns for path in sorted(Path().glob(pattern)))
    strings = sorted(set(literals(source)))
    more = MORE_SEEDS.get(target, lambda _: [])
    corpus = Path(sys.argv[1], target, "corpus")
    corpus.mkdir(parents=True, exist_ok=True)
    for number, seed in enumerate([*strings, *json_bodies(source), *more(strings)]):
        (corpus / f"seed-{number}").write_bytes(seed)
    words = [text for text in strings if 0 < len(text) < 40] + [b"4294967295", b"18446744073709551615", b"FFFFFFFF"]
    lines = ('"%s"\n' % "".join(f"\\x{byte:02x}" for byte in word) for word in words)
    (corpus.parent / "dictionary").write_text("".join(lines))
