#!/usr/bin/env python3
"""Boots the ISO in virtual machines: installs without questions, restarts, chats, updates the system, makes a pair.

usage: appliance.py ISO [bios] [efi] [secure] [asked] [slots] [tpm] [pair]     without names: all of them

Needs root, qemu-system-x86, ovmf, swtpm, mtools and dosfstools. It runs in a network namespace of its own. Disks and logs stay in
target/appliance/run until the next run."""

import json
import os
import re
import shutil
import ssl
import subprocess
import sys
import time
import urllib.error
import urllib.request
import uuid
from collections.abc import Callable
from pathlib import Path
from typing import Any

from vm import Vm, answers, cd, chip

BEGIN = time.monotonic()
PASSWORD = "correct horse battery staple"
USER_NETWORK = "user,id=net,restrict=on,hostfwd=tcp:127.0.0.1:8443-:8443"
# Seconds for whatever needs a start of a machine: without virtualisation and on a busy computer that takes long.
PATIENCE = 2400
BRIDGE = "10.77.0."


def step(text: str) -> None:
    """Says how far it is."""
    print(f"{time.monotonic() - BEGIN:6.0f} s  {text}", flush=True)


class Server:
    """The server in a machine, over HTTPS."""

    def __init__(self, address: str) -> None:
        self.url, self.token = f"https://{address}:8443", ""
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
        with (self.folder / f"{name}.disk").open("wb") as disk:
            disk.truncate(9 << 30)
        return Vm(self.folder, name, firmware, link, *cd(self.iso), *more)

    def install(self, name: str, firmware: str, link: str, *devices: str, **more: str) -> Vm:
        """The same, installed without questions; it restarts from its disk."""
        told = {"disk": "/dev/vda", "role": "new", "network": "dhcp", "language": "en", "root_password": self.hash} | more
        vm = self.start(name, firmware, link, *answers(self.folder, name, **told), *devices)
        if vm.console.expect("installed; starting from the disk|installation failed", PATIENCE)[0].startswith("installation"):
            raise RuntimeError(f"the installation failed; see {self.folder}/{name}.log")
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


def starts(lab: Lab, firmware: str) -> None:
    """Installs by one kind of firmware, restarts, sets up, chats."""
    vm = lab.install(firmware, firmware, USER_NETWORK)
    try:
        server = Server("127.0.0.1")
        server.wait_ready(PATIENCE)
        step(f"{firmware}: /readyz answers from the disk")
        server.set_up(link_token(vm))
        channel = server.ask("POST", "/api/v1/channels", {"kind": "public", "name": "harbour"})["channel"]["id"]
        server.ask("POST", f"/api/v1/channels/{channel}/messages", {"client_id": str(uuid.uuid4()), "body": "hello"})
        colleague = server.invite("mia", channel)
        said = colleague.ask("GET", f"/api/v1/channels/{channel}/messages")["items"]
        if [message["body"] for message in said] != ["hello"]:
            raise AssertionError(f"the colleague reads {said}")
        step(f"{firmware}: set up by its link; an invited colleague reads the first message")
    finally:
        vm.stop()


def asked(lab: Lab) -> None:
    """Somebody answers the questions on the serial line, in Chinese, with a pass phrase for the data, and reads the link there."""
    vm = lab.start("asked", "bios", USER_NETWORK)
    phrase = "correct horse battery"
    questions = [
        ("简体中文", "2"),
        ("本机连接的是哪种键盘", "1"),
        ("自动获取（DHCP）", "1"),
        ("管理员通过这个名称区分它们", ""),
        ("把系统写入哪块磁盘", "1"),
        ("新建服务器", "1"),
        ("是否加密磁盘上的消息", "2"),
        ("至少 12 个字符", phrase),
        ("再次输入同一口令", phrase),
        ("输入 vda 开始安装", "vda"),
        ("请取出安装介质", "1"),
    ]
    try:
        for question, answer in questions:
            vm.console.expect(question, PATIENCE)
            vm.console.say(answer)
        step("asked: installed by its questions")
        vm.console.expect("passphrase.*hf-data", PATIENCE)
        vm.console.say(phrase)
        server = Server("127.0.0.1")
        server.wait_ready(PATIENCE)
        # The link is longer than a row.
        shown = vm.console.expect("#(hfs_.+?)状态", 300)[1]
        server.set_up(re.sub(r"\x1b\[[0-9;?]*[A-Za-z]|\s", "", shown))
        vm.console.expect("只有一台服务器，没有备节点", 300)
        step("asked: the pass phrase opens the data; the screen showed the set-up link and shows the state")
    finally:
        vm.stop()


