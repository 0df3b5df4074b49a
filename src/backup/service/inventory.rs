//! Notices backups that have vanished from a target, by comparing each listing with the one before. What retention would have removed
//! does not count, because another node may have pruned it. Must never end that alarm by itself while the backups are gone.

use std::path::Path;

use holdfast_base::ops::durable_file::{create_private_dir, write_private};
use holdfast_core::rows::{BackupPlace, BackupTarget};
use serde::{Deserialize, Serialize};

use crate::limits::{BACKUP_REMEMBERED_MAX, BACKUP_VANISHED_MAX};
use crate::manifest::{BackupKind, recipients_tag, time_of};
use crate::repository::markers::Statement;
use crate::repository::survey::{LossKind, Survey, Verdict};
use crate::repository::{Candidate, Place, PruneOptions};
use crate::target::TargetError;

const FILE: &str = "inventory.json";

/// What this node saw on a target last, kept in the repository's scratch folder.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Inventory {
    /// A digest of the target's address and, for a folder, of its file system's ID.
    medium: String,
    /// The server's own backups, the oldest first.
    own: Vec<String>,
    /// Those of them that an admin has pinned.
    pinned: Vec<String>,
    /// The backups that are pinned as last copies.
    guarded: Vec<String>,
    /// The newest backup of each disk that is away. If one of them is listed, the disks were rotated.
    away: Vec<String>,
    /// The oldest first.
    vanished: Vec<String>,
    /// The server's backups that are listed, but lack a part.
    incomplete: Vec<String>,
    /// The newest full backup when the parts were last looked for.
    checked: Option<String>,
    /// The keys of the newest backup, and when the first backup for them was finished, in Unix milliseconds.
    pub(super) keys_since: Option<(String, u64)>,
}

fn medium(target: &BackupTarget) -> String {
    let disk = match &target.place {
        Some(BackupPlace::Directory(place)) => rustix::fs::statvfs(place.path.as_str()).map_or(0, |found| found.f_fsid),
        _ => 0,
    };
    let address = match &target.place {
        Some(BackupPlace::Directory(place)) => place.path.clone(),
        Some(BackupPlace::S3(place)) => format!("{}/{}/{}", place.endpoint, place.bucket, place.prefix),
        Some(BackupPlace::Webdav(place)) => place.url.clone(),
        Some(BackupPlace::Sftp(place)) => format!("{}:{}", place.host, place.path),
        None => String::new(),
    };
    blake3::hash(format!("{disk} {address}").as_bytes()).to_hex().to_string()
}

impl Inventory {
    /// Compares a new listing with the last one, and stores the result. `rules` say what pruning may have removed.
    pub(super) fn update(
        scratch: &Path,
        (target, place): (&BackupTarget, &dyn Place),
        survey: &Survey,
        rules: &PruneOptions,
    ) -> Self {
        let stored =
            std::fs::read(scratch.join(FILE)).ok().and_then(|bytes| serde_json::from_slice::<Self>(&bytes).ok());
        let before = stored.unwrap_or_default();
        let mut now = before.next(medium(target), survey, rules);
        if let Err(error) = now.check_parts(place, survey) {
            tracing::warn!(%error, target = target.name, "cannot look for the parts of the backups");
        }
        now.forget_accepted(survey);
        if now != before {
            let bytes =
                create_private_dir(scratch).and_then(|()| serde_json::to_vec(&now).map_err(std::io::Error::other));
            if let Err(error) = bytes.and_then(|bytes| write_private(&scratch.join(FILE), &bytes)) {
                tracing::warn!(%error, target = target.name, "cannot record which backups the target has");
            }
        }
        now
    }

