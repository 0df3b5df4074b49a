//! The system around the program, on the appliance: a bundle may carry a newer one. The machine writes it beside the one that runs and
//! tries it at its next start; it leaves it by itself when the server does not get ready there.

use std::process::{Command, Stdio};

use crate::update::files::SystemPart;
use crate::update::places::Places;

/// Hands the system that came with a version to the machine. `None`: there is none, or this is no appliance.
pub(super) fn hand_over(places: &Places, version: &str) -> Option<SystemPart> {
    let (folder, step) = (places.programs().join(version).join("system"), places.system_step());
    if !folder.is_dir() {
        return None;
    }
    let part = step.is_file().then(|| {
        let done = Command::new(&step).arg(&folder).stdin(Stdio::null()).output();
        let said = match done {
            Ok(done) if done.status.success() => return SystemPart::Waits,
            Ok(done) => String::from_utf8_lossy(&done.stderr).trim().to_owned(),
            Err(error) => error.to_string(),
        };
        tracing::error!(said, "the new system was not written; the machine keeps the one that runs");
        SystemPart::Failed
    });
    // It is large, and what was written is not needed any more. After a failure somebody may try it again by hand.
    if part != Some(SystemPart::Failed)
        && let Err(error) = std::fs::remove_dir_all(&folder)
    {
        tracing::warn!(%error, folder = %folder.display(), "the copy of the new system cannot be removed");
    }
    part
}
