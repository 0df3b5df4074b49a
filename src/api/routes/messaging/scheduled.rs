//! Drafts, messages that are sent later, and reminders: one's own, on all devices.

use axum::extract::State;
use axum::http::StatusCode;
use axum::response::{IntoResponse as _, Response};
use holdfast_core::chat::{Reply, planned};
use holdfast_core::command::{Command, EndPlan, Plan, SaveDraft, ScheduleMessage};
use holdfast_core::event::{Draft, Planned};
use holdfast_core::ids::{ChannelId, MessageId};
use holdfast_core::rows;
use holdfast_services::actions::mentions::{ChosenMention, Text};
use holdfast_services::actions::messages::{self, SCHEDULING_LEVEL};
use serde::Deserialize;
use utoipa::ToSchema;

use crate::extract::{Authed, Json, Params, Place};
use crate::message_id::ExpectedMessage;
use crate::page::List;
use crate::{ApiError, App, Problem, expect_reply};

/// What one is writing in each conversation.
#[utoipa::path(get, path = "/drafts", tag = "messages", security(("bearer" = [])),
    responses((status = 200, body = List<Draft>), (status = "4XX", body = Problem)))]
pub(crate) async fn drafts(State(app): State<App>, user: Authed) -> Result<Response, ApiError> {
    app.look(move |app| {
        Ok(axum::Json(List { items: planned::drafts(app.node.projection(), user.id())? }).into_response())
    })
    .await
}

/// What one is writing.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct DraftBody {
    /// Markdown; empty: nothing any more.
    body: String,
    /// The `saved_ms` of the draft that this text goes on from; 0: there was none. When another device has replaced it, the text is
    /// refused. Absent: whatever is there is replaced.
    #[serde(default)]
    seen_ms: Option<u64>,
}

/// Keeps what one is writing, for all devices. Gives the draft as it is kept.
#[utoipa::path(put, path = "/channels/{channel_id}/draft", tag = "messages", request_body = DraftBody,
    params(("channel_id" = String, Path)), security(("bearer" = [])),
    responses((status = 200, body = Draft), (status = "4XX", body = Problem)))]
pub(crate) async fn save(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
    Json(body): Json<DraftBody>,
) -> Result<axum::Json<Draft>, ApiError> {
    let draft = SaveDraft { channel: id.0, body: body.body, seen_ms: body.seen_ms };
    let reply = app.act(user.caller(), Command::SaveDraft(draft)).await?;
    expect_reply!(reply, Reply::Draft(draft) => axum::Json(draft))
}

/// What one has put off: messages that are sent later, and reminders. Those whose time has come wait to be seen.
#[utoipa::path(get, path = "/planned", tag = "messages", security(("bearer" = [])),
    responses((status = 200, body = List<Planned>), (status = "4XX", body = Problem)))]
pub(crate) async fn list(State(app): State<App>, user: Authed) -> Result<Response, ApiError> {
    let found = planned::of_user(app.node.projection(), user.id())?;
    let items = found.iter().map(|(id, row)| planned::shown(app.node.projection(), user.id(), *id, row));
    let mut items = items.collect::<Result<Vec<Planned>, _>>()?;
    items.sort_by_key(|planned| planned.at_ms);
    app.encode(List { items }).await
}

/// Something that is put off.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PlannedCreate {
    /// When, in Unix milliseconds: at most a year ahead.
    at_ms: u64,
    /// The text that is sent then.
    #[serde(default)]
    body: String,
    /// The people who were chosen for names in the text.
    #[serde(default)]
    mentions: Vec<ChosenMention>,
    /// The message that one wants to be reminded of, instead of a text.
    #[serde(default)]
    seq: Option<u64>,
    /// The IDs of your complete uploads, in the order in which they are shown.
    #[serde(default)]
    files: Vec<String>,
    /// The `seq` of a message in the same conversation that this one quotes.
    #[serde(default)]
    quote_seq: Option<u64>,
    /// The ID that the quoted message must have.
    #[schema(value_type = Option<String>)]
    quote_id: Option<MessageId>,
    /// Ask everybody to confirm it.
    #[serde(default)]
    receipt: bool,
    /// For a reply: also send it to the thread's channel.
    #[serde(default)]
    also_to_channel: bool,
}

impl PlannedCreate {
    /// What the message has beside text and files.
    fn extras(&self, app: &App, channel: ChannelId, user: &Authed) -> Option<rows::Extras> {
        // A pair that has not finished its upgrade stores the text alone, and resolves its mentions when it is sent.
        let stores_mentions = self.seq.unwrap_or(0) == 0 && app.node.level() >= SCHEDULING_LEVEL;
        let text = Text { channel, writer: Some(user.id()), body: &self.body, chosen: &self.mentions };
        let calls = messages::calls(&app.names, &app.node, text).filter(|_| stores_mentions);
        let (quote, receipt) = (self.quote_seq.unwrap_or(0), self.receipt);
        let extras = rows::Extras { quote, calls, receipt, ..rows::Extras::default() };
        (extras != rows::Extras::default()).then_some(extras)
    }
}

/// Sends a message later, or reminds one of a message.
#[utoipa::path(post, path = "/channels/{channel_id}/planned", tag = "messages", request_body = PlannedCreate,
    params(("channel_id" = String, Path), ExpectedMessage), security(("bearer" = [])),
    responses((status = 201, body = Planned), (status = "4XX", body = Problem)))]
pub(crate) async fn create(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
    Params(expected): Params<ExpectedMessage>,
    Json(body): Json<PlannedCreate>,
) -> Result<(StatusCode, axum::Json<Planned>), ApiError> {
    expected.check(&app, &user, (id, body.seq.unwrap_or(0)))?;
    messages::require_id(app.node.projection(), user.id(), (id, body.quote_seq.unwrap_or(0)), body.quote_id)?;
    let files = app.files.take(user.id(), &body.files).await?;
    let content = rows::PlanContent {
        files,
        extras: body.extras(&app, id, &user),
        also_to_channel: body.also_to_channel,
        edits: 0,
    };
    let (channel, seq, at_ms) = (id.0, body.seq.unwrap_or(0), body.at_ms);
    let command = if content == rows::PlanContent::default() {
        Command::Plan(Plan { channel, seq, body: body.body, at_ms })
    } else if seq == 0 {
        Command::ScheduleMessage(ScheduleMessage { channel, at_ms, body: body.body, content: Some(content) })
    } else {
        return Err(ApiError::invalid_body("a reminder has no files, quote, receipt or copy".to_owned()));
    };
    let reply = app.act(user.caller(), command).await?;
    app.files.mark_sent(user.id(), body.files).await;
    expect_reply!(reply, Reply::Planned(planned) => (StatusCode::CREATED, axum::Json(planned)))
}

/// Takes back what one has put off, or has seen.
#[utoipa::path(delete, path = "/planned/{plan_id}", tag = "messages", params(("plan_id" = String, Path)),
    security(("bearer" = [])), responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn remove(
    State(app): State<App>,
    user: Authed,
    Place(plan): Place<u64>,
) -> Result<StatusCode, ApiError> {
    let end = EndPlan { plan, due: false, refused: String::new() };
    app.act(user.caller(), Command::EndPlan(end)).await?;
    Ok(StatusCode::NO_CONTENT)
}
