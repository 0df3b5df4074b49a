//! Reactions and confirmations in large channels. Sent one by one, their cost grows with the square of the members, so selective
//! sessions get each message's newest counts at intervals.

use std::collections::BTreeMap;

use bytes::Bytes;
use holdfast_core::event::Event;
use holdfast_core::ids::{ChannelId, UserId};

use super::events::{PassingEvent, ReactionCount, encode};

/// A message: the channel whose members hear of it, its channel or thread, and its `seq`.
type Place = (ChannelId, ChannelId, u64);

#[derive(Default)]
struct Counts {
    reactions: Vec<ReactionCount>,
    confirmed: Option<u32>,
}

/// The counts that have changed since they were last sent.
#[derive(Default)]
pub(super) struct PendingCounts(BTreeMap<Place, Counts>);

impl PendingCounts {
    /// Holds back the count of a reaction or confirmation in a large channel, and returns the channel and who acted. A count that waits
    /// also holds back later ones if the channel has shrunk: it would overwrite them.
    pub(super) fn hold(&mut self, event: &Event, is_large: impl Fn(ChannelId) -> bool) -> Option<(ChannelId, UserId)> {
        let (Event::MessageReacted { heard_in, channel_id, seq, user_id, .. }
        | Event::MessageConfirmed { heard_in, channel_id, seq, user_id, .. }) = *event
        else {
            return None;
        };
        let place = (heard_in, channel_id, seq);
        let counts = if is_large(heard_in) { self.0.entry(place).or_default() } else { self.0.get_mut(&place)? };
        match event {
            Event::MessageReacted { emoji, count, .. } => {
                match counts.reactions.iter_mut().find(|known| known.emoji == *emoji) {
                    Some(known) => known.count = *count,
                    None => counts.reactions.push(ReactionCount { emoji: emoji.clone(), count: *count }),
                }
            }
            Event::MessageConfirmed { confirmed, .. } => counts.confirmed = Some(*confirmed),
            _ => {}
        }
        Some((heard_in, user_id))
    }

    /// A frame for each message, with the channel whose members get it.
    pub(super) fn take(&mut self) -> impl Iterator<Item = (ChannelId, Bytes)> + use<> {
        std::mem::take(&mut self.0).into_iter().map(|((heard_in, channel_id, seq), Counts { reactions, confirmed })| {
            (heard_in, encode(&PassingEvent::Counts { channel_id, seq, reactions, confirmed }))
        })
    }
}
