//! Root's own copy of how an update stands: what is done after a power cut follows from it, so nobody else can write it.

use std::io;
use std::path::PathBuf;

use crate::update::files::{self, State};
use crate::update::places::Places;

/// The file.
pub(super) struct Journal(PathBuf);

impl Journal {
    pub(super) fn of(places: &Places) -> Self {
        Self(places.programs().join("update.json"))
    }

    /// The latest run, if there was one.
    pub(super) fn read(&self) -> Option<State> {
        files::read(&self.0).unwrap_or_else(|error| {
            tracing::warn!(%error, "what was written down of the last update cannot be read");
            None
        })
    }

    pub(super) fn write(&self, state: &State) -> io::Result<()> {
        files::write(&self.0, state)
    }
}
