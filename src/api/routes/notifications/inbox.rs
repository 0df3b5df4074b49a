//! What waits for the user.

use axum::extract::State;
use holdfast_services::notifications::pages::{self, Notifications};

use crate::extract::Authed;
use crate::{ApiError, App, Problem};

/// What notifies you and is not yet read, confirmed or dismissed. Phones and email follow the same rule.
#[utoipa::path(get, path = "/notifications", tag = "messages", security(("bearer" = [])),
    responses((status = 200, body = Notifications), (status = "4XX", body = Problem)))]
pub(crate) async fn list(State(app): State<App>, user: Authed) -> Result<axum::Json<Notifications>, ApiError> {
    app.look(move |app| Ok(pages::list(app.node.projection(), &app.hub, user.id())?)).await.map(axum::Json)
}
