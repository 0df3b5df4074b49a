//! HTTP to one server of a target, with time limits, and with error responses turned into
//! [`Fault`]s. The transport below opendal's service for S3, and below our client for WebDAV.
//!
//! Must never talk to any other server than the one it was made for (no redirects, no proxies, no look-ups of keys), nor put
//! a header of a request into an error.

use std::collections::VecDeque;
use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::task::{Context, Poll};

use bytes::{Bytes, BytesMut};
use futures_util::Stream;
use holdfast_base::http::{Client, ClientOptions, HttpError, RequestBody, error_chain};
use holdfast_base::tls::trust;
use http_body_util::combinators::UnsyncBoxBody;
use http_body_util::{BodyExt, Limited};
use hyper::body::{Body, Frame, Incoming, SizeHint};
use hyper::header::{CONTENT_LENGTH, HOST, HeaderMap, HeaderValue, LOCATION, RANGE, WWW_AUTHENTICATE};
use hyper::{Method, Request, Response, StatusCode, Uri};
use md5::{Digest, Md5};
use opendal::{Buffer, HttpBody, HttpTransport};
use rustls::pki_types::ServerName;

use super::fault::{Fault, Patience};
use super::{TargetError, xml};
use crate::limits::{BACKUP_HTTP_ERROR_BYTES_MAX, BACKUP_HTTP_IDLE_MAX};

/// What is spoken to the server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Dialect {
    /// Requests are signed.
    S3,
    /// Requests are as we make them.
    Webdav,
}

/// One server. Cheap to clone.
#[derive(Clone)]
pub(super) struct HttpClient(Arc<Inner>);

struct Inner {
    place: String,
    client: Client,
    dialect: Dialect,
    patience: Patience,
}

impl HttpClient {
    /// The server of `url`, for which `ca_pem` is trusted beside what this machine trusts.
    ///
    /// # Errors
    /// [`TargetError::BadSettings`] when the URL is none, or the certificates are none.
    pub(super) fn new(url: &str, ca_pem: &str, dialect: Dialect, patience: Patience) -> Result<Self, TargetError> {
        let bad = |why: &str| TargetError::BadSettings(format!("the URL {why}"));
        let uri: Uri = url.parse().map_err(|_| bad("is no URL"))?;
        let host = uri.host().filter(|host| !host.is_empty()).ok_or_else(|| bad("names no server"))?;
        if uri.authority().is_some_and(|authority| authority.as_str().contains('@')) || uri.query().is_some() {
            return Err(TargetError::BadSettings(
                "user and password have fields of their own beside the URL".to_owned(),
            ));
        }
        let host = host.trim_matches(['[', ']']).to_owned();
        let (tls, usual) = match uri.scheme_str() {
            Some("https") => {
                ServerName::try_from(host.as_str()).map_err(|_| bad("names no server"))?;
                (Some(Arc::new(trust::tls_config(ca_pem)?)), 443)
            }
            Some("http") => (None, 80),
            _ => return Err(bad("begins with neither https:// nor http://")),
        };
        let port = uri.port_u16().unwrap_or(usual);
        let (place, connect_timeout) = (format!("{host}:{port}"), patience.timeout);
        let options =
            ClientOptions { host, port, tls, address_filter: None, connect_timeout, idle_max: BACKUP_HTTP_IDLE_MAX };
        Ok(Self(Arc::new(Inner { place, client: Client::new(options), dialect, patience })))
    }

    /// `host:port`, for people.
    pub(super) fn place(&self) -> String {
        self.0.place.clone()
    }

    fn broken(&self, cause: &dyn std::fmt::Display) -> Fault {
        Fault::Broken { place: self.place(), cause: cause.to_string() }
    }

    async fn patiently<T>(&self, work: impl Future<Output = T>) -> Result<T, Fault> {
        let patience = &self.0.patience;
        patience.wait(work).await.ok_or_else(|| patience.fault(self.place()))
    }

    /// Sends a request whose URI is absolute. The answer may be any status. Waits for it without a limit of its own.
    pub(super) async fn send(&self, request: Request<RequestBody>) -> Result<Response<Incoming>, Fault> {
        self.0.client.send(to_origin_form(request, self.0.dialect)).await.map_err(|error| {
            let (place, cause) = (self.place(), error.to_string());
            match error {
                HttpError::Resolve(_) => Fault::NoAddress { place, cause },
                HttpError::Connect(_) | HttpError::NotAllowed => Fault::NotReached { place, cause },
                HttpError::Timeout => self.0.patience.fault(place),
                HttpError::Certificate(_) => Fault::Certificate { place, cause },
                HttpError::Protocol(_) => Fault::Broken { place, cause },
            }
        })
    }

