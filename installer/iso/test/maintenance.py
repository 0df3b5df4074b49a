"""An installed machine, run from its screen: the menus, a restore, a clone, joining a cluster. The shell only checks the results."""

import re
import subprocess
import time
from contextlib import closing
from functools import cache
from pathlib import Path

from lab import BRIDGE, PASSWORD, PATIENCE, Lab, Server, converse, link_token, run, sign_in, step, tap, until
from services import ADDRESS, SMB_PASSWORD, SMB_USER, services
from vm import Vm, cd, empty_disk, usb

HOME = "Role and reset"
CLEAR = "\x15"
HOLDFAST = "holdfast --data /var/lib/holdfast/data"
FIRST, SECOND, VIRTUAL = (f"{BRIDGE}{number}" for number in (21, 22, 100))
GROWN_BYTES = 20 << 30


@cache
def original(lab: Lab) -> tuple[Path, str, str]:
    """The disk of a server that has an owner and a message; the owner's token and the channel."""
    with closing(lab.install("original", "bios", tap("first"), network="static", address=f"{FIRST}/24", hostname="first")) as vm:
        server = Server(FIRST)
        server.wait_ready(PATIENCE)
        server.set_up(link_token(vm))
        channel = server.write_first_message()
        power_off(vm)
    return lab.folder / "original.disk", server.token, channel


def copy_original(lab: Lab, name: str) -> Server:
    """Gives the machine of this name a copy of that disk; its server as the owner sees it."""
    disk, token, _ = original(lab)
    subprocess.run(["cp", "--sparse=always", disk, lab.folder / f"{name}.disk"], check=True)
    server = Server(FIRST)
    server.token = token
    return server


def power_off(vm: Vm) -> None:
    """From the root shell."""
    vm.login.say("poweroff")
    vm.process.wait(PATIENCE)


def restart(vm: Vm, server: Server) -> None:
    """From the root shell, until the server is ready and root is signed in again."""
    vm.login.say("reboot")
    vm.login.expect("login: ", PATIENCE)
    server.wait_ready(PATIENCE)
    sign_in(vm)


def open_menu(vm: Vm, number: int) -> None:
    """From the first page. Ctrl-L has all of it drawn again."""
    vm.console.forget()
    vm.console.press("\x0c")
    converse(vm, (HOME, str(number)))


def go_home(vm: Vm, shown: str) -> None:
    """From a menu whose first choice is Back."""
    converse(vm, (shown, "1"))
    vm.console.expect(HOME, PATIENCE)


def stick(lab: Lab, name: str, size: int = 256 << 20) -> Path:
    """An empty USB drive with FAT."""
    image = empty_disk(lab.folder / f"{name}.usb", size)
    subprocess.run(["mkfs.vfat", "-n", name.upper(), image], check=True, stdout=subprocess.DEVNULL)
    return image


def grow(vm: Vm, result: str) -> None:
    """Enlarges the disk of the running machine, and grows the data partition in the menu."""
    vm.monitor.say(f"block_resize disk {GROWN_BYTES >> 20}")
    run(vm, f"until [ $(blockdev --getsize64 /dev/vda) = {GROWN_BYTES} ]; do sleep 1; done")
    open_menu(vm, 2)
    converse(vm, ("Grow the data partition", "2"), (result, ""))
    go_home(vm, "Remove a disk")


def check_grown(vm: Vm) -> None:
    """The data has all of the larger disk but the system's partitions."""
    run(vm, f"[ $(df -B1 --output=size /data | tail -n 1) -gt {GROWN_BYTES - (2 << 30)} ]")


def back_up(vm: Vm, name: str, folder: str) -> None:
    """Has the server, inside its sandbox, write a backup there."""
    run(vm, f"{HOLDFAST} backup target add {name} --directory {folder} && {HOLDFAST} backup now {name} && {HOLDFAST} backup verify {name}")


def clock_error(vm: Vm, command: str = "date +%s") -> float:
    """Seconds that the machine's clock is ahead of this computer's."""
    return int(re.findall(r"\b\d{10}\b", run(vm, command))[-1]) - time.time()


