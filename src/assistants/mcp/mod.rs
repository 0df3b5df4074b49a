//! A read-only Model Context Protocol server: Streamable HTTP with plain JSON responses and no sessions.

mod tools;

use axum::extract::State;
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse as _, Response};
use holdfast_api::extract::{Authed, Json};
use holdfast_api::{ApiError, cors};
use holdfast_base::clock::now_ms;
use holdfast_core::assistants::commands::Action;
use holdfast_core::assistants::settings;
use holdfast_core::chat::bots;
use holdfast_core::refusal::{Refusal, RefusalCode};
use serde_json::{Value, json};

use crate::Assistants;

/// Newest first.
const VERSIONS: [&str; 4] = ["2025-11-25", "2025-06-18", "2025-03-26", "2024-11-05"];

const PARSE_ERROR: i32 = -32700;
const INVALID_REQUEST: i32 = -32600;
const METHOD_NOT_FOUND: i32 = -32601;
const INVALID_PARAMS: i32 = -32602;

fn error(id: &Value, code: i32, message: &str) -> axum::Json<Value> {
    axum::Json(json!({"jsonrpc": "2.0", "id": id, "error": {"code": code, "message": message}}))
}

fn admit(service: &Assistants, bot: &Authed, headers: &HeaderMap) -> Result<(), ApiError> {
    if !settings::get(service.view())?.mcp_enabled {
        return Err(ApiError::new(StatusCode::FORBIDDEN, "mcp_off", "The MCP endpoint is turned off."));
    }
    if headers.contains_key(header::ORIGIN) && cors::own_origin(&service.app, headers).is_none() {
        return Err(ApiError::from(Refusal::from(RefusalCode::OriginNotAllowed))
            .with_detail("Other sites' pages may not call the MCP endpoint."));
    }
    if !bots::is_confined(service.view(), bot.id())? {
        return Err(ApiError::forbidden().with_detail("The MCP endpoint needs a bot's token."));
    }
    Ok(())
}

pub(crate) async fn post(
    State(service): State<Assistants>,
    bot: Authed,
    headers: HeaderMap,
    body: Result<Json<Value>, ApiError>,
) -> Result<Response, ApiError> {
    admit(&service, &bot, &headers)?;
    let request = match body {
        Ok(Json(request)) => request,
        Err(cause) => {
            return Ok((StatusCode::BAD_REQUEST, error(&Value::Null, PARSE_ERROR, cause.detail())).into_response());
        }
    };
    let (id, params) = (&request["id"], &request["params"]);
    let has_known_version =
        headers.get("mcp-protocol-version").is_none_or(|asked| VERSIONS.iter().any(|known| asked == known));
    let result = match request["method"].as_str().filter(|_| request["jsonrpc"] == "2.0") {
        None => {
            return Ok((StatusCode::BAD_REQUEST, error(id, INVALID_REQUEST, "Expected a JSON-RPC 2.0 request."))
                .into_response());
        }
        Some(_) if id.is_null() => return Ok(StatusCode::ACCEPTED.into_response()),
        Some("initialize") => json!({
            "protocolVersion": VERSIONS.into_iter().find(|known| params["protocolVersion"] == *known).unwrap_or(VERSIONS[0]),
            "capabilities": {"tools": {}},
            "serverInfo": {"name": "holdfast", "version": env!("CARGO_PKG_VERSION")},
        }),
        Some("ping" | "tools/list" | "tools/call") if !has_known_version => {
            return Ok(
                (StatusCode::BAD_REQUEST, error(id, INVALID_REQUEST, "Unsupported protocol version.")).into_response()
            );
        }
        Some("ping") => json!({}),
        Some("tools/list") => json!({"tools": tools::list()}),
        Some("tools/call") if tools::list().iter().any(|tool| tool["name"] == params["name"]) => {
            call(&service, &bot, params.clone()).await?
        }
        Some("tools/call") => return Ok(error(id, INVALID_PARAMS, "Unknown tool.").into_response()),
        Some(_) => return Ok(error(id, METHOD_NOT_FOUND, "Method not found.").into_response()),
    };
    Ok(axum::Json(json!({"jsonrpc": "2.0", "id": id, "result": result})).into_response())
}

/// The result is returned only after its audit record is durable.
async fn call(service: &Assistants, bot: &Authed, params: Value) -> Result<Value, ApiError> {
    let (app, bot) = (&service.app, bot.id());
    app.sends.take(bot, now_ms()).map_err(ApiError::too_many_changes)?;
    app.search.catch_up().await;
    let (result, usage) = app.look(move |app| Ok(tools::call(app, bot, &params))).await?;
    service.propose(Action::RecordUse(usage)).await?;
    let text = result.as_ref().map_or_else(|error| format!("{}: {}", error.code(), error.detail()), Value::to_string);
    Ok(json!({"content": [{"type": "text", "text": text}], "isError": result.is_err()}))
}
