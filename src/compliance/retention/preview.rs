//! What a change of a policy would remove.

use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::limits::{DAY_MS, RETENTION_NOTICE_DAYS};
use holdfast_core::retention::commands::PolicyChange;
use holdfast_core::retention::{jobs, policy, scan};
use holdfast_core::rows::{Channel, Files};
use holdfast_core::sites::{Read, eviction};
use holdfast_core::view::{Changes, View, ViewExt};
use serde::Serialize;
use utoipa::ToSchema;

/// What would expire at this site when a change takes effect, beyond what expires anyway.
#[derive(Debug, Default, Serialize, ToSchema)]
pub struct PolicyPreview {
    /// Whether it shortens a period, and so needs an approval.
    shorter: bool,
    /// When it would take effect if it were approved now, in Unix milliseconds.
    from_ms: u64,
    /// Messages and replies, without deleted ones.
    messages: u64,
    /// Their files.
    files: u64,
    /// The size of those.
    bytes: u64,
    /// The conversations that they are in.
    conversations: u64,
}

impl PolicyPreview {
    /// Reads all messages of the affected conversations.
    ///
    /// # Errors
    /// A failing state.
    pub fn of(view: &dyn View, change: &PolicyChange, now_ms: u64) -> Read<Self> {
        let shorter = policy::is_shorter(view, change, now_ms)?;
        let from_ms = now_ms + if shorter { u64::from(RETENTION_NOTICE_DAYS) * DAY_MS } else { 0 };
        let (mut preview, mut changed) = (Self { shorter, from_ms, ..Self::default() }, Changes::new(view));
        changed.put(Key::Policy(change.target), policy::immediate(change, now_ms))?;
        if change.target == policy::ZONES && shorter {
            for scope in eviction::outside_zone(view)? {
                preview.count(view, ChannelId(scope), &(0..u64::MAX))?;
            }
        }
        for found in scan::by_id::<Channel>(view, |id| Key::Channel(ChannelId(id))) {
            let channel = ChannelId(found?.0);
            // A removed override inherits pending changes too.
            let at_ms = if change.periods.is_none() { from_ms } else { now_ms };
            let old = policy::of_channel(view, channel, at_ms)?.cutoff_ms(from_ms);
            let new = policy::of_channel(&changed, channel, at_ms)?.cutoff_ms(from_ms);
            if new > old {
                preview.count(view, channel, &(old..new))?;
            }
        }
        Ok(preview)
    }

    fn count(&mut self, view: &dyn View, channel: ChannelId, times: &std::ops::Range<u64>) -> Read<()> {
        let before = self.messages;
        scan::messages(view, channel, |(stream, seq), row| {
            if row.deleted_ms == 0 && times.contains(&jobs::sent_ms(row, self.from_ms)) {
                self.messages += 1;
                for file in view.row::<Files>(Key::Files(stream, seq))?.iter().flat_map(|row| &row.files) {
                    (self.files, self.bytes) = (self.files + 1, self.bytes + file.bytes);
                }
            }
            Read::Ok(())
        })?;
        self.conversations += u64::from(self.messages > before);
        Ok(())
    }
}
