//! What an operator must be told of the backups. Pure. Must never stay silent about a target that has no fresh backup,
//! whatever the reason.

use std::sync::Arc;

use holdfast_core::rows::Backups;
use serde::Serialize;
use utoipa::ToSchema;

use super::look::{Look, SeenLoss};
use crate::limits::{BACKUP_KEY_UNTESTED_HOURS, BACKUP_SMALL_PERCENT, BACKUP_UNREACHABLE_SECONDS};
use crate::repository::survey::LossKind;
use crate::schedule::ScheduleError;

/// One thing that is wrong.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, ToSchema)]
pub struct Alarm {
    /// Stable, for programs.
    pub code: &'static str,
    /// The target; null: all of it.
    pub target: Option<String>,
    /// What is wrong, in a sentence.
    pub text: String,
    /// What to do, in a sentence.
    pub action: &'static str,
}

/// What decides.
pub(super) struct Facts<'a> {
    /// The settings.
    pub settings: &'a Backups,
    /// What of its calendars, or of the time zone, cannot be followed.
    pub unreadable: &'a [ScheduleError],
    /// What was last seen of each target; absent: it was not looked at yet.
    pub looks: &'a [(String, Arc<Look>)],
    /// Targets on which the last backup failed, with what was said.
    pub failing: &'a [(String, String)],
    /// The last record of the state: a backup up to it is not too old, however old it is.
    pub applied_index: u64,
    /// Since when this node runs, or since when the settings are known, in Unix milliseconds.
    pub since_ms: u64,
    /// The log had to be trimmed before the backups had it.
    pub trimmed_ahead: bool,
    /// Whether this node has a key for drills, and whether it can be read.
    pub drill_key: Option<Result<(), String>>,
}

const HOUR_MS: u64 = 3_600_000;

/// All alarms, those of the whole first.
#[must_use]
pub(super) fn alarms(facts: &Facts<'_>, now_ms: u64) -> Vec<Alarm> {
    let settings = facts.settings;
    let mut found = Vec::new();
    if settings.encrypted && settings.recipients.is_empty() {
        found.push(Alarm {
            code: "backup_key_missing",
            target: None,
            text: "backups must be encrypted, but there is no public key: none is made".to_owned(),
            action: "make a key with `holdfast backup keygen` and enter its public part in the settings",
        });
    }
    found.extend(facts.unreadable.first().map(|error| Alarm {
        code: "backup_schedule_unreadable",
        target: None,
        text: format!("a schedule of the backups is not followed: {error}"),
        action: "correct the time zone of the organisation or the calendar (`holdfast backup set`)",
    }));
    found.extend(drill_key(facts));
    if facts.trimmed_ahead {
        found.push(Alarm {
            code: "log_trimmed",
            target: None,
            text: "the disk was nearly full: the log was trimmed although a backup target does not have all of it"
                .to_owned(),
            action: "free space on the data disk and mend the target; its next backup is a full one",
        });
    }
    for target in settings.targets.iter().filter(|target| target.enabled) {
        let Some((_, look)) = facts.looks.iter().find(|(name, _)| *name == target.name) else { continue };
        found.extend(look.losses.iter().map(|loss| last_copy(&target.name, loss)));
        found.extend(vanished(&target.name, look));
        if let Some(error) = look.error.as_ref().filter(|error| error.code == "repository_foreign") {
            let (text, action) = (format!("{}: {}", target.name, error.text), "no backup is made there until then");
            found.push(Alarm { code: "repository_foreign", target: Some(target.name.clone()), text, action });
            continue;
        }
        found.extend(unreachable(&target.name, look, now_ms));
        found.extend(failed_drill(&target.name, look));
        found.extend(failing(facts, (&target.name, look)));
        found.extend(too_old(facts, (&target.name, look), now_ms));
        found.extend(small(&target.name, look));
        found.extend(drill(facts, (&target.name, look), now_ms));
    }
    let is_enabled = |name: &String| settings.targets.iter().any(|target| target.enabled && target.name == *name);
    let looks = Vec::from_iter(facts.looks.iter().filter(|(name, _)| is_enabled(name)).map(|(_, look)| &**look));
    found.extend(holds_lost(&looks));
    found.extend(untested_key(settings, &looks, now_ms));
    found.extend(looks.iter().any(|look| look.unconfirmed.is_some() && look.has_history).then(|| Alarm {
        code: "restore_unconfirmed",
        target: None,
        text: "this server was restored, and no admin has said that it replaces the original. It backs up into a history of its own, prunes \
               no older backup, and a restore prefers the original's backups if that goes on"
            .to_owned(),
        action: "if the original is gone for good, run `holdfast backup confirm-replacement`; otherwise stop this server",
    }));
    found
}

