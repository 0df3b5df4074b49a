"""The installer and the deb on one machine: interrupted upgrades, edited units, and what was there before."""

from __future__ import annotations

import errno
import sys
from pathlib import Path

from report import Failure, require, until

from container import DATA, STICK, Container, Folders
from phases import enter_namespaces, run_and_report, say
from releases import SOURCE, archive_name
from shapes import Single

UNIT = "/etc/systemd/system/holdfast.service"
KEPT = f"{UNIT}.d/10-kept.conf"
INSTALLED = "sh /opt/holdfast/current/install.sh --yes"
STATE = "find /opt /etc/holdfast /etc/systemd -printf '%p %m\\n' 2>&1 | sort; getent passwd holdfast || true"
# Runs a command in place of a tool when its arguments match. $PPID is the installer.
WRAPPER = """mkdir -p ~/wrappers; rm -f ~/wrappers/*; cat >~/wrappers/{tool} <<'END'; chmod +x ~/wrappers/{tool}
#!/bin/sh
case "$*" in {pattern}) {command} ;; esac
exec /usr/bin/{tool} "$@"
END
export PATH=~/wrappers:$PATH
"""
WHILE_COPYING = {"tool": "cp", "pattern": "*node.toml*before-upgrade*"}


def expect(text: str, *parts: str) -> None:
    if missing := [part for part in parts if part not in text]:
        raise Failure(f"{missing} is not in:\n{text}")


