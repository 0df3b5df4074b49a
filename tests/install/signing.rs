//! Signed releases from the build to the upgrade, on a machine with a strict umask and its data in another directory.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::process::Command;

use crate::install::machine::Machine;
use crate::install::{FOLDER, INSTALLED, SET_UP, machine, source};

const CURRENT: &str = "readlink /opt/holdfast/current";
const OWN_VERSION: &str = concat!(env!("CARGO_PKG_VERSION"), "\n");

#[test]
fn the_default_key_is_created_once_and_never_in_the_checkout() {
    let home = tempfile::tempdir().unwrap();
    let run = |home: &std::path::Path| {
        let mut command = Command::new(source().join("packaging/release-key.sh"));
        command.arg(env!("CARGO_BIN_EXE_holdfast")).env("HOME", home);
        let output = command.env_remove("XDG_CONFIG_HOME").env_remove("HOLDFAST_KEY_DIR").output().unwrap();
        (output.status.success(), String::from_utf8(output.stderr).unwrap())
    };
    let key = home.path().canonicalize().unwrap().join(".config/holdfast/release.key");
    let (ok, told) = run(home.path());
    assert!(ok && told.contains("Created") && told.contains(key.to_str().unwrap()), "{told}");
    assert_eq!(fs::metadata(&key).unwrap().permissions().mode() & 0o777, 0o600);
    let first = fs::read(&key).unwrap();
    let (ok, told) = run(home.path());
    assert!(ok && !told.contains("Created") && told.contains("offline copy"), "{told}");
    assert_eq!(fs::read(&key).unwrap(), first);
    let (ok, told) = run(source());
    assert!(!ok && told.contains("inside the checkout"), "{told}");
}

#[test]
fn upgrades_are_verified_and_rolled_back_wherever_the_data_is() {
    let machine = machine("bookworm");
    let install = format!("umask 077; sh {FOLDER}/install.sh --yes");
    machine.refused(1, &format!("{install} --data /var"), "neither empty nor");
    machine.refused(1, &format!("{install} --data /tmp/chat"), "cannot keep data in");
    machine.ok(&format!("{install} --data /var/chat/data && {SET_UP}"));
    machine.refused(1, &format!("{install} --data /srv/empty"), "this server's data is in /var/chat/data");
    key_problems_are_reported(&machine);
    machine.ok(&format!("sh /mnt/stick/signed-version.sh {FOLDER} 7.1.0"));
    unverified_releases_are_refused(&machine);

    // Moved again, by the administrator's own drop-in.
    machine.ok(r"systemctl stop holdfast && mv /var/chat/data /srv/chat && cd /etc/systemd/system/holdfast.service.d && rm * &&
        printf '[Service]\nExecStart=\nExecStart=/opt/holdfast/current/bin/holdfast serve --data /srv/chat\n' >override.conf &&
        systemctl daemon-reload && systemctl start holdfast");
    let told = machine.ok(&format!("umask 077; {INSTALLED} --upgrade /opt/holdfast-7.1.0-linux-x86_64.tar.gz --yes"));
    assert!(told.contains("signed by release") && told.contains("holdfast update back"), "{told}");
    assert_eq!(machine.ok(CURRENT), "7.1.0\n");
    machine.ok("holdfast user add lilei && holdfast update back --yes && holdfast user list | grep lilei");
    assert_eq!(machine.ok(CURRENT), OWN_VERSION);

    // It exits before it opens the data, so only systemd sees it.
    machine.ok(&format!("sh /mnt/stick/signed-version.sh {FOLDER} 7.2.0 /bin/false"));
    let apply = "holdfast update apply /opt/holdfast-7.2.0-linux-x86_64.tar.gz --yes --without-backup";
    machine.refused(1, apply, "ended each time");
    machine.ok("holdfast update look | grep 'was rolled back'");

    machine.ok(&format!("rm -r /etc/systemd/system/holdfast.service.d && {INSTALLED} --data /srv/chat --yes"));
    machine.ok(&format!("{INSTALLED} --uninstall --yes && {install} && holdfast user list | grep lilei"));
    machine.ok(&format!("{INSTALLED} --uninstall --purge --yes && [ ! -e /etc/holdfast ]"));
    assert_eq!(machine.ok("ls -A /srv"), "");
}

fn key_problems_are_reported(machine: &Machine) {
    machine.ok("holdfast doctor | grep '^ok *update_keys'");
    machine.ok("chmod 0750 /etc/holdfast && holdfast doctor | grep 'chmod 0755 /etc/holdfast'");
    machine.ok(": >/etc/holdfast/update-keys && holdfast doctor | grep '^warn *update_keys'");
    machine.ok("holdfast update look | grep 'Warning: .* has no valid key'");
}

fn unverified_releases_are_refused(machine: &Machine) {
    let upgrade = "sh /opt/holdfast-7.1.0/install.sh --upgrade --yes";
    machine.refused(1, upgrade, "no update key is installed");
    machine.ok(&format!("{upgrade} --allow-unsigned --dry-run | grep 'NOT verified'"));
    machine.ok("holdfast update keygen --name other --out /tmp/other.key | tail -n 1 >/etc/holdfast/update-keys");
    machine.refused(1, upgrade, "not signed by a key that this server trusts (other)");
    // Installing again repairs the keys and their directory.
    machine
        .ok(&format!("rm /etc/holdfast/update-keys && {INSTALLED} --yes && holdfast doctor | grep '^ok *update_keys'"));
    machine.refused(1, &format!("echo >>/opt/holdfast-7.1.0/holdfast.service && {upgrade}"), "differs from");
    assert_eq!(machine.ok(CURRENT), OWN_VERSION);
}
