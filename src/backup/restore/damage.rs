//! Decides which failed reads of a backup are reported as damage.

use std::cell::{Cell, OnceCell};
use std::collections::HashSet;
use std::path::Path;

use holdfast_base::blobs::{BlobHash, BlobStore};
use holdfast_base::clock::now_ms;
use holdfast_base::ops::restore_purpose::is_rehearsal;
use holdfast_core::chat::contents::Content;
use tokio_util::sync::CancellationToken;

use super::fetch::{self, Source};
use super::first_run::IDENTITY;
use super::{Plan, RestoreError, RestoreOptions, file};
use crate::crypt::Identity;
use crate::findings;
use crate::manifest::Manifest;
use crate::repository::Repository;

/// Reports `error` if it is damage. `data` is the running server's directory.
pub(super) fn report_failure(error: &RestoreError, repository: &Repository, data: &Path) {
    if error.is_damage() {
        findings::report(data, repository, is_rehearsal(data));
    }
}

/// After a restore has failed on damage that cannot be noted on the target: records it in the data directory that was to be replaced.
/// The caller acts as its owner. Returns whether there is one, and it has the record.
#[must_use]
pub fn record_damage(options: &RestoreOptions) -> bool {
    let data = &options.destination;
    data.join(IDENTITY).exists() && findings::keep(data, &options.repository, now_ms()).is_ok()
}

/// The files of the backup with this chain of manifests. `None` if its lists cannot be read.
pub(crate) fn listed_files<'a>(
    repository: &Repository,
    chain: impl IntoIterator<Item = &'a Manifest>,
) -> Option<HashSet<BlobHash>> {
    let cancel = CancellationToken::new();
    let blobs = fetch::blobs(&Source::new(repository.place(), &[], (&|_| {}, &cancel)), chain).ok()?;
    Some(blobs.into_iter().map(|blob| blob.hash).collect())
}

/// Reads single files of a backup for the running server on `data`.
pub(super) struct FileReader<'a> {
    repository: &'a Repository,
    keys: &'a [Identity],
    plan: &'a Plan,
    data: &'a Path,
    /// Read when the first file fails.
    listed: OnceCell<Option<HashSet<BlobHash>>>,
    has_reported: Cell<bool>,
}

impl<'a> FileReader<'a> {
    pub(super) fn new(repository: &'a Repository, keys: &'a [Identity], plan: &'a Plan, data: &'a Path) -> Self {
        Self { repository, keys, plan, data, listed: OnceCell::new(), has_reported: Cell::new(false) }
    }

    /// As [`file::fetch`]. A file that the backup never had is not damage.
    pub(super) fn fetch(&self, content: Content, store: Option<&BlobStore>) -> Result<(), RestoreError> {
        file::fetch(self.repository.place(), self.keys, content, store).inspect_err(|error| {
            if error.is_of_a_file() && self.may_be_listed(&BlobHash(content.hash)) && !self.has_reported.replace(true) {
                report_failure(error, self.repository, self.data);
            }
        })
    }

    fn may_be_listed(&self, hash: &BlobHash) -> bool {
        let listed = self.listed.get_or_init(|| listed_files(self.repository, &self.plan.chain));
        listed.as_ref().is_none_or(|listed| listed.contains(hash))
    }
}
