//! Notices backups that have vanished from a target, by comparing each listing with the one before. What retention would have removed
//! does not count, because another node may have pruned it. Must never end that alarm by itself while the backups are gone.

use std::path::Path;

use holdfast_core::rows::{BackupPlace, BackupTarget};
use serde::{Deserialize, Serialize};

use crate::limits::{BACKUP_REMEMBERED_MAX, BACKUP_VANISHED_MAX};
use crate::manifest::{BackupKind, recipients_tag, time_of};
use crate::repository::markers::Statement;
use crate::repository::survey::{Loss, LossKind, Survey, Verdict};
use crate::repository::{Candidate, Place, PruneOptions, Repository};
use crate::target::TargetError;

const FILE: &str = "inventory.json";

/// What this node saw on one disk, or at one address.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
struct Disk {
    /// A digest of the target's address and, for a folder, of its file system's ID.
    medium: String,
    /// The server's own backups, the oldest first.
    own: Vec<String>,
    /// Those of them that an admin has pinned.
    pinned: Vec<String>,
    /// The backups that are pinned as last copies.
    guarded: Vec<String>,
}

/// What this node saw on a target last, kept in the repository's scratch folder.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Inventory {
    /// The disk that was there comes last, after those that are away.
    disks: Vec<Disk>,
    /// The oldest first.
    vanished: Vec<String>,
    /// The server's backups that are listed, but lack a part.
    incomplete: Vec<String>,
    /// Those that a verification found damaged, and that the next backup did not repair.
    damaged: Vec<String>,
    /// The newest full backup when the parts were last looked for.
    checked: Option<String>,
    /// The keys of the newest backup, and when the first backup for them was finished, in Unix milliseconds.
    pub(super) keys_since: Option<(String, u64)>,
    /// The keys that a drill has proven last, on any of the disks.
    pub(super) keys_proven: Option<String>,
}

fn medium(target: &BackupTarget) -> String {
    let disk = match &target.place {
        Some(BackupPlace::Directory(place)) => rustix::fs::statvfs(place.path.as_str()).map_or(0, |found| found.f_fsid),
        _ => 0,
    };
    blake3::hash(format!("{disk} {}", address(target)).as_bytes()).to_hex().to_string()
}

pub(super) fn address(target: &BackupTarget) -> String {
    match &target.place {
        Some(BackupPlace::Directory(place)) => place.path.clone(),
        Some(BackupPlace::S3(place)) => format!("{}/{}/{}", place.endpoint, place.bucket, place.prefix),
        Some(BackupPlace::Webdav(place)) => place.url.clone(),
        Some(BackupPlace::Sftp(place)) => format!("{}:{}", place.host, place.path),
        None => String::new(),
    }
}

impl Disk {
    fn of(medium: String, survey: &Survey) -> Self {
        let (contents, name) = (&survey.contents, |at: usize| survey.contents.listed[at].name.clone());
        let own = watched(survey);
        let is_pinned = |at: &usize| contents.listed[*at].pinned && !contents.has_guard_pin(*at);
        Self {
            medium,
            own: own.iter().copied().map(name).collect(),
            pinned: own.iter().copied().filter(is_pinned).map(name).collect(),
            guarded: open_losses(survey).map(|loss| name(loss.last)).collect(),
        }
    }

    /// Its backups that are gone although they should be kept.
    fn missed(&self, survey: &Survey, rules: &PruneOptions) -> Vec<String> {
        let contents = &survey.contents;
        // Both lists are sorted.
        let mut listed = contents.listed.iter().map(|item| &item.name).peekable();
        let is_gone = |name: &&String| {
            while listed.next_if(|other| other < name).is_some() {}
            listed.peek() != Some(name)
        };
        let pinned = self.pinned.iter().chain(&self.guarded);
        let mut missed = Vec::from_iter(pinned.filter(|name| !is_readable(survey, name)).cloned());
        let gone = Vec::from_iter(self.own.iter().filter(is_gone));
        if !gone.is_empty() {
            // Later backups have pushed older ones out: those of another node, and those that this machine made before it was rolled back.
            let new = open_losses(survey).filter(|loss| !self.guarded.contains(&contents.listed[loss.last].name));
            let later = new.flat_map(|loss| (loss.first..=loss.last).filter(move |at| survey.is_in(loss, *at)));
            let listed = watched(survey).into_iter().chain(survey.with(Verdict::Ahead)).chain(later);
            missed.extend(kept_of(&gone, listed.map(|at| Candidate::from(&contents.listed[at])), rules));
        }
        missed
    }
}

/// The server's own backups, except those that the original of a restored server may prune.
fn watched(survey: &Survey) -> Vec<usize> {
    let is_unconfirmed = survey.is_unconfirmed();
    survey.with(Verdict::Own).filter(|at| !is_unconfirmed || survey.is_since_restore(*at)).collect()
}

fn is_readable(survey: &Survey, backup: &str) -> bool {
    survey.contents.find(backup).is_some_and(|at| survey.contents.manifest(at).is_some())
}

fn open_losses(survey: &Survey) -> impl Iterator<Item = &Loss> {
    let is_unconfirmed = survey.is_unconfirmed();
    survey
        .losses
        .iter()
        .filter(move |loss| loss.kind != LossKind::RestoredCopy && survey.is_guarded(loss.last) && !is_unconfirmed)
}

