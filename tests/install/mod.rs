//! The offline installation, as people do it: the tarball is unpacked on fresh machines without a network, and `install.sh` run.
//!
//! Needs root, systemd-nspawn and roots of Debian 12 and 13 (`make install-roots`).

mod console_pair;
mod life;
mod machine;
mod manual;
mod pair;
mod refusals;
mod signing;
mod takeover;
mod virtual_ip;

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::Command;

use machine::Machine;

/// Where the archive is unpacked on a machine.
const FOLDER: &str = "/opt/stick";
/// The installer of an installed machine, as the console shows it.
const INSTALLED: &str = "sh /opt/holdfast/current/install.sh";
/// Completes the setup of a machine's server.
const SET_UP: &str = "sh /mnt/stick/set-up.sh";

fn source() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// Packs a program with one of the packaging scripts. A signing key is made in `key/` beside `out`.
fn pack(script: &Path, program: &Path, out: &Path) {
    let mut command = Command::new(script);
    command.env("HOLDFAST_KEY_DIR", out.with_file_name("key")).env_remove("KEY").env_remove("UPDATE_KEYS");
    command.env("HOLDFAST_PACK_LEVEL", "0");
    command.arg(program).arg(out).env("SOURCE_DATE_EPOCH", "1797552000").env("HOLDFAST_BUILD", "0123456789ab");
    let output = command.output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

/// A folder with the archive of the tested program and what the tests bring along; packed once a run.
fn stick() -> PathBuf {
    let stick = Path::new(env!("CARGO_TARGET_TMPDIR")).join("install-stick");
    fs::create_dir_all(&stick).unwrap();
    let lock = File::create(stick.join("lock")).unwrap();
    lock.lock().unwrap();
    let run = std::env::var("NEXTEST_RUN_ID").unwrap_or_else(|_| std::process::id().to_string());
    if fs::read_to_string(stick.join("run")).ok().as_ref() != Some(&run) {
        let program = stick.join("holdfast");
        // As it is released: without what only a debugger reads.
        let stripped = Command::new("strip").arg("-o").arg(&program).arg(env!("CARGO_BIN_EXE_holdfast")).status();
        assert!(stripped.unwrap().success(), "strip fails");
        pack(&source().join("packaging/signed-tarball.sh"), &program, &stick.join("holdfast.tar.gz"));
        pack(&source().join("packaging/deb/build.sh"), &program, &stick.join("holdfast.deb"));
        for file in [
            "tests/install/other-version.sh",
            "tests/install/signed-version.sh",
            "tests/install/set-up.sh",
            "installer/hooks/virtual-ip",
        ] {
            let file = source().join(file);
            fs::copy(&file, stick.join(file.file_name().unwrap())).unwrap();
        }
        fs::write(stick.join("run"), run).unwrap();
    }
    stick
}

/// A fresh machine with the unpacked archive in `FOLDER`.
fn machine(suite: &str) -> Machine {
    if let Some(obstacle) = machine::obstacle() {
        panic!("{obstacle}");
    }
    let machine = Machine::start(suite, &stick());
    machine.ok(&format!("mkdir {FOLDER} && tar -xzf /mnt/stick/holdfast.tar.gz -C {FOLDER} --strip-components=1"));
    machine
}

#[test]
fn packages_go_in_and_out_and_leave_the_data() {
    if let Some(obstacle) = machine::obstacle() {
        panic!("{obstacle}");
    }
    let mut check = Command::new(source().join("packaging/dist/check.sh"));
    let output = check.arg(stick().join("holdfast")).arg(machine::roots().join("bookworm")).output().unwrap();
    let said = String::from_utf8_lossy(&output.stdout) + String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{said}");
}

#[test]
fn a_package_runs_again_after_removal_but_an_upgrade_leaves_it_stopped() {
    let machine = machine("bookworm");
    let install = "dpkg -i /mnt/stick/holdfast.deb";
    machine.ok(&format!("{install} && dpkg -r holdfast && {install} && systemctl is-active holdfast"));
    let (config, process) = ("/var/lib/holdfast/data/holdfast.toml", "systemctl show -p MainPID holdfast");
    let first = machine.ok(&format!("mkdir /data && echo '[sever]' >{config} && {process}"));
    machine.refused(1, install, "there is no section [sever]");
    assert_eq!(machine.ok(process), first, "the old server was stopped");
    machine.ok(&format!("rm {config} && chmod 0 /var/lib/holdfast/data/node.toml"));
    machine.refused(1, "dpkg --configure holdfast", "did not become ready");
    machine.ok("chmod 600 /var/lib/holdfast/data/node.toml && dpkg --configure holdfast && cd && holdfast status");
    machine.ok(&format!("systemctl stop holdfast && {install} && ! systemctl is-active holdfast"));
    let told = machine.ok(&format!("systemctl disable holdfast && dpkg -r holdfast && {install}"));
    assert!(told.contains("installed but not running"), "{told}");
}

#[test]
fn the_same_program_gives_the_same_archive_in_any_folder() {
    let scratch = tempfile::tempdir().unwrap();
    let program = scratch.path().join("program");
    fs::write(&program, "#!/bin/sh\necho 'holdfast 1.2.3 (abcdefabcdef)'\n").unwrap();
    let copy = scratch.path().join("a copy");
    let script = "chmod 0700 program && mkdir 'a copy' && umask 077 && cp -R \"$0/packaging\" \"$0/installer\" \"$0/docs\" \"$0/LICENSE\" \"$0/CHANGELOG.md\" 'a copy'";
    let copied = Command::new("sh").args(["-c", script]).arg(source()).current_dir(scratch.path()).status();
    assert!(copied.unwrap().success());
    let (one, other) = (scratch.path().join("one.tar.gz"), scratch.path().join("other.tar.gz"));
    pack(&source().join("packaging/tarball.sh"), &program, &one);
    pack(&copy.join("packaging/tarball.sh"), &program, &other);
    assert!(fs::read(&one).unwrap() == fs::read(&other).unwrap(), "the archives differ");
    let listed = Command::new("tar").arg("-tzf").arg(&one).output().unwrap();
    let listed = String::from_utf8(listed.stdout).unwrap();
    for file in [
        "bin/holdfast",
        "hooks/virtual-ip",
        "manual/CHANGELOG.md",
        "manual/images/console.png",
        "install.sh",
        "holdfast.service",
        "holdfast-update.path",
        "holdfast-update.service",
    ] {
        assert!(listed.contains(&format!("holdfast-1.2.3/{file}\n")), "{file} is missing:\n{listed}");
    }
    let version = Command::new("tar").arg("-xOzf").arg(&one).arg("holdfast-1.2.3/VERSION").output().unwrap();
    assert_eq!(String::from_utf8(version.stdout).unwrap(), "version=1.2.3\nbuild=0123456789ab\nreleased=2026-12-18\n");
}
