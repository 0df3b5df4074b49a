//! What follows when a verification or a drill finds damage: every node learns of it, the next backup avoids it, and the backups that stay
//! damaged stay an alarm.

use std::collections::BTreeMap;
use std::path::Path;

use holdfast_base::clock::now_ms;

use super::inventory::Inventory;
use super::jobs::{JobKind, JobState};
use super::work::{Ended, Work};
use super::{BackupService, ServiceError};
use crate::findings;
use crate::job::Damage;
use crate::repository::Repository;
use crate::repository::markers::Statement;
use crate::repository::survey::{Survey, Verdict};
use crate::restore::RestoreError;
use crate::{BackupError, Watch};

/// All that is known of damage that has no marker of its own.
const FOUND_ELSEWHERE: &str = "a check, a repair, a restore or a merge has found damage";

fn is_repaired(survey: &Survey, at_ms: u64) -> bool {
    survey.contents.statements().iter().any(|(_, statement)| **statement == Statement::Repaired { at_ms })
}

/// A later finding takes the place of an earlier one, in the target's note and in the data directory, so its repair counts for both.
fn is_settled(survey: &Survey, damage: &Damage) -> bool {
    let covers = |statement: &Statement| matches!(statement, Statement::Repaired { at_ms } if *at_ms >= damage.at_ms);
    survey.contents.statements().iter().any(|(_, statement)| covers(statement))
}

/// The damage that the target's markers, its note and this node's findings report, by the time at which each was found.
fn unrepaired(survey: &Survey, data: &Path) -> BTreeMap<u64, String> {
    let own = survey.contents.statements().into_iter().filter(|(cluster, _)| *cluster == survey.server.cluster);
    let found = own.filter_map(|(_, statement)| match statement {
        Statement::Damaged { at_ms, text } if !is_repaired(survey, *at_ms) => Some((*at_ms, text.clone())),
        _ => None,
    });
    let noted = findings::about(data, &survey.contents).into_iter().chain(survey.contents.damage_noted_ms);
    let noted = noted.filter(|at_ms| !is_repaired(survey, *at_ms) && survey.require_owner().is_ok());
    noted.map(|at_ms| (at_ms, FOUND_ELSEWHERE.to_owned())).chain(found).collect()
}

/// Learns what other nodes have found or repaired, and what was found on a disk before it was away.
pub(super) fn follow_markers(survey: &Survey, scratch: &Path, data: &Path) {
    let known = Damage::read(scratch);
    let is_new = |at_ms: u64| known.as_ref().is_none_or(|known| known.is_avoided && known.at_ms < at_ms);
    match unrepaired(survey, data).pop_last() {
        Some((at_ms, text)) if is_new(at_ms) => {
            Damage { text, is_from_verify: true, at_ms, ..Damage::default() }.write(scratch);
        }
        None if known.as_ref().is_some_and(|known| is_settled(survey, known)) => Damage::clear(scratch),
        _ => {}
    }
}

impl BackupService {
    /// Gives a target that has backups its identity marker. One that is read-only gets it later.
    pub(super) fn mark_identity(&self, repository: &Repository, survey: &Survey) {
        if let Some(newest) = survey.with(Verdict::Own).next_back()
            && !survey.contents.statements().iter().any(|(_, statement)| statement.identity().is_some())
            && !self.is_rehearsal()
            && !survey.is_unconfirmed()
            && survey.require_owner().is_ok()
        {
            let name = findings::name_of(&survey.contents.listed[newest]);
            drop(self.mark(repository, survey, Statement::Identity { name }));
        }
    }

    /// Marks the damage that was found while this target could not be written.
    pub(super) fn pass_on_findings(&self, repository: &Repository, survey: &Survey) -> Result<(), ServiceError> {
        for at_ms in findings::about(&self.0.options.data, &survey.contents) {
            let damaged = Statement::Damaged { at_ms, text: FOUND_ELSEWHERE.to_owned() };
            let is_marked = survey.contents.statements().iter().any(|(_, statement)| **statement == damaged);
            if !is_marked && !self.is_rehearsal() && survey.require_owner().is_ok() {
                self.mark(repository, survey, damaged)?;
            }
        }
        Ok(())
    }
}

