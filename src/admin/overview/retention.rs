//! The alarms of retention, legal holds and erasure.

use holdfast_core::erasure;
use holdfast_core::keys::Key;
use holdfast_core::limits::DAY_MS;
use holdfast_core::retention::clock::ExpiryPause;
use holdfast_core::retention::{self, holds, policy, removals};
use holdfast_core::rows::Backups;
use holdfast_core::sites::{self, Read, eviction, extension};
use holdfast_core::view::{View, ViewExt};

use super::{Finding, FindingCode};
use crate::AdminState;

/// The job runs daily, so work is late after two days.
const LATE_MS: u64 = 2 * DAY_MS;

fn late_erasure(view: &dyn View, now_ms: u64) -> Read<Option<Finding>> {
    let text = "The erasure of a person has not finished in two days. Check the disk space and the server log.";
    let is_late = erasure::unfinished_since(view)?.is_some_and(|at_ms| at_ms + LATE_MS < now_ms);
    Ok(is_late.then(|| Finding::new(FindingCode::ErasureLate, text)))
}

fn expired_early(view: &dyn View, now_ms: u64) -> Read<Option<Finding>> {
    let channels = Vec::from_iter(removals::early(view, now_ms)?.iter().map(|(id, _)| id.to_string()));
    let text = "Messages have expired before the end of their period here, through another site's policy or a wrong clock. They have left \
                the chat, and are preserved for e-discovery. Check the clocks and `holdfast retention`, then run `holdfast retention acknowledge`.";
    Ok((!channels.is_empty()).then(|| Finding::new(FindingCode::ExpiredEarly, text).about(channels)))
}

fn pending_period(view: &dyn View, now_ms: u64) -> Read<Option<Finding>> {
    let all = policy::all(view)?;
    let first_ms =
        all.iter().flat_map(|(_, row)| &row.schedules).map(|one| one.from_ms).filter(|ms| *ms > now_ms).min();
    Ok(first_ms.and_then(|ms| jiff::Timestamp::from_millisecond(ms.cast_signed()).ok()).map(|at| {
        let text =
            format!("A shorter retention period takes effect on {}. `holdfast retention` shows it.", at.strftime("%F"));
        Finding::new(FindingCode::ShorterPeriodPending, text)
    }))
}

/// A site behind a one-way link publishes nothing, so it cannot be judged.
fn not_replicated(view: &dyn View) -> Read<Option<Finding>> {
    let Some(own) = sites::own(view)? else { return Ok(None) };
    let (peers, mut names) = (own.peers() & !own.branches & !sites::safe::gone(view, &own)?, Vec::new());
    let is_ready = extension::fills::request(view, &own)?.is_some();
    for site in sites::all(view)?.into_iter().filter(|site| peers & sites::bit(site.number) != 0) {
        let profile = sites::profile::of(view, site.number)?;
        names.extend(
            (profile != Default::default() && (profile.extensions.is_none() || !is_ready)).then_some(site.name),
        );
    }
    let text =
        format!("Preserved evidence does not reach {}. Update both sites, and accept the updates.", names.join(", "));
    Ok((!names.is_empty()).then(|| Finding::new(FindingCode::EvidenceNotReplicated, text).about(names)))
}

pub(super) fn findings(app: &AdminState, now_ms: u64) -> Read<Vec<Finding>> {
    let view: &dyn View = app.node.projection();
    let mut found = Vec::from_iter(late_erasure(view, now_ms)?);
    let Some(state) = retention::state(view)? else { return Ok(found) };
    let is_late = state.run_ms.max(state.requested_ms) + LATE_MS < now_ms;
    match holdfast_compliance::retention::pause(app, &app.backups, now_ms)?
        .filter(|pause| *pause != ExpiryPause::CatchingUp || is_late)
    {
        Some(pause) => {
            let code = serde_json::json!(pause);
            found.push(Finding::new(FindingCode::ExpiryPaused, pause.advice()).about(code.as_str()));
        }
        None if is_late => {
            let text = "Expired messages have not been removed for two days. `holdfast jobs` shows the cause.";
            found.push(Finding::new(FindingCode::ExpiryLate, text));
        }
        None => {}
    }
    let has_backups =
        view.row::<Backups>(Key::Backups)?.is_some_and(|row| row.targets.iter().any(|target| target.enabled));
    if !has_backups && (state.preserved > 0 || !holds::active(view)?.is_empty()) {
        let text = "This site has a legal hold or preserved evidence, and no backup. Add a backup target.";
        found.push(Finding::new(FindingCode::HoldsWithoutBackup, text));
    }
    found.extend([expired_early(view, now_ms)?, pending_period(view, now_ms)?].into_iter().flatten());
    found.extend((state.preserved > 0).then(|| not_replicated(view)).transpose()?.flatten());
    let mut late = Vec::new();
    for (scope, row) in eviction::unfinished(view)? {
        late.extend(
            eviction::due_ms(view, &row, now_ms)?.filter(|ms| ms + LATE_MS < now_ms).map(|_| scope.to_string()),
        );
    }
    if !late.is_empty() {
        let text = "This site still stores data outside its zone: no trusted site has confirmed all of it, or it is preserved evidence.";
        found.push(Finding::new(FindingCode::OutsideZoneLate, text).about(late));
    }
    Ok(found)
}
