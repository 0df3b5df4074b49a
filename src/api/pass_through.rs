//! A node that cannot answer its clients passes their requests and WebSockets to one that can: the standby of a pair, and a node of a
//! cluster that is still receiving its data.
//!
//! The tunnel between them speaks HTTP/2. Each request is a `CONNECT` stream with the client's address, on which the other node serves
//! HTTP/1.1 as on any connection. So everything works as it does there: uploads, upgrades, limits and the audit log.

use std::collections::HashMap;
use std::io;
use std::ops::ControlFlow;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use axum::body::Body;
use axum::extract::{MatchedPath, Request};
use axum::http::{HeaderName, Method, StatusCode, header};
use axum::response::Response;
use holdfast_core::failover::Member;
use hyper::client::conn::{http1, http2};
use hyper::rt::{Read, ReadBufCursor, Write};
use hyper::upgrade::Upgraded;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use crate::consistency::CONSISTENCY;
use crate::layers::RouteRules;
use crate::routes::instance::ws::awaits_takeover;
use crate::routes::notifications::topics;
use crate::{App, AtMachine, ClientAddress, ThroughProxy, limits};

/// On a `CONNECT`: the client's IP address.
pub const CLIENT: HeaderName = HeaderName::from_static("holdfast-client");
/// On a `CONNECT`, if the client came through a trusted proxy.
pub const PROXIED: HeaderName = HeaderName::from_static("holdfast-proxied");

const LOOK: Duration = Duration::from_millis(limits::TUNNEL_LOOK_MS);
const SILENCE_MAX: Duration = Duration::from_millis(limits::TUNNEL_SILENCE_MS_MAX);

/// Marks a request that is not passed on: it has come through a tunnel or from another node.
#[derive(Clone, Copy, Debug)]
pub struct Tunnelled;

/// Marks what is left of a write whose tunnel broke: it may or may not have been committed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Interrupted;

type Failure = Box<dyn std::error::Error + Send + Sync>;
type Sender = http2::SendRequest<Body>;

/// Which requests are passed on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Scope {
    /// A standby: all but those about the node itself.
    Standby,
    /// A node without its data.
    Everything,
    /// A node whose search index is being built.
    Searches,
}

#[derive(Clone, Default)]
enum State {
    /// The first attempt after the start has not ended.
    #[default]
    Starting,
    Closed,
    Open(Scope, Sender),
}

/// This node's tunnel, if it has one. Clones share it.
#[derive(Clone, Default)]
pub struct Upstream(Arc<watch::Sender<State>>);

impl Scope {
    fn of(app: &App, as_standby: bool) -> Option<Self> {
        match app.group.cluster() {
            None => (as_standby && !app.node.serves() && app.group.other_data().is_some()).then_some(Self::Standby),
            Some(cluster) if cluster.awaits_data() => Some(Self::Everything),
            Some(_) => (app.node.serves() && app.search.standing().total > 0).then_some(Self::Searches),
        }
    }

    fn covers(self, rules: RouteRules, request: &Request) -> bool {
        let (path, is_read) = (request.uri().path(), matches!(*request.method(), Method::GET | Method::HEAD));
        let route = request.extensions().get::<MatchedPath>().map_or("", MatchedPath::as_str);
        let is_api = path.starts_with("/api/v1/") && request.method() != Method::OPTIONS || route == topics::ROUTE;
        let is_eventual =
            request.headers().get(CONSISTENCY).is_some_and(|it| it.as_bytes().eq_ignore_ascii_case(b"eventual"));
        // A call's socket that names a node is relayed by its route.
        let is_own = (rules.is_of_every_node)(route)
            || path == "/api/v1/calls/ws" && request.uri().query().is_some()
            || is_read && (is_eventual || path.starts_with("/api/v1/admin/") || awaits_takeover(request.uri()));
        match self {
            Self::Standby => is_api && !is_own && !matches!(path, "/api/v1/server" | "/api/v1/tls/ca.pem"),
            Self::Everything => is_api,
            Self::Searches => path == "/api/v1/search",
        }
    }
}

