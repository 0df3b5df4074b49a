//! What the backups do by themselves and when it comes next, for whoever looks at the work of a node.

use holdfast_base::clock::now_ms;
use holdfast_core::view::ViewError;

use super::BackupService;
use super::due::Plan;

/// What comes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ComingKind {
    /// Backups by a schedule.
    Schedule,
    /// Backups whenever something has changed.
    Continuous,
    /// Drills.
    Drill,
}

/// Something that the backups do by themselves.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Coming {
    /// What.
    pub kind: ComingKind,
    /// The schedule's name; empty for what has none.
    pub name: String,
    /// When it comes next, in Unix milliseconds; `None`: nobody knows, or not on this node.
    pub next_ms: Option<u64>,
    /// Why it does not come on this node now, as a code and for people; `None`: it does.
    pub hindrance: Option<(&'static str, &'static str)>,
}

impl BackupService {
    /// What comes by itself; nothing without a target that is enabled.
    ///
    /// # Errors
    /// [`ViewError`].
    pub fn coming(&self) -> Result<Vec<Coming>, ViewError> {
        let (settings, organisation) = (self.settings()?, self.organisation()?);
        if !settings.targets.iter().any(|target| target.enabled) {
            return Ok(Vec::new());
        }
        let (now, duty) = (now_ms(), *self.0.duty.lock());
        let (plan, _) = Plan::new(&settings, &organisation.time_zone);
        let hindrance = match (duty.is_here(), plan.is_paused(now)) {
            (true, false) => None,
            (_, true) => Some(("paused", "backups are paused")),
            (false, false) => Some((duty.code(), duty.reason())),
        };
        Ok(of(&plan, hindrance, now))
    }
}

fn of(plan: &Plan, hindrance: Option<(&'static str, &'static str)>, now: u64) -> Vec<Coming> {
    let coming = |kind, name, next_ms: Option<u64>| {
        let next_ms = next_ms.filter(|_| hindrance.is_none());
        Coming { kind, name, next_ms, hindrance }
    };
    let mut all: Vec<Coming> =
        plan.next_of_each(now).map(|(name, next)| coming(ComingKind::Schedule, name, next)).collect();
    if plan.is_continuous() {
        all.push(coming(ComingKind::Continuous, String::new(), None));
    }
    if let Some(next) = plan.next_drill(now) {
        all.push(coming(ComingKind::Drill, String::new(), Some(next)));
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;
    use holdfast_core::rows::{BackupSchedule, Backups};

    #[test]
    fn each_schedule_comes_with_its_next_time_unless_something_hinders_it() {
        let schedule = |name: &str, calendar: &str| BackupSchedule {
            name: name.to_owned(),
            calendar: calendar.to_owned(),
            enabled: true,
            ..BackupSchedule::default()
        };
        let schedules = vec![schedule("hours", "hourly"), schedule("nights", "daily 02:00")];
        let settings =
            Backups { schedules, drill: "weekly sun 04:00".to_owned(), continuous: true, ..Backups::default() };
        let (plan, _) = Plan::new(&settings, "UTC");
        // 2026-11-21T00:00:00Z, a Saturday.
        let (day, hour) = (1_795_219_200_000, 3_600_000);
        let next: Vec<_> = of(&plan, None, day).into_iter().map(|it| (it.kind, it.name, it.next_ms)).collect();
        let expected = [
            (ComingKind::Schedule, "hours".to_owned(), Some(day + hour)),
            (ComingKind::Schedule, "nights".to_owned(), Some(day + 2 * hour)),
            (ComingKind::Continuous, String::new(), None),
            (ComingKind::Drill, String::new(), Some(day + 28 * hour)),
        ];
        assert_eq!(next, expected);
        assert!(
            of(&plan, Some(("paused", "paused")), day).iter().all(|it| it.next_ms.is_none() && it.hindrance.is_some())
        );
    }
}
