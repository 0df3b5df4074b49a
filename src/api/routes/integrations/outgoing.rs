//! Outgoing webhooks, managed by administrators, and where this server may post anything.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_base::clock::now_ms;
use holdfast_core::chat::{Reply, forms, hearing, outgoing};
use holdfast_core::command::{Command, SetOutgoing, UpdateAddressRules};
use holdfast_core::event::AddressRules;
use holdfast_core::ids::{ChannelId, UserId, WebhookId};
use holdfast_core::keys::Key;
use holdfast_core::refusal::{Refusal, RefusalCode};
use holdfast_core::rows::{self, Hears, OutgoingSpec, Role};
use holdfast_core::view::{ViewError, ViewExt as _};
use holdfast_services::actions::Caller;
use holdfast_services::limits::SLASH_ANSWER_SECONDS;
use holdfast_services::outgoing_webhooks::{Answer, Line, Signed, event, is_address, is_entry, new_secret, test};
use holdfast_store::node::Node;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::extract::{Admin, Auditor, IfMatch, Json, Place};
use crate::limits;
use crate::page::List;
use crate::{ApiError, App, Problem, expect_reply};

/// An outgoing webhook: what happens in some channels is posted to an address.
#[derive(Serialize, ToSchema)]
pub(crate) struct OutgoingWebhook {
    /// Channels whose events are not posted, because the admin who saved it last has lost access to them. Saving it takes it over.
    #[schema(value_type = Vec<String>)]
    paused_channel_ids: Vec<ChannelId>,
    /// Its id.
    #[schema(value_type = String)]
    id: WebhookId,
    /// Its name.
    name: String,
    /// Where events are posted to. Who may not change it sees only the server.
    url: String,
    /// The channels that it hears.
    #[schema(value_type = Vec<String>)]
    channel_ids: Vec<ChannelId>,
    /// What of them.
    hears: Vec<Hears>,
    /// Of new messages only those that have one of these words; empty: all.
    words: Vec<String>,
    /// Likewise those that call this person or bot; null: nobody.
    #[schema(value_type = Option<String>)]
    calls: Option<UserId>,
    /// Nothing is posted.
    off: bool,
    /// When it was switched off because nobody took its events for days, in Unix milliseconds; null: it was not.
    gave_up_ms: Option<u64>,
    /// When it was made, in Unix milliseconds.
    created_ms: u64,
    /// What was last answered: a status of HTTP, or `not_allowed`, `unknown_host`, `unreachable`, `certificate`, `timeout`, `broken`. Null: nothing
    /// was posted yet.
    last_answer: Option<String>,
    /// When, in Unix milliseconds.
    last_answer_ms: Option<u64>,
    /// Since when no event is taken, in Unix milliseconds; null: they are.
    failing_since_ms: Option<u64>,
    /// How many events wait; 1,000: or more.
    waiting: usize,
}

/// An outgoing webhook with its secret.
#[derive(Serialize, ToSchema)]
pub(crate) struct OutgoingSecret {
    /// The webhook.
    webhook: OutgoingWebhook,
    /// What its posts are signed with, as "Standard Webhooks" has it. It is shown once.
    secret: String,
}

/// An outgoing webhook to be made.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct OutgoingCreate {
    /// Its name.
    name: String,
    /// Where events are posted to.
    url: String,
    /// The channels that it hears. One has to manage them all.
    #[schema(value_type = Vec<String>)]
    channel_ids: Vec<ChannelId>,
    /// What of them.
    hears: Vec<Hears>,
    /// Of new messages only those that have one of these words.
    #[serde(default)]
    #[schema(required = false)]
    words: Vec<String>,
    /// Likewise those that call this person or bot.
    #[schema(value_type = Option<String>)]
    calls: Option<UserId>,
}

/// What is to be of an outgoing webhook; what is absent stays.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct OutgoingUpdate {
    /// Its name.
    name: Option<String>,
    /// Where events are posted to.
    url: Option<String>,
    /// The channels that it hears.
    #[schema(value_type = Option<Vec<String>>)]
    channel_ids: Option<Vec<ChannelId>>,
    /// What of them.
    hears: Option<Vec<Hears>>,
    /// Of new messages only those that have one of these words.
    words: Option<Vec<String>>,
    /// Likewise those that call this person or bot; `0`: nobody.
    #[schema(value_type = Option<String>)]
    calls: Option<UserId>,
    /// Whether nothing is posted. Every administrator may say that; all else is for those who manage its channels.
    off: Option<bool>,
}

/// From when on events are posted once more.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct OutgoingReplay {
    /// In Unix milliseconds, up to 7 days ago. Now: what waits is passed over.
    from_ms: u64,
}

