"""Forced steps. Each may lose only what it named beforehand, and that must return with the node that has it."""

from __future__ import annotations

from contextlib import suppress
from functools import partial
from pathlib import Path

import cluster
import pair
from faults import interrupted
from machine import Machine
from model import Key, Write
from report import NotYet, count, fail, trace, until
from world import World


def files_not_on(world: World, nodes: list[Machine], named: int | None = None) -> list[Key]:
    """`named` is the count that the command showed. It must cover the files that these nodes know of."""
    model, stored = world.load.model, {size for node in nodes for size in node.blobs()}
    missing = [key for key, file in model.files.items() if len(file.content) not in stored]
    known = [key for key in missing if all(write.value for write in model.history(key))]
    if named is not None and named < len(known):
        fail(f"UNNAMED LOSS: the command names {named} files, but {nodes} lack {len(known)}")
    return missing


def write_off(world: World, lost: list[Key]) -> None:
    """Removes permanently lost files, as "The file check" in docs/BACKUPS.md says."""

    def attempt() -> None:
        node = world.serving()
        with suppress(NotYet):
            node.run("files", "check")
        # Unlike the messages, this list also has the files that only the hold keeps.
        sizes = {len(world.load.model.files[key].content) for key in lost}
        listed = node.get("admin/files")
        if ids := {file["id"] for file in listed["largest"] + listed["missing"] if file["bytes"] in sizes}:
            node.run("files", "remove", *ids, "--yes")
            raise NotYet(f"{ids} are still referred to")

    with world.load.paused():
        until("the lost files are removed", attempt)
        for key in lost:
            del world.load.model.files[key]


def expect_back(world: World, named: list[Write], earlier_tails: set[Path]) -> None:
    """The returned nodes must resubmit the named writes, or report that they keep them in quarantine."""
    world.settle()
    if unmerged_tails(world) - earlier_tails:
        count("event", "loss-excused-by-quarantine")
        return
    with world.load.paused():
        for write in named:
            write.certain = True


def unmerged_tails(world: World) -> set[Path]:
    """The records that nodes keep in quarantine without resubmitting them. They count only with their alarm."""
    found = set()
    for node in world.nodes:
        kept = {path for path in node.data.glob("quarantine/unmerged-*") if not path.match("unmerged-state-*")}
        if kept and "records_unmerged" in str(until("the overview is shown", partial(node.get, "admin/overview"))):
            found |= kept
    return found


def fail_in_turn(world: World, nodes: list[Machine]) -> None:
    """Users write between the failures, and the leader fails last, so the logs end at different records."""
    leader = until("the status is shown", nodes[0].status)["cluster"]["leader"]
    with world.load.paused():
        for node in sorted(nodes, key=lambda node: node.number == leader):
            node.stop(kill=True)
            with suppress(NotYet):
                for action in (world.load.edit, world.load.send, world.load.delete, world.load.send):
                    action(world.serving())


def force_recovery(world: World, node: Machine) -> None:
    def attempt() -> None:
        if not node.serves():
            node.run("cluster", "recover", "--force")

    with interrupted(world, node):
        until("the recovery is accepted", attempt)
        node.start()
        world.active()


def recover(world: World) -> None:
    """A cluster loses its majority. The lost nodes either join again or never return."""
    returning, lagging, online = world.chance(0.6), world.chance(0.7), world.chance(0.5)
    voters, tails = world.shuffled(world.voters()), unmerged_tails(world)
    remaining = voters[: world.random.randint(1, len(voters) // 2)]
    lost = [node for node in world.nodes if node not in remaining]
    for node in remaining if lagging else []:
        node.stop(kill=True)
    world.load.write(15)
    fail_in_turn(world, lost)
    for node in remaining:
        node.stop(kill=True)
    for node in remaining if online else []:
        node.start()
    with world.load.paused():
        reports = {it: until("the loss is shown", partial(it.run, "cluster", "recover")) for it in remaining}
        best = max(remaining, key=lambda node: (reports[node].get("last_term", 0), reports[node]["last_index"]))
        trace(reports[best]["text"])
        named = world.load.model.doubt_after(reports[best]["last_index"])
        files_not_on(world, [best], reports[best]["files_missing"])
        missing = files_not_on(world, remaining)
        world.nodes[:] = [best]
    force_recovery(world, best)
    world.load.write(10)
    if world.chance(0.2):
        world.trim_logs()
    joining = [node for node in remaining if node is not best] + (world.shuffled(lost) if returning else [])
    with interrupted(world, *joining):
        for node in joining:
            node.stop()
            world.join(node)
    if returning:
        expect_back(world, named, tails)
    else:
        for node in lost:
            node.wipe()
        write_off(world, missing)


def remove_dead_nodes(world: World) -> None:
    """Two of five voters are lost, with the only copies of some files."""
    world.order("cluster", "copies", "2")
    world.load.write(25)
    world.settle()
    lost = world.shuffled(world.voters())[:2]
    for node in lost:
        node.stop(kill=True)
    with world.load.paused():
        missing = files_not_on(world, [node for node in world.holders if node not in lost])
    cluster.remove(world, lost, False, "--force")
    write_off(world, missing)
    world.order("cluster", "copies", "majority")


def promote(world: World) -> None:
    """The active node fails after it has continued alone. It either returns, or is removed by force."""
    returning, (active, standby), tails = world.chance(0.6), pair.roles(world), unmerged_tails(world)
    standby.stop(kill=True)
    world.load.write(15)
    active.stop(kill=True)
    with world.load.paused():
        standby.start()
        last_index = until(f"{standby} has started", standby.status)["durable_index"]
        report = until("the loss is shown", lambda: standby.run("promote"))
        trace(report["text"])
        named = world.load.model.doubt_after(last_index)
        missing = files_not_on(world, [standby], report["files_lost"])
    until("the promotion is accepted", lambda: standby.run("promote", "--force", "--yes"))
    world.load.write(10)
    if returning:
        active.start()
        with interrupted(world):
            world.settle()
        expect_back(world, named, tails)
    else:
        until(f"{active} has left", lambda: pair.leave(world, active, "--force"))
        world.retire(active, keep_data=False)
        write_off(world, missing)
        pair.add_standby(world)
