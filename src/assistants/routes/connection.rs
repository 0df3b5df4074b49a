//! Admins set up and test the connection to the model servers.

use std::collections::BTreeMap;

use axum::extract::State;
use holdfast_api::extract::{Admin, Auditor, IfMatch, Json, Params};
use holdfast_api::{ApiError, Problem};
use holdfast_core::assistants::commands::Action;
use holdfast_core::assistants::{row, settings};
use holdfast_core::chat::outgoing::origin;
use holdfast_core::ids::{ChannelId, UserId};
use holdfast_core::limits::{AI_CONCURRENCY_DEFAULT, AI_DAILY_QUOTA_DEFAULT};
use holdfast_core::rows::Secret;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::{IntoParams, ToSchema};

use super::management::{KnowledgeChannel, describe_channels};
use super::{JsonResult, forms};
use crate::Assistants;
use crate::failure::Failure;
use crate::limits::{INSTRUCTIONS_CHARS_MAX, MODEL_NAME_CHARS_MAX};
use crate::model::check::ModelTest;
use crate::model::{Client, ListedModel};

/// Fields of a request that the extra JSON may not set.
const RESERVED: [&str; 8] = ["model", "messages", "input", "stream", "stream_options", "tools", "functions", "n"];

/// This site's use of models.
#[derive(Serialize, ToSchema)]
pub(super) struct AiSettings {
    version: u64,
    enabled: bool,
    chat: Option<ModelServer>,
    embeddings: Option<ModelServer>,
    embedding_channels: Vec<KnowledgeChannel>,
    concurrency: u32,
    daily_quota: u32,
    mcp_enabled: bool,
    query_expansion: bool,
    status: AiStatus,
}

/// An OpenAI-style server. Its key is never shown.
#[derive(Serialize, ToSchema)]
pub(super) struct ModelServer {
    url: String,
    has_key: bool,
    model: String,
    context_tokens: u32,
    timeout_seconds: u32,
    extra: BTreeMap<String, Value>,
}

/// What this node is doing.
#[derive(Serialize, ToSchema)]
pub(super) struct AiStatus {
    running: usize,
    waiting: usize,
    /// Of the latest request.
    last_error: Option<Failure>,
    embedded_passages: usize,
    embedding_complete: bool,
    /// The limit of passages is reached.
    embedding_full: bool,
    embedding_error: Option<Failure>,
}

/// Replaces all settings.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct AiSettingsUpdate {
    enabled: bool,
    chat: Option<ModelServerUpdate>,
    embeddings: Option<ModelServerUpdate>,
    /// Embedded in addition to knowledge channels.
    #[serde(default)]
    #[schema(value_type = Vec<String>)]
    embedding_channel_ids: Vec<ChannelId>,
    /// Requests at once on each node; 2 by default.
    concurrency: Option<u32>,
    /// Requests per user and UTC day; 200 by default.
    daily_quota: Option<u32>,
    #[serde(default)]
    mcp_enabled: bool,
    /// The chat model adds search terms to each question, in a request of its own.
    #[serde(default)]
    query_expansion: bool,
}

/// An OpenAI-style server.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct ModelServerUpdate {
    url: String,
    /// Absent: the stored key, if the origin is the same. Empty: none.
    key: Option<String>,
    model: String,
    /// 4,096 by default.
    context_tokens: Option<u32>,
    /// For the first token; 120 by default. Half of it applies between tokens, and five times as much in all.
    timeout_seconds: Option<u32>,
    /// Added to each request.
    extra: Option<BTreeMap<String, Value>>,
}

/// A server to ask for its models.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct ModelListRequest {
    url: String,
    /// Absent: the stored key, if the origin is the same.
    key: Option<String>,
}

/// A server's models.
#[derive(Serialize, ToSchema)]
pub(super) struct ModelList {
    /// The corrected URL.
    url: String,
    models: Vec<ListedModel>,
    failure: Option<Failure>,
}

