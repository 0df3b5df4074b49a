//! The service's part in keeping last copies: it compares each target with the log, pins what only the backups have, and records what an
//! admin gives up or confirms. Must never release a backup without a count that the admin has confirmed.

use holdfast_base::clock::now_ms;
use holdfast_base::ops::restore_purpose;
use holdfast_core::rows::BackupTarget;
use holdfast_core::view::ViewError;
use holdfast_replication::Findings;
use tokio_util::sync::CancellationToken;

use super::inventory::Inventory;
use super::{BackupService, ServiceError, damage, look, mounted, status, work};
use crate::BackupError;
use crate::job::unreadable;
use crate::repository::histories::{generation, restore_beginning};
use crate::repository::markers::{Acceptance, Marker, Statement};
use crate::repository::survey::{Loss, LossKind, Server, Survey};
use crate::repository::{Cache, Contents, Keep, Policy, PruneOptions, Repository};

fn refused(code: &'static str, text: impl Into<String>) -> ServiceError {
    ServiceError::Refused { code, text: text.into() }
}

impl BackupService {
    /// Whether this server is a rehearsal, which writes to no target.
    pub(super) fn is_rehearsal(&self) -> bool {
        restore_purpose::is_rehearsal(&self.0.options.data)
    }

    pub(super) fn require_no_rehearsal(&self) -> Result<(), ServiceError> {
        match self.is_rehearsal() {
            true => Err(refused("rehearsal", "this server is a rehearsal, and writes to no backup target")),
            false => Ok(()),
        }
    }

    fn server(&self) -> Result<Server, ViewError> {
        let (options, node) = (&self.0.options, &self.0.options.node);
        let server = Server::new((&options.cluster, options.member), node.projection(), node.log())?;
        let is_replacement = restore_purpose::is_replacement(&options.data, server.restore);
        Ok(Server { is_replacement, leads: node.leads() && node.serves(), ..server })
    }

    /// Compares a target's backups with this node's log.
    pub(super) fn survey(&self, target: &str, contents: std::sync::Arc<Contents>) -> Result<Survey, BackupError> {
        Ok(Survey::new(contents, self.server().map_err(unreadable)?, &self.scratch(target)))
    }

    /// Opens a target for work in its lane, and reads what has changed there.
    pub(super) fn open_in_lane(
        &self,
        target: &BackupTarget,
        cancel: &CancellationToken,
    ) -> Result<(Repository, Survey), BackupError> {
        let scratch = self.scratch(&target.name);
        mounted::check(target, &scratch)?;
        let repository = look::open(target, &self.0.options.data, cancel)?.with_memory(self.memory(&target.name));
        // Without copies every manifest is fetched after a start: slower, not wrong.
        let contents = repository.contents(Cache::open(&scratch).ok().as_ref())?;
        Ok((repository, self.survey(&target.name, contents)?))
    }

    /// Records what a survey has found, and pins the last copies. Called in the target's lane.
    pub(super) fn observe(&self, target: &BackupTarget, repository: &Repository, survey: &Survey) -> Inventory {
        let scratch = self.scratch(&target.name);
        survey.remember(&scratch, None);
        self.mark_identity(repository, survey);
        Findings::of(&self.0.options.data).prepare();
        damage::follow_markers(survey, &scratch, &self.0.options.data);
        if let Err(error) = self.pass_on_findings(repository, survey) {
            tracing::warn!(%error, target = target.name, "cannot tell the other nodes about a damaged backup");
        }
        if let Err(error) = self.protect(repository, survey) {
            tracing::warn!(%error, target = target.name, "cannot pin a last copy, or mark this server as the replacement");
        }
        let retention = self.settings().ok().and_then(|settings| settings.retention).unwrap_or_default();
        let keep =
            work::what_stays(target, retention).filter(|keep| !target.append_only || matches!(keep, Keep::Days(_)));
        let rules =
            self.prune_options(keep.unwrap_or(Keep::Counts(Policy { last: u32::MAX, ..Policy::default() })), true);
        Inventory::update(&scratch, (target, repository), survey, &rules)
    }

    pub(super) fn prune_options(&self, keep: Keep, dry_run: bool) -> PruneOptions {
        let zone = self.time_zone().ok().and_then(|zone| jiff::tz::TimeZone::get(&zone).ok());
        PruneOptions { keep, zone: zone.unwrap_or(jiff::tz::TimeZone::UTC), now_ms: now_ms(), dry_run }
    }

