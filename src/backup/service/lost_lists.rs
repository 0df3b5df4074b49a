//! Applies what a target's retention list has and this server has lost, before the list is replaced.

use std::cmp::Ordering;

use holdfast_base::clock::now_ms;
use holdfast_core::command::{Actor, Command, Envelope};
use holdfast_core::keys::Key;
use holdfast_core::retention::commands::Action;
use holdfast_core::retention::{self, manifest::Manifest};
use holdfast_core::rows::Reference;
use holdfast_core::view::{ViewError, ViewExt as _};

use super::BackupService;
use super::inventory::Inventory;
use super::look::Look;
use crate::BackupError;
use crate::crypt::read_identities;
use crate::manifest::time_of;
use crate::repository::survey::{LossKind, Survey, Verdict};
use crate::repository::{Place, Repository};
use crate::restore::loss::first_record_after;
use crate::retention_list::{Origin, Restored, RetentionList, UNKNOWN_CHAIN, chain_of, digest_of, newest_first};

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

/// How the newest list of a target relates to the state.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Standing {
    /// It has nothing more, so it can be replaced.
    Covered,
    /// The same for a list of a lost history, which must not stay the newest.
    Superseded,
    /// What the state lacked has just been applied, so this node's own list is about to change.
    Applied,
    /// It may have more, and this node cannot read or apply it.
    Unapplied,
    /// This node can neither read it nor show that it is of this history. It stays until an admin waives the check.
    Unproven,
}

/// Whether the log has the position at which a list was read.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Position {
    Own,
    Lacking,
    /// The log is trimmed there, or the list is from before a restore.
    Unknown,
}

/// When the last backup of a loss was made. A damaged manifest counts by its name, and a lost hold by its ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct LossTime {
    made_ms: u64,
    /// An admin has given it up.
    is_accepted: bool,
}

pub(super) fn loss_times(survey: &Survey) -> Vec<LossTime> {
    let lost = survey.losses.iter().filter(|loss| loss.kind == LossKind::Lost);
    let readable = lost.filter_map(|loss| {
        Some(LossTime { made_ms: survey.contents.manifest(loss.last)?.finished_ms, is_accepted: loss.is_accepted })
    });
    let holds = survey.lost_hold_ids().into_iter().map(holdfast_core::sites::unix_ms);
    let others = unreadable_losses_ms(survey).into_iter().chain(holds);
    readable.chain(others.map(|made_ms| LossTime { made_ms, is_accepted: false })).collect()
}

/// When each backup was begun whose manifest is damaged, and whose name shows records that a leading server lacks: its log ends before
/// the backup's last record, or reached that index only in an epoch that began later.
fn unreadable_losses_ms(survey: &Survey) -> Vec<u64> {
    let log = &survey.server.log;
    let epoch_at = |index: u64| log.position_at(index).ok().map(|position| position.epoch);
    let lost_ms = |at: usize| {
        let name = &survey.contents.listed[at].name;
        let (begun_ms, index) = (time_of(name)?, name.get(17..37)?.parse::<u64>().ok()?);
        let next = first_record_after(log, begun_ms).ok()?;
        let is_lost = index > log.last_durable_index() || next <= index && epoch_at(next - 1) != epoch_at(index);
        is_lost.then_some(begun_ms)
    };
    survey.with(Verdict::Unreadable).filter(|_| survey.server.leads).filter_map(lost_ms).collect()
}

impl BackupService {
    /// Compares the lists in this server's `folder` and, after a restore, those of the servers before it, which it never replaces.
    /// `last` is the outcome of the last comparison. An admin ends an unapplied or unproven one by requesting a run.
    pub(super) fn compare_lists(
        &self,
        (place, folder): (&dyn Place, &str),
        fingerprint: &str,
        last: Option<Standing>,
    ) -> Result<Standing> {
        let options = &self.0.options;
        let folders = Restored::read(&options.data).into_iter().flat_map(Restored::folders);
        for earlier in folders.filter(|earlier| earlier != folder) {
            let newest = newest_first(place, &earlier, &options.cluster)?.next();
            let Some(newest) = newest.filter(|path| !self.is_own(path)) else { continue };
            match self.compare_folder((place, &earlier), fingerprint, last)? {
                Standing::Covered => {}
                Standing::Superseded => drop(self.0.lists.own.lock().add(digest_of(&newest))),
                standing => return Ok(standing),
            }
        }
        self.compare_folder((place, folder), fingerprint, last)
    }

