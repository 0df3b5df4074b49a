#!/usr/bin/env python3
"""Tests the aarch64 binary under qemu-user, on a data directory that it shares with the x86-64 binary.

usage: tests/arm/preview.py X86-64-BINARY AARCH64-BINARY      needs qemu-aarch64 and readelf
"""
import json
import os
import random
import select
import ssl
import subprocess
import sys
import tempfile
import time
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from http.client import HTTPSConnection
from itertools import takewhile
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlsplit

SOURCE = Path(__file__).resolve().parents[2]
# ARMv8.0, like Phytium's D2000: newer instructions fault.
QEMU = ["qemu-aarch64", "-cpu", "cortex-a72"]
LARGE_PAGES = ["-p", "65536"]
LAST_QEMU_WITH_LARGE_PAGES = 8
TIMEOUT_SECONDS = 180
ACCOUNT = {"username": "owner", "password": "kettle lamp ocean stair"}
FILE = random.Random(1).randbytes(300_000)


def run(*command: str | Path, env: dict[str, str] | None = None) -> subprocess.CompletedProcess[str]:
    environment = {**os.environ, "LC_ALL": "C", **(env or {})}
    return subprocess.run(command, capture_output=True, text=True, env=environment, timeout=TIMEOUT_SECONDS, check=False)


def output(*command: str | Path, env: dict[str, str] | None = None) -> str:
    done = run(*command, env=env)
    assert done.returncode == 0, done
    return done.stdout


@dataclass
class Client:
    port: int
    setup_link: str | None
    token: str = ""

    def request(self, method: str, path: str, body: bytes | None = None, headers: dict[str, str] | None = None) -> bytes:
        context = ssl.create_default_context()
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        connection = HTTPSConnection("127.0.0.1", self.port, timeout=TIMEOUT_SECONDS, context=context)
        authorization = {"authorization": f"Bearer {self.token}"} if self.token else {}
        connection.request(method, f"/api/v1{path}", body, {**authorization, **(headers or {})})
        response = connection.getresponse()
        content = response.read()
        connection.close()
        assert response.status < 300, f"{method} {path}: {response.status} {content!r}"
        return content

    def get(self, path: str) -> Any:
        return json.loads(self.request("GET", path))

    def post(self, path: str, body: Any) -> Any:
        return json.loads(self.request("POST", path, json.dumps(body).encode(), {"content-type": "application/json"}))


@contextmanager
def server(program: list[str], data: Path) -> Iterator[Client]:
    """Runs a server, and requires it to shut down cleanly. Its log is shown on failure."""
    command = [*program, "serve", "--json", "--data", str(data), "--listen", "127.0.0.1:0"]
    with tempfile.TemporaryFile("w+") as log, subprocess.Popen(command, stdout=subprocess.PIPE, stderr=log) as process:
        try:
            assert process.stdout and select.select([process.stdout], [], [], TIMEOUT_SECONDS)[0], "the server did not start"
            # One indented JSON object.
            started = json.loads(b"".join(takewhile(lambda line: line != b"}\n", process.stdout)) + b"}")
            yield Client(urlsplit(started["url"]).port, started.get("setup_link"))
            process.terminate()
            assert process.wait(TIMEOUT_SECONDS) == 0, f"the server exited with {process.returncode}"
        except BaseException:
            process.kill()
            log.seek(0)
            print(log.read(), file=sys.stderr)
            raise


@dataclass
class Channel:
    """A channel, and the messages that were acknowledged in it."""

    path: str
    sent: list[Any] = field(default_factory=list)

    def send(self, client: Client, text: str) -> None:
        """Sends a message with a file, whose content is unique to the message."""
        content = text.encode() + FILE
        headers = {"upload-length": str(len(content)), "upload-metadata": "filename ZGF0YS5iaW4="}
        upload = json.loads(client.request("POST", "/files/uploads", None, headers))["id"]
        headers = {"upload-offset": "0", "content-type": "application/offset+octet-stream"}
        client.request("PATCH", f"/files/uploads/{upload}", content, headers)
        message = client.post(self.path, {"client_id": str(uuid.uuid4()), "body": text, "files": [upload]})
        assert message["body"] == text, message
        self.sent.append(message)

    def check(self, client: Client) -> None:
        """Reads every message, downloads its file, and searches for each of its words."""
        stored = {message["seq"]: message["body"] for message in client.get(self.path)["items"]}
        for message in self.sent:
            seq, text = message["seq"], message["body"]
            assert stored.get(seq) == text, stored
            content = client.request("GET", f"{self.path}/{seq}/files/{message['files'][0]['id']}")
            assert content == text.encode() + FILE, f"the file of message {seq} differs"
            for word in text.split():
                await_search_hit(client, word, text)


