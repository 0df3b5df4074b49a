//! What people would not see any more if the running server went back to a moment. Reads only.

use holdfast_core::chat::users;
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{Direction, ViewError, ViewExt as _};
use holdfast_store::node::Node;
use holdfast_store::oplog::{LogError, LogReader};
use holdfast_store::projection::Projection;
use serde::Serialize;

/// What came after a moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, utoipa::ToSchema)]
#[schema(as = RestoreLoss)]
pub struct Loss {
    /// The moment, in Unix milliseconds.
    pub since_ms: u64,
    /// Records of the log: everything that anybody changed.
    pub records: u64,
    /// Messages.
    pub messages: u64,
    /// Accounts that were made since.
    pub people: u64,
}

impl Loss {
    /// What the node got after `since_ms`. `index` is the last record of the backup that holds the moment: it helps where the log does
    /// not reach back so far. Goes through all people and channels.
    ///
    /// # Errors
    /// A failing state.
    pub fn since(node: &Node, (since_ms, index): (u64, u64)) -> Result<Self, ViewError> {
        // A log that cannot be read there is a reason to restore, not one to say nothing.
        let found = records_after(node.log(), since_ms).unwrap_or(0);
        let people = users::all(node.projection())?;
        Ok(Self {
            since_ms,
            records: found.max(node.applied_index().saturating_sub(index)),
            messages: messages_after(node.projection(), since_ms)?,
            people: people.iter().filter(|user| user.created_ms > since_ms).count() as u64,
        })
    }

    /// Whether nothing would be missed.
    #[must_use]
    pub const fn is_none(&self) -> bool {
        self.messages == 0 && self.people == 0 && self.records == 0
    }
}

/// The first number of `from..to` for which `is_later` holds; those before it are all earlier.
pub(crate) fn first_later<E>(
    (mut from, mut to): (u64, u64),
    mut is_later: impl FnMut(u64) -> Result<bool, E>,
) -> Result<u64, E> {
    while from < to {
        let middle = from + (to - from) / 2;
        if is_later(middle)? {
            to = middle;
        } else {
            from = middle + 1;
        }
    }
    Ok(from)
}

fn records_after(log: &LogReader, since_ms: u64) -> Result<u64, LogError> {
    let first = first_record_after(log, since_ms)?;
    Ok((log.last_durable_index() + 1).saturating_sub(first))
}

/// The first record in the log that is later than a time, or the index of the next one to be written.
pub(crate) fn first_record_after(log: &LogReader, since_ms: u64) -> Result<u64, LogError> {
    let end = log.last_durable_index() + 1;
    first_later((log.first_index().min(end), end), |index| {
        let entry = log.read_from(index)?.next().transpose()?;
        Ok::<_, LogError>(entry.is_none_or(|entry| entry.unix_ms() > since_ms))
    })
}

fn messages_after(state: &Projection, since_ms: u64) -> Result<u64, ViewError> {
    let heads = Key::ChannelHead(ChannelId(0))..=Key::ChannelHead(ChannelId(u64::MAX));
    let mut messages = 0;
    for (key, head) in state.rows::<rows::ChannelHead>(heads, Direction::Up, usize::MAX)? {
        let Key::ChannelHead(channel) = key else { continue };
        let is_later = |seq: u64| {
            let message = state.row::<rows::Message>(Key::Message(channel, seq))?;
            // What came out of a fork stands where it arrived.
            Ok::<_, ViewError>(message.is_some_and(|message| message.arrived_ms() > since_ms))
        };
        // Most channels were quiet since.
        if head.last_seq > 0 && is_later(head.last_seq)? {
            messages += head.last_seq + 1 - first_later((1, head.last_seq), is_later)?;
        }
    }
    Ok(messages)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_later_one_is_found_wherever_it_is() {
        for first in 3..=9 {
            let mut asked = 0;
            let found = first_later((3, 9), |number| {
                asked += 1;
                Ok::<_, ()>(number >= first)
            });
            assert_eq!(found, Ok(first));
            assert!(asked <= 3, "{asked}");
        }
    }
}
