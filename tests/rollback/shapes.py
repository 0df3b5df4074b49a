"""Each shape of installation, and how docs/UPDATES.md says to upgrade it, roll it back and accept the update."""

from __future__ import annotations

import json
import re
from functools import partial

from report import Failure, NotYet, require, until

from container import DATA, SHARED, STICK, Container, Folders
from releases import archive_name
from traffic import Traffic

SETTLE_SECONDS = 300
ADD_SETTING = f"echo 'newer_setting = 1' >>{DATA}/holdfast.toml"
REMOVE_SETTING = f"sed -i /newer_setting/d {DATA}/holdfast.toml"
ALARMS = {"state_differs", "sites_differ", "state_rebuilt", "records_lost", "records_unmerged", "log_damaged"}
ALARMS |= {"files_missing", "backup_damaged", "backup_failing", "site_refused", "site_too_new", "site_paused"}


class Single:
    container_options: tuple[str, ...] = ()

    def __init__(self, old: str, new: str, folders: Folders, seed: int) -> None:
        self.old, self.new, self.folders = old, new, folders
        self.archive = f"{STICK}/{archive_name(new)}"
        self.machines: list[Container] = []
        self.nodes: list[Container] = []  # all but a witness
        self.traffic = Traffic(seed, [])

    def add_machine(self, options: str = "") -> Container:
        self.machines.append(Container(len(self.machines) + 1, self.folders, self.container_options))
        self.install(self.machines[-1], options)
        return self.machines[-1]

    def install(self, machine: Container, options: str) -> None:
        machine.shell(f"tar -C ~ -xzf {STICK}/{archive_name(self.old)}")
        machine.shell(f"sh ~/holdfast-{self.old}/install.sh --yes {options}")

    def set_up(self) -> None:
        self.nodes.append(self.add_machine())
        self.traffic.set_up(self.nodes[0])
        self.traffic.start(self.nodes[0])
        self.grow(self.nodes[0])
        self.settle()
        for node in self.entries():
            node.shell(f"install -d -o holdfast {SHARED}/{node} {SHARED}/spare")
            node.shell(f"holdfast backup target add usb --directory {SHARED}/{node}")

    def grow(self, first: Container) -> None:
        """Adds the other machines."""

    def serving(self) -> Container:
        for node in self.nodes:
            if node.serves():
                return node
        raise NotYet("no node serves")

    def entries(self) -> list[Container]:
        """A serving node of each site."""
        return [until("a node serves", self.serving)]

    def require_healthy(self, node: Container) -> None:
        require(node.serves(), f"{node} does not serve")

    def require_no_alarm(self, node: Container) -> None:
        if node.status()["pair"]["state_differs"]:
            raise Failure(f"STATE HASH differs on {node}")
        raised = [it for it in node.get("admin/overview")["findings"] if it["code"] in ALARMS]
        require(not raised, f"ALARM on {node}: {raised}")

    def settle(self) -> None:
        for node in self.nodes:
            until("the status is healthy", partial(self.require_healthy, node), SETTLE_SECONDS)
            until("no alarm is raised", partial(self.require_no_alarm, node))

    def require_version(self, machine: Container, version: str) -> None:
        running = machine.execute(f"/proc/{machine.service_process()}/exe --version").stdout
        require(version in running.split(), f"{machine} runs {running!r}")

    def replace(self, machine: Container, script: str, version: str) -> None:
        """Changes the version on one machine. No other server may restart."""
        others = {other: other.service_process() for other in self.machines if other is not machine}
        machine.shell(script)
        until(f"{version} runs", lambda: self.require_version(machine, version))
        self.settle()
        if restarted := [other for other, process in others.items() if other.service_process() != process]:
            raise Failure(f"{restarted} restarted together with {machine}")

    def replace_all(self, script: str, version: str) -> None:
        self.replace(self.nodes[0], script, version)

    def upgrade(self) -> None:
        self.replace_all(f"holdfast update apply --yes {self.archive}", self.new)

    def roll_back(self) -> None:
        self.replace_all("holdfast update back --yes", self.old)

    def accept(self) -> None:
        for node in self.nodes:
            node.shell("holdfast update accept")


class Deb(Single):
    def install(self, machine: Container, options: str) -> None:
        machine.shell(f"dpkg -i {STICK}/holdfast-{self.old}.deb")

    def upgrade(self) -> None:
        self.replace_all(f"dpkg -i {STICK}/holdfast-{self.new}.deb", self.new)

    def roll_back(self) -> None:
        node, install = self.nodes[0], f"dpkg -i {STICK}/holdfast-{self.old}.deb"
        process = node.service_process()
        # From 0.3.0 on, the package also fails, and stays unconfigured.
        said = node.shell(f"{ADD_SETTING}; {install} 2>&1 || true; {REMOVE_SETTING}")
        if "keeps running" not in said or node.service_process() != process:
            raise Failure(f"a rollback to a version that refuses the configuration stopped the server: {said}")
        self.replace_all("dpkg --configure --pending; until systemctl restart holdfast; do sleep 1; done", self.old)
        # An upgrade that is interrupted before its package is configured keeps the rollback too.
        unpack = f"rm -f {DATA}/update-hold; dpkg --unpack {STICK}/holdfast-{self.new}.deb; systemctl restart holdfast"
        self.replace_all(unpack, self.new)
        if node.get("admin/update")["accepted"]:
            raise Failure("an unpacked package runs without a hold")
        self.replace_all(install, self.old)