def set_clock(vm: Vm) -> None:
    """The hardware clock is on Beijing time. The zone and the time are set by hand, and then by NTP."""
    hardware = "cat /sys/class/rtc/rtc0/since_epoch"
    if clock_error(vm) < 7 * 3600:
        raise AssertionError("the machine was meant to start eight hours ahead")
    open_menu(vm, 9)
    converse(vm, ("Change the time zone", "2"), ("or its city", "beijing"), (r"Asia/Shanghai  \+08:00", "3"))
    vm.console.expect("Date and time in Asia/Shanghai", PATIENCE)
    vm.console.say(time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime(time.time() + 8 * 3600 + 1800)))
    vm.console.expect("Set the NTP servers", PATIENCE)
    if not all(1500 < clock_error(vm, command) < 1900 for command in ("date +%s", hardware)):
        raise AssertionError("the clock is not at the time that was typed, half an hour ahead")
    vm.console.say("4")
    converse(vm, ("NTP servers, or nothing", ADDRESS))
    go_home(vm, f"synchronised with {ADDRESS}")
    if abs(clock_error(vm)) > 30:
        raise AssertionError("the clock does not follow the NTP server")


def add_storage(vm: Vm) -> None:
    """An empty disk, an NFS export and an SMB share; the first password is wrong."""
    menu = "Remove a disk"
    open_menu(vm, 2)
    converse(vm, (menu, "3"))
    choice(vm, r"vdb .*\[empty\]")
    converse(vm, ("Type vdb to erase", "vdb"), ("/mnt/disk/holdfast", ""))
    converse(vm, (menu, "4"), ("Server and path", f"{ADDRESS}:/backups"), ("/mnt/nfs/holdfast", ""))
    for password, result in (("wrong", "Permission denied"), (SMB_PASSWORD, "/mnt/smb/holdfast")):
        converse(vm, (menu, "5"), ("Share, such as", rf"\\{ADDRESS}\backups"), ("DOMAIN", SMB_USER), ("Password:", password), (result, ""))
    vm.console.expect(r"/mnt/disk/holdfast  [\d.]+ GB free.*/mnt/usb2/holdfast  \d+ MB free", PATIENCE)
    go_home(vm, menu)


def menus(lab: Lab) -> None:
    """Clock, disk size, backup storage and port are set, and last through a restart with other hardware and the ISO in the drive."""
    server, shares = copy_original(lab, "menus"), lab.folder / "shares"
    sticks = [stick(lab, "one"), stick(lab, "two")]
    disk = ["-drive", f"if=none,id=more,format=raw,file={empty_disk(lab.folder / 'more.disk', 1 << 30)}"]
    disk += ["-device", "virtio-blk-pci,drive=more"]
    ahead = ["-rtc", time.strftime("base=%Y-%m-%dT%H:%M:%S", time.gmtime(time.time() + 8 * 3600))]
    labels = "findmnt -no LABEL /mnt/usb; findmnt -no LABEL /mnt/usb2"
    with services(shares):
        with closing(Vm(lab.folder, "menus", "bios", tap("first"), *disk, *usb(*sticks), *ahead)) as vm:
            server.wait_ready(PATIENCE)
            sign_in(vm)
            set_clock(vm)
            step("menus: time zone, time and NTP server are set")
            grow(vm, "now fills the disk")
            check_grown(vm)
            step("menus: the data partition grew while the server ran")
            add_storage(vm)
            for kind in ("disk", "nfs", "smb"):
                back_up(vm, kind, f"/mnt/{kind}/holdfast")
            if not all(any((shares / kind / "holdfast/manifests").iterdir()) for kind in ("nfs", "smb")):
                raise AssertionError("the backups did not reach the file servers")
            step("menus: backups go to a second disk, to NFS and to SMB")
            order = re.findall("ONE|TWO", run(vm, labels))
            open_menu(vm, 4)
            converse(vm, ("Write it", "1"), ("take out the", ""))
            run(vm, "grep -q 'Linux version' /mnt/usb*/holdfast-support-*-system.txt && ! grep hfs_ /mnt/usb*/*-system.txt")
            open_menu(vm, 1)
            converse(vm, (f"{FIRST}/24.*HTTPS port", "3"), ("Port:", f"{CLEAR}443"), ("The port was changed", ""))
            go_home(vm, "HTTPS port +443")
            power_off(vm)
        # The card is in another slot, the drives come in the other order, and the ISO is first in the boot order.
        hardware = [*disk, *usb(*reversed(sticks)), *cd(lab.iso, is_first=True)]
        with closing(Vm(lab.folder, "menus", "bios", tap("first"), *hardware, card_slot=18)) as vm:
            Server(FIRST, 443).wait_ready(PATIENCE)
            step("menus: with the ISO in the drive the installed system starts, at its address although its card moved, on port 443")
            sign_in(vm)
            run(vm, "ip link show enp0s18 && date +%z | grep +0800 && timedatectl show-timesync | grep -F " + ADDRESS)
            run(vm, "for kind in disk nfs smb; do until ls -d /mnt/$kind/holdfast; do sleep 1; done; done")
            if len(order) != 2 or re.findall("ONE|TWO", run(vm, labels)) != order:
                raise AssertionError(f"the USB drives were {order} and changed their mount points")
            step("menus: zone, NTP server, shares and the mount points of the USB drives are as before")


