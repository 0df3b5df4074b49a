//! The jobs of both data nodes together: the standby does the work, and who asks the active sees it. Must never take a job of the
//! other node for one of this one: numbers are each node's own.

use std::cmp::Reverse;

use bytes::Bytes;

use super::BackupService;
use super::jobs::{Job, JobState};
use crate::limits::BACKUP_JOB_TOLD_BYTES_MAX;

/// The jobs of both data nodes.
#[derive(Clone, Debug, PartialEq)]
pub struct AllJobs {
    /// Those that wait or run, then those that ended; the newest first.
    pub jobs: Vec<Job>,
    /// Why the other node's are not among them; `None`: they are, or there is no other node.
    pub unheard: Option<String>,
}

/// A job as the other node is told it: of many findings the first ones.
pub(super) fn tell(mut job: Job) -> Bytes {
    if let Some(outcome) = &mut job.outcome {
        let mut room = BACKUP_JOB_TOLD_BYTES_MAX;
        let found = outcome.lines.len();
        outcome.lines.retain(|line| {
            room = room.saturating_sub(line.len());
            room > 0
        });
        let left = found - outcome.lines.len();
        if left > 0 {
            outcome.lines.push(format!("and {left} more, which node {} has", job.node));
        }
    }
    // A struct of texts and numbers always serialises; one that did not would be skipped there.
    serde_json::to_vec(&job).unwrap_or_default().into()
}

/// A job that the node `node` told; `None` when only a newer build knows what it is.
pub(super) fn heard(told: &[u8], node: u16) -> Option<Job> {
    serde_json::from_slice::<Job>(told).ok().map(|job| Job { node, ..job })
}

impl BackupService {
    /// The jobs of both data nodes. The other one is asked now, and has two seconds.
    pub async fn all_jobs(&self) -> AllJobs {
        let mut jobs = self.jobs();
        let group = &self.0.options.pair;
        let (first, further) = tokio::join!(Box::pin(group.other_jobs()), group.further_jobs());
        let mut unheard = None;
        if first.is_none() && further.is_empty() {
            return AllJobs { jobs, unheard };
        }
        for other in further.into_iter().chain(first) {
            match other.jobs {
                Ok(told) => jobs.extend(told.iter().filter_map(|job| heard(job, other.member))),
                Err(why) => unheard = Some(format!("the jobs of node {} are not shown: {why}", other.member)),
            }
        }
        jobs.sort_by_key(|job| (job.finished_ms.is_some(), Reverse(job.finished_ms.unwrap_or(job.created_ms))));
        AllJobs { jobs, unheard }
    }

    /// The targets to which the other node writes, or is to write before this one: two at once would replace each other's parts.
    pub(super) async fn taken_elsewhere(&self) -> Vec<String> {
        if !self.0.board.waits_to_write() {
            return Vec::new();
        }
        let own = self.0.options.member;
        let goes_first = |job: &Job| match job.state {
            JobState::Running => true,
            JobState::Waiting => job.node < own,
            _ => false,
        };
        let theirs = self.all_jobs().await.jobs.into_iter().filter(|job| job.node != own && job.work.writes());
        theirs.filter(goes_first).map(|job| job.target).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::service::jobs::JobProgress;
    use crate::service::{JobKind, JobOutcome};

    #[test]
    fn a_job_is_told_with_as_many_findings_as_fit_and_what_a_newer_build_means_is_left_out() {
        let lines: Vec<String> = (0..100).map(|number| format!("{number} {}", "x".repeat(1_000))).collect();
        let job = Job {
            id: 7,
            node: 1,
            work: JobKind::Verify { backup: None },
            target: "disk".to_owned(),
            cause: "api".to_owned(),
            state: JobState::Failed,
            created_ms: 1,
            started_ms: Some(2),
            finished_ms: Some(3),
            progress: JobProgress::default(),
            outcome: Some(JobOutcome { lines, ..JobOutcome::default() }),
        };
        let told = tell(job.clone());
        assert!(told.len() < BACKUP_JOB_TOLD_BYTES_MAX + 1_000, "{}", told.len());
        let there = heard(&told, 2).unwrap();
        let lines = there.outcome.unwrap().lines;
        assert_eq!((there.id, there.node, lines.len()), (7, 2, 5));
        assert_eq!(lines[4], "and 96 more, which node 1 has");
        let text = String::from_utf8(told.to_vec()).unwrap();
        assert!(heard(text.replace("\"cause\"", "\"new\":1,\"cause\"").as_bytes(), 2).is_some(), "a new field");
        assert_eq!(heard(text.replace("verify", "polish").as_bytes(), 2), None, "a new kind of work");
    }
}