def await_search_hit(client: Client, word: str, text: str) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while text not in [hit["message"]["body"] for hit in client.get(f"/search?q={quote(word)}")["items"]]:
        assert time.monotonic() < deadline, f"a search for {word} does not find {text}"
        time.sleep(0.2)


def check_shared_data(native: list[str], emulated: list[str], data: Path) -> None:
    with server(native, data) as client:
        assert client.setup_link, "a new server prints a setup link"
        setup = {"token": urlsplit(client.setup_link).fragment, "organisation": "磐石", "display_name": "王芳", "locale": "zh-CN"}
        client.token = client.post("/setup", {**setup, **ACCOUNT, "time_zone": "UTC"})["token"]
        created = client.post("/channels", {"kind": "private", "name": "机房"})
        channel = Channel(f"/channels/{created['channel']['id']}/messages")
        channel.send(client, "quarterly maintenance")
        channel.send(client, "服务器 今晚迁移")
        channel.check(client)
    with server(emulated, data) as client:
        client.token = client.post("/login", ACCOUNT)["token"]
        channel.check(client)
        channel.send(client, "鲲鹏 migration finished")
        channel.check(client)
        token = client.token
    with server(native, data) as client:
        client.token = token
        channel.check(client)


def check_static(binary: str) -> None:
    headers = output("readelf", "--wide", "--file-header", "--program-headers", "--dynamic", binary)
    assert "AArch64" in headers, f"{binary} is not an aarch64 binary"
    assert "INTERP" not in headers and "NEEDED" not in headers, f"{binary} is not statically linked"
    alignments = [int(line.split()[-1], 16) for line in headers.splitlines() if line.split()[:1] == ["LOAD"]]
    assert min(alignments) >= 65536, "a kernel with 64 KiB pages cannot load it"


def check_archives(programs: dict[str, list[str]], work: Path) -> None:
    """Both archives are signed with one key, and each binary accepts only its own as an update."""
    for packed, command in programs.items():
        archive = work / f"{packed}.tar.gz"
        env = {"HOLDFAST_CROSS_BINARY": command[-1], "HOLDFAST_KEY_DIR": str(work), "HOLDFAST_PACK_LEVEL": "0", "KEY": "", "UPDATE_KEYS": ""}
        output(SOURCE / "packaging/signed-tarball.sh", *programs["x86_64"], archive, env=env)
    keys = work / "update-keys"
    keys.write_text(output("tar", "-xzOf", work / "x86_64.tar.gz", "--wildcards", "*/update-keys"))
    for machine, other in [("x86_64", "aarch64"), ("aarch64", "x86_64")]:
        update = [*programs[machine], "update"]
        assert f"linux-{machine}.tar.gz" in output(*update, "--help")
        output(*update, "verify", "--keys", keys, work / f"{machine}.tar.gz")
        refused = run(*update, "verify", "--keys", keys, work / f"{other}.tar.gz")
        assert refused.returncode == 1 and f"of {other}, and this one is {machine}" in refused.stderr, refused


def main() -> None:
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    native, arm = (str(Path(argument).resolve()) for argument in sys.argv[1:])
    check_static(arm)
    print("ok: statically linked, and aligned for 64 KiB pages", flush=True)
    with tempfile.TemporaryDirectory(prefix="holdfast-arm-") as folder:
        work = Path(folder)
        check_shared_data([native], [*QEMU, arm], work / "small-pages")
        print("ok: x86-64, aarch64, x86-64 on one data directory", flush=True)
        version = output(*QEMU, "--version").split()[2]
        if int(version.split(".")[0]) > LAST_QEMU_WITH_LARGE_PAGES:
            print(f"not run: QEMU {version} cannot emulate 64 KiB pages", flush=True)
        else:
            check_shared_data([native], [*QEMU, *LARGE_PAGES, arm], work / "large-pages")
            print("ok: the same with 64 KiB pages", flush=True)
        check_archives({"x86_64": [native], "aarch64": [*QEMU, arm]}, work)
        print("ok: each binary accepts its own signed archive and refuses the other")


if __name__ == "__main__":
    main()
