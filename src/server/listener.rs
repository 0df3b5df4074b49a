//! The listening sockets: accept, TLS, HTTP, with a bound on everything a stranger can make us hold.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use axum::Router;
use axum::extract::Request;
use axum::http::uri::{Authority, PathAndQuery};
use axum::http::{HeaderMap, StatusCode, Uri, header};
use axum::response::{IntoResponse, Response};
use holdfast_api::pass_through::Tunnelled;
use holdfast_api::{AtMachine, ClientAddress, ThroughProxy};
use holdfast_base::ops::datadir::with_short_path;
use holdfast_base::proxies::TrustedProxies;
use holdfast_base::tls::ServerTls;
use holdfast_services::auth::shares::{Party, Pool, Shares};
use holdfast_services::realtime::takeover::Takeover;
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::upgrade::OnUpgrade;
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream, UnixListener};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio_rustls::rustls::server::Acceptor;
use tokio_rustls::server::TlsStream;
use tokio_rustls::{LazyConfigAcceptor, TlsAcceptor};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use tower::ServiceExt as _;
use tower::util::Oneshot;

use super::counted::Counted;
use super::{ServiceError, failed, http2};
use crate::limits;

/// Who is let in, and as whom.
#[derive(Clone)]
pub(super) struct Admission {
    /// Connections at once.
    pub(super) connections_max: usize,
    /// Reverse proxies whose `X-Forwarded-For` is believed.
    pub(super) trusted_proxies: TrustedProxies,
    /// A client with TLS may choose HTTP/2.
    pub(super) offers_http2: bool,
}

/// A connection to a port with TLS.
enum Accepted {
    Tls(Box<TlsStream<TcpStream>>),
    /// The client speaks plain HTTP.
    Plain(TcpStream),
}

/// What every connection needs. Clones share it.
#[derive(Clone)]
pub(super) struct Listener {
    router: Router,
    /// It is the admin socket's: whoever can open that is the operator.
    local: bool,
    /// It serves a client of another node; with whether that came through a trusted proxy there.
    tunnelled: Option<bool>,
    tls: Option<TlsAcceptor>,
    /// For the clients whose first choice is HTTP/2.
    tls_with_http2: Option<TlsAcceptor>,
    media: Option<holdfast_calls::MediaPort>,
    shutdown: CancellationToken,
    trusted_proxies: TrustedProxies,
    connections: Arc<Semaphore>,
    handshakes: Arc<Semaphore>,
    /// The part of the handshakes that each address has.
    shares: Shares,
    /// The connections, so that a shutdown can wait for them.
    tasks: TaskTracker,
}

impl Listener {
    /// A listener that serves `router` until `shutdown`.
    #[must_use]
    pub(super) fn new(router: Router, shutdown: CancellationToken, admission: &Admission) -> Self {
        Self {
            router,
            local: false,
            tunnelled: None,
            tls: None,
            tls_with_http2: None,
            media: None,
            shutdown,
            trusted_proxies: admission.trusted_proxies.clone(),
            connections: Arc::new(Semaphore::new(admission.connections_max.min(Semaphore::MAX_PERMITS))),
            handshakes: Arc::new(Semaphore::new(limits::TLS_HANDSHAKES_MAX)),
            shares: Shares::default(),
            tasks: TaskTracker::new(),
        }
    }

    /// The same, with the server's TLS and the media connections of calls.
    #[must_use]
    pub(super) fn for_clients(self, app: &holdfast_admin::AdminState, admission: &Admission) -> Self {
        let tls_with_http2 = app.tls.as_ref().filter(|_| admission.offers_http2).map(ServerTls::acceptor_with_http2);
        Self {
            tls: app.tls.as_ref().map(ServerTls::acceptor),
            tls_with_http2,
            media: Some(app.calls.port.clone()),
            ..self
        }
    }

    /// The connections that are open.
    #[must_use]
    pub(super) fn tasks(&self) -> &TaskTracker {
        &self.tasks
    }

    /// Accepts TCP connections until shutdown. `high_ms` gets the time whenever they are near their limit.
    pub(super) async fn run(self, listener: TcpListener, high_ms: Arc<AtomicU64>) {
        let all = self.connections.available_permits();
        let files_max = rustix::process::getrlimit(rustix::process::Resource::Nofile).current;
        let high = files_max.map_or(all, |files| all.min(files as usize)) * limits::CONNECTIONS_HIGH_PERCENT / 100;
        let mut warned: Option<Instant> = None;
        loop {
            if all.saturating_sub(self.connections.available_permits()) >= high {
                high_ms.store(holdfast_base::clock::now_ms(), Ordering::Relaxed);
            }
            if self.connections.available_permits() == 0
                && warned.is_none_or(|at| at.elapsed().as_secs() >= limits::CONNECTIONS_WARNING_SECONDS)
            {
                warned = Some(Instant::now());
                tracing::warn!("limits.connections_max is reached: new connections wait");
            }
            let next = async { (self.connections.clone().acquire_owned().await, listener.accept().await) };
            let Some((Ok(permit), accepted)) = self.shutdown.run_until_cancelled(next).await else { return };
            match accepted {
                Ok((stream, peer)) => drop(self.tasks.spawn(self.clone().serve_tcp(stream, peer, permit))),
                Err(error) => rest(&error).await,
            }
        }
    }

