"""A control group for each container. In a shared one, stopping a service would kill it in every container."""

from __future__ import annotations

import os
from pathlib import Path

ROOT = Path("/sys/fs/cgroup")


def folders(name: str) -> list[Path]:
    """The group `name` below that of this process, in each hierarchy that systemd uses to track services."""
    own = dict(line.split(":", 2)[1:] for line in Path("/proc/self/cgroup").read_text().splitlines())
    mounts = [(ROOT, ""), (ROOT / "unified", ""), (ROOT / "systemd", "name=systemd")]
    return [mount / own[key].lstrip("/") / name for mount, key in mounts if (mount / "cgroup.procs").exists()]


def create(name: str) -> list[str]:
    """Returns the prefix that runs a command in the new group."""
    prefix = []
    for folder in folders(name):
        folder.mkdir(parents=True)
        prefix += ["sh", "-c", 'echo $$ >"$0" && exec "$@"', str(folder / "cgroup.procs")]
    return prefix


def remove(name: str) -> None:
    for folder in folders(name):
        for path, _, _ in os.walk(folder, topdown=False):
            os.rmdir(path)
