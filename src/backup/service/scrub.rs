//! The backups' part of a scrub: store the log that the nodes want to trim, start a chain without removed data, and compute when the
//! older backups go. Must never remove a backup before its retention does.

use std::sync::Arc;

use holdfast_core::rows::{BackupTarget, Backups};
use holdfast_core::scrub::row::{NodeScrub, Scrub, ScrubReason};
use holdfast_core::view::ViewError;

use super::due::Plan;
use super::jobs::{self, JobKind};
use super::look::{Look, Seen};
use super::{BackupService, work};
use crate::limits::BACKUP_CONTINUOUS_SECONDS;
use crate::repository::{Keep, Policy};

const HOUR_MS: u64 = 3_600_000;
const DAY_MS: u64 = 24 * HOUR_MS;

/// The backups on a target that may hold what the latest scrub erased.
#[derive(Debug)]
pub struct OlderBackups {
    /// What keeps them.
    pub reason: ScrubReason,
    /// When the last of them goes at the latest, in Unix milliseconds, if backups run as scheduled.
    pub until_ms: Option<u64>,
    /// Those that need an admin.
    pub names: Vec<String>,
}

struct Scrubbed {
    scrub: Arc<Scrub>,
    reports: Vec<Arc<NodeScrub>>,
}

impl Scrubbed {
    /// A backup takes all files in a node's store, including deleted ones.
    fn had_erased_files(&self, node: u16, at_ms: u64) -> bool {
        self.reports.iter().any(|report| report.node == u32::from(node) && (1..=at_ms).contains(&report.files_ms))
    }

    /// The backups that hold removed data or depend on one that does, the oldest first.
    fn older<'a>(&self, look: &'a Look) -> Vec<&'a Seen> {
        let (mut is_clean, mut found) = (false, Vec::new());
        for (seen, log_first) in look.backups.iter().zip(&look.log_firsts) {
            is_clean = (seen.full || is_clean)
                && *log_first > self.scrub.index
                && self.had_erased_files(seen.node, seen.started_ms);
            found.extend((!is_clean).then_some(seen));
        }
        found
    }
}

impl BackupService {
    fn scrubbed(&self) -> Result<Option<Scrubbed>, ViewError> {
        let view = self.0.options.node.projection();
        let Some(scrub) = holdfast_core::scrub::latest(view)? else { return Ok(None) };
        Ok(Some(Scrubbed { reports: holdfast_core::scrub::reports(view, &scrub)?, scrub }))
    }

    /// Starts the backup that a scrub needs. A full one includes the log since its predecessor, so an incremental one comes first.
    pub(super) fn begin_for_scrub(&self, plan: &Plan, target: &BackupTarget, now: u64) -> Result<(), ViewError> {
        let Some(scrubbed) = self.scrubbed()? else { return Ok(()) };
        if plan.is_paused(now) || self.0.board.is_busy(&target.name) {
            return Ok(());
        }
        let Some(held) = self.0.held.lock().get(&target.name).cloned() else { return Ok(()) };
        let (Some(look), done) = (&held.look, held.done(now)) else { return Ok(()) };
        let Some(log_end) = scrubbed.reports.iter().map(|report| report.log_end).max().filter(|end| *end > 0) else {
            return Ok(());
        };
        let was_idle =
            done.looked_ms > scrubbed.scrub.started_ms && now < done.looked_ms + BACKUP_CONTINUOUS_SECONDS * 1_000;
        if look.error.is_some()
            || now < done.rests_until_ms()
            || was_idle
            || look.unconfirmed.is_some() && !look.has_history
        {
            return Ok(());
        }
        let full = look.backups.last().is_some_and(|newest| newest.index >= log_end);
        let needs_full = scrubbed.older(look).pop() == look.backups.last()
            && scrubbed.had_erased_files(self.0.options.member, now)
            && now >= done.full_rests_until_ms();
        if !full || needs_full {
            // Refused only when many jobs wait; it is then due at the next tick too.
            drop(self.0.board.add(JobKind::Backup { full }, (&target.name, jobs::SCRUB), now));
        }
        Ok(())
    }

    /// The name of each target, with its backups from before the latest scrub if it may have any.
    ///
    /// # Errors
    /// [`ViewError`].
    pub fn older_backups(&self, now: u64) -> Result<Vec<(String, Option<OlderBackups>)>, ViewError> {
        let Some(scrubbed) = self.scrubbed()? else { return Ok(Vec::new()) };
        let settings = self.settings()?;
        let (plan, _) = Plan::new(&settings, &self.time_zone()?);
        let waiting = |reason, until_ms| Some(OlderBackups { reason, until_ms, names: Vec::new() });
        let of = |target: &BackupTarget| {
            let is_busy = self.0.board.is_busy(&target.name);
            let look = self.0.held.lock().get(&target.name).and_then(|held| held.look.clone());
            match look {
                _ if !target.enabled => waiting(ScrubReason::Unreachable, None),
                None => waiting(ScrubReason::Working, Some(self.0.started_ms)),
                Some(look) if look.error.is_some() || !look.is_readable => {
                    waiting(ScrubReason::Unreachable, look.failing_since_ms)
                }
                // A first backup may be on its way with older data.
                Some(look) if look.backups.is_empty() && (is_busy || look.at_ms < scrubbed.scrub.started_ms) => {
                    waiting(ScrubReason::Working, Some(now))
                }
                Some(look) => forecast(&scrubbed, &look, (&settings, &plan, target), now),
            }
        };
        Ok(settings.targets.iter().map(|target| (target.name.clone(), of(target))).collect())
    }
}