    /// Accepts connections on the local admin socket until shutdown.
    pub(super) async fn run_local(mut self, listener: UnixListener) {
        self.local = true;
        loop {
            let accepted = tokio::select! {
                accepted = listener.accept() => accepted,
                () = self.shutdown.cancelled() => return,
            };
            match accepted {
                Ok((stream, _)) => {
                    let connection = self.clone();
                    self.tasks.spawn(async move {
                        connection.serve_http(stream, IpAddr::from([127, 0, 0, 1])).await;
                    });
                }
                Err(error) => rest(&error).await,
            }
        }
    }

    /// Serves a client that another node passes on, unless there are too many connections. Returns whether it does.
    pub(super) fn serve_passed(&self, stream: OnUpgrade, (client, proxied): (IpAddr, bool)) -> bool {
        let Ok(permit) = self.connections.clone().try_acquire_owned() else { return false };
        let connection = Self { tunnelled: Some(proxied), ..self.clone() };
        self.tasks.spawn(async move {
            if let Ok(stream) = stream.await {
                connection.serve_http(Counted::new(TokioIo::new(stream), permit), client).await;
            }
        });
        true
    }

    async fn serve_tcp(self, stream: TcpStream, peer: SocketAddr, counted: OwnedSemaphorePermit) {
        // A small frame must not wait for the answer to the one before.
        if stream.set_nodelay(true).is_err() {
            return; // the peer is gone already
        }
        let Some((stream, counted)) = Box::pin(self.unless_media(stream, counted)).await else { return };
        let Some(tls) = self.tls.clone() else {
            return self.serve_http(Counted::new(stream, counted), peer.ip()).await;
        };
        // The handshake and its result are boxed. Otherwise this task would reserve room for several copies of the TLS state.
        match Box::pin(self.handshake(&tls, stream, peer)).await {
            Some(Accepted::Tls(stream)) if ServerTls::is_http2(stream.get_ref().1) => {
                let socket = socket2::SockRef::from(stream.get_ref().0);
                // Without it, a download only delays the other responses.
                drop(socket.set_tcp_notsent_lowat(limits::HTTP2_SEND_BYTES_MAX as u32));
                let (stream, answer) = (Counted::new(stream, counted), self.answerer(peer.ip()));
                Box::pin(http2::serve(stream, answer, self.connections, self.shutdown)).await;
            }
            Some(Accepted::Tls(stream)) => self.serve_http(Counted::new(stream, counted), peer.ip()).await,
            Some(Accepted::Plain(stream)) => {
                let elsewhere = Self { router: Router::new().fallback(to_https), ..self };
                elsewhere.serve_http(Counted::new(stream, counted), peer.ip()).await;
            }
            None => {} // no TLS, no trust in our certificate, or too slow: nothing to say and nobody to say it to
        }
    }

    /// The connection, unless it carries a call or stays silent.
    async fn unless_media(
        &self,
        stream: TcpStream,
        counted: OwnedSemaphorePermit,
    ) -> Option<(TcpStream, OwnedSemaphorePermit)> {
        let Some(media) = &self.media else { return Some((stream, counted)) };
        let intercepted = tokio::time::timeout(
            Duration::from_secs(limits::TLS_HANDSHAKE_SECONDS_MAX),
            media.intercept(stream, counted),
        );
        self.shutdown.run_until_cancelled(intercepted).await?.ok()?
    }

    async fn handshake(&self, tls: &TlsAcceptor, stream: TcpStream, peer: SocketAddr) -> Option<Accepted> {
        let _turn = self.shares.of(Party::at(peer.ip())).enter(Pool::Handshakes).await;
        let _place = self.handshakes.acquire().await.ok()?;
        let patience = Duration::from_secs(limits::TLS_HANDSHAKE_SECONDS_MAX);
        if let Ok(true) = tokio::time::timeout(patience, speaks_http(&stream)).await {
            return Some(Accepted::Plain(stream));
        }
        let handshake = async {
            let begun = LazyConfigAcceptor::new(Acceptor::default(), stream).await?;
            // Node.js names HTTP/1.1 first. Over HTTP/2 its `fetch` keeps using a connection that has gone silent.
            let wants_http2 = begun.client_hello().alpn().and_then(|mut protocols| protocols.next()) == Some(b"h2");
            let tls = self.tls_with_http2.as_ref().filter(|_| wants_http2).unwrap_or(tls);
            begun.into_stream_with(Arc::clone(tls.config()), ServerTls::bound_buffers).await
        };
        Some(Accepted::Tls(Box::new(tokio::time::timeout(patience, handshake).await.ok()?.ok()?)))
    }

