//! Messages: paged, edited, deleted, read.

use axum::extract::State;
use axum::http::StatusCode;
use axum::response::Response;
use holdfast_core::access::Readable;
use holdfast_core::chat::{Reply, earlier as texts, extras, files, head, marks};
use holdfast_core::event::{Message, Root};
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::retention::floor;
use holdfast_core::rows;
use holdfast_core::view::{Direction, View, ViewError, ViewExt};
use holdfast_services::actions::mentions::{ChosenMention, Text};
use holdfast_services::actions::messages;
use holdfast_services::gossip::Typing;
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

use crate::extract::{Authed, IfMatch, Json, Params, Place};
use crate::limits;
use crate::message_id::ExpectedMessage;
use crate::page::{self, List};
use crate::routes::conversations::channels::{readable, refused};
use crate::{ApiError, App, Problem, expect_reply};

/// Which messages: the newest, or those before, after or around a place.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct MessageParams {
    /// Only messages with a lower `seq`.
    before: Option<u64>,
    /// Only messages with a higher `seq`.
    after: Option<u64>,
    /// The message with this `seq` in the middle.
    around: Option<u64>,
    /// The first message at or after this time in the middle, in Unix milliseconds.
    around_ms: Option<u64>,
    /// The message with this ID in the middle. Only with sites, where `seq` differs from site to site.
    #[param(value_type = Option<String>)]
    around_id: Option<u64>,
    /// How many, 1 to 200; 50 if absent.
    limit: Option<usize>,
}

/// Some messages of a channel, in the order of `seq`.
#[derive(Serialize, ToSchema)]
pub(crate) struct MessagePage {
    /// The messages.
    items: Vec<Message>,
    /// The newest message's `seq` in the channel.
    last_seq: u64,
    /// The lowest `seq`; everything below it has expired. Absent: 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    first_seq: Option<u64>,
    /// There are older ones.
    has_before: bool,
    /// There are newer ones.
    has_after: bool,
    /// The log position that this answer is at least at.
    pos: String,
}

/// The first and last `seq` of the page that was asked for.
fn window(params: &MessageParams, (first_seq, last_seq): (u64, u64), limit: u64) -> Result<(u64, u64), ApiError> {
    let (first, last) = match (params.before, params.after, params.around) {
        (None, None, None) => (last_seq.saturating_sub(limit - 1), last_seq),
        (Some(before), None, None) => {
            let last = before.saturating_sub(1).min(last_seq);
            (last.saturating_sub(limit - 1), last)
        }
        (None, Some(after), None) => {
            let after = after.max(first_seq - 1);
            (after.saturating_add(1), after.saturating_add(limit).min(last_seq))
        }
        (None, None, Some(around)) => {
            let last = around.max(first_seq - 1).saturating_add(limit / 2).min(last_seq);
            (last.saturating_sub(limit - 1), last)
        }
        _ => return Err(ApiError::invalid_query("give only one of before, after and around".to_owned())),
    };
    Ok((first.max(first_seq), last))
}

/// The `seq` of the first message at or after a time; the newest, when all are older. They stand in the order in which they came.
fn first_at(view: &impl View, (id, last_seq): (ChannelId, u64), at_ms: u64) -> Result<u64, ViewError> {
    let (mut first, mut last) = (floor::first_seq(view, id)?, last_seq.max(1));
    while first < last {
        let middle = first + (last - first) / 2;
        let row = view.row::<rows::Message>(Key::Message(id, middle))?;
        // A site's first fill arrives all at once, in the order of sending.
        if row.is_some_and(|row| row.created_ms.max(if row.received_ms == 0 { row.late_ms } else { 0 }) < at_ms) {
            first = middle + 1;
        } else {
            last = middle;
        }
    }
    Ok(first)
}

/// Some messages of a channel: the newest, or those before, after or around a place or a time.
#[utoipa::path(get, path = "/channels/{channel_id}/messages", tag = "messages",
    params(("channel_id" = String, Path), MessageParams), security(("bearer" = [])),
    responses((status = 200, body = MessagePage), (status = "4XX", body = Problem)))]
