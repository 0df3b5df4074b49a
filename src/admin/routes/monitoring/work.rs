//! Everything that works in the background of a node, in one list, for auditors and admins. Jobs are read where they are kept; the rest
//! says on the node's board how it stands.

use axum::extract::State;
use holdfast_api::extract::Auditor;
use holdfast_api::{ApiError, Problem};
use holdfast_backup::restore::desk::{JobState as RestoreState, RestoreJob};
use holdfast_backup::service::{Coming, ComingKind, Job, JobKind, JobState};
use holdfast_base::clock::now_ms;
use holdfast_base::ops::tasks::Task;
use holdfast_base::ops::work::{Work, WorkName, WorkProgress, WorkState, WorkUnit};
use holdfast_replication::PairStatus;
use holdfast_store::projection::Stats;
use serde::Serialize;
use utoipa::ToSchema;

use crate::AdminState;
use crate::limits::CHECKPOINT_EVERY_MS;
use crate::maintenance::{LogCheck, LogCheckState};

/// What works in the background.
#[derive(Serialize, ToSchema)]
pub(crate) struct WorkList {
    /// The number of the node on which it works.
    member: u64,
    /// What is at work, what waits, what failed, then the rest; the newest first.
    items: Vec<Work>,
    /// The loops that run for as long as the server does, by name.
    #[schema(required = false)]
    tasks: Vec<Task>,
}

/// What works in the background of this node, or did: backups, restores, upkeep, the pair.
#[utoipa::path(get, path = "/admin/work", tag = "admin", security(("bearer" = [])),
    responses((status = 200, body = WorkList), (status = "4XX", body = Problem)))]
pub(crate) async fn list(State(app): State<AdminState>, _auditor: Auditor) -> Result<axum::Json<WorkList>, ApiError> {
    let pair = app.group.status().await;
    let items = app.look(move |app| all(app, pair.as_ref())).await?;
    Ok(axum::Json(WorkList { member: app.group.member().into(), items, tasks: app.group.work().tasks().list() }))
}

fn all(app: &AdminState, pair: Option<&PairStatus>) -> Result<Vec<Work>, ApiError> {
    let mut items = app.group.work().list();
    items.extend(app.backups.jobs().iter().map(of_backup));
    items.extend(app.backups.coming()?.into_iter().map(of_coming));
    items.extend(app.restores.look().map(|job| of_restore(WorkName::RestoreMessages, &job)));
    // Most of a merge is not measured in bytes.
    let merge = app.insight.merges.look().map(|job| of_restore(WorkName::MergeHistory, &job));
    items.extend(merge.map(|work| Work { progress: None, ..work }));
    items.extend(app.first_run.look().map(|job| of_restore(WorkName::RestoreServer, &job)));
    items.extend(app.history_imports.work());
    items.extend(app.insight.exports.work());
    items.extend(of_log_check(app.insight.log_checks.look()));
    items.extend(app.insight.imports.work());
    items.extend(of_checkpoint(&app.node.projection().stats().map_err(ApiError::internal)?, now_ms()));
    items.extend(pair.into_iter().flat_map(|pair| of_pair(pair, app.node.applied_index())));
    items.sort_by_key(|work| (work.state, std::cmp::Reverse(work.ended_ms.or(work.started_ms))));
    Ok(items)
}

fn of_backup(job: &Job) -> Work {
    let name = match job.work {
        JobKind::Backup { .. } => WorkName::Backup,
        JobKind::Verify { .. } => WorkName::BackupCheck,
        JobKind::Prune { .. } => WorkName::BackupCleanup,
        JobKind::Drill { .. } => WorkName::BackupDrill,
    };
    let state = match job.state {
        JobState::Waiting => WorkState::Waiting,
        JobState::Running => WorkState::Running,
        JobState::Done => WorkState::Done,
        JobState::Failed => WorkState::Failed,
        JobState::Cancelled => WorkState::Cancelled,
    };
    let looks = matches!(job.work, JobKind::Prune { dry_run: true });
    let at = &job.progress;
    let progress = match (at.bytes_total, at.parts_total) {
        (0, 0) => None,
        (0, total) => Some(WorkProgress { done: at.parts_done, total, unit: WorkUnit::Items }),
        (total, _) => Some(WorkProgress { done: at.bytes_done, total, unit: WorkUnit::Bytes }),
    };
    Work {
        id: job.id.to_string(),
        about: Some(job.target.clone()),
        progress: progress.filter(|_| state == WorkState::Running),
        started_ms: job.started_ms,
        ended_ms: job.finished_ms,
        outcome: job.outcome.as_ref().map(|outcome| outcome.text.clone()),
        value: job.outcome.as_ref().filter(|_| state == WorkState::Done && !looks).map(|outcome| outcome.bytes),
        code: job.outcome.as_ref().and_then(|outcome| outcome.code.clone()),
        cancellable: matches!(state, WorkState::Waiting | WorkState::Running),
        ..Work::new(name, state)
    }
}

