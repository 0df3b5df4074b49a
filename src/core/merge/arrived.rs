//! The client ids of what was sent since the fork, so that a message which its sender's client has sent again is not
//! doubled, and so that what the tail's side did to one of its messages finds it here. A cache of the messages themselves: deriving it again gives the same, so it may be dropped at any time.

use std::collections::HashMap;

use crate::chat::Ruled;
use crate::chat::messages::client_number;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits;
use crate::rows;
use crate::view::{Direction, View, ViewExt};

/// What is known of the channels that items of a tail went to.
#[derive(Default)]
pub struct Arrived {
    channels: HashMap<ChannelId, Channel>,
    messages: usize,
}

/// The messages of one channel behind `from`, up to `to`.
#[derive(Default)]
struct Channel {
    from: u64,
    to: u64,
    seqs: HashMap<(UserId, u128), u64>,
    /// The same of those that arrived late: they were not sent again.
    late: HashMap<(UserId, u128), u64>,
}

/// A message that may be there already.
pub(super) struct Sought<'a> {
    pub(super) channel: ChannelId,
    pub(super) sender: UserId,
    pub(super) client_id: &'a [u8],
    /// The channel's newest message at the fork, and its newest one now.
    pub(super) between: (u64, u64),
}

impl Arrived {
    /// The sequence number of the message that `sender` sent to the channel since the fork under this client id.
    pub(super) fn find(&mut self, view: &impl View, sought: &Sought<'_>) -> Ruled<Option<u64>> {
        let known = self.since(view, sought)?;
        let found = known.seqs.get(&(sought.sender, client_number(sought.client_id))).copied();
        Ok(found.filter(|seq| *seq > sought.between.0))
    }

    /// The same, also of one that came out of a tail.
    pub(super) fn find_also_late(&mut self, view: &impl View, sought: &Sought<'_>) -> Ruled<Option<u64>> {
        let again = self.find(view, sought)?;
        let known = self.since(view, sought)?;
        Ok(again.or_else(|| known.late.get(&(sought.sender, client_number(sought.client_id))).copied()))
    }

    /// What is known of a channel, with all that was sent since.
    fn since(&mut self, view: &impl View, sought: &Sought<'_>) -> Ruled<&Channel> {
        let (from, to) = sought.between;
        if self.messages > limits::SALVAGE_MESSAGES_CACHED {
            self.forget();
        }
        let known = self.channels.entry(sought.channel).or_insert(Channel { from, to: from, ..Channel::default() });
        if known.from > from {
            *known = Channel { from, to: from, ..Channel::default() };
        }
        while known.to < to {
            let last = to.min(known.to + limits::PAGE_CHUNK_ROWS as u64);
            let range = Key::Message(sought.channel, known.to + 1)..=Key::Message(sought.channel, last);
            for (key, row) in view.rows::<rows::Message>(range, Direction::Up, limits::PAGE_CHUNK_ROWS)? {
                let Key::Message(_, seq) = key else { continue };
                let into = if row.late_ms == 0 { &mut known.seqs } else { &mut known.late };
                into.insert((UserId(row.sender), client_number(&row.client_id)), seq);
                self.messages += 1;
            }
            known.to = last;
        }
        Ok(known)
    }

    /// Frees the memory.
    pub(crate) fn forget(&mut self) {
        *self = Self::default();
    }
}
