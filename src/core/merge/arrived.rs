//! An index of the messages since the fork by sender and client id, so that a message which its sender's client has sent again is not
//! doubled, and so that what the tail's side did to one of its messages finds it here. Deriving it again gives the same answers, so it
//! may be dropped at any time. It has no bound, as a merge would then read the same messages again and again: it takes about 16 bytes
//! per message until the merge ends.

use std::collections::{BTreeSet, HashMap};
use std::hash::{BuildHasher as _, RandomState};

use crate::chat::Ruled;
use crate::chat::messages::client_number;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::limits;
use crate::rows;
use crate::view::{Direction, View, ViewError, ViewExt, Write};

/// What is known of the channels that items of a tail went to.
#[derive(Default)]
pub struct Arrived {
    channels: HashMap<ChannelId, Channel>,
    /// Keyed, so that no client can choose ids with equal tags. No answer depends on it.
    hasher: RandomState,
}

/// The messages of one channel behind `from`, up to `to`.
#[derive(Default)]
struct Channel {
    from: u64,
    to: u64,
    /// A tag of each message's sender and client id, with its distance from `from`. The row decides whether a hit is one.
    tags: BTreeSet<(u32, u32)>,
}

/// A message that may be there already.
pub(super) struct Sought<'a> {
    pub(super) channel: ChannelId,
    pub(super) sender: UserId,
    pub(super) client_id: &'a [u8],
    /// The channel's newest message at the fork, and its newest one now.
    pub(super) between: (u64, u64),
}

/// The newest matches since the fork.
#[derive(Default)]
struct Found {
    sent_again: Option<u64>,
    late: Option<u64>,
}

impl Arrived {
    /// The sequence number of the message that `sender` sent to the channel since the fork under this client id.
    pub(super) fn find(&mut self, view: &impl View, sought: &Sought<'_>) -> Ruled<Option<u64>> {
        Ok(self.search(view, sought)?.sent_again)
    }

    /// The same, also of one that came out of a tail.
    pub(super) fn find_also_late(&mut self, view: &impl View, sought: &Sought<'_>) -> Ruled<Option<u64>> {
        let found = self.search(view, sought)?;
        Ok(found.sent_again.or(found.late))
    }

    fn search(&mut self, view: &impl View, sought: &Sought<'_>) -> Result<Found, ViewError> {
        let (from, to) = sought.between;
        let tag = |origin: (u64, u128)| self.hasher.hash_one(origin) as u32;
        let known = self.channels.entry(sought.channel).or_insert(Channel { from, to: from, ..Channel::default() });
        if known.from > from {
            *known = Channel { from, to: from, ..Channel::default() };
        }
        while known.to < to {
            let last = to.min(known.to + limits::PAGE_CHUNK_ROWS as u64);
            let range = Key::Message(sought.channel, known.to + 1)..=Key::Message(sought.channel, last);
            for (key, row) in view.rows::<rows::Message>(range, Direction::Up, limits::PAGE_CHUNK_ROWS)? {
                let Key::Message(_, seq) = key else { continue };
                let distance = u32::try_from(seq - known.from)
                    .map_err(|_| ViewError("a channel has too many messages since the fork".to_owned()))?;
                known.tags.insert((tag(origin(&row)), distance));
            }
            known.to = last;
        }
        let wanted = (sought.sender.0, client_number(sought.client_id));
        let (tag, mut found) = (tag(wanted), Found::default());
        let hits = known.tags.range((tag, 0)..=(tag, u32::MAX)).map(|(_, distance)| known.from + u64::from(*distance));
        for seq in hits.filter(|seq| *seq > from) {
            match view.row::<rows::Message>(Key::Message(sought.channel, seq))?.filter(|row| origin(row) == wanted) {
                Some(row) if row.late_ms == 0 => found.sent_again = Some(seq),
                Some(_) => found.late = Some(seq),
                None => {}
            }
        }
        Ok(found)
    }

    /// Drops the channels whose indexed messages these writes change or remove.
    pub(crate) fn forget_changed(&mut self, writes: &[Write]) {
        for write in writes {
            let (Key::Message(id, _) | Key::ChannelHead(id)) = write.key else { continue };
            let is_indexed = |known: &Channel| match write.key {
                Key::Message(_, seq) => seq > known.from,
                _ => write.after.is_none(),
            };
            if self.channels.get(&id).is_some_and(is_indexed) {
                self.channels.remove(&id);
            }
        }
    }

    /// Frees the memory.
    pub(crate) fn forget(&mut self) {
        *self = Self::default();
    }
}

fn origin(row: &rows::Message) -> (u64, u128) {
    (row.sender, client_number(&row.client_id))
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;
    use std::ops::RangeInclusive;
    use std::sync::Arc;

    use super::*;
    use crate::rows::Value;

    /// Channels in which message `seq` has that client id. Counts the rows that are read.
    #[derive(Default)]
    struct Counted(Cell<u64>);

    impl View for Counted {
        fn get(&self, key: &Key) -> Result<Option<Value>, ViewError> {
            let Key::Message(_, seq) = *key else { return Ok(None) };
            self.0.set(self.0.get() + 1);
            let client_id = u128::from(seq).to_be_bytes().to_vec().into();
            Ok(Some(Value::Message(Arc::new(rows::Message { sender: 7, client_id, ..Default::default() }))))
        }

        fn scan(&self, range: RangeInclusive<Key>, _: Direction, _: usize) -> Result<Vec<(Key, Value)>, ViewError> {
            let (Key::Message(id, first), Key::Message(_, last)) = range.into_inner() else { return Ok(Vec::new()) };
            let keys = (first..=last).map(|seq| Key::Message(id, seq));
            Ok(keys.map(|key| (key, self.get(&key).unwrap().unwrap())).collect())
        }
    }

    fn find(arrived: &mut Arrived, view: &Counted, (channel, seq): (u64, u64), between: (u64, u64)) -> Option<u64> {
        let client_id = &u128::from(seq).to_be_bytes();
        arrived.find(view, &Sought { channel: ChannelId(channel), sender: UserId(7), client_id, between }).unwrap()
    }

    #[test]
    fn each_message_is_read_once_however_many_there_are() {
        let (mut arrived, view) = (Arrived::default(), Counted::default());
        let each = limits::SALVAGE_MESSAGES_CACHED as u64 / 2 + 1;
        for seq in 1..=10 {
            for channel in [1, 2] {
                assert_eq!(find(&mut arrived, &view, (channel, seq), (0, each)), Some(seq));
            }
        }
        assert!(view.0.get() < 2 * each + 100, "{} rows were read", view.0.get());
    }

    #[test]
    fn only_messages_since_the_fork_count_and_a_purge_before_it_drops_nothing() {
        let (mut arrived, view) = (Arrived::default(), Counted::default());
        assert_eq!(find(&mut arrived, &view, (1, 15), (10, 30)), Some(15));
        assert_eq!(find(&mut arrived, &view, (1, 15), (20, 30)), None);
        let purge = |seq| [Write { key: Key::Message(ChannelId(1), seq), before: None, after: None }];
        arrived.forget_changed(&purge(10));
        assert_eq!(arrived.channels.len(), 1);
        arrived.forget_changed(&purge(11));
        assert!(arrived.channels.is_empty());
    }
}
