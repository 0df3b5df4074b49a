//! Programs that run when the role changes: the way to move a virtual address. Must never hold the protocol up: they run
//! beside it, one at a time, and the latest role wins.

use std::collections::BTreeSet;
use std::net::IpAddr;
use std::process::Stdio;
use std::time::Duration;

use holdfast_base::address::set_virtual;
use holdfast_store::node::Role;
use holdfast_virtual_ip::{is_in_own_network, local_addresses};
use parking_lot::Mutex;
use tokio::io::AsyncReadExt as _;
use tokio::process::Command;
use tokio::sync::{Notify, watch};

use crate::limits;

/// The programs, as configured: a path and its arguments, separated by blanks.
#[derive(Clone, Debug, Default)]
pub struct Hooks {
    /// Runs when the node became active.
    pub on_active: Option<String>,
    /// Runs when the node stopped being active, and once at the start.
    pub on_standby: Option<String>,
    /// How long one may take.
    pub timeout: Duration,
}

/// What became of the latest hook.
#[derive(Default)]
pub(crate) struct HookState {
    /// The role, and the result of its hook; `None` until the first run for that role has ended.
    latest: Mutex<Option<(Role, Result<(), String>)>>,
    repeat: Notify,
    /// The addresses that have appeared in one of this machine's networks while `on_active` ran.
    pub(crate) added: Mutex<BTreeSet<IpAddr>>,
    /// The addresses that the machine has had without that hook.
    own: Mutex<BTreeSet<IpAddr>>,
}

impl HookState {
    pub(crate) fn has_succeeded(&self, role: Role) -> bool {
        *self.latest.lock() == Some((role, Ok(())))
    }

    /// Why it failed, without its arguments and output, which may have secrets.
    pub(crate) fn failure(&self) -> Option<String> {
        self.latest.lock().clone()?.1.err()
    }

    /// Called before `on_active`.
    fn note_own(&self) {
        self.own.lock().extend(local_addresses().unwrap_or_default());
    }

    /// Called after `on_active`.
    fn note_added(&self) {
        let (own, now) = (self.own.lock(), local_addresses().unwrap_or_default());
        for ip in now.into_iter().filter(|ip| !own.contains(ip) && is_in_own_network(*ip)) {
            set_virtual(ip, true);
            self.added.lock().insert(ip);
        }
    }

    /// Has a hook that succeeded run again soon.
    pub(crate) fn repeat(&self) {
        self.repeat.notify_waiters();
    }
}

impl Hooks {
    /// Runs the fitting program at the start and after every change, until `roles` ends, and repeats one that fails. A role that came and
    /// went while a program ran is left out: what counts is that the last one to run fits the role.
    pub async fn run(self, roles: watch::Receiver<Role>, epoch: impl Fn() -> u64) {
        self.run_with(roles, epoch, &HookState::default()).await;
    }

    /// The same, with the results in `state`.
    pub(crate) async fn run_with(&self, mut roles: watch::Receiver<Role>, epoch: impl Fn() -> u64, state: &HookState) {
        let mut pause_ms = limits::HOOK_RETRY_MS_MIN;
        loop {
            let role = *roles.borrow_and_update();
            let program = if role == Role::Active { &self.on_active } else { &self.on_standby };
            let may_add = role == Role::Active && program.is_some();
            if may_add {
                state.note_own();
            }
            let result = match program {
                Some(line) => self.call(line, role, epoch()).await,
                None => Ok(()),
            };
            if may_add {
                state.note_added();
            }
            let has_failed = result.is_err();
            *state.latest.lock() = Some((role, result));
            let again = async {
                if !has_failed {
                    state.repeat.notified().await;
                }
                tokio::time::sleep(Duration::from_millis(pause_ms)).await;
            };
            tokio::select! {
                biased;
                changed = roles.changed() => {
                    if changed.is_err() {
                        return;
                    }
                    *state.latest.lock() = None;
                    pause_ms = limits::HOOK_RETRY_MS_MIN;
                }
                () = again => pause_ms = (pause_ms * 2).min(limits::HOOK_RETRY_MS_MAX),
            }
        }
    }

    /// Runs one program to its end or to the timeout, and writes what became of it to the log.
    async fn call(&self, line: &str, role: Role, epoch: u64) -> Result<(), String> {
        let mut words = line.split_whitespace();
        let Some(program) = words.next() else { return Ok(()) };
        let name = if role == Role::Active { "active" } else { "standby" };
        let mut command = Command::new(program);
        command
            .args(words)
            .env("HOLDFAST_ROLE", name)
            .env("HOLDFAST_EPOCH", epoch.to_string())
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .kill_on_drop(true);
        let mut child = match command.spawn() {
            Ok(child) => child,
            Err(error) => {
                tracing::error!(hook = line, %error, "the hook cannot be started; check the path in pair.on_{name}");
                return Err(format!("the hook pair.on_{name} cannot be started: {error}"));
            }
        };
        let (stdout, stderr) = (child.stdout.take(), child.stderr.take());
        // A program that the hook leaves running keeps the pipes open, so they are read in a task that may outlive this call.
        let output = tokio::spawn(async { tokio::join!(first_bytes(stdout), first_bytes(stderr)) });
        let finished = async {
            let status = child.wait().await;
            let read = tokio::time::timeout(Duration::from_millis(limits::HOOK_OUTPUT_MS_MAX), output).await;
            let (out, err) = read.ok().and_then(Result::ok).unwrap_or_default();
            (status, format!("{out}{err}"))
        };
        let why = match tokio::time::timeout(self.timeout, finished).await {
            Ok((Ok(status), output)) if status.success() => {
                tracing::info!(hook = line, role = name, output = output.trim(), "the hook ran");
                return Ok(());
            }
            Ok((Ok(status), output)) => {
                tracing::error!(hook = line, role = name, %status, output = output.trim(), "the hook failed");
                status.to_string()
            }
            Ok((Err(error), _)) => {
                tracing::error!(hook = line, role = name, %error, "the hook was lost");
                error.to_string()
            }
            Err(_) => {
                let seconds = self.timeout.as_secs();
                tracing::error!(hook = line, role = name, seconds, "the hook took too long and was ended");
                format!("no result within {seconds} s")
            }
        };
        Err(format!("the hook pair.on_{name} failed ({why})"))
    }
}