pub(crate) async fn page(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
    Params(mut params): Params<MessageParams>,
) -> Result<Response, ApiError> {
    let pos = app.hub.pos().to_string();
    let root = readable(&app, &user, id)?.thread.as_deref().map(Root::of);
    let last_seq = head(app.node.projection(), id)?.last_seq;
    let limit = page::limit(params.limit)?;
    if let Some(at_ms) = params.around_ms.take() {
        let around = first_at(app.node.projection(), (id, last_seq), at_ms)?;
        if params.around.replace(around).is_some() {
            return Err(ApiError::invalid_query("give only one of around and around_ms".to_owned()));
        }
    }
    if let Some(message) = params.around_id {
        let found = holdfast_core::sites::find_message(app.node.projection(), id, message)?;
        if params.around.replace(found.ok_or_else(|| refused(RefusalCode::MessageNotFound))?).is_some() {
            return Err(ApiError::invalid_query("give only one of around, around_ms and around_id".to_owned()));
        }
    }
    let first_seq = floor::first_seq(app.node.projection(), id)?;
    let (first, last) = window(&params, (first_seq, last_seq), limit as u64)?;
    let mut items = Vec::new();
    if first <= last {
        let range = Key::Message(id, first)..=Key::Message(id, last);
        let rows = app.node.projection().rows::<rows::Message>(range, Direction::Up, limit)?;
        items.reserve(rows.len());
        items.extend(rows.iter().filter_map(|(key, row)| match key {
            Key::Message(_, seq) => Some(Message { root, ..Message::of(id, *seq, row) }),
            _ => None,
        }));
        add_files(&app, (id, first, last), &mut items)?;
        marks::add(app.node.projection(), (id, user.id()), &mut items)?;
    }
    let has_before = items.first().is_some_and(|message| message.seq > first_seq);
    let has_after = items.last().is_some_and(|message| message.seq < last_seq);
    let is_large = items.iter().map(|message| message.body.len()).sum::<usize>() > limits::LARGE_ANSWER_BYTES;
    let page =
        MessagePage { items, last_seq, first_seq: (first_seq > 1).then_some(first_seq), has_before, has_after, pos };
    if is_large { app.encode(page).await } else { page::json(&page) }
}

/// A page of messages that stand here and there, in the order of `places`; each has the number that a cursor names it by. Left out: what
/// one may not read any more, what was deleted, and what `shown` leaves out.
pub(crate) fn page_of(
    view: &impl View,
    (user, limit): (&Authed, usize),
    places: impl IntoIterator<Item = (u64, (ChannelId, u64))>,
    shown: impl Fn(Message) -> Option<Message>,
) -> Result<page::Page<Message>, ViewError> {
    let (mut found, mut readable) = (page::Collector::new(limit), Readable::new(view, (user.id(), user.role())));
    for (at, place) in places {
        let message = if readable.channel(place.0)?.is_some() { extras::whole(view, place)? } else { None };
        if !found.offer(message.and_then(&shown)) {
            return Ok(found.page(Some(at)));
        }
    }
    Ok(found.page(None))
}

/// Adds their files to messages from `first` to `last`. Most have none, so they are looked for together, and only where there are any.
fn add_files(app: &App, (id, first, last): (ChannelId, u64, u64), items: &mut [Message]) -> Result<(), ApiError> {
    let state = app.node.projection();
    // The files of a reply's copy count for its thread, not for the channel.
    if files::usage(state, id.0)?.files == 0 && marks::of_channel(state, id)?.threads == 0 {
        return Ok(());
    }
    let range = Key::Files(id, first)..=Key::Files(id, last);
    for (key, row) in state.rows::<rows::Files>(range, Direction::Up, items.len())? {
        let Key::Files(_, seq) = key else { continue };
        if let Ok(at) = items.binary_search_by_key(&seq, |message| message.seq) {
            items[at].files = files::shown(&row);
        }
    }
    Ok(())
}

/// A message from the state.
pub(crate) fn stored(app: &App, id: ChannelId, seq: u64) -> Result<Message, ApiError> {
    let row = app.node.projection().row::<rows::Message>(Key::Message(id, seq))?;
    let row = row.ok_or_else(|| refused(RefusalCode::MessageNotFound))?;
    Ok(files::message(app.node.projection(), (id, seq), &row)?)
}

/// One message.
#[utoipa::path(get, path = "/channels/{channel_id}/messages/{seq}", tag = "messages",
    params(("channel_id" = String, Path), ("seq" = u64, Path)), security(("bearer" = [])),
    responses((status = 200, body = Message), (status = "4XX", body = Problem)))]
pub(crate) async fn one(
    State(app): State<App>,
    user: Authed,
    Place((id, seq)): Place<(ChannelId, u64)>,
) -> Result<axum::Json<Message>, ApiError> {
    readable(&app, &user, id)?;
    let mut message = stored(&app, id, seq)?;
    marks::add(app.node.projection(), (id, user.id()), std::slice::from_mut(&mut message))?;
    Ok(axum::Json(message))
}

/// What a message said before it was edited.
#[derive(Serialize, ToSchema)]
pub(crate) struct EarlierText {
    /// The version that had this text.
    version: u64,
    /// Markdown.
    body: String,
    /// When it was written, in Unix milliseconds.
    written_ms: u64,
}

/// What a message said before it was edited, the oldest text first: up to 50.
#[utoipa::path(get, path = "/channels/{channel_id}/messages/{seq}/earlier", tag = "messages",
    params(("channel_id" = String, Path), ("seq" = u64, Path)), security(("bearer" = [])),
    responses((status = 200, body = List<EarlierText>), (status = "4XX", body = Problem)))]
pub(crate) async fn earlier(
    State(app): State<App>,
    user: Authed,
    Place((id, seq)): Place<(ChannelId, u64)>,
) -> Result<axum::Json<List<EarlierText>>, ApiError> {
    readable(&app, &user, id)?;
    let view = app.node.projection();
    let row = view.row::<rows::Message>(Key::Message(id, seq))?.ok_or_else(|| refused(RefusalCode::MessageNotFound))?;
    let text = |(version, row): (u64, std::sync::Arc<rows::Earlier>)| EarlierText {
        version,
        body: row.body.clone(),
        written_ms: row.at_ms,
    };
    Ok(axum::Json(List { items: texts::of_message(view, row.id)?.into_iter().map(text).collect() }))
}

