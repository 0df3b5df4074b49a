"""A machine with Debian and systemd. Its disk is in memory, and Holdfast has its default configuration."""

from __future__ import annotations

import http.client
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from machine import Machine, Response
from report import Failure, require, trace, until

import cgroups
from connection import Connection, IdleSocket

DATA = "/var/lib/holdfast/data"
STICK = "/mnt/stick"
SHARED = "/mnt/shared"
COMMAND_SECONDS = 900
PATH = "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
ENVIRONMENT = ["HOME=/root", "LANG=C.UTF-8", f"PATH={PATH}", f"HOLDFAST_DATA={DATA}"]


@dataclass
class Folders:
    root: Path
    stick: Path  # the archives and packages
    shared: Path  # writable in every container
    logs: Path


class Container(Machine):
    def __init__(self, index: int, folders: Folders, options: tuple[str, ...] = ()) -> None:
        super().__init__(index, "holdfast", folders.logs, pass_through=True)
        self.idle = IdleSocket()
        self.headers: dict[str, object] = {}
        self.leader = ""
        command = [*cgroups.create(f"{folders.shared.name}/{self.name}"), "systemd-nspawn", "--quiet", "--boot"]
        command += ["--volatile=overlay", "--register=no", "--keep-unit", "--console=pipe", "--resolv-conf=off"]
        command += [f"--machine={folders.shared.name.replace('_', '0')}-{self.name}", f"--hostname={self.name}"]
        command += [f"--network-namespace-path=/proc/{self.link.holder.pid}/ns/net", f"--directory={folders.root}"]
        command += [f"--bind-ro={folders.stick}:{STICK}", f"--bind={folders.shared}:{SHARED}", *options]
        with self.log.open("ab") as log:
            self.server = subprocess.Popen(command, stdout=log, stderr=log)
        until(f"{self} has booted", self.require_booted)
        self.data = self.path(DATA)

    def __repr__(self) -> str:
        return self.name

    def configure(self) -> None:
        """The installer writes the configuration."""

    def connect(self) -> http.client.HTTPConnection:
        return Connection(self.link.address, self.idle)

    def request(self, method: str, path: str, token: str = "", body: Any = None, **fields: object) -> Response:
        return super().request(method, path, token, body, **self.headers, **fields)

    def path(self, inside: str) -> Path:
        return Path(f"/proc/{self.leader}/root{inside}")

    def read_text(self, name: str) -> str:
        """From within, because fapolicyd refuses processes that it cannot see."""
        return self.shell(f"cat {DATA}/{name}")

    def require_booted(self) -> None:
        if not self.server or not self.running:
            raise Failure(f"systemd-nspawn has exited: {self.log.read_text()}")
        children = Path(f"/proc/{self.server.pid}/task/{self.server.pid}/children").read_text().split()
        require(children, "no process")
        self.leader = children[0]
        require(self.path(STICK).is_dir(), "the root is not mounted")
        state = self.execute("systemctl is-system-running").stdout.strip()
        require(state in ("running", "degraded"), state)

    def execute(self, script: str) -> subprocess.CompletedProcess[str]:
        command = ["nsenter", "--target", self.leader, "--all", "env", "-i", *ENVIRONMENT, "sh", "-ec", script]
        return subprocess.run(command, capture_output=True, text=True, timeout=COMMAND_SECONDS)

    def shell(self, script: str) -> str:
        """Runs a script that must succeed as root, and returns its output."""
        trace(f"{self}$ {script[:200]}")
        result = self.execute(script)
        trace(result.stdout + result.stderr)
        if result.returncode:
            raise Failure(f"{self}$ {script[:200]}: exit {result.returncode}\n{result.stdout}{result.stderr}")
        return result.stdout

    def service_process(self) -> str:
        return self.execute("systemctl show --property MainPID holdfast").stdout.strip().partition("=")[2]

    def journal(self) -> str:
        return self.execute("journalctl --no-pager --output cat").stdout