    /// Sends a request that is in memory. Gives up when nothing moves for as long as patience lasts: a slow link may take longer.
    pub(super) async fn exchange(&self, request: Request<VecDeque<Bytes>>) -> Result<Response<Incoming>, Fault> {
        let moved = Arc::new(AtomicU64::new(0));
        let request = request.map(|pieces| UnsyncBoxBody::new(Whole { pieces, moved: Arc::clone(&moved) }));
        let mut answer = Box::pin(self.send(request));
        let mut before = 0;
        loop {
            match self.patiently(&mut answer).await {
                Ok(answer) => return answer,
                Err(silent) => {
                    let now = moved.load(Ordering::Relaxed);
                    if now == before {
                        return Err(silent);
                    }
                    before = now;
                }
            }
        }
    }

    fn refused(&self, status: StatusCode, code: &str, said: String) -> Fault {
        Fault::Refused { place: self.place(), status: status.as_u16(), code: code.to_owned(), said }
    }

    /// Passes an answer of success on, and turns any other into a [`Fault`].
    pub(super) async fn accept(&self, response: Response<Incoming>) -> Result<Response<Incoming>, Fault> {
        let status = response.status();
        if status.is_success() {
            return Ok(response);
        }
        if status.is_redirection() {
            return Err(self.refused(status, "", leads_to(response.headers())));
        }
        if let Some(scheme) = unsupported_scheme(response.headers()).filter(|_| status == StatusCode::UNAUTHORIZED) {
            return Err(Fault::Authentication { place: self.place(), scheme });
        }
        let text = self.read_up_to(response.into_body(), BACKUP_HTTP_ERROR_BYTES_MAX).await.unwrap_or_default();
        // Nextcloud and others say there what the status does not.
        let text = String::from_utf8_lossy(&text);
        let said = xml::between(&text, "s:message").filter(|said| !said.trim().is_empty());
        let said = said.or(status.canonical_reason()).unwrap_or_default();
        Err(self.refused(status, "", said.trim().chars().take(300).collect()))
    }

    /// The next bytes of an answer; none at its end.
    pub(super) async fn piece_of(&self, body: &mut Incoming) -> Result<Option<Bytes>, Fault> {
        loop {
            match self.patiently(body.frame()).await? {
                None => return Ok(None),
                Some(Err(error)) => return Err(self.broken(&error_chain(&error))),
                Some(Ok(frame)) => {
                    if let Ok(piece) = frame.into_data() {
                        return Ok(Some(piece));
                    }
                }
            }
        }
    }

    /// All of an answer, which may have so many bytes.
    pub(super) async fn read_up_to(&self, mut body: Incoming, bytes_max: usize) -> Result<Bytes, Fault> {
        let mut read = BytesMut::new();
        while let Some(piece) = self.piece_of(&mut body).await? {
            if read.len() + piece.len() > bytes_max {
                return Err(self.broken(&format!("an answer has more than {bytes_max} bytes")));
            }
            read.extend_from_slice(&piece);
        }
        Ok(read.freeze())
    }

    /// Passes an answer of a store on, or turns a no into a [`Fault`]. `wanted` is the part of the file that was asked for.
    async fn judge(
        &self,
        (is_head, wanted): (bool, Option<Part>),
        response: Response<Incoming>,
    ) -> Result<Response<HttpBody>, Fault> {
        let (mut parts, body) = response.into_parts();
        if !is_no(parts.status) {
            // A server need not know of parts: then all of the file comes (RFC 9110, 14.2).
            let wanted = wanted.filter(|_| parts.status == StatusCode::OK);
            let length = parts.headers.get(CONTENT_LENGTH).and_then(|value| value.to_str().ok()?.parse::<u64>().ok());
            let length = length.filter(|_| !is_head).map(|all| wanted.map_or(all, |part| part.of(all)));
            if let (Some(_), Some(length)) = (wanted, length) {
                parts.headers.insert(CONTENT_LENGTH, length.into());
            }
            return Ok(Response::from_parts(parts, HttpBody::new(Arriving::new(body, self.clone(), wanted), length)));
        }
        if parts.status.is_redirection() {
            return Err(self.refused(parts.status, "", leads_to(&parts.headers)));
        }
        let said = self.patiently(Limited::new(body, BACKUP_HTTP_ERROR_BYTES_MAX).collect()).await?;
        let said = said.map(http_body_util::Collected::to_bytes).unwrap_or_default();
        let text = String::from_utf8_lossy(&said);
        match (xml::between(&text, "Code"), xml::between(&text, "Message")) {
            // These may pass; opendal knows when to try them again.
            (Some("RequestTimeout" | "SlowDown" | "InternalError"), _) => {
                let again = futures_util::stream::iter([Ok(Buffer::from(said.clone()))]);
                Ok(Response::from_parts(parts, HttpBody::new(again, None)))
            }
            (code, message) => {
                let message = message.or(parts.status.canonical_reason()).unwrap_or_default();
                Err(self.refused(parts.status, code.unwrap_or_default(), message.chars().take(300).collect()))
            }
        }
    }
}

