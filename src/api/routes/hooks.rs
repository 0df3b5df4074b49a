//! What programs post to webhooks. The address is all that they need: it is not a route of the API, and each sender is answered in the
//! words of the service that it was made for.
//!
//! A program knows one address of a pair. A standby passes on what comes there, so that no failover has to be told to it.

use std::net::IpAddr;

use axum::body::to_bytes;
use axum::extract::{Path, Request, State};
use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use bytes::Bytes;

use crate::acts::{Caller, messages};
use crate::api::{ApiError, App, ClientAddress, elsewhere};
use crate::auth::tokens::{TokenKind, check_token_form, token_hash};
use crate::core::chat::webhooks;
use crate::core::ids::{ChannelId, UserId};
use crate::core::keys::Key;
use crate::core::rows;
use crate::core::view::ViewExt as _;
use crate::limits;
use crate::node::{Role, now_ms};
use crate::outgoing::LATER_PREFIX;
use crate::posted::{self, Language, Manners, Outcome, Posted};

/// Where webhooks are: the token follows.
pub(in crate::api) const PLACE: &str = "/api/v1/hooks/";
/// The same as a route.
pub(super) const ROUTE: &str = "/api/v1/hooks/{token}";

/// Takes a post.
pub(super) async fn post(State(app): State<App>, Path(token): Path<String>, request: Request) -> Response {
    let (parts, body) = request.into_parts();
    let content_type =
        parts.headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let Ok(body) = to_bytes(body, limits::WEBHOOK_BODY_BYTES_MAX).await else {
        return told((Manners::Text, Outcome::TooLarge), None);
    };
    let address = parts.extensions.get::<ClientAddress>().map(|address| address.0);
    if app.node.role() != Role::Active && parts.extensions.get::<elsewhere::PassedOn>().is_none() {
        let passed = elsewhere::Post { target: parts.uri.path(), content_type, body: body.clone(), address };
        if let Some(answered) = elsewhere::pass_on(&app, passed).await {
            return answered;
        }
    }
    let Posted { manners, text } = posted::read(content_type, &body, language(&app));
    let said = if token.starts_with(LATER_PREFIX) {
        answer_later(&app, &token, (text, &body)).await
    } else {
        say(&app, &token, (text, address)).await
    };
    match said {
        Ok(()) => told((manners, Outcome::Sent), None),
        Err((outcome, wait)) => told((manners, outcome), wait),
    }
}

pub(super) fn language(app: &App) -> Language {
    let settings = app.node.projection().row::<rows::Settings>(Key::Settings).ok().flatten();
    settings.map_or(Language::English, |settings| Language::of(&settings.default_locale))
}

/// Why a post is no message, and after how many seconds trying again makes sense.
type Refused = (Outcome, Option<u64>);

/// Passes on what a program answers later to a command.
async fn answer_later(app: &App, token: &str, (text, body): (Option<String>, &[u8])) -> Result<(), Refused> {
    let text = text.ok_or((Outcome::NoText, None))?;
    super::slash::answer_later(app, token, (text, body)).await.map_err(|error| refused(&error))
}

/// Writes a text into the channel of the webhook that has this token.
async fn say(app: &App, token: &str, (text, address): (Option<String>, Option<IpAddr>)) -> Result<(), Refused> {
    let unknown = (Outcome::NoWebhook, None);
    check_token_form(TokenKind::Webhook, token).map_err(|_| unknown)?;
    let found =
        webhooks::by_token(app.node.projection(), token_hash(token)).map_err(|_| (Outcome::Unavailable, None))?;
    let webhook = found.ok_or(unknown)?;
    let sender = UserId(webhook.id);
    app.sends.take_post(sender, now_ms()).map_err(|wait| (Outcome::TooMany, Some(wait)))?;
    let text = text.ok_or((Outcome::NoText, None))?;
    let client_id = Bytes::copy_from_slice(uuid::Uuid::new_v4().as_bytes());
    let extras = messages::calling(messages::calls(&app.names, &app.node, &text));
    let command = messages::send((ChannelId(webhook.channel), client_id), (text, Vec::new()), extras);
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
    let (status, media_type, body) = posted::answer(manners, outcome);
    let status = StatusCode::from_u16(status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    let mut response = (status, body).into_response();
    response.headers_mut().insert(header::CONTENT_TYPE, HeaderValue::from_static(media_type));
    if let Some(seconds) = wait {
        response.headers_mut().insert(header::RETRY_AFTER, seconds.into());
    }
    response
}
