//! Around every request: an id, a span, the metrics, the headers of every answer, and a panic that ends one request
//! instead of its connection.

use std::ops::ControlFlow;
use std::panic::AssertUnwindSafe;
use std::time::{Duration, Instant};

use axum::Router;
use axum::extract::{MatchedPath, Request, State};
use axum::http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode, Uri, header};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use futures_util::FutureExt as _;
use holdfast_base::ops::{metrics, request_id};
use holdfast_replication::Cluster;
use holdfast_store::node::ProposeError;
use tracing::Instrument as _;

use super::admin_access::second_person;
use super::consistency::{self, Consistency};
use super::cors::{allow_origin, origin_allowed};
use super::file_access::FileRequest;
use super::pass_through::Interrupted;
use super::{ApiError, App, AtMachine, peer_forwarding, routes};
use crate::limits;

pub(crate) const REQUEST_ID: HeaderName = HeaderName::from_static("x-request-id");
/// The addresses of the data nodes, separated by commas; only where there is more than one.
const NODES: HeaderName = HeaderName::from_static("holdfast-nodes");

/// Marks an answer with a status of a failure that is none.
#[derive(Clone, Copy, Debug)]
pub struct Usual;

/// What the layers must know of routes that other crates add.
#[derive(Clone, Copy)]
pub struct RouteRules {
    /// Whether a standby serves the matched path also where it changes something.
    pub is_of_every_node: fn(&str) -> bool,
    /// The time limit of a request that needs more than the usual one.
    pub seconds_max: fn(&Method, &str) -> Option<u64>,
}

/// Puts the layers around a router.
pub fn around(router: Router, app: &App, rules: RouteRules) -> Router {
    router.layer(from_fn_with_state((app.clone(), rules), observe))
}

async fn observe(State((app, rules)): State<(App, RouteRules)>, request: Request, next: Next) -> Response {
    let request = match app.upstream.pass(&app, rules, request).await {
        ControlFlow::Break(response) => return response,
        ControlFlow::Continue(request) => request,
    };
    let id = app.request_ids.next_id();
    request_id::carry(id.clone(), observed(&app, rules, id, request, next)).await
}