/// The first authentication scheme that a server offers, if Basic is not among them.
fn unsupported_scheme(headers: &HeaderMap) -> Option<String> {
    let challenges = headers.get_all(WWW_AUTHENTICATE).iter().map(|value| String::from_utf8_lossy(value.as_bytes()));
    let challenges = challenges.collect::<Vec<_>>().join(",");
    let schemes: Vec<&str> = challenges.split(',').filter_map(|part| part.split_whitespace().next()).collect();
    let offers_basic = schemes.iter().any(|scheme| scheme.eq_ignore_ascii_case("basic"));
    schemes.first().filter(|_| !offers_basic).map(|scheme| scheme.chars().take(40).collect())
}

/// What a redirect says, for people.
fn leads_to(headers: &HeaderMap) -> String {
    let to = headers.get(LOCATION).and_then(|to| to.to_str().ok()).unwrap_or("another place");
    format!("it sends us to {to}; enter that as the target if it is right")
}

/// A part of a file: what is before it, and how many bytes it has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Part {
    skip: u64,
    left: u64,
}

impl Part {
    /// What a `Range` asks for.
    fn asked(range: Option<&HeaderValue>) -> Option<Self> {
        let (first, last) = range?.to_str().ok()?.strip_prefix("bytes=")?.split_once('-')?;
        let skip: u64 = first.parse().ok()?;
        let left = last.parse::<u64>().map_or(u64::MAX, |last| last.saturating_sub(skip).saturating_add(1));
        Some(Self { skip, left })
    }

    /// How much there is of it in a file of `bytes`.
    fn of(self, bytes: u64) -> u64 {
        bytes.saturating_sub(self.skip).min(self.left)
    }

    /// What of the next `piece` of the file is in it.
    fn cut(&mut self, mut piece: Bytes) -> Bytes {
        let before = usize::try_from(self.skip).map_or(piece.len(), |skip| skip.min(piece.len()));
        self.skip -= before as u64;
        let mut rest = piece.split_off(before);
        rest.truncate(usize::try_from(self.left).unwrap_or(usize::MAX));
        self.left -= rest.len() as u64;
        rest
    }
}

impl HttpTransport for HttpClient {
    async fn fetch(&self, request: Request<Buffer>) -> opendal::Result<Response<HttpBody>> {
        let (is_head, wanted) = (request.method() == Method::HEAD, Part::asked(request.headers().get(RANGE)));
        let mut request = request.map(|body| body.into_iter().collect::<VecDeque<Bytes>>());
        if self.0.dialect == Dialect::S3 && request.method() == Method::PUT {
            // A bucket with object lock takes no upload without a checksum. This one every store understands, and opendal has it
            // for uploads in one piece only.
            let sum = request.body().iter().fold(Md5::new(), |sum, piece| sum.chain_update(piece)).finalize();
            let text = data_encoding::BASE64.encode(&sum);
            if let Ok(value) = HeaderValue::from_str(&text) {
                request.headers_mut().insert("content-md5", value);
            }
        }
        let response = self.exchange(request).await.map_err(Fault::into_opendal)?;
        self.judge((is_head, wanted), response).await.map_err(Fault::into_opendal)
    }
}

/// Whether an answer of a store is turned into a [`Fault`]; the others mean something to opendal's service.
fn is_no(status: StatusCode) -> bool {
    let redirect = status.is_redirection() && status != StatusCode::NOT_MODIFIED;
    redirect || matches!(status.as_u16(), 400..=403 | 405..=408 | 411 | 413..=415 | 417..=428 | 507)
}

fn to_origin_form(mut request: Request<RequestBody>, dialect: Dialect) -> Request<RequestBody> {
    let uri = request.uri().clone();
    if let Some(host) = uri.authority().and_then(|authority| HeaderValue::from_str(authority.as_str()).ok()) {
        request.headers_mut().entry(HOST).or_insert(host);
    }
    let origin = match (dialect, uri.query()) {
        // As it was signed: a slash in a query is encoded there, and not every store does that again by itself.
        (Dialect::S3, Some(query)) => format!("{}?{}", uri.path(), query.replace('/', "%2F")),
        _ => uri.path_and_query().map_or("/", |path| path.as_str()).to_owned(),
    };
    if let Ok(origin) = origin.parse() {
        *request.uri_mut() = origin;
    }
    request
}

