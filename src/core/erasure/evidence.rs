//! Keeps an erased person identifiable for as long as evidence may refer to them.

use std::sync::Arc;

use super::progress_of;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::retention::coverage::Coverage;
use crate::retention::row::Preserved;
use crate::retention::{floor, scan};
use crate::rows::User;
use crate::sites::Read;
use crate::view::{View, ViewExt as _};

/// Why evidence about a person is kept.
#[derive(Clone, Copy, Debug, Default)]
pub struct Retained {
    /// A hold names the person or covers one of their conversations, or did within the notice period.
    pub is_held: bool,
    /// The latest end of a preservation period that still applies.
    pub until_ms: Option<u64>,
    /// Another site has expired messages of the person within this site's period. Only checked if nothing else keeps evidence.
    pub is_early: bool,
}

impl Retained {
    /// Whether anything keeps evidence.
    #[must_use]
    pub const fn is_any(self) -> bool {
        self.is_held || self.until_ms.is_some() || self.is_early
    }
}

/// What keeps evidence about an erased person in these conversations.
pub fn retained(view: &dyn View, user: UserId, channels: &[u64], now_ms: u64) -> Read<Retained> {
    // A hold on the person applies even if they are in no conversation.
    let is_held = Coverage::recent(view, ChannelId(0), now_ms)?.may_hold(user);
    let newest = Preserved { written_ms: super::of(view, user)?.unwrap_or_default().at_ms, ..Preserved::default() };
    let mut retained = Retained { is_held, ..Retained::default() };
    for channel in channels {
        let channel = floor::channel_of(view, ChannelId(*channel))?;
        let coverage = Coverage::recent(view, channel, now_ms)?;
        retained.is_held |= coverage.may_hold(user);
        let until_ms = Some(coverage.preserved_until_ms(&newest)).filter(|ms| *ms > 0 && coverage.covers(&newest));
        retained.until_ms = retained.until_ms.max(until_ms);
        retained.is_early |= !retained.is_any() && has_early(view, channel, user, &coverage)?;
    }
    Ok(retained)
}

fn has_early(view: &dyn View, channel: ChannelId, user: UserId, coverage: &Coverage) -> Read<bool> {
    for found in scan::by_id::<Preserved>(view, |slot| Key::Preserved(channel, slot)) {
        let row = found?.1;
        if row.is_early && row.author == user.0 && coverage.covers(&row) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// An account as e-discovery shows it: with its former names, if they are kept.
pub fn identified(view: &dyn View, user: UserId) -> Read<Option<Arc<User>>> {
    let mut row = view.row::<User>(Key::User(user))?;
    if let Some(row) = row.as_mut().filter(|row| super::has_erased_name(row))
        && let Some(identity) = progress_of(view, user)?.identity
    {
        let row = Arc::make_mut(row);
        (row.username, row.display_name) = (identity.username, identity.display_name);
    }
    Ok(row)
}
