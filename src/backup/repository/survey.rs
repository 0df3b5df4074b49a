//! A repository as one server sees it: which backups have only records that the server has, which history it continues, and which
//! backups may be the last copy of something. Must never call a backup the server's own against the evidence of its log.

use std::collections::{BTreeSet, HashSet};
use std::path::Path;
use std::sync::{Arc, OnceLock};

use data_encoding::HEXLOWER;
use holdfast_base::clock::now_ms;
use holdfast_core::keys::Key;
use holdfast_core::retention::holds;
use holdfast_core::rows::Reference;
use holdfast_core::view::{ViewError, ViewExt as _};
use holdfast_store::oplog::{Lineage, LogReader};
use holdfast_store::projection::{Applied, Projection};
use serde::{Deserialize, Serialize};

use super::histories::{History, generation, restore_beginning};
use super::markers::{Parent, Statement};
use super::{Contents, drills};
use crate::BackupError;
use crate::clock::record_ms;
use crate::drill::DrillReport;
use crate::limits::{BACKUP_REMEMBERED_MAX, BACKUP_REMEMBERED_PAST};
use crate::manifest::Manifest;
use crate::restore::loss::{first_later, first_record_after};

/// The server that looks at a repository.
#[derive(Clone)]
pub(crate) struct Server {
    /// The installation, in hex.
    pub(crate) cluster: String,
    pub(crate) node: u16,
    pub(crate) log: LogReader,
    pub(crate) applied: Applied,
    /// The ID of its last restore; 0: none.
    pub(crate) restore: u64,
    /// An admin has said that this restore replaces the original.
    pub(crate) is_replacement: bool,
    /// It leads, so records that it lacks will not reach it by replication.
    pub(crate) leads: bool,
    /// The IDs of its legal holds, each with whether it is in force.
    pub(crate) holds: Vec<(u64, bool)>,
}

impl Server {
    /// A server that does not lead, and whose restore no admin has confirmed.
    pub(crate) fn new(
        (cluster, node): (&[u8; 16], u16),
        state: &Projection,
        log: &LogReader,
    ) -> Result<Self, ViewError> {
        Ok(Self {
            cluster: HEXLOWER.encode(cluster),
            node,
            log: log.clone(),
            applied: state.applied(),
            restore: state.row::<Reference>(Key::LastRestore)?.map_or(0, |row| row.id),
            is_replacement: false,
            leads: false,
            holds: holds::all(state)?.into_iter().map(|(id, hold)| (id, !hold.released)).collect(),
        })
    }

    /// Whether a legal hold is in force.
    pub(crate) fn has_hold(&self) -> bool {
        self.holds.iter().any(|(_, is_active)| *is_active)
    }
}

/// What a backup is to the server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Verdict {
    /// The server has all of its records.
    Own,
    /// Another node made it, from records that this one will get.
    Ahead,
    /// It has records that the server lacks.
    Lacking,
    /// The server's log no longer reaches it, and nothing else shows that it has its records.
    Unproven,
    /// It belongs to another installation.
    Foreign,
    /// Its manifest is damaged.
    Unreadable,
}

/// The end of a history that has, or may have, records that the server lacks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Loss {
    /// The first and the last of these backups, by position.
    pub(crate) first: usize,
    pub(crate) last: usize,
    /// The last record that the server shares with them.
    pub(crate) shared: u64,
    pub(crate) records: u64,
    pub(crate) kind: LossKind,
    pub(crate) is_accepted: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LossKind {
    /// The server has lost them, or they were written beside it.
    Lost,
    /// See [`Verdict::Unproven`].
    Unproven,
    /// A later, unconfirmed restore wrote them, probably on a spare machine.
    RestoredCopy,
}

/// What the log has proven, for the time after it is trimmed. It is in the data directory, so it is rolled back with the log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Remembered {
    /// The newest own backups, with their chain hashes. Each rotated disk has one.
    own: Vec<(String, String)>,
    /// The newest backup of each loss, with [`Loss::shared`].
    lost: Vec<(String, u64)>,
}

