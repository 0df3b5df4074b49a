"""What the appliance's tests share: machines, their shell and screen, and the server inside."""

import json
import os
import re
import ssl
import subprocess
import time
import urllib.error
import urllib.request
import uuid
from collections.abc import Callable
from pathlib import Path
from typing import Any

from vm import Vm, answers, cd, empty_disk

BEGIN = time.monotonic()
PASSWORD = "correct horse battery staple"
USER_NETWORK = "user,id=net,restrict=on,hostfwd=tcp:127.0.0.1:8443-:8443"
# Seconds for whatever needs a start of a machine: without virtualisation and on a busy computer that takes long.
PATIENCE = int(os.environ.get("HOLDFAST_PATIENCE", "2400"))
BRIDGE = "10.77.0."


def step(text: str) -> None:
    """Says how far it is."""
    print(f"{time.monotonic() - BEGIN:6.0f} s  {text}", flush=True)


class Server:
    """The server in a machine, over HTTPS."""

    def __init__(self, address: str, port: int = 8443) -> None:
        self.url, self.token = f"https://{address}:{port}", ""
        self.tls = ssl.create_default_context()
        self.tls.check_hostname, self.tls.verify_mode = False, ssl.CERT_NONE

    def ask(self, method: str, path: str, body: dict[str, Any] | None = None) -> Any:
        """One request; its JSON."""
        request = urllib.request.Request(self.url + path, method=method)
        request.add_header("content-type", "application/json")
        if self.token:
            request.add_header("authorization", f"Bearer {self.token}")
        data = None if body is None else json.dumps(body).encode()
        with urllib.request.urlopen(request, data, timeout=20, context=self.tls) as answer:
            return json.loads(answer.read() or b"null")

    def wait_ready(self, seconds: float) -> None:
        """Until /readyz says yes."""
        end = time.monotonic() + seconds
        while True:
            try:
                self.ask("GET", "/readyz")
                return
            except (OSError, urllib.error.URLError) as error:
                if time.monotonic() > end:
                    raise TimeoutError(f"{self.url} is not ready after {seconds} s: {error}") from error
                time.sleep(1)

    def set_up(self, token: str) -> None:
        """Makes the first owner, as whoever opens the link does."""
        person = {"username": "olga", "display_name": "Olga", "password": PASSWORD}
        place = {"token": token, "organisation": "Tide & Sons", "time_zone": "Asia/Shanghai", "locale": "en"}
        self.token = self.ask("POST", "/api/v1/setup", person | place)["token"]

    def write_first_message(self) -> str:
        """Makes a channel with the message "hello"; its ID."""
        channel: str = self.ask("POST", "/api/v1/channels", {"kind": "public", "name": "harbour"})["channel"]["id"]
        self.ask("POST", f"/api/v1/channels/{channel}/messages", {"client_id": str(uuid.uuid4()), "body": "hello"})
        return channel

    def check_first_message(self, channel: str) -> None:
        """Fails unless the channel holds that message alone."""
        said = self.ask("GET", f"/api/v1/channels/{channel}/messages")["items"]
        if [message["body"] for message in said] != ["hello"]:
            raise AssertionError(f"the channel holds {said}")

    def invite(self, name: str, channel: str) -> "Server":
        """Lets a colleague in by a link; the server as that person sees it."""
        terms = {"role": "member", "channel_ids": [channel], "expires_in_seconds": 3600, "uses_max": 1}
        link: str = self.ask("POST", "/api/v1/invites", terms)["link"]
        person = {"username": name, "display_name": name.title(), "password": PASSWORD, "locale": "en", "device": "test"}
        colleague = Server(self.url.removeprefix("https://").removesuffix(":8443"))
        colleague.token = colleague.ask("POST", "/api/v1/invites/accept", person | {"token": link.partition("#")[2]})["token"]
        return colleague


class Lab:
    """Where the machines of one run lie."""

    def __init__(self, iso: Path, folder: Path) -> None:
        self.iso, self.folder = iso, folder
        self.hash = subprocess.run(["openssl", "passwd", "-6", PASSWORD], check=True, capture_output=True, text=True).stdout.strip()

    def start(self, name: str, firmware: str, link: str, *more: str) -> Vm:
        """A new machine with an empty disk, started from the ISO."""
        empty_disk(self.folder / f"{name}.disk", 9 << 30)
        return Vm(self.folder, name, firmware, link, *cd(self.iso), *more)

    def install(self, name: str, firmware: str, link: str, *devices: str, **more: str) -> Vm:
        """The same, installed without questions; it restarts from its disk."""
        told = {"disk": "/dev/vda", "role": "new", "network": "dhcp", "language": "en", "root_password": self.hash} | more
        vm = self.start(name, firmware, link, *answers(self.folder, name, **told), *devices)
        if vm.console.expect("installed; starting from the disk|installation failed", PATIENCE)[0].startswith("installation"):
            vm.close()
            raise RuntimeError(f"the installation failed; see {self.folder}/{name}.console.log")
        step(f"{name}: installed")
        return vm


def sign_in(vm: Vm) -> None:
    """As root, with the password of the answers file."""
    vm.login.say("")
    vm.login.expect("login: ", PATIENCE)
    vm.login.say("root")
    vm.login.expect("Password: ", 300)
    vm.login.say(PASSWORD)
    vm.login.expect("# ", 300)
    vm.login.say("stty cols 1000")  # a long line would come back in pieces
    vm.login.expect("# ", 300)


def run(vm: Vm, command: str, seconds: float = 600) -> str:
    """A command in the machine; what it printed."""
    vm.login.say(f"{command}; echo ended-$?")
    found = vm.login.expect(r"ended-\$\?(.*?)ended-(\d+)\r", seconds)
    if found[2] != "0":
        raise RuntimeError(f"{command}: {found[1]}")
    return found[1]


def link_token(vm: Vm) -> str:
    """The token of the set-up link."""
    sign_in(vm)
    found = re.search(r"#(hfs_[a-z0-9]+)", run(vm, "holdfast init --link --data /var/lib/holdfast/data"))
    if not found:
        raise RuntimeError("there is no set-up link")
    return found[1]


def until(what: str, condition: Callable[[], object]) -> None:
    """Waits for the condition."""
    end = time.monotonic() + PATIENCE
    while not condition():
        if time.monotonic() > end:
            raise TimeoutError(f"waited too long for: {what}")
        time.sleep(2)


def tap(name: str) -> str:
    """A cable to the bridge, as the value of -netdev."""
    if subprocess.run(["ip", "link", "show", name], check=False, capture_output=True).returncode != 0:
        subprocess.run(["ip", "tuntap", "add", "dev", name, "mode", "tap"], check=True)
        subprocess.run(["ip", "link", "set", name, "master", "lan", "up"], check=True)
    return f"tap,id=net,script=no,downscript=no,ifname={name}"


def converse(vm: Vm, *dialogue: tuple[str, str]) -> None:
    """Waits for each pattern on the machine's screen, and types the line beside it."""
    for shown, typed in dialogue:
        vm.console.expect(shown, PATIENCE)
        vm.console.say(typed)