impl Inventory {
    pub(super) fn read(scratch: &Path) -> Self {
        crate::scratch::read(scratch, FILE).unwrap_or_default()
    }

    fn write(&self, scratch: &Path) -> std::io::Result<()> {
        crate::scratch::write(scratch, FILE, self)
    }

    /// Compares a new listing with the last one, and stores the result. `rules` say what pruning may have removed without a note.
    pub(super) fn update(
        scratch: &Path,
        (target, repository): (&BackupTarget, &Repository),
        survey: &Survey,
        rules: &PruneOptions,
    ) -> Self {
        let before = Self::read(scratch);
        let mut now = before.clone();
        now.compare(Disk::of(medium(target), survey), survey, |disk| {
            let mut missed = disk.missed(survey, rules);
            let pruned = if missed.is_empty() { Vec::new() } else { repository.last_pruned() };
            missed.retain(|name| !pruned.contains(name) || disk.guarded.contains(name));
            missed
        });
        now.keys_since = before.keys_since(survey);
        let drilled = survey.with(Verdict::Own).filter(|at| survey.contents.listed[*at].drilled);
        let mut proven = drilled.filter_map(|at| recipients_tag(&survey.contents.manifest(at)?.recipients));
        let current = now.keys_since.as_ref().map(|(keys, _)| keys);
        now.keys_proven = proven.find(|keys| Some(keys) == current).or(now.keys_proven);
        if let Err(error) = now.check_parts(repository.place(), survey) {
            tracing::warn!(%error, target = target.name, "cannot look for the parts of the backups");
        }
        now.forget_accepted(survey);
        if now != before
            && let Err(error) = now.write(scratch)
        {
            tracing::warn!(%error, target = target.name, "cannot record which backups the target has");
        }
        now
    }

    /// Replaces the list of the backups that stay damaged on this disk.
    pub(super) fn note_damaged(scratch: &Path, survey: &Survey, damaged: Vec<String>) {
        let mut inventory = Self::read(scratch);
        inventory.damaged.retain(|name| survey.contents.find(name).is_none());
        inventory.damaged.extend(damaged);
        if let Err(error) = inventory.write(scratch) {
            tracing::warn!(%error, "cannot record which backups are damaged");
        }
    }

    fn compare(&mut self, disk: Disk, survey: &Survey, missed: impl Fn(&Disk) -> Vec<String>) {
        let is_listed = |name: &String| survey.contents.find(name).is_some();
        self.vanished.retain(|name| !is_readable(survey, name));
        self.incomplete.retain(is_listed);
        // The system may give two disks one ID, or one disk another after a restart.
        let is_possible = |known: &Disk| known.medium == disk.medium || known.own.last().is_some_and(is_listed);
        let possible = self.disks.iter().enumerate().filter(|(_, known)| is_possible(known));
        if let Some((at, known)) = possible.max_by_key(|(_, known)| known.own.iter().rfind(|name| is_listed(name))) {
            let missed = missed(known);
            // If nothing of it is left, it may be away.
            if missed.is_empty() || known.own.iter().any(is_listed) {
                self.damaged.retain(|name| is_listed(name) || !known.own.contains(name));
                self.disks.remove(at);
            }
            self.vanished.extend(missed);
        }
        self.disks.push(disk);
        self.vanished.sort();
        self.vanished.dedup();
        self.vanished.drain(..self.vanished.len().saturating_sub(BACKUP_VANISHED_MAX));
        self.disks.drain(..self.disks.len().saturating_sub(BACKUP_REMEMBERED_MAX));
    }

    /// Looks for the parts of the server's backups after each full one, and for as long as one is missing.
    fn check_parts(&mut self, place: &dyn Place, survey: &Survey) -> Result<(), TargetError> {
        let contents = &survey.contents;
        let own = watched(survey);
        let is_full = |at: &usize| contents.manifest(*at).is_some_and(|manifest| manifest.kind == BackupKind::Full);
        let newest = own.iter().copied().rfind(is_full).map(|at| contents.listed[at].name.clone());
        if newest != self.checked || !self.incomplete.is_empty() {
            self.incomplete = contents.incomplete(place, &own)?;
            self.checked = newest;
        }
        Ok(())
    }

    fn forget_accepted(&mut self, survey: &Survey) {
        for (_, statement) in survey.contents.statements() {
            let accepted = match statement {
                Statement::Vanished { backups } => backups,
                Statement::Accepted(accepted) if !survey.has_hold() => std::slice::from_ref(&accepted.last),
                _ => continue,
            };
            for names in [&mut self.vanished, &mut self.incomplete, &mut self.damaged] {
                names.retain(|name| !accepted.contains(name));
            }
        }
    }

    pub(super) const fn has_vanished(&self) -> bool {
        !self.vanished.is_empty()
    }

    /// The backups that have vanished or cannot be restored, the oldest first.
    pub(super) fn lost(&self) -> Vec<String> {
        let mut lost = [&self.vanished[..], &self.incomplete, &self.damaged].concat();
        lost.sort();
        lost.dedup();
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
    pub(super) fn forget_vanished(self, scratch: &Path) -> std::io::Result<()> {
        Self { vanished: Vec::new(), incomplete: Vec::new(), damaged: Vec::new(), ..self }.write(scratch)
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