const FILE: &str = "remembered.json";

/// The verdict on each backup of a repository.
pub(crate) struct Survey {
    pub(crate) contents: Arc<Contents>,
    pub(crate) server: Server,
    pub(crate) verdicts: Vec<Verdict>,
    pub(crate) losses: Vec<Loss>,
    /// A failed drill whose report the target did not take.
    pub(crate) unstored_drill: Option<DrillReport>,
    /// A loss that is not accepted has a legal hold.
    lacks_hold: bool,
    remembered: Remembered,
    lineage: OnceLock<Lineage>,
}

impl Survey {
    /// `scratch` is the repository's folder in the data directory.
    pub(crate) fn new(contents: Arc<Contents>, server: Server, scratch: &Path) -> Self {
        let verdicts = vec![Verdict::Unreadable; contents.listed.len()];
        let mut survey = Self {
            contents: contents.clone(),
            server,
            verdicts,
            losses: Vec::new(),
            unstored_drill: drills::unstored(scratch),
            lacks_hold: false,
            remembered: crate::scratch::read(scratch, FILE).unwrap_or_default(),
            lineage: OnceLock::new(),
        };
        // The newest first: a backup that the server has proves its ancestors.
        for at in (0..contents.listed.len()).rev() {
            let Some(manifest) = contents.manifest(at) else { continue };
            if survey.verdicts[at] != Verdict::Own {
                survey.verdicts[at] = survey.judge(at, manifest);
            }
            if let (Verdict::Own, Some(ancestor)) = (survey.verdicts[at], contents.histories.links[at].ancestor) {
                survey.verdicts[ancestor] = Verdict::Own;
            }
        }
        survey.losses = contents.histories.all.iter().flat_map(|history| survey.losses_in(history)).collect();
        survey.lacks_hold = survey.losses.iter().any(|loss| !loss.is_accepted && survey.holds_lacking(loss) > 0);
        survey
    }

    fn lineage(&self) -> &Lineage {
        self.lineage.get_or_init(|| self.server.log.lineage())
    }

    fn generation(&self) -> u64 {
        generation(self.server.applied.epoch)
    }

    /// Whether a history comes from a restore that is not in the server's past. Two restores of one backup have the same epoch.
    fn is_of_another_restore(&self, history: &History) -> bool {
        history.generation >= self.generation()
            && history.beginning.as_ref().is_some_and(|beginning| beginning.restore != self.server.restore)
    }

    /// Whether one of the server's histories began with this backup or a later one of its history.
    fn is_before_own_history(&self, history: &History, backup: &str) -> bool {
        let all = &self.contents.histories.all;
        let is_meant = |one: &History, parent: &Parent| {
            (&one.cluster, &one.folder, one.generation) == (&history.cluster, &parent.folder, parent.generation)
        };
        let statements = self.contents.statements();
        let beginnings = Vec::from_iter(statements.iter().filter_map(|(_, statement)| match statement {
            Statement::History(beginning) => Some((beginning.history.as_str(), beginning.parent.as_ref()?)),
            _ => None,
        }));
        let has_own = |one: &&History| one.backups.iter().any(|at| self.verdicts[*at] == Verdict::Own);
        let parent_of =
            |folder: &str| beginnings.iter().rfind(|(child, _)| *child == folder).map(|(_, parent)| *parent);
        // A history between them may have been pruned whole.
        let ancestors = |own: &History| {
            let first = own.folder.as_deref().and_then(parent_of);
            std::iter::successors(first, |parent| parent.folder.as_deref().and_then(parent_of)).take(beginnings.len())
        };
        // Version 0.3 has mixed histories in one folder.
        let is_proof = |parent: &Parent| {
            *backup <= *parent.backup && all.iter().all(|one| is_meant(one, parent) == (one.id == history.id))
        };
        all.iter().filter(|one| one.folder.is_some()).filter(has_own).flat_map(ancestors).any(is_proof)
    }