fn forecast(
    scrubbed: &Scrubbed,
    look: &Look,
    (settings, plan, target): (&Backups, &Plan, &BackupTarget),
    now: u64,
) -> Option<OlderBackups> {
    // Another history has not been through this scrub.
    let mut older = Vec::from_iter(scrubbed.older(look).into_iter().chain(&look.others));
    older.sort_by_key(|seen| &seen.name);
    let newest = *older.last()?;
    let mut names = Vec::from_iter(older.iter().filter(|seen| seen.pinned).map(|seen| seen.name.clone()));
    if !names.is_empty() {
        return Some(OlderBackups { reason: ScrubReason::Pinned, until_ms: None, names });
    }
    let from_ms = newest.started_ms.max(scrubbed.scrub.started_ms);
    // The chain that holds removed data still grows, so its date would move for ever.
    let is_stuck = look.backups.last() == Some(newest) && now > scrubbed.scrub.started_ms + 2 * DAY_MS;
    let kept_ms = match work::what_stays(target, settings.retention.unwrap_or_default())
        .filter(|_| !is_stuck && look.unconfirmed.is_none())
    {
        Some(Keep::Days(days)) => Some(u64::from(days) * DAY_MS),
        Some(Keep::Counts(policy)) if !target.append_only => {
            plan.longest_gap_ms(&target.name, now).map(|gap_ms| kept_ms_max(&policy, gap_ms))
        }
        _ => None,
    };
    // The newest drilled backup stays until a newer one is drilled.
    let drilled = look.backups.iter().rfind(|seen| seen.drilled).filter(|seen| older.contains(seen));
    let removed_ms = |backups: &[&Seen], from_ms: u64| {
        let until_ms = from_ms.saturating_add(kept_ms?);
        if drilled.is_none_or(|drilled| !backups.contains(&drilled)) {
            return Some(until_ms);
        }
        Some(until_ms.max(plan.next_drill(from_ms + 2 * DAY_MS)? + plan.longest_gap_ms(&target.name, now).unwrap_or(0)))
    };
    names.extend(drilled.filter(|_| plan.next_drill(now).is_none()).map(|drilled| drilled.name.clone()));
    let mut until_ms = removed_ms(&older, from_ms);
    // A later scrub gives no more time to the oldest chain, if that should have gone already.
    if let Some(chain) = older.chunk_by(|_, next| !next.full).next() {
        let from_ms = chain.iter().map(|seen| seen.started_ms).fold(scrubbed.scrub.first_ms, u64::max);
        until_ms = removed_ms(chain, from_ms).filter(|at_ms| *at_ms < now).or(until_ms);
    }
    let reason = match until_ms {
        _ if target.append_only => ScrubReason::AppendOnly,
        Some(_) => ScrubReason::Retention,
        None => ScrubReason::Kept,
    };
    Some(OlderBackups { reason, until_ms, names })
}

/// The longest time for which a policy keeps a backup, if the following ones are at most `gap_ms` apart.
fn kept_ms_max(policy: &Policy, gap_ms: u64) -> u64 {
    let periods = [
        (policy.last, 0),
        (policy.hourly, HOUR_MS),
        (policy.daily, DAY_MS),
        (policy.weekly, 7 * DAY_MS),
        (policy.monthly, 31 * DAY_MS),
    ];
    let kept = periods.map(|(count, period_ms)| u64::from(count).saturating_mul(period_ms.max(gap_ms)));
    kept.into_iter().max().unwrap_or(0).saturating_add(gap_ms)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::repository::{Candidate, retention};

    #[test]
    fn retention_has_removed_a_backup_by_the_computed_day() {
        let policies = [
            Policy { last: 3, daily: 7, ..Policy::default() },
            Policy { hourly: 24, weekly: 4, monthly: 3, ..Policy::default() },
        ];
        for (policy, gap_ms) in
            policies.iter().flat_map(|policy| [7 * HOUR_MS, DAY_MS, 9 * DAY_MS].map(|gap| (policy, gap)))
        {
            for day in 0..40 {
                let candidates = Vec::from_iter((0..=kept_ms_max(policy, gap_ms) / gap_ms).map(|number| Candidate {
                    name: format!("{number:05}"),
                    at_ms: day * DAY_MS + number * gap_ms,
                    pinned: false,
                    drilled: false,
                    rests_on: None,
                    unreadable: false,
                }));
                assert!(!retention(&candidates, policy, &jiff::tz::TimeZone::UTC)[0].keep, "{policy:?} {gap_ms} {day}");
            }
        }
    }
}
