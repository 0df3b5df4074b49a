//! Which evidence is covered: by the preservation period of its conversation, or by a hold.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::row::{Hold, Preserved};
use super::{clock, holds, policy};
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits::{DAY_MS, RETENTION_NOTICE_DAYS};
use crate::sites::Read;
use crate::view::View;

/// The times by which evidence is covered. The one in the ID is right even if the sender's clock was behind.
const fn times(row: &Preserved) -> [u64; 3] {
    [row.created_ms, row.written_ms, crate::sites::unix_ms(row.message)]
}

/// Whether a person is in a conversation, or has left it under a hold.
fn has_been_member(view: &dyn View, channel: ChannelId, user: UserId) -> Read<bool> {
    Ok(view.get(&Key::Member(channel, user))?.is_some() || view.get(&Key::HeldMember(channel, user))?.is_some())
}

/// The coverage of one conversation.
#[derive(Clone, Debug, PartialEq)]
pub struct Coverage {
    at_ms: u64,
    preserve_ms: u64,
    /// Each hold, and whether it covers the whole conversation.
    holds: Vec<(Arc<Hold>, bool)>,
}

impl Coverage {
    /// What is covered now.
    pub fn of(view: &dyn View, channel: ChannelId, now_ms: u64) -> Read<Self> {
        Self::read(view, channel, clock::trusted_ms(view, now_ms)?, holds::active(view)?)
    }

    /// What was covered at any time in the notice period, and so may not be discarded yet.
    pub fn recent(view: &dyn View, channel: ChannelId, now_ms: u64) -> Read<Self> {
        let since_ms = clock::trusted_ms(view, now_ms)?.saturating_sub(u64::from(RETENTION_NOTICE_DAYS) * DAY_MS);
        let mut recent = Vec::new();
        for (id, hold) in holds::all(view)? {
            if !hold.released || holds::seen_ms(view, id)? > since_ms {
                recent.push((id, hold));
            }
        }
        Self::read(view, channel, since_ms, recent)
    }

    fn read(view: &dyn View, channel: ChannelId, at_ms: u64, all: Vec<(u64, Arc<Hold>)>) -> Read<Self> {
        let mut holds = Vec::new();
        for (_, hold) in all {
            let mut is_whole = hold.channels.binary_search(&channel.0).is_ok();
            for user in hold.users.iter().copied().map(UserId) {
                is_whole = is_whole || has_been_member(view, channel, user)?;
            }
            holds.push((hold, is_whole));
        }
        let preserve_ms = u64::from(policy::of_channel(view, channel, at_ms)?.preserve_days) * DAY_MS;
        Ok(Self { at_ms, preserve_ms, holds })
    }

    /// Whether nothing can be covered.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.preserve_ms == 0 && self.holds.is_empty()
    }

    /// Whether a hold covers it. The message or this version must be in the hold's span.
    #[must_use]
    pub fn is_held(&self, row: &Preserved) -> bool {
        let matches = |(hold, is_whole): &(Arc<Hold>, bool)| {
            (*is_whole || hold.names(row.author)) && times(row).into_iter().any(|at_ms| hold.spans(at_ms))
        };
        self.holds.iter().any(matches)
    }

    /// Whether a hold covers anything of a person here, at any time.
    #[must_use]
    pub fn may_hold(&self, user: UserId) -> bool {
        self.holds.iter().any(|(hold, is_whole)| *is_whole || hold.names(user.0))
    }

    /// The holds and the period that it has beyond an earlier coverage; `None` if they cover nothing here.
    pub(crate) fn added_to(mut self, old: &Self) -> Option<Self> {
        self.holds.retain(|hold| (hold.1 || !hold.0.users.is_empty()) && !old.holds.contains(hold));
        if self.preserve_ms <= old.preserve_ms {
            self.preserve_ms = 0;
        }
        (!self.is_empty()).then_some(self)
    }

    /// The held people through whom it covers the whole conversation.
    pub(crate) fn held_members(&self, view: &dyn View, channel: ChannelId) -> Read<Vec<u64>> {
        let mut found = BTreeSet::new();
        for user in self.holds.iter().filter(|(_, is_whole)| *is_whole).flat_map(|(hold, _)| &hold.users) {
            found.extend(has_been_member(view, channel, UserId(*user))?.then_some(*user));
        }
        Ok(Vec::from_iter(found))
    }

    /// When its preservation period ends; 0 without one.
    #[must_use]
    pub fn preserved_until_ms(&self, row: &Preserved) -> u64 {
        if self.preserve_ms == 0 {
            0
        } else {
            times(row).into_iter().fold(0, u64::max).saturating_add(self.preserve_ms)
        }
    }

    /// Whether it must be kept.
    #[must_use]
    pub fn covers(&self, row: &Preserved) -> bool {
        self.preserved_until_ms(row) > self.at_ms || self.is_held(row)
    }
}
