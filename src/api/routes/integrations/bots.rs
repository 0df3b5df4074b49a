//! Bots with a token: made by administrators in one step, for the channels that they name.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_base::tokens::{TokenKind, new_token, token_hash};
use holdfast_core::chat::{Reply, forms, pictures};
use holdfast_core::command::{Command, NewUser, OpenBot, SetBotReach, SetBotToken};
use holdfast_core::event::User;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::rows::{self, Role};
use holdfast_core::view::{Direction, ViewError, ViewExt as _};
use holdfast_services::actions::Caller;
use holdfast_store::projection::Projection;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::extract::{Admin, Auditor, Json, Place};
use crate::limits;
use crate::page::List;
use crate::routes::people::users::no_user;
use crate::{ApiError, App, Problem, expect_reply};

/// A bot with a token.
#[derive(Serialize, ToSchema)]
pub(crate) struct Bot {
    /// Its account.
    user: User,
    /// It has no token any more.
    ended: bool,
    /// Its token does not work, because the admin who issued it is disabled or no admin any more. A new token takes it over.
    paused: bool,
    /// People may write to it and add it.
    open: bool,
    /// It may look up anyone, and start a direct conversation with them.
    writes_to_anyone: bool,
    /// When it got its token, or was ended, in Unix milliseconds.
    changed_ms: u64,
    /// When it was last there, in Unix milliseconds, to the hour; null: never.
    last_used_ms: Option<u64>,
}

/// A bot to be made.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct BotCreate {
    /// The name that others see. The sign-in name is made of it.
    name: String,
    /// The channels that it sees.
    #[schema(value_type = Vec<String>)]
    channel_ids: Vec<ChannelId>,
    /// People may write to it and add it.
    #[serde(default)]
    open: bool,
}

/// A bot with a new token.
#[derive(Serialize, ToSchema)]
pub(crate) struct BotToken {
    /// The bot.
    bot: Bot,
    /// Its bearer token, which does not expire; the server keeps only the hash.
    token: String,
}

fn shown(view: &Projection, id: UserId, row: &rows::Bot) -> Result<Option<Bot>, ViewError> {
    let Some(user) = view.row::<rows::User>(Key::User(id))? else { return Ok(None) };
    let last_used_ms = (row.used_ms > 0).then_some(row.used_ms);
    Ok(Some(Bot {
        user: pictures::user(view, &user)?,
        ended: !holdfast_core::chat::bots::has_token(view, id)?,
        open: holdfast_core::chat::bots::is_open(view, id)?,
        writes_to_anyone: holdfast_core::chat::bots::writes_to_anyone(view, id)?,
        paused: !holdfast_core::chat::sponsors::is_admin(view, row.creator)?,
        changed_ms: row.changed_ms,
        last_used_ms,
    }))
}

/// Bots that have a token, or had one.
#[utoipa::path(get, path = "/bots", tag = "users", security(("bearer" = [])),
    responses((status = 200, body = List<Bot>), (status = "4XX", body = Problem)))]
pub(crate) async fn list(State(app): State<App>, _auditor: Auditor) -> Result<axum::Json<List<Bot>>, ApiError> {
    let list = |app: &App| {
        let view = app.node.projection();
        let all = Key::Bot(UserId(0))..=Key::Bot(UserId(u64::MAX));
        let mut items = Vec::new();
        for (key, row) in view.rows::<rows::Bot>(all, Direction::Up, usize::MAX)? {
            if let Key::Bot(id) = key {
                items.extend(shown(view, id, &row)?);
            }
        }
        Ok(items)
    };
    app.look(list).await.map(|items| axum::Json(List { items }))
}

/// Makes a bot with a token, which is shown once. It sees these channels and nothing else.
#[utoipa::path(post, path = "/bots", tag = "users", request_body = BotCreate, security(("bearer" = [])),
    responses((status = 201, body = BotToken), (status = "4XX", body = Problem)))]
pub(crate) async fn create(
    State(app): State<App>,
    Admin(caller): Admin,
    Json(body): Json<BotCreate>,
) -> Result<(StatusCode, axum::Json<BotToken>), ApiError> {
    let name = forms::display_name(&body.name)?;
    if body.channel_ids.len() > limits::BOT_CHANNELS_MAX {
        return Err(ApiError::invalid_body(format!("channel_ids must be at most {}", limits::BOT_CHANNELS_MAX)));
    }
    // Whoever may not name a channel must not leave an account behind.
    may_name(&app, caller, &body.channel_ids)?;
    let user = account(&app, caller, &name).await?;
    let channels = body.channel_ids.iter().map(|id| id.0).collect();
    let mut created = give(&app, caller, (user.id, channels)).await?;
    // The token is shown only now, so it is returned even if this fails.
    created.bot.open =
        body.open && app.act(caller, Command::OpenBot(OpenBot { user: user.id.0, open: true })).await.is_ok();
    Ok((StatusCode::CREATED, axum::Json(created)))
}

