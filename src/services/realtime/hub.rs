//! The hub: who is connected, who gets what. The apply thread publishes through it in log order.
//!
//! - A session gets durable events in the order of their positions, each once.
//! - Publishing never waits for a session.
//! - Subscribing and catching up happen under the same lock as publishing, so nothing falls between them.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, AtomicU64, Ordering};
use std::task::Waker;
use std::time::Instant;

use bytes::{Bytes, BytesMut};
use holdfast_base::clock::now_ms;
use holdfast_base::websocket_frame;
use holdfast_core::chat::factors;
use holdfast_core::event::{Audience, ChatRules, Event, Message, Status};
use holdfast_core::ids::{ChannelId, SessionId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::rows::Role;
use holdfast_core::view::{View, ViewError, ViewExt as _};
use holdfast_store::node::{EventSink, Published};
use parking_lot::Mutex;
use tokio::sync::Notify;

use super::changes::{Change, Changes};
use super::counts::PendingCounts;
use super::events::{DurableEvent, PassingEvent, WatchedPerson, encode, encode_event, write_json};
use super::fetch_turns::FetchTurns;
use super::notification::Notification;
use super::online::OnlineMentions;
use super::outbox::CloseReason;
use super::replay::Lane;
use super::ring::{Content, Kept, Ring};
use super::session::Session;
use super::subscribers::{PingWheel, Subscribers};
use super::watch::Watchers;
use crate::gossip::{self, Gossip, Typing};
use crate::limits;

/// Numbers for the status page and the metrics.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct HubStats {
    /// Connected sessions.
    pub sessions: usize,
    /// Users with at least one connected session, in a cluster on any node.
    pub users_online: usize,
    /// Frames handed to sessions since the start.
    pub deliveries: u64,
}

#[derive(Default)]
struct State {
    channels: HashMap<ChannelId, Subscribers>,
    users: HashMap<UserId, Vec<Arc<Session>>>,
    pings: PingWheel,
    /// The sessions of bots with a token.
    sponsored: Subscribers,
    fetches: FetchTurns,
    watchers: Watchers,
    counts: PendingCounts,
    /// The users who are connected to the other nodes of a cluster.
    elsewhere: BTreeSet<UserId>,
    ring: Ring,
    /// The log position up to which everything was published.
    pos: u64,
    /// How often a member came to a channel or left one.
    moves: u64,
    /// Nobody is told how far others have read.
    read_marks_hidden: bool,
    /// Users whose presence changed since the last tick, with whether they were online then.
    presence_before: HashMap<UserId, bool>,
    /// How often each user has said "typing" in this second.
    typed: HashMap<UserId, u32>,
    /// How many sessions get `notification` events.
    notified: usize,
    changes: Changes,
    online_mentions: OnlineMentions,
}

/// The hub. Clones share it.
#[derive(Clone, Default)]
pub struct Hub {
    state: Arc<Mutex<State>>,
    deliveries: Arc<AtomicU64>,
    /// Wakes whoever waits in [`Hub::next_changes`].
    changed: Arc<Notify>,
    /// How many messages each person may send a minute; 0: as the configuration says.
    messages_per_minute: Arc<AtomicU32>,
}

/// A session about to join.
pub(super) struct Joining<'a, E> {
    pub(super) session: &'a Arc<Session>,
    /// The position up to which the client has seen everything, if it was here before.
    pub(super) since: Option<u64>,
    /// The user's channels, in order, read after [`Hub::moves`] said this: somebody in thousands of them must not hold up the events
    /// of all.
    pub(super) channels: &'a [ChannelId],
    pub(super) moves: u64,
    /// Reads them again, under the hub's lock, when somebody came or left meanwhile: they must not be older than the events that
    /// follow.
    pub(super) read_again: &'a dyn Fn() -> Result<Vec<ChannelId>, E>,
    /// Makes the first frame from the position from which events follow, whether what was missed comes too, and how many
    /// milliseconds the client should wait before it fetches anything.
    pub(super) greeting: &'a dyn Fn(u64, bool, u64) -> Bytes,
}

