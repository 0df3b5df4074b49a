//! What an operator sees of the backups: who makes them, what each target holds, what comes next, what is wrong.

use holdfast_base::clock::now_ms;
use holdfast_base::ops::metrics;
use holdfast_core::rows::{BackupTarget, Backups, Secret};
use holdfast_core::view::ViewError;
use serde::Serialize;
use utoipa::ToSchema;

use super::alarms::{self, Alarm, Facts};
use super::due::Plan;
use super::look::{Failure, Seen};
use super::{BackupService, Held, ServiceError};
use crate::crypt::read_identities;
use crate::job::Notes;
use crate::limits::BACKUP_NEXT_RUNS;
use crate::manifest::Signer;
use crate::repository::Repository;
use crate::restore::RestoreEstimate;
use crate::target::{self, Level, Patience, Report, TargetError};

/// A target, as this node last saw it.
#[derive(Clone, Debug, Serialize, ToSchema)]
#[schema(as = BackupTargetStatus)]
pub struct TargetStatus {
    /// Its name.
    pub name: String,
    /// Backups go there.
    pub enabled: bool,
    /// When it was last looked at, in Unix milliseconds; null: not yet.
    pub looked_ms: Option<u64>,
    /// Why it does not answer; null: it does.
    pub error: Option<Failure>,
    /// Since when it does not, in Unix milliseconds.
    pub failing_since_ms: Option<u64>,
    /// How many backups it holds.
    pub backups: usize,
    /// The newest one.
    pub newest: Option<Seen>,
    /// When the newest full one was begun, in Unix milliseconds.
    pub newest_full_ms: Option<u64>,
    /// Its schedule asks for a drill now.
    pub drill_due: bool,
    /// When the last good drill of one of them was, in Unix milliseconds.
    pub good_drill_ms: Option<u64>,
    /// After failures: until when it is left alone.
    pub rests_until_ms: Option<u64>,
    /// How long restoring the newest backup would take; omitted if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub restore_estimate: Option<RestoreEstimate>,
    /// How many backups that retention keeps have vanished from it; omitted if none has.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub vanished: Option<usize>,
}

/// When something will be begun.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[schema(as = BackupNextRun)]
pub struct NextRun {
    /// The schedule.
    pub schedule: String,
    /// When, in Unix milliseconds.
    pub at_ms: u64,
}

/// The backups, as this node sees them.
#[derive(Clone, Debug, Serialize, ToSchema)]
pub struct BackupStatus {
    /// The backups in one sentence.
    pub summary: String,
    /// Whether this node makes them.
    pub works_here: bool,
    /// Why it does, or does not.
    pub reason: &'static str,
    /// Nothing is made by itself at the moment.
    pub paused: bool,
    /// Jobs at work on this node.
    pub running: usize,
    /// The targets.
    pub targets: Vec<TargetStatus>,
    /// The next runs.
    pub next: Vec<NextRun>,
    /// What is wrong.
    pub alarms: Vec<Alarm>,
    /// The fingerprint of the key that signs; null before the first settings.
    pub signer: Option<String>,
}

impl BackupService {
    /// How the backups stand, as this node sees them.
    ///
    /// # Errors
    /// [`ViewError`].
    pub fn status(&self) -> Result<BackupStatus, ViewError> {
        let now = now_ms();
        let (settings, organisation) = (self.settings()?, self.organisation()?);
        self.watch();
        let (plan, _) = Plan::new(&settings, &organisation.time_zone);
        let held = self.0.held.lock().clone();
        let targets: Vec<_> =
            settings.targets.iter().map(|target| of(target, held.get(&target.name), (&plan, now))).collect();
        let duty = *self.0.duty.lock();
        let alarms = self.alarms(&settings, now);
        let next = plan.upcoming(now, BACKUP_NEXT_RUNS).into_iter().filter(|_| !self.is_rehearsal());
        Ok(BackupStatus {
            summary: match self.is_rehearsal() {
                true => "this server is a rehearsal, and makes no backups".to_owned(),
                false => summary(&settings, &targets, (alarms.len(), !self.only_on_data_disk(&settings).is_empty())),
            },
            works_here: duty.is_here(),
            reason: duty.reason(),
            paused: plan.is_paused(now),
            running: self.0.board.running(),
            targets,
            next: next.map(|(schedule, at_ms)| NextRun { schedule, at_ms }).collect(),
            alarms,
            signer: signer(&settings),
        })
    }

