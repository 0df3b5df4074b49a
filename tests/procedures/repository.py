"""The procedures in the life of a backup repository. Each is followed by a backup and by the restore oracle."""

from __future__ import annotations

import re
import shutil
import time
from contextlib import contextmanager, suppress
from random import Random
from typing import Any, Callable, Iterator, NamedTuple

import pair
import restore_oracle
from life import GUEST, PAST_START_DAYS, RETENTIONS, Image, Life, Server, copy_data, require_done
from load import Load
from machine import Machine
from report import Failure, NotYet, count, counts, require, until
from restore_oracle import ALARM_SECONDS, Point, alarms, check_alarms
from storage import REFUSING_FOLDERS, Disk, Target
from timeline import message_texts
from world import World

YEAR_DAYS = [1, 2, 6, 21, 45, 80, 90, 120]
KILL_SECONDS_MAX = 3


def work_day(life: Life) -> None:
    for _ in range(life.world.random.randint(1, 3)):
        life.write(life.production, 4)
        life.back_up(life.production, full=life.world.chance(0.3))


def age(life: Life, periods: list[int]) -> None:
    for days in periods:
        life.write(life.production, 3)
        require_done(life.pass_days(days))


def pass_weeks(life: Life) -> None:
    age(life, life.world.random.choices([1, 3, 10, 35], k=3))


def pass_year(life: Life) -> None:
    periods = life.world.random.sample(YEAR_DAYS, len(YEAR_DAYS))
    for half in (periods[:4], periods[4:]):
        age(life, half)
        prune_as_owner(life)


def prune_as_owner(life: Life) -> None:
    """The storage's owner prunes the append-only target, and knows nothing of any server."""
    life.settle()
    life.examiner.run("backup", "prune", "--from", life.vault.disk.repository, "--keep-days", life.keep_days)
    life.list_backups(pruned_by_owner=True)


def expire_vault(life: Life) -> None:
    age(life, [life.keep_days + 1, 32])
    prune_as_owner(life)


def trim_log(life: Life) -> None:
    for _ in range(2):
        life.world.trim_logs(snapshots=2)
        life.write(life.production, 2)
        life.back_up(life.production)


@contextmanager
def obstructed(life: Life, disk: Disk, folders: list[str]) -> Iterator[None]:
    random = life.world.random
    obstacle = random.choice([*folders, "full"])
    count("fault", "disk-full" if obstacle == "full" else f"refusing-{obstacle}", disk)
    with disk.full(random.choice([0, 1, 2, 12])) if obstacle == "full" else disk.refusing(obstacle):
        yield


def fail_run(life: Life, server: Server, folders: list[str]) -> None:
    """The run may succeed if it needs nothing of what is refused. It must then restore like any other."""
    target, full = life.world.random.choice(life.targets), life.world.chance(0.3)
    with obstructed(life, target.disk, folders):
        life.await_jobs(server, [target], life.start_jobs(server, [target], kind="backup", full=full))
    life.list_backups()


def fail_backups(life: Life) -> None:
    for _ in range(life.world.random.randint(1, 3)):
        life.write(life.production, 3)
        fail_run(life, life.production, [name for name in REFUSING_FOLDERS if name != "markers"])


def retry_schedule(life: Life) -> None:
    """A scheduled run fails late, and its retry has the same records. `backup now` would add one to the audit log."""
    life.write(life.production, 3)
    late = ["manifests", "manifests", "blob-lists"]
    with obstructed(life, life.vault.disk, late), obstructed(life, life.usb.disk, late):
        life.pass_days(1)
    require_done(life.pass_days(1))


def kill_run(life: Life) -> None:
    """The server is killed as soon as a backup or a pruning has changed a few files."""
    server, random = life.production, life.world.random
    node, pruning = server.node, life.world.chance(0.3)
    target, changes = life.usb if pruning else random.choice(life.targets), random.randint(1, 5)
    life.write(server, 4)
    if pruning:
        life.back_up(server, full=True)
    work: dict[str, Any] = (
        {"kind": "prune", "dry_run": False} if pruning else {"kind": "backup", "full": random.random() < 0.5}
    )
    before, deadline = target.disk.files(), time.monotonic() + KILL_SECONDS_MAX
    life.start_jobs(server, [target], **work)
    while len(before ^ target.disk.files()) < changes and time.monotonic() < deadline:
        time.sleep(0.004)
    node.stop(kill=True)
    count("fault", f"kill-{work['kind']}", f"{target} after {len(before ^ target.disk.files())} changes")
    life.killed = server.timeline
    node.start()
    life.world.settle()
    life.settle()
    life.killed = None


