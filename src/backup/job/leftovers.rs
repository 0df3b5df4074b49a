//! What a run takes back when it does not fit on its target: otherwise there is no room for the smaller ones either. Must never remove
//! what any manifest names, nor anything while nobody knows what they name.

use holdfast_base::workers;

use super::super::error::BackupError;
use super::plan::Known;
use super::{Run, journal};
use crate::limits::BACKUP_WORKERS_MAX;

impl Run<'_> {
    /// Removes what this run and unfinished ones before it have stored. What stays goes with the next clean-up.
    pub(super) fn take_back(&self) {
        if self.repository.is_append_only() {
            return;
        }
        match self.try_take_back() {
            Ok(count) => tracing::info!(count, "parts of a backup that did not fit were removed"),
            Err(error) => tracing::warn!(%error, "parts of a backup that did not fit could not be removed"),
        }
    }

    fn try_take_back(&self) -> Result<usize, BackupError> {
        // Read anew: somebody else may have stored a backup meanwhile, from the same records.
        let contents = self.repository.contents(Some(&self.cache))?;
        let known = Known::load(self.repository, &self.cache, (&contents.listed, &[], &[]), self.job.keys(), None)?;
        if !known.is_complete() {
            return Ok(0);
        }
        let mut paths: Vec<String> =
            journal::take(&self.source.scratch).into_iter().map(|stored| stored.path).collect();
        paths.retain(|path| known.is_left_over(path));
        let place = self.repository.place();
        workers::map(&paths, BACKUP_WORKERS_MAX, |path| place.remove(path))?;
        place.settle()?;
        Ok(paths.len())
    }
}
