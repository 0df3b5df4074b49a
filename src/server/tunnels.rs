//! The receiving end of the pass-through: see [`holdfast_api::pass_through`].

use std::convert::Infallible;
use std::time::Duration;

use axum::body::Body;
use axum::http::{Method, Request, Response, StatusCode};
use holdfast_api::App;
use holdfast_api::limits::{TUNNEL_SILENCE_MS_MAX, TUNNEL_STREAM_WINDOW_BYTES, TUNNEL_WINDOW_BYTES};
use holdfast_api::pass_through::{CLIENT, PROXIED};
use holdfast_replication::Tunnel;
use hyper::body::Incoming;
use hyper::server::conn::http2;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use tokio::task::JoinSet;

use super::listener::Listener;

/// Serves the tunnels that other nodes open, until it is dropped.
pub(super) async fn accept(app: App, listener: Listener) {
    let (mut tunnels, mut open) = (app.group.tunnels(), JoinSet::new());
    while let Some(tunnel) = tunnels.recv().await {
        while open.try_join_next().is_some() {}
        open.spawn(serve(app.clone(), listener.clone(), tunnel));
    }
}

async fn serve(app: App, listener: Listener, Tunnel { stream, mut permit }: Tunnel) {
    let service = hyper::service::service_fn(move |mut request: Request<Incoming>| {
        let client = request.headers().get(CLIENT).and_then(|value| value.to_str().ok()?.parse().ok());
        let proxied = request.headers().contains_key(PROXIED);
        let is_taken = app.node.serves()
            && !app.stopping.is_cancelled()
            && (request.method() != Method::CONNECT
                || client
                    .is_some_and(|client| listener.serve_passed(hyper::upgrade::on(&mut request), (client, proxied))));
        let mut response = Response::new(Body::empty());
        *response.status_mut() = if is_taken { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE };
        std::future::ready(Ok::<_, Infallible>(response))
    });
    let mut builder = http2::Builder::new(TokioExecutor::new());
    // This end gives a silent tunnel up too. Otherwise a send that a partition has held would arrive when the network heals, long after
    // its client has sent it again.
    let silence_max = Duration::from_millis(TUNNEL_SILENCE_MS_MAX);
    builder.timer(TokioTimer::new()).keep_alive_interval(silence_max / 4).keep_alive_timeout(silence_max);
    // The listener's limit on connections applies instead.
    builder
        .max_concurrent_streams(None)
        .max_local_error_reset_streams(None)
        .max_pending_accept_reset_streams(usize::MAX);
    builder.initial_stream_window_size(TUNNEL_STREAM_WINDOW_BYTES).initial_connection_window_size(TUNNEL_WINDOW_BYTES);
    tokio::select! {
        // An error is the other node's, which opens a new tunnel.
        _ = builder.serve_connection(TokioIo::new(stream), service) => {}
        () = permit.closed() => {}
    }
}