#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(super) struct TestParams {
    /// A new number starts a test; the same number polls it.
    #[serde(default)]
    run: u64,
}

fn number(field: &'static str, value: u32, range: std::ops::RangeInclusive<usize>) -> Result<u32, ApiError> {
    forms::within(field, value as usize, range, "as a number").map(|()| value)
}

/// A stored key never goes to another server.
fn key<'a>(
    typed: Option<String>,
    url: &str,
    mut stored: impl Iterator<Item = &'a row::ModelServer>,
) -> Result<Secret, ApiError> {
    let Some(typed) = typed else {
        return Ok(stored.find(|old| origin(&old.url) == origin(url)).map(|old| old.key.clone()).unwrap_or_default());
    };
    let key = forms::text("key", forms::trim(&typed).trim_start_matches("Bearer "), 0..=INSTRUCTIONS_CHARS_MAX)?;
    if key.bytes().all(|byte| byte.is_ascii_graphic()) {
        Ok(Secret::text(&key))
    } else {
        Err(forms::invalid("key", "expected ASCII characters without blanks"))
    }
}

impl ModelServerUpdate {
    fn check(self, old: Option<&row::ModelServer>) -> Result<row::ModelServer, ApiError> {
        let (url, extra) = (forms::base_url(&self.url)?, self.extra.unwrap_or_default());
        let context_tokens = number("context_tokens", self.context_tokens.unwrap_or(4_096), 512..=1_000_000)?;
        if let Some(name) = RESERVED.iter().find(|name| extra.contains_key(**name)) {
            return Err(forms::invalid("extra", &format!("{name} cannot be set")));
        }
        if let Some(tokens) = extra.get("max_tokens") {
            forms::within(
                "extra",
                tokens.as_u64().unwrap_or(0) as usize,
                1..=context_tokens as usize * 3 / 4,
                "as max_tokens",
            )?;
        }
        Ok(row::ModelServer {
            key: key(self.key, &url, old.into_iter())?,
            url,
            model: forms::text("model", &self.model, 1..=MODEL_NAME_CHARS_MAX)?,
            context_tokens,
            extra: forms::text("extra", &Value::from_iter(extra).to_string(), 0..=INSTRUCTIONS_CHARS_MAX)?,
            timeout_seconds: number("timeout_seconds", self.timeout_seconds.unwrap_or(120), 1..=600)?,
        })
    }
}

fn describe(service: &Assistants, reader: UserId) -> JsonResult<AiSettings> {
    let server = |row: &row::ModelServer| ModelServer {
        url: row.url.clone(),
        has_key: !row.key.bytes.is_empty(),
        model: row.model.clone(),
        context_tokens: row.context_tokens,
        timeout_seconds: row.timeout_seconds,
        extra: serde_json::from_str(&row.extra).unwrap_or_default(),
    };
    let (row, (running, waiting), embedded) =
        (settings::get(service.view())?, service.shared.queue.load(), service.app.search.embedding_status());
    let status = AiStatus {
        running,
        waiting,
        last_error: service.shared.chat_failure.lock().clone().filter(|_| row.active_chat().is_some()),
        embedded_passages: embedded.passages,
        embedding_complete: embedded.is_complete,
        embedding_full: embedded.is_full,
        embedding_error: service.shared.embedding_failure.lock().clone().filter(|_| row.active_embeddings().is_some()),
    };
    Ok(axum::Json(AiSettings {
        version: row.version,
        enabled: row.enabled,
        chat: row.chat.as_ref().map(server),
        embeddings: row.embeddings.as_ref().map(server),
        embedding_channels: describe_channels(service.view(), &row.embedded, reader)?,
        concurrency: row.concurrency,
        daily_quota: row.daily_quota,
        mcp_enabled: row.mcp_enabled,
        query_expansion: row.query_expansion,
        status,
    }))
}

/// The AI settings of this site, and this node's status.
#[utoipa::path(get, path = "/admin/ai", tag = "assistants", security(("bearer" = [])),
    responses((status = 200, body = AiSettings), (status = "4XX", body = Problem)))]
