//! When a scrub starts automatically.

use holdfast_core::keys::Key;
use holdfast_core::retention;
use holdfast_core::rows::Reference;
use holdfast_core::scrub::Action;
use holdfast_core::scrub::row::Scrub;
use holdfast_core::view::{View, ViewError, ViewExt as _};

use crate::limits::SCRUB_EVERY_MS;

/// With a retention policy one is always needed, because ordinary deletions are not recorded.
fn is_needed(view: &dyn View, covers_ms: u64) -> Result<bool, ViewError> {
    Ok(view.row::<Reference>(Key::LastRemoval)?.is_some_and(|last| last.id >= covers_ms) || has_policy(view)?)
}

fn has_policy(view: &dyn View) -> Result<bool, ViewError> {
    if retention::state(view)?.is_none() {
        return Ok(false);
    }
    for found in retention::scan::by_id::<retention::row::Policy>(view, Key::Policy) {
        if found?.1.schedules.iter().any(|schedule| {
            schedule.at(holdfast_base::clock::now_ms()).is_some_and(|periods| periods.delete_after_days > 0)
        }) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// When the next scrub starts, in Unix milliseconds.
pub(super) fn next_ms(view: &dyn View) -> Result<Option<u64>, ViewError> {
    let Some(last) = view.row::<Scrub>(Key::Scrub)? else { return Ok(None) };
    Ok(is_needed(view, last.covers_ms)?.then_some(last.started_ms + SCRUB_EVERY_MS))
}

/// Whether a time was taken from a clock that was ahead. It then promises nothing.
pub(super) const fn is_ahead(at_ms: u64, now_ms: u64) -> bool {
    at_ms.saturating_sub(now_ms) > crate::limits::CLOCK_CHECK_MS
}

/// What the leader has to log now.
pub(super) fn due(view: &dyn View, now_ms: u64) -> Result<Option<Action>, ViewError> {
    let Some(last) = view.row::<Scrub>(Key::Scrub)? else {
        return Ok(is_needed(view, 0)?.then_some(Action::Schedule(())));
    };
    if is_ahead(last.started_ms, now_ms) {
        return Action::start(view).map(Some);
    }
    next_ms(view)?.filter(|next_ms| now_ms >= *next_ms).map(|_| Action::start(view)).transpose()
}
