//! The apply thread's side of the hub: encodes durable events, queues them for their sessions and keeps them in the ring.

use std::ops::Range;
use std::sync::atomic::Ordering;
use std::task::Waker;
use std::time::Instant;

use bytes::{Bytes, BytesMut};
use holdfast_base::clock::now_ms;
use holdfast_base::websocket_frame;
use holdfast_core::event::{Audience, Event, Message};
use holdfast_core::ids::{SessionId, UserId};
use holdfast_core::rows::{self, Role};
use holdfast_store::node::{EventSink, Published};

use super::{Hub, State};
use crate::limits;
use crate::realtime::changes::Change;
use crate::realtime::events::{PassingEvent, encode, encode_event};
use crate::realtime::outbox::CloseReason;
use crate::realtime::ring::{Content, Kept, Ring};
use crate::realtime::send_json::write_event;
use crate::realtime::subscribers::{Subscribers, push_to};

impl State {
    /// Notes whom `@online` means in a message that was written at `at_ms`.
    fn note_online_mention(&mut self, message: &Message, at_ms: u64) {
        let channel = message.heard_in();
        let mut users: Vec<UserId> = self.subscribers(channel).map(|session| session.user).collect();
        if !self.elsewhere.is_empty() && now_ms().saturating_sub(at_ms) < limits::ONLINE_MENTION_AGE_MS_MAX {
            users.extend(&self.elsewhere);
            self.online_mentions.too_wide.push((message.id.0, channel));
        }
        self.online_mentions.note(message.id.0, users);
    }

    /// Hands an event's frame to its audience, as far as that wants it; returns how many sessions that were.
    fn deliver(&mut self, event: &Event, frame: &Bytes, wakes: &mut Vec<Waker>) -> usize {
        let is_crowd = || self.pings.len() > limits::COUNTS_LIVE_SESSIONS_MAX;
        match event {
            Event::StatusUpdated { user_id, .. } => return self.watchers.tell_status(*user_id, frame, wakes),
            Event::UserCreated { user } | Event::UserUpdated { user } if is_crowd() => {
                let own = self.users.get(&user.id).map_or(&[][..], Vec::as_slice);
                return self.watchers.tell_account((user.id, own), frame, wakes);
            }
            _ => {}
        }
        let is_large =
            |channel| self.channels.get(&channel).is_some_and(|it| it.len() > limits::COUNTS_LIVE_SESSIONS_MAX);
        if let Event::MessageCreated { message } = event
            && let channel = message.heard_in()
            && is_large(channel)
            && self.flushes.defer(channel, frame.len(), Instant::now())
        {
            return self.channels.get(&channel).map_or(0, |sessions| sessions.deliver_deferred(frame, wakes));
        }
        if let Some((channel, actor)) = self.counts.hold(event, is_large) {
            let own = actor.and_then(|actor| self.users.get(&actor)).into_iter().flatten();
            let own = own.filter(|session| session.selective);
            return push_to(self.selective(channel, false).chain(own), frame, wakes);
        }
        match event.audience() {
            Audience::Channel(channel) => self.deliver_in(channel, |_| true, frame, wakes),
            Audience::User(user) => push_to(self.users.get(&user).into_iter().flatten(), frame, wakes),
            Audience::Everyone => push_to(self.users.values().flatten().filter(|s| !s.is_guest()), frame, wakes),
            Audience::Admins => push_to(self.users.values().flatten().filter(|s| s.is_admin()), frame, wakes),
            Audience::Node => 0,
        }
    }

    /// Keeps an event for whoever is away. Whoever is removed from a channel is no longer in its audience when it comes
    /// back, so the removal is kept for it by name too.
    fn keep(&mut self, published: &Published, content: Content) {
        let pos = published.pos;
        if let Event::MemberRemoved { user_id, .. } = published.event {
            self.ring.push(Kept::addressed(pos, published.at_ms, Audience::User(user_id), content.clone()));
        }
        if published.event.audience() != Audience::Node {
            self.ring.push(Kept::event(published, content));
        }
        if let Event::MessageUpdated { message } = &published.event
            && message.deleted_ms.is_some()
        {
            self.ring.note_deletion(pos, message);
        }
    }

    /// Whether an event is needed as a frame now. A message that nobody hears is not: most of a standby's work would be
    /// for frames that nobody ever gets.
    fn needs_frame(&self, event: &Event) -> bool {
        match event {
            Event::MessageCreated { message } | Event::MessageUpdated { message } => {
                // Whom `@online` means is noted only for events that get a frame.
                let mentions_elsewhere =
                    message.everybody == Some(rows::Everybody::Online) && !self.elsewhere.is_empty();
                mentions_elsewhere || self.channels.contains_key(&message.heard_in())
            }
            Event::MessageImported { .. } | Event::MessagePurged { .. } => false,
            _ => true,
        }
    }

