//! What an author does with a scheduled message or reminder that exists: edit, reschedule, send now, download its files.

use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::response::Response;
use holdfast_base::blobs::BlobHash;
use holdfast_core::chat::Reply;
use holdfast_core::chat::planned::scheduled::content;
use holdfast_core::command::{Command, SendPlan, UpdatePlan};
use holdfast_core::event::{File, Message, Planned};
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::rows;
use holdfast_core::view::{View as _, ViewExt as _};
use holdfast_services::actions::mentions::{ChosenMention, Text};
use holdfast_services::actions::messages;
use serde::Deserialize;
use utoipa::{IntoParams, ToSchema};

use super::messages::stored;
use crate::extract::{Authed, IfMatch, Json, Params, Place};
use crate::routes::attachments::files::Reader;
use crate::routes::conversations::channels::{readable, refused};
use crate::serve_file::{Served, serve};
use crate::{ApiError, App, Problem, expect_reply};

/// Changes to a scheduled message. What is absent stays as it is.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PlannedEdit {
    /// Markdown; may be empty when there are files.
    #[serde(default)]
    body: Option<String>,
    /// The people who were chosen for names in the text. Other names keep the people whom they mentioned.
    #[serde(default)]
    mentions: Vec<ChosenMention>,
    /// The IDs of your complete uploads to add.
    #[serde(default)]
    add_files: Vec<String>,
    /// The IDs of its files to remove.
    #[serde(default)]
    remove_files: Vec<String>,
    /// Stop quoting a message.
    #[serde(default)]
    remove_quote: bool,
    /// Whether everybody is asked to confirm it.
    #[serde(default)]
    receipt: Option<bool>,
    /// For a reply: whether it is also sent to the channel.
    #[serde(default)]
    also_to_channel: Option<bool>,
}

/// Edits a scheduled message, also one that was refused. Its time stays.
#[utoipa::path(patch, path = "/planned/{plan_id}", tag = "messages", request_body = PlannedEdit,
    params(("plan_id" = String, Path), ("If-Match" = String, Header, description = "The version in quotes")),
    security(("bearer" = [])),
    responses((status = 200, body = Planned), (status = "4XX", body = Problem)))]
pub(crate) async fn edit(
    State(app): State<App>,
    user: Authed,
    Place(plan): Place<u64>,
    IfMatch(version): IfMatch,
    Json(change): Json<PlannedEdit>,
) -> Result<axum::Json<Planned>, ApiError> {
    // Read before the text: after a concurrent edit this version is stale, whichever text is read.
    let old = content(app.node.projection(), user.id(), plan)?.unwrap_or_default();
    let row = app.node.projection().row::<rows::Planned>(Key::Planned(user.id(), plan))?;
    let row = row.ok_or_else(|| refused(RefusalCode::PlanNotFound))?;
    let is_kept = |file: &&rows::File| !change.remove_files.contains(&File::from(*file).id);
    let mut files: Vec<rows::File> = old.files.iter().filter(is_kept).cloned().collect();
    files.extend(app.files.take(user.id(), &change.add_files).await?);
    let body = change.body.unwrap_or_else(|| row.body.clone());
    let mut extras = old.extras.clone().unwrap_or_default();
    if body != row.body || extras.calls.is_none() || !change.mentions.is_empty() {
        let text =
            Text { channel: ChannelId(row.channel), writer: Some(user.id()), body: &body, chosen: &change.mentions };
        extras.calls = messages::calls_replacing(&app.names, &app.node, extras.calls.as_ref(), text);
    }
    extras.quote = if change.remove_quote { 0 } else { extras.quote };
    extras.receipt = change.receipt.unwrap_or(extras.receipt);
    let extras = (extras != rows::Extras::default()).then_some(extras);
    let also_to_channel = change.also_to_channel.unwrap_or(old.also_to_channel);
    let content = Some(rows::PlanContent { files, extras, also_to_channel, edits: 0 });
    // No plan has version 0: the rule answers with the current one.
    let version = if version == old.edits + 1 { version } else { 0 };
    let update = UpdatePlan { plan, at_ms: None, version, body, content };
    let reply = app.act(user.caller(), Command::UpdatePlan(update)).await?;
    app.files.mark_sent(user.id(), change.add_files).await;
    expect_reply!(reply, Reply::Planned(planned) => axum::Json(planned))
}

