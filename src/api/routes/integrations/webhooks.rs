//! Webhooks: managed by whoever manages their channel. What is posted to one comes in through `hooks`.

use std::ops::ControlFlow::Continue;

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_base::address::WebAddress;
use holdfast_base::tokens::{TokenKind, new_token, token_hash};
use holdfast_core::access::{self, Seat};
use holdfast_core::chat::{Reply, forms, pictures, webhooks};
use holdfast_core::command::{Command, CreateWebhook, UpdateWebhook};
use holdfast_core::event::{User, Webhook};
use holdfast_core::ids::{ChannelId, UserId, WebhookId};
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{ViewError, ViewExt as _};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::extract::{Authed, CameBy, Json, Params, Place};
use crate::page::{self, Collector, List, Page, PageParams};
use crate::routes::conversations::channels::visible;
use crate::{ApiError, App, Problem, expect_reply};

/// What a webhook is called.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct WebhookName {
    /// The name above its messages.
    name: String,
}

/// A webhook with a new address.
#[derive(Serialize, ToSchema)]
pub(crate) struct WebhookAddress {
    /// The webhook.
    webhook: Webhook,
    /// Where programs post to. The server keeps only the hash of what is secret in it.
    url: String,
    /// The same at the other server of a pair, where people use each by its own address.
    #[serde(skip_serializing_if = "Option::is_none")]
    other_url: Option<String>,
}

impl WebhookAddress {
    fn new(app: &App, asked: Option<&WebAddress>, (webhook, token): (Webhook, &str)) -> Self {
        let at = |address: &str| format!("{address}{}{token}", super::hooks::PLACE);
        let own = app.reach.for_people(asked).to_string();
        let others = app.face.nodes();
        let other = others.iter().find(|other| **other != own).filter(|_| others.contains(&own));
        Self { webhook, url: at(&own), other_url: other.map(|other| at(other)) }
    }
}

/// Webhooks of a channel that one manages, the oldest first.
#[utoipa::path(get, path = "/channels/{channel_id}/webhooks", tag = "webhooks", params(("channel_id" = String, Path)),
    security(("bearer" = [])), responses((status = 200, body = List<Webhook>), (status = "4XX", body = Problem)))]
pub(crate) async fn of_channel(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<ChannelId>,
) -> Result<axum::Json<List<Webhook>>, ApiError> {
    if !visible(&app, &user, id)?.may.manage {
        return Err(ApiError::forbidden());
    }
    let list = move |app: &App| {
        let view = app.node.projection();
        let all = webhooks::of_channel(view, id)?;
        Ok(all.iter().map(|row| webhooks::shown(view, row)).collect::<Result<_, _>>()?)
    };
    app.look(list).await.map(|items| axum::Json(List { items }))
}

/// Webhooks of all channels that one manages.
#[utoipa::path(get, path = "/webhooks", tag = "webhooks", params(PageParams), security(("bearer" = [])),
    responses((status = 200, body = Page<Webhook>), (status = "4XX", body = Problem)))]
pub(crate) async fn list(
    State(app): State<App>,
    user: Authed,
    Params(params): Params<PageParams>,
) -> Result<axum::Json<Page<Webhook>>, ApiError> {
    let (after, limit) = (page::cursor(params.cursor.as_deref())?, page::limit(params.limit)?);
    let person = (user.id(), user.role());
    let list = move |app: &App| {
        let view = app.node.projection();
        let keys = |from| Key::Webhook(WebhookId(from))..=Key::Webhook(WebhookId(u64::MAX));
        let page = page::walk(view, keys, (after, Collector::new(limit)), |_, row: &rows::Webhook| {
            let channel = view.row::<rows::Channel>(Key::Channel(ChannelId(row.channel)))?;
            let manages = match &channel {
                Some(channel) => Seat::find(view, channel, person)?.manage().is_ok(),
                None => false,
            };
            Ok(Continue(manages.then(|| webhooks::shown(view, row)).transpose()?))
        });
        Ok(page?)
    };
    app.look(list).await.map(axum::Json)
}

