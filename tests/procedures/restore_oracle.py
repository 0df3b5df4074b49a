"""Restores what a repository lists, by name and by time, and compares it with what users saw then.

Each procedure is followed by a sample. At the end, each backup and both ends of each span get a dry run at least.
"""

from __future__ import annotations

import copy
import shutil
from datetime import datetime, timedelta, timezone
from functools import partial
from typing import Any, NamedTuple

import oracle
from life import Life, Server, model_of
from machine import Machine
from report import Failure, NotYet, count, counts, require, trace, until
from storage import Disk, Target
from timeline import Backup, Timeline

LOSS_ALARMS = {"backup_last_copy", "backup_other_history"}
# No procedure damages a stored backup, and those that remove one behind the server's back confirm the count.
OTHER_ALARMS = {"backups_vanished", "backup_damaged"}
# While an admin watches, a server looks at its targets every five seconds.
ALARM_SECONDS = 20
PLANS_PER_STEP = 2
RESTORES_AT_END = 6


class Point(NamedTuple):
    """The options of a restore, and the time whose state it must bring back."""

    disk: Disk
    options: tuple[str, ...]
    timeline: Timeline
    at_ms: int

    def __repr__(self) -> str:
        return f"restore --from {self.disk} {' '.join(self.options)} ({self.timeline} at {self.at_ms})"

    @property
    def kind(self) -> str:
        return {"--backup": "by-name", "--to-time": "by-time"}[self.options[0]] if self.options else "newest"


def time_option(at_ms: int) -> tuple[str, str]:
    moment = datetime.fromtimestamp(0, timezone.utc) + timedelta(milliseconds=at_ms)
    return "--to-time", moment.isoformat(timespec="milliseconds")


def by_name(disk: Disk, backup: Backup) -> Point:
    return Point(disk, ("--backup", backup.name), backup.timeline, backup.complete_ms)


def backups_in(disk: Disk, history: Any, span: Any) -> list[Backup]:
    own = [backup for backup in disk.backups.values() if backup.history == history["id"]]
    return [backup for backup in own if span["from_ms"] <= backup.last_record_ms <= span["to_ms"]]


def by_time(disk: Disk, history: Any, span: Any, at_ms: int) -> Point:
    """The state at a time in a span, as the server knew it that made the next backup."""
    backups = backups_in(disk, history, span)
    if not backups:
        raise Failure(f"{disk} lists {span} in history {history['id']}, but no backup in it")
    holder = next((backup for backup in backups if backup.last_record_ms >= at_ms), backups[-1])
    options = (*time_option(at_ms), "--history", history["id"])
    return Point(disk, options, holder.timeline, min(at_ms, holder.complete_ms))


def spans(disk: Disk) -> list[tuple[Any, Any]]:
    return [(history, span) for history in disk.histories for span in history["spans"]]


def write_times(disk: Disk, history: Any, span: Any) -> list[int]:
    """The times in a span right after a write."""
    lines = {backup.timeline for backup in backups_in(disk, history, span)}
    times = {moment.answered_ms for line in lines for moment in line.moments}
    return sorted(at_ms for at_ms in times if span["from_ms"] <= at_ms <= span["to_ms"])


def draw_point(life: Life, disk: Disk) -> Point:
    random = life.world.random
    history, span = random.choice(spans(disk))
    if random.random() < 0.35:
        return by_name(disk, random.choice(backups_in(disk, history, span)))
    times = write_times(disk, history, span) or [span["from_ms"], span["to_ms"]]
    return by_time(disk, history, span, random.choice(times))


def newest(life: Life, disk: Disk) -> Point:
    """What a restore without options must give after production has made a backup."""
    own = [backup for backup in disk.backups.values() if backup.timeline is life.production.timeline]
    if not own:
        raise Failure(f"NOT LISTED: {disk} has no backup of {life.production.timeline}")
    return by_name(disk, own[-1])._replace(options=())


def restore(life: Life, machine: Machine, point: Point, *more: str) -> Any:
    trace(f"{point} {' '.join(more)}")
    try:
        return machine.run("restore", "--from", point.disk.repository, *life.key, *point.options, *more)
    except NotYet as refusal:
        raise Failure(f"NOT RESTORABLE: {point}: {str(refusal).partition(': ')[2]}") from None


def plan(life: Life, point: Point) -> Any:
    counts["check dry-run"] += 1
    return restore(life, life.examiner, point, "--dry-run")


def compare(life: Life, node: Machine, point: Point) -> None:
    """The node must show the messages, reactions, members, users and files of that time."""
    load = copy.copy(life.world.load)
    load.tokens = {}
    until("the restored server serves", lambda: require(node.serves(), f"{node} does not"))
    until("users sign in", lambda: load.sign_in(node))
    view, erased = oracle.read(load, node), point.timeline.erased

    def differences(values: Any) -> str:
        known = [key for key in {**values, **view.values} if not erased or key.kind != "user"]
        keys = [key for key in known if key._replace(kind="message") not in erased]
        shown = oracle.View({key: view.values[key] for key in keys if key in view.values})
        return oracle.differences(model_of({key: values[key] for key in keys if key in values}, load), shown, False)

    wrong = [differences(values) for values in point.timeline.allowed(point.at_ms)]
    if all(wrong):
        raise Failure(f"WRONG RESTORE: {point}: {wrong[0]}")
    oracle.check_files(load, {node: view}, everywhere=True)


