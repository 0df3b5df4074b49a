//! What an installation refuses, and that it changes nothing then; and the ways for those without root or systemd.

use crate::install::{FOLDER, machine};

const STATE: &str = "find /opt/holdfast /etc/holdfast /etc/systemd /usr/local /var/lib/holdfast 2>/dev/null; id holdfast 2>/dev/null; true";

#[test]
fn each_refusal_names_the_cause_and_changes_nothing() {
    let machine = machine("trixie");
    let before = machine.ok(STATE);
    let install = format!("sh {FOLDER}/install.sh");
    let refused = |code, arguments: &str, says: &str| machine.refused(code, &format!("{install} {arguments}"), says);
    refused(2, "--jion x", "unknown: --jion");
    refused(2, "--join", "--join needs a value");
    refused(2, "--port 99999", "is no port");
    refused(2, "--purge", "--purge goes with --uninstall");
    refused(2, "--join a --witness b", "only one of");
    refused(1, "", "nobody to ask");
    refused(1, "--upgrade --yes", "nothing to upgrade");
    refused(1, "--restore /mnt/nowhere --yes", "is the disk mounted?");
    refused(1, "--join 'holdfast-pair-1.half' --yes", "copy the whole line again");
    refused(1, "--witness 'holdfast-pair-1.half' --yes", "copy the whole line again");
    machine.refused(1, &format!("setpriv --reuid 65534 --clear-groups {install}"), "add --user");

    let broken = |change: &str, says: &str| {
        let script = format!(
            "rm -rf /opt/broken && cp -R {FOLDER} /opt/broken && cd /opt/broken && {change}; sh install.sh --yes"
        );
        machine.refused(1, &script, says);
    };
    broken("truncate -s 1000000 bin/holdfast", "bin/holdfast is damaged");
    broken(r"printf '\267' | dd of=bin/holdfast bs=1 seek=18 conv=notrunc", "for aarch64, but this machine is x86_64");
    let pretend = |name: &str| {
        format!(
            "mkdir fake && echo '[ $1 = -m ] || printf \"Linux \"; echo {name}' >fake/uname && chmod +x fake/uname &&
            export PATH=$PWD/fake:$PATH"
        )
    };
    broken(&pretend("aarch64"), "for x86_64, but this machine is aarch64");
    broken(&pretend("riscv64"), "this machine is Linux riscv64");
    broken("rm holdfast.service", "unpack the archive again");
    broken("sed -i 's/^released=.*/released=2999-01-01/' VERSION", "the clock is wrong");
    broken("mkdir /var/lib/holdfast && mount -t tmpfs -o size=90m none /var/lib/holdfast", "make room");
    machine.ok("umount /var/lib/holdfast && rmdir /var/lib/holdfast");
    broken("touch /usr/lib/systemd/system/holdfast.service", "as a package");
    machine.ok("rm /usr/lib/systemd/system/holdfast.service");
    let by_hand = format!(
        "({FOLDER}/bin/holdfast serve --data /tmp/tried >/dev/null 2>&1 & echo $! >/tmp/id)
        until {FOLDER}/bin/holdfast status --data /tmp/tried >/dev/null 2>&1; do sleep 0.2; done"
    );
    machine.ok(&by_hand);
    refused(1, "--yes", "port 8443 is in use (holdfast, ");
    assert_eq!(machine.ok(STATE), before, "a refusal has changed something");

    let told = machine.ok(&format!("{install} --port 9443 --yes"));
    assert!(told.contains(":9443/setup#hfs_"), "{told}");
}

/// Runs the installer with a wrapper in front of one tool.
fn with_wrapper(tool: &str, script: &str, arguments: &str) -> String {
    format!(
        "dir=$(mktemp -d) && cat >$dir/{tool} <<'END' && chmod +x $dir/{tool}
#!/bin/sh
{script}
exec /usr/bin/{tool} \"$@\"
END
PATH=$dir:/usr/bin:/bin sh {FOLDER}/install.sh --yes {arguments}"
    )
}

