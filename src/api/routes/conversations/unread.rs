//! Which unread messages are nothing to read, and which call one.

use holdfast_core::chat::calls;
use holdfast_core::event::ChannelEntry;
use holdfast_core::ids::UserId;
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{Direction, View, ViewError, ViewExt};

use crate::limits;

/// Notes the deleted ones among the unread messages of these conversations, the latest conversations first. Where a great many
/// are unread, none is noted: nobody counts them.
pub(crate) fn deleted(view: &(impl View + ?Sized), entries: &mut [ChannelEntry]) -> Result<(), ViewError> {
    let unread = |entry: &ChannelEntry| {
        let read = entry.member.as_ref().map_or(entry.channel.last_seq, |member| member.read_seq);
        (read + 1, entry.channel.last_seq.saturating_sub(read))
    };
    let few = |entry: &&mut ChannelEntry| (1..=limits::UNREAD_LOOK_ROWS).contains(&unread(entry).1);
    let mut few: Vec<_> = entries.iter_mut().filter(few).collect();
    few.sort_by_key(|entry| std::cmp::Reverse(entry.channel.last_ms));
    let mut looked = 0;
    for entry in few {
        let (first, count) = unread(entry);
        looked += count;
        if looked > limits::UNREAD_LOOK_ROWS_ALL {
            break;
        }
        let id = entry.channel.id;
        let range = Key::Message(id, first)..=Key::Message(id, entry.channel.last_seq);
        let messages = view.rows::<rows::Message>(range, Direction::Up, usize::MAX)?;
        let gone = messages.iter().filter(|(_, row)| row.deleted_ms > 0);
        entry.deleted_seqs =
            gone.filter_map(|(key, _)| if let Key::Message(_, seq) = key { Some(*seq) } else { None }).collect();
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
