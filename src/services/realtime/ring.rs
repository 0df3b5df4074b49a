//! The latest durable events, so that a client that was away for a moment gets what it missed. In memory, bounded by
//! bytes; whoever was away for longer refetches.
//!
//! What nobody heard is kept as it is and becomes a frame when somebody asks for it: on a standby, which has no sessions,
//! that is almost never.

use std::collections::VecDeque;

use bytes::Bytes;
use foldhash::HashMap;
use holdfast_core::event::{Audience, Event};
use holdfast_core::event::{Message, Quote};
use holdfast_core::ids::ChannelId;
use holdfast_store::node::Published;

use super::events::{PassingEvent, encode, encode_event, texts};
use super::replay::{Interest, Lane, ReplayIndex, classify};
use crate::limits;

/// What is kept of an event.
#[derive(Clone)]
pub(super) enum Content {
    /// The frame, as it went out.
    Frame(Bytes),
    /// A message that nobody heard, with the position that its frame tells.
    Message(Box<(Event, u64)>),
}

impl Content {
    /// The memory it takes, about, in bytes.
    fn bytes(&self) -> usize {
        match self {
            Self::Frame(frame) => frame.len(),
            Self::Message(kept) => {
                let text = match &kept.0 {
                    Event::MessageCreated { message } | Event::MessageUpdated { message } => message.body.len(),
                    _ => 0,
                };
                size_of::<(Event, u64)>() + text
            }
        }
    }
}

/// One event.
pub(super) struct Kept {
    pos: u64,
    /// The log's clock, which never goes back.
    at_ms: u64,
    audience: Audience,
    lane: Lane,
    interest: Option<Box<Interest>>,
    content: Content,
    /// The message whose text it has, if any.
    subject: Option<Subject>,
    /// The position of the newest event of its audience and lane, up to this one, that may notify somebody; 0: none.
    notifying_pos: u64,
}

/// The message of an event, and the one that it quotes.
#[derive(Clone, Copy, Debug)]
struct Subject {
    stream: ChannelId,
    seq: u64,
    /// 0: none.
    quoted_seq: u64,
}

impl Subject {
    fn of(event: &Event) -> Option<Self> {
        let (Event::MessageCreated { message } | Event::MessageUpdated { message }) = event else { return None };
        Some(Self {
            stream: message.channel_id,
            seq: message.seq,
            quoted_seq: message.quote.as_ref().map_or(0, |quote| quote.seq),
        })
    }
}

/// The messages that were deleted while the ring has events from before.
#[derive(Default)]
struct Deletions {
    /// The position of the last deletion, and what it left of the message.
    by_place: HashMap<(ChannelId, u64), (u64, Message)>,
    /// The same in the order of the positions.
    in_order: VecDeque<(u64, (ChannelId, u64))>,
}

impl Deletions {
    fn forget_until(&mut self, last: u64) {
        while let Some((pos, place)) = self.in_order.pop_front_if(|(pos, _)| *pos <= last) {
            if self.by_place.get(&place).is_some_and(|(at, _)| *at == pos) {
                self.by_place.remove(&place);
            }
        }
    }

    /// What is left of a message, if it was deleted after this position.
    fn after(&self, pos: u64, place: (ChannelId, u64)) -> Option<&Message> {
        self.by_place.get(&place).filter(|(at, _)| *at > pos).map(|(_, left)| left)
    }

    /// The frame of an event without the text of messages that were deleted after it; `None`: there is no such text in it.
    fn redact(&self, kept: &Kept, frame: &Bytes) -> Option<Bytes> {
        let subject = kept.subject?;
        let deleted = |seq: u64| self.after(kept.pos, (subject.stream, seq));
        let (own, quoted) = (deleted(subject.seq), deleted(subject.quoted_seq));
        own.or(quoted)?;
        let mut event: serde_json::Value = serde_json::from_slice(&texts(frame.clone()).next()?).ok()?;
        if let Some(left) = own {
            // Under the version of its time, so that the deletion's own event still counts.
            let version = event["message"]["version"].take();
            event["message"] = serde_json::to_value(left).ok()?;
            event["message"]["version"] = version;
        }
        if let Some(left) = quoted.filter(|_| own.is_none()) {
            let quote = Quote {
                seq: left.seq,
                sender_id: left.sender_id,
                body: String::new(),
                file: None,
                deleted: true,
                expired: left.expired,
            };
            event["message"]["quote"] = serde_json::to_value(quote).ok()?;
        }
        Some(encode(&event))
    }
}

/// Whether an event cannot add a notification. Only the frequent ones are named.
const fn is_silent(event: &Event) -> bool {
    matches!(
        event,
        Event::Read { .. } | Event::PollVoted { .. } | Event::DraftUpdated { .. } | Event::MessagePinned { .. }
    )
}