/// A new time.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PlannedTime {
    /// When, in Unix milliseconds: at most a year ahead.
    at_ms: u64,
}

/// Reschedules a message or snoozes a reminder. One that was due or refused waits again.
#[utoipa::path(put, path = "/planned/{plan_id}/time", tag = "messages", request_body = PlannedTime,
    params(("plan_id" = String, Path)), security(("bearer" = [])),
    responses((status = 200, body = Planned), (status = "4XX", body = Problem)))]
pub(crate) async fn reschedule(
    State(app): State<App>,
    user: Authed,
    Place(plan): Place<u64>,
    Json(time): Json<PlannedTime>,
) -> Result<axum::Json<Planned>, ApiError> {
    let update = UpdatePlan { plan, at_ms: Some(time.at_ms), ..UpdatePlan::default() };
    let reply = app.act(user.caller(), Command::UpdatePlan(update)).await?;
    expect_reply!(reply, Reply::Planned(planned) => axum::Json(planned))
}

/// Sends a scheduled message now. It is sent once, however often this is called; if it is refused, it stays as it was.
#[utoipa::path(post, path = "/planned/{plan_id}/send", tag = "messages", params(("plan_id" = String, Path)),
    security(("bearer" = [])),
    responses((status = 200, body = Message, description = "It was sent already."), (status = 201, body = Message),
    (status = "4XX", body = Problem)))]
pub(crate) async fn send_now(
    State(app): State<App>,
    user: Authed,
    Place(plan): Place<u64>,
) -> Result<(StatusCode, axum::Json<Message>), ApiError> {
    let row = app.node.projection().row::<rows::Planned>(Key::Planned(user.id(), plan))?.unwrap_or_default();
    let text = Text { channel: ChannelId(row.channel), writer: Some(user.id()), body: &row.body, chosen: &[] };
    let calls = messages::calls(&app.names, &app.node, text);
    let command = Command::SendPlan(SendPlan { plan, channel: row.channel, due_ms: None, calls });
    let sent = expect_reply!(app.act(user.caller(), command).await?, Reply::Sent(sent) => sent)?;
    readable(&app, &user, sent.channel)?;
    let status = if sent.duplicate { StatusCode::OK } else { StatusCode::CREATED };
    Ok((status, axum::Json(stored(&app, sent.channel, sent.seq)?)))
}

/// How a browser signs in for a download.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct TicketParams {
    /// Instead of the bearer token: a ticket from `GET /files/object-ticket` or `GET /files/ticket`.
    #[serde(rename = "ticket")]
    _ticket: Option<String>,
}

/// Downloads a file of your own scheduled message, also after you have left its conversation.
#[utoipa::path(get, path = "/planned/{plan_id}/files/{file_id}", tag = "files",
    params(("plan_id" = String, Path), ("file_id" = String, Path), TicketParams), security(("bearer" = [])),
    responses((status = 200, content_type = "application/octet-stream"),
        (status = 206, content_type = "application/octet-stream"), (status = "4XX", body = Problem)))]
pub(crate) async fn download(
    State(app): State<App>,
    Reader(user): Reader,
    Place((plan, file)): Place<(u64, String)>,
    _params: Params<TicketParams>,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    if app.node.projection().get(&Key::Planned(user.id(), plan))?.is_none() {
        return Err(refused(RefusalCode::PlanNotFound));
    }
    let missing = || refused(RefusalCode::FileNotFound);
    let hash: BlobHash = file.parse().map_err(|_| missing())?;
    let held = content(app.node.projection(), user.id(), plan)?.ok_or_else(missing)?;
    let file = held.files.iter().find(|file| file.hash.as_ref() == hash.0).ok_or_else(missing)?;
    app.files.fetch_for_reader(hash, file.bytes).await?;
    let served = Served { hash, name: &file.name, media_type: &file.media_type, download: true };
    app.files.read_with_repair((hash, file.bytes), || serve(app.files.blobs(), &served, &headers)).await
}