def invite(node: Container, command: str) -> str:
    return str(json.loads(node.shell(f"holdfast --json {command}"))["invitation"])


class Pair(Single):
    def grow(self, first: Container) -> None:
        self.nodes.append(self.add_machine(f"--join {invite(first, 'pair invite')}"))
        self.witness = self.add_machine(f"--witness {invite(first, 'pair invite --witness')}")

    def require_healthy(self, node: Container) -> None:
        pair = node.status()["pair"]
        require(pair["protected"] and pair["automatic_failover"], f"{node}: {pair['summary']}")

    def replace_all(self, script: str, version: str) -> None:
        standby, active = sorted(self.nodes, key=Container.serves)
        self.replace(standby, script, version)
        self.traffic.pass_state_hash(active)
        self.settle()
        self.replace(active, script, version)

    def upgrade(self) -> None:
        super().upgrade()
        script = f"sh /opt/holdfast/current/install.sh --yes --upgrade {self.archive}"
        if self.old == "0.1.0":
            script = f"cd ~; cp {self.archive} .; tar -xzf {self.archive}"
            script += f"; sh holdfast-{self.new}/install.sh --yes --upgrade"
        self.replace(self.witness, script, self.new)

    def roll_back(self) -> None:
        super().roll_back()
        self.witness.shell(f"cp {STICK}/{archive_name(self.old)} ~")
        self.replace(self.witness, f"sh ~/holdfast-{self.old}/install.sh --yes --allow-downgrade", self.old)


class Cluster(Single):
    def grow(self, first: Container) -> None:
        first.shell("holdfast cluster create")
        until("the cluster serves", lambda: require(first.status().get("cluster") and first.serves(), "not yet"))
        for _ in range(2):
            self.nodes.append(self.add_machine(f"--join {invite(first, 'cluster invite')}"))

    def require_healthy(self, node: Container) -> None:
        cluster = node.status()["cluster"]
        require(cluster["serves"] and cluster["condition"] == "protected", f"{node}: {cluster['summary']}")

    def wait_for_rollout(self, phase: str) -> None:
        def require_phase() -> None:
            for node in self.nodes:
                rollout = node.get("admin/update")["rollout"]
                require(rollout and rollout["phase"] == phase, f"{node}: {rollout}")

        until(f"the update is {phase}", require_phase, SETTLE_SECONDS)

    def replace_all(self, script: str, version: str) -> None:
        self.nodes[1 if version == self.new else 2].shell(script)
        self.wait_for_rollout("done" if version == self.new else "rolled_back")
        for node in self.nodes:
            self.require_version(node, version)

    def roll_back(self) -> None:
        self.nodes[0].shell(ADD_SETTING)
        said = self.nodes[1].shell("! holdfast update back --yes 2>&1")
        if "newer_setting" not in said or self.nodes[1].get("admin/update")["rollout"]["phase"] != "done":
            raise Failure(f"a rollback began although one node's configuration prevents it: {said}")
        self.nodes[0].shell(REMOVE_SETTING)
        super().roll_back()

    def accept(self) -> None:
        self.nodes[0].shell("holdfast update accept")
        self.wait_for_rollout("accepted")


class Sites(Single):
    def grow(self, first: Container) -> None:
        second = self.add_machine()
        first.shell("holdfast site init North")
        text = first.shell(f"holdfast site invite South --out {SHARED}/invitation")
        second.shell(f"echo '{re.findall('Passphrase: (.*)', text)[0]}' | holdfast site join {SHARED}/invitation")
        first.shell("holdfast site link South --direct")
        second.shell(f"holdfast site link North --direct {first.link.address}")
        self.nodes.append(second)
        self.settle()
        for node in self.nodes:
            node.headers["holdfast_site"] = node.get("server")["site"]

    def entries(self) -> list[Container]:
        return self.nodes

    def require_healthy(self, node: Container) -> None:
        status = node.get("admin/sites")
        linked = any(it["heard_ms"] and not it["backlog"] and not it["differing"] for it in status["peers"])
        require(node.serves() and linked and not status["site"]["catching_up"], f"{node}: {status}")

    def replace_all(self, script: str, version: str) -> None:
        for node in self.nodes:
            self.replace(node, script, version)

    def accept(self) -> None:
        """Only the first site: the second must keep its rollback, whatever it receives."""
        self.nodes[0].shell("holdfast update accept")

    def roll_back_second(self) -> None:
        self.replace(self.nodes[1], "holdfast update back --yes", self.old)

    def finish_second(self) -> None:
        self.replace(self.nodes[1], f"holdfast update apply --yes {self.archive}", self.new)
        self.nodes[1].shell("holdfast update accept")


SHAPES = {"single": Single, "deb": Deb, "pair": Pair, "cluster": Cluster, "sites": Sites}
