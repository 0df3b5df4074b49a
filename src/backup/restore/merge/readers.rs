//! Who can read a private conversation on the server, but not in the source.

use holdfast_core::access::is_open;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::retention::scan;
use holdfast_core::rows::{Channel, Member, Message, Reference};
use holdfast_core::view::View;

use super::Result;

/// Members on the server who are none in the source.
#[derive(Default)]
pub(super) struct Others {
    pub(super) all: u64,
    /// Those who had joined before the source's last message or edit, so they have left in the source.
    pub(super) former: u64,
}

pub(super) fn others(
    (source, lost): (&dyn View, &Channel),
    (live, target): (&dyn View, Option<ChannelId>),
) -> Result<Others> {
    let Some(target) = target.filter(|_| !is_open(lost.kind())) else { return Ok(Others::default()) };
    let (id, mut joined) = (ChannelId(lost.id), Vec::new());
    for found in scan::by_id::<Member>(live, |user| Key::Member(target, UserId(user))) {
        let (user, member) = found?;
        joined.extend(source.get(&Key::Member(id, UserId(user)))?.is_none().then_some(member.joined_ms));
    }
    let last_ms = if joined.is_empty() { 0 } else { last_written_ms(source, id)? };
    let former = joined.iter().filter(|joined_ms| **joined_ms <= last_ms).count();
    Ok(Others { all: joined.len() as u64, former: former as u64 })
}

/// When a text was last written in a conversation or its threads.
fn last_written_ms(view: &dyn View, channel: ChannelId) -> Result<u64> {
    let (mut streams, mut last_ms) = (vec![channel], 0);
    for found in scan::by_id::<Reference>(view, |seq| Key::ThreadAt(channel, seq)) {
        streams.push(ChannelId(found?.1.id));
    }
    for stream in streams {
        for found in scan::by_id::<Message>(view, |seq| Key::Message(stream, seq)) {
            let (_, row) = found?;
            last_ms = last_ms.max(row.created_ms).max(row.edited_ms);
        }
    }
    Ok(last_ms)
}
