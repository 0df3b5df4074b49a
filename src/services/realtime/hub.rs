//! The hub: who is connected, who gets what. The apply thread publishes through it in log order.
//!
//! - A session gets durable events in the order of their positions, each once.
//! - Publishing never waits for a session.
//! - Subscribing and catching up happen under the same lock as publishing, so nothing falls between them.

mod publish;
mod sites;

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicU32, AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::task::Waker;
use std::time::Instant;

use bytes::{Bytes, BytesMut};
use foldhash::HashMap;
use holdfast_base::websocket_frame;
use holdfast_core::chat::{apps, factors};
use holdfast_core::event::{Audience, ChatRules, Status};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{View, ViewError, ViewExt as _};
use holdfast_store::node::Node;
use parking_lot::Mutex;
use tokio::sync::{Notify, broadcast};

use super::changes::{Change, Changes, Dispatched};
use super::counts::PendingCounts;
use super::events::{PassingEvent, WatchedPerson, encode};
use super::fetch_turns::FetchTurns;
use super::flushes::Flushes;
use super::history::served::Served;
use super::history::{Histories, Verdict};
use super::notification::Notification;
use super::online::OnlineMentions;
use super::outbox::CloseReason;
use super::ring::Ring;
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
    flushes: Flushes,
    watchers: Watchers,
    counts: PendingCounts,
    /// The users who are connected to the other nodes of a cluster, or to other sites.
    elsewhere: BTreeSet<UserId>,
    /// The two parts of `elsewhere`.
    on_other_nodes: BTreeSet<UserId>,
    at_other_sites: BTreeSet<UserId>,
    linked_sites: BTreeSet<u32>,
    ring: Ring,
    served: Served,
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
    dispatched: Dispatched,
    /// The replies that have not been checked for keywords.
    replies: Changes,
    online_mentions: OnlineMentions,
}

/// The hub. Clones share it.
#[derive(Clone, Default)]
pub struct Hub {
    state: Arc<Mutex<State>>,
    deliveries: Arc<AtomicU64>,
    /// Set by the first client: the hub is older than the node.
    histories: Arc<OnceLock<Histories>>,
    /// Wakes whoever waits in [`Hub::next_changes`].
    changed: Arc<Notify>,
    replied: Arc<Notify>,
    /// Set once notifications are dispatched.
    pub(crate) list_notifications: Arc<OnceLock<super::inbox::List>>,
    /// Wakes [`Hub::flush_deferred`].
    flush_due: Arc<Notify>,
    /// How many messages each person may send a minute; 0: as the configuration says.
    messages_per_minute: Arc<AtomicU32>,
    /// Set once a link to another site listens.
    typing_for_sites: Arc<OnceLock<broadcast::Sender<sites::Typed>>>,
}

/// A session about to join.
pub(super) struct Joining<'a, E> {
    pub(super) session: &'a Arc<Session>,
    /// The position up to which the client has seen everything, if it was here before.
    pub(super) since: Option<(u64, Verdict)>,
    /// The user's channels, in order, read after [`Hub::moves`] said this: somebody in thousands of them must not hold up the events
    /// of all.
    pub(super) channels: &'a [ChannelId],
    pub(super) moves: u64,
    /// Reads them again, under the hub's lock, when somebody came or left meanwhile: they must not be older than the events that
    /// follow.
    pub(super) read_again: &'a dyn Fn() -> Result<Vec<ChannelId>, E>,
    /// Makes the first frame.
    pub(super) greeting: &'a dyn Fn(Greeting) -> Bytes,
}

/// How a session begins.
pub(super) struct Greeting {
    /// The position from which new events follow.
    pub(super) pos: u64,
    /// What was missed comes too.
    pub(super) resumed: bool,
    /// The client's position is not known to belong to this log.
    pub(super) replaced: bool,
    /// How long the client should wait before it fetches anything.
    pub(super) pause_ms: u64,
}

impl Hub {
    pub(super) fn histories(&self, node: &Node) -> &Histories {
        self.histories.get_or_init(|| Histories::new(node))
    }