impl Upstream {
    /// Whether this standby passes requests to the active node now.
    #[must_use]
    pub fn is_of_standby(&self) -> bool {
        matches!(*self.0.borrow(), State::Open(Scope::Standby, _))
    }

    /// Waits until the active node answers this standby's next probe. The tunnel to a frozen node stays open for a while.
    pub(crate) async fn until_active_answers(&self) {
        let mut state = self.0.subscribe();
        while state.changed().await.is_ok() && !self.is_of_standby() {}
    }

    /// Keeps a tunnel open whenever the node needs one, until it is dropped. `as_standby` is the setting `pair.pass_through`.
    pub async fn keep(app: App, as_standby: bool) {
        let mut turn = usize::from(app.group.member());
        loop {
            let peers = app.group.peers();
            if let Some(scope) = Scope::of(&app, as_standby).filter(|_| !peers.is_empty()) {
                let member = peers[turn % peers.len()];
                turn += 1;
                if let Err(error) =
                    app.upstream.run(&app, member, || Scope::of(&app, as_standby) == Some(scope), scope).await
                {
                    tracing::trace!(member, %error, "requests cannot be passed to this node");
                }
            }
            app.upstream.0.send_replace(State::Closed);
            sleep(LOOK).await;
        }
    }

    /// Offers a tunnel while it is wanted and the other node serves. Requests that are under way then go on to their end.
    async fn run(&self, app: &App, member: Member, is_wanted: impl Fn() -> bool, scope: Scope) -> Result<(), Failure> {
        let mut sender = open(app, member).await?;
        while is_wanted() {
            let probe = Request::options("http://upstream/").body(Body::empty())?;
            if timeout(SILENCE_MAX, sender.send_request(probe)).await??.status() != StatusCode::OK {
                return Err("it does not serve".into());
            }
            if !matches!(self.0.send_replace(State::Open(scope, sender.clone())), State::Open(..)) {
                tracing::info!(member, ?scope, "passing requests to another node");
            }
            sleep(LOOK).await;
        }
        Ok(())
    }

    /// The other node's response, or the request if this node is to answer it.
    pub(crate) async fn pass(&self, app: &App, rules: RouteRules, request: Request) -> ControlFlow<Response, Request> {
        let extensions = request.extensions();
        if matches!(*self.0.borrow(), State::Closed)
            || extensions.get::<AtMachine>().is_some()
            || extensions.get::<Tunnelled>().is_some()
        {
            return ControlFlow::Continue(request);
        }
        Box::pin(self.pass_if_covered(app, rules, request)).await
    }

    async fn pass_if_covered(&self, app: &App, rules: RouteRules, request: Request) -> ControlFlow<Response, Request> {
        if !app.node.serves() {
            drop(
                timeout(SILENCE_MAX / 2, self.0.subscribe().wait_for(|state| !matches!(state, State::Starting))).await,
            );
        }
        let State::Open(scope, sender) = self.0.borrow().clone() else { return ControlFlow::Continue(request) };
        if app.node.serves() != (scope == Scope::Searches) || !scope.covers(rules, &request) {
            return ControlFlow::Continue(request);
        }
        let (mut parts, body) = request.into_parts();
        let Ok(stream) = connect(sender, &parts).await else {
            return ControlFlow::Continue(Request::from_parts(parts, body));
        };
        match exchange(stream, &parts, body).await {
            Ok(response) => ControlFlow::Break(response),
            Err(error) => {
                tracing::debug!(%error, "a request that was passed on got no response");
                if !parts.method.is_safe() {
                    parts.extensions.insert(Interrupted);
                }
                ControlFlow::Continue(Request::from_parts(parts, Body::empty()))
            }
        }
    }
}

