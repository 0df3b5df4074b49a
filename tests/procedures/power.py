"""Power cuts that drop unsynced writes, and disks that fail writes for a while, under messages, uploads and backups."""

from __future__ import annotations

import base64
import copy
import hashlib
import threading
import time
import uuid
from contextlib import contextmanager, suppress
from pathlib import Path
from random import Random
from typing import Callable, Iterator

import backups
import pair
from drive import Drive
from machine import ENVIRONMENT, Machine
from model import File
from report import Failure, NotYet, count, fail_with_traceback, require, until
from storage import mount
from world import World

DATA_MEBIBYTES = 8192
# Too small for the copy of the binary that a server would put beside its backups.
BACKUP_MEBIBYTES = 64
UPLOAD_BYTES_MIN = 300_000
PART = "application/offset+octet-stream"


class Room(World):
    """Every machine has a drive of its own, and the backups are on another."""

    def __init__(self, seed: int, binary: str, folder: Path) -> None:
        super().__init__(seed, binary, folder)
        self.drives: dict[Machine, Drive] = {}
        self.backup_drive = Drive(folder / "drive-backups", BACKUP_MEBIBYTES)
        self.repository = self.backup_drive.path / "backups"
        self.backed_up = 0  # the last record of a backup that was reported as done
        self.boot_id = folder / "boot-id"
        self.change_boot_id()
        mount("--bind", self.boot_id, "/proc/sys/kernel/random/boot_id")

    def change_boot_id(self) -> None:
        self.boot_id.write_text(f"{uuid.uuid4()}\n")

    def new_machine(self) -> Machine:
        machine = super().new_machine()
        self.drives[machine] = Drive(self.folder / f"drive-{machine.name}", DATA_MEBIBYTES)
        machine.data = self.drives[machine].path / "data"
        machine.configure()
        # An installer would have synced the configuration.
        self.drives[machine].mount_again()
        return machine

    def cut_power(self, machines: list[Machine], reboot: bool = True) -> None:
        """Without `reboot`, the drives were lost and are mounted again under the same boot ID."""
        drives = [self.drives[machine] for machine in machines]
        drives += [self.backup_drive] if set(self.members) <= set(machines) else []
        count("fault", "power-cut" if reboot else "drive-lost", machines)
        for machine in machines:
            machine.power_off()
        for drive in drives:
            drive.cut_power()
        for process in (it for machine in machines for it in (machine.server, machine.command) if it):
            process.wait()
        for drive in drives:
            drive.mount_again()
        if reboot:
            self.change_boot_id()
        for machine in machines:
            machine.power_on()

    def back_up(self) -> None:
        node = self.serving()
        applied = node.status()["applied_index"]
        node.run("backup", "now")
        self.backed_up = max(self.backed_up, applied)
        count("event", "backup-done", applied)

    def check_backups(self) -> None:
        listed = self.order("backup", "list", "--from", self.repository)["backups"]
        if max((backup["index"] for backup in listed), default=0) < self.backed_up:
            raise Failure(f"LOST BACKUP: none has record {self.backed_up}")
        self.order("backup", "verify", "--from", self.repository)