impl Kept {
    /// An event for its own audience.
    pub(super) fn event(&Published { pos, at_ms, ref event }: &Published, content: Content) -> Self {
        let (lane, interest) = classify(event);
        let (subject, notifying_pos) = (Subject::of(event), if is_silent(event) { 0 } else { pos });
        Self { pos, at_ms, audience: event.audience(), lane, interest, content, subject, notifying_pos }
    }

    /// Something without a message's text, for all sessions of any audience.
    pub(super) const fn addressed(pos: u64, at_ms: u64, audience: Audience, content: Content) -> Self {
        Self { pos, at_ms, audience, lane: Lane::All, interest: None, content, subject: None, notifying_pos: 0 }
    }

    fn bytes(&self) -> usize {
        self.content.bytes() + limits::SESSION_FRAME_OVERHEAD_BYTES + self.interest.as_deref().map_or(0, size_of_val)
    }
}

/// The ring.
///
/// - It holds *every* event with a position above `complete_from`, in order.
/// - Events are numbered consecutively, and those of one audience and lane are linked, so a resume visits only its own.
#[derive(Default)]
pub(super) struct Ring {
    /// Each event, with the number of the previous one of its audience and lane.
    kept: VecDeque<(Kept, Option<usize>)>,
    /// The number of the oldest event.
    first: usize,
    /// The number of the newest event of each audience and lane.
    newest: HashMap<(Audience, Lane), usize>,
    selected: ReplayIndex,
    bytes: usize,
    complete_from: u64,
    deletions: Deletions,
}

impl Ring {
    /// An empty ring of a node whose state is at `pos`: whoever has seen everything up to there has missed nothing.
    pub(super) fn new(pos: u64) -> Self {
        Self { complete_from: pos, ..Self::default() }
    }

    /// Notes that a message was deleted: its text is left out of the earlier events from now on.
    pub(super) fn note_deletion(&mut self, pos: u64, left: &Message) {
        let place = (left.channel_id, left.seq);
        self.deletions.by_place.insert(place, (pos, left.clone()));
        self.deletions.in_order.push_back((pos, place));
    }

    /// Keeps the texts of purged messages out of resumed events.
    pub(super) fn note_purges(&mut self, events: &[Published]) {
        let place = |one: &Published| match one.event {
            Event::MessagePurged { stream, seq, id, .. } => Some(((stream, seq), (one.pos, one.at_ms, id))),
            _ => None,
        };
        let mut purged: HashMap<_, _> = events.iter().filter_map(place).collect();
        let Some((low, high)) = purged.keys().min().copied().zip(purged.keys().max().copied()) else { return };
        let subjects = self.kept.iter().filter_map(|(kept, _)| kept.subject);
        let places = subjects.flat_map(|one| [(one.stream, one.seq), (one.stream, one.quoted_seq)]);
        let shown: Vec<_> = places
            .filter(|place| (low..=high).contains(place))
            .filter_map(|place| purged.remove_entry(&place))
            .collect();
        for ((stream, seq), (pos, deleted_ms, id)) in shown {
            let stub = holdfast_core::rows::Message { id, deleted_ms, ..Default::default() };
            self.note_deletion(pos, &Message::of(stream, seq, &stub));
        }
    }

    pub(super) fn push(&mut self, mut kept: Kept) {
        self.bytes += kept.bytes();
        let number = self.first + self.kept.len();
        let previous = self.newest.insert((kept.audience, kept.lane), number);
        if kept.notifying_pos == 0 {
            kept.notifying_pos = self.notifying_pos(previous);
        }
        if let Some(interest) = &kept.interest {
            self.selected.insert(number, kept.audience, interest);
        }
        self.kept.push_back((kept, previous));
        while self.bytes > limits::EVENT_RING_BYTES_MAX {
            let Some((oldest, _)) = self.kept.pop_front() else { break };
            if self.newest.get(&(oldest.audience, oldest.lane)) == Some(&self.first) {
                self.newest.remove(&(oldest.audience, oldest.lane));
            }
            if let Some(interest) = &oldest.interest {
                self.selected.remove(self.first, oldest.audience, interest);
            }
            self.first += 1;
            self.bytes -= oldest.bytes();
            self.complete_from = oldest.pos;
            self.deletions.forget_until(oldest.pos);
        }
    }

    /// The indexes in `kept` of a lane's events after `pos`, newest first.
    fn indexes(&self, audience: Audience, lane: Lane, pos: u64) -> impl Iterator<Item = usize> {
        let mut next = self.newest.get(&(audience, lane)).copied();
        std::iter::from_fn(move || {
            let index = next?.checked_sub(self.first)?;
            next = self.kept.get(index).filter(|(kept, _)| kept.pos > pos)?.1;
            Some(index)
        })
    }