/// Records that only the backups have.
fn last_copy(
    target: &str,
    SeenLoss { history, backup, records, holds, kind, is_old, is_encrypted, .. }: &SeenLoss,
) -> Alarm {
    let (code, what) = match kind {
        LossKind::Lost => ("backup_last_copy", format!("has {records} records that this server lacks")),
        LossKind::Unproven => {
            ("backup_other_history", format!("may have up to {records} records that this server lacks"))
        }
        LossKind::RestoredCopy => (
            "backup_other_history",
            format!("has {records} records of another server, which was restored from these backups"),
        ),
    };
    let key = if *is_encrypted { " --key KEY_FILE" } else { "" };
    let holds = match holds {
        0 => String::new(),
        count => {
            format!(" This server also lacks {count} legal holds, whose evidence may be only there: place them again.")
        }
    };
    Alarm {
        code,
        target: Some(target.to_owned()),
        text: format!(
            "backup {backup} on {target} {what}, so history {history} is pinned.{holds} To see its messages and bring them back: `holdfast merge \
             --target {target} --backup {backup}{key} --dry-run`. This alarm stays after a merge. Then, or if nothing is needed, let \
             retention remove the backup: `holdfast backup accept-loss {target} --history \
             {history} --records {records}`"
        ),
        action: match kind {
            LossKind::Unproven if *is_old => {
                "backups of version 0.3 do not show a rollback. If this server was never rolled back to a machine snapshot, it lacks \
                 nothing: run the accept-loss command"
            }
            _ => "if a second server writes to this target, stop it first",
        },
    }
}

/// Legal holds that a rollback has undone, unless the alarm of a last copy counts them.
fn holds_lost(looks: &[&Look]) -> Option<Alarm> {
    let counted = |look: &&Look| look.losses.iter().map(|loss| loss.holds).max().unwrap_or(0);
    let lost = looks.iter().map(|look| look.holds_lost).max()?;
    (lost > looks.iter().map(counted).max()?).then(|| Alarm {
        code: "hold_lost",
        target: None,
        text: format!("{lost} legal holds that were placed earlier are missing on this server, as after a rollback"),
        action: "place them again with `holdfast hold place`: until then, deleted and expired messages are not preserved",
    })
}

fn vanished(target: &str, look: &Look) -> Option<Alarm> {
    let (newest, count) = (look.vanished.last()?, look.vanished.len());
    Some(Alarm {
        code: "backups_vanished",
        target: Some(target.to_owned()),
        text: format!(
            "{count} backups that should be kept are no longer on {target}, or are damaged there; the newest is {newest}. If that is intended, as with a new disk: \
             `holdfast backup accept-loss {target} --vanished {count}`"
        ),
        action: "otherwise find out what removed or renamed them, and put them back",
    })
}

fn failed_drill(target: &str, look: &Look) -> Option<Alarm> {
    let failed = look.drills.failed.as_ref()?;
    let why = failed.failure.as_ref().map_or("", |failure| &failure.text);
    Some(Alarm {
        code: "drill_failed",
        target: Some(target.to_owned()),
        text: format!("backup {} on {target} failed its drill: {why}", failed.backup),
        action: "run `holdfast backup now`, then `holdfast backup drill`: only a passed drill ends this alarm",
    })
}

/// Encrypted backups whose private key no drill has used. It may be lost, or be the wrong one.
fn untested_key(settings: &Backups, looks: &[&Look], now_ms: u64) -> Option<Alarm> {
    let keys = || looks.iter().filter_map(|look| look.keys);
    let since_ms = keys().map(|(since_ms, _)| since_ms).min()?;
    let is_due =
        settings.alarm_drill_days > 0 && now_ms.saturating_sub(since_ms) >= BACKUP_KEY_UNTESTED_HOURS * HOUR_MS;
    (is_due && !keys().any(|(_, is_proven)| is_proven)).then(|| Alarm {
        code: "backup_key_untested",
        target: None,
        text: "no drill has shown that the private key opens the encrypted backups".to_owned(),
        action: "run `holdfast backup drill --key FILE`, or test the key on the Backups page",
    })
}

