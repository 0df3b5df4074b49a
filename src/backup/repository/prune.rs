//! Removing what retention lets go, and what interrupted runs left. Must never remove a part that a manifest names which
//! stays, nor a manifest after one of its parts.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use holdfast_base::workers;
use jiff::tz::TimeZone;

use super::super::error::BackupError;
use super::super::manifest::{Manifest, PartKind, split_history};
use super::super::meter::{Meter, Phase, Watch};
use super::super::target::TargetError;
use super::decide::reason_to_keep;
use super::retention::{Decision, Policy};
use super::survey::{Survey, Verdict};
use super::verify::PART_FOLDERS;
use super::{Contents, Histories, Listed, Repository, chain};
use crate::limits::BACKUP_VANISHED_MAX;
use crate::limits::{BACKUP_ORPHAN_HOURS, BACKUP_WORKERS_MAX};

/// The names of the backups that were pruned last, one in each line. In no folder, which the storage's owner would create as another user.
const PRUNED: &str = "pruned.txt";

/// Which backups stay.
#[derive(Clone, Copy, Debug)]
pub enum Keep {
    /// So many of each kind.
    Counts(Policy),
    /// All of the last so many days, and what they rest on.
    Days(u32),
}

/// What is to be pruned, and how.
#[derive(Clone, Debug)]
pub struct PruneOptions {
    /// What stays.
    pub keep: Keep,
    /// The zone of hours and days.
    pub zone: TimeZone,
    /// The time, in Unix milliseconds.
    pub now_ms: u64,
    /// Only say what would go.
    pub dry_run: bool,
}

/// What went, or would go.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize)]
pub struct PruneReport {
    /// Every backup, and why it stays or goes.
    pub decisions: Vec<Decision>,
    /// Parts that go.
    pub parts: Vec<String>,
    /// Their stored bytes.
    pub bytes: u64,
    /// Whether it was done.
    pub done: bool,
    /// Nothing is ever removed from here by us: what may go is for whoever runs the storage.
    pub append_only: bool,
    /// What was left alone, and why; for people.
    pub notes: Vec<String>,
}

impl Repository {
    /// Prunes without a server, each history by itself. Removes the backups that `options` let go, with the parts that nobody needs any more, and parts of interrupted runs
    /// that are older than a day. On an append-only target it only says so, when days are kept; by counts nothing goes there. No
    /// backup may be written meanwhile.
    ///
    /// # Errors
    /// [`BackupError`]; what was not removed goes the next time.
    pub fn prune(&self, options: &PruneOptions, watch: Watch<'_>) -> Result<PruneReport, BackupError> {
        let contents = Contents::read(self.place())?;
        let decisions = self.decide_alone(&contents.listed, &contents.histories, options);
        self.note_pruned(&decisions, options);
        self.carry_out(&contents, decisions, |_| true, options, watch)
    }

    /// Tells every node which backups go, so that none reports them as vanished.
    fn note_pruned(&self, decisions: &[Decision], options: &PruneOptions) {
        let going = Vec::from_iter(decisions.iter().filter(|one| !one.keep).map(|one| one.name.clone()));
        if going.is_empty() || options.dry_run || self.is_append_only() {
            return;
        }
        let names = [self.last_pruned(), going].concat();
        let text = names[names.len().saturating_sub(BACKUP_VANISHED_MAX)..].join("\n");
        // A full disk must not prevent pruning.
        if let Err(error) = self.place().put(PRUNED, &mut text.as_bytes()) {
            tracing::warn!(%error, "cannot record which backups are pruned");
        }
    }

    /// The backups that were pruned last, as far as the target tells.
    pub(crate) fn last_pruned(&self) -> Vec<String> {
        let bytes = self.place().read(PRUNED, BACKUP_VANISHED_MAX * 64).unwrap_or_default();
        String::from_utf8_lossy(&bytes).lines().map(str::to_owned).collect()
    }

    /// Prunes for a server: only what has passed the last-copy guard goes.
    pub(crate) fn prune_for(
        &self,
        survey: &Survey,
        options: &PruneOptions,
        watch: Watch<'_>,
    ) -> Result<PruneReport, BackupError> {
        let (contents, is_unconfirmed) = (&survey.contents, survey.is_unconfirmed());
        if !(options.dry_run || is_unconfirmed || self.is_append_only()) {
            let is_released = |at: &usize| contents.has_guard_pin(*at) && reason_to_keep(survey, *at, false).is_none();
            (0..contents.listed.len()).filter(is_released).try_for_each(|at| self.unpin(&contents.listed[at].name))?;
        }
        let own = survey.with(Verdict::Own).filter(|at| survey.is_since_restore(*at));
        let folders: HashSet<&str> = own.filter_map(|at| contents.histories.of_backup(at)?.folder.as_deref()).collect();
        // The original server may be about to use any other file.
        let is_ours = |path: &str| !is_unconfirmed || split_history(path).0.is_some_and(|id| folders.contains(id));
        let decisions = self.decide_for(survey, options);
        if !is_unconfirmed {
            self.note_pruned(&decisions, options);
        }
        self.carry_out(contents, decisions, is_ours, options, watch)
    }

    /// What [`prune`](Self::prune) does with each backup of a listing, if no admin has given up a history.
    #[must_use]
    pub fn decide(&self, listed: &[Listed], options: &PruneOptions) -> Vec<Decision> {
        self.decide_alone(listed, &Histories::of(listed, &[]), options)
    }

