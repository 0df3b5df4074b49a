//! What people do just now.

use axum::extract::State;
use axum::http::StatusCode;
use holdfast_base::clock::now_ms;
use holdfast_core::access::Circle;
use holdfast_core::chat::{forms, statuses};
use holdfast_core::command::{Command, SetStatus};
use holdfast_core::event::Status;
use holdfast_core::ids::UserId;
use holdfast_core::keys::Key;
use holdfast_core::rows;
use holdfast_core::view::{Direction, ViewExt as _};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::extract::{Authed, Json};
use crate::page::List;
use crate::{ApiError, App, Problem};

/// What somebody does just now.
#[derive(Serialize, ToSchema)]
pub(crate) struct PersonStatus {
    /// Who.
    #[schema(value_type = String)]
    user_id: UserId,
    /// What.
    #[serde(flatten)]
    status: Status,
}

/// What people do just now, of all who say it. Guests see that of people with whom they share a channel.
#[utoipa::path(get, path = "/statuses", tag = "users", security(("bearer" = [])),
    responses((status = 200, body = List<PersonStatus>), (status = "4XX", body = Problem)))]
pub(crate) async fn list(State(app): State<App>, user: Authed) -> Result<axum::Json<List<PersonStatus>>, ApiError> {
    let person = user.identity.user.clone();
    let work = move |app: &App| {
        let (view, now) = (app.node.projection(), now_ms());
        let circle = Circle::of(view, &person)?;
        let all = Key::Status(UserId(0))..=Key::Status(UserId(u64::MAX));
        let rows = view.rows::<rows::Status>(all, Direction::Up, usize::MAX)?;
        let told = rows.iter().filter_map(|(key, row)| {
            let Key::Status(user_id) = *key else { return None };
            let tells = !statuses::is_over(row, now) && circle.has(user_id);
            Some(PersonStatus { user_id, status: Status::of(row).filter(|_| tells)? })
        });
        Ok(List { items: told.collect() })
    };
    app.look(work).await.map(axum::Json)
}

/// What one does just now. Without emoji and text: nothing.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct StatusBody {
    /// A single emoji, or empty.
    #[serde(default)]
    emoji: String,
    /// A few words, or empty: at most 80 characters.
    #[serde(default)]
    text: String,
    /// When it is over, in Unix milliseconds; absent: when one says so.
    until_ms: Option<u64>,
}

/// Says what one does just now. It ends by itself.
#[utoipa::path(put, path = "/me/status", tag = "account", request_body = StatusBody, security(("bearer" = [])),
    responses((status = 204), (status = "4XX", body = Problem)))]
pub(crate) async fn set(
    State(app): State<App>,
    user: Authed,
    Json(body): Json<StatusBody>,
) -> Result<StatusCode, ApiError> {
    let text = forms::status(&body.text)?;
    let command = SetStatus { emoji: body.emoji, text, until_ms: body.until_ms.unwrap_or_default() };
    app.act(user.caller(), Command::SetStatus(command)).await?;
    Ok(StatusCode::NO_CONTENT)
}