def examine(life: Life, point: Point) -> None:
    node = life.examiner
    restore(life, node, point)
    node.configure()
    node.start()
    compare(life, node, point)
    node.stop(kill=True)
    shutil.rmtree(node.data)
    count("check", f"restore-{point.kind}")


def refusal_at(life: Life, disk: Disk, *options: str) -> str:
    try:
        life.examiner.run("restore", "--from", disk.repository, *life.key, *options, "--dry-run")
    except NotYet as refusal:
        return str(refusal)
    return ""


def check_choice(life: Life, disk: Disk, at_ms: int) -> None:
    """Without `--history`, a listed time restores, or the admin is asked because several histories cover it."""
    covering = [history for history, span in spans(disk) if span["from_ms"] <= at_ms <= span["to_ms"]]
    refusal = refusal_at(life, disk, *time_option(at_ms))
    if "history_ambiguous" in refusal and len(covering) > 1:
        counts["check ambiguous-time"] += 1
    elif refusal:
        raise Failure(f"NOT RESTORABLE: {disk} lists {time_option(at_ms)[1]} in {len(covering)} histories: {refusal}")


def check_gaps(life: Life, disk: Disk) -> None:
    """A time between two spans is refused, unless the earlier backup still has what users saw then."""
    for history in disk.histories:
        for index, after in enumerate(history["spans"][1:]):
            before = history["spans"][index]
            # Listings show whole seconds.
            if after["from_ms"] - before["to_ms"] > 2_000:
                at_ms = (before["to_ms"] + after["from_ms"]) // 2
                point = by_time(disk, history, before, at_ms)._replace(at_ms=at_ms)
                if "moment_not_covered" in refusal_at(life, disk, *point.options):
                    counts["check gap"] += 1
                else:
                    examine(life, point)


def check_plans(life: Life, disk: Disk, everything: bool) -> None:
    random = life.world.random
    covered = [backup for history, span in spans(disk) for backup in backups_in(disk, history, span)]
    for name, backup in disk.backups.items():
        if backup not in covered:
            raise Failure(f"NOT RESTORABLE: {disk} lists {name}, but no span has its time: {disk.histories}")
    names = [name for name in disk.backups if everything or name not in disk.planned]
    # The last one is planned as the newest.
    for name in names if everything else random.sample(names[:-1], min(len(names[:-1]), PLANS_PER_STEP)):
        plan(life, by_name(disk, disk.backups[name]))
    disk.planned = set(disk.backups)
    for history, span in spans(disk) if everything else random.sample(spans(disk), 1):
        for end in ("from_ms", "to_ms") if everything else ("from_ms",):
            plan(life, by_time(disk, history, span, span[end]))
        check_choice(life, disk, random.choice(write_times(disk, history, span) or [span["from_ms"]]))


def alarms(server: Server, target: Target) -> dict[str, str]:
    found = server.node.get("admin/backups")["alarms"]
    return {alarm["code"]: alarm["text"] for alarm in found if alarm["target"] == target.name}


def check_alarms(life: Life, server: Server) -> None:
    """A message that only a backup has needs an alarm. Without another server's or a lost record, there is none."""

    def attempt(target: Target) -> None:
        backups = target.disk.backups.values()
        others = [backup for backup in backups if not backup.accepted and not backup.is_past_of(server.timeline)]
        lacking = {text for backup in others for text in backup.texts} - server.timeline.texts_until(life.now_ms())
        raised = alarms(server, target)
        unfounded = {code: raised[code] for code in raised.keys() & (OTHER_ALARMS | (set() if others else LOSS_ALARMS))}
        require(not unfounded, f"FALSE ALARM on {server.timeline}: {unfounded}")
        missing = lacking and not raised.keys() & LOSS_ALARMS
        require(not missing, f"NO ALARM: {server.timeline} lacks {sorted(lacking)[:5]}, which {target.disk} has")
        counts.update(f"check alarm {code}" for code in raised.keys() & LOSS_ALARMS)

    for target in life.targets:
        until("the alarms are right", partial(attempt, target), ALARM_SECONDS)
    for machine in life.world.machines if life.faultless else []:
        for line in machine.log.read_text(errors="replace").splitlines():
            if any(code in line for code in LOSS_ALARMS | OTHER_ALARMS):
                raise Failure(f"FALSE ALARM in the log of {machine}: {line}")


def check(life: Life) -> None:
    """After each procedure. Production has just made a backup on both targets."""
    life.world.check()
    check_alarms(life, life.production)
    for disk in [target.disk for target in life.targets]:
        check_plans(life, disk, everything=False)
        wanted = newest(life, disk)
        if (taken := plan(life, wanted)["backup"]) not in disk.backups or by_name(disk, disk.backups[taken])[
            2:
        ] != wanted[2:]:
            raise Failure(f"WRONG RESTORE: {wanted} takes {taken} of {disk.backups[taken].timeline}")
    disk = life.world.random.choice(life.targets).disk
    examine(life, newest(life, disk) if life.world.chance(0.2) else draw_point(life, disk))


def check_end(life: Life) -> None:
    """Every disk, also the one that is away, with the ends of as many histories as the budget allows."""
    disks = [disk for disk in life.disks if disk.backups]
    for disk in disks:
        check_plans(life, disk, everything=True)
        check_gaps(life, disk)
    ends = [by_name(disk, disk.backups[history["newest"]]) for disk in disks for history in disk.histories]
    points = life.world.random.sample(ends, min(len(ends), RESTORES_AT_END // 2))
    points += [draw_point(life, disks[turn % len(disks)]) for turn in range(RESTORES_AT_END - len(points))]
    for point in points:
        examine(life, point)