impl Hub {
    /// Connects a session: its first frame is the greeting, then comes what it missed, then what happens.
    pub(super) fn join<E>(&self, joining: &Joining<'_, E>) -> Result<(), E> {
        let session = joining.session;
        let mut state = self.state.lock();
        let read_again;
        let channels = if state.moves == joining.moves {
            joining.channels
        } else {
            read_again = (joining.read_again)()?;
            &read_again
        };
        // A position that was never reached is one of another history, such as before a restore: start afresh.
        let since = joining.since.filter(|pos| *pos <= state.pos);
        let missed = since.and_then(|pos| missed(&mut state.ring, pos, (session, channels)));
        let pause_ms = if session.selective && missed.is_some() { state.fetches.take(Instant::now()) } else { 0 };
        // The connection's own task joins, so nobody needs to be woken.
        drop(session.outbox.push((joining.greeting)(state.pos, missed.is_some(), pause_ms)));
        if session.sponsor.is_some() {
            state.sponsored.insert(session);
        }
        for frame in missed.into_iter().flatten() {
            drop(session.outbox.push(frame));
        }
        session.subscribe_all(channels);
        for channel in channels {
            state.channels.entry(*channel).or_default().insert(session);
        }
        state.pings.slot(session).insert(session);
        state.watchers.join(session);
        state.notified += usize::from(session.notified);
        if !state.is_online(session.user) {
            state.presence_before.entry(session.user).or_insert(false);
        }
        state.users.entry(session.user).or_default().push(session.clone());
        Ok(())
    }

    /// How often a member came to a channel or left one, as far as sessions were told.
    #[must_use]
    pub(super) fn moves(&self) -> u64 {
        self.state.lock().moves
    }

    /// How many WebSockets a user has open.
    pub(super) fn sockets_of(&self, user: UserId) -> usize {
        self.state.lock().users.get(&user).map_or(0, Vec::len)
    }

    /// Disconnects a session.
    pub(super) fn leave(&self, session: &Arc<Session>) {
        let mut state = self.state.lock();
        for channel in session.unsubscribe_all() {
            state.unsubscribe(channel, session);
        }
        state.pings.slot(session).remove(session);
        state.watchers.leave(session);
        if session.sponsor.is_some() {
            state.sponsored.remove(session);
        }
        state.notified -= usize::from(session.notified);
        let Some(devices) = state.users.get_mut(&session.user) else { return };
        devices.retain(|other| !Arc::ptr_eq(other, session));
        if devices.is_empty() {
            state.users.remove(&session.user);
            state.presence_before.entry(session.user).or_insert(true);
        }
    }

    /// Has a selective session hear of these distinct people from now on, and sends it their presence and status.
    pub(super) fn watch(
        &self,
        session: &Arc<Session>,
        people: &[UserId],
        status_of: impl Fn(UserId) -> Result<Option<Status>, ViewError>,
    ) -> Result<(), ViewError> {
        let people = if session.is_guest() { &[] } else { people };
        let read = || people.iter().map(|person| status_of(*person)).collect::<Result<Vec<_>, _>>();
        let (mut state, statuses) = loop {
            let changes = self.state.lock().watchers.status_changes(people);
            let statuses = read()?;
            let state = self.state.lock();
            // What was read must not be older than an event that the session has already got.
            if state.watchers.status_changes(people) == changes {
                break (state, statuses);
            }
        };
        state.watchers.watch(session, people);
        let described = people.iter().zip(statuses).map(|(user, status)| {
            // As of the last tick, because the next one tells only what differs from that.
            let online = state.presence_before.get(user).copied().unwrap_or_else(|| state.is_online(*user));
            WatchedPerson { user_id: *user, online, status, user: state.watchers.changed_account(*user) }
        });
        // The connection's own task asks, so nobody needs to be woken.
        drop(session.outbox.push(encode(&PassingEvent::Watched { people: described.collect() })));
        Ok(())
    }

    /// Sends selective sessions the counts and the changes of members that were held back. Called every [`limits::COUNTS_SECONDS`].
    pub fn tick_counts(&self) {
        let (mut state, mut wakes) = (self.state.lock(), Vec::new());
        for (channel, frame) in state.counts.take() {
            wakes.extend(state.selective(channel, true).filter_map(|session| session.outbox.push(frame.clone())));
            // A client that is away may have passed the position of the events that it was spared.
            let (pos, audience) = (state.pos + 1, Audience::Channel(channel));
            state.ring.push(Kept::addressed(pos, audience, Lane::Selective, Content::Frame(frame)));
        }
        drop(state);
        wakes.into_iter().for_each(Waker::wake);
    }

    /// The log position up to which everything was published.
    #[must_use]
    pub fn pos(&self) -> u64 {
        self.state.lock().pos
    }

    /// Tells the other members of a channel that somebody types. Not durable, not kept.
    pub fn typing(&self, typing: Typing, gossip: &Gossip) {
        if self.typing_here(typing) {
            gossip.tell(|| gossip::Message::Typing(typing));
        }
    }