pub(super) async fn get(State(service): State<Assistants>, Auditor(caller): Auditor) -> JsonResult<AiSettings> {
    describe(&service, caller.user())
}

/// Replace the AI settings of this site.
#[utoipa::path(put, path = "/admin/ai", tag = "assistants", request_body = AiSettingsUpdate, security(("bearer" = [])),
    params(("If-Match" = String, Header, description = "The version in quotes")),
    responses((status = 200, body = AiSettings), (status = "4XX", body = Problem)))]
pub(super) async fn put(
    State(service): State<Assistants>,
    Admin(caller): Admin,
    IfMatch(version): IfMatch,
    Json(body): Json<AiSettingsUpdate>,
) -> JsonResult<AiSettings> {
    let old = settings::get(service.view())?;
    if body.enabled && body.chat.is_none() && body.embeddings.is_none() {
        return Err(forms::invalid("chat", "a model server is needed to turn AI on"));
    }
    let new = row::AiSettings {
        version,
        enabled: body.enabled,
        chat: body.chat.map(|server| server.check(old.chat.as_ref())).transpose()?,
        embeddings: body.embeddings.map(|server| server.check(old.embeddings.as_ref())).transpose()?,
        embedded: forms::channels("embedding_channel_ids", &body.embedding_channel_ids)?,
        concurrency: number("concurrency", body.concurrency.unwrap_or(AI_CONCURRENCY_DEFAULT), 1..=64)?,
        daily_quota: number("daily_quota", body.daily_quota.unwrap_or(AI_DAILY_QUOTA_DEFAULT), 1..=1_000_000)?,
        mcp_enabled: body.mcp_enabled,
        query_expansion: body.query_expansion,
    };
    service.shared.quirks.clear();
    if new.chat != old.chat {
        *service.shared.chat_failure.lock() = None;
    }
    service
        .app
        .clone()
        .change((caller, Action::UpdateSettings(new).into()), move |_| describe(&service, caller.user()))
        .await
}

/// Ask a server for its models.
#[utoipa::path(post, path = "/admin/ai/models", tag = "assistants", request_body = ModelListRequest, security(("bearer" = [])),
    responses((status = 200, body = ModelList), (status = "4XX", body = Problem)))]
pub(super) async fn list_models(
    State(service): State<Assistants>,
    _admin: Admin,
    Json(body): Json<ModelListRequest>,
) -> JsonResult<ModelList> {
    let (stored, mut url) = (settings::get(service.view())?, forms::base_url(&body.url)?);
    let key = key(body.key, &url, stored.chat.iter().chain(&stored.embeddings))?;
    let mut client = Client::new(&service, row::ModelServer { url: url.clone(), key, ..row::ModelServer::default() })?;
    let mut models = client.models().await;
    if !url.ends_with("/v1")
        && models.as_ref().is_err_and(|failure| matches!(&*failure.code, "model_wrong_path" | "model_protocol"))
    {
        client.server.url.push_str("/v1");
        if let Ok(found) = client.models().await {
            (url, models) = (client.server.url, Ok(found));
        }
    }
    Ok(axum::Json(ModelList { url, failure: models.as_ref().err().cloned(), models: models.unwrap_or_default() }))
}

/// Start or poll a test of the saved connection from one node.
#[utoipa::path(get, path = "/admin/ai/test", tag = "assistants", security(("bearer" = [])),
    params(TestParams),
    responses((status = 200, body = ModelTest), (status = "4XX", body = Problem)))]
pub(super) async fn test(
    State(service): State<Assistants>,
    _admin: Admin,
    Params(params): Params<TestParams>,
) -> JsonResult<ModelTest> {
    let stored = settings::get(service.view())?;
    let client =
        |server: &Option<row::ModelServer>| server.clone().map(|server| Client::new(&service, server)).transpose();
    Ok(axum::Json(service.shared.tests.poll(params.run, client(&stored.chat)?, client(&stored.embeddings)?)))
}
