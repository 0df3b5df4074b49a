//! Whom `@online` meant. Like presence it is not in the log, so these mentions stop waiting when the node stops.

use std::collections::BTreeMap;
use std::sync::Arc;

use holdfast_core::ids::UserId;

use crate::limits::ONLINE_MENTIONS_KEPT_MAX;

/// The members who were connected, for the latest messages with `@online`.
#[derive(Default)]
pub(super) struct OnlineMentions {
    by_message: BTreeMap<u64, Arc<[UserId]>>,
    count: usize,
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

    pub(super) fn of(&self, message: u64) -> Arc<[UserId]> {
        self.by_message.get(&message).cloned().unwrap_or_default()
    }
}