    /// [`Kept::notifying_pos`] of the event with this number, if it is kept.
    fn notifying_pos(&self, number: Option<usize>) -> u64 {
        let kept = number.and_then(|number| self.kept.get(number.checked_sub(self.first)?));
        kept.map_or(0, |(kept, _)| kept.notifying_pos)
    }

    /// Whether these audiences may have an event after `pos` that notifies somebody.
    pub(super) fn may_notify_after(&self, pos: u64, mut audiences: impl Iterator<Item = Audience>) -> bool {
        let newest = |audience| self.newest.get(&(audience, Lane::All)).copied();
        pos < self.complete_from || audiences.any(|audience| self.notifying_pos(newest(audience)) > pos)
    }

    /// The indexes in `kept` of what a session has missed after `pos`, in order.
    fn missed(&self, pos: u64, audiences: impl IntoIterator<Item = Audience>, selective: bool) -> Vec<usize> {
        let passed = self.kept.partition_point(|(kept, _)| kept.pos <= pos);
        // The session's last node may have held back counts from just before its position.
        let passed_ms = self.kept.range(..passed).next_back().map_or(0, |(kept, _)| kept.at_ms);
        let recent =
            self.kept.partition_point(|(kept, _)| kept.at_ms + limits::RESUME_COUNTS_MS < passed_ms).min(passed);
        let mut indexes = Vec::new();
        for audience in audiences {
            let lane = |lane| self.indexes(audience, lane, pos);
            indexes.extend(lane(Lane::All));
            if selective {
                let first = self.first + if matches!(audience, Audience::Channel(_)) { recent } else { passed };
                indexes.extend(self.selected.needed(audience, first).map(|number| number - self.first));
            } else {
                indexes.extend(lane(Lane::Plain));
            }
            let is_few = || lane(Lane::Accounts).nth(limits::RESUME_ACCOUNTS_MAX).is_none();
            if audience == Audience::Everyone && (!selective || is_few()) {
                indexes.extend(lane(Lane::Accounts));
            }
        }
        indexes.sort_unstable();
        indexes.dedup();
        indexes
    }

