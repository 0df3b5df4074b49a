"""Two backup targets that outlast every procedure of a seed, and the servers that write to them."""

from __future__ import annotations

import copy
import shutil
import subprocess
import time
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any, Callable, NamedTuple

from load import OWNER, READER, Load
from machine import ENVIRONMENT, Machine
from model import Key, Model, Write
from report import Failure, NotYet, count, counts, require, trace, until
from storage import OBEY_PERMISSIONS, Disk, Target, hiding, mount_memory
from timeline import Backup, Moment, Timeline, Values, message_texts
from world import World

GUEST = "gus"  # writes a few messages, and is erased on spare machines
PAST_START_DAYS = 1_000
DAY_MS = 86_400_000
# A server looks every second whether a job is due.
TICK_SECONDS = 1.15
# Keeps a write, and the times that are compared with it, in different milliseconds.
APART_SECONDS = 0.003
RETENTIONS = [
    "--keep-last=1 --keep-hourly=0 --keep-daily=0 --keep-weekly=0 --keep-monthly=0",
    "--keep-last=2 --keep-hourly=0 --keep-daily=2 --keep-weekly=0 --keep-monthly=3",
    "--keep-last=1 --keep-hourly=0 --keep-daily=0 --keep-weekly=2 --keep-monthly=12",
    "",  # the default
]


@dataclass
class Server:
    """A single server or a pair, with its users."""

    load: Load
    timeline: Timeline
    unconfirmed: bool = False  # restored, and no admin has said that it replaces the original

    @property
    def node(self) -> Machine:
        def serving() -> Machine:
            nodes = [node for node in self.load.nodes if node.serves()]
            require(nodes, "none does")
            return nodes[0]

        return until(f"a node of {self.timeline} serves", serving)

    @property
    def values(self) -> Values:
        return self.timeline.moments[-1].values


class Image(NamedTuple):
    """A snapshot of a machine."""

    folder: Path
    timeline: Timeline
    at_ms: int
    unconfirmed: bool


def model_of(values: Values, load: Load) -> Model:
    return Model({key: [Write(value, verified=True)] for key, value in values.items()}, load.model.files)


def copy_data(source: Path, destination: Path) -> None:
    subprocess.run(["cp", "-a", "--sparse=always", source, destination], check=True)