fn of_coming(coming: Coming) -> Work {
    let name = match coming.kind {
        ComingKind::Schedule => WorkName::BackupSchedule,
        ComingKind::Continuous => WorkName::BackupContinuous,
        ComingKind::Drill => WorkName::DrillSchedule,
    };
    let mut work = Work::new(name, WorkState::Idle);
    if !coming.name.is_empty() {
        work.id = format!("{}-{}", name.code(), coming.name);
        work.about = Some(coming.name);
    }
    let (code, outcome) = coming.hindrance.map(|(code, text)| (code.to_owned(), text.to_owned())).unzip();
    Work { next_ms: coming.next_ms, outcome, code, ..work }
}

fn of_restore<R>(name: WorkName, job: &RestoreJob<R>) -> Work {
    let state = match job.state {
        RestoreState::Running => WorkState::Running,
        RestoreState::Done => WorkState::Done,
        RestoreState::Failed => WorkState::Failed,
    };
    let runs = state == WorkState::Running;
    let progress = WorkProgress { done: job.bytes_done, total: job.bytes_total, unit: WorkUnit::Bytes };
    Work {
        progress: runs.then_some(progress),
        started_ms: Some(job.started_ms),
        ended_ms: job.ended_ms,
        outcome: job.failure.as_ref().map(|failure| failure.text.clone()),
        code: job.failure.as_ref().map(|failure| failure.code.clone()),
        cancellable: runs,
        ..Work::new(name, state)
    }
}

fn of_log_check(check: LogCheck) -> Option<Work> {
    let (state, progress) = match (check.state, check.whole) {
        (LogCheckState::Never, _) => return None,
        (LogCheckState::Running, _) => (
            WorkState::Running,
            Some(WorkProgress { done: check.bytes_done, total: check.bytes_total, unit: WorkUnit::Bytes }),
        ),
        (LogCheckState::Done, Some(true)) => (WorkState::Done, None),
        (LogCheckState::Done, _) => (WorkState::Failed, None),
    };
    let code = (state == WorkState::Failed).then(|| "log_damaged".to_owned());
    let (started_ms, ended_ms) = (check.started_ms, check.ended_ms);
    Some(Work { progress, started_ms, ended_ms, outcome: check.found, code, ..Work::new(WorkName::LogCheck, state) })
}

/// Nothing before the first one.
fn of_checkpoint(stats: &Stats, now: u64) -> Option<Work> {
    let took = stats.last_checkpoint.duration_ms;
    let ended = now.saturating_sub(stats.checkpoint_age_ms);
    (stats.last_checkpoint.applied.index > 0).then(|| Work {
        started_ms: Some(ended.saturating_sub(took)),
        ended_ms: Some(ended),
        // Where nothing changes there is none.
        next_ms: Some(ended + CHECKPOINT_EVERY_MS).filter(|next| *next > now),
        ..Work::new(WorkName::Checkpoint, WorkState::Idle)
    })
}

