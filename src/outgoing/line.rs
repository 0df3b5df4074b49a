//! A connection to one address: HTTP/1.1 with our TLS, kept for the next post.
//!
//! - The name is looked up once, and the address that was found is checked and connected to. Nothing is asked in between.
//! - Everything has a bound: finding, connecting, the answer's time and size.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use http_body_util::{BodyExt as _, Full, Limited};
use hyper::client::conn::http1::{self, SendRequest};
use hyper::header::{CONTENT_TYPE, HOST, RETRY_AFTER, USER_AGENT};
use hyper::http::request::Builder;
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use parking_lot::Mutex;
use rustls::ClientConfig;
use rustls::pki_types::ServerName;
use tokio::net::{TcpStream, lookup_host};
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

use super::{Allowed, Signed};
use crate::core::rows::AddressRules;
use crate::limits::{
    OUTGOING_ANSWER_BYTES_MAX, OUTGOING_CONNECT_SECONDS, OUTGOING_URL_BYTES_MAX, SLASH_ANSWER_SECONDS,
};

/// Why there was no answer. The codes are shown and stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Trouble {
    /// No administrator has allowed it.
    NotAllowed,
    /// The name leads nowhere.
    Unknown,
    /// Nobody takes the connection.
    Unreachable,
    /// The certificate is not believed.
    Certificate,
    /// It took too long.
    Silent,
    /// The connection broke, or what came is no HTTP, or too much of it.
    Broken,
}

impl Trouble {
    /// The stable code.
    pub(crate) const fn code(self) -> &'static str {
        match self {
            Self::NotAllowed => "not_allowed",
            Self::Unknown => "unknown_host",
            Self::Unreachable => "unreachable",
            Self::Certificate => "certificate",
            Self::Silent => "timeout",
            Self::Broken => "broken",
        }
    }
}

/// What was answered.
#[derive(Debug)]
pub(crate) struct Answer {
    pub(crate) status: u16,
    /// How long the receiver wants to be left alone, in seconds.
    pub(crate) retry_after: Option<u64>,
    pub(crate) content_type: String,
    pub(crate) body: Bytes,
}

/// Whether this can be posted to at all: `http` or `https`, a host, and no password in it.
pub(crate) fn is_address(text: &str) -> bool {
    Place::read(text).is_some()
}

/// An address in its parts.
struct Place {
    host: String,
    port: u16,
    tls: bool,
    authority: String,
    target: String,
}

impl Place {
    fn read(text: &str) -> Option<Self> {
        let url = url::Url::parse(text).ok().filter(|_| text.len() <= OUTGOING_URL_BYTES_MAX)?;
        let tls = match url.scheme() {
            "https" => true,
            "http" => false,
            _ => return None,
        };
        let plain = url.username().is_empty() && url.password().is_none();
        let written = url.host_str().filter(|host| plain && !host.is_empty())?;
        let port = url.port_or_known_default()?;
        let authority = url.port().map_or_else(|| written.to_owned(), |port| format!("{written}:{port}"));
        let query = url.query().map_or_else(String::new, |query| format!("?{query}"));
        let host = written.trim_matches(['[', ']']).to_owned();
        Some(Self { host, port, tls, authority, target: format!("{}{query}", url.path()) })
    }
}

/// TLS as the machine and an administrator trust it. Reading the machine's authorities takes a while, so it is kept for some minutes.
fn trust(ca_pem: &str) -> Result<Arc<ClientConfig>, Trouble> {
    type Kept = Option<(String, Instant, Arc<ClientConfig>)>;
    static KEPT: Mutex<Kept> = Mutex::new(None);
    const KEPT_FOR: Duration = Duration::from_secs(300);
    let mut kept = KEPT.lock();
    if let Some((pem, since, config)) = &*kept
        && pem == ca_pem
        && since.elapsed() < KEPT_FOR
    {
        return Ok(Arc::clone(config));
    }
    let config = Arc::new(crate::backup::target::tls_config(ca_pem).map_err(|_| Trouble::Certificate)?);
    *kept = Some((ca_pem.to_owned(), Instant::now(), Arc::clone(&config)));
    Ok(config)
}

/// The way to one address.
pub(crate) struct Line {
    place: Place,
    allowed: Allowed,
    ca_pem: String,
    kept: Option<SendRequest<Full<Bytes>>>,
}

impl Line {
    /// The way to `url`, as far as these rules allow it.
    pub(crate) fn new(url: &str, rules: &AddressRules) -> Result<Self, Trouble> {
        let place = Place::read(url).ok_or(Trouble::Unknown)?;
        Ok(Self { place, allowed: Allowed::read(&rules.allowed), ca_pem: rules.ca_pem.clone(), kept: None })
    }

    /// Posts a single time, while somebody waits for the answer.
    pub(crate) async fn ask(
        (url, rules): (&str, &AddressRules),
        signed: &Signed,
        body: &Bytes,
    ) -> Result<Answer, Trouble> {
        Self::new(url, rules)?.post(signed, body, SLASH_ANSWER_SECONDS).await
    }

    /// Posts JSON and waits for the answer, all of it for at most so many seconds.
    pub(crate) async fn post(&mut self, signed: &Signed, body: &Bytes, seconds: u64) -> Result<Answer, Trouble> {
        let request = Request::builder()
            .method("POST")
            .header(CONTENT_TYPE, "application/json")
            .header("webhook-id", &signed.id)
            .header("webhook-timestamp", &signed.timestamp)
            .header("webhook-signature", &signed.signature);
        self.send(request, body.clone(), seconds).await
    }