async fn observed(app: &App, rules: RouteRules, id: String, request: Request, next: Next) -> Response {
    let method = request.method().clone();
    let route = request.extensions().get::<MatchedPath>().map_or("other", MatchedPath::as_str).to_owned();
    // At debug only: formatting a span costs as much as a small answer. What fails names its request itself.
    let span = tracing::debug_span!("request", id, %method, route);
    let started = Instant::now();
    let allowed = origin_allowed(app, &request);
    let file = FileRequest::of(&route, &request);
    let answered = answer(app, rules, request, next).instrument(span).await;
    let mut response = match answered.extensions().get::<ApiError>() {
        Some(error) => error.clone().with_request_id(id.clone()).with_nodes(&app.face).into_response(),
        None => answered,
    };
    let seconds = started.elapsed().as_secs_f64();
    let status = response.status().as_u16();
    // Metrics need no sign-in, and must not reveal an investigation.
    if !["/api/v1/admin/holds", "/api/v1/admin/discovery"].iter().any(|secret| route.starts_with(secret)) {
        metrics::http_request(&route, method.as_str(), status, seconds);
    }
    let code = response.extensions().get::<ApiError>().map(ApiError::code);
    if code == Some("not_active") {
        metrics::not_active();
    }
    // A client that has to go to the other node is no failure of this one, nor is a standby that says that it is one, nor what
    // the other node answers or does not.
    let usual = matches!(code, Some("not_active" | peer_forwarding::UNREACHABLE | peer_forwarding::OLDER))
        || response.extensions().get::<Usual>().is_some();
    if status >= 500 && !usual {
        tracing::warn!(id, %method, route, status, seconds, "request failed");
    } else {
        tracing::debug!(id, %method, route, status, seconds, "request");
    }
    routes::attachments::uploads::add_protocol_headers(&route, &mut response);
    if let Some(file) = file {
        response = file.finish(app, response);
    }
    let headers = response.headers_mut();
    // What the other node answered has the id under which its log tells more.
    headers.entry(REQUEST_ID).or_insert(HeaderValue::from_str(&id).unwrap_or(HeaderValue::from_static("-")));
    headers.insert(header::X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    headers.insert(header::REFERRER_POLICY, HeaderValue::from_static("no-referrer"));
    tell_nodes(app, headers);
    consistency::add_position(&app.node, headers);
    if let Some(origin) = allowed {
        allow_origin(origin, headers);
    }
    headers.entry(header::CACHE_CONTROL).or_insert(HeaderValue::from_static("no-store"));
    response
}

async fn answer(app: &App, rules: RouteRules, request: Request, next: Next) -> Response {
    if uri_bytes(request.uri()) > limits::HTTP_URI_BYTES_MAX {
        let title = "The request URL is too long.";
        return ApiError::new(axum::http::StatusCode::URI_TOO_LONG, "uri_too_long", title).into_response();
    }
    if request.extensions().get::<Interrupted>().is_some() {
        return ApiError::from(&ProposeError::NotActive).into_response();
    }
    if let Some(refusal) = super::rehearsal::refusal(app, &request) {
        return refusal.into_response();
    }
    if request.uri().path().starts_with("/api/") {
        let takes_writes = match wait_for_state(app, request.method(), request.headers()).await {
            Ok(takes_writes) => takes_writes,
            Err(error) => return error.into_response(),
        };
        if let Some(early) = before_routing(app, rules, &request, takes_writes) {
            return early;
        }
    }
    // What a request shares is behind locks that do not poison, and a command is either logged whole or not at all, so
    // the others may go on.
    let patience = Duration::from_secs(seconds_for(rules, &request));
    let share = super::turns::share_of(app, &request);
    // Checks before a repair read all files or a whole channel.
    let may_grow = ["/api/v1/admin/", "/admin/v1/"].iter().any(|start| request.uri().path().starts_with(start));
    let answering = std::pin::pin!(
        AssertUnwindSafe(super::turns::take(share, second_person::answer(app, request, next))).catch_unwind()
    );
    let answered = match may_grow {
        true => holdfast_base::deadline::timeout_without_progress(patience, answering).await,
        false => tokio::time::timeout(patience, answering).await.ok(),
    };
    match answered {
        Some(Ok(response)) => response,
        None => {
            let title = "The request timed out.";
            ApiError::new(axum::http::StatusCode::REQUEST_TIMEOUT, "request_timeout", title).into_response()
        }
        Some(Err(_)) => ApiError::internal("the handler panicked; the message is above").into_response(),
    }
}

/// How long a request may take: those that bring whole files last as long as the way here needs.
fn seconds_for(rules: RouteRules, request: &Request) -> u64 {
    match (request.method(), request.uri().path()) {
        (&Method::PATCH | &Method::POST, path) if path.starts_with(routes::UPLOADS) => limits::UPLOAD_SECONDS_MAX,
        (method, path) => (rules.seconds_max)(method, path).unwrap_or(limits::HTTP_REQUEST_SECONDS_MAX),
    }
}

pub(crate) fn is_read(method: &Method) -> bool {
    matches!(*method, Method::GET | Method::HEAD | Method::OPTIONS)
}

/// Waits until the state is as current as a request needs it. Returns whether the request is a write that this node takes.
///
/// A write always waits for a read barrier: its handler checks tokens, passwords and invitations, and builds its command, from the local
/// state, which in a cluster may be behind.
async fn wait_for_state(app: &App, method: &Method, headers: &HeaderMap) -> Result<bool, ApiError> {
    Consistency::of(headers)?.wait(&app.node).await?;
    Ok(!is_read(method) && app.node.barrier().await.is_ok() && app.node.serves())
}

/// What is answered without asking a route: a browser's question whether the page of the other node may talk to this
/// one, and writes while this node is not the active one.
fn before_routing(app: &App, rules: RouteRules, request: &Request, takes_writes: bool) -> Option<Response> {
    let headers = request.headers();
    if request.method() == Method::OPTIONS && headers.contains_key(header::ACCESS_CONTROL_REQUEST_METHOD) {
        return origin_allowed(app, request).map(|_| StatusCode::NO_CONTENT.into_response());
    }
    // A refused node no longer learns of disabled users and deleted messages.
    if app.group.cluster().is_some_and(Cluster::is_refused) && request.extensions().get::<AtMachine>().is_none() {
        return Some(ApiError::from(&ProposeError::NotActive).into_response());
    }
    if takes_writes {
        return None;
    }
    let (route, path) = (request.extensions().get::<MatchedPath>(), request.uri().path());
    // What the operator of a standby may change there, the handlers know.
    let is_for_operator = || {
        route.is_some_and(|route| (rules.is_of_every_node)(route.as_str()))
            || request.extensions().get::<AtMachine>().is_some()
    };
    if is_read(request.method()) {
        let refusal = app.staleness.check(app).err()?;
        let is_public = matches!(path, "/api/v1/server" | "/api/v1/tls/ca.pem");
        let is_status = matches!(path, "/api/v1/admin/pair" | "/api/v1/admin/overview");
        return (!is_public && !is_status && !is_for_operator()).then(|| refusal.into_response());
    }
    let answered = is_for_operator() || path.starts_with(routes::HOOKS);
    (!answered).then(|| ApiError::from(&ProposeError::NotActive).into_response())
}

/// Every answer tells the addresses of both data nodes, so that a client knows where to go before it has to.
fn tell_nodes(app: &App, headers: &mut HeaderMap) {
    let nodes = app.face.nodes();
    if nodes.len() > 1
        && let Ok(value) = HeaderValue::from_str(&nodes.join(", "))
    {
        headers.insert(NODES, value);
    }
}

fn uri_bytes(uri: &Uri) -> usize {
    uri.path_and_query().map_or(0, |path| path.as_str().len())
}