fn drill_key(facts: &Facts<'_>) -> Option<Alarm> {
    let wanted = !facts.settings.drill.is_empty() && !facts.settings.recipients.is_empty();
    let text = match &facts.drill_key {
        _ if !wanted => return None,
        Some(Ok(())) => return None,
        Some(Err(why)) => format!("the drill key cannot be used: {why}"),
        None => "drills are scheduled, but this node has no drill key: encrypted backups cannot be tried".to_owned(),
    };
    let action = "put the private key into a file of mode 0600 and name it in [backup] drill_key of the configuration";
    Some(Alarm { code: "drill_key_missing", target: None, text, action })
}

/// A backup that fails, or a newest one that is damaged: the next one may be as bad.
fn failing(facts: &Facts<'_>, (target, look): (&str, &Look)) -> Option<Alarm> {
    if let Some(damaged) = &look.damaged {
        return Some(Alarm {
            code: "backup_damaged",
            target: Some(target.to_owned()),
            text: format!("the newest backup on {target} is damaged: {damaged}"),
            action: "make another one with `holdfast backup now`, and look at the disk with `holdfast backup verify`",
        });
    }
    let (_, why) = facts.failing.iter().find(|(name, _)| name == target && look.error.is_none())?;
    Some(Alarm {
        code: "backup_failing",
        target: Some(target.to_owned()),
        text: format!("the last backup to {target} failed: {why}"),
        action: "put right what it names, then `holdfast backup now`",
    })
}

/// Damage that a verification or a drill found.
pub(super) fn damaged(target: &str, found: &str) -> Alarm {
    Alarm {
        code: "backup_damaged",
        target: Some(target.to_owned()),
        text: format!("a backup on {target} is damaged: {found}"),
        action: "`holdfast backup now` stores the damaged parts again; an append-only target needs a new folder or bucket",
    }
}

/// A newest backup that cannot restore all files.
pub(super) fn files_missing(target: &str, notes: &crate::job::Notes) -> Option<Alarm> {
    (notes.files_missing > 0).then(|| Alarm {
        code: "backup_files_missing",
        target: Some(target.to_owned()),
        text: format!(
            "the newest backup on {target} lacks {} files: {}",
            notes.files_missing,
            notes.missing_names.join(", ")
        ),
        action: "see `holdfast files list`, bring the files back or remove them, then `holdfast backup now`",
    })
}

fn unreachable(target: &str, look: &Look, now_ms: u64) -> Option<Alarm> {
    let (since, error) = (look.failing_since_ms?, look.error.as_ref()?);
    // A disk that is not there does not come back by itself.
    let is_gone = error.code == "target_not_there";
    (is_gone || now_ms.saturating_sub(since) >= BACKUP_UNREACHABLE_SECONDS * 1_000).then(|| Alarm {
        code: "target_unreachable",
        target: Some(target.to_owned()),
        text: match is_gone {
            true => format!("target {target}: {}", error.text),
            false => format!("target {target} has not answered for {}: {}", age(since, now_ms), error.text),
        },
        action: "mount the disk or mend the network, then `holdfast backup target test`",
    })
}

fn too_old(facts: &Facts<'_>, (target, look): (&str, &Look), now_ms: u64) -> Option<Alarm> {
    let hours = u64::from(facts.settings.alarm_backup_hours);
    if hours == 0 {
        return None;
    }
    let newest = look.newest(now_ms);
    if newest.is_some_and(|newest| newest.index >= facts.applied_index) && look.error.is_none() {
        return None; // nothing has changed since
    }
    let at = newest.map_or(facts.since_ms, |newest| newest.finished_ms);
    let text = match newest {
        Some(_) => format!("the newest backup on {target} is {} old", age(at, now_ms)),
        None => format!("there is no backup on {target}"),
    };
    // The first backup is made at once: a target that has none after an hour will not have one tomorrow either.
    let hours = if newest.is_some() { hours } else { 1 };
    (now_ms.saturating_sub(at) >= hours * HOUR_MS).then(|| Alarm {
        code: "backup_too_old",
        target: Some(target.to_owned()),
        text,
        action: "see the failed jobs with `holdfast backup status`, then `holdfast backup now`",
    })
}

