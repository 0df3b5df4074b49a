//! The upgrade to a WebSocket. From there on `realtime` has the connection.

use std::time::Duration;

use axum::extract::{Request, State};
use axum::http::{HeaderMap, HeaderName, StatusCode, Uri, header};
use axum::response::{IntoResponse, Response};
use holdfast_services::realtime::{Arrival, handshake_accept, serve};
use holdfast_store::node::ProposeError;
use hyper_util::rt::TokioIo;

use crate::extract::{ClientAddress, ThroughProxy, bearer};
use crate::{ApiError, App, limits};

fn has_token(headers: &HeaderMap, name: HeaderName, wanted: &str) -> bool {
    let values = headers.get_all(name).into_iter().filter_map(|value| value.to_str().ok());
    values.flat_map(|value| value.split(',')).any(|token| token.trim().eq_ignore_ascii_case(wanted))
}

fn has_option(uri: &Uri, option: &str) -> bool {
    uri.query().is_some_and(|query| query.split('&').any(|pair| pair == option))
}

/// Whether the request is for a WebSocket that waits at a standby until that takes over.
pub(crate) fn awaits_takeover(uri: &Uri) -> bool {
    uri.path() == "/api/v1/ws" && has_option(uri, "takeover=true")
}

/// Returns when this standby is active, or when no takeover is to be expected.
async fn wait_for_takeover(app: App) {
    let mut role = app.node.watch_role();
    let is_active = async { while !app.node.serves() && role.changed().await.is_ok() {} };
    let reaches_active = async {
        tokio::time::sleep(Duration::from_millis(limits::TAKEOVER_WAIT_MS_MIN)).await;
        app.upstream.until_active_answers().await;
    };
    tokio::select! {
        () = is_active => {}
        () = reaches_active => {}
        () = tokio::time::sleep(Duration::from_millis(limits::TAKEOVER_WAIT_MS_MAX)) => {}
    }
}

/// Answers the handshake and hands the connection over.
pub(crate) async fn upgrade(
    State(app): State<App>,
    ClientAddress(address): ClientAddress,
    mut request: Request,
) -> Result<Response, ApiError> {
    let headers = request.headers();
    let answer = handshake(headers)?;
    // A load balancer without health checks turns to another node only after a 503; it cannot read a close frame.
    if app.node.is_clustered() && !app.node.serves() && request.extensions().get::<ThroughProxy>().is_some() {
        return Err(ApiError::from(&ProposeError::NotActive));
    }
    let has = |option| has_option(request.uri(), option);
    let (notified, selective) = (has("notifications=true"), has("selective=true"));
    let named = request
        .uri()
        .query()
        .and_then(|query| query.split('&').find_map(|pair| pair.strip_prefix("site=")?.parse().ok()));
    let site = crate::extract::meant_site(headers)?.or(named);
    let history =
        request.uri().query().and_then(|query| query.split('&').find_map(|pair| pair.strip_prefix("history=")));
    let follows_history = history.is_some();
    let history = history.filter(|text| !text.is_empty()).map(str::parse).transpose();
    let history =
        history.map_err(|_| ApiError::invalid_query("history must be empty, or as the server sent it".to_owned()))?;
    let foreign_origin = crate::cors::foreign_origin(&app, headers);
    let arrival = Arrival {
        token: bearer(headers).map(str::to_owned),
        address,
        notified,
        selective,
        site,
        foreign_origin,
        history,
        follows_history,
    };
    let waits = awaits_takeover(request.uri()) && !app.node.is_clustered() && !app.node.serves();
    // Boxed, because the connection's task lives for days.
    let takeover = waits.then(|| Box::pin(wait_for_takeover(app.clone())));
    let on_upgrade = hyper::upgrade::on(&mut request);
    let context = app.session_context();
    tokio::spawn(async move {
        // The client may be gone before the handshake is over: then there is nobody to serve.
        if let Ok(upgraded) = on_upgrade.await {
            if let Some(takeover) = takeover {
                takeover.await;
            }
            serve(context, TokioIo::new(upgraded), arrival).await;
        }
    });
    Ok(answer)
}

/// The answer to a request for a WebSocket.
pub fn handshake(headers: &HeaderMap) -> Result<Response, ApiError> {
    let asked = has_token(headers, header::CONNECTION, "upgrade") && has_token(headers, header::UPGRADE, "websocket");
    let key = headers.get(header::SEC_WEBSOCKET_KEY).filter(|key| key.len() == 24);
    let (Some(key), true) = (key, asked) else {
        let title = "This endpoint requires a WebSocket upgrade.";
        return Err(ApiError::new(StatusCode::UPGRADE_REQUIRED, "upgrade_required", title));
    };
    if headers.get(header::SEC_WEBSOCKET_VERSION).is_none_or(|version| version != "13") {
        let title = "Only WebSocket protocol version 13 is supported.";
        return Err(ApiError::new(StatusCode::UPGRADE_REQUIRED, "upgrade_required", title));
    }
    let accept = handshake_accept(key.as_bytes());
    let answer = [
        (header::CONNECTION, "upgrade"),
        (header::UPGRADE, "websocket"),
        (header::SEC_WEBSOCKET_ACCEPT, accept.as_str()),
    ];
    Ok((StatusCode::SWITCHING_PROTOCOLS, answer).into_response())
}