    /// Whether the server has applied a record that is later than this time. It is then not just behind a backup that ends there.
    fn has_later_record(&self, at_ms: u64) -> bool {
        let (log, index) = (&self.server.log, self.server.applied.index);
        let last = log.read_from(index).ok().and_then(|mut entries| entries.next()?.ok());
        at_ms > 0 && last.is_some_and(|entry| entry.index == index && entry.unix_ms() > at_ms)
    }

    fn judge(&self, at: usize, manifest: &Manifest) -> Verdict {
        let (server, until, name) = (&self.server, &manifest.until, &self.contents.listed[at].name);
        if manifest.cluster != server.cluster {
            return Verdict::Foreign;
        }
        if let Ok(position) = server.log.position_at(until.index) {
            return match HEXLOWER.encode(&position.chain) == until.chain {
                true if until.index > server.applied.index => Verdict::Ahead,
                true => Verdict::Own,
                false => Verdict::Lacking,
            };
        }
        let history = self.contents.histories.of_backup(at);
        if server.applied.index > 0 && history.is_some_and(|history| self.is_of_another_restore(history)) {
            return Verdict::Lacking;
        }
        if until.index > server.log.last_durable_index() {
            let is_same_line = generation(until.epoch) == self.generation() || server.applied.index == 0;
            let will_come = !server.leads && is_same_line && server.applied.epoch <= until.epoch;
            return if will_come && !self.has_later_record(until.at_ms) { Verdict::Ahead } else { Verdict::Lacking };
        }
        // The log is trimmed or damaged there.
        let epoch = self.lineage().epoch_at(until.index);
        // Epochs only grow, so that of a later record is a bound.
        let bound = self.lineage().epoch_at(until.index.max(server.log.first_index() - 1));
        let is_other =
            epoch.is_some_and(|epoch| epoch != until.epoch) || bound.is_some_and(|bound| bound < until.epoch);
        if is_other || self.remembered.lost.iter().any(|(lost, _)| lost == name) {
            return Verdict::Lacking;
        }
        if self.remembered.own.iter().any(|(own, chain)| own == name && *chain == until.chain) {
            return Verdict::Own;
        }
        // A follower that was filled from a snapshot has seen no earlier backup. The leader pins what it cannot prove.
        let is_left_to_leader = !server.leads && epoch.is_some() && manifest.node != server.node;
        // Version 0.3 went on after a rollback in the same folder, and pruned the backup that showed it.
        if !manifest.knows_histories() && !self.contents.histories.links[at].is_adopted && !is_left_to_leader {
            return Verdict::Unproven;
        }
        if history.is_some_and(|history| self.is_before_own_history(history, name)) && !self.contents.has_guard_pin(at)
        {
            return Verdict::Own;
        }
        // What a spare machine wrote is nobody else's, unless a later backup there is.
        let is_spare =
            |one: &History| one.is_unconfirmed && one.backups.iter().all(|at| self.verdicts[*at] != Verdict::Own);
        // An equal epoch proves nothing of a history's end: a rolled-back machine can repeat it.
        let is_tip = history.is_some_and(|history| history.tip() == at || epoch.is_none() && is_spare(history));
        // Nothing shows where a doubtful history left the server's, so the doubt reaches back to the last proven backup.
        let next = history.and_then(|history| history.backups.get(history.backups.partition_point(|one| *one <= at)));
        let precedes_doubt = next.is_some_and(|next| self.verdicts[*next] == Verdict::Unproven);
        let is_unproven = is_tip && !is_left_to_leader || precedes_doubt || self.contents.has_guard_pin(at);
        if is_unproven { Verdict::Unproven } else { Verdict::Own }
    }

