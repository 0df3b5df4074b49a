//! Which unread messages are nothing to read, and which call one.

use holdfast_core::chat::calls;
use holdfast_core::event::ChannelEntry;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{Direction, View, ViewError, ViewExt};

use crate::limits;

/// Finds the unread messages that a user need not read, within the rows that one request may scan.
pub(crate) struct UnreadScan {
    user: UserId,
    rows_left: u64,
}

impl UnreadScan {
    pub(crate) const fn new(user: UserId) -> Self {
        Self { user, rows_left: limits::UNREAD_LOOK_ROWS_ALL }
    }

    /// The deleted messages after `read_seq`, and the user's own. Where a great many are unread it finds none: nobody counts them.
    pub(crate) fn find(
        &mut self,
        view: &(impl View + ?Sized),
        id: ChannelId,
        read_seq: u64,
        last_seq: u64,
    ) -> Result<(Vec<u64>, Vec<u64>), ViewError> {
        let (mut deleted, mut own) = (Vec::new(), Vec::new());
        let count = last_seq.saturating_sub(read_seq);
        if !(1..=limits::UNREAD_LOOK_ROWS.min(self.rows_left)).contains(&count) {
            return Ok((deleted, own));
        }
        self.rows_left -= count;
        let range = Key::Message(id, read_seq + 1)..=Key::Message(id, last_seq);
        for (key, row) in view.rows::<rows::Message>(range, Direction::Up, usize::MAX)? {
            match key {
                Key::Message(_, seq) if row.deleted_ms > 0 => deleted.push(seq),
                Key::Message(_, seq) if row.sender == self.user.0 => own.push(seq),
                _ => {}
            }
        }
        Ok((deleted, own))
    }
}

/// Notes the deleted and the own ones among the unread messages of these conversations, the latest conversations first.
pub(crate) fn skipped(
    view: &(impl View + ?Sized),
    user: UserId,
    entries: &mut [ChannelEntry],
) -> Result<(), ViewError> {
    let mut latest_first: Vec<_> = entries.iter_mut().collect();
    latest_first.sort_by_key(|entry| std::cmp::Reverse(entry.channel.last_ms));
    let mut scan = UnreadScan::new(user);
    for entry in latest_first {
        let Some(member) = &entry.member else { continue };
        (entry.deleted_seqs, entry.own_seqs) =
            scan.find(view, entry.channel.id, member.read_seq, entry.channel.last_seq)?;
    }
    Ok(())
}

/// Notes which of the unread messages call somebody by name, or everybody.
pub(crate) fn mentions(
    view: &(impl View + ?Sized),
    user: UserId,
    entries: &mut [ChannelEntry],
) -> Result<(), ViewError> {
    for entry in entries {
        let Some(member) = &entry.member else { continue };
        let unread = (member.read_seq + 1, entry.channel.last_seq);
        entry.mention_seqs = calls::between(view, (entry.channel.id, user), unread)?;
    }
    Ok(())
}
