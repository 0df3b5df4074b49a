"""Runs one seed. `run.py` starts it as the first process of new namespaces, so all servers end with it."""

from __future__ import annotations

import itertools
import json
import os
import sys
from contextlib import suppress
from pathlib import Path
from random import Random

import network
import oracle
import power
import repository
import retention
from catalogue import PROCEDURES, draw
from report import Failure, NotYet, count, counts, fail, fail_with_traceback, failures
from world import World

# Lines of the servers' logs that show whether the scaled-down limits took effect.
EVENTS = {"log-trimmed": "the log was trimmed", "filled-from-snapshot": "the bootstrap is complete"}


def play(world: World, seed: int, steps: int, names: list[str]) -> None:
    retention.set_up(world)
    for step, name in enumerate(itertools.islice(draw(world, Random(f"{seed} plan"), names), steps), 1):
        # Timing changes how many numbers a step draws, which must not change the later steps.
        world.random = Random(f"{seed} step {step}")
        count("procedure", name, f"(step {step}) on {world.members}")
        world.load.open_channel(world.active())
        world.settle()
        PROCEDURES[name].run(world)
        world.load.write(3)
        world.check()
    retention.check(world)


def diagnose(world: World) -> None:
    """Saves each status, and reports any loss behind a procedure that is stuck."""
    for machine in world.machines:
        with suppress(NotYet):
            (world.folder / f"{machine.name}.json").write_text(json.dumps(machine.status(), indent=1))
    if "LOST" in failures[-1] or "REWRITTEN" in failures[-1]:
        return
    with world.load.paused(), suppress(NotYet):
        try:
            oracle.check(world.load, [world.serving()])
        except Failure as failure:
            fail(f"in that state: {failure}")


def main() -> None:
    if os.getpid() != 1:
        sys.exit("use run.py: this changes the network of its namespace")
    binary, old_binary, suite, folder, seed, steps, *names = sys.argv[1:]
    network.start_router()
    world = (power.Room if suite == "power" else World)(int(seed), binary, Path(folder))
    try:
        if isinstance(world, power.Room):
            power.play(world, int(seed), int(steps), names)
        elif suite == "repository":
            repository.play(world, int(seed), int(steps), names, old_binary)
        else:
            play(world, int(seed), int(steps), names)
    except (Failure, NotYet) as failure:
        fail(str(failure))
        diagnose(world)
    except Exception as error:
        fail_with_traceback("the test failed", error)
    for machine in world.machines:
        machine.stop(kill=True)
        log = machine.log.read_text(errors="replace") if machine.log.exists() else ""
        counts.update({f"event {name}": log.count(line) for name, line in EVENTS.items()})
        if "panicked at" in log:
            fail(f"{machine} {log[log.index('panicked at') :][:300]}")
    (world.folder / "result.json").write_text(json.dumps({"counts": counts, "failures": failures}))


if __name__ == "__main__":
    main()
