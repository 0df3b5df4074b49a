//! One WebSocket session: `hello`, then requests in and events out until one side ends it.

use std::net::IpAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering};
use std::task::Waker;
use std::time::{Duration, Instant};

use bytes::{Bytes, BytesMut};
use holdfast_base::clock::now_ms;
use holdfast_base::websocket_frame::{self, Incoming};
use holdfast_core::access;
use holdfast_core::chat::bots::NEVER_MS;
use holdfast_core::chat::{apps, statuses};
use holdfast_core::command::Command;
use holdfast_core::event::Status;
use holdfast_core::ids::{ChannelId, SessionId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows::{self, Role};
use holdfast_core::view::{Direction, View, ViewError, ViewExt};
use holdfast_replication::Face;
use holdfast_store::node::{Answer, AnswerSink, Node, ProposeError, ReplyTo};
use parking_lot::Mutex;
use tokio::io::{AsyncRead, AsyncWrite};

use super::history::Cursor;
use super::hub::{Greeting, Hub, Joining};
use super::outbox::{CloseReason, Outbox};
use super::protocol::{self, Empty, HelloBody, Op, PosBody};
use super::read_marks::ReadMarks;
use super::socket::{Socket, Step};
use crate::actions::mentions::Text;
use crate::actions::{ApiError, Caller, messages, sign_in_rules};
use crate::auth::names::SignInNames;
use crate::auth::send_limit::SendLimiter;
use crate::auth::shares::{Party, Share, Shares};
use crate::auth::{Identity, authenticate, signed_in};
use crate::gossip::{Gossip, Typing};

use crate::limits;

/// What every session works with.
#[derive(Clone)]
pub struct SessionContext {
    /// What each user may take of the server.
    pub shares: Shares,
    /// The node.
    pub node: Node,
    /// The hub.
    pub hub: Hub,
    /// The read marks.
    pub read_marks: ReadMarks,
    /// What clients are told of the pair.
    pub face: Face,
    /// Whom texts call.
    pub names: SignInNames,
    /// How much each user may have written.
    pub sends: Arc<SendLimiter>,
    /// Reaches the other nodes of a cluster.
    pub gossip: Gossip,
}

/// A new connection.
pub struct Arrival {
    /// The bearer token of the upgrade request, if it had one.
    pub token: Option<String>,
    /// Where it came from.
    pub address: IpAddr,
    /// It asked for `notification` events.
    pub notified: bool,
    /// It asked for the presence and status of only the people that it watches, and for counts in large channels.
    pub selective: bool,
    /// The site that it means, if it has named one.
    pub site: Option<u32>,
    /// The origin of its page, unless that is one of this server's.
    pub foreign_origin: Option<String>,
    /// The history of the position in its `hello`.
    pub history: Option<u64>,
    /// It asked for `history` events.
    pub follows_history: bool,
}

impl Arrival {
    /// A connection without options.
    pub(super) const fn plain(address: IpAddr) -> Self {
        Self {
            token: None,
            address,
            notified: false,
            selective: false,
            site: None,
            foreign_origin: None,
            history: None,
            follows_history: false,
        }
    }
}

/// The part of a session that the hub and the node's threads see.
pub(super) struct Session {
    /// Unique in this process.
    pub(super) number: u64,
    /// Of a bot with a token: the admin who issued it.
    pub(super) sponsor: Option<UserId>,
    /// The user's share of the server.
    pub(super) share: Arc<Share>,
    pub(super) user: UserId,
    pub(super) session: SessionId,
    address: IpAddr,
    /// Gets `notification` events.
    pub(super) notified: bool,
    /// See [`Arrival::selective`].
    pub(super) selective: bool,
    /// Gets `history` events.
    pub(super) follows_history: bool,
    /// When the session ends, in Unix milliseconds.
    pub(super) expires_ms: u64,
    /// Sees only what concerns its channels; follows the user's role.
    guest: AtomicBool,
    /// Hears what concerns those who administer; likewise.
    admin: AtomicBool,
    pub(super) outbox: Outbox,
    /// In order: some people are in thousands.
    pub(super) channels: Mutex<Vec<ChannelId>>,
    unanswered: AtomicU32,
    /// A `notifications` request is in progress.
    pub(super) is_listing: AtomicBool,
    started: Instant,
    /// When the client was last heard, in seconds after `started`.
    heard_seconds: AtomicU64,
}

impl Session {
    fn new(identity: &Identity, arrival: &Arrival, (share, sponsor): (Arc<Share>, Option<UserId>)) -> Self {
        static NEXT_NUMBER: AtomicU64 = AtomicU64::new(0);
        Self {
            number: NEXT_NUMBER.fetch_add(1, Ordering::Relaxed),
            share,
            sponsor,
            user: UserId(identity.user.id),
            session: SessionId(identity.session.id),
            address: arrival.address,
            notified: arrival.notified,
            selective: arrival.selective,
            follows_history: arrival.follows_history,
            expires_ms: identity.session.expires_ms,
            guest: AtomicBool::new(identity.user.role() == Role::Guest),
            admin: AtomicBool::new(identity.user.role() >= Role::Admin),
            outbox: Outbox::default(),
            channels: Mutex::default(),
            unanswered: AtomicU32::new(0),
            is_listing: AtomicBool::new(false),
            started: Instant::now(),
            heard_seconds: AtomicU64::new(0),
        }
    }

    #[cfg(test)]
    pub(super) fn for_test(selective: bool) -> Self {
        let address = [127, 0, 0, 1].into();
        let arrival = Arrival { selective, ..Arrival::plain(address) };
        let identity = Identity { user: Arc::default(), session: Arc::default(), needs_factor: false };
        Self::new(&identity, &arrival, (Shares::default().of(Party::User(0)), None))
    }

    /// Whether the user is a guest.
    pub(super) fn is_guest(&self) -> bool {
        self.guest.load(Ordering::Relaxed)
    }

    /// Whether the user administers.
    pub(super) fn is_admin(&self) -> bool {
        self.admin.load(Ordering::Relaxed)
    }

    /// Follows a change of the user's role.
    pub(super) fn set_role(&self, role: Role) {
        // A bot with a token has the rights of a guest, whatever its account says.
        let role = if self.sponsor.is_some() { Role::Guest } else { role };
        self.guest.store(role == Role::Guest, Ordering::Relaxed);
        self.admin.store(role >= Role::Admin, Ordering::Relaxed);
    }

    /// Notes the first channels, in order.
    pub(super) fn subscribe_all(&self, channels: &[ChannelId]) {
        channels.clone_into(&mut self.channels.lock());
    }

    /// Forgets all channels, and returns them.
    pub(super) fn unsubscribe_all(&self) -> Vec<ChannelId> {
        std::mem::take(&mut *self.channels.lock())
    }

    /// Notes a channel; false when it was known.
    pub(super) fn subscribe(&self, channel: ChannelId) -> bool {
        let mut channels = self.channels.lock();
        let place = channels.binary_search(&channel);
        if let Err(at) = place {
            channels.insert(at, channel);
        }
        place.is_err()
    }

    /// Forgets a channel.
    pub(super) fn unsubscribe(&self, channel: ChannelId) {
        let mut channels = self.channels.lock();
        if let Ok(at) = channels.binary_search(&channel) {
            channels.remove(at);
        }
    }

    fn heard(&self) {
        self.heard_seconds.store(self.started.elapsed().as_secs(), Ordering::Relaxed);
    }

    /// For how long the client has said nothing, in seconds.
    pub(super) fn silent_seconds(&self, now: Instant) -> u64 {
        let heard = self.started + Duration::from_secs(self.heard_seconds.load(Ordering::Relaxed));
        now.saturating_duration_since(heard).as_secs()
    }
}

impl AnswerSink for Session {
    fn answer(&self, tag: &str, result: Result<&Answer, &ProposeError>) -> Option<Waker> {
        self.unanswered.fetch_sub(1, Ordering::Relaxed);
        self.share.unanswered.fetch_sub(1, Ordering::Relaxed);
        self.outbox.push(protocol::answer(tag, result))
    }
}

/// Serves a connection to its end.
pub async fn serve<S: AsyncRead + AsyncWrite + Unpin>(context: SessionContext, stream: S, arrival: Arrival) {
    let mut socket = Socket::new(stream);
    let patience = Duration::from_secs(limits::WS_HELLO_SECONDS_MAX);
    // The greeting and the close are boxed: the task lives for days, and is as large as its largest state.
    let greeted = match Box::pin(tokio::time::timeout(patience, greet(&context, &mut socket, arrival))).await {
        Ok(greeted) => greeted,
        Err(_) => Err(CloseReason::HelloTimeout),
    };
    let reason = match greeted {
        Ok(session) => {
            let reason = converse(&context, &mut socket, &session).await;
            context.hub.leave(&session);
            reason
        }
        Err(reason) => reason,
    };
    Box::pin(socket.close(reason)).await;
}

/// Waits for `hello` and connects the session to the hub.
async fn greet<S: AsyncRead + AsyncWrite + Unpin>(
    context: &SessionContext,
    socket: &mut Socket<S>,
    arrival: Arrival,
) -> Result<Arc<Session>, CloseReason> {
    let text = first_message(socket).await?;
    let refuse = |socket: &mut Socket<S>, id: Option<&str>, error: &ApiError, reason| {
        socket.push(protocol::error(id, error));
        Err(reason)
    };
    let (id, op) = match protocol::parse(&text) {
        Ok(request) => request,
        Err(m) => return refuse(socket, m.id.as_deref(), &m.error, CloseReason::Protocol),
    };
    let Op::Hello { token, pos } = op else {
        let error = ApiError::invalid_body("the first request must be `hello`".to_owned());
        return refuse(socket, Some(&id), &error, CloseReason::Protocol);
    };
    // In a cluster the token and the position may come from a node that is ahead of this one.
    if context.node.barrier().await.is_err() || !context.node.serves() {
        let error = ApiError::from(&ProposeError::NotActive).with_nodes(&context.face);
        return refuse(socket, Some(&id), &error, CloseReason::NotActive);
    }
    let Some(token) = token.or_else(|| arrival.token.clone()) else {
        return refuse(socket, Some(&id), &ApiError::unauthenticated(), CloseReason::Unauthenticated);
    };
    let identity = match authenticate(context.node.projection(), &token, now_ms()) {
        Ok(identity) => identity,
        Err(error) => {
            let wrong_site = holdfast_core::sites::require_meant(context.node.projection(), arrival.site).err();
            let error = wrong_site.map_or_else(|| error.into(), ApiError::from);
            return refuse(socket, Some(&id), &error, CloseReason::Unauthenticated);
        }
    };
    if let Err(error) =
        holdfast_core::sites::admit(context.node.projection(), &identity.user, identity.session.id, arrival.site)
    {
        let error = ApiError::from(error);
        return refuse(
            socket,
            Some(&id),
            &error,
            if error.is_refusal() { CloseReason::Unauthenticated } else { CloseReason::NotActive },
        );
    }
    let origin = apps::check_origin(context.node.projection(), identity.user.id, arrival.foreign_origin.as_deref());
    if let Err(error) = ApiError::unless_ready(&identity).and(origin.map_err(ApiError::from)) {
        return refuse(socket, Some(&id), &error, CloseReason::Unauthenticated);
    }
    match open(context, &identity, &arrival, (&id, pos.map(|pos| Cursor { pos, history: arrival.history }))).await {
        Ok(session) => Ok(session),
        Err(error) if error.is_refusal() => refuse(socket, Some(&id), &error, CloseReason::TooMany),
        Err(_) => Err(CloseReason::ShuttingDown),
    }
}

/// Connects an authenticated client to the hub. `hello` has the ID of its request, and its position.
pub(super) async fn open(
    context: &SessionContext,
    identity: &Identity,
    arrival: &Arrival,
    hello: (&str, Option<Cursor>),
) -> Result<Arc<Session>, ApiError> {
    let user = UserId(identity.user.id);
    if context.hub.sockets_of(user) >= limits::SHARE_SOCKETS_MAX {
        let title = "You have 2,500 open WebSockets: close some first.";
        return Err(ApiError::new(axum::http::StatusCode::TOO_MANY_REQUESTS, "too_many_sockets", title));
    }
    let bot = context.node.projection().row::<rows::Bot>(Key::Bot(user))?;
    let sponsor = bot.filter(|_| identity.session.expires_ms == NEVER_MS).map(|bot| UserId(bot.creator));
    let session = Arc::new(Session::new(identity, arrival, (context.shares.of(Party::User(user.0)), sponsor)));
    join(context, &session, hello).await?;
    // Until it had joined, the hub could not tell it of a revoked token or another role.
    match signed_in(context.node.projection(), session.session, now_ms()) {
        Ok(now) => session.set_role(now.user.role()),
        Err(_) => session.outbox.close(CloseReason::Unauthenticated),
    }
    Ok(session)
}

/// Connects a session: the answer to `hello` comes first, then what it missed, then what happens.
async fn join(
    context: &SessionContext,
    session: &Arc<Session>,
    hello: (&str, Option<Cursor>),
) -> Result<(), ViewError> {
    let (id, cursor) = hello;
    let (histories, end) = (context.hub.histories(&context.node), context.hub.pos());
    // The first call reads the log, which the greeting should not do under the hub's lock.
    histories.at(end);
    let since = cursor.map(|cursor| histories.check(cursor, end).map(|verdict| (cursor.pos, verdict))).transpose()?;
    let (node, user, moves) = (context.node.clone(), session.user, context.hub.moves());
    let mut channels = own_channels(node.projection(), user, limits::PAGE_CHUNK_ROWS)?;
    if channels.len() == limits::PAGE_CHUNK_ROWS {
        // Perhaps thousands: they are read where nobody else waits.
        let all = tokio::task::spawn_blocking(move || own_channels(node.projection(), user, usize::MAX)).await;
        channels = all.map_err(|error| ViewError(error.to_string()))??;
    }
    let addresses = &context.face.nodes();
    let active = context.face.active().filter(|_| session.selective && !context.node.is_clustered());
    let standby = active.and_then(|active| addresses.iter().find(|address| **address != *active)).map(String::as_str);
    let greeting = |Greeting { pos, resumed, replaced, pause_ms }| {
        let (user_id, session_id, selective) = (session.user, session.session, session.selective);
        let pause_ms = (pause_ms > 0).then_some(pause_ms);
        let resume_pos = cursor.filter(|_| resumed).map_or(pos, |cursor| cursor.pos);
        let history = histories.at(pos);
        protocol::ok(
            id,
            HelloBody {
                user_id,
                session_id,
                pos,
                resume_pos,
                history,
                resumed,
                replaced,
                addresses,
                selective,
                pause_ms,
                standby,
            },
        )
    };
    let read_again = || own_channels(context.node.projection(), user, usize::MAX);
    context.hub.join(&Joining {
        session,
        since,
        channels: &channels,
        moves,
        read_again: &read_again,
        greeting: &greeting,
    })
}

/// The channels of a user, in order, or the first of them.
fn own_channels(view: &impl View, user: UserId, limit: usize) -> Result<Vec<ChannelId>, ViewError> {
    let range = Key::Membership(user, ChannelId(0))..=Key::Membership(user, ChannelId(u64::MAX));
    let rows = view.rows::<rows::Membership>(range, Direction::Up, limit)?;
    Ok(rows.into_iter().filter_map(|(key, _)| if let Key::Membership(_, id) = key { Some(id) } else { None }).collect())
}

/// The first text message of a connection. What comes before it is answered as later, and what comes with it is left for later.
async fn first_message<S: AsyncRead + AsyncWrite + Unpin>(socket: &mut Socket<S>) -> Result<Bytes, CloseReason> {
    // Nobody has anything for this connection yet.
    let nobody = Outbox::default();
    loop {
        match socket.decode() {
            Ok(None) => match std::future::poll_fn(|cx| socket.poll_step(cx, &nobody)).await {
                Step::Input => {}
                Step::Close(reason) => return Err(reason),
                Step::Gone => return Err(CloseReason::Gone),
            },
            // Whoever sends many and reads nothing gets an answer to some (RFC 6455, 5.5.3).
            Ok(Some(Incoming::Ping(payload))) if socket.waiting() < limits::WS_UNANSWERED_MAX as usize => {
                socket.push(pong(&payload));
            }
            Ok(Some(Incoming::Ping(_) | Incoming::Pong(_))) => {}
            Ok(Some(Incoming::Text(text))) => return Ok(text),
            Ok(Some(Incoming::Binary(_))) => return Err(CloseReason::Protocol),
            Ok(Some(Incoming::Close { .. })) => return Err(CloseReason::Gone),
            Err(error) => return Err(CloseReason::Frame(error.close_code())),
        }
    }
}

fn pong(payload: &[u8]) -> Bytes {
    let mut pong = BytesMut::new();
    websocket_frame::encode_pong(&mut pong, payload);
    pong.freeze()
}

/// Requests in, events out, until the end; returns why it ended.
async fn converse<S: AsyncRead + AsyncWrite + Unpin>(
    context: &SessionContext,
    socket: &mut Socket<S>,
    session: &Arc<Session>,
) -> CloseReason {
    loop {
        // First what is there: a client need not wait for the answer to `hello` before it asks for more.
        loop {
            match socket.decode() {
                Ok(None) => break,
                Ok(Some(Incoming::Text(text))) => {
                    session.share.pace(text.len() as u64).await;
                    request(context, session, &text);
                }
                Ok(Some(Incoming::Ping(payload))) => drop(session.outbox.push(pong(&payload))),
                Ok(Some(Incoming::Pong(_))) => {}
                Ok(Some(Incoming::Binary(_))) => return CloseReason::Protocol,
                Ok(Some(Incoming::Close { .. })) => return CloseReason::Gone,
                Err(error) => return CloseReason::Frame(error.close_code()),
            }
        }
        match std::future::poll_fn(|cx| socket.poll_step(cx, &session.outbox)).await {
            Step::Input => session.heard(),
            Step::Close(reason) => return reason,
            Step::Gone => return CloseReason::Gone,
        }
    }
}

/// Carries out one request.
fn request(context: &SessionContext, session: &Arc<Session>, text: &[u8]) {
    // The connection's own task is awake: its waker is not registered, so nothing of these pushes needs a wake.
    let say = |frame: Bytes| drop(session.outbox.push(frame));
    let (id, op) = match protocol::parse(text) {
        Ok(request) => request,
        Err(malformed) => {
            say(protocol::error(malformed.id.as_deref(), &malformed.error));
            if malformed.id.is_none() {
                session.outbox.close(CloseReason::Protocol); // after the error has been written
            }
            return;
        }
    };
    if let Err(error) = check_message_id(context.node.projection(), session.user, &op) {
        return say(protocol::error(Some(&id), &error));
    }
    match op {
        Op::Hello { .. } => say(protocol::error(Some(&id), &ApiError::invalid_body("already greeted".to_owned()))),
        Op::Ping => {
            let (pos, notified_pos) = context.hub.positions();
            say(protocol::ok(&id, PosBody { pos, notified_pos: session.notified.then(|| notified_pos.to_string()) }));
        }
        Op::Read { channel, seq, .. } => {
            context.read_marks.note(session.user, channel, seq);
            say(protocol::ok(&id, Empty {}));
        }
        Op::Typing { channel } => {
            // In a thread those hear it who are in its channel.
            let heard_in = access::stream(context.node.projection(), channel).map(|found| ChannelId(found.channel.id));
            if let Ok(heard_in) = heard_in
                && session.channels.lock().binary_search(&heard_in).is_ok()
            {
                context.hub.typing(Typing { channel: heard_in, stream: channel, user: session.user }, &context.gossip);
            }
            say(protocol::ok(&id, Empty {}));
        }
        Op::Watch { people } => say(match watch(context, session, &people) {
            Ok(()) => protocol::ok(&id, Empty {}),
            Err(error) => protocol::error(Some(&id), &error),
        }),
        Op::Notifications { pos } => {
            if let Err(error) = super::inbox::request(context, session, (&id, pos)) {
                say(protocol::error(Some(&id), &error));
            }
        }
        Op::Send { channel, client_id, body, mentions, quote, data, .. } => {
            let text = Text { channel, writer: Some(session.user), body: &body, chosen: &mentions };
            let calls = messages::calls(&context.names, &context.node, text);
            let has_extras = calls.is_some() || quote > 0 || !data.is_empty();
            let extras = has_extras.then(|| rows::Extras { calls, quote, data, ..rows::Extras::default() });
            propose(context, session, (id, messages::send((channel, client_id), (body, Vec::new()), extras)));
        }
        Op::Edit { channel, seq, version, body, mentions, .. } => {
            let text = Text { channel, writer: Some(session.user), body: &body, chosen: &mentions };
            let calls = messages::calls_anew(&context.names, &context.node, seq, text);
            propose(context, session, (id, messages::edit((channel, seq), version, (body, calls))));
        }
        Op::Delete { channel, seq, version, .. } => {
            propose(context, session, (id, messages::delete(channel, seq, version)));
        }
    }
}

/// Refuses a request whose `seq` names another message than its client means.
fn check_message_id(view: &impl View, user: UserId, op: &Op) -> Result<(), ApiError> {
    match op {
        Op::Edit { channel, seq, message, .. }
        | Op::Delete { channel, seq, message, .. }
        | Op::Read { channel, seq, message } => messages::require_id(view, user, (*channel, *seq), *message),
        Op::Send { channel, client_id, quote, quote_id, .. } => {
            messages::require_source_ids(view, (user, client_id), [((*channel, *quote), *quote_id)])
        }
        Op::Hello { .. } | Op::Typing { .. } | Op::Watch { .. } | Op::Notifications { .. } | Op::Ping => Ok(()),
    }
}

fn watch(context: &SessionContext, session: &Arc<Session>, people: &[UserId]) -> Result<(), ApiError> {
    if !session.selective {
        return Err(ApiError::invalid_body(
            "`watch` needs a connection that was opened with ?selective=true".to_owned(),
        ));
    }
    let (view, now) = (context.node.projection(), now_ms());
    let status_of = |person: UserId| {
        let row = view.row::<rows::Status>(Key::Status(person))?;
        Ok(row.filter(|row| !statuses::is_over(row, now)).and_then(|row| Status::of(&row)))
    };
    Ok(context.hub.watch(session, people, status_of)?)
}

/// Proposes a change; the answer comes through the session's queue.
fn propose(context: &SessionContext, session: &Arc<Session>, request: (Box<str>, Command)) {
    let (id, command) = request;
    sign_in_rules::note_activity(&context.node, session.session);
    let pace = (context.hub.messages_per_minute(), now_ms());
    let is_message = matches!(command, Command::SendMessage(_));
    let taken = if is_message { context.sends.take_message(session.user, pace) } else { Ok(()) };
    if let Err(seconds) = taken.and_then(|()| context.sends.take(session.user, pace.1)) {
        drop(session.outbox.push(protocol::error(Some(&id), &ApiError::too_many_changes(seconds))));
        return;
    }
    let of_user = session.share.unanswered.fetch_add(1, Ordering::Relaxed);
    if session.unanswered.fetch_add(1, Ordering::Relaxed) >= limits::WS_UNANSWERED_MAX
        || of_user >= limits::SHARE_UNANSWERED_MAX
    {
        session.answer(&id, Err(&ProposeError::Busy));
        return;
    }
    let caller = Caller::signed_in(session.user, session.session, session.address);
    let reply = ReplyTo::Sink { sink: session.clone(), tag: id.clone() };
    if let Err(error) = context.node.propose_into(&caller.asks(command), reply) {
        session.answer(&id, Err(&error));
    }
}