class Life:
    def __init__(self, world: World) -> None:
        self.world, self.days, folder = world, 0, world.folder
        ENVIRONMENT["HOLDFAST_TEST_CLOCK_FILE"] = str(folder / "clock")
        world.launcher = OBEY_PERMISSIONS
        self.disks = [Disk(folder / "disks" / name) for name in ("vault", "usb-a", "usb-b")]
        self.vault, self.usb = Target(folder / "mnt/vault", self.disks[0]), Target(folder / "mnt/usb", self.disks[1])
        self.targets = [self.usb, self.vault]
        self.keep_days = world.random.choice([7, 30, 90])
        self.key: list[object] = ["--key", folder / "key"] if world.chance(0.5) else []
        self.production = Server(world.load, Timeline("first"))
        self.servers = [self.production]  # those that run
        self.images: list[Image] = []
        self.guest_keys = {Key("user", GUEST)}
        self.seen_jobs: set[tuple[int, int, int]] = set()
        self.killed: Timeline | None = None  # may have stored a backup without reporting it
        self.faultless = True  # nothing has happened that justifies an alarm about lost records or backups
        # The oracle's machine reaches no target, so it can change none.
        mount_memory(folder / "memory", "512m")
        self.examiner = Machine(250, world.binary, folder / "memory", False, hiding(folder / "mnt"))
        self.examiner.log = folder / "examiner.log"
        shutil.rmtree(self.examiner.data)
        self.restore_help = self.examiner.run("restore", "--help", text=True)

    def set_up(self) -> None:
        world, load = self.world, self.world.load
        node = world.set_up()
        # Sessions expire as the days pass, and end with each restore.
        load.tokens = {name: load.tokens[name] for name in (OWNER, READER)}
        load.model.writes = {key: writes for key, writes in load.model.writes.items() if key.kind != "session"}
        self.record(self.production, lambda: self.write_as_guest(node))
        self.write(self.production, 6)
        if self.key:
            recipient = node.run("backup", "keygen", "--out", self.key[1])["public_key"]
            node.run("backup", "set", "--recipient", recipient, "--encrypted", "true")
        node.run("backup", "target", "add", "usb", "--directory", self.usb.path)
        vault = ("--directory", self.vault.path, "--append-only", "--keep-days", self.keep_days)
        node.run("backup", "target", "add", "vault", *vault)
        rules = world.random.choice(RETENTIONS).split()
        # Half a day away, so that only a shifted clock makes them due.
        hour = f"{(time.gmtime().tm_hour + 12) % 24:02}:00"
        node.run("backup", "set", *rules, "--incremental", f"daily {hour}", "--full", f"monthly 1 {hour}")
        count("event", "encrypted-life" if self.key else "unencrypted-life")
        self.back_up(self.production)
        self.settle()

    def write_as_guest(self, node: Machine) -> None:
        load, guest = self.world.load, copy.copy(self.world.load)
        load.accept_invitation(node, GUEST).json()
        load.model.history(Key("user", GUEST)).append(Write("enabled"))
        guest.tokens = {OWNER: load.tokens.pop(GUEST)}
        for room in load.model.present("channel"):
            node.request("PUT", f"channels/{load.ids[room.name]}/members/{load.ids[GUEST]}", load.token, {}).json()
        for action in (guest.send, guest.send_file, guest.send):
            action(node)
        self.guest_keys.update(load.model.present("message"))

    def now_ms(self) -> int:
        return int(time.time() * 1000) + self.days * DAY_MS

    def mark_time(self) -> int:
        time.sleep(APART_SECONDS)
        now_ms = self.now_ms()
        time.sleep(APART_SECONDS)
        return now_ms

    def record(self, server: Server, write: Callable[[], None]) -> None:
        """Adds the effect of a write to the timeline. No fault runs meanwhile, so each write gets an answer."""
        load, sent_ms = server.load, self.now_ms()
        with suppress(NotYet):
            write()
        latest = {key: writes[-1] for key, writes in load.model.writes.items()}
        if unanswered := [key for key, last in latest.items() if not last.certain]:
            raise Failure(f"{server.timeline} did not answer a write to {unanswered}")
        values = {key: last.value for key, last in latest.items() if last.value}
        load.model = model_of(values, load)
        if values != server.values:
            server.timeline.moments.append(Moment(sent_ms, self.mark_time(), values))

    def write(self, server: Server, writes: int) -> None:
        """The last write is a new message, so that losing the end of a log always loses one."""
        load, node = server.load, server.node
        actions: list[Callable[[Machine], None]] = [load.send, load.send_file, load.edit, load.delete] * 3
        actions += [load.send, load.toggle_reaction, load.toggle_member]
        for action in self.world.random.choices(actions, k=writes - 1) + actions[:1]:
            self.record(server, partial(action, node))

    def branch(self, name: str, machine: Machine, origin: Timeline, at_ms: int) -> Server:
        """Starts a machine whose data is that of `origin` at a time."""
        self.faultless = False
        load, timeline = copy.copy(self.world.load), origin.branch(f"{name}-{next(self.world.load.serial)}", at_ms)
        load.nodes, load.tokens, load.model = [machine], {}, model_of(timeline.moments[-1].values, load)
        server = Server(load, timeline)
        trace(f"{timeline} on {machine} continues {origin} from {at_ms}")
        machine.configure()
        machine.start()
        self.sign_in(server)
        machine.number = until("the status is shown", machine.status)["pair"]["member"]
        self.servers.append(server)
        return server

    def sign_in(self, server: Server) -> None:
        until("users sign in", lambda: server.load.sign_in(server.node))

    def shut_down(self, server: Server) -> None:
        self.settle()
        for node in server.load.nodes:
            node.stop(kill=True)
        self.servers.remove(server)

    def make_production(self, server: Server) -> None:
        self.production, self.world.load, self.world.nodes = server, server.load, server.load.nodes

    def take_image(self) -> Image:
        server, world = self.production, self.world
        node, folder = server.node, world.folder / f"image-{next(server.load.serial)}"
        self.settle()
        node.stop(kill=world.chance(0.5))
        copy_data(node.data, folder)
        image = Image(folder, server.timeline, self.mark_time(), server.unconfirmed)
        node.start()
        self.settle()
        return image

    def jobs(self, server: Server) -> list[Any]:
        """Also notes which backups this server has reported as done."""
        jobs: list[Any] = until("the jobs are listed", lambda: server.node.get("admin/backups/jobs"))["jobs"]
        for job in reversed(jobs):
            identity = (job["node"], job["id"], job["created_ms"])
            if job["state"] in ("waiting", "running") or identity in self.seen_jobs:
                continue
            self.seen_jobs.add(identity)
            disk, outcome = (self.usb if job["target"] == "usb" else self.vault).disk, job["outcome"] or {}
            trace(f"{server.timeline}: {job['cause']} {job['work']['kind']} on {disk}: {outcome.get('text')}")
            counts[f"job {job['work']['kind']} {outcome.get('code') or job['state']}"] += 1
            if job["state"] == "done" and job["work"]["kind"] == "backup" and outcome["backup"]:
                disk.reported[outcome["backup"]] = (server.timeline, job["started_ms"])
        return jobs

    def await_jobs(self, server: Server, targets: list[Target], since_ms: int) -> list[Any]:
        """Waits until each of these targets has had a new job and none is left, and returns the new ones."""

        def finished() -> list[Any]:
            jobs = self.jobs(server)
            new = [job for job in jobs if job["created_ms"] >= since_ms]
            require(all(job["state"] not in ("waiting", "running") for job in jobs), "a job is unfinished")
            require({job["target"] for job in new} >= {target.name for target in targets}, "no job has started")
            return new

        return until(f"{server.timeline} has run its jobs on {targets}", finished)

    def start_jobs(self, server: Server, targets: list[Target], **work: object) -> int:
        """What `backup now` and `backup prune` request. Returns the time."""
        since_ms = self.mark_time()
        for target in targets:
            server.node.request("POST", "admin/backups/jobs", body={"target": target.name, "work": work}).json()
        return since_ms

    def run_jobs(self, server: Server, targets: list[Target], **work: object) -> None:
        require_done(self.await_jobs(server, targets, self.start_jobs(server, targets, **work)))
        self.list_backups()

    def back_up(self, server: Server, full: bool = False) -> None:
        self.run_jobs(server, self.targets, kind="backup", full=full)

    def prune(self, server: Server) -> None:
        self.run_jobs(server, [self.usb], kind="prune", dry_run=False)

    def shift_clock(self, days: int) -> int:
        """Returns the last time before the shift."""
        since_ms, draft = self.mark_time(), self.world.folder / "clock.new"
        self.days += days
        draft.write_text(str(self.days))
        draft.replace(self.world.folder / "clock")
        trace(f"day {self.days} begins")
        return since_ms

    def pass_days(self, days: int) -> list[Any]:
        """Production makes up the scheduled backups and prunes. Returns those jobs."""
        counts["event day"] += days
        jobs = self.await_jobs(self.production, self.targets, self.shift_clock(days))
        node, tokens = self.production.node, self.production.load.tokens
        if not all(node.request("GET", "me", token).ok for token in tokens.values()):
            self.sign_in(self.production)
        self.list_backups()
        return jobs

    def settle(self) -> None:
        """Waits until no server has anything more to do on the targets."""
        while True:
            for server in self.servers:
                self.await_jobs(server, [], 0)
            since_ms = self.now_ms()
            time.sleep(TICK_SECONDS)
            if not any(self.await_jobs(server, [], since_ms) for server in self.servers):
                return self.list_backups()

    def list_backups(self, pruned_by_owner: bool = False) -> None:
        """Reads the mounted disks as a restore does, and fails if one has lost a message."""
        for disk in (self.usb.disk, self.vault.disk):
            files = disk.files()
            if files == disk.listed_files:
                continue
            disk.listed_files, listing = files, self.listing(disk)
            entries = {entry["name"]: entry for entry in listing["backups"]}
            before, disk.histories = disk.backups, listing["histories"]
            disk.backups = {name: before.get(name) or self.identify(disk, entry) for name, entry in entries.items()}
            for name, backup in disk.backups.items():
                backup.history = entries[name]["history"]
            gone = sorted(before.keys() - entries.keys())
            counts["event expired-by-owner" if pruned_by_owner else "event backup-pruned"] += len(gone)
            if gone and disk is self.vault.disk and not pruned_by_owner:
                raise Failure(f"REMOVED from the append-only target: {gone}")
            kept = {text for backup in disk.backups.values() for text in backup.texts | backup.replaced_texts}
            if lost := disk.texts - kept:
                where = "the server has them" if lost <= message_texts(self.production.values) else "so does the server"
                raise Failure(f"LAST COPY REMOVED: {disk} lacks {sorted(lost)[:5]} ({where}), without {gone}")
            disk.note_texts()

    def listing(self, disk: Disk) -> Any:
        try:
            return self.examiner.run("restore", "--from", disk.repository, "--list")
        except NotYet as refusal:
            require("no_backups" in str(refusal), str(refusal))
            return {"backups": [], "histories": []}

    def identify(self, disk: Disk, entry: Any) -> Backup:
        for server in self.servers if entry["name"] not in disk.reported else []:
            self.await_jobs(server, [], 0)
        timeline, started_ms = disk.reported.get(entry["name"], (self.killed, 0))
        if timeline is None or not entry.get("history"):
            raise Failure(f"{disk} lists a backup that is damaged, or that no server has made: {entry}")
        return Backup(entry["name"], entry["history"], timeline, entry["until_ms"], max(entry["until_ms"], started_ms))


def require_done(jobs: list[Any]) -> None:
    for job in jobs:
        if job["state"] != "done":
            raise Failure(f"JOB FAILED without a fault: {job['work']} on {job['target']}: {job['outcome']}")