    /// The same for the sessions of this node only. Returns false if the user is above the rate limit.
    pub fn typing_here(&self, Typing { channel, stream, user }: Typing) -> bool {
        let bytes = encode(&PassingEvent::Typing { channel_id: stream, user_id: user });
        let mut state = self.state.lock();
        let count = state.typed.entry(user).or_default();
        *count += 1;
        if *count > limits::TYPING_PER_SECOND_MAX {
            return false;
        }
        let others = state.subscribers(channel).filter(|session| session.user != user);
        let wakes: Vec<Waker> = others.filter_map(|session| session.outbox.push(bytes.clone())).collect();
        drop(state);
        wakes.into_iter().for_each(Waker::wake);
        true
    }

    /// Tells somebody, on all devices, what a program answers to a command. Not durable, not kept.
    pub fn answered(&self, user: UserId, (channel_id, command, text): (ChannelId, String, String)) {
        let bytes = encode(&PassingEvent::Answered { channel_id, command, text });
        let state = self.state.lock();
        let devices = state.users.get(&user).into_iter().flatten();
        let wakes: Vec<Waker> = devices.filter_map(|session| session.outbox.push(bytes.clone())).collect();
        drop(state);
        wakes.into_iter().for_each(Waker::wake);
    }

    /// Waits for changes that may notify somebody.
    pub(crate) async fn next_changes(&self) -> Vec<Change> {
        self.changed.notified().await;
        let changes = self.state.lock().changes.take();
        if changes.is_none() {
            let frame = encode(&PassingEvent::Notification { notification: None, quiet: false });
            self.online_here().into_iter().for_each(|user| self.send_notification(user, &frame));
        }
        changes.unwrap_or_default()
    }

    /// The members of a channel who have a session that gets `notification` events.
    pub(crate) fn notified_members(&self, channel: ChannelId) -> Vec<UserId> {
        let state = self.state.lock();
        let sessions = state.subscribers(channel);
        let mut users: Vec<_> = sessions.filter(|session| session.notified).map(|session| session.user).collect();
        drop(state);
        users.sort_unstable();
        users.dedup();
        users
    }

    /// The members who were connected when a message with `@online` was sent, in order.
    pub(crate) fn online_at(&self, message: u64) -> Arc<[UserId]> {
        self.state.lock().online_mentions.of(message)
    }

    /// Sends a `notification` event. Not durable, not kept.
    pub(crate) fn notify(&self, user: UserId, notification: Notification, quiet: bool) {
        self.send_notification(user, &encode(&PassingEvent::Notification { notification: Some(notification), quiet }));
    }

    fn send_notification(&self, user: UserId, frame: &Bytes) {
        let state = self.state.lock();
        let devices = state.users.get(&user).into_iter().flatten().filter(|session| session.notified);
        let wakes: Vec<Waker> = devices.filter_map(|session| session.outbox.push(frame.clone())).collect();
        drop(state);
        wakes.into_iter().for_each(Waker::wake);
    }

    /// Says how people are to chat; from then on the hub follows what the organisation wants.
    pub fn learn_rules(&self, rules: &ChatRules) {
        self.state.lock().read_marks_hidden = rules.read_marks_hidden;
        self.messages_per_minute.store(rules.messages_per_minute, Ordering::Relaxed);
    }

    /// How many messages each person may send a minute; 0: as the configuration says.
    #[must_use]
    pub fn messages_per_minute(&self) -> u32 {
        self.messages_per_minute.load(Ordering::Relaxed)
    }

    /// Whether somebody has a page open.
    pub(crate) fn is_online(&self, user: UserId) -> bool {
        self.state.lock().is_online(user)
    }

    /// The users who are online, in a cluster on any node.
    #[must_use]
    pub fn online(&self) -> Vec<UserId> {
        self.state.lock().online().collect()
    }

    /// Those of these people who are online, or those who are not.
    #[must_use]
    pub fn with_presence(&self, people: &[UserId], online: bool) -> Vec<UserId> {
        let state = self.state.lock();
        people.iter().copied().filter(|user| state.is_online(*user) == online).collect()
    }

    /// The users who are connected to this node.
    #[must_use]
    pub fn online_here(&self) -> Vec<UserId> {
        self.state.lock().users.keys().copied().collect()
    }

    /// Replaces the users who are connected to the other nodes of a cluster. Sessions learn of it at the next tick.
    pub fn set_online_elsewhere(&self, users: BTreeSet<UserId>) {
        let state = &mut *self.state.lock();
        for user in state.elsewhere.symmetric_difference(&users) {
            let was_online = state.is_online(*user);
            state.presence_before.entry(*user).or_insert(was_online);
        }
        state.elsewhere = users;
    }

