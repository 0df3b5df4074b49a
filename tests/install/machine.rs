//! A machine of its own for a test: a fresh Debian with systemd as its first process, and no network but what the test gives it.
//!
//! Its disk is in memory above a root that is made once (`make install-roots`), so nothing of a test stays.

use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::time::{Duration, Instant};

/// Where the roots are: `HOLDFAST_INSTALL_ROOTS`, else where the Makefile puts them.
pub(crate) fn roots() -> PathBuf {
    std::env::var_os("HOLDFAST_INSTALL_ROOTS")
        .map_or_else(|| Path::new(env!("CARGO_MANIFEST_DIR")).join("target/install-roots"), PathBuf::from)
}

/// Why no machine can be started here, if so.
pub(crate) fn obstacle() -> Option<String> {
    let id = Command::new("id").arg("-u").output().expect("id runs");
    if id.stdout != b"0\n" {
        return Some("machines need root".to_owned());
    }
    if Command::new("systemd-nspawn").arg("--version").output().is_err() {
        return Some("systemd-nspawn is missing: make install-roots".to_owned());
    }
    let missing = ["bookworm", "trixie", "network-manager"]
        .into_iter()
        .find(|suite| !roots().join(suite).join("usr/bin/systemctl").exists());
    missing.map(|suite| format!("there is no root {suite} in {}: make install-roots", roots().display()))
}

/// One machine that runs. It ends with the value.
pub(crate) struct Machine {
    nspawn: Child,
    leader: String,
}

impl Machine {
    /// Starts one and waits until it is up. What is in `stick` lies in `/mnt/stick`.
    pub(crate) fn start(suite: &str, stick: &Path) -> Self {
        // Also when the test is killed, the machine ends.
        let nspawn = Command::new("setpriv")
            .args(["--pdeathsig", "TERM", "systemd-nspawn"])
            .args([
                "--quiet",
                "--volatile=overlay",
                "--register=no",
                "--keep-unit",
                "--private-network",
                "--console=pipe",
            ])
            // The default is the root's name, and nspawn keeps files in the host's /run under it.
            .arg(format!("--machine=holdfast-{}", uuid::Uuid::new_v4().simple()))
            .args(["--boot", "--hostname=server", "--directory"])
            .arg(roots().join(suite))
            .arg(format!("--bind-ro={}:/mnt/stick", stick.display()))
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()
            .expect("systemd-nspawn starts");
        let mut machine = Self { nspawn, leader: String::new() };
        let begun = Instant::now();
        while !machine.is_up() {
            assert!(begun.elapsed() < Duration::from_secs(120), "the machine does not come up");
            std::thread::sleep(Duration::from_millis(200));
        }
        machine
    }

    fn is_up(&mut self) -> bool {
        // Its first child is not yet the machine: that one only prepares it.
        let id = self.nspawn.id();
        let children = std::fs::read_to_string(format!("/proc/{id}/task/{id}/children")).unwrap_or_default();
        self.leader = children.split_whitespace().next().unwrap_or_default().to_owned();
        let state = self.sh("systemctl is-system-running");
        !self.leader.is_empty() && [&b"running\n"[..], b"degraded\n"].contains(&&state.stdout[..])
    }

    fn sh(&self, script: &str) -> Output {
        let mut command = Command::new("nsenter");
        command.args(["--target", &self.leader, "--all", "--", "/usr/bin/env", "-i", "HOME=/root", "LANG=C.UTF-8"]);
        command.arg("PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin");
        command.args(["sh", "-c", script]).stdin(Stdio::null()).output().expect("nsenter runs")
    }

    /// Runs a script as root; gives its exit code and all that it printed.
    pub(crate) fn run(&self, script: &str) -> (i32, String) {
        let output = self.sh(&format!("exec 2>&1\n{script}"));
        (output.status.code().unwrap_or(-1), String::from_utf8_lossy(&output.stdout).into_owned())
    }

    /// Runs a script that has to work; gives what it printed.
    pub(crate) fn ok(&self, script: &str) -> String {
        let (code, text) = self.run(script);
        assert_eq!(code, 0, "{script}\n{text}");
        text
    }

    /// Runs a script that has to be refused with this code, and to say this.
    pub(crate) fn refused(&self, code: i32, script: &str, says: &str) {
        let (got, text) = self.run(script);
        assert!(
            got == code && text.contains(says),
            "{script}\nexit code {got}, not {code}; or it does not say {says:?}:\n{text}"
        );
    }

    /// Copies a directory to the same place on another machine.
    pub(crate) fn copy_to(&self, other: &Self, directory: &str) {
        let [from, to] = [self, other].map(|machine| format!("/proc/{}/root{directory}", machine.leader));
        assert!(Command::new("cp").args(["-aT", &from, &to]).status().unwrap().success(), "cp {from} {to}");
    }

    /// Gives it a network card on a switch that is in the first machine.
    pub(crate) fn plug_into(&self, first: &Self, number: u8) {
        let port = format!("port{number}");
        if number == 1 {
            first.net(&["link", "add", "name", "switch", "type", "bridge"]);
            first.net(&["link", "set", "dev", "switch", "up"]);
        }
        first.net(&["link", "add", &port, "type", "veth", "peer", "name", "lan", "netns", &self.leader]);
        first.net(&["link", "set", "dev", &port, "master", "switch", "up"]);
        self.net(&["address", "add", &format!("10.8.0.{number}/24"), "dev", "lan"]);
        self.net(&["link", "set", "dev", "lan", "up"]);
    }

    /// A program of the host that sees this machine's network.
    pub(crate) fn on_network(&self, program: &str) -> Command {
        let mut command = Command::new("nsenter");
        command.args(["--target", &self.leader, "--net", "--", program]);
        command
    }

    fn net(&self, arguments: &[&str]) {
        let output = self.on_network("ip").args(arguments).output().expect("ip runs");
        assert!(output.status.success(), "ip {arguments:?}: {}", String::from_utf8_lossy(&output.stderr));
    }
}

impl Drop for Machine {
    fn drop(&mut self) {
        if std::thread::panicking() {
            let journal = self.sh("timeout 20 journalctl --no-pager --lines 40 --unit 'holdfast*'");
            eprintln!("--- the server's last lines ---\n{}", String::from_utf8_lossy(&journal.stdout));
        }
        // Its own way to end leaves no control groups behind; one that does not take it is ended. The signal asks systemd for it: whoever
        // asks from within is stopped as all else there is, and `nsenter` with it.
        drop(Command::new("kill").args(["-48", &self.leader]).output());
        let begun = Instant::now();
        while matches!(self.nspawn.try_wait(), Ok(None)) && begun.elapsed() < Duration::from_secs(20) {
            std::thread::sleep(Duration::from_millis(50));
        }
        drop(self.nspawn.kill());
        drop(self.nspawn.wait());
    }
}
