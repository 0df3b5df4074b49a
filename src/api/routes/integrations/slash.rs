//! Slash commands: managed by administrators, used by whoever may write, answered by programs.

use axum::extract::State;
use axum::http::StatusCode;
use bytes::Bytes;
use holdfast_base::clock::now_ms;
use holdfast_core::access::{self, Seat, Stream};
use holdfast_core::chat::{Reply, forms, outgoing, slash};
use holdfast_core::command::{Command, SetSlash};
use holdfast_core::event::User;
use holdfast_core::ids::{ChannelId, UserId, WebhookId};
use holdfast_core::keys::Key;
use holdfast_core::refusal::{Refusal, RefusalCode};
use holdfast_core::rows::{self, Secret, SlashSpec};
use holdfast_core::view::{ViewError, ViewExt as _};
use holdfast_services::actions::mentions::Text;
use holdfast_services::actions::{Caller, messages};
use holdfast_services::gossip::Message;
use holdfast_services::outgoing_webhooks::{Asked, Later, Line, Signed, asked, new_secret};
use serde::{Deserialize, Serialize};
use tokio::sync::Semaphore;
use utoipa::ToSchema;

use super::outgoing::{address, is_admin};
use crate::extract::{Admin, Authed, CameBy, Json, Place};
use crate::limits;
use crate::page::List;
use crate::{ApiError, App, Problem, expect_reply};

/// A command that people type behind a `/`.
#[derive(Serialize, ToSchema)]
pub(crate) struct SlashCommand {
    /// Its id, and the sender of what it says to all.
    #[schema(value_type = String)]
    id: WebhookId,
    /// Its name, without the `/`.
    name: String,
    /// What it does.
    description: String,
    /// What may stand behind it.
    hint: String,
    /// Which address answers it. Absent: whoever asks may not change it.
    #[serde(skip_serializing_if = "Option::is_none")]
    url: Option<String>,
}

/// A command with its secret.
#[derive(Serialize, ToSchema)]
pub(crate) struct SlashSecret {
    /// The command.
    command: SlashCommand,
    /// What its posts are signed with, as "Standard Webhooks" has it. It is shown once.
    secret: String,
}

/// A command as it is to be.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SlashForm {
    /// Its name, without the `/`: 1 to 32 letters, digits, `-` and `_`.
    name: String,
    /// What it does, in a few words.
    description: String,
    /// What may stand behind it, such as `[server]`.
    #[serde(default)]
    #[schema(required = false)]
    hint: String,
    /// Which address answers it.
    url: String,
}

/// What somebody has typed.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SlashUse {
    /// The name of the command, without the `/`.
    command: String,
    /// What stands behind it.
    #[serde(default)]
    #[schema(required = false)]
    text: String,
}

/// Who sees what a program answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum SlashAudience {
    /// Only whoever has used the command.
    Ephemeral,
    /// Everybody in the channel: it is a message there.
    InChannel,
}

/// What a program answers.
#[derive(Serialize, ToSchema)]
pub(crate) struct SlashAnswer {
    /// Who sees it.
    #[schema(inline)]
    response_type: SlashAudience,
    /// Markdown; null: it has nothing to say.
    text: Option<String>,
}

fn shown(row: &rows::Slash, whole: bool) -> SlashCommand {
    let SlashSpec { name, description, hint, url } = row.spec.clone().unwrap_or_default();
    SlashCommand { id: WebhookId(row.id), name, description, hint, url: whole.then_some(url) }
}

fn unknown() -> ApiError {
    Refusal::from(RefusalCode::CommandNotFound).into()
}

fn one(app: &App, id: WebhookId) -> Result<std::sync::Arc<rows::Slash>, ApiError> {
    let row = app.node.projection().row::<rows::Slash>(Key::Slash(id))?;
    row.filter(|row| Secret::is_set(row.secret.as_ref())).ok_or_else(unknown)
}

