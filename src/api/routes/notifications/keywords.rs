//! The words that notify a user.

use std::collections::BTreeSet;

use axum::extract::State;
use holdfast_core::command::Command;
use holdfast_core::keys::Key;
use holdfast_core::view::ViewExt as _;
use holdfast_core::{rows, text};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::extract::{Authed, Json};
use crate::{ApiError, App, Problem};

/// A user's keyword alerts.
#[derive(Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct AlertKeywords {
    /// Up to 50 words or phrases of up to 40 characters. Empty and repeated ones are dropped.
    keywords: Vec<String>,
}

/// The caller's keywords.
#[utoipa::path(get, path = "/me/keywords", tag = "account", security(("bearer" = [])),
    responses((status = 200, body = AlertKeywords), (status = "4XX", body = Problem)))]
pub(crate) async fn list(State(app): State<App>, user: Authed) -> Result<axum::Json<AlertKeywords>, ApiError> {
    let row = app.node.projection().row::<rows::Keywords>(Key::Keywords(user.id()))?.unwrap_or_default();
    Ok(axum::Json(AlertKeywords { keywords: row.words.clone() }))
}

/// Replaces the caller's keywords.
#[utoipa::path(put, path = "/me/keywords", tag = "account", request_body = AlertKeywords, security(("bearer" = [])),
    responses((status = 200, body = AlertKeywords), (status = "4XX", body = Problem)))]
pub(crate) async fn replace(
    State(app): State<App>,
    user: Authed,
    Json(body): Json<AlertKeywords>,
) -> Result<axum::Json<AlertKeywords>, ApiError> {
    let mut seen = BTreeSet::from([String::new()]);
    let words = body.keywords.iter().map(|word| text::line(word)).filter(|word| seen.insert(text::search_form(word)));
    let row = rows::Keywords { words: words.collect() };
    row.check()?;
    app.act(user.caller(), Command::SetKeywords(row.clone())).await?;
    Ok(axum::Json(AlertKeywords { keywords: row.words }))
}