def choice(vm: Vm, pattern: str) -> None:
    """Takes the choice whose row has the pattern."""
    vm.console.say(vm.console.expect(rf"(\d)  [^\x1b]*{pattern}", PATIENCE)[1])


def restore(lab: Lab) -> None:
    """An encrypted backup goes to a USB drive. The server's disk is then installed anew from it, by the installer's questions."""
    server, drive, key = copy_original(lab, "restore"), stick(lab, "backups", 8 << 30), lab.folder / "key.txt"
    with closing(Vm(lab.folder, "restore", "bios", tap("first"), *usb(drive))) as vm:
        server.wait_ready(PATIENCE)
        sign_in(vm)
        made = run(vm, "holdfast backup keygen --out /run/key && cat /run/key")
        key.write_text(re.findall(r"AGE-SECRET-KEY-1\w+", made)[0] + "\r\n", encoding="utf-16")
        run(vm, f"{HOLDFAST} backup set --recipient {re.findall(r'age1[a-z0-9]{58}', made)[0]}")
        back_up(vm, "usb", "/mnt/usb/holdfast")
        power_off(vm)
    keys = stick(lab, "keys")
    subprocess.run(["mcopy", "-i", keys, key, "::key.txt"], check=True)
    with closing(Vm(lab.folder, "restore", "bios", tap("first"), *usb(drive), *cd(lab.iso, is_first=True))) as vm:
        vm.console.expect("Start Holdfast from disk", PATIENCE)
        vm.console.press("v\r")  # GRUB takes "v" for the down arrow.
        converse(vm, ("English", "1"), ("Which keyboard", "1"), ("A fixed address", "2"), ("length of the network", f"{FIRST}/24"))
        converse(vm, ("Gateway", ""), ("DNS servers", ""), ("The time is correct", "1"), ("Name:", ""))
        vm.console.expect("HOLDFAST BACKUPS", PATIENCE)
        choice(vm, "HOLDFAST SERVER")
        converse(vm, ("A server from a backup", "4"), ("BACKUPS /holdfast", "3"), ("Folder on the disk", "elsewhere"))
        converse(vm, ("No attached disk has backups", "1"))
        vm.console.expect("The backup is encrypted. Save", PATIENCE)
        step("restore: the disks are named, and a wrong folder and a missing key are refused before anything is erased")
        vm.monitor.say(f"drive_add 0 if=none,id=keys,format=raw,file={keys}")
        vm.monitor.say("device_add usb-storage,drive=keys")
        while True:
            vm.console.say("3")
            converse(vm, ("Folder on the disk", "/mnt/usb/holdfast"))
            if vm.console.expect("its key was found|is encrypted. Save", PATIENCE)[0].startswith("its"):
                break
        vm.console.say("1")
        converse(vm, ("unreadable", "1"), ("holds a Holdfast server", "vda"), ("Take out the installation medium", "1"))
        step("restore: installed; restarting with the ISO in the drive")
        server.token = ""
        server.wait_ready(PATIENCE)
        server.token = server.ask("POST", "/api/v1/login", {"username": "olga", "password": PASSWORD, "device": "test"})["token"]
        server.check_first_message(original(lab)[2])
        step("restore: the owner signs in and reads the message")


def is_protected(server: Server) -> bool:
    """Whether the standby has everything; not while the server restarts."""
    try:
        return bool(server.ask("GET", "/api/v1/admin/status")["pair"]["protected"])
    except OSError:
        return False


def move_to_vlan(vm: Vm, *cards: tuple[str, str]) -> None:
    """Keeps the address, which the menu offers as it is."""
    open_menu(vm, 1)
    converse(vm, ("Change the card", "2"), *cards, ("Change the VLAN", "3"), ("VLAN ID", "10"), (r"now: 10", ""))
    converse(vm, ("length of the network", ""), ("Gateway", ""), ("DNS servers", ""), ("The network was changed", ""))
    go_home(vm, "VLAN 10")


