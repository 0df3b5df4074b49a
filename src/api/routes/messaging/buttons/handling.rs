//! The bot's side: its queue of presses, completing one, and updating a message.

use std::collections::{BTreeMap, BTreeSet};

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_core::chat::buttons::{self, MessageActions};
use holdfast_core::chat::{extras, pictures};
use holdfast_core::command::{Command, Completion, UpdateActions};
use holdfast_core::event::{Message, User};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::rows::{self, PressState, QueuedPress};
use holdfast_core::view::{Direction, ViewExt as _};
use holdfast_services::actions::mentions::Text;
use holdfast_services::actions::messages;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::{format_id, live_message, parse_id, validation};
use crate::extract::{Authed, Json, Params, Place};
use crate::limits::PRESSES_LISTED_MAX;
use crate::message_id::ExpectedMessage;
use crate::page::List;
use crate::routes::conversations::channels::refused;
use crate::routes::messaging::messages::stored;
use crate::{ApiError, App, Problem};

/// A press that waits for its bot.
#[derive(Serialize, ToSchema)]
pub(crate) struct Press {
    /// Its ID, which is the same at every site.
    id: String,
    /// The button.
    button_id: String,
    /// A value for each field of the button's form; empty if the user left it out.
    values: BTreeMap<String, String>,
    /// Who pressed.
    user: User,
    /// The message as it is now.
    message: Message,
    /// When it was pressed, in Unix milliseconds.
    created_ms: u64,
    /// The message is no longer what the user saw.
    message_changed: bool,
    /// Another press has decided the message. Complete this one as `superseded`, and do not act on it.
    superseded: bool,
}

/// `None`: the bot may no longer read the message.
fn read_press(app: &App, bot: &Authed, queued: QueuedPress) -> Result<Option<Press>, ApiError> {
    let view = app.node.projection();
    let Some(row) = view.row::<rows::Press>(Key::Press(queued.message, queued.press))? else { return Ok(None) };
    let Some(user) = view.row::<rows::User>(Key::User(UserId(row.user)))? else { return Ok(None) };
    let place = (ChannelId(row.channel), row.seq);
    let message = match live_message(app, bot, place) {
        Err(error) if error.is_refusal() => return Ok(None),
        found => found?,
    };
    Ok(Some(Press {
        id: format_id(queued.message, queued.press),
        button_id: row.input.button.clone(),
        values: row.input.values.clone(),
        user: pictures::user(view, &user)?,
        message: stored(app, place.0, place.1)?,
        created_ms: row.at_ms,
        message_changed: row.input.revision != buttons::revision(view, place, &message)?,
        superseded: buttons::is_superseded(view, &message, queued.press, &row)?,
    }))
}

/// The oldest pending presses on the caller's messages: up to 50, and one per message. Complete them, and ask again until none is left.
#[utoipa::path(get, path = "/presses", tag = "messages", security(("bearer" = [])),
    responses((status = 200, body = List<Press>), (status = "4XX", body = Problem)))]
pub(crate) async fn list(State(app): State<App>, bot: Authed) -> Result<axum::Json<List<Press>>, ApiError> {
    let work = move |app: &App| {
        let (mut items, mut seen, mut next) = (Vec::new(), BTreeSet::new(), Some(0));
        while let Some(first) = next.filter(|_| items.is_empty()) {
            let range = Key::QueuedPress(bot.id(), first)..=Key::QueuedPress(bot.id(), u64::MAX);
            let page = app.node.projection().rows::<QueuedPress>(range, Direction::Up, PRESSES_LISTED_MAX)?;
            for (_, queued) in page.iter().filter(|(_, queued)| seen.insert(queued.message)) {
                items.extend(read_press(app, &bot, **queued)?);
            }
            next = page.last().and_then(|(key, _)| (key.rank() as u64).checked_add(1));
        }
        Ok(List { items })
    };
    app.look(work).await.map(axum::Json)
}

/// Changes of a bot's message; what is absent stays.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ActionsUpdate {
    /// The new text.
    body: Option<String>,
    /// Replaces the buttons and who may press them. An empty `buttons` removes them.
    actions: Option<MessageActions>,
}

impl ActionsUpdate {
    async fn apply(
        self,
        app: &App,
        bot: &Authed,
        place: (ChannelId, u64),
        completion: Option<Completion>,
    ) -> Result<(), ApiError> {
        let (channel, seq) = place;
        let before = extras::of_message(app.node.projection(), place)?.unwrap_or_default();
        let data = self.actions.map(|actions| validation::to_data(app, bot, &actions, &before.data)).transpose()?;
        let text = self.body.as_deref().map(|body| Text { channel, writer: Some(bot.id()), body, chosen: &[] });
        let calls = text.and_then(|text| messages::calls_anew(&app.names, &app.node, seq, text));
        let command = UpdateActions { channel: channel.0, seq, body: self.body, calls, data, completion };
        app.act(bot.caller(), Command::UpdateActions(Box::new(command))).await.map(drop)
    }
}

/// Changes the text or the buttons of a bot's own message. The edit window does not apply to a message with buttons.
#[utoipa::path(patch, path = "/channels/{channel_id}/messages/{seq}/actions", tag = "messages", request_body = ActionsUpdate,
    params(("channel_id" = String, Path), ("seq" = u64, Path), ExpectedMessage), security(("bearer" = [])),
    responses((status = 200, body = Message), (status = "4XX", body = Problem)))]
pub(crate) async fn update(
    State(app): State<App>,
    bot: Authed,
    Place(place): Place<(ChannelId, u64)>,
    Params(expected): Params<ExpectedMessage>,
    Json(body): Json<ActionsUpdate>,
) -> Result<axum::Json<Message>, ApiError> {
    expected.check(&app, &bot, place)?;
    live_message(&app, &bot, place)?;
    body.apply(&app, &bot, place, None).await?;
    stored(&app, place.0, place.1).map(axum::Json)
}

/// The result of a press.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PressCompletion {
    /// `done` (the default), `failed` or `superseded`.
    outcome: Option<PressState>,
    /// Plain text of up to 200 characters, shown only to the user who pressed.
    notice: Option<String>,
    /// The message's new text.
    body: Option<String>,
    /// Replaces the buttons and who may press them. An empty `buttons` removes them.
    actions: Option<MessageActions>,
}

/// Completes a press and updates its message in one step. Repeating it changes nothing.
#[utoipa::path(post, path = "/presses/{press_id}/complete", tag = "messages", request_body = PressCompletion,
    params(("press_id" = String, Path)), security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn complete(
    State(app): State<App>,
    bot: Authed,
    Place(id): Place<String>,
    Json(PressCompletion { outcome, notice, body, actions }): Json<PressCompletion>,
) -> Result<StatusCode, ApiError> {
    let (view, missing) = (app.node.projection(), || refused(RefusalCode::PressNotFound));
    let (message, press) = parse_id(&id).ok_or_else(missing)?;
    let row = view.row::<rows::Press>(Key::Press(message, press))?.ok_or_else(missing)?;
    let place = (ChannelId(row.channel), row.seq);
    view.row::<rows::Message>(Key::Message(place.0, place.1))?
        .filter(|row| row.sender == bot.id().0)
        .ok_or_else(missing)?;
    let state = outcome.unwrap_or(PressState::Done);
    if state == PressState::Pending {
        return Err(ApiError::invalid_body("outcome must be done, failed or superseded".to_owned()));
    }
    let completion = Completion { press, state: state.into(), notice: notice.unwrap_or_default() };
    ActionsUpdate { body, actions }.apply(&app, &bot, place, Some(completion)).await?;
    Ok(StatusCode::NO_CONTENT)
}
