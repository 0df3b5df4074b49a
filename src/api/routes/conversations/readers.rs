//! Who may add people to a channel, and the changes of who can read a private one.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_core::chat::readers::changes;
use holdfast_core::chat::readers::commands::Action;
use holdfast_core::chat::readers::row::{self, ReaderKind};
use holdfast_core::chat::senders;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::view::{View, ViewError};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::channels::readable;
use crate::extract::{Authed, Json, Params, Place};
use crate::page::{self, Page, PageParams};
use crate::{ApiError, App, Problem};

/// A member or an integration.
#[derive(Serialize, ToSchema)]
pub(crate) struct ChannelReader {
    /// What it is.
    kind: ReaderKind,
    /// Its ID.
    id: String,
    /// Its name.
    name: String,
}

/// Some readers.
#[derive(Serialize, ToSchema)]
pub(crate) struct ChangedReaders {
    /// The first 200.
    items: Vec<ChannelReader>,
    /// How many they are.
    count: u32,
}

/// A change of who can read a private channel.
#[derive(Serialize, ToSchema)]
pub(crate) struct ReaderChange {
    /// Its number in the channel at this site.
    number: u64,
    /// When it was made, in Unix milliseconds.
    at_ms: u64,
    /// The `seq` of the message after which it is shown; 0: before the first.
    after_seq: u64,
    /// Who made it; null for a sync, an invitation or the operator.
    #[schema(required = true)]
    actor: Option<ChannelReader>,
    /// Who has gained access.
    added: ChangedReaders,
    /// Who has lost it.
    removed: ChangedReaders,
}

impl ChannelReader {
    /// A guest cannot look up a former member, so the name is included.
    fn of(view: &dyn View, reader: &row::Reader) -> Result<Self, ViewError> {
        let kind = reader.kind();
        let name =
            if kind == ReaderKind::Webhook { reader.name.clone() } else { senders::name(view, UserId(reader.id))? };
        Ok(Self { kind, id: reader.id.to_string(), name })
    }
}

impl ReaderChange {
    fn of(view: &dyn View, number: u64, row: &row::ReaderChange) -> Result<Self, ViewError> {
        let named = |readers: &row::Readers| -> Result<_, ViewError> {
            let items = readers.listed.iter().map(|one| ChannelReader::of(view, one)).collect::<Result<_, _>>()?;
            Ok(ChangedReaders { items, count: readers.count })
        };
        let actor = (row.actor != 0).then(|| row::Reader { id: row.actor, ..row::Reader::default() });
        Ok(Self {
            number,
            at_ms: row.at_ms,
            after_seq: row.after_seq,
            actor: actor.map(|actor| ChannelReader::of(view, &actor)).transpose()?,
            added: named(&row.added)?,
            removed: named(&row.removed)?,
        })
    }
}

/// The changes of who can read a private channel, the newest first. Empty for other conversations.
#[utoipa::path(get, path = "/channels/{channel_id}/reader-changes", tag = "members",
    params(("channel_id" = String, Path), PageParams), security(("bearer" = [])),
    responses((status = 200, body = Page<ReaderChange>), (status = "4XX", body = Problem)))]
pub(crate) async fn changes(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
    Params(params): Params<PageParams>,
) -> Result<axum::Json<Page<ReaderChange>>, ApiError> {
    readable(&app, &user, id)?;
    let (limit, before) = (page::limit(params.limit)?, page::cursor_down(params.cursor.as_deref())?);
    let work = move |app: &App| {
        let view = app.node.projection();
        let rows = changes::page(view, id, before, limit)?;
        let next_cursor = rows.last().filter(|_| rows.len() == limit).map(|(number, _)| number.to_string());
        let items = rows.iter().map(|(number, row)| ReaderChange::of(view, *number, row)).collect::<Result<_, _>>()?;
        Ok(Page { items, next_cursor })
    };
    app.look(work).await.map(axum::Json)
}

/// Who may add people to a channel.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct AddingRule {
    /// Only its managers; otherwise all members.
    only_managers_add: bool,
}

/// Allows only managers to add people and bots to a channel, or all members again. For the channel's managers.
#[utoipa::path(put, path = "/channels/{channel_id}/adding", tag = "members", request_body = AddingRule,
    params(("channel_id" = String, Path)), security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn restrict_adding(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
    Json(body): Json<AddingRule>,
) -> Result<StatusCode, ApiError> {
    app.act(user.caller(), Action::RestrictAdding(body.only_managers_add).on(id.0)).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Ends the notification that you were added to a channel. Reading a later message there ends it too.
#[utoipa::path(delete, path = "/channels/{channel_id}/added-notification", tag = "members",
    params(("channel_id" = String, Path)), security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn acknowledge_addition(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
) -> Result<StatusCode, ApiError> {
    app.act(user.caller(), Action::Acknowledge(()).on(id.0)).await.map(|_| StatusCode::NO_CONTENT)
}
