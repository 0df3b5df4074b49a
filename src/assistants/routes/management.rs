//! Admins create and change assistants and help desks.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_api::extract::{Admin, Auditor, IfMatch, Json, Place};
use holdfast_api::page::List;
use holdfast_api::{ApiError, App, Problem, expect_reply};
use holdfast_core::access::{Viewer, known_channel};
use holdfast_core::assistants::accounts::{self, Account};
use holdfast_core::assistants::commands::{Action, SaveAssistant};
use holdfast_core::assistants::row::{Assistant, Desk, Hours, KeywordRule, NamedChannel};
use holdfast_core::assistants::settings;
use holdfast_core::chat::Reply;
use holdfast_core::chat::forms::{display_name, username};
use holdfast_core::command::Command;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::view::{View, ViewError};
use holdfast_services::actions::Caller;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::{JsonResult, forms};
use crate::Assistants;
use crate::limits::{AUDIENCE_MAX, INSTRUCTIONS_CHARS_MAX, MODEL_NAME_CHARS_MAX, REPLY_CHARS_MAX};

/// A channel that an admin has named for knowledge or embeddings.
#[derive(Serialize, ToSchema)]
pub(super) struct KnowledgeChannel {
    #[schema(value_type = String)]
    id: ChannelId,
    /// Null for a private channel that the reader is not in.
    name: Option<String>,
    /// False if it is closed to AI, or the admin who named it no longer manages it.
    active: bool,
}

/// What assistants and help desks have in common.
#[derive(Serialize, ToSchema)]
pub(super) struct AssistantAccount {
    #[schema(value_type = String)]
    id: UserId,
    version: u64,
    username: String,
    display_name: String,
    knowledge: Vec<KnowledgeChannel>,
    guests: bool,
    #[schema(value_type = Vec<String>)]
    user_ids: Vec<UserId>,
    enabled: bool,
}

/// An assistant.
#[derive(Serialize, ToSchema)]
pub(super) struct AssistantSettings {
    #[serde(flatten)]
    account: AssistantAccount,
    instructions: String,
    model: String,
}

/// A help desk.
#[derive(Serialize, ToSchema)]
pub(super) struct DeskSettings {
    #[serde(flatten)]
    account: AssistantAccount,
    #[schema(value_type = String)]
    staff_channel_id: ChannelId,
    staff_channel_name: Option<String>,
    greeting: String,
    hours: Vec<Hours>,
    rules: Vec<KeywordRule>,
    #[schema(value_type = Option<String>)]
    assistant_id: Option<UserId>,
}

/// All settings of an assistant.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct AssistantUpdate {
    /// Required to create one; it cannot be changed.
    username: Option<String>,
    display_name: String,
    /// Naming a channel publishes it to all who may use this.
    #[serde(default)]
    #[schema(value_type = Vec<String>)]
    knowledge_channel_ids: Vec<ChannelId>,
    /// Guests may use it.
    #[serde(default)]
    guests: bool,
    /// If any: only these may use it.
    #[serde(default)]
    #[schema(value_type = Vec<String>)]
    user_ids: Vec<UserId>,
    /// True by default.
    enabled: Option<bool>,
    #[serde(default)]
    instructions: String,
    /// Empty: the connection's model.
    #[serde(default)]
    model: String,
}

/// All settings of a help desk.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct DeskUpdate {
    /// A private channel whose members are the staff.
    #[schema(value_type = String)]
    staff_channel_id: ChannelId,
    /// Required to create one; it cannot be changed.
    username: Option<String>,
    display_name: String,
    /// Naming a channel publishes it to all who may use this.
    #[serde(default)]
    #[schema(value_type = Vec<String>)]
    knowledge_channel_ids: Vec<ChannelId>,
    /// Guests may use it.
    #[serde(default)]
    guests: bool,
    /// If any: only these may use it.
    #[serde(default)]
    #[schema(value_type = Vec<String>)]
    user_ids: Vec<UserId>,
    /// True by default.
    enabled: Option<bool>,
    #[serde(default)]
    greeting: String,
    #[serde(default)]
    hours: Vec<Hours>,
    #[serde(default)]
    rules: Vec<KeywordRule>,
    /// The assistant whose instructions and model it uses.
    #[schema(value_type = Option<String>)]
    assistant_id: Option<UserId>,
}