def rotate_disk(life: Life) -> None:
    """The other USB disk returns, perhaps after a run without any, or after the log has left it behind."""
    server, usb = life.production, life.usb
    other = next(disk for disk in life.disks[1:] if disk is not usb.disk)
    usb.unplug()
    if life.world.chance(0.4):
        life.write(server, 2)
        life.await_jobs(server, [usb], life.start_jobs(server, [usb], kind="backup", full=False))
    usb.plug(other)
    life.write(server, 3)
    life.back_up(server)
    if life.world.chance(0.5):
        trim_log(life)


def vanish(life: Life) -> None:
    """All backups leave a disk. They are put back, or the admin confirms their count."""
    server, target = life.production, life.world.random.choice(life.targets)
    disk, aside = target.disk, target.disk.root / f"aside-{next(server.load.serial)}"
    life.faultless = False
    disk.repository.rename(aside)
    disk.repository.mkdir()

    def alarm() -> str:
        raised = alarms(server, target)
        require("backups_vanished" in raised, f"NO ALARM: {disk} is empty: {raised}")
        return raised["backups_vanished"]

    disk_backups, disk_texts = disk.backups, disk.texts
    disk.backups, disk.texts = {}, set()
    # The schedule would fill the empty disk at once.
    with disk.refusing("manifests"):
        until("the loss is noticed", alarm, ALARM_SECONDS)
        life.settle()
    if life.world.chance(0.5):
        shutil.rmtree(disk.repository)
        aside.rename(disk.repository)
        disk.backups, disk.texts = disk_backups, disk_texts
        return
    life.back_up(server)
    accept_vanished(life, target, alarm())


def accept_vanished(life: Life, target: Target, alarm: str) -> None:
    backups = re.findall(r"--vanished (\d+)", alarm)[0]
    life.production.node.run("backup", "accept-loss", target.name, "--vanished", backups)
    count("event", "vanished-accepted", f"{backups} on {target.disk}")
    # An older image of the machine would rightly miss others.
    life.images.clear()


def take_image(life: Life) -> None:
    life.images.append(life.take_image())


def go_on_after_loss(life: Life) -> None:
    """The alarm comes before any backup. Then the new log outgrows the lost one, and retention has its chance."""
    server, world = life.production, life.world
    life.settle()
    world.check()
    check_alarms(life, server)
    if world.chance(0.5):
        life.write(server, 2)
        fail_run(life, server, ["markers", "markers", "manifests", "log"])
    if world.chance(0.5):
        world.trim_logs(snapshots=world.random.choice([1, 3]))
    life.write(server, 4)
    life.back_up(server, full=True)
    if world.chance(0.6):
        age(life, world.random.choices([2, 35, 100], k=2))
    else:
        life.prune(server)


def roll_back(life: Life) -> None:
    """The machine returns to a snapshot, of this procedure or of an earlier one."""
    server, world = life.production, life.world
    if not life.images or world.chance(0.3):
        take_image(life)
        work_day(life)
    image = world.random.choice(life.images)
    if world.chance(0.5):
        life.write(server, 2)
    return_to(life, image)
    go_on_after_loss(life)


def return_to(life: Life, image: Image) -> None:
    node = life.production.node
    life.shut_down(life.production)
    shutil.rmtree(node.data)
    copy_data(image.folder, node.data)
    life.make_production(life.branch("rollback", node, image.timeline, image.at_ms))
    life.production.unconfirmed = image.unconfirmed


