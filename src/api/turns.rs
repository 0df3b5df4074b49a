//! Makes each request wait for its party's turn. See [`holdfast_services::auth::shares`].

use std::sync::Arc;

use axum::body::{Body, HttpBody as _};
use axum::extract::Request;
use axum::http::Method;
use axum::response::Response;
use holdfast_base::clock::now_ms;
use holdfast_services::auth::authenticate;
use holdfast_services::auth::shares::{Party, Pool, Share, Turn};

use super::App;
use super::extract::{ClientAddress, bearer};
use crate::limits;

tokio::task_local! {
    /// The share of the party whose request is being answered.
    static SHARE: Arc<Share>;
}

/// Waits until the party of the current request may use a thread. `None`: the server itself or the operator asks.
pub(crate) async fn for_thread() -> Option<Turn> {
    Some(SHARE.try_with(Arc::clone).ok()?.enter(Pool::Threads).await)
}

/// As [`for_thread`], for a long read of the state.
pub(crate) async fn for_long_read() -> Option<Turn> {
    Some(SHARE.try_with(Arc::clone).ok()?.enter_long_read().await)
}

/// What a request takes of its party's share.
pub(crate) struct Claim {
    share: Arc<Share>,
    /// The pool that it waits for.
    pool: Option<Pool>,
    /// The bytes of its body that are paced.
    bytes: u64,
}

/// The claim of a request; `None`: it counts against no share.
pub(crate) fn share_of(app: &App, request: &Request) -> Option<Claim> {
    let path = request.uri().path();
    if !path.starts_with("/api/") || request.extensions().get::<super::AtMachine>().is_some() {
        return None;
    }
    let user = bearer(request.headers()).and_then(|token| authenticate(app.node.projection(), token, now_ms()).ok());
    let pool = match *request.method() {
        // These wait for other machines, previews or events, and must not hold up their user's chat meanwhile.
        Method::GET | Method::HEAD
            if user.is_none()
                || path.starts_with("/api/v1/admin/")
                || path.contains("/files/")
                || path == "/api/v1/events" =>
        {
            None
        }
        Method::GET | Method::HEAD => Some(Pool::Reads),
        _ => Some(Pool::Writes),
    };
    let party = match user {
        Some(identity) => Party::User(identity.user.id),
        None => Party::at(request.extensions().get::<ClientAddress>()?.0),
    };
    // A body of unknown length counts as the largest message.
    let bytes = request.body().size_hint().exact().unwrap_or(limits::MESSAGE_BYTES_MAX as u64);
    Some(Claim { share: app.shares.of(party), pool, bytes: if is_paced(path) { bytes } else { 0 } })
}

/// Whether request bodies count against the party's bytes per second. Files go at the speed of the network.
fn is_paced(path: &str) -> bool {
    ![crate::routes::UPLOADS, "/api/v1/admin/", "/api/v1/setup"].iter().any(|start| path.starts_with(start))
}

/// Answers a request when it is its party's turn.
pub(crate) async fn take(claim: Option<Claim>, answering: impl Future<Output = Response>) -> Response {
    let Some(Claim { share, pool, bytes }) = claim else { return answering.await };
    let turn = match pool {
        Some(pool) => Some(share.clone().enter(pool).await),
        None => None,
    };
    share.pace(bytes).await;
    let response = SHARE.scope(share, answering).await;
    if response.status() == axum::http::StatusCode::TOO_MANY_REQUESTS {
        tokio::time::sleep(std::time::Duration::from_millis(limits::REFUSAL_PAUSE_MS)).await;
    }
    let is_large = response.body().size_hint().exact().is_some_and(|bytes| bytes > limits::LARGE_ANSWER_BYTES as u64);
    let Some(turn) = turn.filter(|_| is_large) else { return response };
    let (parts, body) = response.into_parts();
    let bytes = axum::body::to_bytes(body, usize::MAX).await.unwrap_or_default();
    Response::from_parts(parts, Body::from(turn.until_written(bytes)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_parts_of_an_upload_are_not_paced() {
        assert!(!is_paced("/api/v1/files/uploads/7"));
        assert!(is_paced("/api/v1/channels/7/messages"));
    }
}
