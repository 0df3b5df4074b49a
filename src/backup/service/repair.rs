//! Fetching files that this node has lost from the backup targets.

use std::collections::BTreeSet;

use holdfast_base::blobs::BlobHash;
use holdfast_core::chat::contents::Content;
use tokio_util::sync::CancellationToken;

use super::{BackupService, look};
use crate::crypt::{Identity, read_identities};
use crate::findings;
use crate::repository::Repository;
use crate::repository::survey::Verdict;
use crate::restore::{RestoreError, damage, file};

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
            let (mut is_reachable, mut unreadable) = (true, Vec::new());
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
                unreadable.extend(error.is_of_a_file().then_some(BlobHash(content.hash)));
                match error {
                    RestoreError::PartMissing(_) => note(&"no backup has the file"),
                    other => note(&other),
                }
                true
            });
            if !unreadable.is_empty() && self.may_reuse(&target.name, &repository, &unreadable) {
                findings::report(&options.data, &repository, self.is_rehearsal());
                options.pair.share_findings();
            }
        }
        reason.filter(|_| !missing.is_empty())
    }

    /// Whether the next backup could reuse one of these copies unread, as it does with the files of the newest. A backup that has
    /// avoided a copy no longer lists it, so the repeated repair of a lost file reports it no more.
    fn may_reuse(&self, target: &str, repository: &Repository, copies: &[BlobHash]) -> bool {
        let contents = repository.clone().with_memory(self.memory(target).fork()).contents(None);
        let Some(survey) = contents.ok().and_then(|contents| self.survey(target, contents).ok()) else { return true };
        let is_ours = |verdict: &Verdict| !matches!(verdict, Verdict::Foreign | Verdict::Unreadable);
        let newest = [survey.with(Verdict::Own).next_back(), survey.verdicts.iter().rposition(is_ours)];
        BTreeSet::from_iter(newest.into_iter().flatten()).into_iter().any(|at| {
            let chain = survey.contents.chain(&survey.contents.listed[at].name).ok();
            let listed = chain.and_then(|chain| damage::listed_files(repository, chain));
            listed.is_none_or(|listed| copies.iter().any(|hash| listed.contains(hash)))
        })
    }
}