    fn compare_folder(
        &self,
        (place, folder): (&dyn Place, &str),
        fingerprint: &str,
        last: Option<Standing>,
    ) -> Result<Standing> {
        let mut has_unknown_damage = false;
        let mut standing = Standing::Covered;
        for path in newest_first(place, folder, &self.0.options.cluster)? {
            match RetentionList::origin_of(place, &path, fingerprint) {
                Ok(origin) => {
                    standing = self.compare_intact((place, &path), &origin, fingerprint, last)?;
                    break;
                }
                Err(error @ BackupError::Target(_)) => return Err(error.into()),
                // The list before a damaged one may still have something.
                Err(_) => has_unknown_damage |= chain_of(&path).is_some() && !self.is_own(&path),
            }
        }
        let is_replaceable = matches!(standing, Standing::Covered | Standing::Superseded);
        if has_unknown_damage && is_replaceable { self.keep_unreadable(Position::Unknown, last) } else { Ok(standing) }
    }

    fn is_own(&self, path: &str) -> bool {
        self.0.lists.own.lock().contains(digest_of(path))
    }

    /// Pauses expiry for a list that may be a lost one, and keeps the list until an admin resumes it.
    fn keep_unreadable(&self, position: Position, last: Option<Standing>) -> Result<Standing> {
        let (view, leads) = (self.0.options.node.projection(), self.0.options.node.leads());
        // A state without holds and periods has no check that an admin could waive.
        let is_lost = position == Position::Lacking || retention::state(view)?.is_none();
        if is_lost && leads && last != Some(Standing::Unapplied) {
            self.propose_blocking(Action::Reinstate(Manifest::default()).into())?;
        }
        let is_paused = retention::state(view)?.is_some_and(|state| state.restored);
        let was_unapplied = last == Some(Standing::Unapplied);
        Ok(if (is_lost || was_unapplied) && is_paused {
            Standing::Unapplied
        } else if is_lost && leads || (was_unapplied || last == Some(Standing::Unproven)) && self.is_check_waived()? {
            Standing::Superseded
        } else {
            Standing::Unproven
        })
    }

    fn compare_intact(
        &self,
        (place, path): (&dyn Place, &str),
        origin: &Origin,
        fingerprint: &str,
        last: Option<Standing>,
    ) -> Result<Standing> {
        let (options, node) = (&self.0.options, &self.0.options.node);
        let (view, leads, applied) = (node.projection(), node.leads(), node.projection().applied());
        let restore = view.row::<Reference>(Key::LastRestore)?.map_or(0, |row| row.id);
        let is_applied = || Restored::read(&options.data).is_none_or(|restored| restored.reaches(origin));
        let position = match origin.restore.cmp(&restore) {
            // No node remembers the lists of version 0.3.
            Ordering::Less if chain_of(path).is_none() && is_applied() => {
                return Ok(Standing::Covered);
            }
            Ordering::Less => Position::Unknown,
            // A node that follows may only be behind.
            _ if !leads && (origin.epoch, origin.index) > (applied.epoch, applied.index) => {
                return Ok(Standing::Covered);
            }
            Ordering::Equal => self.position_of(origin, path),
            Ordering::Greater => Position::Lacking,
        };
        let may_be_lost = position == Position::Lacking || position == Position::Unknown && !self.is_own(path);
        let covered = if may_be_lost && leads { Standing::Superseded } else { Standing::Covered };
        let keys = options.drill_key.as_deref().and_then(|path| read_identities(path).ok()).unwrap_or_default();
        let lost = match RetentionList::fetch(place, path, fingerprint, &keys) {
            Ok(list) => list.lost_in(view, may_be_lost)?,
            Err(error @ BackupError::Target(_)) => return Err(error.into()),
            Err(_) if may_be_lost => return self.keep_unreadable(position, last),
            Err(_) => Manifest::default(),
        };
        if lost.is_empty() || !leads {
            return Ok(if lost.is_empty() { covered } else { Standing::Unapplied });
        }
        tracing::warn!(
            entries = lost.entries.len(),
            "applying the holds, erasures and periods that a backup target lists and this server had lost"
        );
        let has_level = holdfast_core::machine::has_fifth_rules(view)?;
        let lost = Manifest { import_links: if has_level { lost.import_links } else { Vec::new() }, ..lost };
        lost.into_commands().into_iter().try_for_each(|command| self.propose_blocking(command))?;
        Ok(Standing::Applied)
    }

    /// When the last rollback was recorded, and the later losses of all targets; `None` without holds and periods.
    fn later_losses(&self) -> std::result::Result<Option<(u64, Vec<LossTime>)>, ViewError> {
        let Some(state) = retention::state(self.0.options.node.projection())? else { return Ok(None) };
        let held = self.0.held.lock();
        let all = held.values().filter_map(|held| held.look.as_ref()).flat_map(|look| &look.loss_times);
        Ok(Some((state.restored_ms, all.filter(|loss| loss.made_ms >= state.restored_ms).copied().collect())))
    }