async fn open(app: &App, member: Member) -> Result<Sender, Failure> {
    let stream = timeout(SILENCE_MAX, app.group.open_tunnel(member)).await??;
    let mut builder = http2::Builder::new(TokioExecutor::new());
    builder.timer(TokioTimer::new()).keep_alive_interval(SILENCE_MAX / 2).keep_alive_timeout(SILENCE_MAX);
    builder.initial_stream_window_size(limits::TUNNEL_STREAM_WINDOW_BYTES);
    builder.initial_connection_window_size(limits::TUNNEL_WINDOW_BYTES);
    let (sender, connection) = builder.handshake(TokioIo::new(stream)).await?;
    tokio::spawn(connection);
    Ok(sender)
}

/// The tunnels for requests that name another node. All requests for a node share one: a node accepts few links from each peer, and
/// replication needs them.
#[derive(Default)]
pub struct Relays(Mutex<HashMap<Member, Arc<tokio::sync::Mutex<Option<Sender>>>>>);

impl Relays {
    /// Passes a request to a node that serves. Its route must not be nested, which would remove the start of its path.
    ///
    /// # Errors
    /// That node does not answer.
    pub async fn pass(&self, app: &App, member: Member, request: Request) -> Result<Response, Failure> {
        let (parts, body) = request.into_parts();
        exchange(connect(self.tunnel(app, member).await?, &parts).await?, &parts, body).await
    }

    async fn tunnel(&self, app: &App, member: Member) -> Result<Sender, Failure> {
        let slot = self.0.lock().entry(member).or_default().clone();
        let mut tunnel = timeout(SILENCE_MAX, slot.lock()).await?;
        match tunnel.clone().filter(|sender| !sender.is_closed()) {
            Some(sender) => Ok(sender),
            None => Ok(tunnel.insert(open(app, member).await?).clone()),
        }
    }
}

/// Opens a stream for one client's request.
async fn connect(mut sender: Sender, parts: &axum::http::request::Parts) -> Result<Upgraded, Failure> {
    let client = parts.extensions.get::<ClientAddress>().ok_or("it has no client")?;
    let mut connect = Request::connect("upstream:0").header(CLIENT, client.0.to_string());
    if parts.extensions.get::<ThroughProxy>().is_some() {
        connect = connect.header(PROXIED, "1");
    }
    let response = timeout(SILENCE_MAX, sender.send_request(connect.body(Body::empty())?)).await??;
    Ok(hyper::upgrade::on(response).await?)
}

/// A stream of the tunnel. When the other node closes a connection after its response, it resets the stream. Flushing then fails, and
/// hyper would drop the part of the response that it has not read yet. A response that is really cut off still fails when it is read.
struct TunnelStream(Upgraded);

impl Read for TunnelStream {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buffer: ReadBufCursor<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_read(cx, buffer)
    }
}

impl Write for TunnelStream {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.0).poll_write(cx, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_flush(cx).map(|_| Ok(()))
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_shutdown(cx).map(|_| Ok(()))
    }
}

/// Sends the request on that stream. After an upgrade, bytes are copied both ways until either side ends.
async fn exchange(stream: Upgraded, parts: &axum::http::request::Parts, body: Body) -> Result<Response, Failure> {
    let (mut sender, connection) = http1::handshake(TunnelStream(stream)).await?;
    tokio::spawn(connection.with_upgrades());
    let mut request = Request::new(body);
    (*request.method_mut(), *request.uri_mut(), *request.headers_mut()) =
        (parts.method.clone(), parts.uri.clone(), parts.headers.clone());
    // This node has told the client to continue.
    request.headers_mut().remove(header::EXPECT);
    let mut response = sender.send_request(request).await?;
    if response.status() == StatusCode::SWITCHING_PROTOCOLS {
        let client = parts.extensions.get::<hyper::upgrade::OnUpgrade>().cloned().ok_or("no upgrade was asked for")?;
        let upstream = hyper::upgrade::on(&mut response);
        tokio::spawn(async move {
            let (mut client, mut upstream) = (TokioIo::new(client.await?), TokioIo::new(upstream.await?));
            Ok::<_, Failure>(tokio::io::copy_bidirectional(&mut client, &mut upstream).await?)
        });
    }
    Ok(response.map(Body::new))
}