    /// When a backup was last restored for a test, in Unix milliseconds, and whether that went well; `None`: never, as far as this node
    /// has seen.
    #[must_use]
    pub fn last_drill(&self) -> Option<(u64, bool)> {
        let held = self.0.held.lock();
        let looks = held
            .values()
            .filter_map(|held| held.look.as_ref())
            .map(|look| &look.drills)
            .filter(|drills| drills.newest_ms > 0);
        looks.map(|drills| (drills.newest_ms, drills.good_ms == drills.newest_ms)).max()
    }

    /// What is wrong now; nothing when the settings cannot be read, which stops the node anyway.
    #[must_use]
    pub fn alarms_now(&self) -> Vec<Alarm> {
        self.settings().map(|settings| self.alarms(&settings, now_ms())).unwrap_or_default()
    }

    pub(super) fn alarms(&self, settings: &Backups, now: u64) -> Vec<Alarm> {
        if self.is_rehearsal() {
            return Vec::new();
        }
        let held = self.0.held.lock();
        let looks: Vec<_> = held.iter().filter_map(|(name, held)| Some((name.clone(), held.look.clone()?))).collect();
        let failing: Vec<_> = held.iter().filter_map(|(name, held)| Some((name.clone(), held.failing()?))).collect();
        drop(held);
        let key = self.0.options.drill_key.as_ref();
        let zone = self.organisation().map(|organisation| organisation.time_zone.clone()).unwrap_or_default();
        let (_, unreadable) = Plan::new(settings, &zone);
        let facts = Facts {
            settings,
            unreadable: &unreadable,
            looks: &looks,
            failing: &failing,
            applied_index: self.0.options.node.applied_index(),
            since_ms: self.0.started_ms,
            trimmed_ahead: self.0.trimmed_ahead.load(std::sync::atomic::Ordering::Relaxed),
            drill_key: key.map(|path| read_identities(path).map(|_| ()).map_err(|error| error.to_string())),
        };
        let mut found = alarms::alarms(&facts, now);
        found.extend(self.list_alarms(&settings.targets));
        for alarm in found.iter_mut().filter(|alarm| matches!(alarm.code, "target_unreachable" | "backup_too_old")) {
            let stand_in = alarm.target.as_ref().and_then(|target| self.stand_in_for(target));
            if let Some(node) = stand_in.filter(|node| *node != self.0.options.member) {
                alarm.text +=
                    &format!(" (as seen from this node; node {node} reaches the target and makes its backups)");
            }
        }
        for (target, look) in &looks {
            let notes = look.backups.last().and_then(|newest| Notes::about(&self.scratch(target), &newest.name));
            found.extend(notes.and_then(|notes| alarms::files_missing(target, &notes)));

            let damage = crate::job::Damage::read(&self.scratch(target)).filter(|_| look.damaged.is_none());
            found.extend(damage.map(|damage| alarms::damaged(target, &damage.text)));
        }
        found
    }

    /// The enabled targets, if every one of them is a folder on the file system of the data directory.
    pub fn only_on_data_disk(&self, settings: &Backups) -> Vec<String> {
        let held = self.0.held.lock();
        let is_beside_data =
            |name: &String| held.get(name).and_then(|held| held.look.as_ref()).is_some_and(|look| look.on_data_disk);
        let names: Vec<String> =
            settings.targets.iter().filter(|target| target.enabled).map(|target| target.name.clone()).collect();
        if names.iter().all(is_beside_data) { names } else { Vec::new() }
    }

    /// Tells the log of new alarms, and the metrics of all.
    pub(super) fn tell_alarms(&self, settings: &Backups, now: u64) {
        let found = self.alarms(settings, now);
        let names: Vec<_> = found.iter().map(|alarm| (alarm.code, alarm.target.clone())).collect();
        let before = std::mem::replace(&mut *self.0.told.lock(), names.clone());
        for alarm in &found {
            if !before.contains(&(alarm.code, alarm.target.clone())) {
                tracing::error!(alarm = alarm.code, target = alarm.target, action = alarm.action, "{}", alarm.text);
            }
        }
        for (code, target) in before {
            if !names.contains(&(code, target.clone())) {
                tracing::info!(alarm = code, target, "backup alarm cleared");
            }
        }
        ::metrics::gauge!(metrics::BACKUP_ALARMS).set(found.len() as f64);
        ::metrics::gauge!(metrics::BACKUP_JOBS_RUNNING).set(self.0.board.running() as f64);
        let held = self.0.held.lock();
        let newest = settings.targets.iter().filter(|target| target.enabled).map(|target| {
            let look = held.get(&target.name).and_then(|held| held.look.as_ref());
            look.and_then(|look| look.newest(now)).map_or(0, |newest| newest.finished_ms)
        });
        // The worst target counts: 0 when one has no backup at all.
        ::metrics::gauge!(metrics::BACKUP_NEWEST_SECONDS).set(newest.min().unwrap_or(0) as f64 / 1_000.0);
    }
}

