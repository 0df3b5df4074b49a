//! The cases of each help desk, by their last change of state.

use super::order::{self, Candidates};
use super::{Entries, List, is_complete};
use crate::assistants::cases;
use crate::assistants::row::{Case, CaseState};
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::limits::PAGE_CHUNK_ROWS;
use crate::rows;
use crate::sites::Read;
use crate::view::{Direction, View, ViewExt as _};

/// A case that has left its first state.
fn changed_case(view: &dyn View, id: ChannelId) -> Read<Option<Case>> {
    let Some(case) = cases::get(view, id)? else { return Ok(None) };
    let is_reopened = view.row::<rows::Channel>(Key::Channel(id))?.is_some_and(|row| case.since_ms > row.created_ms);
    Ok((case.state() != CaseState::Automatic || is_reopened).then_some(case))
}

pub(super) fn entries(view: &dyn View, id: ChannelId) -> Read<Entries> {
    let entry = |case: Case| (List(Key::DeskCases, case.desk), order::entry(case.since_ms, id.0, 0));
    Ok(changed_case(view, id)?.map(entry).into_iter().collect())
}

/// The cases of a desk that have left their first state, by descending `since_ms` and channel, below such a position.
///
/// # Errors
/// A failing state.
pub fn before(view: &dyn View, desk: u64, position: (u64, u64)) -> Read<impl Iterator<Item = Read<(ChannelId, Case)>>> {
    let candidates: Candidates<'_> = if is_complete(view)? {
        Box::new(List(Key::DeskCases, desk).descending(view, order::ranks(0..=position.0), PAGE_CHUNK_ROWS))
    } else {
        let all = view.scan(Key::Case(ChannelId(0))..=Key::Case(ChannelId(u64::MAX)), Direction::Up, usize::MAX)?;
        order::unordered(all.into_iter().map(|(key, _)| key.rank() as u64))
    };
    Ok(order::newest_first(candidates, move |id| {
        let case =
            changed_case(view, ChannelId(id))?.filter(|case| case.desk == desk && (case.since_ms, id) < position);
        Ok(case.map(|case| (case.since_ms, (ChannelId(id), case))))
    }))
}
