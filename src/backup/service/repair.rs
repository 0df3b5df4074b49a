//! Fetching files that this node has lost from the backup targets.

use holdfast_base::blobs::BlobHash;
use holdfast_core::chat::contents::Content;
use tokio_util::sync::CancellationToken;

use super::{BackupService, look};
use crate::crypt::{Identity, read_identities};
use crate::doubts::Doubts;
use crate::restore::{RestoreError, file};

impl BackupService {
    /// Fetches contents from the enabled targets into the blob store, and takes those out of `missing`. Encrypted backups are opened with
    /// `keys` or the drill key. Returns why the first of the others could not be fetched. Blocks.
    pub fn fetch_files(
        &self,
        missing: &mut Vec<Content>,
        mut keys: Vec<Identity>,
        cancel: &CancellationToken,
    ) -> Option<String> {
        let options = &self.0.options;
        keys.extend(options.drill_key.as_deref().and_then(|path| read_identities(path).ok()).unwrap_or_default());
        let mut reason = None;
        for target in self.settings().ok()?.targets.iter().filter(|target| target.enabled) {
            let mut note = |error: &dyn std::fmt::Display| {
                reason.get_or_insert_with(|| format!("{}: {error}", target.name));
            };
            let repository = match look::open(target, &options.data, cancel) {
                Ok(repository) => repository,
                Err(error) => {
                    note(&error);
                    continue;
                }
            };
            let mut is_reachable = true;
            missing.retain(|content| {
                if !is_reachable || cancel.is_cancelled() || !options.node.accepting() {
                    return true;
                }
                let Err(error) = file::fetch(repository.place(), &keys, *content, Some(&options.blobs)) else {
                    tracing::warn!(
                        blob = content.id(),
                        target = target.name,
                        "a missing file was fetched from a backup"
                    );
                    return false;
                };
                is_reachable = !matches!(error, RestoreError::Target(_)) || repository.names().is_ok();
                if error.is_of_a_file() {
                    Doubts::of(&options.data).add_or_log(&BlobHash(content.hash));
                }
                match error {
                    RestoreError::PartMissing(_) => note(&"no backup has the file"),
                    other => note(&other),
                }
                true
            });
        }
        reason.filter(|_| !missing.is_empty())
    }
}