    /// The history that a published position belongs to.
    #[must_use]
    pub fn history_at(&self, node: &Node, pos: u64) -> u64 {
        self.histories(node).at(pos)
    }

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
        let since = joining.since.and_then(|(pos, verdict)| match verdict {
            Verdict::Same => Some(pos),
            Verdict::Ambiguous => state.served.contains(session.session, pos).then_some(pos),
            Verdict::Replaced => None,
        });
        let missed = since.and_then(|pos| missed(&mut state.ring, pos, (session, channels)));
        let pause_ms = if session.selective && missed.is_some() { state.fetches.take(Instant::now()) } else { 0 };
        let (pos, resumed, replaced) = (state.pos, missed.is_some(), joining.since.is_some() && since.is_none());
        // A resume from before a fork must not vouch for the positions of another client with the same token.
        let continued = joining.since.filter(|(_, verdict)| resumed && *verdict == Verdict::Ambiguous);
        state.served.open(session.session, session.number, continued.map_or(pos, |(first, _)| first));
        // The connection's own task joins, so nobody needs to be woken.
        drop(session.outbox.push((joining.greeting)(Greeting { pos, resumed, replaced, pause_ms })));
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

    /// Disconnects a session. Returns the position up to which its queue got every event.
    pub(super) fn leave(&self, session: &Arc<Session>) -> u64 {
        let mut state = self.state.lock();
        let pos = state.pos;
        state.served.close(session.session, session.number, pos);
        for channel in session.unsubscribe_all() {
            state.unsubscribe(channel, session);
        }
        state.pings.slot(session).remove(session);
        state.watchers.leave(session);
        if session.sponsor.is_some() {
            state.sponsored.remove(session);
        }
        state.notified -= usize::from(session.notified);
        let Some(devices) = state.users.get_mut(&session.user) else { return state.pos };
        devices.retain(|other| !Arc::ptr_eq(other, session));
        if devices.is_empty() {
            state.users.remove(&session.user);
            state.presence_before.entry(session.user).or_insert(true);
        }
        state.pos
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
            state.deliver_in(channel, |session| session.selective, &frame, &mut wakes);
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
    pub fn typing_here(&self, typing: Typing) -> bool {
        let is_shown = self.show_typing(typing);
        if is_shown {
            self.tell_sites(typing, None);
        }
        is_shown
    }

    fn show_typing(&self, Typing { channel, stream, user }: Typing) -> bool {
        let bytes = encode(&PassingEvent::Typing { channel_id: stream, user_id: user });
        let mut state = self.state.lock();
        let count = state.typed.entry(user).or_default();
        *count += 1;
        if *count > limits::TYPING_PER_SECOND_MAX {
            return false;
        }
        let mut wakes = Vec::new();
        state.deliver_in(channel, |session| session.user != user, &bytes, &mut wakes);
        drop(state);
        wakes.into_iter().for_each(Waker::wake);
        true
    }

    /// Tells somebody, on all devices, what a program answers to a command. Not durable, not kept.
    pub fn answered(&self, user: UserId, (channel_id, command, text): (ChannelId, String, String)) {
        self.tell_user(user, &PassingEvent::Answered { channel_id, command, text });
    }

    /// Sends a part of an assistant's answer to the asker's sessions on this node.
    pub fn answer_part(&self, user: UserId, part: super::AnswerPart) {
        self.tell_user(user, &PassingEvent::AnswerPart(part));
    }

    fn tell_user(&self, user: UserId, event: &PassingEvent) {
        let bytes = encode(event);
        let state = self.state.lock();
        let devices = state.users.get(&user).into_iter().flatten();
        let wakes: Vec<Waker> = devices.filter_map(|session| session.outbox.push(bytes.clone())).collect();
        drop(state);
        wakes.into_iter().for_each(Waker::wake);
    }

    /// [`Hub::pos`], and the position up to which every notification is in its session's queue.
    pub(super) fn positions(&self) -> (u64, u64) {
        let state = self.state.lock();
        (state.pos, state.dispatched.pos(&state.changes, state.pos))
    }

    /// Whether an event after `pos` may have notified a session's user.
    pub(super) fn may_have_notified(&self, session: &Session, pos: u64) -> bool {
        let state = self.state.lock();
        let channels = session.channels.lock();
        let audiences = channels.iter().copied().map(Audience::Channel).chain([Audience::User(session.user)]);
        pos > state.pos || state.ring.may_notify_after(pos, audiences)
    }

    /// Waits for changes that may notify somebody. The caller has finished the previous ones.
    pub(crate) async fn next_changes(&self) -> Vec<Change> {
        self.state.lock().dispatched.end();
        self.changed.notified().await;
        let (changes, overflowed) = {
            let state = &mut *self.state.lock();
            state.dispatched.begin(state.pos);
            state.changes.take()
        };
        if overflowed {
            let frame = encode(&PassingEvent::Notification { notification: None, quiet: false });
            self.online_here().into_iter().for_each(|user| self.send_notification(user, &frame));
            return Vec::new();
        }
        changes
    }

    /// Waits for new or edited replies.
    pub(crate) async fn next_replies(&self) -> Vec<Change> {
        self.replied.notified().await;
        let (replies, overflowed) = self.state.lock().replies.take();
        if overflowed {
            tracing::warn!(checked = replies.len(), "too many replies at once: the rest are not checked for keywords");
        }
        replies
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
        state.on_other_nodes = users;
        state.update_elsewhere();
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

    /// Closes the sessions that a change to their app has made void.
    pub fn close_void_app_sessions(&self, view: &impl View, now_ms: u64) -> Result<(), ViewError> {
        for id in self.online_here() {
            if apps::owner_of(view, id.0)?.is_some() {
                let sessions = self.state.lock().users.get(&id).cloned().unwrap_or_default();
                let void = sessions.iter().filter(|one| crate::auth::signed_in(view, one.session, now_ms).is_err());
                void.for_each(|session| session.outbox.close(CloseReason::Unauthenticated));
            }
        }
        Ok(())
    }

    /// Closes the sessions that have reached the idle time-out.
    pub fn close_idle_sessions(&self, view: &impl View, now_ms: u64) -> Result<(), ViewError> {
        let sessions: Vec<Arc<Session>> = self.state.lock().users.values().flatten().cloned().collect();
        for session in sessions {
            if holdfast_core::security::idle::is_idle(view, session.session, now_ms)? {
                session.outbox.close(CloseReason::Unauthenticated);
            }
        }
        Ok(())
    }

    /// Closes every session.
    pub fn close_all(&self, reason: CloseReason) {
        // After a restart nobody would know what was held back.
        self.tick_counts();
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
    fn update_elsewhere(&mut self) {
        let users = &self.on_other_nodes | &self.at_other_sites;
        for user in self.elsewhere.symmetric_difference(&users) {
            let was_online = self.is_online(*user);
            self.presence_before.entry(*user).or_insert(was_online);
        }
        self.elsewhere = users;
    }

    fn is_online(&self, user: UserId) -> bool {
        self.users.contains_key(&user) || self.elsewhere.contains(&user)
    }

    fn online(&self) -> impl Iterator<Item = UserId> {
        self.users.keys().chain(self.only_elsewhere()).copied()
    }

    fn only_elsewhere(&self) -> impl Iterator<Item = &UserId> {
        self.elsewhere.iter().filter(|user| !self.users.contains_key(*user))
    }

    fn subscribers(&self, channel: ChannelId) -> impl Iterator<Item = &Arc<Session>> {
        self.channels.get(&channel).into_iter().flat_map(Subscribers::iter)
    }

    fn selective(&self, channel: ChannelId, wanted: bool) -> impl Iterator<Item = &Arc<Session>> {
        self.channels.get(&channel).into_iter().flat_map(move |sessions| sessions.selective(wanted))
    }

    /// Queues a frame for some sessions of a channel, and returns how many those are.
    fn deliver_in(
        &self,
        channel: ChannelId,
        wanted: impl Fn(&Session) -> bool + Sync,
        frame: &Bytes,
        wakes: &mut Vec<Waker>,
    ) -> usize {
        self.channels.get(&channel).map_or(0, |sessions| sessions.deliver(wanted, frame, wakes))
    }

    fn unsubscribe(&mut self, channel: ChannelId, session: &Session) {
        if let Some(sessions) = self.channels.get_mut(&channel) {
            sessions.remove(session);
            if sessions.is_empty() {
                self.channels.remove(&channel);
            }
        }
    }
}