/// The fingerprint of the key that signs; `None` before the first settings.
pub(super) fn signer(settings: &Backups) -> Option<String> {
    signing_key(settings).map(|key| key.fingerprint())
}

pub(super) fn signing_key(settings: &Backups) -> Option<Signer> {
    let key = settings.signing_key.as_ref().filter(|key| Secret::is_set(Some(key)))?;
    Signer::from_pkcs8(&key.bytes).ok()
}

fn of(target: &BackupTarget, held: Option<&Held>, (plan, now): (&Plan, u64)) -> TargetStatus {
    let look = held.and_then(|held| held.look.as_ref());
    let time = |ms: u64| (ms > 0).then_some(ms);
    let backups = look.map_or(&[][..], |look| &look.backups);
    TargetStatus {
        name: target.name.clone(),
        enabled: target.enabled,
        looked_ms: look.map(|look| look.at_ms),
        error: look.and_then(|look| look.error.clone()),
        failing_since_ms: look.and_then(|look| look.failing_since_ms),
        backups: backups.len(),
        newest: backups.last().cloned(),
        newest_full_ms: look.and_then(|look| time(look.newest_ms(now).0)),
        drill_due: held.is_some_and(|held| plan.drill_due(&held.done(now), now)),
        good_drill_ms: look.and_then(|look| time(look.drills.good_ms)),
        restore_estimate: look.and_then(|look| look.restore_estimate),
        vanished: look.map(|look| look.vanished.len()).filter(|count| *count > 0),
        rests_until_ms: held.and_then(|held| time(held.done(now).rests_until_ms())),
    }
}

fn summary(settings: &Backups, targets: &[TargetStatus], (alarms, on_data_disk): (usize, bool)) -> String {
    let enabled: Vec<_> = targets.iter().filter(|target| target.enabled).collect();
    if enabled.is_empty() {
        return "backups are not set up: add a target with `holdfast backup target add`".to_owned();
    }
    let without = enabled.iter().filter(|target| target.newest.is_none()).count();
    let state = match (alarms, without) {
        (0, 0) if on_data_disk => "backups are only on the data disk".to_owned(),
        (0, 0) => "backups are in order".to_owned(),
        (0, count) => format!("{count} of {} backup targets have no backup yet", enabled.len()),
        (1, _) => "1 backup alarm".to_owned(),
        (count, _) => format!("{count} backup alarms"),
    };
    let plural = if enabled.len() == 1 { "" } else { "s" };
    let sealed = if settings.recipients.is_empty() { "not encrypted" } else { "encrypted" };
    format!("{state}: {} target{plural}, {sealed}", enabled.len())
}

impl BackupService {
    /// Tries out what backups need, by a file that is removed again. Another installation's repository is refused untouched.
    pub(super) fn try_target(&self, target: &BackupTarget) -> Result<Report, ServiceError> {
        let of_target = |error: TargetError| ServiceError::Backup(error.into());
        let place = target.place.as_ref().ok_or_else(|| of_target(TargetError::NotThere(target.name.clone())))?;
        // Somebody waits for the answer.
        let place = target::open_with(place, Patience::short()).map_err(of_target)?;
        let repository = Repository::new(place.clone(), true).with_memory(self.memory(&target.name).fork());
        match repository.contents(None) {
            Ok(contents) => {
                let owned = self.survey(&target.name, contents).and_then(|survey| survey.require_owner());
                owned.map_err(ServiceError::Backup)?;
            }
            Err(error @ TargetError::Unreachable { .. }) => return Err(of_target(error)),
            // The probe says more exactly what is wrong.
            Err(_) => {}
        }
        let report = place.append_only(target.append_only).probe(Some(&self.0.options.data));
        match report.findings.iter().find(|finding| finding.level == Level::Bad) {
            Some(bad) => Err(ServiceError::Unfit(bad.clone())),
            None => Ok(report),
        }
    }
}
