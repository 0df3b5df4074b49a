"""One machine: its service, power switch, command line and HTTP API."""

from __future__ import annotations

import http.client
import json
import os
import shutil
import socket
import subprocess
import threading
from contextlib import closing, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from network import Link
from report import PATIENCE_SECONDS, Failure, NotYet, require, trace

# Longer than a cluster waits for a commit.
REQUEST_SECONDS = 8
# Exports and backups run at a low priority: beside eight busy seeds, they get about 2 % of a core.
COMMAND_SECONDS = 5 * PATIENCE_SECONDS
ENVIRONMENT = {"PATH": os.environ["PATH"], "HOLDFAST_TEST_SMALL_LIMITS": "1"}
CONFIG = """\
[server]
listen = "{address}:8443"
public_url = "http://{address}:8443"
behind_proxy = true
[tls]
enabled = false
[pair]
listen = "{address}:8444"
addresses = ["{address}:8444"]
pass_through = {pass_through}
[files]
cache_mib = 0
[search]
index = false
"""


@dataclass
class Response:
    status: int  # 0: no answer
    content: bytes
    position: int = 0

    @property
    def ok(self) -> bool:
        return 200 <= self.status < 300

    def json(self) -> Any:
        require(self.ok, f"{self.status} {self.content[:300]!r}")
        return json.loads(self.content or "null")


class Machine:
    def __init__(
        self, index: int, binary: str, folder: Path, pass_through: bool, launcher: tuple[str, ...] = ()
    ) -> None:
        self.name, self.binary, self.pass_through = f"m{index}", binary, pass_through
        self.data, self.log = folder / self.name, folder / f"{self.name}.log"
        self.link, self.launcher = Link(index), launcher
        self.number = 0
        self.replica = False
        self.damaged = False
        self.commands_done = 0
        # The administrator enables the service, and faults switch the power. The server runs if both are on.
        self.enabled, self.powered = False, True
        self.server: subprocess.Popen[bytes] | None = None
        self.command: subprocess.Popen[str] | None = None
        self.lock = threading.RLock()
        self.configure()

    def __repr__(self) -> str:
        return f"{self.name}({self.number})"

    def configure(self) -> None:
        self.data.mkdir(mode=0o700, exist_ok=True)
        text = CONFIG.format(address=self.link.address, pass_through=json.dumps(self.pass_through))
        (self.data / "holdfast.toml").write_text(text)

    @property
    def running(self) -> bool:
        server = self.server
        return server is not None and server.poll() is None

    def command_line(self, *args: object) -> list[str]:
        return [*self.link.enter, *self.launcher, self.binary, *map(str, args), "--data", str(self.data)]

    def start(self) -> None:
        with self.lock, self.log.open("ab") as log:
            self.enabled = True
            if self.powered and not self.running:
                trace(f"{self} starts")
                self.server = subprocess.Popen(self.command_line("serve"), stdout=log, stderr=log, env=ENVIRONMENT)

    def stop(self, kill: bool = False) -> None:
        with self.lock:
            self.enabled, server = False, self.server
        if server and server.poll() is None:
            trace(f"{self} {'is killed' if kill else 'stops'}")
            (server.kill if kill else server.terminate)()
            try:
                server.wait(PATIENCE_SECONDS)
            except subprocess.TimeoutExpired:
                raise Failure(f"{self} does not stop") from None

    def power_off(self) -> None:
        with self.lock:
            self.powered = False
            for process in (self.server, self.command):
                if process:
                    process.kill()

    def power_on(self) -> None:
        with self.lock:
            if self.server:
                self.server.wait()
            self.powered = True
            if self.enabled:
                self.start()

    def wipe(self) -> None:
        self.stop(kill=True)
        trace(f"{self}: its data is deleted")
        shutil.rmtree(self.data)
        self.configure()

    def run(self, *args: object, text: bool = False) -> Any:
        """Runs `holdfast ARGS` once, and returns its JSON or its text."""
        with self.lock:
            require(self.powered, f"{self} has no power")
            line, pipe = self.command_line(*args, *([] if text else ["--json"])), subprocess.PIPE
            command = self.command = subprocess.Popen(line, stdout=pipe, stderr=pipe, text=True, env=ENVIRONMENT)
        shown = f"{self}$ holdfast {' '.join(str(arg)[:32] for arg in args)}"
        try:
            output, errors = command.communicate(timeout=COMMAND_SECONDS)
        except subprocess.TimeoutExpired:
            raise Failure(f"{shown} does not end") from None
        if command.returncode:
            shown += f": exit {command.returncode}: {' '.join((output + errors).split())[:400]}"
        trace(shown)
        require(command.returncode == 0, shown)
        self.commands_done += 1
        return output if text else json.loads(output)

    def connect(self) -> http.client.HTTPConnection:
        return http.client.HTTPConnection(self.link.address, 8443, timeout=REQUEST_SECONDS)

    def request(self, method: str, path: str, token: str = "", body: Any = None, **fields: object) -> Response:
        """Sends one request. `fields` are headers, with `_` for `-`."""
        headers = {"content-type": "application/json"}
        headers.update({name.replace("_", "-"): str(value) for name, value in fields.items()})
        if token:
            headers["authorization"] = f"Bearer {token}"
        if isinstance(body, dict):
            body = json.dumps(body).encode()
        with closing(self.connect()) as connection:
            try:
                if path.startswith("admin/") and not token:
                    connection.sock = socket.socket(socket.AF_UNIX)
                    connection.sock.settimeout(connection.timeout)
                    connection.sock.connect(str(self.data / "run/admin.sock"))
                connection.request(method, path if path[0] == "/" else f"/api/v1/{path}", body, headers)
                answer = connection.getresponse()
                return Response(answer.status, answer.read(), int(answer.getheader("holdfast-pos", "0")))
            except (OSError, http.client.HTTPException) as error:
                return Response(0, str(error).encode())

    def get(self, path: str, token: str = "") -> Any:
        try:
            return self.request("GET", path, token).json()
        except NotYet as reason:
            raise NotYet(f"{self}: GET {path}: {reason}") from None

    def status(self) -> Any:
        """What `holdfast status` shows, without the cost of a process."""
        status = self.get("admin/status")
        require(status.get("pair"), f"{self} is restarting")
        return status

    def serves(self) -> bool:
        return self.running and self.request("GET", "/readyz").ok

    def read_text(self, name: str) -> str:
        return (self.data / name).read_text()

    def blobs(self) -> dict[int, Path]:
        """The stored files by size, which is different for each file of the load."""
        found = {}
        for folder, _, names in os.walk(self.data / "blobs"):
            for path in (Path(folder, name) for name in names if len(name) >= 60 and "." not in name):
                with suppress(FileNotFoundError):
                    found[path.stat().st_size] = path
        return found

    def segments(self) -> list[Path]:
        return sorted((self.data / "log").glob("*.seg"))
