//! Events by long poll, for clients without a WebSocket.

use std::convert::Infallible;
use std::time::Duration;

use axum::body::Body;
use axum::extract::State;
use axum::http::header;
use axum::response::{IntoResponse as _, Response};
use holdfast_services::realtime::Cursor;
use holdfast_services::realtime::poll::{self, Polled};
use serde::Deserialize;
use utoipa::{IntoParams, ToSchema};

use crate::extract::{Authed, Params};
use crate::{ApiError, App, Problem, limits};

#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct PollParams {
    /// The `pos` of the last response. Without it, the response only has the current one.
    #[param(value_type = Option<String>)]
    pos: Option<u64>,
    /// The `history` of the last response.
    #[param(value_type = Option<String>)]
    history: Option<u64>,
    /// How many seconds to wait for an event, 0 to 50; 25 if absent.
    wait: Option<u64>,
}

/// The events after a position.
#[derive(ToSchema)]
pub(crate) struct EventPage {
    /// Each is a `LiveEvent`, or an event of a later version.
    #[schema(value_type = Vec<std::collections::BTreeMap<String, serde_json::Value>>)]
    events: Vec<bytes::Bytes>,
    /// Store it after handling the events, and send it with the next request.
    #[schema(value_type = String)]
    pos: u64,
    /// The history that the positions belong to. Store and send it with `pos`.
    #[schema(value_type = String)]
    history: u64,
    /// False: the position was absent, too old or of another history. Fetch the current state, and continue from `pos`.
    resumed: bool,
    /// True: the position may be from a history that was replaced. Also drop everything that is known by `seq`.
    #[schema(required = false)]
    replaced: bool,
}

impl EventPage {
    /// The events are shared with other sessions, and copied only as fast as the client reads.
    fn into_body(self) -> Body {
        let Self { events, pos, history, resumed, replaced } = self;
        let chunks = (0..events.len().max(1)).step_by(limits::POLL_CHUNK_EVENTS).map(move |first| {
            let end = events.len().min(first + limits::POLL_CHUNK_EVENTS);
            let before = if first == 0 {
                format!(r#"{{"pos":"{pos}","history":"{history}","resumed":{resumed},"replaced":{replaced},"events":["#)
            } else {
                ",".into()
            };
            let after = if end == events.len() { "]}" } else { "" };
            Ok::<_, Infallible>([before.as_bytes(), &events[first..end].join(&b','), after.as_bytes()].concat())
        });
        Body::from_stream(futures_util::stream::iter(chunks))
    }
}

/// Waits for the caller's events: those of the WebSocket, without `presence`.
#[utoipa::path(get, path = "/events", tag = "server", params(PollParams), security(("bearer" = [])),
    responses((status = 200, body = EventPage), (status = "4XX", body = Problem)))]
pub(crate) async fn poll(
    State(app): State<App>,
    user: Authed,
    Params(params): Params<PollParams>,
) -> Result<Response, ApiError> {
    let seconds = params.wait.unwrap_or(limits::POLL_SECONDS);
    if seconds > limits::POLL_SECONDS_MAX {
        return Err(ApiError::invalid_query(format!("wait must be 0 to {}", limits::POLL_SECONDS_MAX)));
    }
    let left_ms = user.identity.session.expires_ms.saturating_sub(holdfast_base::clock::now_ms());
    let (context, wait) = (app.session_context(), Duration::from_millis(left_ms.min(seconds * 1_000)));
    let since = params.pos.map(|pos| Cursor { pos, history: params.history });
    let Polled { events, pos, resumed, replaced } =
        poll::poll(&context, (&user.identity, user.address), since, wait).await?;
    let history = app.hub.history_at(&app.node, pos);
    Ok((
        [(header::CONTENT_TYPE, "application/json")],
        EventPage { events, pos, history, resumed, replaced }.into_body(),
    )
        .into_response())
}