impl AssistantUpdate {
    fn check(mut self) -> Result<SaveAssistant, ApiError> {
        forms::within("user_ids", self.user_ids.len(), 0..=AUDIENCE_MAX, "users")?;
        self.user_ids.sort_unstable();
        self.user_ids.dedup();
        let assistant = Assistant {
            instructions: forms::text("instructions", &self.instructions, 0..=INSTRUCTIONS_CHARS_MAX)?,
            model: forms::text("model", &self.model, 0..=MODEL_NAME_CHARS_MAX)?,
            knowledge: forms::channels("knowledge_channel_ids", &self.knowledge_channel_ids)?,
            guests: self.guests,
            users: self.user_ids.iter().map(|id| id.0).collect(),
            ..Assistant::default()
        };
        Ok(SaveAssistant {
            assistant,
            username: self.username.unwrap_or_default(),
            display_name: display_name(&self.display_name)?,
            disabled: self.enabled == Some(false),
        })
    }
}

impl DeskUpdate {
    fn check(self) -> Result<SaveAssistant, ApiError> {
        let Self { username, display_name, knowledge_channel_ids, guests, user_ids, enabled, .. } = self;
        let (instructions, model) = Default::default();
        let mut command = AssistantUpdate {
            username,
            display_name,
            knowledge_channel_ids,
            guests,
            user_ids,
            enabled,
            instructions,
            model,
        }
        .check()?;
        command.assistant.desk = Some(Desk {
            staff_channel: self.staff_channel_id.0,
            greeting: forms::text("greeting", &self.greeting, 0..=REPLY_CHARS_MAX)?,
            hours: forms::hours(self.hours)?,
            rules: forms::rules(self.rules)?,
            assistant: self.assistant_id.unwrap_or_default().0,
        });
        Ok(command)
    }
}

fn visible_name(view: &dyn View, id: ChannelId, reader: UserId) -> Result<Option<String>, ViewError> {
    let viewer = if reader.0 == 0 { Viewer::Staff } else { Viewer::User(reader) };
    Ok(known_channel(view, id, viewer)?.map(|row| row.name.clone()))
}

pub(super) fn describe_channels(
    view: &dyn View,
    named: &[NamedChannel],
    reader: UserId,
) -> Result<Vec<KnowledgeChannel>, ViewError> {
    let one = |named: &NamedChannel| {
        let id = ChannelId(named.channel);
        Ok(KnowledgeChannel { id, name: visible_name(view, id, reader)?, active: settings::is_active(view, *named)? })
    };
    named.iter().map(one).collect()
}

impl AssistantSettings {
    fn of(view: &dyn View, (row, user): &Account, reader: UserId) -> Result<Self, ViewError> {
        let account = AssistantAccount {
            id: UserId(row.id),
            version: row.version,
            username: user.username.clone(),
            display_name: user.display_name.clone(),
            knowledge: describe_channels(view, &row.knowledge, reader)?,
            guests: row.guests,
            user_ids: row.users.iter().copied().map(UserId).collect(),
            enabled: !user.disabled,
        };
        Ok(Self { account, instructions: row.instructions.clone(), model: row.model.clone() })
    }
}

impl DeskSettings {
    fn of(view: &dyn View, account: &Account, reader: UserId) -> Result<Self, ViewError> {
        let Desk { staff_channel, greeting, hours, rules, assistant } = account.0.desk.clone().unwrap_or_default();
        Ok(Self {
            account: AssistantSettings::of(view, account, reader)?.account,
            staff_channel_id: ChannelId(staff_channel),
            staff_channel_name: visible_name(view, ChannelId(staff_channel), reader)?,
            greeting,
            hours,
            rules,
            assistant_id: (assistant > 0).then_some(UserId(assistant)),
        })
    }
}

fn find(view: &dyn View, id: u64) -> Result<Account, ApiError> {
    accounts::all(view)?.into_iter().find(|(row, _)| row.id == id).ok_or_else(ApiError::not_found)
}

async fn create(service: &Assistants, caller: Caller, command: SaveAssistant) -> Result<Account, ApiError> {
    let name = username(&command.username)?;
    let command = Action::Save(SaveAssistant { username: name.clone(), ..command }).into();
    let reply = service.app.make_account(caller, &name, command).await?;
    service.shared.created.notify_one();
    find(service.view(), expect_reply!(reply, Reply::User(user) => user.id.0)?)
}

fn replacing(id: u64, version: u64, command: SaveAssistant) -> Command {
    // The ID 0 would create one.
    let assistant = Assistant { id: id.max(1), version, ..command.assistant };
    Action::Save(SaveAssistant { assistant, username: String::new(), ..command }).into()
}

