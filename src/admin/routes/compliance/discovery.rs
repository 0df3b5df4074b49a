//! Requests for e-discovery exports. Nothing here reads a message.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_api::extract::{Admin, Json};
use holdfast_api::{ApiError, App, Problem};
use holdfast_backup::crypt::Recipient;
use holdfast_core::access::Viewer;
use holdfast_core::compliance::discovery;
use holdfast_core::compliance::terms::Terms;
use holdfast_core::view::{View, ViewError};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::subjects;
use crate::routes::organisation::approvals::{self, Approval};

/// A request for an e-discovery export. Without people and channels, it covers all conversations.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct DiscoveryCreate {
    /// People, by ID or username: what they wrote, and their conversations.
    #[serde(default)]
    user_ids: Vec<String>,
    /// Conversations by ID, or public channels by name.
    #[serde(default)]
    channel_ids: Vec<String>,
    /// Only messages from this time on, in Unix milliseconds.
    from_ms: Option<u64>,
    /// Only messages before this time.
    until_ms: Option<u64>,
    /// Only messages with one of these words or phrases in any version.
    #[serde(default)]
    words: Vec<String>,
    /// The `age` public key that the export is encrypted to.
    recipient: String,
    /// Shown to the approver and kept in the audit log.
    reason: String,
}

/// What an e-discovery export contains.
#[derive(Serialize, ToSchema)]
pub(crate) struct DiscoveryTerms {
    /// The people.
    people: Vec<DiscoverySubject>,
    /// The conversations.
    channels: Vec<DiscoverySubject>,
    /// Only messages from this time on.
    #[schema(required = true)]
    from_ms: Option<u64>,
    /// Only messages before this time.
    #[schema(required = true)]
    until_ms: Option<u64>,
    /// Only messages with one of these words, if there are any.
    words: Vec<String>,
    /// The `age` public key that it is encrypted to.
    recipient: String,
}

/// A person or conversation in a request.
#[derive(Serialize, ToSchema)]
pub(crate) struct DiscoverySubject {
    /// Its ID.
    id: String,
    /// Its name; empty if the caller may not know it, or this site does not hold it.
    name: String,
}

impl DiscoveryTerms {
    pub(crate) fn of(view: &dyn View, terms: &discovery::DiscoveryTerms, viewer: Viewer) -> Result<Self, ViewError> {
        let discovery::DiscoveryTerms { users, channels, from_ms, until_ms, words, recipient } = terms.clone();
        let named = |ids: Vec<u64>, name: &dyn Fn(u64) -> Result<String, ViewError>| -> Result<_, ViewError> {
            ids.into_iter().map(|id| Ok(DiscoverySubject { id: id.to_string(), name: name(id)? })).collect()
        };
        Ok(Self {
            people: named(users, &|id| subjects::identified_name(view, id))?,
            channels: named(channels, &|id| subjects::channel_name(view, id, viewer))?,
            from_ms,
            until_ms,
            words,
            recipient,
        })
    }
}

/// Requests an e-discovery export. After a second admin has approved, the requester starts it with `POST /exports`.
#[utoipa::path(post, path = "/admin/discovery", tag = "admin", request_body = DiscoveryCreate, security(("bearer" = [])),
    responses((status = 201, body = Approval), (status = "4XX", body = Problem)))]
pub(crate) async fn request(
    State(app): State<App>,
    Admin(caller): Admin,
    Json(body): Json<DiscoveryCreate>,
) -> Result<(StatusCode, axum::Json<Approval>), ApiError> {
    let (view, recipient) = (app.node.projection(), body.recipient.parse::<Recipient>());
    let terms = discovery::DiscoveryTerms {
        recipient: recipient
            .map_err(|error| ApiError::invalid_body(error.to_string()).with_field("recipient"))?
            .to_string(),
        users: body.user_ids.iter().map(|typed| subjects::user(view, typed)).collect::<Result<_, _>>()?,
        channels: body.channel_ids.iter().map(|typed| subjects::channel(view, typed)).collect::<Result<_, _>>()?,
        from_ms: body.from_ms,
        until_ms: body.until_ms,
        words: body.words.iter().map(|word| holdfast_core::text::line(word)).collect(),
    };
    if let Some((field, rule)) = terms.fault() {
        return Err(ApiError::invalid_body(format!("{field} {rule}")).with_field(field));
    }
    Ok((
        StatusCode::CREATED,
        axum::Json(approvals::request(&app, caller, &body.reason, Some(Terms::Discovery(terms))).await?),
    ))
}
