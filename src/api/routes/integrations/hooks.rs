//! What programs post to webhooks. The address is all that they need: it is not a route of the API, and each sender is answered in the
//! words of the service that it was made for.
//!
//! A program knows one address of a pair. A standby passes on what comes there, so that no failover has to be told to it.
//!
//! The token and its rate limit are checked first. The body of a refused post is never parsed, passed on or held in memory whole.

use std::net::IpAddr;

use axum::body::{Body, to_bytes};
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
use holdfast_services::actions::{Caller, messages};
use holdfast_services::incoming_webhooks::{self, Language, Manners, Outcome, Posted};
use holdfast_services::outgoing_webhooks::{LATER_PREFIX, Later};
use holdfast_store::node::Role;
use http_body_util::{BodyExt as _, Limited};
use tokio::sync::Semaphore;

use crate::limits;
use crate::{ApiError, App, ClientAddress, peer_forwarding};

/// Where webhooks are: the token follows.
pub(crate) const PLACE: &str = "/api/v1/hooks/";
/// The same as a route.
pub(crate) const ROUTE: &str = "/api/v1/hooks/{token}";

/// Takes a post.
pub(crate) async fn post(State(app): State<App>, Path(token): Path<String>, request: Request) -> Response {
    let (parts, body) = request.into_parts();
    let content_type =
        parts.headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let address = parts.extensions.get::<ClientAddress>().map(|address| address.0);
    let passes_on = app.node.role() != Role::Active && parts.extensions.get::<peer_forwarding::PassedOn>().is_none();
    let pass_on = |body| {
        peer_forwarding::pass_on(&app, peer_forwarding::Post { target: parts.uri.path(), content_type, body, address })
    };
    let admitted = admit(&app, &token);
    if let Err(refused @ (outcome, _)) = admitted {
        // A standby may not have a new webhook yet: an empty post asks the active node whether it knows the token.
        let may_be_new = passes_on && outcome != Outcome::TooMany && is_well_formed(&token);
        let probe = if may_be_new { pass_on(Bytes::new()).await } else { None };
        if probe.is_none_or(|answer| answer.status() == StatusCode::NOT_FOUND) {
            return refuse(body, refused).await;
        }
    }
    let Ok(body) = to_bytes(body, limits::WEBHOOK_BODY_BYTES_MAX).await else {
        return told((Manners::Text, Outcome::TooLarge), None);
    };
    if passes_on && let Some(answered) = pass_on(body.clone()).await {
        return answered;
    }
    let (Ok(recipient), Some(Posted { manners, text })) = (admitted, parse(&app, content_type, &body).await) else {
        return refuse(body.into(), (Outcome::Unavailable, Some(limits::WEBHOOK_RETRY_SECONDS))).await;
    };
    let said = match (recipient, text) {
        (_, None) => Err((Outcome::NoText, None)),
        (Recipient::Webhook(sender, channel), Some(text)) => say(&app, (sender, channel), (text, address)).await,
        (Recipient::Command, Some(text)) => {
            super::slash::answer_later(&app, &token, (text, &body)).await.map_err(|error| refused(&error))
        }
    };
    match said {
        Ok(()) => told((manners, Outcome::Sent), None),
        Err((outcome, wait)) => told((manners, outcome), wait),
    }
}

pub(crate) fn language(app: &App) -> Language {
    let settings = app.node.projection().row::<rows::Settings>(Key::Settings).ok().flatten();
    settings.map_or(Language::English, |settings| Language::of(&settings.default_locale))
}

/// Why a post is no message, and after how many seconds trying again makes sense.
type Refused = (Outcome, Option<u64>);

/// What a valid token stands for.
#[derive(Clone, Copy)]
enum Recipient {
    /// A webhook, as the sender of its messages, and its channel.
    Webhook(UserId, ChannelId),
    /// A slash command that answers later.
    Command,
}

fn is_well_formed(token: &str) -> bool {
    check_token_form(TokenKind::Webhook, token).is_ok() || Later::read(token).is_some()
}

/// Checks a token, and counts the post against its rate limit.
fn admit(app: &App, token: &str) -> Result<Recipient, Refused> {
    let (unknown, unavailable) = ((Outcome::NoWebhook, None), (Outcome::Unavailable, None));
    let view = app.node.projection();
    let (recipient, bucket) = if token.starts_with(LATER_PREFIX) {
        let (command, _) = super::slash::later(app, token).map_err(|_| unavailable)?.ok_or(unknown)?;
        (Recipient::Command, UserId(command.id))
    } else {
        check_token_form(TokenKind::Webhook, token).map_err(|_| unknown)?;
        let webhook = webhooks::by_token(view, token_hash(token)).map_err(|_| unavailable)?.ok_or(unknown)?;
        (Recipient::Webhook(UserId(webhook.id), ChannelId(webhook.channel)), UserId(webhook.id))
    };
    app.sends.take_post(bucket, now_ms()).map_err(|wait| (Outcome::TooMany, Some(wait)))?;
    Ok(recipient)
}

/// Refuses a post in the form that its start suggests. The rest is discarded as it arrives: closing the connection instead would give
/// a program that is still sending a reset in place of the answer.
async fn refuse(body: Body, (outcome, wait): Refused) -> Response {
    let (mut body, mut start) = (Limited::new(body, limits::WEBHOOK_BODY_BYTES_MAX), Vec::new());
    while let Some(frame) = body.frame().await {
        let Ok(frame) = frame else { return told((Manners::Text, Outcome::TooLarge), None) };
        let data = frame.data_ref().map_or(&[][..], |data| data);
        start.extend_from_slice(data.get(..limits::WEBHOOK_SNIFF_BYTES_MAX - start.len()).unwrap_or(data));
    }
    told((incoming_webhooks::manners_of(&start), outcome), wait)
}

/// Parses a post; a large one off the serving threads. `None`: that thread failed.
async fn parse(app: &App, content_type: &str, body: &Bytes) -> Option<Posted> {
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

/// Writes a text into the channel of a webhook.
async fn say(
    app: &App,
    (sender, channel): (UserId, ChannelId),
    (text, address): (String, Option<IpAddr>),
) -> Result<(), Refused> {
    let client_id = Bytes::copy_from_slice(uuid::Uuid::new_v4().as_bytes());
    let extras = messages::calling(messages::calls(&app.names, &app.node, &text));
    let command = messages::send((channel, client_id), (text, Vec::new()), extras);
    let caller = Caller::signing_in(sender, address.unwrap_or(std::net::Ipv4Addr::LOCALHOST.into()));
    app.act(caller, command).await.map(drop).map_err(|error| refused(&error))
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

fn told((manners, outcome): (Manners, Outcome), wait: Option<u64>) -> Response {
    let (status, media_type, body) = incoming_webhooks::answer(manners, outcome);
    let status = StatusCode::from_u16(status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    let mut response = (status, body).into_response();
    response.headers_mut().insert(header::CONTENT_TYPE, HeaderValue::from_static(media_type));
    if let Some(seconds) = wait {
        response.headers_mut().insert(header::RETRY_AFTER, seconds.into());
    }
    response
}
