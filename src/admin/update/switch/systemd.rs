//! What systemd knows of the service. It also sees processes that exit before they lock the data directory.

use std::process::{Command, Stdio};

/// The service's latest main process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct MainProcess {
    /// Its id, also after it has exited.
    pub(super) id: u32,
    /// It has exited, and systemd will not start another.
    pub(super) is_final: bool,
}

impl MainProcess {
    /// `None`: systemd does not answer, or has not started the service.
    pub(super) fn latest() -> Option<Self> {
        let mut command = Command::new("systemctl");
        command.args(["show", "-p", "ExecMainPID", "-p", "ActiveState", "holdfast.service"]);
        Self::parse(&String::from_utf8_lossy(&command.stdin(Stdio::null()).output().ok()?.stdout))
    }

    fn parse(text: &str) -> Option<Self> {
        let value = |name: &str| text.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix('='));
        let id = value("ExecMainPID")?.parse().ok().filter(|id| *id != 0)?;
        Some(Self { id, is_final: matches!(value("ActiveState")?, "inactive" | "failed") })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pending_restart_is_not_final() {
        let parse = |id: u32, state: &str| MainProcess::parse(&format!("ExecMainPID={id}\nActiveState={state}\n"));
        assert_eq!(parse(71, "activating"), Some(MainProcess { id: 71, is_final: false }));
        assert_eq!(parse(71, "inactive"), Some(MainProcess { id: 71, is_final: true }));
        assert_eq!(parse(0, "inactive"), None);
        assert_eq!(MainProcess::parse(""), None);
    }
}
