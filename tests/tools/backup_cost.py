#!/usr/bin/env python3
"""Compares a server's CPU time for an incremental backup beside 1,000 kept backups with that beside 10.

usage: tests/tools/backup_cost.py HOLDFAST [FOLDER]

Making the backups takes 20 minutes, because a server starts one job a second. A FOLDER keeps them for further runs.
"""

from __future__ import annotations

import json
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.request
import uuid
from contextlib import ExitStack
from pathlib import Path
from typing import Any

KEPT = (10, 1000)
ROUNDS = 15
LOGIN = {"username": "owner", "password": "kettle lamp ocean stair"}


class Server:
    def __init__(self, binary: str, folder: Path, stack: ExitStack) -> None:
        self.folder, self.token = folder, ""
        (folder / "backups").mkdir(parents=True, exist_ok=True)
        line = [binary, "serve", "--json", "--no-tls", "--listen", "127.0.0.1:0", "--data", str(folder / "data")]
        self.process = stack.enter_context(subprocess.Popen(line, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL))
        stack.callback(self.process.terminate)
        assert self.process.stdout
        started = json.loads(b"".join(iter(self.process.stdout.readline, b"}\n")) + b"}")
        self.url = started["url"]
        if started["setup_link"]:
            self.set_up("hfs_" + started["setup_link"].split("hfs_")[1])
        self.token = self.call("POST", "login", {**LOGIN, "device": "bench"})["token"]
        self.channel = self.call("POST", "channels", {"kind": "public", "name": uuid.uuid4().hex})["channel"]["id"]

    def call(self, method: str, path: str, body: object = None) -> Any:
        headers = {"content-type": "application/json", "if-match": '"1"'}
        if self.token:
            headers["authorization"] = f"Bearer {self.token}"
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(f"{self.url}/api/v1/{path}", data, headers, method=method)
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=30) as response:
            return json.loads(response.read() or "null")

    def set_up(self, token: str) -> None:
        body = {**LOGIN, "token": token, "display_name": "Owner", "organisation": "Bench", "time_zone": "UTC"}
        self.token = self.call("POST", "setup", {**body, "locale": "en"})["token"]
        self.call("PATCH", "admin/backups/settings", {"schedules": []})
        place = {"kind": "directory", "path": str(self.folder / "backups")}
        self.call("PUT", "admin/backups/targets/disk", {"place": place})

    def cpu_ms(self) -> float:
        # What clock_getcpuclockid returns on Linux. It includes threads that have ended.
        return time.clock_gettime((~self.process.pid << 3) | 2) * 1000

    def start_backup(self) -> int:
        self.call("POST", f"channels/{self.channel}/messages", {"client_id": str(uuid.uuid4()), "body": "New"})
        jobs = self.call("POST", "admin/backups/jobs", {"work": {"kind": "backup", "full": False}})["jobs"]
        return int(jobs[0]["id"])

    def wait(self, job: int) -> None:
        while not (found := self.call("GET", f"admin/backups/jobs/{job}"))["outcome"]:
            time.sleep(0.1)
        assert found["state"] == "done" and found["outcome"]["backup"], found

    def fill(self, count: int) -> None:
        for _ in range(count - len(list(self.folder.glob("backups/manifests/*")))):
            self.wait(self.start_backup())

    def measure(self) -> tuple[float, float]:
        """The CPU milliseconds of two seconds with a backup, and of two without."""
        before, job = self.cpu_ms(), self.start_backup()
        time.sleep(2)
        after = self.cpu_ms()
        self.wait(job)
        idle = self.cpu_ms()
        time.sleep(2)
        return after - before, self.cpu_ms() - idle


def main() -> None:
    with ExitStack() as stack:
        root = Path(sys.argv[2] if len(sys.argv) > 2 else stack.enter_context(tempfile.TemporaryDirectory())).resolve()
        medians = []
        for count in KEPT:
            work, prepared = root / str(count), root / f"{count}-prepared"
            shutil.rmtree(work, ignore_errors=True)
            if prepared.exists():
                shutil.copytree(prepared, work)
            else:
                with ExitStack() as filling:
                    Server(sys.argv[1], work, filling).fill(count)
                shutil.copytree(work, prepared, ignore=shutil.ignore_patterns("*.sock"))
        servers = [Server(sys.argv[1], root / str(count), stack) for count in KEPT]
        # The first round reads the manifests.
        rounds = [[server.measure() for server in servers] for _ in range(ROUNDS + 1)][1:]
        for place, count in enumerate(KEPT):
            busy, idle = (statistics.median(results[place][kind] for results in rounds) for kind in (0, 1))
            medians.append(busy - idle)
            print(f"beside {count} backups: {busy - idle:.1f} ms of CPU, after subtracting {idle:.1f} ms when idle")
        print(f"ratio: {medians[1] / medians[0]:.2f}")


if __name__ == "__main__":
    main()
