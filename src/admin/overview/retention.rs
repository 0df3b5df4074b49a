//! The alarms of retention, legal holds and erasure.

use holdfast_core::erasure;
use holdfast_core::keys::Key;
use holdfast_core::limits::DAY_MS;
use holdfast_core::retention::clock::{self, ExpiryPause};
use holdfast_core::retention::{self, holds};
use holdfast_core::rows::Backups;
use holdfast_core::sites::{Read, eviction};
use holdfast_core::view::{View, ViewExt};

use super::{Finding, FindingCode};

/// The job runs daily, so work is late after two days.
const LATE_MS: u64 = 2 * DAY_MS;

fn late_erasure(view: &dyn View, now_ms: u64) -> Read<Option<Finding>> {
    let text = "The erasure of a person has not finished in two days. Check the disk space and the server log.";
    let is_late = erasure::unfinished_since(view)?.is_some_and(|at_ms| at_ms + LATE_MS < now_ms);
    Ok(is_late.then(|| Finding::new(FindingCode::ErasureLate, text)))
}

pub(super) fn findings(view: &dyn View, now_ms: u64) -> Read<Vec<Finding>> {
    let mut found = Vec::from_iter(late_erasure(view, now_ms)?);
    let Some(state) = retention::state(view)? else { return Ok(found) };
    let is_late = state.run_ms.max(state.requested_ms) + LATE_MS < now_ms;
    match clock::pause(view, now_ms)?.filter(|pause| *pause != ExpiryPause::CatchingUp || is_late) {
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
        let text = "Preserved evidence stays at this site, which has no backup. Add a backup target.";
        found.push(Finding::new(FindingCode::HoldsWithoutBackup, text));
    }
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