impl SlashForm {
    fn checked(self) -> Result<SlashSpec, ApiError> {
        let name = self.name.trim().trim_start_matches('/').to_lowercase();
        let plain = |c: char| c.is_alphanumeric() || matches!(c, '-' | '_');
        if !(1..=limits::SLASH_NAME_CHARS_MAX).contains(&name.chars().count()) || !name.chars().all(plain) {
            let title = "A command name must have 1 to 32 letters, digits, hyphens or underscores.";
            let error = ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, "invalid_command_name", title);
            return Err(error.with_field("name"));
        }
        let line = |text: &str| forms::card(text, limits::SLASH_TEXT_CHARS_MAX);
        let (description, hint) = (line(&self.description)?, line(&self.hint)?);
        Ok(SlashSpec { name, description, hint, url: address(&self.url)? })
    }
}

async fn set(app: &App, caller: Caller, command: SetSlash) -> Result<WebhookId, ApiError> {
    expect_reply!(app.act(caller, Command::SetSlash(command)).await?, Reply::Program(id) => id)
}

/// Commands that one can type, the oldest first.
#[utoipa::path(get, path = "/commands", tag = "webhooks", security(("bearer" = [])),
    responses((status = 200, body = List<SlashCommand>), (status = "4XX", body = Problem)))]
pub(crate) async fn list(State(app): State<App>, user: Authed) -> Result<axum::Json<List<SlashCommand>>, ApiError> {
    let whole = is_admin(&app, user.caller())?;
    let items = slash::all(app.node.projection())?.iter().map(|row| shown(row, whole)).collect();
    Ok(axum::Json(List { items }))
}

/// Makes a command. Its secret is shown once.
#[utoipa::path(post, path = "/commands", tag = "webhooks", request_body = SlashForm, security(("bearer" = [])),
    responses((status = 201, body = SlashSecret), (status = "4XX", body = Problem)))]
pub(crate) async fn create(
    State(app): State<App>,
    Admin(caller): Admin,
    Json(body): Json<SlashForm>,
) -> Result<(StatusCode, axum::Json<SlashSecret>), ApiError> {
    let spec = Some(body.checked()?);
    let (secret, shown_once) = new_secret().map_err(ApiError::internal)?;
    let id = set(&app, caller, SetSlash { spec, secret: Some(secret), ..SetSlash::default() }).await?;
    Ok((StatusCode::CREATED, axum::Json(SlashSecret { command: shown(&*one(&app, id)?, true), secret: shown_once })))
}

/// Changes a command.
#[utoipa::path(put, path = "/commands/{command_id}", tag = "webhooks", request_body = SlashForm,
    params(("command_id" = String, Path)), security(("bearer" = [])),
    responses((status = 200, body = SlashCommand), (status = "4XX", body = Problem)))]
pub(crate) async fn update(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(id): Place<WebhookId>,
    Json(body): Json<SlashForm>,
) -> Result<axum::Json<SlashCommand>, ApiError> {
    one(&app, id)?;
    set(&app, caller, SetSlash { command: id.0, spec: Some(body.checked()?), ..SetSlash::default() }).await?;
    Ok(axum::Json(shown(&*one(&app, id)?, true)))
}

/// Ends a command. What it has said stays.
#[utoipa::path(delete, path = "/commands/{command_id}", tag = "webhooks", params(("command_id" = String, Path)),
    security(("bearer" = [])), responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn end(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(id): Place<WebhookId>,
) -> Result<StatusCode, ApiError> {
    one(&app, id)?;
    set(&app, caller, SetSlash { command: id.0, end: true, ..SetSlash::default() }).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Gives a command a new secret, shown once.
#[utoipa::path(post, path = "/commands/{command_id}/secret", tag = "webhooks", params(("command_id" = String, Path)),
    security(("bearer" = [])), responses((status = 200, body = SlashSecret), (status = "4XX", body = Problem)))]