    /// Answers the requests of the peer at `address`.
    fn answerer(&self, address: IpAddr) -> impl Fn(Request) -> Oneshot<Router, Request> + use<> {
        let router = self.router.clone();
        let (local, tunnelled) = (self.local, self.tunnelled);
        let peer = address.to_canonical();
        let proxied = tunnelled.is_none() && self.trusted_proxies.contains(peer);
        let proxies = self.trusted_proxies.clone();
        move |mut request| {
            let client = if proxied { proxies.client(peer, request.headers()) } else { peer };
            request.extensions_mut().insert(ClientAddress(client));
            if tunnelled.unwrap_or(proxied) {
                request.extensions_mut().insert(ThroughProxy);
            }
            if tunnelled.is_some() {
                request.extensions_mut().insert(Tunnelled);
            }
            if local {
                request.extensions_mut().insert(AtMachine);
            }
            router.clone().oneshot(request)
        }
    }

    async fn serve_http<S>(self, stream: S, address: IpAddr)
    where
        S: AsyncRead + AsyncWrite + Unpin + Send + 'static,
    {
        let answer = self.answerer(address);
        let (take_over, mut taken_over) = tokio::sync::mpsc::channel(1);
        let service = hyper::service::service_fn(move |request: Request<Incoming>| {
            let (answer, take_over) = (answer(request.map(axum::body::Body::new)), take_over.clone());
            async move {
                let Ok(answer) = answer.await;
                if Takeover::is_in(&answer) {
                    drop(take_over.try_send(Box::new(answer.into_parts().0)));
                    return std::future::pending().await;
                }
                Ok::<_, std::convert::Infallible>(answer)
            }
        });
        let mut connection = http1::Builder::new()
            .timer(TokioTimer::new())
            .header_read_timeout(Duration::from_secs(limits::HTTP_HEADER_SECONDS_MAX))
            .max_buf_size(limits::HTTP_HEADER_BYTES_MAX)
            .max_headers(limits::HTTP_HEADERS_MAX)
            .half_close(false)
            .serve_connection(TokioIo::new(stream), service)
            .with_upgrades();
        // Errors here are the peer's: it sent what is no HTTP (hyper has answered 400), or is gone.
        tokio::select! {
            _ = &mut connection => {}
            Some(answer) = taken_over.recv() => {
                if let Some(stream) = connection.into_parts().map(|parts| Box::new(parts.io.into_inner())) {
                    drop(Takeover::begin(*answer, stream).await);
                }
            }
            () = self.shutdown.cancelled() => {
                std::pin::Pin::new(&mut connection).graceful_shutdown();
                drop(connection.await);
            }
        }
    }
}

/// Whether the client begins with a word, as HTTP does, and not with a TLS record.
async fn speaks_http(stream: &TcpStream) -> bool {
    let mut first = [0];
    matches!(stream.peek(&mut first).await, Ok(1)) && first[0].is_ascii_uppercase()
}

/// People type `chat.example.lan:8443`, and browsers make `http://` of it: they are led on. Nothing else is answered without TLS.
async fn to_https(uri: Uri, headers: HeaderMap) -> Response {
    let host =
        headers.get(header::HOST).and_then(|host| host.to_str().ok()).and_then(|host| host.parse::<Authority>().ok());
    let path = uri.path_and_query().map_or("/", PathAndQuery::as_str);
    let text = "This port speaks https. Put https:// before the address.\n";
    match host {
        Some(host) => {
            (StatusCode::TEMPORARY_REDIRECT, [(header::LOCATION, format!("https://{host}{path}").into_bytes())], text)
                .into_response()
        }
        None => (StatusCode::BAD_REQUEST, text).into_response(),
    }
}

/// The admin socket at `path`, for its owner only.
pub(super) fn bind_socket(path: &Path) -> Result<UnixListener, ServiceError> {
    use std::os::unix::fs::PermissionsExt as _;
    // We hold the lock of the directory, so a socket that is there is left over from a process that died.
    drop(std::fs::remove_file(path));
    let listener = with_short_path(path, |path| UnixListener::bind(path))
        .flatten()
        .map_err(|e| ServiceError(format!("cannot make the admin socket {}: {e}", path.display())))?;
    std::fs::set_permissions(path, std::fs::Permissions::from_mode(0o600)).map_err(failed)?;
    Ok(listener)
}

/// After a failed accept: out of file descriptors passes, so the loop goes on, but not in a spin.
async fn rest(error: &io::Error) {
    let connection_failed = matches!(
        error.kind(),
        io::ErrorKind::ConnectionAborted | io::ErrorKind::ConnectionReset | io::ErrorKind::ConnectionRefused
    );
    if !connection_failed {
        tracing::warn!(%error, "cannot accept connections; is the open-file limit too low?");
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
}
