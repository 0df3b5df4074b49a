#!/usr/bin/env python3
"""Boots the ISO in virtual machines: installs without questions, restarts, chats, updates the system, makes a pair.

usage: appliance.py ISO [bios] [efi] [secure] [asked] [slots] [tpm] [pair] [menus] [restore] [clone] [cluster]
       without names: all of them

Needs root, qemu-system-x86, ovmf, swtpm, mtools, dosfstools, and the servers of services.py.
It runs in a network namespace of its own. Disks and logs stay in
target/appliance/run until the next run."""

import os
import re
import shutil
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path

import maintenance
from lab import BRIDGE, PATIENCE, USER_NETWORK, Lab, Server, link_token, run, sign_in, step, tap
from vm import chip


def starts(lab: Lab, firmware: str) -> None:
    """Installs by one kind of firmware, restarts, sets up, chats."""
    vm = lab.install(firmware, firmware, USER_NETWORK)
    try:
        server = Server("127.0.0.1")
        server.wait_ready(PATIENCE)
        step(f"{firmware}: /readyz answers from the disk")
        server.set_up(link_token(vm))
        channel = server.write_first_message()
        server.invite("mia", channel).check_first_message(channel)
        step(f"{firmware}: set up by its link; an invited colleague reads the first message")
    finally:
        vm.close()


def asked(lab: Lab) -> None:
    """Somebody answers the questions on the serial line, in Chinese, with a pass phrase for the data, and reads the link there."""
    vm = lab.start("asked", "bios", USER_NETWORK)
    phrase = "correct horse battery"
    questions = [
        ("简体中文", "2"),
        ("本机连接的是哪种键盘", "1"),
        ("自动获取（DHCP）", "1"),
        ("Asia/Shanghai", "1"),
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
        vm.close()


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
        vm.close()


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
            run(vm, "efibootmgr | grep Holdfast")
            maintenance.grow(vm, "It is encrypted: restart the machine")
            maintenance.restart(vm, server)
            maintenance.check_grown(vm)
            step("tpm: the encrypted data partition grew")
        finally:
            vm.close()


def pair(lab: Lab) -> None:
    """Two machines with addresses of their own become a pair."""
    static = {"network": "static", "gateway": f"{BRIDGE}1"}
    machines = [lab.install("one", "bios", tap("one"), address=f"{BRIDGE}11/24", hostname="one", **static)]
    try:
        first = Server(f"{BRIDGE}11")
        first.wait_ready(PATIENCE)
        first.set_up(link_token(machines[0]))
        line = first.ask("POST", "/api/v1/admin/pair/invitations", {"kind": "standby"})["invitation"]
        more = static | {"role": "join", "join": line}
        machines.append(lab.install("two", "bios", tap("two"), address=f"{BRIDGE}12/24", hostname="two", **more))
        end = time.monotonic() + PATIENCE
        while not (state := first.ask("GET", "/api/v1/admin/status")["pair"])["protected"]:
            if "the invitation was valid until" in machines[1].console.text:
                raise TimeoutError("the invitation expired while the second machine was installed: this computer is too busy")
            if time.monotonic() > end:
                raise TimeoutError(f"no pair: {state['summary']}")
            time.sleep(2)
        step("pair: the second machine joined, the pair is protected")
    finally:
        for vm in machines:
            vm.close()


PARTS: dict[str, Callable[[Lab], None]] = {
    "bios": lambda lab: starts(lab, "bios"),
    "efi": lambda lab: starts(lab, "efi"),
    "secure": lambda lab: starts(lab, "secure"),
    "asked": asked,
    "slots": slots,
    "tpm": tpm,
    "pair": pair,
    "menus": maintenance.menus,
    "restore": maintenance.restore,
    "clone": maintenance.clone,
    "cluster": maintenance.cluster,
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
        except (AssertionError, OSError, RuntimeError, subprocess.SubprocessError) as error:
            step(f"{name} FAILED: {error}")
            failed += 1
    print(f"{len(names) - failed} passed, {failed} failed")
    sys.exit(failed > 0)


main()
