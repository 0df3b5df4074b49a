//! Waiting until a version is ready. A server that answers and says that it is this version has its state up to date and its doors open.
//! One that is at work gets patience, since it may read a large log; one whose processes end again and again, or that does nothing,
//! gets none.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::{Duration, Instant};

use holdfast_base::ops::startup::{self, Progress, Step};

use super::Helper;
use super::systemd::MainProcess;
use crate::update::files::read_text;
use crate::update::limits::{DEATHS_MAX, LOOK, STEADY, WORK_TICKS, WORKING_SECONDS_MAX};
use crate::update::release::Release;

impl Helper<'_> {
    /// Whether this very version answers.
    pub(super) fn runs(&self, release: &Release) -> bool {
        let said = (self.hands.answers)(&self.data());
        said.is_some_and(|(version, build)| version == release.version && build == release.build)
    }

    /// Whether a process has the data already: a restart would only throw its work away.
    pub(super) fn is_being_started(&self) -> bool {
        process_on(&self.data()).is_some()
    }

    /// Waits until a version is ready and stays so; says why it does not.
    pub(super) fn watch(&self, release: &Release) -> Result<(), String> {
        let (begun, data) = (Instant::now(), self.data());
        let (mut ready_since, mut seen) = (None::<Instant>, BTreeSet::new());
        let mut activity = Activity::new(begun);
        loop {
            if self.runs(release) {
                if ready_since.get_or_insert_with(Instant::now).elapsed() >= STEADY {
                    return Ok(());
                }
                (self.hands.pause)(LOOK);
                continue;
            }
            ready_since = None;
            if let Some(process) = process_on(&data) {
                seen.insert(process);
                activity.observe(Instant::now(), ticks_of(process), position_of(&data));
            }
            if let Some(main) = self.settings.uses_systemd().then(MainProcess::latest).flatten() {
                if main.is_final {
                    return Err("it exited".to_owned());
                }
                seen.insert(main.id);
            }
            let waited = begun.elapsed();
            if seen.len() >= DEATHS_MAX {
                return Err(format!("it was started {} times and ended each time", seen.len()));
            }
            if activity.has_stalled(Instant::now(), self.settings.window) {
                return Err(format!("it did not answer within {} s", waited.as_secs()));
            }
            (self.hands.pause)(LOOK);
        }
    }
}

/// When a starting server last used the processor, and when it last reported progress.
struct Activity {
    worked_at: Instant,
    ticks: u64,
    advanced_at: Instant,
    position: Option<(Step, u64)>,
}

impl Activity {
    const fn new(now: Instant) -> Self {
        Self { worked_at: now, ticks: 0, advanced_at: now, position: None }
    }

    fn observe(&mut self, now: Instant, ticks: u64, position: Option<(Step, u64)>) {
        if ticks >= self.ticks + WORK_TICKS || ticks < self.ticks {
            (self.worked_at, self.ticks) = (now, ticks);
        }
        if position.is_some() && position != self.position {
            (self.worked_at, self.advanced_at, self.position) = (now, now, position);
        }
    }

    fn has_stalled(&self, now: Instant, window: Duration) -> bool {
        now - self.worked_at >= window || now - self.advanced_at >= Duration::from_secs(WORKING_SECONDS_MAX).max(window)
    }
}

/// The published progress. Root reads it here, so the file must be plain and small.
fn position_of(data: &Path) -> Option<(Step, u64)> {
    let progress: Progress = serde_json::from_str(&read_text(&data.join(startup::FILE)).ok()??).ok()?;
    Some(progress.position())
}

/// The process that has the data now. It is not asked for its lock: a server that starts at that moment would not get it.
fn process_on(data: &Path) -> Option<u32> {
    let process: u32 = read_text(&data.join("run/lock")).ok()??.trim().parse().ok()?;
    Path::new("/proc").join(process.to_string()).exists().then_some(process)
}

/// How long a process has worked, in hundredths of a second of a processor: fields 14 and 15 of its `stat`, after the name in brackets.
fn ticks_of(process: u32) -> u64 {
    let stat = std::fs::read_to_string(format!("/proc/{process}/stat")).unwrap_or_default();
    let after_name = stat.rsplit_once(')').map_or("", |(_, rest)| rest);
    after_name.split_whitespace().skip(11).take(2).filter_map(|ticks| ticks.parse::<u64>().ok()).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The second of the first day at which the wait ends, with so many ticks and so much progress each second.
    fn given_up_at(ticks: u64, progress: u64) -> Option<u64> {
        let begun = Instant::now();
        let mut activity = Activity::new(begun);
        (0..86_400).find(|second| {
            let now = begun + Duration::from_secs(*second);
            activity.observe(now, second * ticks, Some((Step::LoadSnapshot, second * progress)));
            activity.has_stalled(now, Duration::from_secs(60))
        })
    }

    #[test]
    fn a_start_times_out_only_without_progress() {
        assert_eq!(given_up_at(WORK_TICKS, 1), None);
        assert_eq!(given_up_at(0, 1), None, "a slow disk");
        assert_eq!(given_up_at(WORK_TICKS, 0), Some(WORKING_SECONDS_MAX), "an endless loop");
        assert_eq!(given_up_at(0, 0), Some(60));
    }
}