    /// Drops the users of other nodes who are no members from the lists of recent `@online` mentions, to save memory. The hub knows
    /// the channels of its own sessions only, and the apply thread must not look up the others.
    pub(crate) fn narrow_online_mentions(&self, view: &impl View) -> Result<(), ViewError> {
        let too_wide = std::mem::take(&mut self.state.lock().online_mentions.too_wide);
        for (message, channel) in too_wide {
            let mut members = Vec::new();
            for user in self.online_at(message).iter() {
                members.extend(view.get(&Key::Membership(*user, channel))?.map(|_| *user));
            }
            self.state.lock().online_mentions.narrow(message, members);
        }
        Ok(())
    }

    /// Tells everybody whose presence changed since the last call. Called about once a second: people who come and go
    /// in between are not mentioned, and a thousand who arrive together are one frame.
    pub fn tick_presence(&self) {
        let mut state = self.state.lock();
        state.typed.clear();
        let before = std::mem::take(&mut state.presence_before);
        let changed = before.into_iter().filter(|(user, was_online)| *was_online != state.is_online(*user));
        let changes: Vec<(UserId, bool)> = changed.map(|(user, was_online)| (user, !was_online)).collect();
        if changes.is_empty() {
            return;
        }
        let wakes = state.watchers.tell_presence(&changes);
        drop(state);
        wakes.into_iter().for_each(Waker::wake);
    }

    /// Pings the sessions that are due, each once in [`limits::WS_PING_SECONDS`], and closes those of them that have expired or
    /// have been silent for too long. Called every second; one shared frame, no timer per connection.
    pub fn tick_pings(&self, now: Instant, now_ms: u64) {
        let mut ping = BytesMut::new();
        websocket_frame::encode_ping(&mut ping, b"");
        let ping = ping.freeze();
        let sessions = self.state.lock().pings.due(now);
        for session in sessions {
            if session.silent_seconds(now) >= limits::WS_SILENT_SECONDS_MAX {
                session.outbox.close(CloseReason::Silent);
            } else if now_ms >= session.expires_ms {
                session.outbox.close(CloseReason::Unauthenticated);
            } else if let Some(waker) = session.outbox.push(ping.clone()) {
                waker.wake();
            }
        }
    }

    /// Has those connect again who lack a second factor that their role demands: `hello` then refuses them, and says why.
    pub fn demand_factors(&self, view: &impl View) -> Result<(), ViewError> {
        if factors::rules(view)?.roles.is_empty() {
            return Ok(());
        }
        for id in self.online_here() {
            if let Some(user) = view.row::<rows::User>(Key::User(id))?
                && factors::is_needed(view, &user)?
            {
                for session in self.state.lock().users.get(&id).into_iter().flatten() {
                    session.outbox.close(CloseReason::Resync);
                }
            }
        }
        Ok(())
    }

    /// Closes every session.
    pub fn close_all(&self, reason: CloseReason) {
        let sessions: Vec<Arc<Session>> = self.state.lock().users.values().flatten().cloned().collect();
        for session in sessions {
            session.outbox.close(reason);
        }
    }

    /// How many sessions are connected.
    #[must_use]
    pub fn sessions(&self) -> usize {
        self.state.lock().pings.len()
    }

    /// Numbers for the status page and the metrics.
    #[must_use]
    pub fn stats(&self) -> HubStats {
        let state = self.state.lock();
        HubStats {
            sessions: state.pings.len(),
            users_online: state.users.len() + state.only_elsewhere().count(),
            deliveries: self.deliveries.load(Ordering::Relaxed),
        }
    }
}

/// The frames that a session missed, or `None` when some are gone.
fn missed(ring: &mut Ring, pos: u64, who: (&Session, &[ChannelId])) -> Option<Vec<Bytes>> {
    let (session, channels) = who;
    let others = [
        Some(Audience::User(session.user)),
        (!session.is_guest()).then_some(Audience::Everyone),
        session.is_admin().then_some(Audience::Admins),
    ];
    let audiences = channels.iter().copied().map(Audience::Channel).chain(others.into_iter().flatten());
    let frames = ring.after(pos, audiences, session.selective)?;
    // More than the session's queue takes would only close it again: a fresh page is the shorter way.
    let bytes: usize = frames.iter().map(|frame| frame.len() + limits::SESSION_FRAME_OVERHEAD_BYTES).sum();
    (bytes <= limits::SESSION_QUEUE_BYTES_MAX / 2).then_some(frames)
}

impl State {
    fn is_online(&self, user: UserId) -> bool {
        self.users.contains_key(&user) || self.elsewhere.contains(&user)
    }