    /// Tells the others in a small channel how far somebody has read. Not durable, not kept.
    fn tell_read(&self, event: &Event, wakes: &mut Vec<Waker>) {
        let Event::Read { channel_id, user_id, read_seq } = *event else { return };
        let Some(sessions) = self.channels.get(&channel_id) else { return };
        if self.read_marks_hidden || sessions.len() > limits::READ_BY_TOLD_SESSIONS_MAX {
            return;
        }
        let bytes = encode(&PassingEvent::ReadBy { channel_id, user_id, read_seq });
        let others = sessions.iter().filter(|session| session.user != user_id);
        wakes.extend(others.filter_map(|session| session.outbox.push(bytes.clone())));
    }

    /// A guest hears of nobody but of itself.
    fn deliver_to_guest(&self, event: &Event, frame: &Bytes, wakes: &mut Vec<Waker>) -> usize {
        let Event::UserUpdated { user } = event else { return 0 };
        let own = self.users.get(&user.id).into_iter().flatten().filter(|session| session.is_guest());
        push_to(own, frame, wakes)
    }

    /// Keeps the subscriptions in step with the memberships, and ends the sockets of ended sessions.
    fn follow(&mut self, Published { event, at_ms, .. }: &Published) {
        match event {
            Event::MemberAdded { channel_id, member } => {
                self.moves += 1;
                let sessions = self.users.get(&member.user_id).cloned().unwrap_or_default();
                for session in sessions {
                    if session.subscribe(*channel_id) {
                        self.channels.entry(*channel_id).or_default().insert(&session);
                    }
                }
            }
            Event::MemberRemoved { channel_id, user_id } => {
                self.moves += 1;
                for session in self.users.get(user_id).cloned().unwrap_or_default() {
                    self.unsubscribe(*channel_id, &session);
                    session.unsubscribe(*channel_id);
                }
            }
            Event::MessageCreated { message } | Event::MessageUpdated { message }
                if message.everybody == Some(rows::Everybody::Online) =>
            {
                self.note_online_mention(message, *at_ms);
            }
            Event::ChatRulesUpdated { rules } => self.read_marks_hidden = rules.read_marks_hidden,
            Event::SessionEnded { user, session } => self.end_session(*user, *session),
            Event::UserUpdated { user } => {
                self.watchers.note_account(user);
                for session in self.users.get(&user.id).into_iter().flatten() {
                    session.set_role(user.role);
                }
                if user.disabled || user.role < Role::Admin {
                    let sponsored = self.sponsored.iter().filter(|session| session.sponsor == Some(user.id));
                    sponsored.for_each(|session| session.outbox.close(CloseReason::Unauthenticated));
                }
            }
            _ => {}
        }
    }

    fn end_session(&self, user: UserId, ended: SessionId) {
        for session in self.users.get(&user).into_iter().flatten() {
            if session.session == ended {
                session.outbox.close(CloseReason::Unauthenticated);
            }
        }
    }
}

impl Hub {
    /// Wakes the sessions of busy channels for the messages that wait. Must run as long as sessions are served.
    pub async fn flush_deferred(self) {
        loop {
            let due = self.state.lock().flushes.next_due(Instant::now());
            match due {
                Some(due) => tokio::time::sleep_until(due.into()).await,
                None => self.flush_due.notified().await,
            }
            let mut state = self.state.lock();
            let channels = state.flushes.take_due(Instant::now());
            let sessions = channels.iter().filter_map(|channel| state.channels.get(channel));
            let wakes: Vec<Waker> = sessions.flat_map(Subscribers::flush).collect();
            drop(state);
            wakes.into_iter().for_each(Waker::wake);
        }
    }
}

impl EventSink for Hub {
    fn start_from(&self, pos: u64) {
        let mut state = self.state.lock();
        state.ring = Ring::new(pos);
        state.pos = pos;
    }