/// The first bytes of a stream, read to its end.
async fn first_bytes(stream: Option<impl tokio::io::AsyncRead + Unpin>) -> String {
    let Some(mut stream) = stream else { return String::new() };
    let mut kept = Vec::new();
    let mut piece = [0; 1_024];
    while let Ok(count) = stream.read(&mut piece).await {
        if count == 0 {
            break;
        }
        let room = limits::HOOK_OUTPUT_BYTES_MAX.saturating_sub(kept.len());
        kept.extend_from_slice(piece.get(..count.min(room)).unwrap_or_default());
    }
    String::from_utf8_lossy(&kept).into_owned()
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;
    use std::path::Path;

    use super::*;

    fn script(dir: &Path, body: &str) -> String {
        let path = dir.join("hook");
        std::fs::write(&path, format!("#!/bin/sh\n{body}\n")).unwrap();
        std::fs::set_permissions(&path, std::fs::Permissions::from_mode(0o755)).unwrap();
        path.display().to_string()
    }

    async fn until(path: &Path, wanted: &str) {
        let read = || std::fs::read_to_string(path).unwrap_or_default();
        let seen = tokio::time::timeout(Duration::from_secs(60), async {
            while read() != wanted {
                tokio::time::sleep(Duration::from_millis(5)).await;
            }
        });
        assert!(seen.await.is_ok(), "{:?} instead of {wanted:?}", read());
    }

    #[tokio::test]
    async fn the_program_that_fits_the_role_runs_with_its_arguments() {
        let dir = tempfile::tempdir().unwrap();
        let told = dir.path().join("told");
        let hook = script(dir.path(), "echo \"$1 $HOLDFAST_ROLE $HOLDFAST_EPOCH\" >> \"$2\"");
        let hooks = Hooks {
            on_active: Some(format!("{hook} add {}", told.display())),
            on_standby: Some(format!("{hook} remove {}", told.display())),
            timeout: Duration::from_secs(10),
        };
        let (roles, watched) = watch::channel(Role::Standby);
        let running = tokio::spawn(hooks.run(watched, || 7));
        until(&told, "remove standby 7\n").await;
        roles.send_replace(Role::Active);
        until(&told, "remove standby 7\nadd active 7\n").await;
        roles.send_replace(Role::Standby);
        until(&told, "remove standby 7\nadd active 7\nremove standby 7\n").await;
        drop(roles);
        running.await.unwrap();
    }

    #[tokio::test]
    async fn a_failed_one_is_reported_and_repeated_until_it_succeeds() {
        let dir = tempfile::tempdir().unwrap();
        let repaired = dir.path().join("repaired");
        let on_active = Some(format!("test -e {}", repaired.display()));
        let hooks = Hooks { on_active, on_standby: None, timeout: Duration::from_secs(60) };
        let (state, (roles, watched)) = (HookState::default(), watch::channel(Role::Active));
        let checks = async {
            while state.failure().is_none() {
                tokio::time::sleep(Duration::from_millis(5)).await;
            }
            assert_eq!(state.failure().unwrap(), "the hook pair.on_active failed (exit status: 1)");
            std::fs::write(&repaired, "").unwrap();
            while !state.has_succeeded(Role::Active) {
                tokio::time::sleep(Duration::from_millis(5)).await;
            }
            assert_eq!(state.failure(), None);
            drop(roles);
        };
        let both = async { tokio::join!(hooks.run_with(watched, || 1, &state), checks) };
        tokio::time::timeout(Duration::from_secs(60), both).await.unwrap();
    }

    #[tokio::test]
    async fn one_that_leaves_a_program_running_has_succeeded() {
        let dir = tempfile::tempdir().unwrap();
        let hook = script(dir.path(), "while [ -e \"$0\" ]; do sleep 0.1; done &");
        let hooks = Hooks { timeout: Duration::from_secs(20), ..Hooks::default() };
        assert_eq!(hooks.call(&hook, Role::Active, 1).await, Ok(()));
    }

    #[tokio::test]
    async fn one_that_hangs_or_is_missing_does_not_stop_the_next() {
        let dir = tempfile::tempdir().unwrap();
        let told = dir.path().join("told");
        let hook = script(dir.path(), "[ \"$1\" = hang ] && exec sleep 60; echo ran > \"$2\"");
        let hooks = Hooks {
            on_active: Some(format!("{hook} go {}", told.display())),
            on_standby: Some(format!("{hook} hang x")),
            timeout: Duration::from_millis(100),
        };
        let (roles, watched) = watch::channel(Role::Standby);
        let running = tokio::spawn(hooks.clone().run(watched, || 1));
        roles.send_replace(Role::Active);
        until(&told, "ran\n").await;
        drop(roles);
        running.await.unwrap();
        let missing = Hooks { on_standby: Some("/nonexistent/hook".to_owned()), ..hooks };
        let (roles, watched) = watch::channel(Role::Standby);
        drop(roles);
        missing.run(watched, || 1).await;
    }
}
