"""The procedures of docs/PAIR.md that may lose nothing."""

from __future__ import annotations

import json

from faults import interrupted, partition
from machine import Machine
from model import Key, Write
from report import Failure, NotYet, count, require, until
from world import World

# After this, the administrator starts the old machine again, as the refusal of `pair leave` advises.
LEAVE_SECONDS = 10


def roles(world: World) -> tuple[Machine, Machine]:
    active = world.active()
    return active, next(node for node in world.nodes if node is not active)


def add_standby(world: World) -> None:
    new = world.new_machine()
    with interrupted(world, new):
        world.join(new)


def add_witness(world: World) -> None:
    """Adds a witness, or replaces a lost one."""
    world.drop_witness()
    new = world.new_machine()
    new.start()
    until(f"{new} has started", new.status)

    def attempt() -> int:
        invitation = world.serving().run("pair", "invite", "--witness")["invitation"]
        return int(new.run("witness", "--join", invitation, "--yes", "--name", new.name)["member"])

    new.number, world.witness = until("the witness has joined", attempt), new
    with interrupted(world):
        world.settle()


def leave(world: World, machine: Machine, *flags: str) -> None:
    if machine.number in world.listed():
        world.serving().run("pair", "leave", machine.number, "--yes", *flags)


def remove_witness(world: World) -> None:
    if witness := world.witness:
        with interrupted(world):
            until("the witness is removed", lambda: leave(world, witness))
        world.drop_witness()


def hand_over(world: World, node: Machine) -> None:
    world.require_healthy()
    if node.serves():
        node.run("switchover")
        world.require_healthy()


def switchover(world: World) -> None:
    active = world.active()
    with interrupted(world):
        until("the roles have changed", lambda: hand_over(world, active))


def take_out(world: World, old: Machine) -> None:
    def attempt() -> None:
        if old.number not in world.listed():
            return
        hand_over(world, old)
        old.stop()
        try:
            until(f"{old} has left", lambda: leave(world, old), LEAVE_SECONDS)
        except Failure as reason:
            old.start()
            raise NotYet(reason) from None

    until(f"{old} is removed", attempt)
    old.stop()
    world.nodes.remove(old)


def remove_standby(world: World) -> None:
    keep_data, old = world.chance(0.8), world.random.choice(world.nodes)
    with interrupted(world):
        take_out(world, old)
        world.retire(old, keep_data)
    remove_witness(world)


def replace_node(world: World) -> None:
    keep_data, old, new = world.chance(0.5), world.random.choice(world.nodes), world.new_machine()
    with interrupted(world, new):
        take_out(world, old)
        world.join(new)
        world.settle()
        world.retire(old, keep_data)


def edit_on_both_sides(world: World, key: Key) -> list[str]:
    load = world.load
    texts = [f"contested-{next(load.serial)}." for _ in world.nodes]
    for index, node in enumerate(world.nodes):
        path, version = load.locate(node, key)
        node.request("PATCH", path, load.token, {"body": texts[index]}, if_match=version).json()
    load.model.history(key).extend([Write(texts[0]), Write(texts[1], certain=False)])
    return texts


def split(world: World) -> None:
    """Without a witness, both sides accept writes. Of two edits of one message, a conflict keeps the other."""
    load = world.load
    count("fault", "split")
    with partition(world.nodes[:1], world.nodes[1:]):
        until("both nodes are active", lambda: require(all(node.serves() for node in world.nodes), "one is not"))
        for node in world.nodes:
            load.write(10, [node])
        with load.paused():
            shared = [key for key in load.model.present("message") if load.model.history(key)[-1].verified]
            texts = edit_on_both_sides(world, shared[-1]) if shared else []
        if world.chance(0.3):
            world.trim_logs()
    with interrupted(world):
        world.settle()
    world.check()
    conflicts = json.dumps(until("conflicts are listed", lambda: world.serving().get("admin/conflicts", load.token)))
    if not all(text in conflicts for text in texts):
        raise Failure(f"LOST WRITES: no conflict has {texts}: {conflicts}")