/// A standby or a follower that replicates, and records that wait to be proposed again.
fn of_pair(pair: &PairStatus, applied: u64) -> Vec<Work> {
    let records = |done: u64, total: u64| Some(WorkProgress { done, total, unit: WorkUnit::Records });
    let mut items = Vec::new();
    if pair.paired && pair.role == "standby" {
        let follow = Work::new(WorkName::PairFollow, WorkState::Idle);
        items.push(match (pair.has_room, pair.lag_records) {
            (false, _) => Work {
                state: WorkState::Failed,
                outcome: Some(
                    "the disk of this node is nearly full: it takes no records until there is room".to_owned(),
                ),
                code: Some("disk_full".to_owned()),
                ..follow
            },
            (true, 0) => follow,
            (true, lag) => {
                Work { state: WorkState::Running, progress: records(applied, applied.saturating_add(lag)), ..follow }
            }
        });
    }
    for tail in pair.quarantine.iter().filter(|tail| !tail.salvaged) {
        let state = if tail.proposed.is_some() { WorkState::Running } else { WorkState::Waiting };
        items.push(Work {
            id: format!("{}-{}", WorkName::PairSalvage.code(), tail.from_index),
            about: Some(format!("records from {} on", tail.from_index)),
            progress: tail.proposed.and_then(|done| records(done, tail.to_propose.unwrap_or(0))),
            ..Work::new(WorkName::PairSalvage, state)
        });
    }
    items
}

#[cfg(test)]
mod tests {
    use super::*;
    use holdfast_backup::restore::fetch::Stage;

    #[test]
    fn a_backup_job_keeps_its_number_and_says_how_far_it_is() {
        let job = serde_json::json!({
            "id": 7, "work": {"kind": "backup", "full": true}, "target": "disk", "cause": "api", "state": "running", "created_ms": 1,
            "started_ms": 2, "finished_ms": null, "outcome": null,
            "progress": {"phase": "x", "bytes_done": 5, "bytes_total": 9, "parts_done": 0, "parts_total": 0, "bytes_per_second": 1.0},
        });
        let running: Job = serde_json::from_value(job).unwrap();
        let work = of_backup(&running);
        assert_eq!((&*work.id, work.name, work.state), ("7", WorkName::Backup, WorkState::Running));
        assert_eq!(work.progress, Some(WorkProgress { done: 5, total: 9, unit: WorkUnit::Bytes }));
        assert!(work.cancellable && work.about.as_deref() == Some("disk"));
        let cancelled = of_backup(&Job { state: JobState::Cancelled, finished_ms: Some(3), ..running });
        assert_eq!((cancelled.progress, cancelled.cancellable, cancelled.ended_ms), (None, false, Some(3)));
    }

    #[test]
    fn a_reading_of_the_log_and_a_restore_are_work_too() {
        assert_eq!(of_log_check(LogCheck::default()), None);
        let done = |whole, found: Option<&str>| LogCheck {
            state: LogCheckState::Done,
            whole: Some(whole),
            found: found.map(str::to_owned),
            ..LogCheck::default()
        };
        assert_eq!(of_log_check(done(true, None)).unwrap().state, WorkState::Done);
        let damaged = of_log_check(done(false, Some("rot"))).unwrap();
        assert_eq!((damaged.state, damaged.outcome.as_deref()), (WorkState::Failed, Some("rot")));
        let job = RestoreJob::<()> {
            state: RestoreState::Running,
            dry_run: false,
            started_ms: 1,
            ended_ms: None,
            stage: Stage::Checking,
            bytes_done: 1,
            bytes_total: 2,
            report: None,
            failure: None,
        };
        let work = of_restore(WorkName::RestoreMessages, &job);
        assert!(work.cancellable && work.progress.is_some_and(|at| at.total == 2), "{work:?}");
    }

    #[test]
    fn a_checkpoint_is_told_once_there_was_one() {
        let mut stats = Stats { checkpoint_age_ms: 2_000, ..Stats::default() };
        assert_eq!(of_checkpoint(&stats, 10_000), None);
        (stats.last_checkpoint.applied.index, stats.last_checkpoint.duration_ms) = (9, 500);
        let work = of_checkpoint(&stats, 10_000).unwrap();
        assert_eq!((work.started_ms, work.ended_ms, work.next_ms), (Some(7_500), Some(8_000), Some(13_000)));
        assert_eq!(of_checkpoint(&stats, 100_000).unwrap().next_ms, Some(103_000));
        stats.checkpoint_age_ms = 60_000;
        assert_eq!(of_checkpoint(&stats, 100_000).unwrap().next_ms, None, "nothing has changed for a minute");
    }
}
