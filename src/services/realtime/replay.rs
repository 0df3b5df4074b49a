//! What a selective session gets on a resume, of the events whose number grows with the organisation: its own, and the newest of each
//! count. This depends on the events alone, because a standby has no sessions from which to tell the size of a channel.

use std::collections::{BTreeSet, HashMap};

use holdfast_core::event::{Audience, Event, PollResults};
use holdfast_core::ids::{ChannelId, UserId};

use super::events::{PassingEvent, ReactionCount};

/// Which sessions get an event on a resume.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Lane {
    All,
    /// Those that are not selective, and those for which the [`ReplayIndex`] has it.
    Plain,
    /// Like `Plain`, and also selective ones that missed only a few.
    Accounts,
}

/// What an event gives the current value of. A message is named by its channel or thread, and its `seq`.
#[derive(Clone, PartialEq, Eq, Hash)]
enum Topic {
    Reaction(ChannelId, u64, String),
    Confirmations(ChannelId, u64),
    Poll(ChannelId, u64),
    Members(ChannelId),
}

/// Why a selective session may need an event outside its lanes.
pub(super) struct Interest {
    /// The event's audience needs the newest of each topic.
    topic: Option<Topic>,
    /// The topic's count after the event, if it has one.
    count: u32,
    poll: Option<PollResults>,
    /// This person always needs it.
    owner: Option<UserId>,
}

impl Interest {
    /// What a selective session gets instead of the event, if anything. `is_passed`: the event is not after the session's position.
    pub(super) fn summary(&self, is_passed: bool) -> Option<PassingEvent> {
        let (channel_id, seq, reactions, confirmed) = match self.topic.as_ref()? {
            Topic::Members(id) => return Some(PassingEvent::MembersChanged { channel_id: *id }),
            _ if !is_passed => return None,
            Topic::Reaction(id, seq, emoji) => {
                (*id, *seq, vec![ReactionCount { emoji: emoji.clone(), count: self.count }], None)
            }
            Topic::Confirmations(id, seq) => (*id, *seq, Vec::new(), Some(self.count)),
            Topic::Poll(id, seq) => (*id, *seq, Vec::new(), None),
        };
        Some(PassingEvent::Counts { channel_id, seq, reactions, confirmed, poll: self.poll.clone() })
    }
}

/// The lane of an event, and who else needs it.
pub(super) fn classify(event: &Event) -> (Lane, Option<Box<Interest>>) {
    let (lane, topic, owner) = match event {
        Event::MessageReacted { channel_id, seq, emoji, user_id, .. } => {
            (Lane::Plain, Some(Topic::Reaction(*channel_id, *seq, emoji.clone())), Some(*user_id))
        }
        Event::MessageConfirmed { channel_id, seq, user_id, .. } => {
            (Lane::Plain, Some(Topic::Confirmations(*channel_id, *seq)), Some(*user_id))
        }
        Event::PollUpdated { channel_id, seq, .. } => (Lane::Plain, Some(Topic::Poll(*channel_id, *seq)), None),
        Event::MemberAdded { channel_id, .. } | Event::MemberRemoved { channel_id, .. } => {
            (Lane::Plain, Some(Topic::Members(*channel_id)), None)
        }
        Event::StatusUpdated { user_id, .. } => (Lane::Plain, None, Some(*user_id)),
        Event::UserCreated { user } | Event::UserUpdated { user } => (Lane::Accounts, None, Some(user.id)),
        _ => return (Lane::All, None),
    };
    let count = match event {
        Event::MessageReacted { count, .. } | Event::MessageConfirmed { confirmed: count, .. } => *count,
        _ => 0,
    };
    let poll = if let Event::PollUpdated { results, .. } = event { Some(results.clone()) } else { None };
    (lane, Some(Box::new(Interest { topic, count, poll, owner })))
}

/// The numbers of the ring's events that selective sessions need outside their lanes.
#[derive(Default)]
pub(super) struct ReplayIndex {
    needed: HashMap<Audience, BTreeSet<usize>>,
    newest: HashMap<Topic, usize>,
}

impl ReplayIndex {
    pub(super) fn insert(&mut self, number: usize, audience: Audience, interest: &Interest) {
        if let Some(owner) = interest.owner {
            self.needed.entry(Audience::User(owner)).or_default().insert(number);
        }
        if let Some(topic) = &interest.topic {
            self.needed.entry(audience).or_default().insert(number);
            if let Some(superseded) = self.newest.insert(topic.clone(), number) {
                self.unlist(superseded, audience);
            }
        }
    }

    pub(super) fn remove(&mut self, number: usize, audience: Audience, interest: &Interest) {
        if let Some(owner) = interest.owner {
            self.unlist(number, Audience::User(owner));
        }
        if let Some(topic) = interest.topic.as_ref().filter(|topic| self.newest.get(topic) == Some(&number)) {
            self.newest.remove(topic);
            self.unlist(number, audience);
        }
    }

    fn unlist(&mut self, number: usize, audience: Audience) {
        if self.needed.get_mut(&audience).is_some_and(|numbers| numbers.remove(&number) && numbers.is_empty()) {
            self.needed.remove(&audience);
        }
    }

    /// What an audience needs, from the number `first` on.
    pub(super) fn needed(&self, audience: Audience, first: usize) -> impl Iterator<Item = usize> {
        self.needed.get(&audience).into_iter().flat_map(move |numbers| numbers.range(first..)).copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_lists_the_newest_of_each_topic_and_own_events_until_they_are_evicted() {
        let (mut index, channel) = (ReplayIndex::default(), Audience::Channel(ChannelId(1)));
        let interest = |number: usize| Interest {
            topic: Some(Topic::Confirmations(ChannelId(1), number as u64 % 2)),
            count: 1,
            poll: None,
            owner: Some(UserId(number as u64 % 4)),
        };
        (0..10).for_each(|number| index.insert(number, channel, &interest(number)));
        assert!(index.needed(Audience::User(UserId(1)), 2).eq([5, 9]));
        (0..8).for_each(|number| index.remove(number, channel, &interest(number)));
        assert!(index.needed(channel, 0).eq([8, 9]));
        (8..10).for_each(|number| index.remove(number, channel, &interest(number)));
        assert!(index.needed.is_empty() && index.newest.is_empty());
    }
}