impl Work<'_> {
    /// Records what a verification or a drill has found.
    pub(super) fn note_check(&self, repository: &Repository, kind: &JobKind, ended: &Ended) {
        let (JobKind::Verify { backup } | JobKind::Drill { backup }) = kind else { return };
        let (is_from_verify, text) = (matches!(kind, JobKind::Verify { .. }), ended.outcome.text.clone());
        if ended.outcome.code.as_deref().is_some_and(RestoreError::is_code_of_damage) {
            self.note_damage(repository, text, is_from_verify);
        } else if ended.state == JobState::Done && backup.is_none() {
            if is_from_verify {
                Inventory::note_damaged(&self.scratch, self.survey, Vec::new());
            }
            if is_from_verify || Damage::read(&self.scratch).is_some_and(|damage| !damage.is_from_verify) {
                self.mark_repaired(repository);
                Damage::clear(&self.scratch);
            }
        }
    }

    fn note_damage(&self, repository: &Repository, text: String, is_from_verify: bool) {
        let at_ms = now_ms();
        Damage { text: text.clone(), is_from_verify, at_ms, ..Damage::default() }.write(&self.scratch);
        if !self.tell_other_nodes(repository, Statement::Damaged { at_ms, text }) {
            if let Err(error) = findings::keep(&self.options.data, repository, at_ms) {
                tracing::error!(%error, target = self.target.name, "cannot record the damage for the other nodes");
            }
            self.options.pair.share_findings();
        }
    }

    /// Returns false if the target refuses the marker.
    fn tell_other_nodes(&self, repository: &Repository, statement: Statement) -> bool {
        if self.service.is_rehearsal() || self.survey.require_owner().is_err() {
            return true;
        }
        let marked = self.service.mark(repository, self.survey, statement);
        marked
            .inspect_err(|error| tracing::warn!(%error, target = self.target.name, "cannot store a damage marker"))
            .is_ok()
    }

    fn mark_repaired(&self, repository: &Repository) {
        for at_ms in unrepaired(self.survey, &self.options.data).into_keys() {
            self.tell_other_nodes(repository, Statement::Repaired { at_ms });
        }
        // The alarms are judged from what was read last.
        drop(repository.contents(None));
    }

    /// Before a backup: lists all damage for the run, if some was found, and says whether the newest backup is affected.
    pub(super) fn find_damage(&self, repository: &Repository, watch: Watch<'_>) -> Result<bool, BackupError> {
        // Once a restore is confirmed, the damage that it has only avoided can be settled.
        let is_open = |damage: &Damage| !damage.is_avoided || !self.target.append_only && !self.survey.is_unconfirmed();
        let Some(damage) = Damage::read(&self.scratch).filter(is_open) else { return Ok(false) };
        let report = repository.verify(None, watch)?;
        Damage { paths: report.findings.iter().map(|found| found.path.clone()).collect(), is_avoided: false, ..damage }
            .write(&self.scratch);
        let newest = self.survey.with(Verdict::Own).next_back().map(|at| &self.survey.contents.listed[at].name);
        Ok(newest.is_some_and(|newest| !report.good.contains(newest)))
    }

    /// After a backup that has avoided the damage: finds the older backups that it has not repaired.
    pub(super) fn settle_damage(&self, repository: &Repository, watch: Watch<'_>) {
        let Some(damage) = Damage::read(&self.scratch).filter(|damage| !damage.is_avoided) else { return };
        if self.target.append_only {
            // Nothing can be replaced there, so the older backups stay damaged, and each node has to learn which files to avoid.
            return Damage { is_avoided: true, ..damage }.write(&self.scratch);
        }
        let mut damaged = Vec::new();
        if !damage.paths.is_empty() {
            // Otherwise the alarm stays, and the next backup tries again.
            let Ok(report) = repository.verify(None, watch) else { return };
            if self.survey.is_unconfirmed() && !report.findings.is_empty() {
                // The original server has yet to avoid it.
                return Damage { is_avoided: true, ..damage }.write(&self.scratch);
            }
            let own = self.survey.with(Verdict::Own).map(|at| self.survey.contents.listed[at].name.clone());
            damaged.extend(own.filter(|name| !report.good.contains(name)));
        }
        Inventory::note_damaged(&self.scratch, self.survey, damaged);
        self.mark_repaired(repository);
        Damage::clear(&self.scratch);
    }
}