    fn protect(&self, repository: &Repository, survey: &Survey) -> Result<(), Box<dyn std::error::Error>> {
        let (contents, server) = (&survey.contents, &survey.server);
        if self.is_rehearsal() || survey.is_unconfirmed() {
            return Ok(());
        }
        // The confirmation spreads through the targets: to the other nodes, and from them to the disks that only they reach.
        let has_history = restore_beginning(&contents.statements(), (&server.cluster, server.restore)).is_some();
        match (server.is_replacement, survey.is_replacement_marked()) {
            (false, true) => restore_purpose::mark_replacement(&self.0.options.data, server.restore)?,
            (true, false) if has_history || survey.awaits_restore_history() => {
                self.mark(repository, survey, Statement::Replacement { restore: server.restore })?;
            }
            _ => {}
        }
        for loss in
            survey.losses.iter().filter(|loss| loss.kind != LossKind::RestoredCopy && survey.is_guarded(loss.last))
        {
            // One pin for each loss, as a second server may still be adding to it. Once it is accepted, only a pin keeps its end.
            let is_marked = |at: usize| !loss.is_accepted && contents.has_guard_pin(at) && survey.is_in(loss, at);
            if !contents.listed[loss.last].pinned && !(loss.first..=loss.last).any(is_marked) {
                repository.pin_last_copy(&contents.listed[loss.last].name)?;
            }
        }
        self.mark_holds(repository, survey)?;
        Ok(survey.to_adopt().map_or(Ok(()), |adopted| self.mark(repository, survey, adopted))?)
    }

    /// Notes each legal hold on the target, so that a server which has lost the hold itself learns of it.
    fn mark_holds(&self, repository: &Repository, survey: &Survey) -> Result<(), ServiceError> {
        let newest =
            survey.contents.listed.last().filter(|_| survey.server.has_hold() && survey.require_owner().is_ok());
        let Some(newest) = newest else { return Ok(()) };
        let statements = survey.contents.statements();
        for (hold, _) in survey.server.holds.iter().filter(|(_, is_active)| *is_active) {
            if !statements.iter().any(|(_, one)| matches!(one, Statement::Hold { id, .. } if id == hold)) {
                self.mark(repository, survey, Statement::Hold { id: *hold, after: newest.name.clone() })?;
            }
        }
        Ok(())
    }

    pub(super) fn mark(
        &self,
        repository: &Repository,
        survey: &Survey,
        statement: Statement,
    ) -> Result<(), ServiceError> {
        let signer = status::signing_key(&self.settings().map_err(ServiceError::State)?);
        let signer = signer.ok_or_else(|| refused("signing_key_missing", "the settings have no signing key"))?;
        let stored = Marker::store(repository.place(), (&survey.server.cluster, &signer), statement);
        stored.map_err(|error| ServiceError::Backup(error.into()))
    }

    /// Gives up the records that only a history's backups have, so that retention applies to them. `records` must be their count.
    ///
    /// # Errors
    /// [`ServiceError::Refused`] if the history has no such records, the count differs, a legal hold is lost with them, the rollback
    /// cannot be recorded, or this server may be a copy.
    pub async fn accept_loss(&self, target: &str, history: String, records: u64) -> Result<(), ServiceError> {
        self.require_no_rehearsal()?;
        let service = self.clone();
        self.with_survey(target, move |repository, survey| {
            if survey.is_unconfirmed() {
                return Err(unconfirmed());
            }
            let of = |loss: &Loss| survey.contents.histories.of_backup(loss.last).filter(|one| one.id == history);
            let open = survey.losses.iter().filter(|loss| !loss.is_accepted);
            let found = Vec::from_iter(open.filter_map(|loss| Some((loss, of(loss)?))));
            let Some((loss, of)) = found.iter().find(|(loss, _)| loss.records == records) else {
                return Err(match found.last() {
                    Some((loss, _)) => refused(
                        "loss_count_differs",
                        format!("history {history} has {} records that this server lacks, not {records}", loss.records),
                    ),
                    None => {
                        refused("loss_not_found", format!("no history {history} has records that this server lacks"))
                    }
                });
            };
            if survey.holds_lacking(loss) > 0 && !survey.server.has_hold() {
                let text = "these backups have a legal hold that this server lacks, and may be the last copy of its evidence. Place the \
                            hold again first: they stay pinned until it is released";
                return Err(refused("loss_has_hold", text));
            }
            service.require_recorded(survey, loss)?;
            let [first, last] = [loss.first, loss.last].map(|at| survey.contents.listed[at].name.clone());
            let own = survey.current().and_then(|history| survey.contents.manifest(history.tip()));
            let (folder, applied) = (of.folder.clone(), survey.server.applied);
            let by = (generation(applied.epoch), own.map_or(applied.index, |tip| tip.until.index));
            let accepted = Acceptance { folder, generation: of.generation, first, last, records, by };
            service.mark(repository, survey, Statement::Accepted(accepted))
        })
        .await?;
        // The marker is stored; only the alarm may end later.
        drop(self.look_again(target, |_| Ok(())).await);
        Ok(())
    }

