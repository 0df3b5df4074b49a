//! Passes on the damage that a restore or a merge finds, so that no later backup depends on it.

use std::cell::{Cell, OnceCell};
use std::path::Path;

use holdfast_base::blobs::{BlobHash, BlobStore};
use holdfast_base::ops::restore_purpose::is_rehearsal;
use holdfast_core::chat::contents::Content;
use tokio_util::sync::CancellationToken;

use super::fetch::{self, Source, WantedBlob};
use super::{Plan, RestoreError, file};
use crate::crypt::Identity;
use crate::doubts::Doubts;
use crate::repository::Repository;

/// Tells the node that backs up to this target, which may be another one. A rehearsal writes to no target.
pub(super) fn note_on_target(repository: &Repository, is_rehearsal: bool) {
    if !is_rehearsal && let Err(error) = repository.note_damage() {
        tracing::error!(%error, "cannot note the damage on the target: run `holdfast backup verify`");
    }
}

/// The same if `error` is damage.
pub(super) fn note_failure(error: &RestoreError, repository: &Repository, is_rehearsal: bool) {
    if error.is_damage() {
        note_on_target(repository, is_rehearsal);
    }
}

/// Reads single files of a backup for the running server on `data`.
pub(super) struct FileReader<'a> {
    repository: &'a Repository,
    keys: &'a [Identity],
    plan: &'a Plan,
    data: &'a Path,
    /// The backup's files, read when the first one is missing. `None` if the lists cannot be read.
    listed: OnceCell<Option<Vec<WantedBlob>>>,
    has_noted: Cell<bool>,
}

impl<'a> FileReader<'a> {
    pub(super) fn new(repository: &'a Repository, keys: &'a [Identity], plan: &'a Plan, data: &'a Path) -> Self {
        Self { repository, keys, plan, data, listed: OnceCell::new(), has_noted: Cell::new(false) }
    }

    /// As [`file::fetch`].
    pub(super) fn fetch(&self, content: Content, store: Option<&BlobStore>) -> Result<(), RestoreError> {
        let fetched = file::fetch(self.repository.place(), self.keys, content, store);
        if let Err(error) = &fetched
            && error.is_of_a_file()
        {
            let hash = BlobHash(content.hash);
            Doubts::of(self.data).add_or_log(&hash);
            // A file that the backup never had is not damage.
            if !self.has_noted.get() && (!matches!(error, RestoreError::PartMissing(_)) || self.may_be_listed(&hash)) {
                self.has_noted.set(true);
                note_on_target(self.repository, is_rehearsal(self.data));
            }
        }
        fetched
    }

    fn may_be_listed(&self, hash: &BlobHash) -> bool {
        let listed = self.listed.get_or_init(|| {
            let cancel = CancellationToken::new();
            fetch::blobs(&Source::new(self.repository.place(), self.keys, (&|_| {}, &cancel)), self.plan).ok()
        });
        listed.as_ref().is_none_or(|listed| listed.binary_search_by_key(hash, |blob| blob.hash).is_ok())
    }
}