class Mishaps(Single):
    def __init__(self, old: str, new: str, folders: Folders, seed: int) -> None:
        super().__init__(old, new, folders, seed)
        self.machine = Container(1, folders)
        self.machines.append(self.machine)
        self.shell = self.machine.shell
        self.installer = f"~/holdfast-{new}/install.sh --yes"
        self.upgrade_line = f"{self.installer} --upgrade {self.archive}"

    def refused(self, script: str, *parts: str) -> None:
        before, result = self.shell(STATE), self.machine.execute(script)
        if not result.returncode or self.shell(STATE) != before:
            raise Failure(f"{script} succeeded or changed something:\n{result.stdout}{result.stderr}")
        expect(result.stderr, *parts)

    def wait_for(self, version: str) -> None:
        until(f"{version} runs", lambda: self.require_version(self.machine, version))
        until("the server answers", lambda: require(not self.machine.execute("holdfast status").returncode, "no"))

    def install_old(self) -> None:
        self.shell(f"sh ~/holdfast-{self.old}/install.sh --yes")

    def purge(self) -> None:
        self.shell(f"sh {self.installer} --uninstall --purge; [ ! -e /etc/holdfast ]; [ ! -e {UNIT}.d ]")

    def require_new_unit(self) -> None:
        expect(self.shell("systemctl show -p SystemCallErrorNumber holdfast"), f"={errno.ENOSYS}\n")

    def the_check_names_obstacles(self) -> None:
        check = f"sh {self.installer} --dry-run"
        for name in ("holdfast.service", "holdfast-update.path"):
            self.shell(f"systemctl mask {name}")
            self.refused(check, f"systemctl unmask {name}")
            self.shell(f"systemctl unmask {name}")
        for folder in ("/opt", "/var/lib"):
            self.shell(f"chmod 0750 {folder}")
            self.refused(check, f"chmod o+x {folder}\n")
            self.shell(f"chmod 0755 {folder}")
        self.refused(f"unshare -m sh -c 'mount --bind -o ro /etc /etc && {check}'", "/etc is mounted read-only")

    def purge_keeps_existing_accounts(self) -> None:
        install = f"sh {self.installer} --no-start"
        for create, database, delete in (("groupadd", "group", "groupdel"), ("useradd", "passwd", "userdel")):
            entry = self.shell(f"{create} --system holdfast; getent {database} holdfast")
            self.shell(f"{install}; {INSTALLED} --uninstall; {install}")
            self.purge()
            expect(self.shell(f"getent {database} holdfast; {delete} holdfast"), entry)
        self.shell(f"{install}; {INSTALLED} --uninstall; {install}")
        self.purge()
        self.shell("! getent passwd holdfast && ! getent group holdfast")

    def an_interrupted_upgrade_leaves_a_server(self) -> None:
        self.install_old()
        hang_up = WRAPPER.format(**WHILE_COPYING, command="kill -HUP $PPID")
        for shell in ("dash", "bash"):
            # Every write fails, as on a terminal that is gone. Then a pipe whose reader has ended.
            for output in (">/dev/full 2>&1", "2>&1 | sed '/Copying the data/q'"):
                self.machine.execute(f"{hang_up}{shell} {self.upgrade_line} {output}")
                self.wait_for(self.old)
                self.shell(f"[ ! -e /opt/holdfast/{self.new} ]; [ -e {DATA}.before-upgrade/INCOMPLETE ]")
                self.shell(f"rm -r {DATA}.before-upgrade")
        self.machine.execute(WRAPPER.format(**WHILE_COPYING, command="kill -KILL $PPID") + f"sh {self.upgrade_line}")
        self.shell("! systemctl is-active holdfast && systemctl start holdfast")
        self.wait_for(self.old)
        self.shell("holdfast update look >~/look; ! grep succeeded ~/look")
        self.shell(f"sh {self.upgrade_line} 2>&1 | head -n 1")
        self.wait_for(self.new)
        expect(self.shell("holdfast update look"), "succeeded", f"roll back to {self.old}")
        self.purge()

    def a_kill_after_the_switch_is_repaired(self) -> None:
        self.install_old()
        kill = WRAPPER.format(tool="ln", pattern="*/usr/local/bin/holdfast", command="kill -KILL $PPID")
        self.machine.execute(f"{kill}sh {self.upgrade_line}")
        self.shell("! systemctl is-active holdfast && systemctl start holdfast")
        self.wait_for(self.new)
        expect(self.shell("holdfast update look"), "holdfast update accept")
        expect(self.shell(f"{INSTALLED}; [ ! -e {UNIT}.d ]"), f"roll back to {self.old}")
        self.require_new_unit()
        self.shell("holdfast update back --yes")
        self.wait_for(self.old)
        self.purge()

    def only_own_edits_of_the_unit_are_kept(self) -> None:
        self.install_old()
        edits = r"-e 's/^LimitNOFILE=.*/LimitNOFILE=100000/' -e '/^Wants=/a RequiresMountsFor=/srv \\\n /mnt'"
        edits += " -e '/^ProtectHome=/d' -e 's/^ProtectSystem=strict/ProtectSystem=full/'"
        self.shell(f"sed -i {edits} {UNIT}; cp {UNIT} ~/edited; systemctl daemon-reload")
        self.shell(f"holdfast update apply --yes --without-backup {self.archive}; holdfast update accept")
        # As after one more update.
        self.shell(f"rm -r /opt/holdfast/{self.old}")
        failing = WRAPPER.format(tool="systemctl", pattern="enable*", command="exit 1")
        self.refused(failing + INSTALLED, "as it was before")
        self.shell(f"cmp ~/edited {UNIT}")
        expect(self.shell(INSTALLED), "apply again", "\n  ProtectHome=yes\n")
        self.require_new_unit()
        kept = "[Unit] RequiresMountsFor=/srv /mnt [Service] LimitNOFILE=100000 ProtectSystem=full"
        if (found := self.shell(f"grep -v '^#' {KEPT}")).split() != kept.split():
            raise Failure(f"{KEPT} has:\n{found}")
        self.shell(f"cmp ~/edited {UNIT}.d/holdfast.service.replaced-*")
        self.purge()

    def a_wrapped_start_command_is_kept(self) -> None:
        self.install_old()
        self.shell(f"sed -i.stock 's,^ExecStart=.*,ExecStart=/usr/local/bin/start-chat,' {UNIT}")
        self.refused(f"sh {self.upgrade_line}", "does not name the Holdfast binary")
        command = 'ExecStart=-/usr/bin/nice -n 5 "/opt/holdfast/{}/bin/holdfast" serve --data ' + DATA
        self.shell(f"sed 's,^ExecStart=.*,{command.format(self.old)},' {UNIT}.stock >{UNIT}; rm {UNIT}.stock")
        self.shell(f"systemctl daemon-reload; sh {self.upgrade_line}")
        self.wait_for(self.new)
        expect(self.shell(f"{INSTALLED} --uninstall; ls {UNIT}.d/*.replaced-*"), f"are kept, in {UNIT}.d")
        self.shell(f"sh {self.installer}")
        expect(self.shell(f"cat {KEPT}"), command.format("current"))
        self.purge()

    def a_rollback_keeps_the_corrected_unit(self) -> None:
        self.install_old()
        self.shell(f"sh {self.upgrade_line}; holdfast update back --yes")
        self.wait_for(self.old)
        self.require_new_unit()
        self.purge()

    def a_deleted_sandbox_is_printed(self) -> None:
        self.install_old()
        self.shell(f"sed -i '/^AmbientCapabilities=/,/^SystemCallErrorNumber=/d' {UNIT}; systemctl daemon-reload")
        expect(self.shell(f"sh {self.upgrade_line}"), "\n  ProtectSystem=strict\n", "\n  PrivateDevices=yes\n")
        self.shell(f"[ ! -e {KEPT} ]")
        self.purge()

    def the_deb_uses_the_data_directory_of_the_archive(self) -> None:
        self.shell(f"sh {self.installer} --data /srv/chat; {INSTALLED} --uninstall")
        expect(self.shell(f"dpkg -i {STICK}/holdfast-{self.new}.deb"), "uses the data directory /srv/chat")
        self.shell("holdfast status --data /srv/chat")
        expect(self.shell(f"[ ! -e {DATA} ]; dpkg --purge holdfast"), "/srv/chat stays")
        self.purge()

    def a_manual_installation_is_refused_by_the_deb_and_taken_over(self) -> None:
        unit = (SOURCE / "docs/OPERATIONS.md").read_text().split("```ini\n")[1].split("```")[0]
        self.shell(f"install ~/holdfast-{self.old}/bin/holdfast /usr/local/bin/; useradd --system holdfast")
        self.shell(f"cat >{UNIT} <<'END'\n{unit}END\nsystemctl enable --now holdfast")
        self.wait_for(self.old)
        self.refused(f"dpkg -i {STICK}/holdfast-{self.new}.deb", f"{UNIT} starts another binary")
        self.shell(f"sh {self.installer}")
        self.wait_for(self.new)
        self.shell(f"[ \"$(grep -v '^[#[]' {KEPT})\" = ProtectSystem=full ]")
        self.purge()

    def the_deb_names_an_overriding_unit(self) -> None:
        self.shell(f"dpkg -i {STICK}/holdfast-{self.old}.deb; cp /usr/lib/systemd/system/holdfast.service {UNIT}")
        self.wait_for(self.old)
        upgrade = f"dpkg -i {STICK}/holdfast-{self.new}.deb 2>&1"
        expect(self.shell(upgrade), f"{UNIT} overrides")
        self.shell(f"rm {UNIT}; systemctl reenable holdfast && systemctl restart holdfast")
        self.require_new_unit()
        self.shell(f"{upgrade} >~/output; ! grep Warning ~/output")

    def run(self) -> None:
        for version in (self.old, self.new):
            self.shell(f"tar -C ~ -xzf {STICK}/{archive_name(version)}")
        # lib/units must have the release's unit, unless that is still the current one.
        units = f"~/holdfast-{self.new}/holdfast.service ~/holdfast-{self.new}/lib/units/*"
        self.shell(
            f"for unit in {units}; do ! cmp -s $unit ~/holdfast-{self.old}/holdfast.service || exit 0; done; false"
        )
        for case in (
            self.the_check_names_obstacles,
            self.purge_keeps_existing_accounts,
            self.an_interrupted_upgrade_leaves_a_server,
            self.a_kill_after_the_switch_is_repaired,
            self.only_own_edits_of_the_unit_are_kept,
            self.a_wrapped_start_command_is_kept,
            self.a_rollback_keeps_the_corrected_unit,
            self.a_deleted_sandbox_is_printed,
            self.the_deb_uses_the_data_directory_of_the_archive,
            self.a_manual_installation_is_refused_by_the_deb_and_taken_over,
            self.the_deb_names_an_overriding_unit,
        ):
            say(case.__name__.replace("_", " "))
            case()


def main() -> int:
    _, seed, old, new, *paths = sys.argv[1:]
    folders = Folders(*map(Path, paths))
    enter_namespaces(folders)
    mishaps = Mishaps(old, new, folders, int(seed))
    return run_and_report(mishaps, mishaps.run)


if __name__ == "__main__":
    sys.exit(main())