def repeat_range(life: Life) -> None:
    """A run fails after its log part, and the machine is rolled back. Other records then get the same numbers."""
    image, target = life.take_image(), life.vault if life.world.chance(0.7) else life.usb
    life.write(life.production, 9)
    with target.disk.refusing("manifests"):
        life.await_jobs(
            life.production, [target], life.start_jobs(life.production, [target], kind="backup", full=False)
        )
    last = life.production.node.status()["applied_index"]
    return_to(life, image)
    # Starting a job adds one record to the audit log.
    while life.production.node.status()["applied_index"] < last - 1:
        life.write(life.production, 1)
    life.run_jobs(life.production, [target], kind="backup", full=False)


def start_restored(life: Life, name: str, machine: Machine, point: Point, *answer: str) -> Server:
    restore_oracle.restore(life, machine, point, "--force", *answer)
    server = life.branch(name, machine, point.timeline, point.at_ms)
    server.unconfirmed = not answer
    restore_oracle.compare(life, server.node, point)
    return server


def draw_origin(life: Life) -> Point:
    """A backup or a time to go on from, whose state is certain."""
    disk = life.world.random.choice(life.targets).disk
    point = restore_oracle.draw_point(life, disk)
    is_certain = len(point.timeline.allowed(point.at_ms)) == 1 and not point.timeline.erased
    return point if is_certain and life.world.chance(0.7) else restore_oracle.newest(life, disk)


def restore(life: Life) -> None:
    """Production is given up, and restored on its machine or on a new one."""
    old, world = life.production, life.world
    machine, point = old.node if world.chance(0.5) else world.new_machine(), draw_origin(life)
    answers = world.chance(0.4) and "--replace-original" in life.restore_help
    life.shut_down(old)
    # A rollback to before a restore would bring back the original beside its replacement.
    life.images.clear()
    life.make_production(start_restored(life, "restore", machine, point, *["--replace-original"] * answers))
    if world.chance(0.4):
        confirm_replacement(life)
    go_on_after_loss(life)


def confirm_replacement(life: Life) -> None:
    if life.production.unconfirmed:
        life.production.node.run("backup", "confirm-replacement")
        life.production.unconfirmed = False
        count("event", "replacement-confirmed")


def accept_losses(life: Life) -> None:
    """The admin gives up one history's records, with the count in its alarm. Then retention may remove them."""
    server, target = life.production, life.world.random.choice(targets_with_losses(life))
    confirm_replacement(life)
    life.back_up(server)
    found = [alarm["text"] for alarm in server.node.get("admin/backups")["alarms"] if alarm["target"] == target.name]
    losses = re.findall(r"backup (\S+) on .*? --history (\S+) --records (\d+)", "\n".join(found))
    for name, history, records in life.world.random.sample(losses, min(len(losses), 2)):
        accept_loss(life, target, history, int(records), name)
    life.back_up(server, full=True)
    age(life, [35])


def accept_loss(life: Life, target: Target, history: str, records: int, newest: str) -> None:
    server, disk = life.production, target.disk
    lost = [backup for backup in disk.backups.values() if backup.history == history and backup.name <= newest]
    lost = [backup for backup in lost if not backup.is_past_of(server.timeline)]
    last = disk.backups[newest]
    writes = [moment for moment in last.timeline.until(last.complete_ms) if moment not in server.timeline.moments]
    if records < len(writes):
        raise Failure(f"WRONG COUNT: {records} records in {history} on {disk}, but {len(writes)} writes are lost")
    command = ("backup", "accept-loss", target.name, "--history", history, "--records")
    with suppress(NotYet):
        server.node.run(*command, records + 1)
        raise Failure(f"WRONG COUNT accepted for {history} on {disk}")
    server.node.run(*command, records)
    count("event", "loss-accepted", f"{history} on {disk}")
    for backup in lost:
        backup.accepted = True
    disk.note_texts()


def run_beside(life: Life, second: Server) -> None:
    """Both servers back up and prune in turns, and once at the same time."""
    production, world = life.production, life.world
    life.settle()
    for server in (second, production, second):
        life.write(server, 3)
        life.back_up(server, full=world.chance(0.6))
        if world.chance(0.7):
            life.prune(server)
    since_ms = life.start_jobs(production, life.targets, kind="backup", full=False)
    life.back_up(second)
    require_done(life.await_jobs(production, life.targets, since_ms))
    life.list_backups()
    life.prune(second)
    life.shut_down(second)


