//! The HTTP/1.1 client for one server: our TLS, connections kept for the next request, bodies streamed in both directions.
//!
//! Must never talk to another server than the one it was made for: it follows no redirect and uses no proxy. A name is resolved once
//! per connection, and the address that passed the filter is the one connected to.

use std::io;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use http_body_util::combinators::UnsyncBoxBody;
use http_body_util::{BodyExt as _, Full};
use hyper::body::Incoming;
use hyper::client::conn::http1::{self, SendRequest};
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use parking_lot::Mutex;
use rustls::ClientConfig;
use rustls::pki_types::ServerName;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;

use crate::dial;
use crate::tls::trust::{FailureKind, HandshakeFailure};

/// The body of a request: any stream of bytes.
pub type RequestBody = UnsyncBoxBody<Bytes, io::Error>;

/// Whether an address that the host name resolves to may be connected to.
pub type AddressFilter = Box<dyn Fn(IpAddr) -> bool + Send + Sync>;

/// Why a request got no response.
#[derive(Debug, thiserror::Error)]
pub enum HttpError {
    /// The name does not resolve.
    #[error("{0}")]
    Resolve(io::Error),
    /// The filter refused every address of the name.
    #[error("no address of the host is allowed")]
    NotAllowed,
    /// No address accepted the connection.
    #[error("{0}")]
    Connect(io::Error),
    /// Connecting or the TLS handshake took too long.
    #[error("connecting timed out")]
    Timeout,
    /// The server's certificate is not trusted.
    #[error("{0}")]
    Certificate(String),
    /// The connection broke, or the server does not speak TLS or HTTP.
    #[error("{0}")]
    Protocol(String),
}

/// Which server a [`Client`] talks to, and how.
pub struct ClientOptions {
    /// A name, or an IP address without brackets.
    pub host: String,
    /// The TCP port.
    pub port: u16,
    /// `None`: plain HTTP.
    pub tls: Option<Arc<ClientConfig>>,
    /// `None`: every address is allowed.
    pub address_filter: Option<AddressFilter>,
    /// The time limit for resolving and connecting, and again for the TLS handshake.
    pub connect_timeout: Duration,
    /// How many connections are kept for later requests.
    pub idle_max: usize,
}

/// A client of one server.
pub struct Client {
    options: ClientOptions,
    idle: Mutex<Vec<SendRequest<RequestBody>>>,
}

impl Client {
    /// A client that connects with its first request.
    #[must_use]
    pub const fn new(options: ClientOptions) -> Self {
        Self { options, idle: Mutex::new(Vec::new()) }
    }

    /// Sends a request in origin form with its `Host` header, and returns the response of any status with its body still to be read.
    /// Only connecting has a time limit; the caller bounds the rest.
    ///
    /// # Errors
    /// [`HttpError`]. A request is repeated only if none of it was sent.
    pub async fn send(&self, mut request: Request<RequestBody>) -> Result<Response<Incoming>, HttpError> {
        loop {
            let (mut sender, reused) = match self.take_idle() {
                Some(sender) => (sender, true),
                None => (self.connect().await?, false),
            };
            match sender.try_send_request(request).await {
                Ok(response) => {
                    self.keep(sender);
                    return Ok(response);
                }
                Err(mut failed) => match failed.take_message() {
                    Some(unsent) if reused => request = unsent,
                    _ => return Err(HttpError::Protocol(error_chain(failed.error()))),
                },
            }
        }
    }

    /// A kept connection whose last response was read to its end.
    fn take_idle(&self) -> Option<SendRequest<RequestBody>> {
        let mut idle = self.idle.lock();
        idle.retain(|sender| !sender.is_closed());
        let ready = idle.iter().position(SendRequest::is_ready)?;
        Some(idle.swap_remove(ready))
    }

    fn keep(&self, sender: SendRequest<RequestBody>) {
        let mut idle = self.idle.lock();
        if idle.len() < self.options.idle_max {
            idle.push(sender);
        }
    }

