"""Writes a seed corpus and a dictionary for each fuzz target, from the project's fixtures, tests and parsers.

Usage, from the project's root: python3 tests/fuzz/seeds.py FOLDER
"""

import re
import sys
from pathlib import Path

MEDIA = Path("tests/fixtures/media")
SOURCES = {
    "webhooks": ["src/services/incoming_webhooks/*.rs"],
    "search": ["src/search/language.rs", "src/search/units.rs", "src/base/input/day.rs"],
    "pdf": ["src/media/text/pdf.rs", "src/media/text/font.rs", "src/media/text/cmap.rs"],
    "spreadsheets": ["src/base/input/table.rs", "src/base/input/workbook.rs", "src/base/input/shown.rs"],
    "frames": ["src/base/websocket_frame/tests.rs"],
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


for target, patterns in SOURCES.items():
    source = "\n".join(path.read_text() for pattern in patterns for path in sorted(Path().glob(pattern)))
    strings = sorted(set(literals(source)))
    more = {"pdf": pdf_seeds, "spreadsheets": spreadsheet_seeds, "frames": frame_seeds}.get(target, lambda _: [])
    corpus = Path(sys.argv[1], target, "corpus")
    corpus.mkdir(parents=True, exist_ok=True)
    for number, seed in enumerate([*strings, *json_bodies(source), *more(strings)]):
        (corpus / f"seed-{number}").write_bytes(seed)
    words = [text for text in strings if 0 < len(text) < 40] + [b"4294967295", b"18446744073709551615", b"FFFFFFFF"]
    lines = ('"%s"\n' % "".join(f"\\x{byte:02x}" for byte in word) for word in words)
    (corpus.parent / "dictionary").write_text("".join(lines))
