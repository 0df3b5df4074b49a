//! How the helper restarts the server, and how patient it is: `name=value`, one a line, in a file that only root can write. Without
//! the file systemd restarts it.

use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::time::Duration;

use crate::update::files::read_text;
use crate::update::limits::WINDOW_SECONDS;
use crate::update::places::Places;

const SYSTEMD: &str =
    "systemctl daemon-reload; systemctl reset-failed holdfast 2>/dev/null; systemctl restart holdfast";

/// What stands in the file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Settings {
    /// The command, for `sh`.
    restart: String,
    /// How long a version may take when nothing shows that it is at work.
    pub(super) window: Duration,
    /// Where the data is, if not where the unit says.
    pub(super) data: Option<PathBuf>,
}

impl Settings {
    pub(super) fn load(places: &Places) -> Self {
        let text = read_text(&places.settings()).unwrap_or_else(|error| {
            tracing::warn!(%error, "the settings of updates cannot be read; the usual ones count");
            None
        });
        Self::parse(&text.unwrap_or_default())
    }

    fn parse(text: &str) -> Self {
        let mut settings =
            Self { restart: SYSTEMD.to_owned(), window: Duration::from_secs(WINDOW_SECONDS), data: None };
        let lines = text.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#'));
        for line in lines {
            match line.split_once('=').map(|(name, value)| (name.trim(), value.trim())) {
                Some(("restart", command)) if !command.is_empty() => command.clone_into(&mut settings.restart),
                Some(("data", path)) if path.starts_with('/') => settings.data = Some(PathBuf::from(path)),
                Some(("window_seconds", seconds)) if seconds.parse::<u32>().is_ok_and(|seconds| seconds > 0) => {
                    settings.window = Duration::from_secs(seconds.parse().unwrap_or(WINDOW_SECONDS));
                }
                _ => tracing::warn!(line, "this line of update.conf says nothing that is known"),
            }
        }
        settings
    }

    /// Whether systemd runs the server.
    pub(super) fn uses_systemd(&self) -> bool {
        self.restart == SYSTEMD
    }

    /// Stops the server and starts it as what `current` leads to. Whether that works shows as it gets ready.
    pub(super) fn restart(&self) {
        let ended = Command::new("sh").arg("-c").arg(&self.restart).stdin(Stdio::null()).stdout(Stdio::null()).status();
        match ended {
            Ok(status) if status.success() => {}
            Ok(status) => tracing::warn!(%status, command = self.restart, "the restart of the server failed"),
            Err(error) => {
                tracing::warn!(%error, command = self.restart, "the restart of the server could not be tried")
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_not_said_is_as_usual() {
        let usual = Settings::parse("");
        assert!(usual.restart.contains("systemctl restart holdfast") && usual.window.as_secs() == WINDOW_SECONDS);
        let own = Settings::parse("# ours\r\nrestart = service holdfast restart\r\nwindow_seconds=5\ndata=/srv/data\n");
        assert_eq!((own.restart.as_str(), own.window.as_secs()), ("service holdfast restart", 5));
        assert_eq!(own.data, Some(PathBuf::from("/srv/data")));
        assert_eq!(Settings::parse("window_seconds=0\nrestart=\ndata=x\nrubbish"), usual);
    }
}