#[test]
fn an_old_or_hardened_system_is_named_as_the_cause() {
    let machine = machine("bookworm");
    let before = machine.ok(STATE);
    let refused = |tool, script, says| machine.refused(1, &with_wrapper(tool, script, "--port 443"), says);
    refused("uname", "[ $1 != -r ] || exec echo 2.6.32-754.el6", "needs Linux 3.10 or later");
    refused("systemctl", "[ $1 != --version ] || exec echo systemd 208", "needs systemd 219 or later");
    refused("systemctl", "[ \"$3\" != AmbientCapabilities ] || exit", "needs ambient capabilities");
    let old_kernel = "case $* in *CapAmb*) exit 1 ;; esac";
    refused("grep", old_kernel, "needs ambient capabilities");

    let install = format!("sh {FOLDER}/install.sh --yes");
    let after = |change: &str, says| machine.refused(1, &format!("unshare -m sh -c '{change} && {install}'"), says);
    after("mount --bind -o noexec /opt /opt", "/opt is mounted with noexec");
    after("mount --bind -o ro /usr /usr", "/usr is mounted read-only");
    after("mount -t tmpfs none /usr/sbin", "useradd is missing");
    machine.ok("mkdir /etc/fapolicyd && touch /etc/fapolicyd/fapolicyd.rules && systemd-run -u fapolicyd sleep 600");
    machine.refused(1, &install, "allow perm=any all : dir=/opt/holdfast/");
    machine.ok("systemctl stop fapolicyd && groupadd --system holdfast");
    let blocked = "case $* in *--version) echo 'setpriv: Operation not permitted' >&2; exit 1 ;; esac";
    refused("setpriv", blocked, "does not let the binary run (Operation not permitted)");
    assert_eq!(machine.ok(STATE), before, "a refusal has changed something");

    machine.ok(&format!("getent group holdfast && mount --bind -o noexec {FOLDER} {FOLDER}"));
    let told = machine.ok(&with_wrapper("grep", old_kernel, ""));
    assert!(told.contains("the virtual IP address are not available"), "{told}");
    assert_eq!(machine.ok("systemctl show -p AmbientCapabilities holdfast"), "AmbientCapabilities=\n");
    let upgrade = format!("mv /usr/bin/tar /usr/bin/tar.away && {install} --upgrade /mnt/stick/holdfast.tar.gz");
    machine.refused(1, &upgrade, "tar is missing");
}

#[test]
fn somebody_without_root_or_without_systemd() {
    let machine = machine("bookworm");
    let told = machine.ok(&format!(
        "useradd --create-home tester && loginctl enable-linger tester && id=$(id -u tester)
        until [ -S /run/user/$id/systemd/private ]; do sleep 0.1; done
        export HOME=$(getent passwd tester | cut -d: -f6) XDG_RUNTIME_DIR=/run/user/$id
        exec setpriv --reuid tester --regid tester --clear-groups sh -ec '
          sh {FOLDER}/install.sh --user --yes
          ~/.local/bin/holdfast status
          sh ~/.local/lib/holdfast/current/install.sh --user --uninstall --purge --yes
          find ~/.local -type f'"
    ));
    assert!(told.contains("/setup#hfs_") && told.contains("this node is alone"), "{told}");
    assert!(told.ends_with("Holdfast is removed, with all data.\n"), "{told}");

    let told = machine
        .ok(&format!("unshare --mount sh -c 'mount -t tmpfs none /run/systemd && sh {FOLDER}/install.sh --yes'"));
    let start =
        told.lines().find(|line| line.contains(" serve ")).unwrap_or_else(|| panic!("no command to start it:\n{told}"));
    machine.ok(&format!("({start} >/dev/null 2>&1 &)
        for _ in $(seq 100); do /usr/local/bin/holdfast status --data /var/lib/holdfast/data && exit; sleep 0.2; done; exit 1"));
}
