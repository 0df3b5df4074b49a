//! What programs post to webhooks. The address is all that they need: it is not a route of the API, and each sender is answered in the
//! words of the service that it was made for.
//!
//! A program knows one address of a pair. A standby passes on what comes there, so that no failover has to be told to it.
//!
//! The token and its rate limit are checked first. The body of a refused post is never parsed, passed on or held in memory whole.
//! Alerts above the rate limit are not refused while the webhook's [queue](super::hook_queue) has room.

use std::net::IpAddr;
use std::time::Duration;

use axum::extract::{Path, Request, State};
use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use holdfast_base::clock::now_ms;
use holdfast_base::tokens::{TokenKind, check_token_form, token_hash};
use holdfast_core::chat::webhooks;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::ViewExt as _;
use holdfast_services::actions::mentions::Text;
use holdfast_services::actions::{Caller, messages};
use holdfast_services::incoming_webhooks::{self, Language, Manners, Outcome, Posted, Sender};
use holdfast_services::limits::SHARE_BYTES_PER_SECOND;
use holdfast_services::outgoing_webhooks::{LATER_PREFIX, Later};
use tokio::sync::Semaphore;

use super::hook_body::{LargePost, PostBody};
use super::hook_queue;
use crate::limits;
use crate::{ApiError, App, ClientAddress, peer_forwarding};

/// Where webhooks are: the token follows.
pub(crate) const PLACE: &str = "/api/v1/hooks/";
/// The same as a route.
pub(crate) const ROUTE: &str = "/api/v1/hooks/{token}";

/// Why a post is no message, and after how many seconds trying again makes sense.
pub(super) type Refused = (Outcome, Option<u64>);

const TOO_LARGE: Refused = (Outcome::TooLarge, None);
pub(super) const UNAVAILABLE: Refused = (Outcome::Unavailable, Some(limits::WEBHOOK_RETRY_SECONDS));

/// How a post came to this node.
#[derive(Clone)]
pub(super) struct Arrival {
    pub(super) app: App,
    token: String,
    address: Option<IpAddr>,
    /// Whether the other node has passed it on.
    is_passed_on: bool,
}

/// A webhook, as the sender of its messages, and its channel.
#[derive(Clone, Copy)]
pub(super) struct Webhook {
    pub(super) id: UserId,
    channel: ChannelId,
}

/// A valid token.
#[derive(Clone, Copy)]
struct Admitted {
    /// `None`: a slash command answers later.
    webhook: Option<Webhook>,
    /// The refusal of the rate limit, if the post is above it.
    over_limit: Option<Refused>,
}

/// Takes a post.
pub(crate) async fn post(State(app): State<App>, Path(token): Path<String>, request: Request) -> Response {
    let (parts, body) = request.into_parts();
    let header = |name| parts.headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let arrival = Arrival {
        app,
        // DingTalk's URL has a query, so its senders append `&timestamp=…&sign=…`.
        token: token.split('&').next().unwrap_or_default().to_owned(),
        address: parts.extensions.get::<ClientAddress>().map(|address| address.0),
        is_passed_on: parts.extensions.get::<peer_forwarding::PassedOn>().is_some(),
    };
    let admitted = admit(&arrival.app, &arrival.token);
    let mut body = PostBody::new(body);
    body.read_to(limits::WEBHOOK_SNIFF_BYTES_MAX).await;
    let manners = incoming_webhooks::manners_of(body.start());
    let is_known = match admitted {
        Ok(_) => true,
        Err(_) => arrival.is_known_to_active_node().await,
    };
    let is_webhook = is_known && !arrival.token.starts_with(LATER_PREFIX);
    let sender = if is_webhook { Sender::of(header(header::USER_AGENT), body.start()) } else { Sender::Other };
    let post = Post { sender, content_type: header(header::CONTENT_TYPE), body: &mut body };
    let taken = match admitted {
        Ok(admitted) => Box::pin(take(&arrival, admitted, post)).await,
        Err(_) if is_known => pass_on_unchecked(&arrival, post).await,
        Err(refused) => Err(refused),
    };
    let refused = match taken {
        Ok(response) => return response,
        Err(refused) => refused,
    };
    // Closing the connection instead would give a program that is still sending a reset in place of the answer.
    let bytes_max = if sender == Sender::Other { limits::WEBHOOK_BODY_BYTES_MAX } else { limits::ALERT_BODY_BYTES_MAX };
    let is_whole = refused != TOO_LARGE && body.discard(bytes_max).await;
    if sender == Sender::Alertmanager {
        // As every 429 does, so that a client cannot spin.
        tokio::time::sleep(Duration::from_millis(limits::REFUSAL_PAUSE_MS)).await;
    }
    answer(sender, manners, Err(if is_whole { refused } else { TOO_LARGE }))
}

/// A post of which the start is read.
struct Post<'a> {
    sender: Sender,
    content_type: &'a str,
    body: &'a mut PostBody,
}