    async fn connect(&self) -> Result<SendRequest<RequestBody>, HttpError> {
        let limit = self.options.connect_timeout;
        let tcp = tokio::time::timeout(limit, self.dial()).await.map_err(|_| HttpError::Timeout)??;
        let Some(config) = &self.options.tls else { return handshake(tcp).await };
        let name = ServerName::try_from(self.options.host.clone())
            .map_err(|error| HttpError::Resolve(io::Error::other(error)))?;
        let tls = tokio::time::timeout(limit, TlsConnector::from(Arc::clone(config)).connect(name, tcp)).await;
        handshake(tls.map_err(|_| HttpError::Timeout)?.map_err(|error| tls_error(&error))?).await
    }

    async fn dial(&self) -> Result<TcpStream, HttpError> {
        let ClientOptions { host, port, address_filter, .. } = &self.options;
        let mut addresses = dial::resolve((host.as_str(), *port)).await.map_err(HttpError::Resolve)?;
        addresses.retain(|address| address_filter.as_ref().is_none_or(|allows| allows(address.ip())));
        if addresses.is_empty() {
            return Err(HttpError::NotAllowed);
        }
        dial::connect_any(addresses).await.map_err(HttpError::Connect)
    }
}

fn tls_error(error: &io::Error) -> HttpError {
    let failure = HandshakeFailure::of(error);
    match failure.kind {
        FailureKind::Certificate => HttpError::Certificate(failure.to_string()),
        FailureKind::NotTls | FailureKind::Refused => HttpError::Protocol(failure.to_string()),
    }
}

/// Starts HTTP/1.1 on a stream that the caller has connected, such as a Unix socket. The connection ends with the sender.
///
/// # Errors
/// [`HttpError::Protocol`].
pub async fn handshake(
    stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
) -> Result<SendRequest<RequestBody>, HttpError> {
    let started = http1::handshake(TokioIo::new(stream)).await;
    let (sender, connection) = started.map_err(|error| HttpError::Protocol(error_chain(&error)))?;
    // A failure shows as that of the request that needs the connection.
    tokio::spawn(async move { drop(connection.await) });
    Ok(sender)
}

/// A request body that is in memory.
pub fn full_body(bytes: impl Into<Bytes>) -> RequestBody {
    Full::new(bytes.into()).map_err(|never| match never {}).boxed_unsync()
}

/// An error with its causes: hyper gives the reason only there.
#[must_use]
pub fn error_chain(error: &dyn std::error::Error) -> String {
    let causes = std::iter::successors(error.source(), |cause| cause.source());
    causes.fold(error.to_string(), |text, cause| format!("{text}: {cause}"))
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    use tokio::net::TcpListener;

    use super::*;

    fn client(listener: &TcpListener, address_filter: Option<AddressFilter>) -> Client {
        let (host, port) = ("127.0.0.1".to_owned(), listener.local_addr().unwrap().port());
        Client::new(ClientOptions {
            host,
            port,
            tls: None,
            address_filter,
            connect_timeout: Duration::from_secs(30),
            idle_max: 1,
        })
    }

    #[tokio::test]
    async fn a_response_is_readable_before_it_ends() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let client = client(&listener, None);
        let serve = async {
            let (mut stream, _) = listener.accept().await.unwrap();
            assert!(stream.read(&mut [0; 1_024]).await.unwrap() > 0);
            stream.write_all(b"HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n5\r\nfirst\r\n").await.unwrap();
            stream
        };
        let (response, _open) = tokio::join!(client.send(Request::new(full_body(""))), serve);
        let first = response.unwrap().into_body().frame().await.unwrap().unwrap();
        assert_eq!(first.into_data().unwrap(), "first");
    }

    #[tokio::test]
    async fn a_filtered_address_is_refused() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let client = client(&listener, Some(Box::new(|address| !address.is_loopback())));
        assert!(matches!(client.send(Request::new(full_body(""))).await, Err(HttpError::NotAllowed)));
    }
}