    fn online(&self) -> impl Iterator<Item = UserId> {
        self.users.keys().chain(self.only_elsewhere()).copied()
    }

    fn only_elsewhere(&self) -> impl Iterator<Item = &UserId> {
        self.elsewhere.iter().filter(|user| !self.users.contains_key(*user))
    }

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

    fn subscribers(&self, channel: ChannelId) -> impl Iterator<Item = &Arc<Session>> {
        self.channels.get(&channel).into_iter().flat_map(Subscribers::iter)
    }

    fn selective(&self, channel: ChannelId, wanted: bool) -> impl Iterator<Item = &Arc<Session>> {
        self.channels.get(&channel).into_iter().flat_map(move |sessions| sessions.selective(wanted))
    }

    fn unsubscribe(&mut self, channel: ChannelId, session: &Session) {
        if let Some(sessions) = self.channels.get_mut(&channel) {
            sessions.remove(session);
            if sessions.is_empty() {
                self.channels.remove(&channel);
            }
        }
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
        let mut count = 0;
        let mut push = |session: &Arc<Session>| {
            count += 1;
            wakes.extend(session.outbox.push(frame.clone()));
        };
        let is_large =
            |channel| self.channels.get(&channel).is_some_and(|it| it.len() > limits::COUNTS_LIVE_SESSIONS_MAX);
        if let Some((channel, actor)) = self.counts.hold(event, is_large) {
            let own = actor.and_then(|actor| self.users.get(&actor)).into_iter().flatten();
            let own = own.filter(|session| session.selective);
            self.selective(channel, false).chain(own).for_each(push);
            return count;
        }
        match event.audience() {
            Audience::Channel(channel) => self.subscribers(channel).for_each(&mut push),
            Audience::User(user) => self.users.get(&user).into_iter().flatten().for_each(&mut push),
            Audience::Everyone => self.users.values().flatten().filter(|s| !s.is_guest()).for_each(&mut push),
            Audience::Admins => self.users.values().flatten().filter(|s| s.is_admin()).for_each(&mut push),
            Audience::Node => {}
        }
        count
    }

    /// Keeps an event for whoever is away. Whoever is removed from a channel is no longer in its audience when it comes
    /// back, so the removal is kept for it by name too.
    fn keep(&mut self, published: &Published, content: Content) {
        let pos = published.pos;
        if let Event::MemberRemoved { user_id, .. } = published.event {
            self.ring.push(Kept::addressed(pos, Audience::User(user_id), Lane::All, content.clone()));
        }
        if published.event.audience() != Audience::Node {
            self.ring.push(Kept::event(pos, &published.event, content));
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
        own.map(|session| wakes.extend(session.outbox.push(frame.clone()))).count()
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
        let frames = encode_all(events, &wanted);
        let mut state = self.state.lock();
        let (mut count, mut has_changes) = (0, false);
        for (at, (published, frame)) in events.iter().zip(frames).enumerate() {
            let event = &published.event;
            // Somebody may have come since, also by an event before this one.
            if frame.is_none() && !state.needs_frame(event) {
                state.keep(published, Content::Message(Box::new((event.clone(), told_pos(events, at)))));
                continue;
            }
            let frame = frame.unwrap_or_else(|| encode_event(event, told_pos(events, at)));
            count += state.deliver_to_guest(event, &frame, wakes);
            // Whoever is removed still learns of it; whoever is added hears of it by `channel.created`.
            count += state.deliver(event, &frame, wakes);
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
        drop(state);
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

/// Encodes those of a batch that are wanted into one allocation; each frame is a slice of it.
fn encode_all(events: &[Published], wanted: &[bool]) -> Vec<Option<Bytes>> {
    let mut payload = Vec::new();
    let count = wanted.iter().filter(|wanted| **wanted).count();
    let mut frames = BytesMut::with_capacity(count * limits::EVENT_BYTES_TYPICAL);
    let mut ends = Vec::with_capacity(events.len());
    for (at, (published, wanted)) in events.iter().zip(wanted).enumerate() {
        payload.clear();
        if *wanted && published.event.audience() != Audience::Node {
            write_json(&mut payload, &DurableEvent { event: &published.event, pos: told_pos(events, at) });
            websocket_frame::encode_text(&mut frames, &payload);
        }
        ends.push(wanted.then_some(frames.len()));
    }
    let frames = frames.freeze();
    let mut start = 0;
    let slice = |end: Option<usize>| {
        let frame = frames.slice(start..end?);
        start = end?;
        Some(frame)
    };
    ends.into_iter().map(slice).collect()
}
