//! A machine on which the installer was: the same folders below one of the test's own, and a small service manager that starts what
//! `current` leads to, again and again.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Child, Stdio};
use std::time::Duration;

use holdfast::bench::client::{Endpoint, Trust};
use serde_json::{Value, json};

use super::releases::{Release, small_program};
use crate::support::server::free_port;
use crate::support::{Api, Call, Command, Finished, Options, Owner, Server, Site, until};

/// The version that is there first.
pub(crate) const FIRST: &str = "0.1.0";

/// The server's user: one that has nothing else.
const USER: u32 = 54_321;

/// Gives a folder and all in it to the server's user.
fn give(folder: &Path) {
    let owner = format!("{USER}:{USER}");
    let given = std::process::Command::new("chown").arg("-R").arg(owner).arg(folder).status().unwrap();
    assert!(given.success(), "only root can do this");
}

/// The machine. Everything on it ends when this is dropped.
pub(crate) struct Machine {
    root: PathBuf,
    /// What the root is on. It goes with it.
    _disk: Box<dyn Send + Sync>,
    manager: Child,
    /// The owner, signed in.
    pub(crate) owner: Owner,
    /// The line of the key that signs.
    pub(crate) line: String,
}

impl Drop for Machine {
    fn drop(&mut self) {
        drop(fs::remove_file(self.path("on")));
        drop(self.manager.kill());
        drop(self.manager.wait());
        if let Ok(pid) = fs::read_to_string(self.path("server.pid")) {
            drop(std::process::Command::new("kill").args(["-9", pid.trim()]).status());
        }
        if std::thread::panicking() {
            let log = fs::read_to_string(self.path("server.log")).unwrap_or_default();
            let lines: Vec<&str> = log.lines().collect();
            eprintln!("--- the server's last lines ---\n{}", lines[lines.len().saturating_sub(20)..].join("\n"));
        }
    }
}

/// Makes a key; gives its line.
pub(crate) async fn key(path: &Path, name: &str) -> String {
    let made = Command::new(&["update", "keygen", "--json", "--name", name, "--out", path.to_str().unwrap()]);
    made.run().await.json()["key"].as_str().unwrap().to_owned()
}

/// Leaves below `root` what the installer leaves on a machine.
pub(crate) fn install(root: &Path, line: &str) {
    for folder in ["etc/holdfast", "var/lib/holdfast", "opt/holdfast"] {
        fs::create_dir_all(root.join(folder)).unwrap();
    }
    let programs = root.join("opt/holdfast");
    Release { version: FIRST, program: &small_program(), keys: line, system: None }.lay(&programs.join(FIRST));
    std::os::unix::fs::symlink(FIRST, programs.join("current")).unwrap();
    fs::write(root.join("etc/holdfast/update-keys"), line).unwrap();
}

/// Starts root's helper on such a machine, as the service manager does: of the version that is known to start.
pub(crate) fn start_helper(root: &Path) -> Child {
    let proven = root.join("opt/holdfast/proven/bin/holdfast");
    let program = if proven.exists() { proven } else { root.join("opt/holdfast/current/bin/holdfast") };
    let log = fs::OpenOptions::new().create(true).append(true).open(root.join("helper.log")).unwrap();
    let mut command = std::process::Command::new(program);
    command.args(["update", "switch"]).stdin(Stdio::null()).stderr(log.try_clone().unwrap()).stdout(log);
    let child = command.spawn().unwrap();
    fs::write(root.join("helper.pid"), child.id().to_string()).unwrap();
    child
}

pub(crate) fn script(path: &Path, text: &str) {
    fs::write(path, format!("#!/bin/sh\n{text}")).unwrap();
    fs::set_permissions(path, std::os::unix::fs::PermissionsExt::from_mode(0o755)).unwrap();
}

impl Machine {
    /// Installs the first version, sets it up, and lets the service manager run it.
    pub(crate) async fn start() -> Self {
        let folder = tempfile::Builder::new().prefix("holdfast-machine-").tempdir().unwrap();
        Self::start_in(folder.path().to_owned(), Box::new(folder)).await
    }

