"""A pair on one system, from one format: install, join, upgrade, roll back, upgrade again and remove."""

from __future__ import annotations

import errno
import sys
from functools import partial
from pathlib import Path

from report import Failure, require, until

from container import STICK, Container, Folders
from phases import enter_namespaces, run_and_report, say
from releases import REPACKED, archive_name
from shapes import Single, invite
from systems import SYSTEMS, System

WRITES = 10
# fapolicyd starts only after a preparation has restricted it to the container.
FAPOLICYD_GATE = "[Unit]\nConditionPathExists=/etc/fapolicyd/configured\n"
TRACES = "/opt/holdfast /usr/bin/holdfast /etc/systemd/system/holdfast* /etc/fapolicyd/rules.d/*holdfast*"


class Installation(Single):
    """Its subclasses have the manual's commands for each format."""

    removal = ""

    def __init__(self, system: System, old: str, new: str, folders: Folders, seed: int) -> None:
        super().__init__(old, new, folders, seed)
        self.system = system
        self.old_folder = f"{STICK}/{REPACKED}" if system.preparation else STICK
        gate = folders.logs / "fapolicyd.conf"
        gate.write_text(FAPOLICYD_GATE)
        self.container_options = (
            f"--bind-ro={gate}:/etc/systemd/system/fapolicyd.service.d/gate.conf",
            "--system-call-filter=fanotify_init fanotify_mark",
        )

    def install(self, machine: Container, options: str) -> None:
        machine.shell(self.system.preparation)
        until("the system is prepared", lambda: require(not machine.execute(self.system.proof).returncode, "no effect"))
        self.install_old(machine, options)

    def install_old(self, machine: Container, invitation: str) -> None:
        raise NotImplementedError

    def grow(self, first: Container) -> None:
        self.nodes.append(self.add_machine(invite(first, "pair invite")))

    def require_healthy(self, node: Container) -> None:
        pair = node.status()["pair"]
        require(pair["protected"], f"{node}: {pair['summary']}")

    def replace_all(self, script: str, version: str) -> None:
        for node in sorted(self.nodes, key=Container.serves):
            self.replace(node, script, version)

    def upgrade_again(self) -> None:
        self.upgrade()

    def use(self) -> None:
        active = self.entries()[0]
        self.traffic.write(WRITES, [active])
        active.shell("holdfast backup now --full usb && holdfast backup verify usb")
        self.settle()
        for node in self.nodes:
            until("every acknowledged write is shown", partial(self.traffic.require_stored, node))

    def check_unit(self) -> None:
        for node in self.nodes:
            shown = node.shell("systemctl show holdfast | grep -v ^SystemCallFilter").splitlines()
            if missing := {*self.system.properties, f"SystemCallErrorNumber={errno.ENOSYS}"} - {*shown}:
                raise Failure(f"the unit on {node} lacks {missing}")
            node.shell(f"grep -x 'Seccomp:.2' /proc/{node.service_process()}/status")

    def run(self) -> None:
        say("install and join")
        self.set_up()
        self.use()
        for step in (self.upgrade, self.roll_back, self.upgrade_again):
            say(step.__name__.replace("_", " "))
            step()
            if step != self.roll_back:
                self.check_unit()
            self.use()
        self.accept()
        say("remove")
        for node in self.nodes:
            node.shell(self.system.proof)
            node.shell(self.removal)
            if left := node.execute(f"ls -d {TRACES} || true; pgrep -x holdfast").stdout:
                raise Failure(f"left on {node}: {left}")


class Archive(Installation):
    removal = "sh /opt/holdfast/current/install.sh --uninstall --yes"

    def install_old(self, machine: Container, invitation: str) -> None:
        machine.shell(f"tar -C ~ -xzf {self.old_folder}/{archive_name(self.old)}")
        # As after Debian's plain `su`.
        path = "PATH=/usr/local/bin:/usr/bin:/bin" if self.system.preparation else ""
        machine.shell(f"{path} sh ~/holdfast-{self.old}/install.sh --yes {invitation and '--join'} {invitation}")

    def upgrade_again(self) -> None:
        self.replace_all(f"sh /opt/holdfast/current/install.sh --yes --upgrade {self.archive}", self.new)


class Package(Installation):
    def command(self, folder: str, version: str) -> str:
        raise NotImplementedError

    def install_old(self, machine: Container, invitation: str) -> None:
        machine.shell(self.command(self.old_folder, self.old))
        until("the server has started", lambda: require(machine.serves(), "not yet"))
        if invitation:
            machine.shell(f"holdfast pair join --yes {invitation}")

    def upgrade(self) -> None:
        self.replace_all(self.command(STICK, self.new), self.new)

    def roll_back(self) -> None:
        self.replace_all(self.command(self.old_folder, self.old), self.old)


class Deb(Package):
    removal = "dpkg -r holdfast"

    def command(self, folder: str, version: str) -> str:
        return f"dpkg -i {folder}/holdfast-{version}.deb"


class Rpm(Package):
    removal = "rpm -e holdfast"

    def command(self, folder: str, version: str) -> str:
        """Debian's rpm does not know what is installed, hence --nodeps."""
        install = f"rpm -U --oldpackage --nodeps {folder}/holdfast-{version}.rpm"
        if version == self.old:
            return install
        verify = f"rpm -K {folder}/holdfast-{version}.rpm | grep 'signatures OK'"
        return f"rpm --import {STICK}/RPM-GPG-KEY; {verify}; {install}"


def main() -> int:
    name, seed, old, new, *paths = sys.argv[1:]
    system, kind = name.split(".")
    folders = Folders(*map(Path, paths))
    enter_namespaces(folders)
    kinds: dict[str, type[Installation]] = {"archive": Archive, "deb": Deb, "rpm": Rpm}
    installation = kinds[kind](SYSTEMS[system], old, new, folders, int(seed))
    return run_and_report(installation, installation.run)


if __name__ == "__main__":
    sys.exit(main())