    /// Whether a rollback has to be recorded now. The record has the present time, so if the clock is behind the lost backup, it is
    /// repeated when the clock passes that. An accepted loss counts too: its record may have been rolled back since.
    fn is_record_due(&self, restored_ms: u64, losses: &[LossTime]) -> bool {
        let (now_ms, known) = (now_ms(), self.0.options.pair.rollback_doubts().loss);
        let is_due = |(made_ms, seen_ms): (u64, u64)| {
            restored_ms <= made_ms && (made_ms < now_ms || (restored_ms + 1..=now_ms).contains(&seen_ms))
        };
        known.is_some_and(is_due) || losses.iter().any(|loss| loss.made_ms < now_ms)
    }

    /// Records in the state that a target has backups of records that it lacks, so that no export is called complete.
    pub(super) async fn note_lost_history(&self) -> std::result::Result<(), ViewError> {
        let options = &self.0.options;
        let is_needed = options.node.leads() && !self.is_rehearsal();
        let Some((restored_ms, losses)) = self.later_losses()?.filter(|_| is_needed) else { return Ok(()) };
        if losses.iter().map(|loss| loss.made_ms).max().is_some_and(|made_ms| options.pair.note_loss(made_ms)) {
            self.0.lists.tenure.lock().note_new_doubt();
            // The target's list may have the lost holds.
            self.forget_comparisons();
        }
        if self.is_record_due(restored_ms, &losses) {
            // The next tick tries again.
            self.record_rollback().await?;
        }
        Ok(())
    }

    /// Pauses expiry, and ends the completeness of exports at the present time. Returns whether the state has recorded that.
    pub(super) async fn record_rollback(&self) -> std::result::Result<bool, ViewError> {
        let (node, command) = (&self.0.options.node, Some(Action::Reinstate(Manifest::default()).into()));
        let envelope = Envelope { actor: Some(Actor::system()), command };
        Ok(holdfast_core::machine::has_fifth_rules(node.projection())?
            && node.propose(&envelope).await.is_ok_and(|answer| answer.outcome.is_ok()))
    }

    /// Whether the state lacks the record of a rollback that lost a backup of this time.
    pub(super) fn is_unrecorded(&self, finished_ms: u64) -> std::result::Result<bool, ViewError> {
        Ok(retention::state(self.0.options.node.projection())?.is_some_and(|state| state.restored_ms <= finished_ms))
    }

    /// Whether a target shows a rollback that the state does not record: an update is not accepted yet, or the clock is behind it.
    ///
    /// # Errors
    /// A failing state.
    pub fn has_unrecorded_loss(&self) -> std::result::Result<bool, ViewError> {
        let Some((restored_ms, losses)) = self.later_losses()? else { return Ok(false) };
        Ok(losses.iter().any(|loss| !loss.is_accepted) || self.is_record_due(restored_ms, &losses))
    }

    /// Finds lost records for a new leader while a job holds the target's lane. It writes nothing, so the inventory is the stored one.
    pub(super) async fn look_for_losses(self, target: String) {
        let (scratch, signer) = (self.scratch(&target), self.signer().ok().flatten());
        let look =
            move |_: &Repository, survey: &Survey| Ok(Look::of(survey, Inventory::read(&scratch), signer.as_deref()));
        let found = self.with_survey(&target, look).await;
        let mut held = self.0.held.lock();
        let Some(held) = held.get_mut(&target) else { return };
        held.looking = false;
        let old = held.look.clone().unwrap_or_default();
        // The job may have ended with a later look.
        if let Ok(new) = found
            && new.leader_epoch != old.leader_epoch
        {
            held.look = Some(std::sync::Arc::new(Look { at_ms: old.at_ms, on_data_disk: old.on_data_disk, ..new }));
        }
    }

    fn position_of(&self, origin: &Origin, path: &str) -> Position {
        let node = &self.0.options.node;
        let has_other_epoch = node.log().lineage().epoch_at(origin.index).is_some_and(|epoch| epoch != origin.epoch);
        if origin.index > node.applied_index() || has_other_epoch {
            return Position::Lacking;
        }
        match (chain_of(path), self.chain_at(origin.index)) {
            // Version 0.3 has stored it, and no node remembers those.
            (None, _) => Position::Own,
            (Some(UNKNOWN_CHAIN), _) | (_, None) => Position::Unknown,
            (Some(theirs), Some(own)) if theirs == own => Position::Own,
            _ => Position::Lacking,
        }
    }

    /// See [`chain_of`].
    pub(super) fn chain_at(&self, index: u64) -> Option<String> {
        let position = self.0.options.node.log().position_at(index).ok()?;
        Some(data_encoding::HEXLOWER.encode(position.chain.get(..8)?))
    }

    fn propose_blocking(&self, command: Command) -> Result<()> {
        let envelope = Envelope { actor: Some(Actor::system()), command: Some(command) };
        let answer = tokio::runtime::Handle::current().block_on(self.0.options.node.propose(&envelope));
        Ok(answer.map_err(|error| format!("{error:?}"))?.outcome.map(drop).map_err(|refusal| format!("{refusal:?}"))?)
    }
}
