//! The bots and outgoing webhooks that read a conversation, for those who manage it.

use axum::extract::State;
use holdfast_core::access::{self, Seat};
use holdfast_core::chat::{outgoing, sponsors};
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows::{self, ChannelKind, Role};
use holdfast_core::view::{Direction, View, ViewError, ViewExt as _};
use serde::Serialize;
use utoipa::ToSchema;

use crate::extract::{Authed, Place};
use crate::routes::conversations::channels::refused;
use crate::{ApiError, App, Problem};

/// What kind of integration reads a conversation.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum IntegrationKind {
    /// A bot that is a member.
    Bot,
    /// An outgoing webhook.
    OutgoingWebhook,
}

/// An integration that reads a conversation.
#[derive(Serialize, ToSchema)]
pub(crate) struct ChannelIntegration {
    /// The id of the bot or the webhook.
    id: String,
    /// Which of the two it is.
    #[schema(inline)]
    kind: IntegrationKind,
    /// Its name.
    name: String,
    /// Of a webhook: the scheme and host that it posts to.
    address: Option<String>,
    /// The name of the admin who set it up; null: the operator, or a bot with a password.
    sponsor: Option<String>,
    /// It receives nothing now: it is switched off, or its sponsor has lost access.
    paused: bool,
}

/// The integrations of a conversation.
#[derive(Serialize, ToSchema)]
pub(crate) struct ChannelIntegrations {
    /// Bots first, then webhooks.
    items: Vec<ChannelIntegration>,
}

/// Every bot and outgoing webhook that reads a conversation. For its managers; in a group or a direct message, for all members.
#[utoipa::path(get, path = "/channels/{channel_id}/integrations", tag = "webhooks", params(("channel_id" = String, Path)),
    security(("bearer" = [])), responses((status = 200, body = ChannelIntegrations), (status = "4XX", body = Problem)))]
pub(crate) async fn of_channel(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
) -> Result<axum::Json<ChannelIntegrations>, ApiError> {
    let row = access::channel(app.node.projection(), id)?;
    let seat = Seat::find(app.node.projection(), &row, (user.id(), user.role()))?;
    if seat.group || seat.kind == ChannelKind::Direct { seat.read() } else { seat.manage() }.map_err(refused)?;
    app.look(move |app| Ok(axum::Json(ChannelIntegrations { items: readers(app.node.projection(), id)? }))).await
}

fn readers(view: &impl View, id: ChannelId) -> Result<Vec<ChannelIntegration>, ViewError> {
    let name_of = |user: u64| {
        Ok::<_, ViewError>(view.row::<rows::User>(Key::User(UserId(user)))?.map(|row| row.display_name.clone()))
    };
    let mut found = Vec::new();
    for (key, _) in
        view.scan(Key::Member(id, UserId(0))..=Key::Member(id, UserId(u64::MAX)), Direction::Up, usize::MAX)?
    {
        let Key::Member(_, member) = key else { continue };
        let Some(user) = view.row::<rows::User>(Key::User(member))?.filter(|user| user.role() == Role::Bot) else {
            continue;
        };
        let sponsor = view.row::<rows::Bot>(Key::Bot(member))?.map_or(0, |bot| bot.creator);
        found.push(ChannelIntegration {
            id: member.to_string(),
            kind: IntegrationKind::Bot,
            name: user.display_name.clone(),
            address: None,
            sponsor: name_of(sponsor)?,
            paused: user.disabled || !sponsors::is_admin(view, sponsor)?,
        });
    }
    for webhook in outgoing::all(view)? {
        let Some(spec) = webhook.spec.as_ref().filter(|spec| spec.channels.contains(&id.0)) else { continue };
        found.push(ChannelIntegration {
            id: webhook.id.to_string(),
            kind: IntegrationKind::OutgoingWebhook,
            name: spec.name.clone(),
            address: Some(outgoing::origin(&spec.url)),
            sponsor: name_of(webhook.creator)?,
            paused: webhook.off || !sponsors::may_deliver(view, &webhook, id)?,
        });
    }
    Ok(found)
}
