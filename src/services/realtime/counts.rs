//! Reactions, votes, confirmations and changes of members in large channels. Sent one by one, their cost grows with the square of the members,
//! so selective sessions get a summary at intervals.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use holdfast_core::event::{Event, PollResults};
use holdfast_core::ids::{ChannelId, UserId};

use super::events::{PassingEvent, ReactionCount, encode};

/// A message: the channel whose members hear of it, its channel or thread, and its `seq`.
type Place = (ChannelId, ChannelId, u64);

#[derive(Default)]
struct Counts {
    reactions: Vec<ReactionCount>,
    confirmed: Option<u32>,
    poll: Option<PollResults>,
}

/// The counts that have changed since they were last sent.
#[derive(Default)]
pub(super) struct PendingCounts {
    messages: BTreeMap<Place, Counts>,
    /// The channels that people have joined or left.
    members: BTreeSet<ChannelId>,
}

impl PendingCounts {
    /// Holds back an event of a large channel. Returns the channel, and who must get the event all the same.
    pub(super) fn hold(
        &mut self,
        event: &Event,
        is_large: impl Fn(ChannelId) -> bool,
    ) -> Option<(ChannelId, Option<UserId>)> {
        let (channel, removed) = match *event {
            Event::MemberAdded { channel_id, .. } => (channel_id, None),
            Event::MemberRemoved { channel_id, user_id } => (channel_id, Some(user_id)),
            // Its counts would arrive after the deletion that has removed them.
            Event::MessageUpdated { ref message } if message.deleted_ms.is_some() => {
                self.messages.remove(&(message.heard_in(), message.channel_id, message.seq));
                return None;
            }
            _ => return self.hold_count(event, is_large),
        };
        is_large(channel).then(|| {
            self.members.insert(channel);
            (channel, removed)
        })
    }

    /// The same for a reaction, vote or confirmation. A count that waits also holds back later ones if the channel has shrunk: it would
    /// overwrite them.
    fn hold_count(
        &mut self,
        event: &Event,
        is_large: impl Fn(ChannelId) -> bool,
    ) -> Option<(ChannelId, Option<UserId>)> {
        let (place @ (heard_in, ..), actor) = match *event {
            Event::MessageReacted { heard_in, channel_id, seq, user_id, .. }
            | Event::MessageConfirmed { heard_in, channel_id, seq, user_id, .. } => {
                ((heard_in, channel_id, seq), Some(user_id))
            }
            Event::PollUpdated { heard_in, channel_id, seq, .. } => ((heard_in, channel_id, seq), None),
            _ => return None,
        };
        let counts =
            if is_large(heard_in) { self.messages.entry(place).or_default() } else { self.messages.get_mut(&place)? };
        match event {
            Event::MessageReacted { emoji, count, .. } => {
                match counts.reactions.iter_mut().find(|known| known.emoji == *emoji) {
                    Some(known) => known.count = *count,
                    None => counts.reactions.push(ReactionCount { emoji: emoji.clone(), count: *count }),
                }
            }
            Event::MessageConfirmed { confirmed, .. } => counts.confirmed = Some(*confirmed),
            Event::PollUpdated { results, .. } => counts.poll = Some(results.clone()),
            _ => {}
        }
        Some((heard_in, actor))
    }

    /// The summaries, each with the channel whose members get it.
    pub(super) fn take(&mut self) -> impl Iterator<Item = (ChannelId, Bytes)> + use<> {
        let Self { messages, members } = std::mem::take(self);
        let counts =
            messages.into_iter().map(|((heard_in, channel_id, seq), Counts { reactions, confirmed, poll })| {
                (heard_in, encode(&PassingEvent::Counts { channel_id, seq, reactions, confirmed, poll }))
            });
        counts.chain(members.into_iter().map(|id| (id, encode(&PassingEvent::MembersChanged { channel_id: id }))))
    }
}
