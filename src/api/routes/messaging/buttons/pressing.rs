//! The user's side: pressing a button, and seeing what became of it. No route here shows another user's press.

use std::collections::BTreeMap;

use axum::extract::State;
use holdfast_core::access;
use holdfast_core::chat::buttons::{self, presses};
use holdfast_core::command::{Command, PressButton};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::refusal::{Current, Refusal, RefusalCode};
use holdfast_core::rows::{self, PressInput, PressState};
use holdfast_core::view::{View as _, ViewExt as _};
use holdfast_services::actions::messages;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::{format_id, live_message, validation};
use crate::extract::{Authed, Json, Params, Place};
use crate::message_id::ExpectedMessage;
use crate::routes::conversations::channels::refused;
use crate::routes::messaging::messages::stored;
use crate::{ApiError, App, Problem};

/// The presses on a message, as the caller sees them.
#[derive(Serialize, ToSchema)]
pub(crate) struct PressStatus {
    /// A press waits for the bot, and the caller cannot press meanwhile.
    pending: bool,
    /// The bot is disabled, or no longer in the conversation.
    bot_unavailable: bool,
    /// The caller's last press.
    mine: Option<OwnPress>,
}

/// One of the caller's presses.
#[derive(Serialize, ToSchema)]
pub(crate) struct OwnPress {
    /// Its ID.
    id: String,
    /// The button.
    button_id: String,
    /// What the caller entered.
    values: BTreeMap<String, String>,
    /// What became of it.
    state: PressState,
    /// The bot's text for the caller; may be empty.
    notice: String,
    /// When it was pressed, in Unix milliseconds.
    created_ms: u64,
}

type StatusResponse = Result<axum::Json<PressStatus>, ApiError>;

fn status_of(app: &App, user: &Authed, place: (ChannelId, u64)) -> StatusResponse {
    let (view, message, mut mine) = (app.node.projection(), live_message(app, user, place)?, None);
    let actions = buttons::of_message(view, place, &message)?;
    let pending = actions.map_or(Ok(false), |actions| presses::is_blocked(view, message.id, &actions, user.id()))?;
    if let Some(id) = presses::last(view, message.id, user.id())? {
        let result = view.row::<rows::PressResult>(Key::PressResult(message.id, id))?.unwrap_or_default();
        mine = view.row::<rows::Press>(Key::Press(message.id, id))?.map(|press| OwnPress {
            id: format_id(message.id, id),
            button_id: press.input.button.clone(),
            values: press.input.values.clone(),
            state: result.state(),
            notice: result.notice.clone(),
            created_ms: press.at_ms,
        });
    }
    let channel = ChannelId(access::stream(view, place.0)?.channel.id);
    let bot_unavailable = !buttons::can_respond(view, UserId(message.sender), channel)?;
    Ok(axum::Json(PressStatus { pending, bot_unavailable, mine }))
}

/// Whether a press on a message is pending, and the caller's last press.
#[utoipa::path(get, path = "/channels/{channel_id}/messages/{seq}/presses", tag = "messages",
    params(("channel_id" = String, Path), ("seq" = u64, Path)), security(("bearer" = [])),
    responses((status = 200, body = PressStatus), (status = "4XX", body = Problem)))]
pub(crate) async fn status(
    State(app): State<App>,
    user: Authed,
    Place(place): Place<(ChannelId, u64)>,
) -> StatusResponse {
    status_of(&app, &user, place)
}

/// A press of a button.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PressRequest {
    /// A UUID. A request with the same one presses nothing again.
    client_id: String,
    /// The button.
    button_id: String,
    /// The values of its form by field, each of up to 1,000 characters.
    #[serde(default)]
    values: BTreeMap<String, String>,
    /// The version of the message that the user saw. Ignored if it takes concurrent presses.
    version: Option<u32>,
}

/// Presses a button. The response comes when the press is durable, before the bot has handled it.
#[utoipa::path(post, path = "/channels/{channel_id}/messages/{seq}/presses", tag = "messages", request_body = PressRequest,
    params(("channel_id" = String, Path), ("seq" = u64, Path), ExpectedMessage), security(("bearer" = [])),
    responses((status = 200, body = PressStatus), (status = "4XX", body = Problem)))]
pub(crate) async fn press(
    State(app): State<App>,
    user: Authed,
    Place(place): Place<(ChannelId, u64)>,
    Params(expected): Params<ExpectedMessage>,
    Json(body): Json<PressRequest>,
) -> StatusResponse {
    expected.check(&app, &user, place)?;
    let (view, message) = (app.node.projection(), live_message(&app, &user, place)?);
    let id = buttons::press_id(user.id(), &messages::client_id(&body.client_id)?);
    if view.get(&Key::Press(message.id, id))?.is_none() {
        let revision = buttons::revision(view, place, &message)?;
        let actions =
            buttons::of_message(view, place, &message)?.ok_or_else(|| refused(RefusalCode::ButtonNotFound))?;
        let button = actions.button(&body.button_id).ok_or_else(|| refused(RefusalCode::ButtonNotFound))?;
        if !actions.concurrent && body.version.is_some_and(|seen| seen != message.edits + 1) {
            return Err(Refusal::stale(Current::Message(stored(&app, place.0, place.1)?)).into());
        }
        let values = validation::form_values(button, body.values)?;
        let input = PressInput { button: body.button_id, values, revision, concurrent: actions.concurrent };
        app.act(user.caller(), Command::PressButton(PressButton { channel: place.0.0, seq: place.1, id, input }))
            .await?;
    }
    status_of(&app, &user, place)
}