/// A snapshot that shrank to less than half is rather a mistake than a tidy house.
fn small(target: &str, look: &Look) -> Option<Alarm> {
    let mut fulls = look.backups.iter().rev().filter(|backup| backup.snapshot_bytes > 0);
    let (newest, before) = (fulls.next()?, fulls.next()?);
    (newest.snapshot_bytes < before.snapshot_bytes / 100 * BACKUP_SMALL_PERCENT).then(|| Alarm {
        code: "backup_small",
        target: Some(target.to_owned()),
        text: format!(
            "the full backup {} on {target} has a state of {} bytes, the one before had {}",
            newest.name, newest.snapshot_bytes, before.snapshot_bytes
        ),
        action: "look whether messages are missing; if so, pin the backup before with `holdfast backup pin`",
    })
}

fn drill(facts: &Facts<'_>, (target, look): (&str, &Look), now_ms: u64) -> Option<Alarm> {
    let days = u64::from(facts.settings.alarm_drill_days);
    if days == 0 || facts.settings.drill.is_empty() {
        return None;
    }
    let first = look.backups.first().map_or(now_ms, |first| first.finished_ms);
    let at = if look.drills.good_ms > 0 { look.drills.good_ms } else { first };
    let text = match look.drills.good_ms {
        0 => format!("no drill of a backup on {target} has ever succeeded"),
        at => format!("the last good drill of a backup on {target} was {} ago", age(at, now_ms)),
    };
    (now_ms.saturating_sub(at) >= days * 24 * HOUR_MS).then(|| Alarm {
        code: "drill_too_old",
        target: Some(target.to_owned()),
        text,
        action: "run `holdfast backup drill` and read its report",
    })
}

