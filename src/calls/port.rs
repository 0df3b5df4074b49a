//! The media port of this node. It is open only while calls are turned on.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;

use axum::http::StatusCode;
use holdfast_api::ApiError;
use holdfast_sfu::Sfu;
use parking_lot::Mutex;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::task::JoinSet;

use crate::limits;

enum State {
    Closed,
    Open {
        sfu: Sfu,
        /// Dropping it closes the TCP listener.
        _listener: JoinSet<()>,
    },
    Failed(String),
}

/// The media port. Clones share it.
#[derive(Clone)]
pub struct MediaPort {
    pub(crate) listen: SocketAddr,
    /// The HTTPS listener has the same port, and passes ICE-TCP connections on.
    pub(crate) is_shared: bool,
    state: Arc<Mutex<State>>,
}

impl MediaPort {
    pub(crate) fn new(listen: SocketAddr, server: SocketAddr) -> Self {
        let is_shared = listen.port() == server.port() && (listen.ip() == server.ip() || server.ip().is_unspecified());
        Self { listen, is_shared, state: Arc::new(Mutex::new(State::Closed)) }
    }

    pub(crate) fn sfu(&self) -> Option<Sfu> {
        if let State::Open { sfu, .. } = &*self.state.lock() { Some(sfu.clone()) } else { None }
    }

    /// The address, and why it cannot be opened, if calls are on and it is not.
    #[must_use]
    pub fn failure(&self) -> Option<(SocketAddr, String)> {
        if let State::Failed(error) = &*self.state.lock() { Some((self.listen, error.clone())) } else { None }
    }

    /// Opens or closes the port. After a failure it tries again.
    pub(crate) fn set_open(&self, is_wanted: bool) {
        let mut state = self.state.lock();
        if !is_wanted {
            *state = State::Closed;
        } else if !matches!(&*state, State::Open { sfu, .. } if sfu.is_running()) {
            *state = self.open().unwrap_or_else(|error| {
                if !matches!(*state, State::Failed(_)) {
                    tracing::error!(listen = %self.listen, %error, "cannot open the media port; check calls.listen");
                }
                State::Failed(error.to_string())
            });
        }
    }

    fn open(&self) -> io::Result<State> {
        let tcp = (!self.is_shared)
            .then(|| holdfast_base::net::listen(self.listen, limits::TCP_CONNECTIONS_MAX))
            .transpose()?;
        let sfu = Sfu::start(self.listen)?;
        tracing::info!(listen = %self.listen, "the media port is open for UDP and TCP");
        Ok(State::Open { _listener: tcp.map(|tcp| accept(tcp, sfu.clone())).into_iter().collect(), sfu })
    }

    /// Takes a connection to the HTTPS port if it is ICE-TCP, and otherwise returns it. Waits for its first byte: that of a short
    /// packet's length is 0, where TLS has 0x16 and HTTP a letter.
    pub async fn intercept(
        &self,
        stream: TcpStream,
        permit: OwnedSemaphorePermit,
    ) -> Option<(TcpStream, OwnedSemaphorePermit)> {
        let mut first = [1];
        if self.is_shared && self.sfu().is_some() {
            stream.peek(&mut first).await.ok()?;
        }
        if first != [0] {
            return Some((stream, permit));
        }
        self.sfu()?.accept_tcp(stream, permit);
        None
    }
}

/// The refusal of a node whose port is not open.
pub(crate) fn unavailable() -> ApiError {
    ApiError::new(StatusCode::SERVICE_UNAVAILABLE, "media_unavailable", "The server cannot open its media port.")
}

async fn accept(listener: TcpListener, sfu: Sfu) {
    let connections = Arc::new(Semaphore::new(limits::TCP_CONNECTIONS_MAX as usize));
    while let Ok(permit) = connections.clone().acquire_owned().await {
        match listener.accept().await {
            Ok((stream, _)) => sfu.accept_tcp(stream, permit),
            // Most likely out of file descriptors, which the HTTPS listener reports.
            Err(_) => tokio::time::sleep(limits::COORDINATION).await,
        }
    }
}