    /// An accepted loss may be pruned, so the state has to record the rollback first. Blocks.
    fn require_recorded(&self, survey: &Survey, loss: &Loss) -> Result<(), ServiceError> {
        let lost = survey.contents.manifest(loss.last).filter(|_| loss.kind == LossKind::Lost);
        if let Some(lost) = lost
            && self.is_unrecorded(lost.finished_ms).map_err(ServiceError::State)?
            && !tokio::runtime::Handle::current().block_on(self.record_rollback()).map_err(ServiceError::State)?
        {
            let text = "the server has not recorded this rollback, so e-discovery exports would be called complete. Accept a pending \
                        update first, and run this on the active node";
            return Err(refused("loss_not_recorded", text));
        }
        Ok(())
    }

    /// Ends the alarm about backups that have vanished from a target. `backups` must be their count.
    ///
    /// # Errors
    /// [`ServiceError::Refused`] if the count differs.
    pub async fn accept_vanished(&self, target: &str, backups: u64) -> Result<(), ServiceError> {
        self.require_no_rehearsal()?;
        let (service, settings) = (self.clone(), self.target(target)?);
        self.look_again(target, move |cancel| {
            let (repository, survey) = service.open_in_lane(&settings, cancel).map_err(ServiceError::Backup)?;
            let inventory = service.observe(&settings, &repository, &survey);
            match inventory.lost().len() as u64 {
                0 => return Err(refused("loss_not_found", "no backup has vanished from this target")),
                count if count != backups => {
                    return Err(refused("loss_count_differs", format!("{count} backups have vanished, not {backups}")));
                }
                _ => {}
            }
            if survey.require_owner().is_ok() && !survey.is_unconfirmed() {
                service.mark(&repository, &survey, Statement::Vanished { backups: inventory.lost() })?;
            }
            let forgotten = inventory.forget_vanished(&service.scratch(&settings.name));
            forgotten.map_err(|error| ServiceError::Broken(error.to_string()))
        })
        .await
    }

    /// Says that this restored server replaces the original: restores prefer its backups, and it prunes the original's. The targets learn
    /// of it when they are next reached.
    ///
    /// # Errors
    /// [`ServiceError::Refused`] on a rehearsal, and on a server that was never restored.
    pub async fn confirm_replacement(&self) -> Result<(), ServiceError> {
        self.require_no_rehearsal()?;
        let restore = self.server().map_err(ServiceError::State)?.restore;
        if restore == 0 {
            return Err(refused("not_restored", "this server was not restored from a backup"));
        }
        let marked = restore_purpose::mark_replacement(&self.0.options.data, restore);
        marked.map_err(|error| ServiceError::Broken(error.to_string()))?;
        for target in self.settings().map_err(ServiceError::State)?.targets.iter().filter(|target| target.enabled) {
            drop(self.look_again(&target.name, |_| Ok(())).await);
        }
        Ok(())
    }

    /// Refuses to change a pin that the guard needs, or that belongs to the original server.
    pub(super) fn check_pin(survey: &Survey, backup: &str, pinned: bool) -> Result<(), ServiceError> {
        survey.require_owner().map_err(ServiceError::Backup)?;
        let Some(at) = survey.contents.find(backup) else { return Ok(()) };
        if !pinned && survey.is_guarded(at) && (survey.contents.has_guard_pin(at) || !survey.contents.listed[at].pinned)
        {
            let text = "this backup may be the last copy of records that this server lacks: see `holdfast backup accept-loss`. While a \
                        legal hold exists, it stays even then";
            return Err(refused("backup_last_copy", text));
        }
        if !pinned && survey.is_unconfirmed() && !survey.is_since_restore(at) { Err(unconfirmed()) } else { Ok(()) }
    }
}

fn unconfirmed() -> ServiceError {
    let text = "the original server may still be running. If this one replaces it, run `holdfast backup confirm-replacement` first";
    refused("restore_unconfirmed", text)
}
