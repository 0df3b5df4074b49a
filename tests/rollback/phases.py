"""The phases of one shape. run.py starts this in its own namespaces; the trace goes to standard output."""

from __future__ import annotations

import os
import subprocess
import sys
import textwrap
import time
from functools import partial
from pathlib import Path
from typing import Callable, Iterable

from network import start_router
from report import Failure, NotYet, fail, failures, trace, until

import receiver
import views
from client import Phase, Team
from container import Container, Folders
from contract import Contract
from shapes import SHAPES, Single, Sites
from traffic import GATE_PASSED, install_gate
from usage import Usage, unused_operations

MODELLED_WRITES = 20
DIFFERENCES_SHOWN = 30
VERSION_CHANGES = 3


def say(text: str) -> None:
    trace(text)
    print(text, file=sys.stderr, flush=True)


def list_operations(title: str, names: Iterable[str]) -> None:
    writes = sorted(name for name in names if not name.startswith("GET "))
    say(textwrap.fill(f"  {title} ({len(writes)}): {', '.join(writes) or 'none'}", 160, subsequent_indent="    "))


class Trial:
    def __init__(self, shape: Single, seed: int) -> None:
        self.shape, self.traffic = shape, shape.traffic
        first = self.new_phase("old")
        self.team = Team(seed, first, self.traffic.token, receiver.start(f"{first.node.link.subnet}.1"))
        self.usage = Usage(self.team)

    def new_phase(self, kind: str) -> Phase:
        node = self.shape.entries()[0]
        return Phase(kind, node, Contract(node.get("openapi.json")))

    def use(self, kind: str) -> Phase:
        say(f"use the {kind} version")
        phase = self.new_phase(kind)
        self.usage.run(phase)
        for node in self.shape.entries():
            self.traffic.write(MODELLED_WRITES, [node])
            self.traffic.pass_state_hash(node)
            self.check_model()
        list_operations("succeeded", phase.succeeded)
        list_operations("upgrade_pending", phase.pending)
        return phase

    def check_model(self) -> None:
        self.shape.settle()
        for node in self.shape.nodes:
            until("every acknowledged write is shown", partial(self.traffic.require_stored, node))

    def step(self, name: str, action: Callable[[], None], contract: Contract, shares_evidence: bool = False) -> None:
        """Runs `action` while a client sends. Afterwards users must read the same, as far as `contract` reaches."""
        say(name)
        for node in self.shape.entries():
            self.traffic.wait_for_search(node)
        nodes, now_ms = self.shape.nodes, int(time.time() * 1000)
        read = partial(views.read, contract=contract, team=self.team, until_ms=now_ms)
        before = [until("everything can be read", partial(read, node)) for node in self.shape.entries()]
        if shares_evidence:
            views.expect_files_of(before[0], before[1])
        known = len(self.traffic.model.writes)
        with self.traffic.sending(nodes, self.shape.folders.shared):
            action()
            self.shape.settle()
        self.check_model()
        for site, node in enumerate(self.shape.entries()):
            if shares_evidence:
                until(
                    "the files of the evidence have arrived",
                    partial(views.require_files, node, self.team, before[site]),
                )
            after = until("everything can be read", partial(read, node))
            if found := views.compare(before[site], after, self.shape.old):
                trace("\n".join(found))
                fail("\n  ".join([f"{name}: {len(found)} differences on {node}", *found[:DIFFERENCES_SHOWN]]))
        sent = len(self.traffic.model.writes) - known
        say(f"  {sent} messages sent meanwhile, {sum(map(len, before))} responses compared")

    def back_up(self, *commands: str) -> None:
        say(f"backup {', '.join(commands)}")
        for node in self.shape.entries():
            for command in commands:
                node.shell(f"holdfast backup {command} usb")
        self.shape.settle()

    def run(self) -> None:
        old = self.use("old")
        self.step("upgrade", self.shape.upgrade, old.contract)
        held = self.use("held")
        self.back_up("now --full")
        self.step("roll back", self.shape.roll_back, old.contract)
        # The first drill restores the snapshot that the new version wrote.
        self.back_up("drill", "now", "verify")
        self.use("old")
        self.step("upgrade again", self.shape.upgrade, old.contract)
        self.step("accept", self.shape.accept, held.contract)
        if isinstance(self.shape, Sites):
            self.use("partly accepted")
            self.step("roll back the second site", self.shape.roll_back_second, old.contract)
            self.step(
                "upgrade and accept the second site", self.shape.finish_second, old.contract, shares_evidence=True
            )
        if unused := unused_operations(self.use("accepted")):
            fail(f"no feature in tests/rollback/features has used {', '.join(unused)}")
        self.back_up("now", "verify", "drill")


def save_journal(machine: Container) -> None:
    """A restart clears the state hash alarm, so the journal is checked too."""
    journal = machine.journal()
    machine.log.write_text(journal)
    if not journal:
        fail(f"{machine} has no journal")
    for line in journal.splitlines():
        if "the state differs" in line or "panicked" in line:
            fail(f"{machine} logged: {line}")


def enter_namespaces(folders: Folders) -> None:
    os.umask(0o022)
    folders.shared.chmod(0o755)
    # A container that is killed leaves files there. The mount ends with this namespace.
    subprocess.run(["mount", "-t", "tmpfs", "-o", "X-mount.mkdir", "tmpfs", "/run/systemd/nspawn"], check=True)
    start_router()


def run_and_report(shape: Single, action: Callable[[], None]) -> int:
    """Returns the exit code."""
    try:
        action()
    except (Failure, NotYet) as error:
        fail(str(error))
    finally:
        for machine in shape.machines:
            save_journal(machine)
        for failure in failures:
            say(f"FAILURE {failure}")
    return 1 if failures else 0


def run_trial(shape: Single, seed: int) -> None:
    shape.set_up()
    gated = shape.machines if len(shape.nodes) > 1 else []
    for machine in gated:
        install_gate(machine)
    Trial(shape, seed).run()
    for machine in gated:
        if machine.journal().count(GATE_PASSED) < VERSION_CHANGES:
            fail(f"{machine} restarted without waiting for a send")


def main() -> int:
    name, seed, old, new, *paths = sys.argv[1:]
    folders = Folders(*map(Path, paths))
    enter_namespaces(folders)
    shape = SHAPES[name](old, new, folders, int(seed))
    return run_and_report(shape, partial(run_trial, shape, int(seed)))


if __name__ == "__main__":
    sys.exit(main())