    /// The same with any method and headers.
    pub(crate) async fn send(&mut self, request: Builder, body: Bytes, seconds: u64) -> Result<Answer, Trouble> {
        let request = request
            .uri(&self.place.target)
            .header(HOST, &self.place.authority)
            .header(USER_AGENT, concat!("Holdfast/", env!("CARGO_PKG_VERSION")));
        let request = request.body(Full::new(body)).map_err(|_| Trouble::Unknown)?;
        timeout(Duration::from_secs(seconds), self.exchange(request)).await.unwrap_or(Err(Trouble::Silent))
    }

    async fn exchange(&mut self, mut request: Request<Full<Bytes>>) -> Result<Answer, Trouble> {
        if let Some(mut sender) = self.kept.take().filter(|sender| !sender.is_closed())
            && sender.ready().await.is_ok()
        {
            match sender.try_send_request(request).await {
                Ok(response) => return self.read(sender, response).await,
                // The receiver had closed the kept connection before anything of the request left.
                Err(mut failed) => request = failed.take_message().ok_or(Trouble::Broken)?,
            }
        }
        let mut sender = self.connect().await?;
        let response = sender.send_request(request).await.map_err(|_| Trouble::Broken)?;
        self.read(sender, response).await
    }

    /// Reads an answer, and keeps the connection when it was read to its end.
    async fn read(
        &mut self,
        sender: SendRequest<Full<Bytes>>,
        response: Response<hyper::body::Incoming>,
    ) -> Result<Answer, Trouble> {
        let (parts, body) = response.into_parts();
        let header = |name| parts.headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default();
        let (retry_after, content_type) = (header(RETRY_AFTER).parse().ok(), header(CONTENT_TYPE).to_owned());
        let body = Limited::new(body, OUTGOING_ANSWER_BYTES_MAX).collect().await.map_err(|_| Trouble::Broken)?;
        self.kept = Some(sender);
        Ok(Answer { status: parts.status.as_u16(), retry_after, content_type, body: body.to_bytes() })
    }

    async fn connect(&self) -> Result<SendRequest<Full<Bytes>>, Trouble> {
        let connecting = timeout(Duration::from_secs(OUTGOING_CONNECT_SECONDS), self.dial()).await;
        let tcp = connecting.unwrap_or(Err(Trouble::Silent))?;
        if !self.place.tls {
            return speak(TokioIo::new(tcp)).await;
        }
        let name = ServerName::try_from(self.place.host.clone()).map_err(|_| Trouble::Unknown)?;
        let tls = TlsConnector::from(trust(&self.ca_pem)?).connect(name, tcp).await.map_err(|error| {
            let inner = error.get_ref().and_then(|inner| inner.downcast_ref::<rustls::Error>());
            if matches!(inner, Some(rustls::Error::InvalidCertificate(_))) {
                Trouble::Certificate
            } else {
                Trouble::Broken
            }
        })?;
        speak(TokioIo::new(tls)).await
    }

    async fn dial(&self) -> Result<TcpStream, Trouble> {
        let Place { host, port, .. } = &self.place;
        let found: Vec<SocketAddr> = lookup_host((host.as_str(), *port)).await.map_err(|_| Trouble::Unknown)?.collect();
        let mut trouble = if found.is_empty() { Trouble::Unknown } else { Trouble::NotAllowed };
        for address in found.into_iter().filter(|one| self.allowed.allows((host, *port), one.ip())) {
            match TcpStream::connect(address).await {
                Ok(tcp) => {
                    // Only a matter of speed.
                    drop(tcp.set_nodelay(true));
                    return Ok(tcp);
                }
                Err(_) => trouble = Trouble::Unreachable,
            }
        }
        Err(trouble)
    }
}

async fn speak<S>(stream: S) -> Result<SendRequest<Full<Bytes>>, Trouble>
where
    S: hyper::rt::Read + hyper::rt::Write + Unpin + Send + 'static,
{
    let (sender, connection) = http1::handshake(stream).await.map_err(|_| Trouble::Broken)?;
    // It ends with the sender.
    tokio::spawn(async move { drop(connection.await) });
    Ok(sender)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_addresses_of_web_servers_without_passwords_are_taken() {
        let place = Place::read("https://CI.example/hooks/1?key=a%20b#x").unwrap();
        assert_eq!((place.host.as_str(), place.port, place.authority.as_str()), ("ci.example", 443, "ci.example"));
        assert_eq!(place.target, "/hooks/1?key=a%20b");
        let place = Place::read("http://[fd00::1]:8080").unwrap();
        assert_eq!(
            (place.host.as_str(), place.authority.as_str(), place.target.as_str()),
            ("fd00::1", "[fd00::1]:8080", "/")
        );
        assert_eq!(Place::read("http://0x7f.1/").unwrap().host, "127.0.0.1", "as it is connected to");
        for wrong in
            ["", "ci.example", "ftp://ci.example", "https://anna:x@ci.example", "https://", "file:///etc/passwd"]
        {
            assert!(!is_address(wrong), "{wrong}");
        }
    }
}