/// Bytes of a body that are handed to the connection at once: what counts as moving.
pub(super) const MOVED_BYTES: usize = 64 << 10;

/// A body that is in memory, and how much of it has left.
struct Whole {
    pieces: VecDeque<Bytes>,
    moved: Arc<AtomicU64>,
}

impl Body for Whole {
    type Data = Bytes;
    type Error = io::Error;

    fn poll_frame(mut self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<Option<io::Result<Frame<Bytes>>>> {
        let Some(first) = self.pieces.front_mut() else { return Poll::Ready(None) };
        let piece = first.split_to(first.len().min(MOVED_BYTES));
        if first.is_empty() {
            self.pieces.pop_front();
        }
        self.moved.fetch_add(piece.len() as u64, Ordering::Relaxed);
        Poll::Ready(Some(Ok(Frame::data(piece))))
    }

    fn is_end_stream(&self) -> bool {
        self.pieces.is_empty()
    }

    fn size_hint(&self) -> SizeHint {
        SizeHint::with_exact(self.pieces.iter().map(|piece| piece.len() as u64).sum())
    }
}

/// The body of an answer, as opendal reads it. Ends with an error when nothing comes for as long as patience lasts.
struct Arriving {
    body: Incoming,
    silence: Pin<Box<tokio::time::Sleep>>,
    client: HttpClient,
    /// Of all of a file that arrives, only this was asked for.
    wanted: Option<Part>,
}

impl Arriving {
    fn new(body: Incoming, client: HttpClient, wanted: Option<Part>) -> Self {
        Self { body, silence: Box::pin(tokio::time::sleep(client.0.patience.timeout)), client, wanted }
    }
}

impl Stream for Arriving {
    type Item = opendal::Result<Buffer>;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        loop {
            if self.wanted.is_some_and(|part| part.left == 0) {
                return Poll::Ready(None);
            }
            let Poll::Ready(frame) = Pin::new(&mut self.body).poll_frame(context) else {
                if self.silence.as_mut().poll(context).is_pending() {
                    return Poll::Pending;
                }
                let seconds = self.client.0.patience.timeout.as_secs();
                let silent = Fault::Silent { place: self.client.place(), seconds };
                return Poll::Ready(Some(Err(silent.into_opendal())));
            };
            let limit = tokio::time::Instant::now() + self.client.0.patience.timeout;
            self.silence.as_mut().reset(limit);
            return Poll::Ready(match frame {
                None => None,
                Some(Ok(frame)) => {
                    let Ok(piece) = frame.into_data() else { continue };
                    let piece = self.wanted.as_mut().map_or(piece.clone(), |part| part.cut(piece));
                    if piece.is_empty() {
                        continue;
                    }
                    Some(Ok(Buffer::from(piece)))
                }
                Some(Err(error)) => Some(Err(self.client.broken(&error_chain(&error)).into_opendal())),
            });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_part_is_cut_out_of_all_of_a_file() {
        let asked = |text: &str| Part::asked(HeaderValue::from_str(text).ok().as_ref());
        assert_eq!(asked("bytes=3-6"), Some(Part { skip: 3, left: 4 }));
        assert_eq!(asked("bytes=3-").unwrap().of(10), 7);
        assert_eq!((asked("bytes=-5"), Part::asked(None)), (None, None));
        let mut part = asked("bytes=3-6").unwrap();
        let cut: Vec<Bytes> =
            ["ab", "cdef", "gh", "ij"].map(|piece| part.cut(Bytes::from_static(piece.as_bytes()))).into();
        assert_eq!((cut.concat(), part), (b"defg".to_vec(), Part { skip: 0, left: 0 }));
    }

    #[test]
    fn a_server_without_basic_authentication_is_not_a_wrong_password() {
        let scheme = |challenges: &[&'static str]| {
            unsupported_scheme(
                &challenges.iter().map(|text| (WWW_AUTHENTICATE, HeaderValue::from_static(text))).collect(),
            )
        };
        let digest = scheme(&["Digest realm=\"basic files\", qop=\"auth\""]).unwrap();
        let error = Fault::Authentication { place: "nas:443".to_owned(), scheme: digest }.into_target("list", "");
        assert!(error.code() == "target_bad_settings" && error.to_string().contains("Digest"), "{error}");
        for offered in [&[][..], &["Negotiate", "Basic realm=\"x\""], &["Digest realm=\"x\", basic realm=\"x\""]] {
            assert_eq!(scheme(offered), None, "{offered:?}");
        }
    }
}