/// What a receiver has answered.
#[derive(Serialize, ToSchema)]
pub(crate) struct OutgoingTest {
    /// It has taken the post.
    taken: bool,
    /// What it answered, as in `last_answer`.
    answer: String,
}

/// Whether somebody may see whole addresses.
pub(crate) fn is_admin(app: &App, caller: Caller) -> Result<bool, ViewError> {
    let user = app.node.projection().row::<rows::User>(Key::User(caller.user()))?;
    Ok(caller.is_operator() || user.is_some_and(|user| user.role() >= Role::Admin))
}

fn shown(app: &App, row: &rows::Outgoing, whole: bool) -> Result<OutgoingWebhook, ApiError> {
    let view = app.node.projection();
    let (id, spec) = (WebhookId(row.id), row.spec.clone().unwrap_or_default());
    let delivery = view.row::<rows::Delivery>(Key::Delivery(id))?.unwrap_or_default();
    let (mut from, mut waiting, mut looked_at) = ((delivery.index, delivery.place), 0, 0);
    while waiting < limits::HEARD_COUNTED_MAX && looked_at < limits::HEARD_COUNTED_MAX * 10 {
        let found = hearing::after(view, from, limits::HEARD_READ_AT_ONCE)?;
        let Some((last, _)) = found.last() else { break };
        (from, looked_at) = (*last, looked_at + found.len());
        for (at, heard) in &found {
            waiting += usize::from(event(view, (id, &spec), (*at, heard))?.is_some());
        }
    }
    let moment = |ms: u64| (ms > 0).then_some(ms);
    Ok(OutgoingWebhook {
        paused_channel_ids: holdfast_core::chat::sponsors::paused_channels(view, row)?,
        id,
        url: if whole { spec.url.clone() } else { outgoing::origin(&spec.url) },
        channel_ids: spec.channels.iter().map(|id| ChannelId(*id)).collect(),
        hears: spec.hears().collect(),
        calls: (spec.calls > 0).then_some(UserId(spec.calls)),
        name: spec.name,
        words: spec.words,
        off: row.off,
        gave_up_ms: moment(row.gave_up_ms),
        created_ms: row.created_ms,
        last_answer: (!delivery.answer.is_empty()).then(|| delivery.answer.clone()),
        last_answer_ms: moment(delivery.answered_ms),
        failing_since_ms: moment(delivery.failing_since_ms),
        waiting: waiting.min(limits::HEARD_COUNTED_MAX),
    })
}

fn row(app: &App, id: WebhookId) -> Result<std::sync::Arc<rows::Outgoing>, ApiError> {
    let row = app.node.projection().row::<rows::Outgoing>(Key::Outgoing(id))?;
    row.ok_or_else(|| Refusal::from(RefusalCode::WebhookNotFound).into())
}

async fn one(app: &App, id: WebhookId) -> Result<OutgoingWebhook, ApiError> {
    app.look(move |app| shown(app, &*row(app, id)?, true)).await
}

/// The form of an address, for people's mistakes.
pub(crate) fn address(text: &str) -> Result<String, ApiError> {
    let text = text.trim();
    if is_address(text) {
        return Ok(text.to_owned());
    }
    let title = "The URL must start with https:// or http:// and contain no password.";
    Err(ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, "invalid_address", title).with_field("url"))
}

fn complete(spec: OutgoingSpec) -> Result<OutgoingSpec, ApiError> {
    let short = |word: &String| (1..=limits::OUTGOING_WORD_CHARS_MAX).contains(&word.trim().chars().count());
    let (words, channels) = (limits::OUTGOING_WORDS_MAX, limits::OUTGOING_CHANNELS_MAX);
    if spec.words.len() > words || !spec.words.iter().all(short) {
        return Err(ApiError::invalid_body(format!("words must be at most {words}, of 1 to 80 characters")));
    }
    if spec.channels.is_empty() || spec.channels.len() > channels || spec.hears.is_empty() {
        return Err(ApiError::invalid_body(format!(
            "channel_ids must be 1 to {channels}, and hears must not be empty"
        )));
    }
    Ok(OutgoingSpec { name: forms::display_name(&spec.name)?, url: address(&spec.url)?, ..spec })
}

async fn set(app: &App, caller: Caller, command: SetOutgoing) -> Result<WebhookId, ApiError> {
    expect_reply!(app.act(caller, Command::SetOutgoing(command)).await?, Reply::Program(id) => id)
}

/// Outgoing webhooks, the oldest first, and how each of them does.
#[utoipa::path(get, path = "/outgoing", tag = "webhooks", security(("bearer" = [])),
    responses((status = 200, body = List<OutgoingWebhook>), (status = "4XX", body = Problem)))]