/// Whether a bot of this caller may be in these channels.
fn may_name(app: &App, caller: Caller, channels: &[ChannelId]) -> Result<(), ApiError> {
    let view = app.node.projection();
    let role = match view.row::<rows::User>(Key::User(caller.user()))? {
        Some(row) => row.role(),
        None => Role::Owner,
    };
    for id in channels {
        let channel = holdfast_core::access::channel(view, *id)?;
        let seat = holdfast_core::access::Seat::find(view, &channel, (caller.user(), role))?;
        holdfast_core::chat::readers::check_add(app.node.projection(), *id, &seat)?;
    }
    Ok(())
}

/// An account without a password, under the first free name.
async fn account(app: &App, caller: Caller, name: &str) -> Result<User, ApiError> {
    let plain: String = name.to_lowercase().chars().map(|c| if c.is_alphanumeric() { c } else { '-' }).collect();
    let stem: String = plain.trim_matches('-').chars().take(limits::USERNAME_CHARS_MAX - 4).collect();
    let stem = forms::username(&stem).unwrap_or_else(|_| "bot".to_owned());
    for number in 1..=limits::BOT_NAMES_TRIED_MAX {
        let username = if number == 1 { stem.clone() } else { format!("{stem}{number}") };
        let new = NewUser {
            username: username.clone(),
            display_name: name.to_owned(),
            role: Role::Bot.into(),
            ..NewUser::default()
        };
        match app.make_account(caller, &username, Command::CreateUser(new)).await {
            Err(error) if error.code() == "username_taken" => {}
            made => return expect_reply!(made?, Reply::User(user) => user),
        }
    }
    Err(holdfast_core::refusal::Refusal::from(holdfast_core::refusal::RefusalCode::UsernameTaken).into())
}

async fn give(app: &App, caller: Caller, (id, channels): (UserId, Vec<u64>)) -> Result<BotToken, ApiError> {
    let token = new_token(TokenKind::Session).map_err(ApiError::internal)?;
    let token_hash = token_hash(&token).to_vec().into();
    app.act(caller, Command::SetBotToken(SetBotToken { user: id.0, token_hash, channels })).await?;
    Ok(BotToken { bot: one(app, id)?, token })
}

fn one(app: &App, id: UserId) -> Result<Bot, ApiError> {
    let view = app.node.projection();
    let row = view.row::<rows::Bot>(Key::Bot(id))?.ok_or_else(no_user)?;
    shown(view, id, &row)?.ok_or_else(no_user)
}

/// Gives a bot a new token, shown once. The old one ends.
#[utoipa::path(post, path = "/bots/{user_id}/token", tag = "users", params(("user_id" = String, Path)),
    security(("bearer" = [])), responses((status = 200, body = BotToken), (status = "4XX", body = Problem)))]
pub(crate) async fn new_token_of(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(id): Place<UserId>,
) -> Result<axum::Json<BotToken>, ApiError> {
    one(&app, id)?;
    give(&app, caller, (id, Vec::new())).await.map(axum::Json)
}

/// Takes a bot's token away. What it has written stays.
#[utoipa::path(delete, path = "/bots/{user_id}", tag = "users", params(("user_id" = String, Path)),
    security(("bearer" = [])), responses((status = 200, body = Bot), (status = "4XX", body = Problem)))]
pub(crate) async fn end(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(id): Place<UserId>,
) -> Result<axum::Json<Bot>, ApiError> {
    one(&app, id)?;
    let command = SetBotToken { user: id.0, token_hash: bytes::Bytes::new(), channels: Vec::new() };
    app.act(caller, Command::SetBotToken(command)).await?;
    one(&app, id).map(axum::Json)
}

/// A change to a bot.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct BotUpdate {
    /// People may write to it and add it. False leaves it in its conversations.
    open: Option<bool>,
    /// It may look up anyone, and start a direct conversation with them. False leaves it in its conversations.
    writes_to_anyone: Option<bool>,
}

/// Changes who may write to a bot, and to whom it may write.
#[utoipa::path(patch, path = "/bots/{user_id}", tag = "users", params(("user_id" = String, Path)), request_body = BotUpdate,
    security(("bearer" = [])), responses((status = 200, body = Bot), (status = "4XX", body = Problem)))]
pub(crate) async fn update(
    State(app): State<App>,
    Admin(caller): Admin,
    Place(id): Place<UserId>,
    Json(body): Json<BotUpdate>,
) -> Result<axum::Json<Bot>, ApiError> {
    if let Some(anyone) = body.writes_to_anyone {
        app.act(caller, Command::SetBotReach(SetBotReach { user: id.0, anyone })).await?;
    }
    if let Some(open) = body.open {
        app.act(caller, Command::OpenBot(OpenBot { user: id.0, open })).await?;
    }
    one(&app, id).map(axum::Json)
}