def clone(lab: Lab) -> None:
    """A clone says so, is reset and becomes the standby. The pair gets a virtual address, and moves to a VLAN over a bond."""
    server = copy_original(lab, "first")
    copy_original(lab, "clone")
    other = ["-uuid", "11111111-2222-3333-4444-555555555555", "-netdev", tap("spare").replace("id=net", "id=spare")]
    other += ["-device", "virtio-net-pci,netdev=spare,mac=52:54:00:00:01:01"]
    with closing(Vm(lab.folder, "clone", "bios", tap("second"), *other)) as second:
        converse(second, ("was cloned or moved", "10"))
        choice(second, "Reset this machine")
        converse(second, ("New name", "second"), ("Which network card", ""), ("A fixed address", ""))
        converse(second, ("length of the network", f"{CLEAR}{SECOND}/24"), ("Gateway", ""), ("DNS servers", ""), ("Type erase", "erase"))
        second.console.expect("Setup code", PATIENCE)
        step("clone: it warned, was reset, and waits to be set up")
        with closing(Vm(lab.folder, "first", "bios", tap("first"))) as first:
            server.wait_ready(PATIENCE)
            line = server.ask("POST", "/api/v1/admin/pair/invitations", {"kind": "standby"})["invitation"]
            open_menu(second, 10)
            converse(second, ("second server of a pair", "2"), ("Type or paste", "2"), ("Invitation:", line), ("Started", ""))
            until("the clone to be the standby", lambda: is_protected(server))
            step("clone: it became the standby from its menu")
            open_menu(first, 1)
            converse(first, ("virtual IP", "4"), ("or nothing", f"{VIRTUAL}/24"), ("Do the same", ""))
            go_home(first, f"Virtual IP +{VIRTUAL}")
            open_menu(second, 1)
            converse(second, ("virtual IP", "4"), ("or nothing", f"{VIRTUAL}/24"), ("Do the same", ""))
            go_home(second, f"Virtual IP +{VIRTUAL}")
            Server(VIRTUAL).wait_ready(PATIENCE)
            step("clone: the pair answers at its virtual address")
            move_to_vlan(first)
            move_to_vlan(second, ("as a bond", "3"), ("form the bond", "2"), (r"2  \[x\]", "3"), ("bonding mode", "1"))
            for vm in (first, second):
                sign_in(vm)
            run(second, "grep -c 'Slave Interface' /proc/net/bonding/bond0 | grep -x 2 && hostname | grep -x second")
            run(second, "grep -x $(cat /sys/class/net/bond0/address) /sys/class/net/enp*/bonding_slave/perm_hwaddr")
            second.monitor.say("set_link net off")
            run(first, f"until ping -c 1 -I vlan10 {SECOND} && ping -c 1 {VIRTUAL}; do sleep 1; done")
            run(first, f"until {HOLDFAST} status --json | grep -q '\"protected\": true'; do sleep 1; done")
            step("clone: the pair is protected on VLAN 10, with one cable of the bond pulled")


def nodes_in_sync(server: Server) -> list[str]:
    """The names of those nodes of the cluster; none while the server restarts."""
    try:
        return [node["name"] for node in server.ask("GET", "/api/v1/admin/cluster")["nodes"] if node["trouble"] is None]
    except OSError:
        return []


def cluster(lab: Lab) -> None:
    """A server becomes a cluster, and a new machine joins it from its menu."""
    server = copy_original(lab, "first")
    with closing(lab.install("node", "bios", tap("second"), network="static", address=f"{SECOND}/24", hostname="second")) as second:
        second.console.expect("Setup code", PATIENCE)
        with closing(Vm(lab.folder, "first", "bios", tap("first"))):
            server.wait_ready(PATIENCE)
            server.ask("POST", "/api/v1/admin/cluster")
            until("the cluster", lambda: nodes_in_sync(server) == ["first"])
            line = server.ask("POST", "/api/v1/admin/cluster/invitations", {})["invitation"]
            open_menu(second, 10)
            converse(second, ("node of a cluster", "2"), ("Type or paste", "2"), ("Invitation:", line), ("Started", ""))
            until("the new node to be in sync", lambda: nodes_in_sync(server) == ["first", "second"])
            node = Server(SECOND)
            node.token = server.token
            node.wait_ready(PATIENCE)
            node.check_first_message(original(lab)[2])
            step("cluster: the machine joined from its menu, and serves the message")
