//! Whom `@online` meant. Like presence it is not in the log, so these mentions stop waiting when the node stops.

use std::collections::BTreeMap;
use std::sync::Arc;

use holdfast_core::ids::{ChannelId, UserId};

use crate::limits::ONLINE_MENTIONS_KEPT_MAX;

/// The members who were connected, for the latest messages with `@online`.
#[derive(Default)]
pub(super) struct OnlineMentions {
    by_message: BTreeMap<u64, Arc<[UserId]>>,
    count: usize,
    /// Messages whose lists still have all users of the other nodes, with the channel to whose members they are to be narrowed.
    pub(super) too_wide: Vec<(u64, ChannelId)>,
}

impl OnlineMentions {
    pub(super) fn note(&mut self, message: u64, mut users: Vec<UserId>) {
        users.sort_unstable();
        users.dedup();
        if users.is_empty() || self.by_message.contains_key(&message) {
            return;
        }
        self.count += users.len();
        self.by_message.insert(message, users.into());
        while self.count > ONLINE_MENTIONS_KEPT_MAX
            && let Some((_, oldest)) = self.by_message.pop_first()
        {
            self.count -= oldest.len();
        }
    }

    /// Replaces a message's list, if it is still kept, by a part of it.
    pub(super) fn narrow(&mut self, message: u64, members: Vec<UserId>) {
        if let Some(all) = self.by_message.remove(&message) {
            self.count -= all.len();
            self.note(message, members);
        }
    }

    pub(super) fn of(&self, message: u64) -> Arc<[UserId]> {
        self.by_message.get(&message).cloned().unwrap_or_default()
    }
}
