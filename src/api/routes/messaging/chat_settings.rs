//! How the organisation wants people to chat.

use axum::extract::State;
use holdfast_core::chat::Reply;
use holdfast_core::chat::habits::rules;
use holdfast_core::command::{Command, UpdateChatRules};
use holdfast_core::event::ChatRules;
use holdfast_core::rows;
use holdfast_store::node::Node;
use serde::Deserialize;
use utoipa::ToSchema;

use crate::extract::{Admin, Authed, IfMatch, Json};
use crate::{ApiError, App, Problem, expect_reply};

/// How people are to chat.
#[utoipa::path(get, path = "/settings/chat", tag = "settings", security(("bearer" = [])),
    responses((status = 200, body = ChatRules), (status = "4XX", body = Problem)))]
pub(crate) async fn one(State(node): State<Node>, _user: Authed) -> Result<axum::Json<ChatRules>, ApiError> {
    Ok(axum::Json((&rules(node.projection())?).into()))
}

/// What is to be; what is absent stays.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ChatRulesUpdate {
    /// Nobody is told how far others have read.
    read_marks_hidden: Option<bool>,
    /// Only managers call everybody in a channel.
    everybody_by_managers: Option<bool>,
    /// How many messages each person may send a minute, up to 6,000; 0: as the server's configuration says.
    messages_per_minute: Option<u32>,
}

/// Changes how people are to chat.
#[utoipa::path(patch, path = "/settings/chat", tag = "settings", request_body = ChatRulesUpdate,
    params(("If-Match" = String, Header, description = "The version in quotes")), security(("bearer" = [])),
    responses((status = 200, body = ChatRules), (status = "4XX", body = Problem)))]
pub(crate) async fn update(
    State(app): State<App>,
    Admin(caller): Admin,
    IfMatch(version): IfMatch,
    Json(body): Json<ChatRulesUpdate>,
) -> Result<axum::Json<ChatRules>, ApiError> {
    let now = rules(app.node.projection())?;
    let wanted = rows::ChatRules {
        version,
        read_marks_hidden: body.read_marks_hidden.unwrap_or(now.read_marks_hidden),
        everybody_by_managers: body.everybody_by_managers.unwrap_or(now.everybody_by_managers),
        messages_per_minute: body.messages_per_minute.unwrap_or(now.messages_per_minute),
    };
    let command = Command::UpdateChatRules(UpdateChatRules { rules: Some(wanted) });
    expect_reply!(app.act(caller, command).await?, Reply::ChatRules(rules) => axum::Json(rules))
}
