//! Conversations of several people.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_core::access;
use holdfast_core::chat::Reply;
use holdfast_core::command::{AddToGroup, Command, OpenDirect, OpenGroup};
use holdfast_core::event::ChannelEntry;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::refusal::RuleError;
use serde::Deserialize;
use utoipa::ToSchema;

use crate::extract::{Authed, Json, Place};
use crate::limits;
use crate::{ApiError, App, Problem, expect_reply};

/// With whom to speak.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct GroupBody {
    /// Who is to be in it beside oneself.
    #[schema(value_type = Vec<String>)]
    user_ids: Vec<UserId>,
}

/// Opens the conversation with these people, or finds it: the same people have one. With one person it is the direct channel.
#[utoipa::path(post, path = "/channels/group", tag = "channels", request_body = GroupBody,
    security(("bearer" = [])), responses((status = 200, body = ChannelEntry, description = "It was there already."),
    (status = 201, body = ChannelEntry), (status = "4XX", body = Problem)))]
pub(crate) async fn open(
    State(app): State<App>,
    user: Authed,
    Json(body): Json<GroupBody>,
) -> Result<(StatusCode, axum::Json<ChannelEntry>), ApiError> {
    if body.user_ids.len() > limits::CHANNEL_FIRST_MEMBERS_MAX {
        let detail = format!("user_ids may name at most {}", limits::CHANNEL_FIRST_MEMBERS_MAX);
        return Err(ApiError::invalid_body(detail));
    }
    let mut others: Vec<u64> = body.user_ids.iter().filter(|id| **id != user.id()).map(|id| id.0).collect();
    others.sort_unstable();
    others.dedup();
    let command = match (others.as_slice(), body.user_ids.first()) {
        (_, None) => return Err(ApiError::invalid_body("user_ids names nobody".to_owned())),
        ([], Some(own)) => Command::OpenDirect(OpenDirect { user: own.0 }),
        ([one], _) => Command::OpenDirect(OpenDirect { user: *one }),
        _ => Command::OpenGroup(OpenGroup { people: others }),
    };
    let status = |created| if created { StatusCode::CREATED } else { StatusCode::OK };
    let reply = app.act(user.caller(), command).await?;
    expect_reply!(reply, Reply::Entry { entry, created } => (status(created), axum::Json(entry)))
}

/// Whom to add to a group message.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct GroupAddition {
    /// The users. Those who are in the group already are skipped.
    #[schema(value_type = Vec<String>)]
    user_ids: Vec<UserId>,
}

/// Adds people to a group message. They can read its whole history, and a notice in it names them.
#[utoipa::path(post, path = "/channels/{channel_id}/group-members", tag = "channels", request_body = GroupAddition,
    params(("channel_id" = String, Path)), security(("bearer" = [])),
    responses((status = 200, body = ChannelEntry), (status = "4XX", body = Problem)))]
pub(crate) async fn add(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
    Json(body): Json<GroupAddition>,
) -> Result<axum::Json<ChannelEntry>, ApiError> {
    let people = body.user_ids.iter().map(|person| person.0).collect();
    let reply = app.act(user.caller(), Command::AddToGroup(AddToGroup { channel: id.0, people })).await?;
    expect_reply!(reply, Reply::Entry { entry, .. } => axum::Json(entry))
}

/// Whether this takes the name of a group away, so that it is called by its people again: everything else needs a name.
pub(crate) fn unnames(app: &App, id: ChannelId, name: &str) -> Result<bool, ApiError> {
    if !name.trim().is_empty() {
        return Ok(false);
    }
    match access::channel(app.node.projection(), id) {
        Ok(row) => Ok(row.is_group()),
        Err(RuleError::Refused(_)) => Ok(false),
        Err(failure) => Err(failure.into()),
    }
}