class Upload:
    """A file in three parts: one before a fault, one during it, and the rest from where the server says."""

    def __init__(self, room: Room) -> None:
        self.room, self.node, self.token = room, room.serving(), room.load.token
        size = UPLOAD_BYTES_MIN + next(room.load.serial)
        self.content, self.acknowledged = hashlib.shake_128(str(size).encode()).digest(size), 0
        name = "filename " + base64.b64encode(f"{size}.bin".encode()).decode()
        begun = self.node.request("POST", "files/uploads", self.token, upload_length=size, upload_metadata=name)
        self.id = begun.json()["id"]
        self.path = f"files/uploads/{self.id}"
        self.send_third()

    def send(self, node: Machine, start: int, end: int) -> None:
        part = self.content[start:end]
        node.request("PATCH", self.path, self.token, part, upload_offset=start, content_type=PART).json()
        self.acknowledged = end

    def send_third(self) -> None:
        self.send(self.node, self.acknowledged, self.acknowledged + len(self.content) // 3 - 1)

    def finish(self) -> None:
        """A pair copies unfinished uploads in the background, so only a single server must have every part."""
        node, is_single = self.room.serving(), len(self.room.nodes) == 1
        found = node.request("GET", self.path, self.token)
        if found.status == 404 and not is_single:
            return count("event", "upload-not-copied")
        received = 0 if found.status == 404 else found.json()["received"]
        if is_single and received < self.acknowledged:
            raise Failure(f"LOST UPLOAD: {received} of {self.acknowledged} acknowledged bytes are there")
        if received < len(self.content):
            self.send(node, received, len(self.content))
        with self.room.load.paused():
            self.room.load.send(node, File(self.id, self.content))
        count("event", "upload-resumed", received)


@contextmanager
def busy(room: Room, upload: Upload) -> Iterator[None]:
    """Users write without a pause, the upload continues, and often a backup runs. The block starts amid all that."""
    finished, delay = threading.Event(), room.random.uniform(0.05, 1)

    def repeat(work: Callable[[], None], start_seconds: float, is_once: bool) -> None:
        try:
            time.sleep(start_seconds)
            while True:
                with suppress(NotYet):
                    work()
                if is_once or finished.wait(0.02):
                    return
        except Exception as error:
            fail_with_traceback("the load stopped", error)

    jobs: list[tuple[Callable[[], None], float, bool]] = [
        (lambda: room.load.write_one(room.nodes), 0, False),
        (lambda: room.load.write_filler(room.serving()), room.random.uniform(0, delay), True),
        (upload.send_third, max(0, delay + room.random.uniform(-0.05, 0.1)), True),
    ]
    jobs += [(room.back_up, room.random.uniform(0, delay), True)] if room.chance(0.6) else []
    threads = [threading.Thread(target=repeat, args=job, daemon=True) for job in jobs]
    for thread in threads:
        thread.start()
    time.sleep(delay)
    yield
    finished.set()
    for thread in threads:
        thread.join()


def some_members(room: Room) -> list[Machine]:
    return room.shuffled(room.members)[: room.random.choice([1, 2, 3, 3])]


def power_cut(room: Room, reboot: bool = True) -> None:
    upload, machines = until("an upload has begun", lambda: Upload(room)), some_members(room)
    with busy(room, upload):
        room.cut_power(machines, reboot)
    until("the upload is sent", upload.finish)


def fail_writes(room: Room, fault: str) -> None:
    """The server restarts on the page cache that the failure has left, and acknowledges more. Then the power is cut."""
    upload = until("an upload has begun", lambda: Upload(room))
    node = room.random.choice([upload.node, *room.nodes])
    drive = room.backup_drive if room.chance(0.15) else room.drives[node]
    with busy(room, upload), getattr(drive, fault)():
        count("fault", fault, drive.path)
        time.sleep(room.random.uniform(0.5, 2))

    def supervised(work: Callable[[], None]) -> None:
        for member in room.members:
            member.start()
        work()

    if drive.takes_writes():
        node.stop(kill=True)
        until(f"{node} has started", lambda: supervised(lambda: require(node.status(), "no status")))
        until("the upload is sent", lambda: supervised(upload.finish))
        for _ in range(5):
            until("a write is acknowledged", lambda: supervised(lambda: room.load.write_one(room.nodes)))
    else:
        count("event", "file-system-read-only")
    room.cut_power(room.members)


PROCEDURES: dict[str, Callable[[Room], None]] = {
    "power-cut": power_cut,
    "drive-lost": lambda room: power_cut(room, reboot=False),
    "pool-full": lambda room: fail_writes(room, "pool_full"),
    "io-errors": lambda room: fail_writes(room, "io_errors"),
}


def set_up(room: Room, seed: int) -> None:
    """By the seed: one server, a pair with a witness, or a pair without."""
    room.backup_drive.check_faults()
    room.load.start(room.set_up())
    if seed % 3 != 1:
        room.join(room.new_machine())
        room.settle()
    if seed % 3 == 2:
        pair.add_witness(room)
    room.repository.mkdir()
    room.order("backup", "target", "add", "usb", "--directory", room.repository)
    until("a backup is done", room.back_up)
    room.check()


def restore_last_backup(room: Room) -> None:
    """The power fails as soon as a backup is done. It must restore all that the users have written."""
    with room.load.paused():
        backups.back_up(room)
        saved = copy.deepcopy(room.load.model)
        room.cut_power(room.members)
        room.check(everywhere=True)
        backups.restore_on(room, room.new_machine(), str(room.repository))
        room.load.model.restore(saved)
        room.check(everywhere=True)


def fail_log_sync(room: Room) -> None:
    """The sync of a record of several pages fails. It needs a segment of the real size: a small one would end first."""
    node, load = room.nodes[0], room.load
    with load.paused():
        node.stop()
        del ENVIRONMENT["HOLDFAST_TEST_SMALL_LIMITS"]
        node.start()
        load.write(2)
        message = {"client_id": str(uuid.uuid4()), "body": hashlib.shake_128(b"noise").hexdigest(7000)}
        with room.drives[node].io_errors():
            count("fault", "log-sync")
            node.request("POST", f"channels/{load.ids['filler']}/messages", load.token, message)
            until(f"{node} has stopped", lambda: require(not node.running, "it runs on after a failed sync"))
        node.start()
        load.write(2)
        room.cut_power([node])
        room.check(everywhere=True)


def play(room: Room, seed: int, steps: int, names: list[str]) -> None:
    set_up(room, seed)
    for step in range(1, steps + 1):
        # In turn, so that a short run has several kinds.
        name, room.random = names[(seed + step) % len(names)], Random(f"{seed} step {step}")
        count("procedure", name, f"(step {step}) on {room.members}")
        PROCEDURES[name](room)
        room.check(everywhere=True)
        room.check_backups()
    restore_last_backup(room)
    fail_log_sync(room)
