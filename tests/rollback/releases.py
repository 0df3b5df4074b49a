"""Packs a binary with the packaging scripts and the installer of its own commit."""

from __future__ import annotations

import os
import shutil
import subprocess
import tempfile
from contextlib import contextmanager
from pathlib import Path
from typing import Iterable, Iterator

SOURCE = Path(__file__).resolve().parents[2]
# The folder for a released binary that is packed with the current installer.
REPACKED = "repacked"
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


@contextmanager
def rpm_key(stick: Path) -> Iterator[dict[str, str]]:
    """A throwaway GnuPG key, and the environment that signs with it."""
    with tempfile.TemporaryDirectory(prefix="gnupg-") as home:
        gpg = ["gpg", "--homedir", home, "--batch", "--quiet"]
        try:
            output(*gpg, "--passphrase", "", "--quick-generate-key", "throwaway", "rsa3072", "sign", "never")
            output(*gpg, "--armor", "--output", stick / "RPM-GPG-KEY", "--export")
            yield {"GNUPGHOME": home, "RPM_KEY": "throwaway"}
        finally:
            output("gpgconf", "--homedir", home, "--kill", "all")


def sign_as_in_manual(rpm: Path, signing: dict[str, str]) -> None:
    """Runs the manual's rpmsign command on a copy of an unsigned package."""
    manuals = [(SOURCE / f"docs/UPDATES{language}.md").read_text() for language in ("", ".zh-CN")]
    (line,) = {line for text in manuals for line in text.splitlines() if line.startswith("rpmsign ")}
    command = line.replace("NAME", signing["RPM_KEY"]).rsplit(" ", 1)[0]
    with tempfile.TemporaryDirectory(prefix="rollback-sign-") as folder:
        output("sh", "-c", f'{command} "$0"', shutil.copy(rpm, folder), **signing)


def pack(
    binary: str, commit: str | None, stick: Path, packages: Iterable[str] = ("deb",), folder: str = "", **more: str
) -> None:
    """Writes the signed archive and `packages` to `folder` in `stick`. Without a commit, it uses the working tree."""
    (stick / folder).mkdir(exist_ok=True)
    version = read_version(binary)
    with tempfile.TemporaryDirectory(prefix="rollback-pack-") as name:
        work = Path(name)
        source, stripped, archive = (
            work if commit else SOURCE,
            work / "holdfast",
            stick / folder / archive_name(version),
        )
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
            **more,
        }
        output(source / "packaging/tarball.sh", stripped, archive, **environment)
        output(stripped, "update", "sign", archive, "--key", stick / "release.key")
        for kind in packages:
            package = archive.with_name(f"holdfast-{version}.{kind}")
            output(source / f"packaging/{kind}/build.sh", stripped, package, **environment)