/// Passes on a post whose token only the active node knows.
async fn pass_on_unchecked(arrival: &Arrival, post: Post<'_>) -> Result<Response, Refused> {
    if !post.body.read_to(limits::WEBHOOK_BODY_BYTES_MAX).await {
        // This node takes a large group of alerts as soon as it has caught up.
        return Err(if incoming_webhooks::is_alert_group(post.body.start()) { UNAVAILABLE } else { TOO_LARGE });
    }
    let answered = arrival.pass_on(post.content_type, post.body.take()).await.ok_or(UNAVAILABLE)?;
    let is_asked_to_repeat = answered.status() == StatusCode::TOO_MANY_REQUESTS && post.sender == Sender::Alertmanager;
    if is_asked_to_repeat { Err(UNAVAILABLE) } else { Ok(answered) }
}

/// Reads a post with a valid token, and makes messages of it. `Err`: it is refused without being parsed.
async fn take(arrival: &Arrival, admitted: Admitted, post: Post<'_>) -> Result<Response, Refused> {
    let (Admitted { webhook, over_limit }, Post { sender, content_type, body }) = (admitted, post);
    let is_alert = sender != Sender::Other;
    let may_queue = is_alert && body.is_complete() && webhook.is_some_and(|webhook| hook_queue::has_room(webhook.id));
    if let Some(refused) = over_limit.filter(|_| !may_queue) {
        return Err(refused);
    }
    let large = read_rest(body, webhook).await?;
    let body = body.take();
    if arrival.passes_on() && over_limit.is_none() && large.is_none() {
        let answered = arrival.pass_on(content_type, body.clone()).await;
        if let Some(answered) =
            answered.filter(|answered| !is_alert || answered.status() != StatusCode::TOO_MANY_REQUESTS)
        {
            return Ok(answered);
        }
    }
    let mut posted = parse(&arrival.app, content_type, &body).await.ok_or(UNAVAILABLE)?;
    drop((body, large));
    if let Some(webhook) = webhook.filter(|_| posted.channel.is_some()) {
        let row = arrival.app.node.projection().row::<rows::Channel>(Key::Channel(webhook.channel)).ok().flatten();
        posted.note_other_channel(&row.ok_or(UNAVAILABLE)?.name, language(&arrival.app));
    }
    let is_queued = over_limit.is_some() || !posted.more.is_empty() || (is_alert && arrival.passes_on());
    let said = match (webhook, posted.text.take()) {
        (_, None) => Err((Outcome::NoText, None)),
        (None, Some(text)) => {
            let answered = super::slash::answer_later(&arrival.app, &arrival.token, text, posted.is_in_channel).await;
            answered.map_err(|error| refused(&error))
        }
        (Some(_), Some(_)) if posted.is_for_a_person() => Err((Outcome::ForAPerson, None)),
        (Some(webhook), Some(text)) if is_queued => {
            let texts = [text].into_iter().chain(posted.more).collect();
            let is_repeated = sender == Sender::Alertmanager && over_limit.is_some();
            hook_queue::send(arrival, webhook, hook_queue::Post { texts, is_repeated }).await
        }
        (Some(webhook), Some(text)) => arrival.say(webhook, text).await,
    };
    Ok(answer(sender, posted.manners, said))
}

/// Reads the rest of a body. A group of alerts may be larger than other posts, and then holds a place until it is parsed.
async fn read_rest(body: &mut PostBody, webhook: Option<Webhook>) -> Result<Option<LargePost>, Refused> {
    if body.read_to(limits::WEBHOOK_BODY_BYTES_MAX).await {
        return Ok(None);
    }
    let webhook = webhook.filter(|_| incoming_webhooks::is_alert_group(body.start())).ok_or(TOO_LARGE)?;
    let place = LargePost::admit(webhook.id).ok_or(UNAVAILABLE)?;
    if !body.read_to(limits::ALERT_BODY_BYTES_MAX).await {
        return Err(TOO_LARGE);
    }
    // The pacing of a party ends at the size of other posts.
    tokio::time::sleep(Duration::from_secs_f64(body.bytes_read() as f64 / SHARE_BYTES_PER_SECOND as f64)).await;
    Ok(Some(place))
}

fn language(app: &App) -> Language {
    let settings = app.node.projection().row::<rows::Settings>(Key::Settings).ok().flatten();
    settings.map_or(Language::English, |settings| Language::of(&settings.default_locale))
}

fn is_well_formed(token: &str) -> bool {
    check_token_form(TokenKind::Webhook, token).is_ok() || Later::read(token).is_some()
}

/// Checks a token, and counts the post against its rate limit.
fn admit(app: &App, token: &str) -> Result<Admitted, Refused> {
    let (unknown, unavailable) = ((Outcome::NoWebhook, None), (Outcome::Unavailable, None));
    let view = app.node.projection();
    let (webhook, bucket) = if token.starts_with(LATER_PREFIX) {
        let (command, _) = super::slash::later(app, token).map_err(|_| unavailable)?.ok_or(unknown)?;
        (None, UserId(command.id))
    } else {
        check_token_form(TokenKind::Webhook, token).map_err(|_| unknown)?;
        let webhook = webhooks::by_token(view, token_hash(token)).map_err(|_| unavailable)?.ok_or(unknown)?;
        (Some(Webhook { id: UserId(webhook.id), channel: ChannelId(webhook.channel) }), UserId(webhook.id))
    };
    let over_limit = app.sends.take_post(bucket, now_ms()).err().map(|wait| (Outcome::TooMany, Some(wait)));
    Ok(Admitted { webhook, over_limit })
}