    fn losses_in(&self, history: &History) -> Vec<Loss> {
        let is_lost = |at: &usize| matches!(self.verdicts[*at], Verdict::Lacking | Verdict::Unproven);
        let runs = history.backups.chunk_by(|one, next| is_lost(one) == is_lost(next));
        let loss = |run: &[usize]| {
            let (first, last) = (*run.first().filter(|at| is_lost(at))?, *run.last()?);
            let tip = self.contents.manifest(last)?;
            let kind = match self.verdicts[last] {
                _ if history.is_unconfirmed && history.restore() > self.server.restore => LossKind::RestoredCopy,
                Verdict::Unproven => LossKind::Unproven,
                _ => LossKind::Lost,
            };
            let known = self.remembered.lost.iter().find(|(name, _)| *name == self.contents.listed[last].name);
            let shared = known.map_or_else(|| self.last_shared(history, first, tip), |(_, shared)| *shared);
            let (records, is_accepted) =
                (tip.until.index.saturating_sub(shared).max(1), self.contents.histories.links[last].is_accepted);
            Some(Loss { first, last, shared, records, kind, is_accepted })
        };
        runs.filter_map(loss).collect()
    }

    /// Where the server's log left that of `tip`. The backups may be encrypted, so it is found from the server's own log: where it went
    /// on in another epoch, or was started after the last lost record. Failing that, it is the newest backup that the server has.
    fn last_shared(&self, history: &History, first: usize, tip: &Manifest) -> u64 {
        let links = &self.contents.histories.links;
        let ancestors = std::iter::successors(links[first].ancestor, |at| links[*at].ancestor);
        let earlier = history.backups.iter().rev().copied().filter(|at| *at < first);
        let own = ancestors.chain(earlier).find(|at| self.verdicts[*at] == Verdict::Own);
        let proven = own.and_then(|at| self.contents.manifest(at)).map_or(0, |manifest| manifest.until.index);
        let log = &self.server.log;
        let next = first_record_after(log, tip.until.at_ms).ok().filter(|next| *next > log.first_index());
        let epoch_at = |index: u64| log.position_at(index).ok().map(|position| position.epoch);
        let restart = next.filter(|next| epoch_at(*next) != epoch_at(next - 1)).map(|next| next - 1);
        // A rolled-back machine can go on in the same epoch; an end of that epoch after the lost records says nothing about them.
        let end = self.lineage().end_of(tip.until.epoch).filter(|end| next.is_some_and(|next| *end < next));
        let forks = restart.into_iter().chain(end);
        forks.filter(|index| (proven..tip.until.index).contains(index)).min().unwrap_or(proven)
    }

    /// Keeps what the log has proven. `made` is a backup that the server has just stored.
    pub(crate) fn remember(&self, scratch: &Path, made: Option<&Manifest>) {
        let (contents, mut now) = (&self.contents, self.remembered.clone());
        // What is not listed here may be on another disk.
        now.own.retain(|(name, _)| contents.find(name).is_none());
        now.lost.retain(|(name, _)| contents.find(name).is_none());
        let current = self.current().map(History::tip);
        for history in &contents.histories.all {
            // Pruning may remove the newest backups of a history that has ended.
            let count = if current == Some(history.tip()) { 1 } else { BACKUP_REMEMBERED_PAST };
            let own = history.backups.iter().rev().filter(|at| self.verdicts[**at] == Verdict::Own);
            let newest = own.take(count).filter_map(|at| contents.manifest(*at));
            now.own.extend(newest.map(|manifest| (manifest.name(), manifest.until.chain.clone())));
        }
        now.own.extend(made.map(|manifest| (manifest.name(), manifest.until.chain.clone())));
        let lost = self.losses.iter().filter(|loss| self.verdicts[loss.last] == Verdict::Lacking);
        now.lost.extend(lost.map(|loss| (contents.listed[loss.last].name.clone(), loss.shared)));
        now.own.drain(..now.own.len().saturating_sub(BACKUP_REMEMBERED_MAX));
        now.lost.drain(..now.lost.len().saturating_sub(BACKUP_REMEMBERED_MAX));
        if now == self.remembered {
            return;
        }
        if let Err(error) = crate::scratch::write(scratch, FILE, &now) {
            tracing::warn!(%error, "cannot record which backups this server has");
        }
    }

