//! What follows when a verification or a drill finds damage: every node learns of it, the next backup avoids it, and the backups that stay
//! damaged stay an alarm.

use std::path::Path;

use holdfast_base::clock::now_ms;
use holdfast_base::ops::durable_file::write_private;

use super::inventory::Inventory;
use super::jobs::{JobKind, JobState};
use super::work::{Ended, Work};
use crate::job::Damage;
use crate::repository::Repository;
use crate::repository::markers::Statement;
use crate::repository::survey::{Survey, Verdict};
use crate::{BackupError, Watch};

/// In the scratch folder: the time of the last marker of damage that this node has acted on.
const SEEN: &str = "damage-seen";

fn note_seen(scratch: &Path, at_ms: u64) {
    if let Err(error) = write_private(&scratch.join(SEEN), at_ms.to_string().as_bytes()) {
        tracing::warn!(%error, "cannot record that the damage of a backup is known");
    }
}

/// Takes over the damage that another node has found since the newest backup.
fn learn(survey: &Survey, scratch: &Path) {
    let Some(newest) = survey.with(Verdict::Own).next_back().map(|at| &survey.contents.listed[at].name) else { return };
    let found = survey.contents.statements().into_iter().filter_map(|(_, statement)| match statement {
        Statement::Damaged { after, at_ms, text } if after == newest => Some((*at_ms, text.clone())),
        _ => None,
    });
    let is_new = |at_ms: u64| std::fs::read_to_string(scratch.join(SEEN)).ok() != Some(at_ms.to_string());
    if let Some((at_ms, text)) = found.max().filter(|(at_ms, _)| is_new(*at_ms)) {
        Damage { text, is_from_verify: true, ..Damage::default() }.write(scratch);
        note_seen(scratch, at_ms);
    }
}

impl Work<'_> {
    /// Records what a verification or a drill has found.
    pub(super) fn note_check(&self, repository: &Repository, kind: &JobKind, ended: &Ended) {
        let (JobKind::Verify { backup } | JobKind::Drill { backup }) = kind else { return };
        let (is_from_verify, text) = (matches!(kind, JobKind::Verify { .. }), ended.outcome.text.clone());
        if ended.outcome.code.as_ref().is_some_and(|code| code.starts_with("part_")) {
            Damage { text: text.clone(), is_from_verify, ..Damage::default() }.write(&self.scratch);
            self.tell_other_nodes(repository, text);
        } else if ended.state == JobState::Done && backup.is_none() {
            if is_from_verify {
                Inventory::note_damaged(&self.scratch, Vec::new());
            }
            if is_from_verify || Damage::read(&self.scratch).is_some_and(|damage| !damage.is_from_verify) {
                Damage::clear(&self.scratch);
            }
        }
    }

    fn tell_other_nodes(&self, repository: &Repository, text: String) {
        let newest = self.survey.with(Verdict::Own).next_back().filter(|_| !self.service.is_rehearsal());
        let Some(after) = newest.map(|at| self.survey.contents.listed[at].name.clone()) else { return };
        let at_ms = now_ms();
        note_seen(&self.scratch, at_ms);
        if let Err(error) = self.service.mark(repository, self.survey, Statement::Damaged { after, at_ms, text }) {
            tracing::warn!(%error, target = self.target.name, "cannot tell the other nodes of a damaged backup");
        }
    }

    /// Before a backup: lists all damage for the run, if some was found, and says whether the newest backup is affected.
    pub(super) fn find_damage(&self, repository: &Repository, watch: Watch<'_>) -> Result<bool, BackupError> {
        learn(self.survey, &self.scratch);
        let Some(damage) = Damage::read(&self.scratch).filter(|damage| !damage.is_avoided) else { return Ok(false) };
        let report = repository.verify(None, watch)?;
        Damage { paths: report.findings.iter().map(|found| found.path.clone()).collect(), ..damage }
            .write(&self.scratch);
        let newest = self.survey.with(Verdict::Own).next_back().map(|at| &self.survey.contents.listed[at].name);
        Ok(newest.is_some_and(|newest| !report.good.contains(newest)))
    }

    /// After a backup that has avoided the damage: finds the older backups that it has not repaired.
    pub(super) fn settle_damage(&self, repository: &Repository, watch: Watch<'_>) {
        let Some(damage) = Damage::read(&self.scratch) else { return };
        if self.target.append_only {
            // Nothing can be replaced there, so the older backups stay damaged.
            return Damage { is_avoided: true, ..damage }.write(&self.scratch);
        }
        let mut damaged = Vec::new();
        if !damage.paths.is_empty() {
            // Otherwise the alarm stays, and the next backup tries again.
            let Ok(report) = repository.verify(None, watch) else { return };
            let own = self.survey.with(Verdict::Own).map(|at| self.survey.contents.listed[at].name.clone());
            damaged.extend(own.filter(|name| !report.good.contains(name)));
        }
        Inventory::note_damaged(&self.scratch, damaged);
        Damage::clear(&self.scratch);
    }
}