/// Parses a post; a large one off the serving threads. `None`: that thread failed.
pub(super) async fn parse(app: &App, content_type: &str, body: &Bytes) -> Option<Posted> {
    static PLACES: Semaphore = Semaphore::const_new(limits::WEBHOOK_PARSES_AT_ONCE);
    let language = language(app);
    if body.len() <= limits::WEBHOOK_INLINE_BYTES_MAX {
        return Some(incoming_webhooks::read(content_type, body, language));
    }
    let _turn = crate::turns::for_thread().await;

    let (place, content_type, body) = (PLACES.acquire().await.ok()?, content_type.to_owned(), body.clone());
    // The place goes along: a client that hangs up must not let one more begin.
    let parsed = tokio::task::spawn_blocking(move || {
        let _place = place;
        incoming_webhooks::read(&content_type, &body, language)
    });
    parsed.await.ok()
}

impl Arrival {
    /// Whether the other node is the one that writes.
    fn passes_on(&self) -> bool {
        !self.app.node.serves() && !self.is_passed_on
    }

    /// A standby may not have a new webhook yet: an empty post asks the active node whether it knows the token.
    async fn is_known_to_active_node(&self) -> bool {
        self.passes_on()
            && is_well_formed(&self.token)
            && self.pass_on("", Bytes::new()).await.is_some_and(|probe| probe.status() != StatusCode::NOT_FOUND)
    }

    async fn pass_on(&self, content_type: &str, body: Bytes) -> Option<Response> {
        let (target, address) = (&format!("{PLACE}{}", self.token), self.address);
        peer_forwarding::pass_on(&self.app, peer_forwarding::Post { target, content_type, body, address }).await
    }

    /// Writes a text into the channel of a webhook, on this node.
    async fn say(&self, webhook: Webhook, text: String) -> Result<(), Refused> {
        let app = &self.app;
        let client_id = Bytes::copy_from_slice(uuid::Uuid::new_v4().as_bytes());
        let posted = Text { channel: webhook.channel, writer: None, body: &text, chosen: &[] };
        let extras = messages::calling(messages::calls(&app.names, &app.node, posted));
        let command = messages::send((webhook.channel, client_id), (text, Vec::new()), extras);
        let caller = Caller::signing_in(webhook.id, self.address.unwrap_or(std::net::Ipv4Addr::LOCALHOST.into()));
        app.act(caller, command).await.map(drop).map_err(|error| refused(&error))
    }

    /// The same on whichever node is active.
    pub(super) async fn say_at_active_node(&self, webhook: Webhook, text: String) -> Result<(), Refused> {
        if !self.passes_on() {
            return self.say(webhook, text).await;
        }
        // A JSON string is taken as it is.
        let answered = self.pass_on("application/json", serde_json::Value::from(text).to_string().into()).await;
        match answered.map(|answered| answered.status()) {
            Some(StatusCode::OK) => Ok(()),
            Some(StatusCode::NOT_FOUND) => Err((Outcome::NoWebhook, None)),
            Some(StatusCode::GONE) => Err((Outcome::Archived, None)),
            Some(StatusCode::TOO_MANY_REQUESTS) => Err((Outcome::TooMany, Some(1))),
            _ => Err(UNAVAILABLE),
        }
    }
}

fn refused(error: &ApiError) -> Refused {
    match error.code() {
        "channel_archived" => (Outcome::Archived, None),
        "message_empty" | "message_too_long" => (Outcome::NoText, None),
        // Ended while it was on its way.
        "forbidden" | "channel_not_found" | "user_not_found" | "command_not_found" | "not_a_member"
        | "channel_read_only" => (Outcome::NoWebhook, None),
        "rate_limited" => (Outcome::TooMany, error.retry_after_seconds()),
        _ => (Outcome::Unavailable, error.retry_after_seconds().or(Some(limits::WEBHOOK_RETRY_SECONDS))),
    }
}

fn answer(sender: Sender, manners: Manners, said: Result<(), Refused>) -> Response {
    let (outcome, wait) = said.err().unwrap_or((Outcome::Sent, None));
    let is_asked_to_repeat = outcome == Outcome::TooMany && sender == Sender::Alertmanager;
    let outcome = if is_asked_to_repeat { Outcome::Unavailable } else { outcome };
    let (status, media_type, body) = incoming_webhooks::answer(manners, outcome);
    let status = StatusCode::from_u16(status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    let mut response = (status, body).into_response();
    response.headers_mut().insert(header::CONTENT_TYPE, HeaderValue::from_static(media_type));
    if let Some(seconds) = wait {
        response.headers_mut().insert(header::RETRY_AFTER, seconds.into());
    }
    if is_asked_to_repeat {
        response.extensions_mut().insert(crate::layers::Usual);
    }
    response
}