pub(crate) async fn list(
    State(app): State<App>,
    Auditor(caller): Auditor,
) -> Result<axum::Json<List<OutgoingWebhook>>, ApiError> {
    let list = move |app: &App| {
        let whole = is_admin(app, caller)?;
        outgoing::all(app.node.projection())?.iter().map(|row| shown(app, row, whole)).collect()
    };
    app.look(list).await.map(|items| axum::Json(List { items }))
}

/// Makes an outgoing webhook. It hears what happens from now on. Its secret is shown once.
#[utoipa::path(post, path = "/outgoing", tag = "webhooks", request_body = OutgoingCreate, security(("bearer" = [])),
    responses((status = 201, body = OutgoingSecret), (status = "4XX", body = Problem)))]
pub(crate) async fn create(
    State(app): State<App>,
    Admin(caller): Admin,
    Json(body): Json<OutgoingCreate>,
) -> Result<(StatusCode, axum::Json<OutgoingSecret>), ApiError> {
    let spec = complete(OutgoingSpec {
        name: body.name,
        url: body.url,
        channels: body.channel_ids.iter().map(|id| id.0).collect(),
        hears: body.hears.into_iter().map(i32::from).collect(),
        words: body.words,
        calls: body.calls.map_or(0, |id| id.0),
    })?;
    let (secret, shown) = new_secret().map_err(ApiError::internal)?;
    let command = SetOutgoing { spec: Some(spec), secret: Some(secret), ..SetOutgoing::default() };
    let id = set(&app, caller, command).await?;
    Ok((StatusCode::CREATED, axum::Json(OutgoingSecret { webhook: one(&app, id).await?, secret: shown })))
}

/// Changes an outgoing webhook.
#[utoipa::path(patch, path = "/outgoing/{webhook_id}", tag = "webhooks", request_body = OutgoingUpdate,
    params(("webhook_id" = String, Path)), security(("bearer" = [])),
    responses((status = 200, body = OutgoingWebhook), (status = "4XX", body = Problem)))]
pub(crate) async fn update(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(id): Place<WebhookId>,
    Json(body): Json<OutgoingUpdate>,
) -> Result<axum::Json<OutgoingWebhook>, ApiError> {
    let old = row(&app, id)?.spec.clone().unwrap_or_default();
    let channels = body.channel_ids.map(|ids| ids.iter().map(|id| id.0).collect());
    let spec = OutgoingSpec {
        name: body.name.unwrap_or_else(|| old.name.clone()),
        url: body.url.unwrap_or_else(|| old.url.clone()),
        channels: channels.unwrap_or_else(|| old.channels.clone()),
        hears: body.hears.map_or_else(|| old.hears.clone(), |hears| hears.into_iter().map(i32::from).collect()),
        words: body.words.unwrap_or_else(|| old.words.clone()),
        calls: body.calls.map_or(old.calls, |id| id.0),
    };
    let spec = if spec == old { None } else { Some(complete(spec)?) };
    set(&app, caller, SetOutgoing { webhook: id.0, spec, off: body.off, ..SetOutgoing::default() }).await?;
    one(&app, id).await.map(axum::Json)
}

/// Ends an outgoing webhook. What waits is not posted any more.
#[utoipa::path(delete, path = "/outgoing/{webhook_id}", tag = "webhooks", params(("webhook_id" = String, Path)),
    security(("bearer" = [])), responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn end(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(id): Place<WebhookId>,
) -> Result<StatusCode, ApiError> {
    row(&app, id)?;
    set(&app, caller, SetOutgoing { webhook: id.0, end: true, ..SetOutgoing::default() }).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Gives an outgoing webhook a new secret, shown once. The next event is signed with it.
#[utoipa::path(post, path = "/outgoing/{webhook_id}/secret", tag = "webhooks", params(("webhook_id" = String, Path)),
    security(("bearer" = [])), responses((status = 200, body = OutgoingSecret), (status = "4XX", body = Problem)))]
pub(crate) async fn new_secret_of(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(id): Place<WebhookId>,
) -> Result<axum::Json<OutgoingSecret>, ApiError> {
    row(&app, id)?;
    let (secret, shown) = new_secret().map_err(ApiError::internal)?;
    set(&app, caller, SetOutgoing { webhook: id.0, secret: Some(secret), ..SetOutgoing::default() }).await?;
    Ok(axum::Json(OutgoingSecret { webhook: one(&app, id).await?, secret: shown }))
}

/// Posts an event of the type `test`, signed like any other, and tells what was answered.
#[utoipa::path(post, path = "/outgoing/{webhook_id}/test", tag = "webhooks", params(("webhook_id" = String, Path)),
    security(("bearer" = [])), responses((status = 200, body = OutgoingTest), (status = "4XX", body = Problem)))]