    /// The same on a disk with other things.
    pub(crate) async fn start_in(root: PathBuf, disk: Box<dyn Send + Sync>) -> Self {
        let at = |path: &str| root.join(path);
        let line = key(&at("key"), "release").await;
        install(&root, &line);
        let data = at("var/lib/holdfast/data");
        let (mut first, owner) = Server::start_set_up(Options::plain().data(&data)).await;
        first.stop().await;
        // The server has no rights, as with the real unit.
        give(&at("var/lib/holdfast"));
        fs::set_permissions(&root, std::os::unix::fs::PermissionsExt::from_mode(0o755)).unwrap();
        let (top, port) = (root.display().to_string(), free_port());
        let restart = format!("restart={top}/restart\nwindow_seconds=8\n");
        fs::write(at("etc/holdfast/update.conf"), restart).unwrap();
        fs::write(at("on"), "").unwrap();
        // Once, if the test wants it, the helper is killed just before the restart, which then does not happen.
        script(
            &at("restart"),
            &format!(
                "if [ -e {top}/kill-helper ]; then rm {top}/kill-helper; kill -9 $(cat {top}/helper.pid); exit 1; fi\n\
                 pid=$(cat {top}/server.pid); kill -TERM $pid 2>/dev/null\n\
                 while kill -0 $pid 2>/dev/null; do sleep 0.05; done\n"
            ),
        );
        script(
            &at("manager"),
            &format!(
                "while [ -e {top}/on ]; do\n\
                 setpriv --reuid {USER} --regid {USER} --clear-groups {top}/opt/holdfast/current/bin/holdfast serve \
                 --data {} --no-tls --listen 127.0.0.1:{port} >>{top}/server.log 2>&1 &\n\
                 echo $! >{top}/server.pid; wait $!; sleep 0.2\ndone\n",
                data.display()
            ),
        );
        let mut manager = std::process::Command::new(at("manager"));
        manager.env("HOLDFAST_PAIR_LISTEN", format!("127.0.0.1:{}", free_port())).stdin(Stdio::null());
        let manager = manager.spawn().unwrap();
        let endpoint = Endpoint::new(&format!("http://127.0.0.1:{port}"), &Trust::AnyCertificate).unwrap();
        let mut owner = owner;
        owner.api = Api::new(endpoint).with_token(owner.token());
        let machine = Self { root, _disk: disk, manager, owner, line };
        machine.runs(FIRST).await;
        machine
    }

    /// A path below the machine's root.
    pub(crate) fn path(&self, below: &str) -> PathBuf {
        self.root.join(below)
    }

    /// A new folder that the server may write.
    pub(crate) fn folder(&self, name: &str) -> PathBuf {
        let folder = self.path(name);
        fs::create_dir(&folder).unwrap();
        give(&folder);
        folder
    }

    /// Makes a release of the program under test, signed with the machine's key.
    pub(crate) async fn release(&self, version: &str) -> PathBuf {
        self.release_of(version, &small_program()).await
    }

    /// The same with another program.
    pub(crate) async fn release_of(&self, version: &str, program: &Path) -> PathBuf {
        let path = self.path(&format!("holdfast-{version}.tar.gz"));
        Release { version, program, keys: &self.line, system: None }.pack(&path, &[&self.path("key")]).await
    }

    /// A command of the installed program.
    pub(crate) async fn holdfast(&self, arguments: &[&str]) -> Finished {
        let site = Site::default().runs(&self.path("opt/holdfast/current/bin/holdfast"));
        let data = self.path("var/lib/holdfast/data").display().to_string();
        Command::new(arguments).argument("--data").argument(&data).at(&site).run().await
    }

    /// How updates stand; `None` while the server is away.
    pub(crate) async fn view(&self) -> Option<Value> {
        let answer = self.owner.api.try_get("/api/v1/admin/update").await.ok()?;
        (answer.status == 200).then(|| answer.json())
    }

    /// Waits until this version answers.
    pub(crate) async fn runs(&self, version: &str) -> Value {
        until("the version runs", async || self.view().await.filter(|view| view["version"] == version)).await
    }

    /// Uploads a bundle and asks for it, as the console does.
    pub(crate) async fn ask_for(&self, version: &str, bundle: &Path) {
        let upload =
            Call::new("PUT", "/api/v1/admin/update/bundle").raw("application/octet-stream", fs::read(bundle).unwrap());
        let view = self.owner.api.send(upload).await.expect(200);
        assert_eq!(view["offered"]["version"], version, "{view}");
        let wish = json!({"version": version, "without_backup": true});
        let ask = async || Some(self.owner.api.post("/admin/update", wish.clone()).await);
        let has_room = async || ask().await.filter(|answer| answer.json()["code"] != "disk_full");
        until("the server has seen that its disk has room", has_room).await.expect(202);
        until("it is handed to the helper", async || {
            self.path("var/lib/holdfast/update/wanted.json").exists().then_some(())
        })
        .await;
    }

    /// Starts root's helper.
    pub(crate) fn helper(&self) -> Child {
        start_helper(&self.root)
    }

    /// The step at which the helper is, from its own file.
    pub(crate) fn step(&self) -> String {
        let state = fs::read(self.path("opt/holdfast/update.json")).unwrap_or_default();
        let state: Value = serde_json::from_slice(&state).unwrap_or_default();
        state["run"]["step"].as_str().unwrap_or_default().to_owned()
    }

    /// Where `current` leads.
    pub(crate) fn current(&self) -> String {
        fs::read_link(self.path("opt/holdfast/current")).unwrap().display().to_string()
    }
}

/// Waits for the end of a helper.
pub(crate) async fn ended(mut helper: Child) -> Option<i32> {
    for _ in 0..1_200 {
        if let Some(status) = helper.try_wait().unwrap() {
            return status.code();
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    drop(helper.kill());
    panic!("the helper does not end");
}
