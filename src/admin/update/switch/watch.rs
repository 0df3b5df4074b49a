//! Waiting until a version is ready. A server that answers and says that it is this version has its state up to date and its doors open.
//! One that is at work gets patience, since it may read a large log; one whose processes end again and again, or that does nothing,
//! gets none.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::{Duration, Instant};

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
        let (mut worked_at, mut ticks) = (begun, 0);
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
                let now = ticks_of(process);
                if now >= ticks + WORK_TICKS || now < ticks {
                    (worked_at, ticks) = (Instant::now(), now);
                }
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
            let is_idle = worked_at.elapsed() >= self.settings.window;
            if is_idle || waited >= Duration::from_secs(WORKING_SECONDS_MAX).max(self.settings.window) {
                return Err(format!("it did not answer within {} s", waited.as_secs()));
            }
            (self.hands.pause)(LOOK);
        }
    }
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
