//! Erases the words of removed texts from the index on request.

use crate::{SearchError, SearchIndex};

impl SearchIndex {
    /// Has the index swept once it includes the log up to `index`, and returns whether that has happened.
    ///
    /// # Errors
    /// The index is failing, or it is switched off and cannot be removed.
    pub fn scrub_index(&self, index: u64) -> Result<bool, SearchError> {
        if !self.0.is_kept {
            return self.0.folder.empty().map(|()| true);
        }
        let mut standing = self.0.standing.lock();
        standing.sweep_wanted = index;
        let (is_done, failure) = (standing.swept >= index, standing.failure);
        drop(standing);
        self.0.heard.wake();
        failure.map_or(Ok(is_done), |code| Err(SearchError::Broken(code.to_owned())))
    }
}