    /// The frames of the events after `pos` for these distinct audiences, or `None` when some events are gone. What becomes a
    /// frame stays one: after a failover many ask for the same.
    pub(super) fn after(
        &mut self,
        pos: u64,
        audiences: impl IntoIterator<Item = Audience>,
        selective: bool,
    ) -> Option<Vec<Bytes>> {
        if pos < self.complete_from {
            return None;
        }
        let indexes = self.missed(pos, audiences, selective);
        let mut frames = Vec::with_capacity(indexes.len());
        for index in indexes {
            let (kept, _) = self.kept.get_mut(index)?;
            if selective && let Some(summary) = kept.interest.as_ref().and_then(|it| it.summary(kept.pos <= pos)) {
                let is_void = matches!(summary, PassingEvent::Counts { channel_id, seq, .. }
                    if self.deletions.after(kept.pos, (channel_id, seq)).is_some());
                frames.extend((!is_void).then(|| encode(&summary)));
                continue;
            }
            let frame = match &kept.content {
                Content::Frame(frame) => frame.clone(),
                Content::Message(message) => {
                    let frame = encode_event(&message.0, message.1);
                    let before = kept.bytes();
                    kept.content = Content::Frame(frame.clone());
                    self.bytes = self.bytes - before + kept.bytes();
                    frame
                }
            };
            frames.push(self.deletions.redact(kept, &frame).unwrap_or(frame));
        }
        Some(frames)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use holdfast_core::event::Message;
    use holdfast_core::ids::ChannelId;
    use holdfast_core::rows;

    fn kept(pos: u64, bytes: usize) -> Kept {
        Kept::addressed(pos, 0, Audience::Everyone, Content::Frame(vec![pos as u8; bytes].into()))
    }

    fn unheard(pos: u64, body: &str) -> Kept {
        let channel = ChannelId(7);
        let row = rows::Message { body: body.to_owned(), client_id: vec![1; 16].into(), ..rows::Message::default() };
        let event = Event::MessageCreated { message: Message::of(channel, pos, &row) };
        Kept::event(&Published { pos, at_ms: 0, event: event.clone() }, Content::Message(Box::new((event, pos))))
    }

    #[test]
    fn tells_all_that_was_missed_or_that_it_cannot() {
        let mut ring = Ring::new(10);
        for pos in [11, 12, 12, 15] {
            ring.push(kept(pos, 10));
        }
        let after = |ring: &mut Ring, pos| {
            ring.after(pos, [Audience::Everyone], false).map(|kept| kept.iter().map(|k| k[0]).collect::<Vec<_>>())
        };
        assert_eq!(after(&mut ring, 9), None);
        assert_eq!(after(&mut ring, 10), Some(vec![11, 12, 12, 15]));
        assert_eq!(after(&mut ring, 12), Some(vec![15]));
        assert_eq!(after(&mut ring, 99), Some(vec![]));
        assert_eq!(ring.after(10, [Audience::Admins], false), Some(vec![]), "nothing that is for others");
    }

    #[test]
    fn the_links_of_audiences_give_what_a_scan_gives_while_events_are_evicted() {
        let audience = |number: u64| Audience::Channel(ChannelId(number));
        let mut ring = Ring::new(0);
        for pos in 1..=200 {
            // Channel 99 has only the first event. The others recur at irregular distances.
            let channel = if pos == 1 { 99 } else { pos * pos % 11 };
            ring.push(Kept { audience: audience(channel), ..kept(pos, limits::EVENT_RING_BYTES_MAX / 20) });
            let mine = [audience(4), audience(99), audience(1), audience(0)];
            for since in ring.complete_from..=pos {
                let scan = ring.kept.iter().filter(|(kept, _)| kept.pos > since && mine.contains(&kept.audience));
                let expected: Vec<u8> = scan.map(|(kept, _)| kept.pos as u8).collect();
                assert_eq!(
                    ring.after(since, mine, false).unwrap().iter().map(|frame| frame[0]).collect::<Vec<_>>(),
                    expected
                );
            }
        }
        assert!(!ring.newest.contains_key(&(audience(99), Lane::All)));
    }

    #[test]
    fn a_selective_resume_repeats_only_the_summaries_from_just_before_its_position() {
        let (mut ring, channel_id) = (Ring::new(0), ChannelId(7));
        let event = Event::MemberRemoved { channel_id, user_id: holdfast_core::ids::UserId(1) };
        ring.push(Kept::event(&Published { pos: 1, at_ms: 0, event }, Content::Frame(Bytes::new())));
        ring.push(Kept { at_ms: limits::RESUME_COUNTS_MS, ..kept(2, 10) });
        ring.push(Kept { at_ms: limits::RESUME_COUNTS_MS + 1, ..kept(3, 10) });
        let mut frames = |selective| {
            [0, 1, 2, 3].map(|pos| ring.after(pos, [Audience::Channel(channel_id)], selective).unwrap().len())
        };
        assert_eq!((frames(true), frames(false)), ([1, 1, 1, 0], [1, 0, 0, 0]));
    }

    #[test]
    fn is_bounded_and_then_says_so() {
        let mut ring = Ring::new(0);
        let size = limits::EVENT_RING_BYTES_MAX / 4;
        for pos in 1..=8 {
            ring.push(kept(pos, size));
        }
        assert!(ring.bytes <= limits::EVENT_RING_BYTES_MAX);
        assert!(ring.after(1, [Audience::Everyone], false).is_none());
        assert_eq!(ring.after(5, [Audience::Everyone], false).unwrap()[0][0], 6);
    }

    #[test]
    fn what_nobody_heard_is_the_same_frame_when_somebody_asks_and_counts_as_what_it_is() {
        let mut ring = Ring::new(0);
        ring.push(unheard(1, "first"));
        ring.push(kept(2, 10));
        ring.push(unheard(3, "third"));
        let before = ring.bytes;
        let frames = ring.after(0, [Audience::Channel(ChannelId(7))], false).unwrap();
        let [Event::MessageCreated { message }, _] = [1, 3].map(|pos| match unheard(pos, "first").content {
            Content::Message(kept) => kept.0,
            Content::Frame(_) => unreachable!(),
        }) else {
            unreachable!()
        };
        assert_eq!(frames[0], encode_event(&Event::MessageCreated { message }, 1));
        assert_eq!(frames, ring.after(0, [Audience::Channel(ChannelId(7))], false).unwrap());
        assert_ne!(ring.bytes, before);
        assert_eq!(ring.bytes, ring.kept.iter().map(|(kept, _)| kept.bytes()).sum::<usize>());
    }

    #[test]
    fn long_texts_that_nobody_heard_are_bounded_too() {
        let mut ring = Ring::new(0);
        let text = "x".repeat(limits::EVENT_RING_BYTES_MAX / 4);
        (1..=8).for_each(|pos| ring.push(unheard(pos, &text)));
        assert!(ring.bytes <= limits::EVENT_RING_BYTES_MAX);
        assert!(ring.after(1, [Audience::Everyone], false).is_none());
    }
}
