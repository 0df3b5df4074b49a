"""Procedures that are alike for a server, a pair and a cluster: outages, new addresses and certificates."""

from __future__ import annotations

from faults import interrupted
from machine import Machine
from report import until
from world import World


def long_outage(world: World) -> None:
    """A node fails, and returns after the others have trimmed their logs as far as they may."""
    node = world.random.choice(world.nodes)
    node.stop(kill=True)
    world.load.write(12)
    world.trim_logs(snapshots=5)
    node.start()
    with interrupted(world):
        world.settle()


def move(machine: Machine) -> None:
    machine.stop()
    machine.link.renumber()
    machine.configure()


def renumber_one(world: World) -> None:
    node = world.random.choice(world.nodes)
    move(node)
    node.start()
    with interrupted(world):
        world.settle()


def renumber_all(world: World) -> None:
    for machine in world.shuffled(world.members):
        move(machine)
    addresses = [f"{machine.number}={machine.link.address}:8444" for machine in world.members]
    for machine in world.members:
        machine.run("cluster" if world.clustered else "pair", "addresses", *addresses)
    for machine in world.shuffled(world.members):
        machine.start()
    with interrupted(world):
        world.settle()


def renew_certificate(world: World) -> None:
    node = world.random.choice(world.nodes)
    with interrupted(world):
        until("the certificate is renewed", lambda: node.run("pair", "renew"))
