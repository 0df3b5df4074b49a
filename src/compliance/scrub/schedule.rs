//! When a scrub starts automatically.

use holdfast_core::keys::Key;
use holdfast_core::rows::Reference;
use holdfast_core::scrub::Action;
use holdfast_core::scrub::row::Scrub;
use holdfast_core::view::{View, ViewError, ViewExt as _};
use holdfast_store::test_limits::scaled;

use crate::limits::SCRUB_EVERY_MS;

/// With a retention policy one is always needed, because ordinary deletions are not recorded.
fn is_needed(view: &dyn View, covers_ms: u64) -> Result<bool, ViewError> {
    Ok(view.row::<Reference>(Key::LastRemoval)?.is_some_and(|last| last.id >= covers_ms) || has_policy(view)?)
}

/// When the next scrub starts, in Unix milliseconds.
pub(super) fn next_ms(view: &dyn View) -> Result<Option<u64>, ViewError> {
    let Some(last) = view.row::<Scrub>(Key::Scrub)? else { return Ok(None) };
    Ok(is_needed(view, last.covers_ms)?.then_some(last.started_ms + scaled(SCRUB_EVERY_MS, 20_000)))
}

/// What the leader has to log now.
pub(super) fn due(view: &dyn View, now_ms: u64) -> Result<Option<Action>, ViewError> {
    if view.row::<Scrub>(Key::Scrub)?.is_none() {
        return Ok(is_needed(view, 0)?.then_some(Action::Schedule(())));
    }
    next_ms(view)?.filter(|next_ms| now_ms >= *next_ms).map(|_| Action::start(view)).transpose()
}
