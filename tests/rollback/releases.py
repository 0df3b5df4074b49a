"""Packs a binary with the packaging scripts and the installer of its own commit."""

from __future__ import annotations

import os
import shutil
import subprocess
import tempfile
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[2]
RELEASE_TIME = "1797552000"


def output(*command: object, **environment: str) -> str:
    return subprocess.check_output(list(map(str, command)), text=True, env={**os.environ, **environment})


def read_version(binary: str) -> str:
    return output(binary, "--version").split()[1]


def archive_name(version: str) -> str:
    return f"holdfast-{version}-linux-x86_64.tar.gz"


def create_key(binary: str, stick: Path) -> None:
    text = output(binary, "update", "keygen", "--name", "throwaway", "--out", stick / "release.key")
    lines = [line.strip() for line in text.splitlines() if line.split()[:1] == ["throwaway"]]
    (stick / "update-keys").write_text(lines[0] + "\n")


def pack(binary: str, commit: str | None, stick: Path) -> None:
    """Writes the signed archive and the Debian package to `stick`. Without a commit, it uses the working tree."""
    version = read_version(binary)
    with tempfile.TemporaryDirectory(prefix="rollback-pack-") as name:
        work = Path(name)
        source, stripped, archive = work if commit else SOURCE, work / "holdfast", stick / archive_name(version)
        if commit:
            output("git", "-C", SOURCE, "archive", "--output", work / "source.tar", commit)
            output("tar", "-C", work, "-xf", work / "source.tar")
        output("strip", "-o", stripped, binary)
        # 0.1.0 ignores HOLDFAST_PACK_LEVEL for its archive. The last level on gzip's command line applies.
        (work / "gzip").write_text(f'#!/bin/sh\nexec {shutil.which("gzip")} "$@" -1\n')
        (work / "gzip").chmod(0o755)
        environment = {
            "PATH": f"{work}:{os.environ['PATH']}",
            "SOURCE_DATE_EPOCH": RELEASE_TIME,
            "HOLDFAST_PACK_LEVEL": "0",
            "HOLDFAST_UPDATE_KEYS": str(stick / "update-keys"),
        }
        output(source / "packaging/tarball.sh", stripped, archive, **environment)
        output(stripped, "update", "sign", archive, "--key", stick / "release.key")
        output(source / "packaging/deb/build.sh", stripped, stick / f"holdfast-{version}.deb", **environment)