def slots(lab: Lab) -> None:
    """A new system that works stays; one that does not start is left by itself."""
    vm = lab.install("slots", "bios", USER_NETWORK)
    server = Server("127.0.0.1")
    try:
        for name, slot in (("works", "b"), ("does not start", "b")):
            server.wait_ready(PATIENCE)
            sign_in(vm)
            source = "/dev/sr0"
            if name != "works":
                broken = "mkdir /data/new && mount /dev/sr0 /mnt && cp /mnt/boot/* /data/new/; cd /data/new && "
                broken += "head -c 1M /dev/urandom >initrd && sha256sum vmlinuz initrd root.squashfs >SHA256SUMS; cd /"
                run(vm, broken)
                source = "/data/new"
            run(vm, f"/usr/lib/holdfast/appliance/system-update {source}", 300)
            vm.login.say("reboot")
            vm.login.expect("login: ", PATIENCE)
            server.wait_ready(PATIENCE)
            sign_in(vm)
            run(vm, f"grep holdfast.slot={slot} /proc/cmdline")
            run(vm, f"until grep -q '^good={slot}$' /run/holdfast/system/grub/grubenv; do sleep 1; done", 300)
            vm.login.say("exit")
            step(f"slots: a system that {name}: the machine runs from slot {slot}")
    finally:
        vm.stop()


def tpm(lab: Lab) -> None:
    """The key of the data lies in the machine's TPM: they open by themselves, and the recovery key was shown."""
    with chip(lab.folder / "tpm") as devices:
        vm = lab.install("tpm", "efi", USER_NETWORK, *devices, encrypt="tpm")
        try:
            shown = (lab.folder / "tpm.console.log").read_text(errors="replace")
            if not re.search("([a-z]{8}-){7}[a-z]{8}", shown):
                raise RuntimeError("the installer showed no recovery key")
            server = Server("127.0.0.1")
            server.wait_ready(PATIENCE)
            server.set_up(link_token(vm))
            run(vm, "cryptsetup status hf-data | grep -q LUKS2")
            step("tpm: the encrypted data open by themselves; the recovery key was shown")
        finally:
            vm.stop()


def pair(lab: Lab) -> None:
    """Two machines with addresses of their own become a pair."""
    network = "tap,id=net,script=no,downscript=no,ifname="
    for tap in ("one", "two"):
        subprocess.run(["ip", "tuntap", "add", "dev", tap, "mode", "tap"], check=True)
        subprocess.run(["ip", "link", "set", tap, "master", "lan", "up"], check=True)
    static = {"network": "static", "gateway": f"{BRIDGE}1"}
    machines = [lab.install("one", "bios", f"{network}one", address=f"{BRIDGE}11/24", hostname="one", **static)]
    try:
        first = Server(f"{BRIDGE}11")
        first.wait_ready(PATIENCE)
        first.set_up(link_token(machines[0]))
        line = first.ask("POST", "/api/v1/admin/pair/invitations", {"kind": "standby"})["invitation"]
        more = static | {"role": "join", "join": line}
        machines.append(lab.install("two", "bios", f"{network}two", address=f"{BRIDGE}12/24", hostname="two", **more))
        end = time.monotonic() + PATIENCE
        while not (state := first.ask("GET", "/api/v1/admin/status")["pair"])["protected"]:
            if time.monotonic() > end:
                raise TimeoutError(f"no pair: {state['summary']}")
            time.sleep(2)
        step("pair: the second machine joined, the pair is protected")
    finally:
        for vm in machines:
            vm.stop()


PARTS: dict[str, Callable[[Lab], None]] = {
    "bios": lambda lab: starts(lab, "bios"),
    "efi": lambda lab: starts(lab, "efi"),
    "secure": lambda lab: starts(lab, "secure"),
    "asked": asked,
    "slots": slots,
    "tpm": tpm,
    "pair": pair,
}


def main() -> None:
    iso, names = Path(sys.argv[1]).resolve(), sys.argv[2:] or list(PARTS)
    if os.environ.get("HOLDFAST_NETNS") is None:
        os.environ["HOLDFAST_NETNS"] = "1"
        os.execvp("unshare", ["unshare", "--net", sys.executable, *sys.argv])
    for command in ("link set lo up", "link add lan type bridge", f"address add {BRIDGE}1/24 dev lan", "link set lan up"):
        subprocess.run(["ip", *command.split()], check=True)
    folder = Path(__file__).resolve().parents[3] / "target/appliance/run"
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    lab, failed = Lab(iso, folder), 0
    for name in names:
        try:
            PARTS[name](lab)
        except (OSError, RuntimeError, subprocess.SubprocessError) as error:
            step(f"{name} FAILED: {error}")
            failed += 1
    print(f"{len(names) - failed} passed, {failed} failed")
    sys.exit(failed > 0)


main()
