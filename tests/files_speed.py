#!/usr/bin/env python3
"""Files to and from a server of its own, beside Debian's nginx: the same TLS, the same client (curl), in turn.

usage: tests/files_speed.py HOLDFAST [MB [ROUNDS]]      needs curl, openssl and nginx-light

Uploads go to nginx by PUT, which writes the file and acknowledges; Holdfast also hashes it and waits for the disk.
"""
import contextlib
import json
import os
import re
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time
import uuid
from collections.abc import Iterator
from pathlib import Path
from typing import Any

PASSWORD = "kettle lamp ocean stair"
NGINX = """daemon off; pid {work}/pid; worker_processes auto; error_log {work}/error;
events {{ worker_connections 64; }}
http {{
  access_log off; sendfile on; client_max_body_size 0; client_body_temp_path {work}/body; proxy_temp_path {work}/p;
  fastcgi_temp_path {work}/f; uwsgi_temp_path {work}/u; scgi_temp_path {work}/s;
  server {{ listen 127.0.0.1:{port} ssl; ssl_protocols TLSv1.3; ssl_certificate {work}/certificate; ssl_certificate_key {work}/key;
    root {work}/files; location / {{ dav_methods PUT; }} }}
}}
"""


def curl(*arguments: str) -> tuple[float, bytes]:
    """Bytes a second in the direction that counts, and the answer."""
    said = subprocess.run(
        ["curl", "-skf", "--http1.1", "-w", "%{stderr}%{speed_upload} %{speed_download}", *arguments], capture_output=True, check=True
    )
    return max(float(speed) for speed in said.stderr.split()[-2:]), said.stdout


class Holdfast:
    """A server of its own, with an owner and a channel."""

    def __init__(self, program: str, work: Path) -> None:
        said = work / "said"
        with said.open("w") as out:
            command = [program, "serve", "--json", "--data", str(work / "data"), "--listen", "127.0.0.1:0"]
            self.process = subprocess.Popen(command, stdout=out, stderr=subprocess.DEVNULL)
        while not said.read_text().strip():
            assert self.process.poll() is None, "the server did not start"
            time.sleep(0.05)
        start = json.loads(said.read_text())
        self.url: str = re.sub(r"//[^/]*:", "//127.0.0.1:", start["url"])
        self.token = ""
        setup = {"token": start["setup_link"].rsplit("/", 1)[-1].rsplit("=", 1)[-1].rsplit("#", 1)[-1], "organisation": "Speed",
                 "username": "owner", "display_name": "Owner", "password": PASSWORD, "locale": "en", "time_zone": "UTC"}
        self.token = self.call("POST", "/setup", setup)["token"]
        self.channel = self.call("POST", "/channels", {"kind": "private", "name": "files"})["channel"]["id"]

    def call(self, method: str, path: str, body: Any = None, *more: str) -> Any:
        sends = ["-H", "content-type: application/json", "-d", json.dumps(body)] if body is not None else []
        _, answer = curl("-X", method, "-H", f"authorization: Bearer {self.token}", *sends, *more, f"{self.url}/api/v1{path}")
        return json.loads(answer)

    def upload(self, file: Path) -> tuple[float, str]:
        size = file.stat().st_size
        made = self.call("POST", "/files/uploads", None, "-H", f"upload-length: {size}", "-H", "upload-metadata: filename Zg==")
        speed, _ = curl("-X", "PATCH", "-T", str(file), "-H", f"authorization: Bearer {self.token}", "-H", "upload-offset: 0", "-H", "expect:",
                        "-H", "content-type: application/offset+octet-stream", f"{self.url}/api/v1/files/uploads/{made['id']}")
        return speed, made["id"]

    def download(self, upload: str) -> float:
        path = f"/channels/{self.channel}/messages"
        message = self.call("POST", path, {"client_id": str(uuid.uuid4()), "body": "", "files": [upload]})
        address = f"{self.url}/api/v1{path}/{message['seq']}/files/{message['files'][0]['id']}"
        return curl("-o", "/dev/null", "-H", f"authorization: Bearer {self.token}", address)[0]

    def memory_mb(self) -> int:
        """What it has of its own, without files that the system keeps for it."""
        status = Path(f"/proc/{self.process.pid}/status").read_text()
        return int(re.search(r"RssAnon:\s+(\d+)", status).group(1)) // 1024


@contextlib.contextmanager
def free_port() -> Iterator[int]:
    """Reserves a port in the same way as `free_port` in src/bench/forward.rs."""
    for port in range(24_768, 32_768):
        with socket.socket(socket.AF_UNIX) as reservation:
            try:
                reservation.bind(f"\0holdfast-port-{port}".ljust(108, "."))
                socket.create_server(("127.0.0.1", port)).close()
            except OSError:
                continue
            yield port
            return
    sys.exit("no free port found on 127.0.0.1")


def main() -> None:
    program, mb, rounds = sys.argv[1], int((sys.argv[2:] or ["1000"])[0]), int((sys.argv[3:] or ["5"])[0])
    with tempfile.TemporaryDirectory(prefix="holdfast-speed-") as folder, free_port() as port:
        work = Path(folder)
        work.chmod(0o755)
        (work / "files").mkdir(mode=0o777)
        (work / "files").chmod(0o777)
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=localhost",
                        "-days", "2", "-keyout", str(work / "key"), "-out", str(work / "certificate")], check=True, capture_output=True)
        (work / "nginx.conf").write_text(NGINX.format(work=work, port=port))
        nginx = subprocess.Popen(["/usr/sbin/nginx", "-e", str(work / "error"), "-c", str(work / "nginx.conf")])
        holdfast = Holdfast(program, work)
        try:
            measure(holdfast, f"https://127.0.0.1:{port}", work, (mb, rounds))
        finally:
            for process in (nginx, holdfast.process):
                process.send_signal(signal.SIGTERM)
                process.wait(30)


def settle(work: Path) -> None:
    """Gives each server the same start: nothing is left to write, and no earlier upload takes the system's memory."""
    os.sync()
    for path in [*(work / "files").iterdir(), *(work / "data" / "blobs").rglob("*")]:
        if path.is_file():
            with path.open("rb") as kept:
                os.posix_fadvise(kept.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def measure(holdfast: Holdfast, nginx: str, work: Path, size: tuple[int, int]) -> None:
    mb, rounds = size
    speeds: dict[str, list[float]] = {"upload": [], "download": []}
    for number in range(rounds):
        # Another file each time: the same content would be stored once.
        file = work / "file"
        with file.open("wb") as out:
            for _ in range(mb):
                out.write(os.urandom(1_000_000))
        memory = holdfast.memory_mb()
        settle(work)
        theirs = curl("-T", str(file), "-H", "expect:", f"{nginx}/{number}")[0], curl("-o", "/dev/null", f"{nginx}/{number}")[0]
        settle(work)
        up, upload = holdfast.upload(file)
        ours = up, holdfast.download(upload)
        (work / "files" / str(number)).unlink()
        for kind, own, other in zip(speeds, ours, theirs, strict=True):
            speeds[kind].append(own / other)
            print(f"{kind}: {own / 1e6:.0f} MB/s, nginx {other / 1e6:.0f} MB/s, ratio {own / other:.2f}")
        print(f"memory of the server: {memory} MB before, {holdfast.memory_mb()} MB after {mb} MB there and back")
    for kind, ratios in speeds.items():
        print(f"{kind}: median ratio {statistics.median(ratios):.2f}")


if __name__ == "__main__":
    main()
