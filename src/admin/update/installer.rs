//! The steps of `install.sh --upgrade` that need the binary: verifying a release, and recording the rollback.

use std::fs::File;
use std::path::Path;

use holdfast_base::clock::now_ms;

use super::bundle::Bundle;
use super::files::{Run, RunState, State, Step, WayBack};
use super::keys::Keys;
use super::trouble::Trouble;

/// A release file with a valid signature.
#[derive(Clone, Debug, serde::Serialize)]
pub struct Verified {
    /// The version in it.
    pub version: String,
    /// The name of the key that signed it.
    pub signed_by: String,
}

/// Checks the signature and contents of a release file against the key list `keys`.
///
/// # Errors
/// [`Trouble`] with what is wrong with the file or the list.
pub fn verify(file: &Path, keys: &Path) -> Result<Verified, Trouble> {
    let unreadable = |error| Trouble::of_io(&format!("{} cannot be read", file.display()), &error);
    let bundle = Bundle::check(&mut File::open(file).map_err(unreadable)?, &Keys::load(keys)?)?;
    Ok(Verified { version: bundle.release.version, signed_by: bundle.signed_by })
}

/// The version that the installer replaces.
#[derive(Clone, Debug)]
pub struct Replaced {
    /// Its number.
    pub version: String,
    /// The highest command level that it understands.
    pub level: u32,
    /// Whether the node is in a pair, whose settings hold the level instead of the node.
    pub in_pair: bool,
}

impl Replaced {
    /// The state that a successful update from this version to `release` leaves.
    pub(super) fn state(self, release: super::release::Release) -> State {
        let now = now_ms();
        let run = Run {
            state: RunState::Done,
            step: Step::Watching,
            from: self.version.clone(),
            to: release.version.clone(),
            started_ms: now,
            ended_ms: Some(now),
            error: None,
            system: None,
        };
        let back = WayBack { since_ms: now, version: self.version, level: self.level, holds_level: !self.in_pair };
        State { run, release, by: 0, way_back: Some(back), leaves: None }
    }
}