/// Makes a webhook. Its address is shown once.
#[utoipa::path(post, path = "/channels/{channel_id}/webhooks", tag = "webhooks", request_body = WebhookName,
    params(("channel_id" = String, Path)), security(("bearer" = [])),
    responses((status = 201, body = WebhookAddress), (status = "4XX", body = Problem)))]
pub(crate) async fn create(
    State(app): State<App>,
    user: Authed,
    CameBy(address): CameBy,
    Place(id): Place<ChannelId>,
    Json(body): Json<WebhookName>,
) -> Result<(StatusCode, axum::Json<WebhookAddress>), ApiError> {
    let name = forms::display_name(&body.name)?;
    let token = new_token(TokenKind::Webhook).map_err(ApiError::internal)?;
    let token_hash = token_hash(&token).to_vec().into();
    let command = Command::CreateWebhook(CreateWebhook { channel: id.0, name, token_hash });
    let webhook = expect_reply!(app.act(user.caller(), command).await?, Reply::Webhook(webhook) => webhook)?;
    let made = WebhookAddress::new(&app, address.as_ref(), (webhook, &token));
    Ok((StatusCode::CREATED, axum::Json(made)))
}

async fn update(app: &App, user: &Authed, change: UpdateWebhook) -> Result<Webhook, ApiError> {
    expect_reply!(app.act(user.caller(), Command::UpdateWebhook(change)).await?, Reply::Webhook(webhook) => webhook)
}

/// Renames a webhook, also above what it has written.
#[utoipa::path(patch, path = "/webhooks/{webhook_id}", tag = "webhooks", request_body = WebhookName,
    params(("webhook_id" = String, Path)), security(("bearer" = [])),
    responses((status = 200, body = Webhook), (status = "4XX", body = Problem)))]
pub(crate) async fn rename(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<WebhookId>,
    Json(body): Json<WebhookName>,
) -> Result<axum::Json<Webhook>, ApiError> {
    let name = Some(forms::display_name(&body.name)?);
    update(&app, &user, UpdateWebhook { webhook: id.0, name, token_hash: None }).await.map(axum::Json)
}

/// Gives a webhook a new address, shown once. The old one ends; one that was ended writes again.
#[utoipa::path(post, path = "/webhooks/{webhook_id}/address", tag = "webhooks", params(("webhook_id" = String, Path)),
    security(("bearer" = [])), responses((status = 200, body = WebhookAddress), (status = "4XX", body = Problem)))]
pub(crate) async fn new_address(
    State(app): State<App>,
    user: Authed,
    CameBy(address): CameBy,
    Place(id): Place<WebhookId>,
) -> Result<axum::Json<WebhookAddress>, ApiError> {
    let token = new_token(TokenKind::Webhook).map_err(ApiError::internal)?;
    let token_hash = Some(token_hash(&token).to_vec().into());
    let webhook = update(&app, &user, UpdateWebhook { webhook: id.0, name: None, token_hash }).await?;
    Ok(axum::Json(WebhookAddress::new(&app, address.as_ref(), (webhook, &token))))
}

/// Ends a webhook: nothing is taken at its address any more. What it has written stays.
#[utoipa::path(delete, path = "/webhooks/{webhook_id}", tag = "webhooks", params(("webhook_id" = String, Path)),
    security(("bearer" = [])), responses((status = 200, body = Webhook), (status = "4XX", body = Problem)))]
pub(crate) async fn end(
    State(app): State<App>,
    user: Authed,
    Place(id): Place<WebhookId>,
) -> Result<axum::Json<Webhook>, ApiError> {
    let token_hash = Some(bytes::Bytes::new());
    update(&app, &user, UpdateWebhook { webhook: id.0, name: None, token_hash }).await.map(axum::Json)
}

/// The sender of a webhook's messages, for whoever reads its channel.
pub(crate) fn sender(app: &App, asking: &Authed, id: UserId) -> Result<Option<User>, ViewError> {
    let view = app.node.projection();
    let Some(row) = view.row::<rows::Webhook>(Key::Webhook(WebhookId(id.0)))? else {
        return super::slash::sender(app, id);
    };
    let reads = access::Readable::new(view, (asking.id(), asking.role())).channel(ChannelId(row.channel))?.is_some();
    reads.then(|| Ok(User::of_webhook(&row, pictures::name(view, id.0)?))).transpose()
}
