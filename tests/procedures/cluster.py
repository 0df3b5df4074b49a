"""The procedures of docs/CLUSTER.md that may lose nothing."""

from __future__ import annotations

from faults import interrupted
from machine import Machine
from report import NotYet, require, until
from world import World


def create(world: World) -> None:
    """Converts a single server or a pair."""

    def attempt() -> None:
        if not any(node.status().get("cluster") for node in world.nodes):
            world.require_healthy()
            try:
                world.serving().run("cluster", "create", *(["--from-pair"] if len(world.nodes) == 2 else []))
            except NotYet as refusal:
                if "cluster_standby_was_voter" in str(refusal):
                    world.serving().run("switchover")
                raise
        require(all(node.status().get("cluster") for node in world.nodes), "not all nodes are converted")

    with interrupted(world):
        until("the cluster exists", attempt)
        world.clustered = True
        world.drop_witness()


def dissolve(world: World) -> None:
    def attempt() -> None:
        if world.serving().status().get("cluster"):
            world.serving().run("cluster", "dissolve")

    with interrupted(world):
        until("the cluster is dissolved", attempt)
        world.clustered, world.dissolved = False, True


def add_nodes(world: World) -> None:
    new = [world.new_machine() for _ in range(1 + len(world.holders) % 2)]
    with interrupted(world, *new):
        for machine in new:
            world.join(machine)


def add_replica(world: World) -> None:
    new, upstream = world.new_machine(), world.random.choice(world.nodes)
    with interrupted(world, new):
        world.join(new, "invite", "--replica", *(["--follow", upstream.number] if world.chance(0.5) else []))
    world.check()
    # Its upstream may be removed or lost later.
    world.order("cluster", "follow", new.number)


def retire_when_unlisted(world: World, leaving: list[Machine], keep_data: bool) -> None:
    """The manual permits deleting a node's data as soon as the status no longer lists it."""

    def attempt() -> None:
        listed = world.listed()
        for node in leaving:
            if node in world.nodes and node.number not in listed:
                world.retire(node, keep_data)
        require(not set(leaving) & set(world.nodes), f"listed: {list(listed.values())}")

    until(f"{leaving} are no longer listed", attempt)


def remove(world: World, leaving: list[Machine], keep_data: bool, *flags: str) -> None:
    def attempt() -> None:
        listed = world.listed()
        if numbers := [it.number for it in leaving if it.number in listed and not listed[it.number]["leaving"]]:
            world.serving().run("cluster", "remove", *numbers, *flags)

    with interrupted(world, leaving=leaving):
        until("the removal is accepted", attempt)
        retire_when_unlisted(world, leaving, keep_data)


def remove_nodes(world: World) -> None:
    """Removes the learners and replicas if there are any, otherwise two voters."""
    keep_data, voters = world.chance(0.5), world.voters()
    world.load.write(20)
    remove(world, [node for node in world.nodes if node not in voters] or world.shuffled(voters)[:2], keep_data)


def replace(world: World, old: Machine, keep_data: bool) -> None:
    new = world.new_machine()
    with interrupted(world, new, leaving=[old]):
        world.join(new, "replace", old.number)
        retire_when_unlisted(world, [old], keep_data)


def replace_node(world: World) -> None:
    replace(world, world.random.choice(world.voters()), keep_data=world.chance(0.8))


def replace_dead_node(world: World) -> None:
    old = world.random.choice(world.voters())
    old.wipe()
    replace(world, old, keep_data=False)


def join_again(world: World) -> None:
    """A former member joins a cluster, or a single server as its standby, with its old data."""
    old = world.spares.pop(world.random.randrange(len(world.spares)))
    world.load.write(12)
    if world.chance(0.6):
        world.trim_logs()
    with interrupted(world, old):
        world.join(old)


def drain(world: World) -> None:
    node = world.random.choice(world.nodes)

    def attempt() -> None:
        answer = world.serving().run("cluster", "drain", node.number, text=True)
        require("may be stopped" in answer, answer)

    with interrupted(world):
        until(f"{node} may be stopped", attempt)
        node.stop()
        world.load.write(6)
        node.start()
        world.order("cluster", "undrain", node.number)


def transfer(world: World) -> None:
    target = world.random.choice(world.voters()).number

    def attempt() -> None:
        if world.serving().status()["cluster"]["leader"] != target:
            world.serving().run("cluster", "transfer", target)

    with interrupted(world):
        world.order("cluster", "transfer")
        until(f"node {target} leads", attempt)


def place_files(world: World) -> None:
    """Changes the zones and the number of copies, which moves files."""
    with interrupted(world):
        for node in world.shuffled(world.holders)[:3]:
            world.order("cluster", "zone", world.random.choice(["east", "west", ""]), node.number)
        world.order("cluster", "copies", world.random.choice(["all", "2"]))
        world.settle()
        world.order("cluster", "copies", "majority")