pub(crate) async fn try_out(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(id): Place<WebhookId>,
) -> Result<axum::Json<OutgoingTest>, ApiError> {
    app.sends.take(caller.user(), now_ms()).map_err(ApiError::too_many_changes)?;
    let row = row(&app, id)?;
    let url = row.spec.as_ref().map(|spec| spec.url.as_str()).unwrap_or_default();
    let rules = outgoing::rules(app.node.projection())?;
    let (post, now) = (test(id, now_ms()), now_ms());
    let signed = Signed::new(&row.secret.clone().unwrap_or_default(), (&post.id, now / 1_000), &post.body);
    let answer = async { Line::new(url, &rules)?.post(&signed, &post.body, SLASH_ANSWER_SECONDS).await };
    Ok(axum::Json(match answer.await {
        Ok(Answer { status, .. }) => OutgoingTest { taken: (200..300).contains(&status), answer: status.to_string() },
        Err(trouble) => OutgoingTest { taken: false, answer: trouble.code().to_owned() },
    }))
}

/// Posts the events since a time once more, each with the `webhook-id` that it had.
#[utoipa::path(post, path = "/outgoing/{webhook_id}/replay", tag = "webhooks", request_body = OutgoingReplay,
    params(("webhook_id" = String, Path)), security(("bearer" = [])),
    responses((status = 200, body = OutgoingWebhook), (status = "4XX", body = Problem)))]
pub(crate) async fn replay(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(id): Place<WebhookId>,
    Json(body): Json<OutgoingReplay>,
) -> Result<axum::Json<OutgoingWebhook>, ApiError> {
    row(&app, id)?;
    let from = app.look(move |app| Ok(hearing::before(app.node.projection(), body.from_ms)?)).await?;
    set(&app, caller, SetOutgoing { webhook: id.0, from: Some(from), ..SetOutgoing::default() }).await?;
    one(&app, id).await.map(axum::Json)
}

/// Where outgoing webhooks and slash commands may lead.
#[utoipa::path(get, path = "/settings/addresses", tag = "settings", security(("bearer" = [])),
    responses((status = 200, body = AddressRules), (status = "4XX", body = Problem)))]
pub(crate) async fn rules(State(node): State<Node>, _auditor: Auditor) -> Result<axum::Json<AddressRules>, ApiError> {
    Ok(axum::Json((&*outgoing::rules(node.projection())?).into()))
}

/// What is to be; what is absent stays.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct AddressRulesUpdate {
    /// Hosts (`ci.example.lan`, `*.example.lan`), addresses and networks (`10.1.0.0/16`), each perhaps with a port.
    allowed: Option<Vec<String>>,
    /// Certificates of authorities that are trusted beside those of the machine, as PEM.
    ca_pem: Option<String>,
}

/// Changes where outgoing webhooks and slash commands may lead. The machine's own services, link-local addresses and the metadata of clouds are
/// reached only where the list names just them.
#[utoipa::path(patch, path = "/settings/addresses", tag = "settings", request_body = AddressRulesUpdate,
    params(("If-Match" = String, Header, description = "The version in quotes")), security(("bearer" = [])),
    responses((status = 200, body = AddressRules), (status = "4XX", body = Problem)))]
pub(crate) async fn update_rules(
    State(app): State<App>,
    Admin(caller): Admin,
    IfMatch(version): IfMatch,
    Json(body): Json<AddressRulesUpdate>,
) -> Result<axum::Json<AddressRules>, ApiError> {
    let now = outgoing::rules(app.node.projection())?;
    let allowed = body.allowed.unwrap_or_else(|| now.allowed.clone());
    let allowed: Vec<String> = allowed.iter().map(|text| text.trim().to_owned()).collect();
    let ca_pem = body.ca_pem.unwrap_or_else(|| now.ca_pem.clone());
    let unprocessable = |code, title| ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, code, title);
    if let Some(wrong) = allowed.iter().find(|text| !is_entry(text)) {
        let title = "Enter a host, IP address or network, with an optional port.";
        return Err(unprocessable("invalid_allowed_address", title).with_field("allowed").with_detail(wrong.clone()));
    }
    if allowed.len() > limits::ALLOWED_ADDRESSES_MAX || ca_pem.len() > limits::ADDRESS_CA_BYTES_MAX {
        return Err(ApiError::invalid_body(format!(
            "at most {} addresses and 64 KiB of PEM",
            limits::ALLOWED_ADDRESSES_MAX
        )));
    }
    holdfast_base::tls::trust::check_ca_pem(&ca_pem).map_err(|error| {
        let title = "Invalid CA certificate: it must be in PEM format.";
        unprocessable("backup_ca_invalid", title).with_field("ca_pem").with_detail(error.to_string())
    })?;
    let command = UpdateAddressRules { rules: Some(rows::AddressRules { version, allowed, ca_pem }) };
    let reply = app.act(caller, Command::UpdateAddressRules(command)).await?;
    expect_reply!(reply, Reply::AddressRules(rules) => axum::Json(rules))
}
