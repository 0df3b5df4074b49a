"""Backup disks, the folders that they are mounted on, and the ways in which they refuse a backup."""

from __future__ import annotations

import os
import subprocess
from contextlib import contextmanager
from pathlib import Path
from typing import Any, Iterator

from timeline import Backup, Timeline

# Too small for the copy of the binary that a server would put beside its backups.
DISK_SIZE = "24m"
# Root ignores permissions unless it gives up this capability.
OBEY_PERMISSIONS = ("setpriv", "--bounding-set=-dac_override")
REFUSING_FOLDERS = ["log", "blob-lists", "markers", "manifests", "snapshots"]


def mount(*args: object) -> None:
    subprocess.run(["mount", "--no-mtab", *map(str, args)], check=True)


def mount_memory(folder: Path, size: str) -> None:
    folder.mkdir(parents=True)
    mount("-t", "tmpfs", "-o", f"size={size},mode=700", "none", folder)


def hiding(folder: Path) -> tuple[str, ...]:
    """The start of a command line whose program finds this folder empty."""
    return ("unshare", "--mount", "sh", "-c", 'mount --no-mtab -t tmpfs none "$0" && exec "$@"', str(folder))


class Disk:
    """A file system of its own with one repository, and what the oracle knows of it."""

    def __init__(self, folder: Path) -> None:
        self.name, self.root, self.repository = folder.name, folder, folder / "backups"
        mount_memory(folder, DISK_SIZE)
        self.repository.mkdir()
        self.reported: dict[str, tuple[Timeline, int]] = {}  # who said `done`, and when that job started
        self.backups: dict[str, Backup] = {}  # as listed last
        self.listed_files: set[str] = set()
        self.histories: list[Any] = []
        self.planned: set[str] = set()
        self.texts: set[str] = set()  # that it must keep

    def __repr__(self) -> str:
        return self.name

    def files(self) -> set[str]:
        return {os.path.join(folder, name) for folder, _, names in os.walk(self.repository) for name in names}

    def note_texts(self) -> None:
        """A text may leave a disk that has its edit or deletion, or with a backup that an admin has given up."""
        needed = {text for backup in self.backups.values() if not backup.accepted for text in backup.texts}
        self.texts = needed.difference(*(backup.replaced_texts for backup in self.backups.values()))

    @contextmanager
    def refusing(self, name: str) -> Iterator[None]:
        """Makes the folders of this name read-only, in each history."""
        folders = [self.repository / name, *self.repository.glob(f"histories/*/{name}")]
        if name not in ("markers", "manifests"):
            folders.append(self.repository / "histories")
        for folder in folders:
            folder.mkdir(exist_ok=True)
            folder.chmod(0o500)
        yield
        for folder in folders:
            folder.chmod(0o700)

    @contextmanager
    def full(self, free_pages: int) -> Iterator[None]:
        usage = os.statvfs(self.root)
        pages = max(1, usage.f_blocks - usage.f_bfree + free_pages)
        mount("--options-mode=ignore", "-o", f"remount,size={pages * usage.f_frsize}", self.root)
        yield
        mount("--options-mode=ignore", "-o", f"remount,size={DISK_SIZE}", self.root)


class Target:
    """The same path on every machine."""

    def __init__(self, folder: Path, disk: Disk) -> None:
        self.name, self.mount_point, self.path, self.disk = folder.name, folder, folder / "backups", disk
        folder.mkdir(parents=True)
        mount("--bind", disk.root, folder)

    def __repr__(self) -> str:
        return self.name

    def unplug(self) -> None:
        subprocess.run(["umount", "--no-mtab", "--lazy", self.mount_point], check=True)

    def plug(self, disk: Disk) -> None:
        mount("--bind", disk.root, self.mount_point)
        self.disk = disk