def run_spare(life: Life) -> None:
    """A script restores a spare machine and gives no answer. Somebody tries an erasure there."""
    spare = start_restored(life, "spare", life.world.new_machine(), draw_origin(life))
    erase_guest(life, spare)
    run_beside(life, spare)
    life.write(life.production, 2)
    life.back_up(life.production)
    restore_oracle.examine(life, restore_oracle.newest(life, life.world.random.choice(life.targets).disk))


def erase_guest(life: Life, server: Server) -> None:
    node, load = server.node, server.load
    request = node.run("retention", "erase", GUEST, "--delete-messages", "--reason", "Trial")
    node.run("retention", "approve", request["id"])
    server.timeline.erased |= life.guest_keys
    texts = message_texts({key: text for key, text in server.values.items() if key in life.guest_keys})

    def is_erased() -> None:
        rooms = [load.ids[room.name] for room in load.model.present("channel")]
        require(not [it for room in rooms for it in load.messages(node, room) if it.get("body") in texts], "not yet")

    until("the guest's messages are erased", is_erased)


def run_rehearsal(life: Life) -> None:
    point = draw_origin(life)
    before = stored_files(life)
    server = start_restored(life, "rehearsal", life.world.new_machine(), point, "--rehearsal")
    erase_guest(life, server)
    life.write(server, 3)
    try_to_write(server.node, "rehearsal")
    life.shut_down(server)
    require_unchanged(life, before)


def run_clone(life: Life) -> None:
    """A copy of the machine runs beside it, with the same identity."""
    image, machine = life.take_image(), life.world.new_machine()
    shutil.rmtree(machine.data)
    copy_data(image.folder, machine.data)
    run_beside(life, life.branch("clone", machine, image.timeline, image.at_ms))
    life.back_up(life.production)
    # The clone may have pruned backups that production would keep, though no last copy.
    if alarm := alarms(life.production, life.usb).get("backups_vanished"):
        accept_vanished(life, life.usb, alarm)


def try_to_write(node: Machine, code: str) -> None:
    for command in (("now",), ("now", "--full"), ("prune",)):
        try:
            node.run("backup", *command)
        except NotYet:
            continue
        raise Failure(f"NOT REFUSED: {node} ran backup {command}, instead of failing with {code}")


def stored_files(life: Life) -> set[str]:
    return life.usb.disk.files() | life.vault.disk.files()


def require_unchanged(life: Life, before: set[str]) -> None:
    if changed := before ^ stored_files(life):
        raise Failure(f"FOREIGN WRITE: {sorted(changed)[:5]}")


def run_stranger(life: Life) -> None:
    """A new installation is given the same folder."""
    machine, target = life.world.new_machine(), life.world.random.choice(life.targets)
    before = stored_files(life)
    machine.start()
    Load(0, [machine]).set_up(machine)
    machine.run("backup", "set", *RETENTIONS[0].split())
    try:
        machine.run("backup", "target", "add", "old", "--directory", target.path)
    except NotYet as refusal:
        require("repository_foreign" in str(refusal), str(refusal))
    else:
        try_to_write(machine, "repository_foreign")
    machine.wipe()
    require_unchanged(life, before)


def add_standby(life: Life) -> None:
    life.images.clear()
    life.world.join(life.world.new_machine())
    life.world.settle()
    continue_on_standby(life, 1)


def continue_on_standby(life: Life, days: int) -> None:
    """The standby makes the scheduled backups, which must fit to those of the other node."""
    age(life, [days])
    restore_oracle.examine(life, restore_oracle.newest(life, life.vault.disk))


def switch_over(life: Life) -> None:
    active = life.production.node
    until("the roles have changed", lambda: pair.hand_over(life.world, active))
    continue_on_standby(life, life.world.random.choice([1, 35]))


def remove_standby(life: Life) -> None:
    old = life.world.random.choice(life.world.nodes)
    pair.take_out(life.world, old)
    old.wipe()