    fn next(&self, medium: String, survey: &Survey, rules: &PruneOptions) -> Self {
        let (contents, is_unconfirmed) = (&survey.contents, survey.is_unconfirmed());
        let (name, is_gone) =
            (|at: usize| contents.listed[at].name.clone(), |name: &&String| contents.find(name).is_none());
        // The original server may prune everything else.
        let own =
            Vec::from_iter(survey.with(Verdict::Own).filter(|at| !is_unconfirmed || survey.is_since_restore(*at)));
        let losses = survey.losses.iter().filter(|loss| loss.kind != LossKind::RestoredCopy && !is_unconfirmed);
        let is_pinned = |at: &usize| contents.listed[*at].pinned && !contents.has_guard_pin(*at);
        let mut now = Self {
            medium,
            own: own.iter().map(|at| name(*at)).collect(),
            pinned: own.iter().copied().filter(is_pinned).map(name).collect(),
            guarded: losses.clone().filter(|loss| !loss.is_accepted).map(|loss| name(loss.last)).collect(),
            incomplete: self.incomplete.iter().filter(|name| !is_gone(name)).cloned().collect(),
            checked: self.checked.clone(),
            away: self.away.iter().filter(is_gone).cloned().collect(),
            vanished: self.vanished.iter().filter(is_gone).cloned().collect(),
            keys_since: self.keys_since(survey),
        };
        let newest_gone = self.own.last().filter(is_gone);
        let is_rotated = now.medium != self.medium || newest_gone.is_some() && now.away.len() < self.away.len();
        now.away.extend(newest_gone.cloned());
        if !is_rotated && !now.own.starts_with(&self.own) {
            let gone = Vec::from_iter(self.own.iter().filter(is_gone));
            // Later backups have pushed older ones out: those of another node, and those that this machine made before it was rolled back.
            let new = losses.filter(|loss| !loss.is_accepted && !self.guarded.contains(&name(loss.last)));
            let later = new.flat_map(|loss| (loss.first..=loss.last).filter(move |at| survey.is_in(loss, *at)));
            let listed = own.iter().copied().chain(survey.with(Verdict::Ahead)).chain(later);
            now.vanished.extend(kept_of(&gone, listed.map(|at| Candidate::from(&contents.listed[at])), rules));
            now.vanished.extend(self.pinned.iter().filter(is_gone).cloned());
        }
        // Unless an admin gave it up, and another node pruned it meanwhile.
        now.vanished.extend(self.guarded.iter().filter(is_gone).filter(|_| !is_rotated).cloned());
        now.vanished.sort();
        now.vanished.dedup();
        now.vanished.drain(..now.vanished.len().saturating_sub(BACKUP_VANISHED_MAX));
        now.away.drain(..now.away.len().saturating_sub(BACKUP_REMEMBERED_MAX));
        now
    }

    /// Looks for the parts of the server's backups after each full one, and for as long as one is missing.
    fn check_parts(&mut self, place: &dyn Place, survey: &Survey) -> Result<(), TargetError> {
        let contents = &survey.contents;
        let own = || self.own.iter().filter_map(|name| contents.find(name));
        let is_full = |at: &usize| contents.manifest(*at).is_some_and(|manifest| manifest.kind == BackupKind::Full);
        let newest = own().rfind(is_full).map(|at| contents.listed[at].name.clone());
        if newest != self.checked || !self.incomplete.is_empty() {
            self.incomplete = contents.incomplete(place, &Vec::from_iter(own()))?;
            self.checked = newest;
        }
        Ok(())
    }

    fn forget_accepted(&mut self, survey: &Survey) {
        for (_, statement) in survey.contents.statements() {
            let accepted = match statement {
                Statement::Vanished { backups } => backups,
                Statement::Accepted(accepted) => std::slice::from_ref(&accepted.last),
                Statement::History(_) | Statement::Replacement { .. } | Statement::Hold { .. } => continue,
            };
            self.vanished.retain(|name| !accepted.contains(name));
            self.incomplete.retain(|name| !accepted.contains(name));
        }
    }

    /// The backups that have vanished or lack a part, the oldest first.
    pub(super) fn lost(&self) -> Vec<String> {
        let mut lost = [&self.vanished[..], &self.incomplete].concat();
        lost.sort();
        lost
    }

    fn keys_since(&self, survey: &Survey) -> Option<(String, u64)> {
        let own = || survey.with(Verdict::Own).filter_map(|at| survey.contents.manifest(at));
        let keys = &own().next_back()?.recipients;
        let tag = recipients_tag(keys)?;
        let first_ms = own().find(|manifest| manifest.recipients == *keys)?.finished_ms;
        let known = self.keys_since.as_ref().filter(|(known, _)| *known == tag);
        Some((tag, known.map_or(first_ms, |(_, since_ms)| first_ms.min(*since_ms))))
    }

    /// Ends the alarm on this node, also where no marker counts because the repository is empty.
    pub(super) fn forget_vanished(mut self, scratch: &Path) -> std::io::Result<()> {
        self.vanished.clear();
        self.incomplete.clear();
        write_private(&scratch.join(FILE), &serde_json::to_vec(&self)?)
    }
}

/// Those of the backups that are gone which retention keeps.
fn kept_of(gone: &[&String], listed: impl Iterator<Item = Candidate>, rules: &PruneOptions) -> Vec<String> {
    let candidate = |name: &&String| Candidate {
        name: (*name).clone(),
        at_ms: time_of(name).unwrap_or_default(),
        pinned: false,
        drilled: false,
        rests_on: None,
        unreadable: false,
    };
    let mut all = Vec::from_iter(listed.chain(gone.iter().map(candidate)));
    all.sort_by(|one, other| one.name.cmp(&other.name));
    let kept = rules.apply(&all).into_iter().filter(|decision| decision.keep).map(|decision| decision.name);
    kept.filter(|name| gone.binary_search(&name).is_ok()).collect()
}