    /// The backups of version 0.3 that the newest backup descends from, unless a marker has them. Pruning would break that proof.
    pub(crate) fn to_adopt(&self) -> Option<Statement> {
        let (contents, links) = (&self.contents, &self.contents.histories.links);
        let is_old = |at: &usize| contents.manifest(*at).is_some_and(|manifest| !manifest.knows_histories());
        // Not while a node of version 0.3 adds to them.
        let newest = self.current().map(History::tip).filter(|tip| !is_old(tip))?;
        let ancestors = std::iter::successors(Some(newest), |at| links[*at].ancestor);
        let mut new = ancestors.filter(|at| is_old(at) && !links[*at].is_adopted).map(|at| &contents.listed[at].name);
        let last = new.next()?.clone();
        Some(Statement::Adopted { first: new.last().unwrap_or(&last).clone(), last })
    }

    /// The backups with this verdict, the oldest first.
    pub(crate) fn with(&self, verdict: Verdict) -> impl DoubleEndedIterator<Item = usize> {
        (0..self.verdicts.len()).filter(move |at| self.verdicts[*at] == verdict)
    }

    /// Refuses a repository that has backups, but none of this installation.
    pub(crate) fn require_owner(&self) -> Result<(), BackupError> {
        let is_ours = self.verdicts.iter().any(|verdict| !matches!(verdict, Verdict::Foreign | Verdict::Unreadable));
        let Some(newest) = self.with(Verdict::Foreign).next_back().filter(|_| !is_ours) else { return Ok(()) };
        let organisation = self.contents.manifest(newest).map(|manifest| manifest.organisation.clone());
        Err(BackupError::Foreign {
            organisation: organisation.unwrap_or_default(),
            signer: self.contents.listed[newest].signer.clone(),
        })
    }

    /// When the server wrote the first record that no other history has; `None`: the log no longer tells.
    pub(crate) fn began_ms(&self, by_restore: bool) -> Option<u64> {
        let log = &self.server.log;
        let first = match by_restore {
            true => {
                let epochs = self.lineage();
                let is_restored =
                    |index: u64| epochs.epoch_at(index).is_some_and(|epoch| generation(epoch) == self.generation());
                first_later((log.first_index(), self.server.applied.index), |index| Ok::<_, ()>(is_restored(index)))
                    .ok()?
            }
            false => self.losses.iter().rfind(|loss| loss.kind != LossKind::RestoredCopy)?.shared + 1,
        };
        Some(record_ms(&log.read_from(first.max(log.first_index())).ok()?.next()?.ok()?).min(now_ms()))
    }

    /// Whether a backup was made since the server's last restore.
    pub(crate) fn is_since_restore(&self, at: usize) -> bool {
        let history = self.contents.histories.of_backup(at);
        history.is_some_and(|history| history.generation == self.generation() && !self.is_of_another_restore(history))
    }

    /// The history that the server continues; `None`: its next backup begins one.
    pub(crate) fn current(&self) -> Option<&History> {
        let is_continued =
            |history: &&History| self.verdicts[history.tip()] == Verdict::Own && self.is_since_restore(history.tip());
        let end =
            |history: &&History| (self.contents.manifest(history.tip()).map(|tip| tip.until.index), history.tip());
        self.contents.histories.all.iter().filter(is_continued).max_by_key(end)
    }

    /// The newest backup, if another node has made it and this one has yet to catch up.
    pub(crate) fn ahead(&self) -> Option<usize> {
        self.with(Verdict::Ahead).next_back().filter(|at| self.current().is_none_or(|history| history.tip() < *at))
    }