/// A new text.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct MessageUpdate {
    /// Markdown.
    body: String,
    /// The people whom the writer chose for names in the text. Other names keep the people whom they mentioned.
    #[serde(default)]
    mentions: Vec<ChosenMention>,
}

/// A version as a message has it.
fn version(IfMatch(version): IfMatch) -> u32 {
    // A version beyond 32 bits is none that we gave: it is stale.
    u32::try_from(version).unwrap_or(u32::MAX)
}

/// Changes one's own message.
#[utoipa::path(patch, path = "/channels/{channel_id}/messages/{seq}", tag = "messages", request_body = MessageUpdate,
    params(("channel_id" = String, Path), ("seq" = u64, Path),
        ("If-Match" = String, Header, description = "The version in quotes"), ExpectedMessage),
    security(("bearer" = [])), responses((status = 200, body = Message), (status = "4XX", body = Problem)))]
pub(crate) async fn edit(
    State(app): State<App>,
    user: Authed,
    Place((id, seq)): Place<(ChannelId, u64)>,
    Params(expected): Params<ExpectedMessage>,
    if_match: IfMatch,
    Json(body): Json<MessageUpdate>,
) -> Result<axum::Json<Message>, ApiError> {
    expected.check(&app, &user, (id, seq))?;
    let text = Text { channel: id, writer: Some(user.id()), body: &body.body, chosen: &body.mentions };
    let calls = messages::calls_anew(&app.names, &app.node, seq, text);
    let command = messages::edit((id, seq), version(if_match), (body.body, calls));
    let reply = app.act(user.caller(), command).await?;
    expect_reply!(reply, Reply::Message(message) => axum::Json(message))
}

/// Takes a message's text away: one's own, or as a manager of the channel.
#[utoipa::path(delete, path = "/channels/{channel_id}/messages/{seq}", tag = "messages",
    params(("channel_id" = String, Path), ("seq" = u64, Path),
        ("If-Match" = String, Header, description = "The version in quotes"), ExpectedMessage),
    security(("bearer" = [])), responses((status = 200, body = Message), (status = "4XX", body = Problem)))]
pub(crate) async fn delete(
    State(app): State<App>,
    user: Authed,
    Place((id, seq)): Place<(ChannelId, u64)>,
    Params(expected): Params<ExpectedMessage>,
    if_match: IfMatch,
) -> Result<axum::Json<Message>, ApiError> {
    expected.check(&app, &user, (id, seq))?;
    let reply = app.act(user.caller(), messages::delete(id, seq, version(if_match))).await?;
    expect_reply!(reply, Reply::Message(message) => axum::Json(message))
}

/// How far one has read.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ReadBody {
    /// The newest `seq` read.
    seq: u64,
}

/// Moves one's read mark; within a second it is durable. It never goes back.
#[utoipa::path(post, path = "/channels/{channel_id}/read", tag = "messages", request_body = ReadBody,
    params(("channel_id" = String, Path), ExpectedMessage), security(("bearer" = [])),
    responses((status = 202), (status = "4XX", body = Problem)))]
pub(crate) async fn read(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
    Params(expected): Params<ExpectedMessage>,
    Json(body): Json<ReadBody>,
) -> Result<StatusCode, ApiError> {
    expected.check(&app, &user, (id, body.seq))?;
    readable(&app, &user, id)?;
    app.read_marks.note(user.id(), id, body.seq);
    Ok(StatusCode::ACCEPTED)
}

/// Tells the others that one types.
#[utoipa::path(post, path = "/channels/{channel_id}/typing", tag = "messages",
    params(("channel_id" = String, Path)), security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn typing(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
) -> Result<StatusCode, ApiError> {
    let stream = readable(&app, &user, id)?;
    app.hub.typing(Typing { channel: ChannelId(stream.channel.id), stream: id, user: user.id() }, &app.gossip);
    Ok(StatusCode::NO_CONTENT)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn windows_stay_inside_the_channel() {
        let ask = |before, after, around| {
            let params = MessageParams { before, after, around, around_ms: None, around_id: None, limit: None };
            window(&params, (1, 100), 10).unwrap()
        };
        assert_eq!(ask(None, None, None), (91, 100));
        assert_eq!(ask(Some(91), None, None), (81, 90));
        assert_eq!(ask(Some(5), None, None), (1, 4));
        assert_eq!(ask(Some(u64::MAX), None, None), (91, 100));
        assert_eq!(ask(None, Some(0), None), (1, 10));
        assert_eq!(ask(None, Some(95), None), (96, 100));
        assert_eq!(ask(None, None, Some(50)), (46, 55));
        assert!(ask(None, Some(u64::MAX), None).0 > 100);
        let both = MessageParams {
            before: Some(1),
            after: Some(1),
            around: None,
            around_ms: None,
            around_id: None,
            limit: None,
        };
        assert!(window(&both, (1, 100), 10).is_err());
    }
}
