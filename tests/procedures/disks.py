"""Damaged and rolled-back disks, within what the manual promises to survive, and the repairs that it prescribes."""

from __future__ import annotations

import os
import re
import shutil
from contextlib import suppress
from pathlib import Path

import cluster
import pair
from faults import OUTAGE_SECONDS, check_restarted, interrupted
from machine import Machine
from report import Failure, NotYet, count, until
from world import World


def flip_bit(path: Path, offset: int) -> None:
    with path.open("r+b") as file:
        os.pwrite(file.fileno(), bytes([os.pread(file.fileno(), 1, offset)[0] ^ 4]), offset)


def texts_in_log(node: Machine) -> list[tuple[Path, int]]:
    """The segment and offset of each message, oldest first."""
    pattern = re.compile(rb"(text|edit)-\d+\.")
    return [(path, found.start()) for path in node.segments() for found in pattern.finditer(path.read_bytes())]


def records_since_snapshot(node: Machine) -> int:
    indexes = [int(path.name) for path in node.data.glob("snapshots/*") if path.name.isdigit()]
    return int(node.status()["applied_index"]) - max(indexes, default=0)


def rejoin_or_replace(world: World, node: Machine) -> None:
    if not node.running:
        count("event", "damaged-node-replaced", node.log.read_text().splitlines()[-1])
        if world.clustered:
            cluster.replace(world, node, keep_data=False)
        else:
            until(f"{node} has left", lambda: pair.leave(world, node))
            world.retire(node, keep_data=False)
            pair.add_standby(world)
    elif world.clustered and node.status()["cluster"]["condition"] == "refused":
        count("event", "refused-node-joins-again", node)
        node.stop()
        world.join(node)
    elif not world.clustered and node.status().get("log_damage") and node.serves():
        node.run("switchover")


def repair(world: World) -> None:
    """Does what the status asks for, until all nodes are healthy and their logs intact."""

    def attempt() -> None:
        for node in [node for node in world.nodes if node.damaged]:
            with suppress(NotYet):
                rejoin_or_replace(world, node)
        world.require_healthy()
        for node in [node for node in world.nodes if node.damaged]:
            node.run("log", "verify")

    until("the damage is repaired", attempt)
    for node in world.nodes:
        node.damaged = False


def truncate_log(world: World) -> None:
    """A log loses its end. In a cluster, only one other node may have those records, and it may start last."""
    nodes = world.shuffled(world.voters() if world.clustered else world.nodes)
    blackout, back = world.clustered and world.chance(0.75), world.random.randint(2, 5)
    sound_last, past_snapshot = world.chance(0.8), world.chance(0.8)
    victim, lagging, sound = nodes[0], nodes[1 : len(nodes) // 2 + 1], nodes[len(nodes) // 2 + 1 :]
    for node in lagging if blackout else []:
        node.stop(kill=True)
    with world.load.paused():
        world.load.write(12)
        # A node whose log ends before its only snapshot does not start, which is the easier case.
        for _ in range(40 if past_snapshot else 0):
            if 10 <= until("the status is shown", lambda: records_since_snapshot(victim)) < 35:
                break
            world.load.write(1)
        for node in sound if blackout else []:
            node.stop(kill=True)
        # A clean stop saves the state, so the node can notice the loss. The manual excludes an unnoticed one.
        victim.stop()
    for path, offset in texts_in_log(victim)[-back:][:1]:
        count("fault", "log-truncated", f"{victim} {path.name} at {offset}")
        os.truncate(path, offset)
        for later in [segment for segment in victim.segments() if segment > path]:
            later.unlink()
    victim.damaged = True
    if blackout:
        for node in [victim, *lagging] if sound_last else world.shuffled(nodes)[1:]:
            node.start()
        # They may have to wait for the sound node.
        with suppress(Failure):
            until("a write is acknowledged", lambda: world.load.write_one(nodes), 2 * OUTAGE_SECONDS)
    for node in nodes:
        node.start()
    repair(world)


def flip_logs(world: World) -> None:
    """A bit flips anywhere in one log, or in an old record of two logs of a cluster."""
    two = world.clustered and world.chance(0.5)
    victims = world.shuffled(world.voters() if world.clustered else world.nodes)[: 1 + two]
    world.load.write(20)
    for node in victims:
        node.stop()
    for node in victims:
        if places := texts_in_log(node):
            path, offset = places[0] if two else world.random.choice(places)
            count("fault", "log-bit-flipped", f"{node} {path.name} at {offset}")
            flip_bit(path, offset)
        node.damaged = True
        node.start()
    repair(world)


def delete_state(world: World) -> None:
    """The manual calls this always safe, so it may happen on all nodes at once."""
    victims = world.shuffled(world.nodes)[: world.random.choice([1, len(world.nodes)])]
    for node in victims:
        node.stop(kill=world.chance(0.5))
    for node in victims:
        count("fault", "state-deleted", node)
        shutil.rmtree(node.data / "state")
        node.start()
        until(f"{node} has started", node.status)
        check_restarted(world, [node])
    with interrupted(world):
        world.settle()


def damage_files(world: World) -> None:
    node = world.random.choice(world.holders)
    with world.load.paused():
        world.settle()
        blobs = node.blobs()
        node.stop(kill=True)
    count("fault", "files-damaged", node)
    for size, path in sorted(blobs.items()):
        with suppress(FileNotFoundError):
            if world.chance(0.5):
                path.unlink()
            else:
                flip_bit(path, size // 2)
    node.start()
    with interrupted(world):
        world.settle()
        until("the files are repaired", lambda: node.run("files", "check"))


def roll_back(world: World) -> None:
    """A voter returns to an older image of its disk. Its peers keep running, so they must notice."""
    node, image = world.random.choice(world.voters()), world.folder / "image"
    node.stop(kill=True)
    shutil.copytree(node.data, image, ignore=shutil.ignore_patterns("run"))
    node.start()
    world.load.write(12)
    world.check()
    node.stop(kill=True)
    count("fault", "disk-rolled-back", node)
    shutil.rmtree(node.data)
    image.rename(node.data)
    node.damaged = True
    node.start()
    repair(world)