pub(crate) async fn new_secret_of(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(id): Place<WebhookId>,
) -> Result<axum::Json<SlashSecret>, ApiError> {
    one(&app, id)?;
    let (secret, shown_once) = new_secret().map_err(ApiError::internal)?;
    set(&app, caller, SetSlash { command: id.0, secret: Some(secret), ..SetSlash::default() }).await?;
    Ok(axum::Json(SlashSecret { command: shown(&*one(&app, id)?, true), secret: shown_once }))
}

/// Uses a command where one may write, and waits some seconds for the program's answer.
#[utoipa::path(post, path = "/channels/{channel_id}/commands", tag = "webhooks", request_body = SlashUse,
    params(("channel_id" = String, Path)), security(("bearer" = [])),
    responses((status = 200, body = SlashAnswer), (status = "4XX", body = Problem), (status = "5XX", body = Problem)))]
pub(crate) async fn run(
    State(app): State<App>,
    user: Authed,
    CameBy(came_by): CameBy,
    Place(id): Place<ChannelId>,
    Json(body): Json<SlashUse>,
) -> Result<axum::Json<SlashAnswer>, ApiError> {
    static PLACES: Semaphore = Semaphore::const_new(limits::SLASH_AT_ONCE);
    let view = app.node.projection();
    let stream = access::stream(view, id)?;
    let seat = Seat::find(view, &stream.channel, (user.id(), user.role()))?;
    seat.write().map_err(crate::routes::conversations::channels::refused)?;
    if body.text.len() > limits::MESSAGE_BYTES_MAX {
        return Err(Refusal::from(RefusalCode::MessageTooLong).into());
    }
    app.sends.take(user.id(), now_ms()).map_err(ApiError::too_many_changes)?;
    let command = slash::by_name(view, &body.command)?.ok_or_else(unknown)?;
    let _place = PLACES.try_acquire().map_err(|_| ApiError::too_many_changes(1))?;
    let secret = command.secret.clone().unwrap_or_default();
    let now = now_ms();
    let later =
        Later { command: WebhookId(command.id), channel: id, user: user.id(), until_ms: now + limits::SLASH_LATER_MS };
    let response_url =
        format!("{}{}{}", app.reach.for_people(came_by.as_ref()), super::hooks::PLACE, later.token(&secret));
    let question = Asked {
        command: &command,
        text: body.text.trim(),
        user: user.id(),
        place: place_of(&stream, id),
        response_url,
        at_ms: now,
    };
    let post = asked(view, &question)?;
    let signed = Signed::new(&secret, (&post.id, now / 1_000), &post.body);
    let url = command.spec.as_ref().map(|spec| spec.url.as_str()).unwrap_or_default();
    let rules = outgoing::rules(view)?;
    let silent = |why: &str| unanswered(&body.command, why);
    let answer = Line::ask((url, &rules), &signed, &post.body).await.map_err(|trouble| silent(trouble.code()))?;
    if !(200..300).contains(&answer.status) {
        return Err(silent(&answer.status.to_string()));
    }
    let posted = super::hooks::parse(&app, &answer.content_type, &answer.body).await.ok_or_else(|| silent("broken"))?;
    if !posted.is_in_channel {
        return Ok(axum::Json(SlashAnswer { response_type: SlashAudience::Ephemeral, text: posted.text }));
    }
    // Without a text, as in Slack, the channel sees only the command.
    let typed = format!("/{} {}", body.command, body.text.trim());
    let message = with_question(&user.identity.user, &typed, posted.text.as_deref().unwrap_or_default());
    if !message.is_empty() {
        say(&app, &command, (id, message)).await?;
    }
    Ok(axum::Json(SlashAnswer { response_type: SlashAudience::InChannel, text: posted.text }))
}

fn place_of(stream: &Stream, id: ChannelId) -> (ChannelId, Option<ChannelId>) {
    (ChannelId(stream.channel.id), stream.thread.as_ref().map(|_| id))
}

