"""Attachments and pictures."""

from __future__ import annotations

import hashlib
import struct
import zlib

from client import Steps, Team, if_available


def _noise(team: Team, size: int) -> bytes:
    return hashlib.shake_128(team.text().encode()).digest(size)


def _png(team: Team) -> bytes:
    rows = (b"\0" + _noise(team, 3 * 64)) * 64
    chunks = [b"IHDR" + struct.pack(">IIBBBBB", 64, 64, 8, 2, 0, 0, 0), b"IDAT" + zlib.compress(rows), b"IEND"]
    framed = [struct.pack(">I", len(it) - 4) + it + struct.pack(">I", zlib.crc32(it)) for it in chunks]
    return b"\x89PNG\r\n\x1a\n" + b"".join(framed)


def attachments(team: Team) -> Steps:
    contents = {"photo.png": _png(team), "记录.txt": team.text().encode()}
    contents["dump.bin"] = _noise(team, team.random.randrange(1, 300_000))
    team.ann.send(team.lobby, files=[team.ann.upload(*file) for file in contents.items()])
    contents["dump.bin"] += b"changed"
    message = team.ann.send(team.lobby, files=[team.ann.upload(*file) for file in contents.items()])
    team.ann.delete(f"files/uploads/{team.ann.start_upload('cancelled.bin', 100)}")
    yield
    team.ann.delete(message["path"])


def removal(team: Team) -> Steps:
    message = team.bob.send(team.lobby, files=[team.bob.upload("unwanted.bin", _noise(team, 5000))])
    yield
    with if_available:
        team.owner.post("admin/files/removal", ids=[message["files"][0]["id"]])
    team.owner.post("admin/files/check")


def pictures(team: Team) -> Steps:
    paths = [f"users/{team.owner.id}/picture", f"channels/{team.lobby}/picture"]
    for _ in range(2):
        for path in paths:
            team.owner.put(path, upload=team.owner.upload("picture.png", _png(team)))
        yield
    for path in paths:
        team.owner.delete(path)


def emoji(team: Team) -> Steps:
    team.owner.put("settings/emoji", only_admins=team.flag())
    upload = team.owner.upload("emoji.png", _png(team))
    added = team.owner.post("emoji", name=team.name("emoji"), upload=upload, sticker=team.flag())
    yield
    team.owner.delete(f"emoji/{added['id']}")


FEATURES = [attachments, removal, pictures, emoji]
