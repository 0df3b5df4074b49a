"""Kills, power failures and network cuts that interrupt a procedure. Each ends by itself."""

from __future__ import annotations

import threading
import time
from contextlib import contextmanager
from random import Random
from typing import Iterator, Sequence

import oracle
from machine import Machine
from report import count, fail_with_traceback, trace
from world import World

# Long enough for an election, and for a failover without a witness.
OUTAGE_SECONDS = 5


@contextmanager
def partition(side: list[Machine], others: list[Machine], one_way: bool = False) -> Iterator[None]:
    routes = [(a.link, b.link) for a in side for b in others]
    routes += [] if one_way else [(b, a) for a, b in routes]
    for source, destination in routes:
        source.block(destination, True)
    yield
    for source, destination in routes:
        source.block(destination, False)
    trace("the network is repaired")


def check_restarted(world: World, machines: list[Machine]) -> None:
    # A procedure that has paused the load may be waiting for this fault to end.
    if world.load.lock.acquire(timeout=1):
        try:
            for machine in machines:
                if machine in world.checked and machine in world.nodes and not machine.damaged:
                    oracle.check_restarted(world.load, machine)
        finally:
            world.load.lock.release()


def kill(world: World, random: Random, machines: list[Machine]) -> None:
    count("fault", "kill", machines[0])
    machines[0].power_off()
    time.sleep(random.uniform(0, OUTAGE_SECONDS))
    machines[0].power_on()


def power_failure(world: World, random: Random, machines: list[Machine]) -> None:
    """All machines fail at once, and some start well before the others."""
    split = random.choice([1, random.randint(1, len(machines))])
    count("fault", "power-failure", f"{machines[:split]} start before {machines[split:]}")
    for machine in machines:
        machine.power_off()
    for machine in machines[:split]:
        machine.power_on()
    time.sleep(random.uniform(2, OUTAGE_SECONDS))
    check_restarted(world, machines[:split])
    for machine in machines[split:]:
        machine.power_on()


def cut(world: World, random: Random, machines: list[Machine]) -> None:
    if len(machines) == 1:
        return kill(world, random, machines)
    kind, split = random.choice(["cut", "cut", "cut-one-way", "cut-one-link"]), random.randint(1, len(machines) - 1)
    side, others = (machines[:1], machines[1:2]) if kind == "cut-one-link" else (machines[:split], machines[split:])
    count("fault", kind, f"{side} from {others}")
    with partition(side, others, one_way=kind == "cut-one-way"):
        time.sleep(random.uniform(1, OUTAGE_SECONDS + 2))


@contextmanager
def interrupted(world: World, *joining: Machine, leaving: Sequence[Machine] = ()) -> Iterator[None]:
    """Usually starts a fault during the block, and waits for its end after the block.

    Data is copied after `invite` and `join`, or after `remove`, so the fault often waits for these commands.
    """
    random = Random(world.random.random())
    fault = random.choice([None, None, kill, kill, cut, cut, power_failure, power_failure, power_failure])
    delay = random.uniform(0, random.choice([0.3, 1, 2]))
    machines = [machine for machine in world.machines if machine.enabled or machine in joining]
    slow = machines if fault and random.random() < (0.8 if leaving else 0.3) else []
    random.shuffle(machines)
    if random.random() < 0.7:
        machines.sort(key=lambda machine: machine in leaving)
    commands = random.choice([0, 1, 2, 2] if joining else [0, 1, 1, 1] if leaving else [0])
    due, finished = sum(machine.commands_done for machine in machines) + commands, threading.Event()

    def strike() -> None:
        try:
            if fault and machines:
                while sum(machine.commands_done for machine in machines) < due and not finished.is_set():
                    finished.wait(0.1)
                time.sleep(delay)
                fault(world, random, machines)
            for machine in slow:
                machine.link.throttle(False)
        except Exception as error:
            fail_with_traceback("a fault could not be injected", error)

    if slow:
        count("fault", "slow-network")
    for machine in slow:
        machine.link.throttle(True)
    thread = threading.Thread(target=strike, daemon=True)
    thread.start()
    yield
    finished.set()
    thread.join()