/// The program is away, or answers nothing that is an answer.
fn unanswered(command: &str, why: &str) -> ApiError {
    tracing::warn!(command, cause = why, "a slash command failed");
    let title = "The integration for this command is not responding.";
    ApiError::new(StatusCode::BAD_GATEWAY, "command_unanswered", title).with_detail(why)
}

/// An answer to all with what was asked and by whom, as far as it fits: nobody else has seen that.
fn with_question(user: &rows::User, typed: &str, text: &str) -> String {
    let typed = typed.trim().replace(['`', '\n', '\r'], " ");
    let whole = format!("> {}: `{typed}`\n\n{text}", plain(&user.display_name));
    if whole.len() <= limits::MESSAGE_BYTES_MAX { whole.trim_end().to_owned() } else { text.to_owned() }
}

/// A name in which nothing is Markdown, and which calls nobody.
fn plain(name: &str) -> String {
    let mut plain = String::with_capacity(name.len());
    for c in name.chars().filter(|c| !matches!(c, '@' | '＠')) {
        plain.extend(c.is_ascii_punctuation().then_some('\\'));
        plain.push(c);
    }
    plain
}

/// Writes for a command.
async fn say(app: &App, command: &rows::Slash, (channel, text): (ChannelId, String)) -> Result<(), ApiError> {
    let client_id = Bytes::copy_from_slice(uuid::Uuid::new_v4().as_bytes());
    let posted = Text { channel, writer: None, body: &text, chosen: &[] };
    let extras = messages::calling(messages::calls(&app.names, &app.node, posted));
    let message = messages::send((channel, client_id), (text, Vec::new()), extras);
    let caller = Caller::signing_in(UserId(command.id), std::net::Ipv4Addr::LOCALHOST.into());
    app.act(caller, message).await.map(drop)
}

/// The command whose later answer this is; `None`: nobody may answer there, or not any more.
pub(crate) fn later(app: &App, token: &str) -> Result<Option<(std::sync::Arc<rows::Slash>, Later)>, ViewError> {
    let Some((later, mac)) = Later::read(token) else { return Ok(None) };
    let row = app.node.projection().row::<rows::Slash>(Key::Slash(later.command))?;
    let secret = |row: &rows::Slash| row.secret.clone().filter(|secret| !secret.bytes.is_empty());
    let signed = |row: &std::sync::Arc<rows::Slash>| secret(row).is_some_and(|secret| later.is_signed(&secret, &mac));
    Ok(row.filter(signed).filter(|_| now_ms() < later.until_ms).map(|row| (row, later)))
}

/// Takes a later answer. Whoever has asked may have lost the channel since.
pub(crate) async fn answer_later(app: &App, token: &str, text: String, is_in_channel: bool) -> Result<(), ApiError> {
    let (row, later) = later(app, token)?.ok_or_else(unknown)?;

    let view = app.node.projection();
    let stream = access::stream(view, later.channel)?;
    let user = view.row::<rows::User>(Key::User(later.user))?.filter(|user| !user.disabled).ok_or_else(unknown)?;
    Seat::find(view, &stream.channel, (later.user, user.role()))?
        .write()
        .map_err(crate::routes::conversations::channels::refused)?;
    if is_in_channel {
        return say(app, &row, (later.channel, text)).await;
    }
    let name = User::of_slash(&row).display_name;
    app.gossip.tell(|| Message::CommandAnswer {
        user: later.user,
        channel: later.channel,
        command: name.clone(),
        text: text.clone(),
    });
    app.hub.answered(later.user, (later.channel, name, text));
    Ok(())
}

/// The sender of what a command says to all.
pub(crate) fn sender(app: &App, id: UserId) -> Result<Option<User>, ViewError> {
    let row = app.node.projection().row::<rows::Slash>(Key::Slash(WebhookId(id.0)))?;
    Ok(row.map(|row| User::of_slash(&row)))
}