    fn carry_out(
        &self,
        contents: &Contents,
        decisions: Vec<Decision>,
        may_remove: impl Fn(&str) -> bool,
        options: &PruneOptions,
        watch: Watch<'_>,
    ) -> Result<PruneReport, BackupError> {
        let mut report = PruneReport { decisions, append_only: self.is_append_only(), ..PruneReport::default() };
        if self.is_append_only() && matches!(options.keep, Keep::Counts(_)) {
            let note =
                "nothing is ever removed from an append-only target; give it a number of days to see what may go";
            report.notes.push(note.to_owned());
            return Ok(report);
        }
        let (staying, going): (Vec<usize>, Vec<usize>) =
            (0..contents.listed.len()).partition(|at| report.decisions[*at].keep);
        let mut parts = self.unneeded(contents, (&staying, &going), (options.now_ms, &mut report.notes))?;
        parts.retain(|path, _| may_remove(path));
        report.bytes = parts.values().sum();
        report.parts = parts.into_keys().collect();
        if options.dry_run || self.is_append_only() {
            return Ok(report);
        }
        let manifests = Vec::from_iter(going.iter().map(|at| contents.path(*at)));
        self.remove_all(&manifests, &report.parts, &Meter::new(watch))?;
        report.done = true;
        Ok(report)
    }

    /// The manifests, then what only they needed.
    fn remove_all(&self, manifests: &[&str], parts: &[String], meter: &Meter<'_>) -> Result<(), BackupError> {
        meter.begin(Phase::Removing, 0, (manifests.len() + parts.len()) as u64);
        // The newest first: an interruption never leaves one without what it rests on.
        for path in manifests.iter().rev() {
            meter.check()?;
            self.place().remove(path)?;
            meter.part(0);
        }
        self.place().settle()?;
        workers::map(parts, BACKUP_WORKERS_MAX, |path| {
            meter.check()?;
            self.place().remove(path)?;
            meter.part(0);
            Ok::<_, BackupError>(())
        })?;
        Ok(self.place().settle()?)
    }

    /// The parts that may go, with their sizes.
    fn unneeded(
        &self,
        contents: &Contents,
        (staying, going): (&[usize], &[usize]),
        (now_ms, notes): (u64, &mut Vec<String>),
    ) -> Result<BTreeMap<String, u64>, BackupError> {
        let broken = staying.iter().find(|at| !contents.histories.links[**at].is_whole);
        let [staying, going] = [staying, going].map(|all| Vec::from_iter(all.iter().map(|at| &contents.listed[*at])));
        if staying.is_empty() {
            notes.push("no part is removed: there is no backup here at all, which may be a mistake".to_owned());
            return Ok(BTreeMap::new());
        }
        if let Some(bad) = staying.iter().find(|item| item.manifest.is_err()) {
            notes.push(format!(
                "no part is removed: nobody knows what backup {} needs, its manifest is damaged",
                bad.name
            ));
            return Ok(BTreeMap::new());
        }
        // A manifest that was lost may be found again: what it needs is not taken away meanwhile.
        if let Some(error) = broken.and_then(|at| chain(&contents.listed, &contents.listed[*at].name).err()) {
            notes.push(format!("no part is removed: {error}"));
            return Ok(BTreeMap::new());
        }
        let Some(needed) = self.named_by(&staying, notes)? else { return Ok(BTreeMap::new()) };
        // What is damaged of those that go need not be known: it is an orphan then.
        let named = self.named_by(&going, &mut Vec::new())?.unwrap_or_default();
        let old = now_ms.saturating_sub(BACKUP_ORPHAN_HOURS * 3_600_000);
        let mut found = BTreeMap::new();
        for folder in PART_FOLDERS {
            for file in self.place().list(folder)? {
                let orphan = file.stored_ms != 0 && file.stored_ms < old;
                if !needed.contains(&file.path) && (orphan || named.contains(&file.path)) {
                    found.insert(file.path, file.size);
                }
            }
        }
        Ok(found)
    }

    /// All paths that these backups name; `None` when a blob list cannot be read.
    fn named_by(&self, backups: &[&Listed], notes: &mut Vec<String>) -> Result<Option<BTreeSet<String>>, BackupError> {
        let manifests: Vec<&Manifest> = backups.iter().filter_map(|item| item.manifest.as_ref().ok()).collect();
        let mut paths = BTreeSet::new();
        let mut lists = Vec::new();
        for manifest in manifests {
            paths.extend(manifest.parts.iter().map(|part| part.path.clone()));
            lists.extend(
                manifest.parts.iter().filter(|part| part.kind == PartKind::BlobList).map(|part| (manifest, part)),
            );
        }
        let read = workers::map(&lists, BACKUP_WORKERS_MAX, |(manifest, part)| match self.blob_list(part) {
            Ok(blobs) => Ok(Ok(blobs.iter().map(|(hash, _)| manifest.blob_path(hash)).collect::<Vec<_>>())),
            Err(BackupError::Part { path, .. } | BackupError::Target(TargetError::NotFound(path))) => Ok(Err(path)),
            Err(error) => Err(error),
        })?;
        for list in read {
            match list {
                Ok(blobs) => paths.extend(blobs),
                Err(path) => {
                    notes.push(format!(
                        "no part is removed: the blob list {path} cannot be read; verify the repository"
                    ));
                    return Ok(None);
                }
            }
        }
        Ok(Some(paths))
    }
}