    fn publish(&self, events: &[Published], pos: u64, wakes: &mut Vec<Waker>) {
        let wanted: Vec<bool> = {
            let state = self.state.lock();
            events.iter().map(|published| state.needs_frame(&published.event)).collect()
        };
        let frames = Frames::encode(events, &wanted);
        let mut state = self.state.lock();
        if let Some(histories) = self.histories.get().filter(|histories| histories.changes_between(state.pos, pos)) {
            // Sessions outlive a cluster's leader. They need the new history before any position of it.
            let frame = encode(&PassingEvent::History { history: histories.at(pos) });
            push_to(state.users.values().flatten().filter(|session| session.follows_history), &frame, wakes);
        }
        state.ring.note_purges(events);
        let (mut count, mut has_changes, mut delivered) = (0, false, 0);
        for (at, published) in events.iter().enumerate() {
            if matches!(published.event, Event::MessageImported { .. } | Event::MessagePurged { .. }) {
                continue;
            }
            let (event, frame) = (&published.event, wanted[at].then(|| frames.slice(at..at + 1)));
            if let Some(reply) = Change::of_reply(event) {
                state.replies.push(reply);
                self.replied.notify_one();
            }
            // Somebody may have come since, also by an event before this one.
            if frame.is_none() && !state.needs_frame(event) {
                state.keep(published, Content::Message(Box::new((event.clone(), told_pos(events, at)))));
                continue;
            }
            let frame = frame.unwrap_or_else(|| encode_event(event, told_pos(events, at)));
            count += state.deliver_to_guest(event, &frame, wakes);
            if at >= delivered {
                delivered = at + run_len(&events[at..], &wanted[at..]);
                let run = (delivered > at + 1).then(|| frames.slice(at..delivered));
                // Whoever is removed still learns of it; whoever is added hears of it by `channel.created`.
                count += (delivered - at) * state.deliver(event, run.as_ref().unwrap_or(&frame), wakes);
            }
            state.tell_read(event, wakes);
            if state.notified > 0
                && let Some(change) = Change::of(event)
            {
                state.changes.push(change);
                has_changes = true;
            }
            state.follow(published);
            has_changes |= !state.online_mentions.too_wide.is_empty();
            if let Event::ChatRulesUpdated { rules } = event {
                self.messages_per_minute.store(rules.messages_per_minute, Ordering::Relaxed);
            }
            state.keep(published, Content::Frame(frame));
        }
        state.pos = state.pos.max(pos);
        let has_flushes = !state.flushes.is_empty();
        drop(state);
        if has_flushes {
            self.flush_due.notify_one();
        }
        if has_changes {
            self.changed.notify_one();
        }
        self.deliveries.fetch_add(count as u64, Ordering::Relaxed);
    }
}

/// The position that an event's frame tells. Of an entry's events only the last one says that the whole entry was seen: a
/// client that is cut off before gets them again. Messages are one event each, so they never come twice.
fn told_pos(events: &[Published], at: usize) -> u64 {
    let Some(published) = events.get(at) else { return 0 };
    let more = events.get(at + 1).is_some_and(|next| next.pos == published.pos);
    if more { published.pos - 1 } else { published.pos }
}

/// How many of the first events go out as one piece, at least one: encoded new messages of one channel. They take one place in each
/// queue, and one slice in each write.
fn run_len(events: &[Published], encoded: &[bool]) -> usize {
    let mut channels = events.iter().zip(encoded).map(|(published, is_encoded)| match &published.event {
        Event::MessageCreated { message } if *is_encoded => Some(message.heard_in()),
        _ => None,
    });
    channels.next().flatten().map_or(1, |first| 1 + channels.take_while(|next| *next == Some(first)).count())
}

/// The frames of a batch of events, in one allocation.
struct Frames {
    bytes: Bytes,
    /// Where each event's frame starts, and where the last ends.
    offsets: Vec<usize>,
}

impl Frames {
    /// An event that is not wanted gets no bytes.
    fn encode(events: &[Published], wanted: &[bool]) -> Self {
        let mut payload = Vec::with_capacity(limits::EVENT_BYTES_TYPICAL);
        let count = wanted.iter().filter(|wanted| **wanted).count();
        let mut bytes = BytesMut::with_capacity(count * limits::EVENT_BYTES_TYPICAL);
        let mut offsets = Vec::with_capacity(events.len() + 1);
        offsets.push(0);
        for (at, (published, wanted)) in events.iter().zip(wanted).enumerate() {
            if *wanted && published.event.audience() != Audience::Node {
                payload.clear();
                write_event(&mut payload, &published.event, told_pos(events, at));
                websocket_frame::encode_text(&mut bytes, &payload);
            }
            offsets.push(bytes.len());
        }
        Self { bytes: bytes.freeze(), offsets }
    }

    fn slice(&self, events: Range<usize>) -> Bytes {
        self.bytes.slice(self.offsets[events.start]..self.offsets[events.end])
    }
}

#[cfg(test)]
mod tests {
    use holdfast_core::ids::ChannelId;

    use super::*;

    #[test]
    fn a_run_ends_at_another_channel_another_kind_of_event_or_a_missing_frame() {
        let sent =
            |channel| Event::MessageCreated { message: Message::of(ChannelId(channel), 1, &rows::Message::default()) };
        let removed = Event::MemberRemoved { channel_id: ChannelId(1), user_id: UserId(5) };
        let events = [sent(1), sent(1), removed, sent(1), sent(2), sent(2), sent(2), sent(2), sent(2)];
        let events: Vec<_> = (1..).zip(events).map(|(pos, event)| Published { pos, at_ms: 0, event }).collect();
        let encoded: Vec<_> = (0..events.len()).map(|at| at != 7).collect();
        let lengths: Vec<_> = (0..events.len()).map(|at| run_len(&events[at..], &encoded[at..])).collect();
        assert_eq!(lengths, [2, 1, 1, 1, 3, 2, 1, 1, 1]);
        let singly: Vec<_> = events[4..7].iter().map(|one| encode_event(&one.event, one.pos)).collect();
        assert_eq!(Frames::encode(&events, &encoded).slice(4..7), singly.concat());
    }
}