def targets_with_losses(life: Life) -> list[Target]:
    def has_loss(disk: Disk) -> bool:
        return any(not it.accepted and not it.is_past_of(life.production.timeline) for it in disk.backups.values())

    return [target for target in life.targets if has_loss(target.disk)]


def always(life: Life) -> bool:
    return True


def is_single(life: Life) -> bool:
    return len(life.world.nodes) == 1


def is_pair(life: Life) -> bool:
    return not is_single(life)


def can_add_standby(life: Life) -> bool:
    """TLS checks a new certificate against the real clock."""
    return is_single(life) and life.days <= 0


def can_rehearse(life: Life) -> bool:
    return "--rehearsal" in life.restore_help


class Procedure(NamedTuple):
    run: Callable[[Life], None]
    is_possible: Callable[[Life], object]
    weight: int


PROCEDURES = {
    "work-day": Procedure(work_day, always, 1),
    "pass-weeks": Procedure(pass_weeks, always, 2),
    "pass-year": Procedure(pass_year, always, 3),
    "expire-vault": Procedure(expire_vault, always, 2),
    "trim-log": Procedure(trim_log, always, 2),
    "fail-backups": Procedure(fail_backups, always, 3),
    "retry-schedule": Procedure(retry_schedule, always, 3),
    "kill-run": Procedure(kill_run, always, 3),
    "rotate-disk": Procedure(rotate_disk, always, 4),
    "vanish": Procedure(vanish, is_single, 1),
    "take-image": Procedure(take_image, is_single, 2),
    "roll-back": Procedure(roll_back, is_single, 4),
    "repeat-range": Procedure(repeat_range, is_single, 2),
    "restore": Procedure(restore, always, 4),
    "accept-losses": Procedure(accept_losses, targets_with_losses, 4),
    "run-spare": Procedure(run_spare, always, 3),
    "run-rehearsal": Procedure(run_rehearsal, can_rehearse, 1),
    "run-clone": Procedure(run_clone, is_single, 2),
    "run-stranger": Procedure(run_stranger, always, 1),
    "add-standby": Procedure(add_standby, can_add_standby, 3),
    "switch-over": Procedure(switch_over, is_pair, 5),
    "remove-standby": Procedure(remove_standby, is_pair, 6),
}


def begin_on_release(life: Life, binary: str) -> None:
    """An older version writes the first backups, one of them after a failed run, and is then updated."""
    current, life.world.binary = life.world.binary, binary
    life.set_up()
    retry_schedule(life)
    work_day(life)
    life.settle()
    node = life.production.node
    node.stop()
    life.world.binary = node.binary = current
    node.start()
    count("event", "updated")


def finish_step(life: Life) -> None:
    life.write(life.production, 3)
    life.back_up(life.production)
    life.settle()
    restore_oracle.check(life)


def play(world: World, seed: int, steps: int, names: list[str], old_binary: str) -> None:
    life = Life(world)
    try:
        if old_binary:
            begin_on_release(life, old_binary)
        else:
            # In the past, a standby can join on any day. In the future, leftover files are old enough to be pruned.
            life.shift_clock(Random(f"{seed} start").choice([0, -PAST_START_DAYS]))
            life.set_up()
        for step in range(1, steps + 1):
            # Each procedure gets its own lot, so that one more or less in the catalogue changes few seeds.
            possible = [name for name in names if PROCEDURES[name].is_possible(life)] or ["work-day"]
            name = min(possible, key=lambda it: Random(f"{seed} {step} {it}").expovariate(PROCEDURES[it].weight))
            world.random = Random(f"{seed} step {step}")
            count("procedure", name, f"(step {step}) on {world.members}, day {life.days}")
            PROCEDURES[name].run(life)
            finish_step(life)
        restore_oracle.check_end(life)
    finally:
        life.examiner.stop(kill=True)
        for disk in life.disks:
            counts["event log-part-renamed"] += sum(bool(re.search(r"/log/.*Z\.zst", it)) for it in disk.files())
            # The disks end with the namespace.
            shutil.make_archive(str(world.folder / disk.name), "tar", disk.root)