/// All assistants.
#[utoipa::path(get, path = "/admin/assistants", tag = "assistants", security(("bearer" = [])),
    responses((status = 200, body = List<AssistantSettings>), (status = "4XX", body = Problem)))]
pub(super) async fn list_assistants(
    State(service): State<Assistants>,
    Auditor(caller): Auditor,
) -> JsonResult<List<AssistantSettings>> {
    let all = accounts::all(service.view())?.into_iter().filter(|(row, _)| row.desk.is_none());
    Ok(axum::Json(List {
        items: all
            .map(|account| AssistantSettings::of(service.view(), &account, caller.user()))
            .collect::<Result<_, _>>()?,
    }))
}

/// Create an assistant.
#[utoipa::path(post, path = "/admin/assistants", tag = "assistants", request_body = AssistantUpdate, security(("bearer" = [])),
    responses((status = 201, body = AssistantSettings), (status = "4XX", body = Problem)))]
pub(super) async fn create_assistant(
    State(service): State<Assistants>,
    Admin(caller): Admin,
    Json(body): Json<AssistantUpdate>,
) -> Result<(StatusCode, axum::Json<AssistantSettings>), ApiError> {
    let account = create(&service, caller, body.check()?).await?;
    Ok((StatusCode::CREATED, axum::Json(AssistantSettings::of(service.view(), &account, caller.user())?)))
}

/// Replace the settings of an assistant.
#[utoipa::path(put, path = "/admin/assistants/{assistant_id}", tag = "assistants", request_body = AssistantUpdate, security(("bearer" = [])),
    params(("assistant_id" = String, Path), ("If-Match" = String, Header, description = "The version in quotes")),
    responses((status = 200, body = AssistantSettings), (status = "4XX", body = Problem)))]
pub(super) async fn update_assistant(
    State(service): State<Assistants>,
    Admin(caller): Admin,
    Place(id): Place<u64>,
    IfMatch(version): IfMatch,
    Json(body): Json<AssistantUpdate>,
) -> JsonResult<AssistantSettings> {
    let shown = move |app: &App| {
        Ok(axum::Json(AssistantSettings::of(app.node.projection(), &find(app.node.projection(), id)?, caller.user())?))
    };
    service.app.change((caller, replacing(id, version, body.check()?)), shown).await
}

/// All help desks.
#[utoipa::path(get, path = "/admin/desks", tag = "assistants", security(("bearer" = [])),
    responses((status = 200, body = List<DeskSettings>), (status = "4XX", body = Problem)))]
pub(super) async fn list_desks(
    State(service): State<Assistants>,
    Auditor(caller): Auditor,
) -> JsonResult<List<DeskSettings>> {
    let all = accounts::all(service.view())?.into_iter().filter(|(row, _)| row.desk.is_some());
    Ok(axum::Json(List {
        items: all
            .map(|account| DeskSettings::of(service.view(), &account, caller.user()))
            .collect::<Result<_, _>>()?,
    }))
}

/// Create a help desk.
#[utoipa::path(post, path = "/admin/desks", tag = "assistants", request_body = DeskUpdate, security(("bearer" = [])),
    responses((status = 201, body = DeskSettings), (status = "4XX", body = Problem)))]
pub(super) async fn create_desk(
    State(service): State<Assistants>,
    Admin(caller): Admin,
    Json(body): Json<DeskUpdate>,
) -> Result<(StatusCode, axum::Json<DeskSettings>), ApiError> {
    let account = create(&service, caller, body.check()?).await?;
    Ok((StatusCode::CREATED, axum::Json(DeskSettings::of(service.view(), &account, caller.user())?)))
}

/// Replace the settings of a help desk.
#[utoipa::path(put, path = "/admin/desks/{desk_id}", tag = "assistants", request_body = DeskUpdate, security(("bearer" = [])),
    params(("desk_id" = String, Path), ("If-Match" = String, Header, description = "The version in quotes")),
    responses((status = 200, body = DeskSettings), (status = "4XX", body = Problem)))]
pub(super) async fn update_desk(
    State(service): State<Assistants>,
    Admin(caller): Admin,
    Place(id): Place<u64>,
    IfMatch(version): IfMatch,
    Json(body): Json<DeskUpdate>,
) -> JsonResult<DeskSettings> {
    let shown = move |app: &App| {
        Ok(axum::Json(DeskSettings::of(app.node.projection(), &find(app.node.projection(), id)?, caller.user())?))
    };
    service.app.change((caller, replacing(id, version, body.check()?)), shown).await
}
