"""The installation as its administrator knows it, and the steps that many procedures share."""

from __future__ import annotations

import json
import time
from pathlib import Path
from random import Random
from typing import Any

import oracle
from load import Load
from machine import Machine
from report import Failure, NotYet, count, require, until

# With the scaled-down limits, a server looks every second whether to take a snapshot and trim its log.
MAINTENANCE_SECONDS = 1.1
# A node keeps four invitations open, which must outlast a fault.
JOIN_RETRY_SECONDS = 3


class World:
    def __init__(self, seed: int, binary: str, folder: Path) -> None:
        self.random, self.binary, self.folder = Random(seed), binary, folder
        # Without pass-through, the oracle reads a standby's own data.
        self.pass_through = self.chance(0.3)
        self.launcher: tuple[str, ...] = ()  # comes before the binary in the command lines of new machines
        self.machines: list[Machine] = []
        self.nodes: list[Machine] = []  # the members that have data
        self.checked: list[Machine] = []  # those of the last check
        self.spares: list[Machine] = []  # former members that still have their data
        self.witness: Machine | None = None
        self.clustered = False
        self.dissolved = False
        self.load = Load(seed, self.nodes)

    def set_up(self) -> Machine:
        first = self.new_machine()
        first.start()
        self.load.set_up(first)
        first.number = first.status()["pair"]["member"]
        self.nodes.append(first)
        return first

    def chance(self, probability: float) -> bool:
        return self.random.random() < probability

    def shuffled(self, machines: list[Machine]) -> list[Machine]:
        return self.random.sample(machines, len(machines))

    def new_machine(self) -> Machine:
        self.machines.append(
            Machine(len(self.machines) + 1, self.binary, self.folder, self.pass_through, self.launcher)
        )
        return self.machines[-1]

    @property
    def members(self) -> list[Machine]:
        return self.nodes + ([self.witness] if self.witness else [])

    @property
    def holders(self) -> list[Machine]:
        """The voters and learners."""
        return [node for node in self.nodes if not node.replica]

    def serving(self) -> Machine:
        """The active node of a pair, or a serving node of a cluster."""
        for node in self.holders:
            if node.serves():
                return node
        raise NotYet("no node serves")

    def active(self) -> Machine:
        return until("a node serves", self.serving)

    def listed(self) -> dict[int, Any]:
        """The members in the status, by number."""
        status = self.serving().status()
        entries = status["cluster"]["nodes"] if status.get("cluster") else status["pair"]["members"]
        return {entry["number"]: entry for entry in entries}

    def voters(self) -> list[Machine]:
        listed = until("the status is shown", self.listed)
        return [node for node in self.nodes if listed[node.number]["voter"]]

    def order(self, *args: object) -> Any:
        """Repeats a command on a serving node until it succeeds."""
        return until(f"{args[0]} {args[1]} succeeds", lambda: self.serving().run(*args))

    def remove_failed_joins(self) -> None:
        staying = {number for number, entry in self.listed().items() if not entry.get("leaving")}
        for number in staying - {machine.number for machine in self.members}:
            self.serving().run(*(("cluster", "remove") if self.clustered else ("pair", "leave")), number, "--yes")

    def join(self, machine: Machine, *invite: object) -> None:
        """After an interrupted join, the manual says to remove the listed member and to invite again."""
        group = "cluster" if self.clustered else "pair"

        def attempt() -> int:
            require(machine.powered, f"{machine} has no power")
            self.remove_failed_joins()
            invitation = self.serving().run(group, *(invite or ["invite"]))["invitation"]
            try:
                return int(machine.run(group, "join", invitation, "--yes", "--name", machine.name)["member"])
            except NotYet:
                time.sleep(JOIN_RETRY_SECONDS)
                raise

        self.checked = [node for node in self.checked if node is not machine]
        machine.number, machine.replica = until(f"{machine} has joined", attempt), "--replica" in invite
        machine.start()
        if machine not in self.nodes:
            self.nodes.append(machine)

    def retire(self, machine: Machine, keep_data: bool) -> None:
        machine.stop()
        if machine in self.nodes:
            self.nodes.remove(machine)
        if keep_data:
            self.spares.append(machine)
        else:
            machine.wipe()

    def drop_witness(self) -> None:
        if self.witness:
            self.witness.wipe()
        self.witness = None

    def trim_logs(self, snapshots: int = 3) -> None:
        """Stands for days of use: the serving nodes take snapshots, and trim whatever they may."""
        count("fault", "long-absence")
        for _ in range(snapshots):
            until("filler is written", lambda: self.load.write_filler(self.serving()))
            time.sleep(MAINTENANCE_SECONDS)

    def require_healthy(self) -> None:
        numbers = {machine.number for machine in self.members}
        for machine in self.members:
            with machine.lock:
                if machine.enabled and machine.powered and not machine.running and not machine.damaged:
                    raise Failure(f"{machine} has exited: {machine.log.read_text().splitlines()[-1]}")
        for node in self.nodes:
            status = node.status()
            pair, cluster = status["pair"], status.get("cluster")
            reason = f"{node}: {(cluster or pair)['summary']}"
            require(bool(cluster) == self.clustered, reason)
            if cluster:
                entries = cluster["nodes"]
                reason += f" {[(it['number'], it['trouble'], it['leaving']) for it in entries]}"
                require(cluster["serves"] and not cluster["changing"], reason)
                require({it["number"] for it in entries} == numbers, reason)
                require(not any(it["trouble"] or it["leaving"] for it in entries), reason)
                require(sum(it["voter"] for it in entries) == min(5, (len(self.holders) - 1) | 1), reason)
                require(len(self.holders) < 3 or cluster["condition"] == "protected", reason)
            elif len(self.nodes) == 2:
                require(pair["protected"] and pair["automatic_failover"], reason)
            else:
                require(node.serves(), reason)
            merging = [tail for tail in pair["quarantine"] if not tail["salvaged"]]
            require(not merging, f"{node} has not merged {merging}")
            keepers = node.data / "pair/unmerged.json"
            counters = json.loads(keepers.read_text()) if keepers.exists() else {}
            require(not any(counters.get(str(it), 0) % 2 for it in numbers), f"{node} knows of unmerged data")

    def settle(self) -> None:
        """Waits for `Protected`, or for the best status that this many nodes can have."""
        until("the status is healthy", self.require_healthy)

    def check(self, everywhere: bool = False) -> None:
        with self.load.paused():
            self.settle()
            oracle.check(self.load, self.nodes, everywhere)
            self.checked = list(self.nodes)