    /// Whether the server's restore has yet to begin a history here.
    pub(crate) fn awaits_restore_history(&self) -> bool {
        let is_ours = |history: &History| history.cluster == self.server.cluster;
        self.server.restore != 0
            && self.contents.histories.all.iter().any(is_ours)
            && !self.with(Verdict::Own).chain(self.with(Verdict::Ahead)).any(|at| self.is_since_restore(at))
    }

    /// Whether the repository says that the server's restore replaces the original.
    pub(crate) fn is_replacement_marked(&self) -> bool {
        let marked = Statement::Replacement { restore: self.server.restore };
        self.contents.statements().contains(&(self.server.cluster.as_str(), &marked))
    }

    /// Whether the server may be a copy beside the original. It then changes nothing but its own history.
    pub(crate) fn is_unconfirmed(&self) -> bool {
        let server = &self.server;
        if server.restore == 0 || server.is_replacement || self.is_replacement_marked() {
            return false;
        }
        self.awaits_restore_history()
            || restore_beginning(&self.contents.statements(), (&server.cluster, server.restore)).is_some()
    }

    /// The legal holds that the target's markers have and the server never heard of, each with the last backup before it. An accepted loss
    /// settles the earlier ones.
    fn unknown_holds(&self) -> Vec<(u64, &str)> {
        let statements = self.contents.statements();
        let own = || statements.iter().filter(|(cluster, _)| *cluster == self.server.cluster).map(|(_, one)| *one);
        let is_settled = |after: &str| own().any(|one| matches!(one, Statement::Accepted(done) if *done.last > *after));
        let is_known = |id: u64| self.server.holds.iter().any(|(known, _)| *known == id);
        let unknown = own().filter_map(|one| match one {
            Statement::Hold { id, after } if !is_known(*id) && !is_settled(after) => Some((*id, after.as_str())),
            _ => None,
        });
        unknown.collect()
    }

    /// How many of them the backups of a loss may have.
    pub(crate) fn holds_lacking(&self, loss: &Loss) -> usize {
        let last = self.contents.listed[loss.last].name.as_str();
        let lacking = self.unknown_holds().into_iter().filter(|(_, after)| *after < last).map(|(id, _)| id);
        if loss.kind == LossKind::RestoredCopy { 0 } else { HashSet::<u64>::from_iter(lacking).len() }
    }

    /// How many legal holds the server has lost and not replaced by later ones. A restore takes its holds from the retention list instead.
    pub(crate) fn holds_lost(&self) -> usize {
        let lost = self.lost_hold_ids();
        let Some(first) = lost.first() else { return 0 };
        lost.len().saturating_sub(self.server.holds.iter().filter(|(id, _)| id > first).count())
    }

    /// The IDs of the legal holds that the server has lost, replaced or not.
    pub(crate) fn lost_hold_ids(&self) -> BTreeSet<u64> {
        let unknown = self.unknown_holds().into_iter().map(|(id, _)| id);
        unknown.filter(|id| self.server.leads && *id > self.server.restore && !self.is_unconfirmed()).collect()
    }

    /// Whether a backup is one of those of a loss.
    pub(crate) fn is_in(&self, loss: &Loss, at: usize) -> bool {
        let links = &self.contents.histories.links;
        (loss.first..=loss.last).contains(&at) && links[at].history == links[loss.last].history
    }

    /// Whether a legal hold is in force on the server, or was lost with its records.
    pub(crate) fn has_hold(&self) -> bool {
        self.lacks_hold || self.server.has_hold()
    }

    /// Whether a backup stays because it may be the last copy of something.
    pub(crate) fn is_guarded(&self, at: usize) -> bool {
        let is_released = self.contents.histories.links[at].is_accepted && !self.has_hold();
        matches!(self.verdicts[at], Verdict::Lacking | Verdict::Unproven) && !is_released
    }
}