fn age(at_ms: u64, now_ms: u64) -> String {
    let minutes = now_ms.saturating_sub(at_ms) / 60_000;
    match minutes {
        0..=119 => format!("{minutes} minutes"),
        120..=2_879 => format!("{} hours", minutes / 60),
        _ => format!("{} days", minutes / 1_440),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::service::due::Plan;
    use crate::service::look::{DrillResults, Failure, Seen};
    use holdfast_core::rows::{BackupSchedule, BackupTarget};

    const NOW: u64 = 1_795_219_200_000;

    fn settings() -> Backups {
        let target = BackupTarget { name: "disk".to_owned(), enabled: true, ..BackupTarget::default() };
        Backups {
            targets: vec![target],
            drill: "monthly".to_owned(),
            alarm_backup_hours: 26,
            alarm_drill_days: 35,
            ..Backups::default()
        }
    }

    fn seen(hours_ago: u64, snapshot_bytes: u64) -> Seen {
        let at = NOW - hours_ago * HOUR_MS;
        Seen { name: format!("b{hours_ago}"), index: 10, finished_ms: at, snapshot_bytes, ..Seen::default() }
    }

    fn drilled(good_ms: u64) -> DrillResults {
        DrillResults { good_ms, ..DrillResults::default() }
    }

    #[test]
    fn a_key_that_no_drill_has_used_is_told_after_a_day_also_without_a_schedule() {
        let settings = Backups { drill: String::new(), ..settings() };
        let look = |hours: u64, is_proven| Look {
            backups: vec![seen(1, 100)],
            keys: Some((NOW - hours * HOUR_MS, is_proven)),
            ..Look::default()
        };
        assert_eq!(codes(&settings, look(24, false), None), ["backup_key_untested"]);
        assert_eq!([codes(&settings, look(23, false), None), codes(&settings, look(2_400, true), None)], [[""; 0]; 2]);
    }

    fn codes(settings: &Backups, look: Look, drill_key: Option<Result<(), String>>) -> Vec<&'static str> {
        let looks = [("disk".to_owned(), Arc::new(look))];
        let facts = Facts {
            settings,
            unreadable: &[],
            looks: &looks,
            failing: &[],
            applied_index: 11,
            since_ms: NOW - HOUR_MS / 2,
            trimmed_ahead: false,
            drill_key,
        };
        alarms(&facts, NOW).into_iter().map(|alarm| alarm.code).collect()
    }

    #[test]
    fn nothing_is_wrong_with_fresh_backups() {
        let look =
            Look { backups: vec![seen(30, 100), seen(1, 90)], drills: drilled(NOW - HOUR_MS), ..Look::default() };
        assert_eq!(codes(&settings(), look, None), [""; 0]);
        assert_eq!(codes(&settings(), Look::default(), None), [""; 0], "half an hour after the start");
    }

    #[test]
    fn a_schedule_that_nobody_can_follow_is_told() {
        for (calendar, zone) in [("daily 02:00", "Asia/Beijing"), ("0 2 30 2 *", "UTC"), ("now and then", "UTC")] {
            let schedule = BackupSchedule { calendar: calendar.to_owned(), enabled: true, ..BackupSchedule::default() };
            let settings = Backups { schedules: vec![schedule], ..Backups::default() };
            let (_, unreadable) = Plan::new(&settings, zone);
            let facts = Facts {
                settings: &settings,
                unreadable: &unreadable,
                looks: &[],
                failing: &[],
                applied_index: 1,
                since_ms: NOW,
                trimmed_ahead: false,
                drill_key: None,
            };
            let found = alarms(&facts, NOW);
            assert_eq!(
                found.iter().map(|alarm| alarm.code).collect::<Vec<_>>(),
                ["backup_schedule_unreadable"],
                "{calendar}"
            );
        }
    }

    #[test]
    fn a_backup_from_when_the_clock_was_ahead_is_not_the_newest() {
        let ahead =
            Seen { started_ms: NOW + 365 * 24 * HOUR_MS, finished_ms: NOW + 365 * 24 * HOUR_MS, ..seen(0, 100) };
        let old = Seen { started_ms: NOW - 30 * HOUR_MS, ..seen(30, 100) };
        let look = Look { backups: vec![old, ahead], drills: drilled(NOW), ..Look::default() };
        assert_eq!(look.newest_ms(NOW).1, NOW - 30 * HOUR_MS);
        assert_eq!(codes(&settings(), look, None), ["backup_too_old"]);
    }

    #[test]
    fn each_thing_that_is_wrong_is_told() {
        let fresh = Look { backups: vec![seen(1, 100)], drills: drilled(NOW), ..Look::default() };
        let old = Look { backups: vec![seen(27, 100)], ..fresh.clone() };
        assert_eq!(codes(&settings(), old.clone(), None), ["backup_too_old"]);
        let unchanged = Look { backups: vec![Seen { index: 11, ..seen(900, 100) }], ..fresh.clone() };
        assert_eq!(codes(&settings(), unchanged, None), [""; 0], "nothing has changed since");
        let small = Look { backups: vec![seen(3, 1_000), seen(2, 0), seen(1, 499)], ..fresh.clone() };
        assert_eq!(codes(&settings(), small, None), ["backup_small"]);
        let error = Failure { code: "target_not_there", text: "is it mounted?".to_owned() };
        let away = Look { failing_since_ms: Some(NOW - HOUR_MS), error: Some(error), ..fresh.clone() };
        assert_eq!(codes(&settings(), away, None), ["target_unreachable"]);
        let undrilled = Look { backups: vec![seen(36 * 24, 100), seen(1, 100)], drills: drilled(0), ..fresh.clone() };
        assert_eq!(codes(&settings(), undrilled, None), ["drill_too_old"]);
        let keyless = Backups { encrypted: true, ..settings() };
        assert_eq!(codes(&keyless, fresh.clone(), None), ["backup_key_missing"]);
        let sealed = Backups { recipients: vec!["age1".to_owned()], ..settings() };
        assert_eq!(codes(&sealed, fresh.clone(), None), ["drill_key_missing"]);
        assert_eq!(codes(&sealed, fresh.clone(), Some(Err("no such file".to_owned()))), ["drill_key_missing"]);
        assert_eq!(codes(&sealed, fresh, Some(Ok(()))), [""; 0]);
    }
}
